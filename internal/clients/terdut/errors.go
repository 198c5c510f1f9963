package terdut

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
)

// A Reason classifies the error of a call.
type Reason string

// Reasons for which a call fails.
const (
	// ReasonNotFound means that the API says that the object does not exist, and accepts the key.
	ReasonNotFound Reason = "NotFound"
	// ReasonConflict means that the name is taken, or the object cannot be deleted because other
	// objects refer to it.
	ReasonConflict Reason = "Conflict"
	// ReasonForbidden means that the key has no permission. For Bootstrap: the server has users
	// already.
	ReasonForbidden Reason = "Forbidden"
	// ReasonUnauthorized means that the server does not accept the key, or none was sent.
	ReasonUnauthorized Reason = "Unauthorized"
	// ReasonUnavailable means that the response is missing or incomplete, or the server is not
	// available.
	ReasonUnavailable Reason = "Unavailable"
	// ReasonRateLimited means that the server is rate limiting. During the pause nothing is sent.
	ReasonRateLimited Reason = "RateLimited"
	// ReasonNotAPI means that the response is from a proxy, a login page or another server.
	ReasonNotAPI Reason = "NotAPI"
	// ReasonUnsupported means that the server accepts the key, but does not support this request.
	ReasonUnsupported Reason = "Unsupported"
	// ReasonAmbiguous means that several objects have the requested name.
	ReasonAmbiguous Reason = "Ambiguous"
	// ReasonRejected means that the request is invalid.
	ReasonRejected Reason = "Rejected"
)

// An Error of a call. It contains no key. Its text is the same for each attempt.
type Error struct {
	Reason Reason
	// Operation that failed, such as "create team".
	Operation string
	// Status of the response, 0 if there was none.
	Status int
	// Uncertain is true for a write that may have been carried out.
	Uncertain bool

	detail string
	cause  error
}

// Error implements error.
func (e *Error) Error() string {
	s := "cannot " + e.Operation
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

// Unwrap returns the cause, if it is known and cannot contain a secret.
func (e *Error) Unwrap() error { return e.cause }

// ReasonOf returns the reason of an Error, or an empty string for other errors.
func ReasonOf(err error) Reason {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Reason
	}
	return ""
}

// IsNotFound reports whether the API says that the requested object does not exist.
func IsNotFound(err error) bool { return ReasonOf(err) == ReasonNotFound }

// IgnoreNotFound returns nil if IsNotFound is true for the error, and otherwise the error.
func IgnoreNotFound(err error) error {
	if IsNotFound(err) {
		return nil
	}
	return err
}

// IsConflict reports whether a name is taken, or an object cannot be deleted because other objects
// refer to it.
func IsConflict(err error) bool { return ReasonOf(err) == ReasonConflict }

// IsForbidden reports whether the key has no permission. For Bootstrap, it reports whether the
// server has users already.
func IsForbidden(err error) bool { return ReasonOf(err) == ReasonForbidden }

// IsUnauthorized reports whether the server does not accept the key.
func IsUnauthorized(err error) bool { return ReasonOf(err) == ReasonUnauthorized }

// IsUnreachable reports whether there was no complete response from the API.
func IsUnreachable(err error) bool {
	return ReasonOf(err) == ReasonUnavailable || ReasonOf(err) == ReasonNotAPI
}

// IsUnsupported reports whether the server does not support an optional request.
func IsUnsupported(err error) bool { return ReasonOf(err) == ReasonUnsupported }

// IsAmbiguous reports whether several objects have the requested name.
func IsAmbiguous(err error) bool { return ReasonOf(err) == ReasonAmbiguous }

// IsUncertain reports whether a failed write may have been carried out.
func IsUncertain(err error) bool {
	var e *Error
	return errors.As(err, &e) && e.Uncertain
}

var errTooLarge = errors.New("the response is too large")

func (r request) error(reason Reason, detail string) *Error {
	return &Error{Reason: reason, Operation: r.operation, detail: detail}
}

// unreachable returns the error for a failure of the transport. It includes only known causes,
// because other errors can quote the response. It omits addresses that differ between attempts.
func (r request) unreachable(err error) *Error {
	e := r.error(ReasonUnavailable, "the server cannot be reached")
	for _, known := range []error{context.Canceled, context.DeadlineExceeded, errTooLarge, http.ErrSchemeMismatch} {
		if errors.Is(err, known) {
			e.cause = known
			return e
		}
	}
	var op *net.OpError
	var dns *net.DNSError
	var cert *tls.CertificateVerificationError
	switch {
	case errors.As(err, &dns):
		e.detail += fmt.Sprintf(": no address of %q", dns.Name)
	case errors.As(err, &cert):
		e.cause = cert
	case errors.As(err, &op):
		e.detail += ": " + op.Op + ": " + op.Err.Error()
	}
	return e
}
