package openbao

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"unicode"
)

// This file converts error responses to a Reason, by their HTTP status and the text of their message.

// maxDetail is the maximum length of the server's message in an error, in bytes.
const maxDetail = 256

// HTTP statuses of nodes that are not active. DR is a disaster recovery secondary.
const (
	statusDR      = 472
	statusReplica = 473
)

// errorBody is the body of a response with an error status.
type errorBody struct {
	Errors []string        `json:"errors"`
	Data   json.RawMessage `json:"data"`
}

// hasVersion reports whether the body has the metadata of a version. The server sends it instead of
// data that was deleted or destroyed.
func (b errorBody) hasVersion() bool {
	var data struct{ Metadata struct{ Version int } }
	return json.Unmarshal(b.Data, &data) == nil && data.Metadata.Version > 0
}

// mentions reports whether the server's messages contain one of the lower-case texts.
// Versions of the server capitalise them differently.
func (b errorBody) mentions(texts ...string) bool {
	messages := strings.ToLower(strings.Join(b.Errors, "\n"))
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(messages, text) })
}

// classify converts a response with an error status to an Error.
func (r request) classify(resp *response) *Error {
	var body errorBody
	// OpenBao always sends one of the fields, even if it is an empty list. A proxy does not.
	fromOpenBao := json.Unmarshal(resp.body, &body) == nil && (body.Errors != nil || body.Data != nil)
	var e *Error
	switch {
	case resp.status == http.StatusTemporaryRedirect || resp.status == statusDR || resp.status == statusReplica:
		e = r.error(ReasonUnreachable, "the node is not the active one")
	case fromOpenBao:
		e = r.classifyBody(resp.status, body)
	default:
		e = r.error(ReasonUnreachable, detailNotOpenBao)
	}
	e.Status = resp.status
	return e
}

// classifyBody converts an error that OpenBao has sent. The first matching case wins. A case quotes
// the server's message unless its own detail already states the cause.
func (r request) classifyBody(status int, body errorBody) *Error {
	sealed := status == http.StatusServiceUnavailable && body.mentions("sealed")
	uninitialised := status != http.StatusForbidden && body.mentions("not initialized", "not yet initialized")
	casMismatch := body.mentions("check-and-set parameter did not match", "metadata check-and-set parameter does not match", "metadata_cas must be 0")
	switch {
	case sealed || uninitialised:
		return r.error(ReasonSealed, "the server is sealed or not initialised")
	case status >= 500 && body.mentions("not active", "no active"):
		return r.error(ReasonUnreachable, "the node is not the active one")
	case status == http.StatusNotFound && body.mentions("no handler for route", "unsupported path"):
		return r.quote(body, r.error(ReasonMountNotFound, ""))
	case status == http.StatusNotFound && body.hasVersion():
		return r.error(ReasonDeleted, "the version was deleted or destroyed")
	case status == http.StatusNotFound:
		return r.quote(body, r.error(ReasonNotFound, ""))
	case status == http.StatusForbidden, status == http.StatusUnauthorized:
		return r.quote(body, r.error(ReasonPermissionDenied, ""))
	case status == http.StatusBadRequest && casMismatch:
		return r.error(ReasonCASMismatch, "the KV secret was changed since it was read")
	case status == http.StatusBadRequest && body.mentions("upgrading from non-versioned"):
		return r.error(ReasonUnreachable, "the engine is being upgraded")
	case r.operation == opLogin && (status == http.StatusBadRequest || body.mentions("invalid secret id", "invalid role")):
		// Some versions use the status of an internal error for a wrong secret ID.
		return r.error(ReasonPermissionDenied, "the login failed")
	case r.operation == opWriteAppRole && body.mentions("role_id already in use", "at least one constraint", "failed to validate cidr"):
		// The server uses the status of an internal error for these invalid settings.
		return r.quote(body, r.error(ReasonRejected, ""))
	case status == http.StatusTooManyRequests, status == http.StatusPreconditionFailed, status >= 500:
		return r.quote(body, r.error(ReasonUnreachable, "the server is not available"))
	case status >= 400:
		return r.quote(body, r.error(ReasonRejected, ""))
	}
	return r.quote(body, r.error(ReasonUnreachable, ""))
}

// quote appends the server's messages to the detail of e, unless they could repeat a secret.
func (r request) quote(body errorBody, e *Error) *Error {
	if text := printable(strings.Join(body.Errors, "; ")); text != "" && !r.confidential {
		e.detail = strings.TrimPrefix(e.detail+": "+text, ": ")
	}
	return e
}

// printable converts a message to one line with a maximum length.
func printable(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case !unicode.IsPrint(r):
			return -1
		}
		return r
	}, s)
	s = strings.Join(strings.Fields(s), " ")
	if len(s) > maxDetail {
		s = strings.ToValidUTF8(s[:maxDetail], "") + "..."
	}
	return s
}
