package openbao

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
)

// A Reason is the cause of a failed call.
type Reason string

const (
	// ReasonNotFound means that the KV secret, its version, the policy or the role does not exist.
	ReasonNotFound Reason = "NotFound"
	// ReasonDeleted means that the version of the KV secret was deleted or destroyed. The KV secret
	// still exists.
	ReasonDeleted Reason = "Deleted"
	// ReasonMountNotFound means that no key-value engine version 2, or no auth method of the right
	// type, is mounted at the path. Without any capabilities below the path, a token gets
	// ReasonPermissionDenied instead.
	ReasonMountNotFound Reason = "MountNotFound"
	// ReasonPermissionDenied means that the policies of the token do not allow the request, or that
	// the login failed.
	ReasonPermissionDenied Reason = "PermissionDenied"
	// ReasonSealed means that the server is sealed or not initialised.
	ReasonSealed Reason = "Sealed"
	// ReasonCASMismatch means that the KV secret was changed since it was read. Nothing was written.
	ReasonCASMismatch Reason = "CASMismatch"
	// ReasonUnreachable means that there was no valid response, or that the server or its
	// active node is not available. A write may have succeeded.
	ReasonUnreachable Reason = "Unreachable"
	// ReasonRejected means that the request is invalid. The status is 0 if it was not sent.
	ReasonRejected Reason = "Rejected"
)

// An Error of a call. It has no secrets.
type Error struct {
	Reason Reason
	// Operation that failed, for example "log in".
	Operation string
	// Capability that a policy must grant on APIPath, for ReasonPermissionDenied.
	Capability, APIPath string
	// Status of the response, or 0 if there was none.
	Status int

	object string
	detail string
	cause  error
}

// Error implements error.
func (e *Error) Error() string {
	s := "cannot " + e.Operation
	if e.object != "" {
		s += fmt.Sprintf(" %q", e.object)
	}
	if e.Reason == ReasonPermissionDenied && e.Capability != "" {
		s += fmt.Sprintf(": permission denied: needs %s on %q", e.Capability, e.APIPath)
	}
	if e.detail != "" {
		s += ": " + e.detail
	}
	if e.cause != nil {
		s += ": " + e.cause.Error()
	}
	if e.Status != 0 {
		s += fmt.Sprintf(" (status %d)", e.Status)
	}
	return s
}

// Unwrap returns the error of the transport, if it is known to have no secrets.
func (e *Error) Unwrap() error { return e.cause }

// ReasonOf returns the reason of an Error, or "" for other errors.
func ReasonOf(err error) Reason {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Reason
	}
	return ""
}

// IsNotFound reports whether the reason is ReasonNotFound.
func IsNotFound(err error) bool { return ReasonOf(err) == ReasonNotFound }

// IsDeleted reports whether the reason is ReasonDeleted.
func IsDeleted(err error) bool { return ReasonOf(err) == ReasonDeleted }

// IsMountNotFound reports whether the reason is ReasonMountNotFound.
func IsMountNotFound(err error) bool { return ReasonOf(err) == ReasonMountNotFound }

// IsPermissionDenied reports whether the reason is ReasonPermissionDenied.
func IsPermissionDenied(err error) bool { return ReasonOf(err) == ReasonPermissionDenied }

// IsInvalid reports whether the request was not sent because a name or value is invalid. No object
// with such a name can exist.
func IsInvalid(err error) bool {
	var e *Error
	return errors.As(err, &e) && e.Reason == ReasonRejected && e.Status == 0
}

// detailNotOpenBao is the detail of errors about a response that OpenBao would not send. It comes
// from another server, such as a proxy.
const detailNotOpenBao = "the response is not from OpenBao"

func (r request) error(reason Reason, detail string) *Error {
	return &Error{
		Reason:     reason,
		Operation:  r.operation,
		object:     r.object,
		Capability: r.capability,
		APIPath:    r.path,
		detail:     detail,
	}
}

// rejected wraps a validation error as ReasonRejected. It returns nil if err is nil.
func (r request) rejected(err error) error {
	if err == nil {
		return nil
	}
	return r.error(ReasonRejected, err.Error())
}

// unreachable converts an error of the transport. It keeps only types of errors that do not contain
// a part of the response.
func (r request) unreachable(err error) *Error {
	e := r.error(ReasonUnreachable, "the server cannot be reached")
	for _, known := range []error{context.Canceled, context.DeadlineExceeded, http.ErrSchemeMismatch} {
		if errors.Is(err, known) {
			e.cause = known
			return e
		}
	}
	if errors.As(err, new(*http.MaxBytesError)) {
		e.detail += ": the response is too large"
	} else if dns, ok := errors.AsType[*net.DNSError](err); ok {
		e.cause = dns
	} else if cert, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		e.cause = cert
	} else if op, ok := errors.AsType[*net.OpError](err); ok {
		e.cause = op
	}
	return e
}
