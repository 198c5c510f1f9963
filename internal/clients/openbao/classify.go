package openbao

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"unicode"
)

// maxDetail is the maximum length of the server's message in an error, in bytes.
const maxDetail = 256

// Parts of error messages, which distinguish errors with the same HTTP status. They are compared in
// lower case, because versions of the server capitalise them differently.
const (
	textNoRoute    = "no handler for route"
	textNoPath     = "unsupported path"
	textCAS        = "check-and-set parameter did not match"
	textMetaCAS    = "metadata check-and-set parameter does not match"
	textMetaGone   = "metadata_cas must be 0"
	textSealed     = "sealed"
	textNoInit     = "not initialized"
	textNoInitYet  = "not yet initialized"
	textNotActive  = "not active"
	textNoActive   = "no active"
	textUpgrading  = "upgrading from non-versioned"
	textSecretID   = "invalid secret id"
	textRole       = "invalid role"
	textRoleID     = "role_id already in use"
	textConstraint = "at least one constraint"
	textCIDR       = "failed to validate cidr"

	// HTTP statuses of nodes that are not active. DR is a disaster recovery secondary.
	statusDR       = 472
	statusReplica  = 473
	statusRedirect = http.StatusTemporaryRedirect
)

// classify converts a response with an error status.
func (r request) classify(resp *response) *Error {
	var body struct {
		Errors *[]string       `json:"errors"`
		Data   json.RawMessage `json:"data"`
	}
	fromOpenBao := json.Unmarshal(resp.body, &body) == nil && (body.Errors != nil || body.Data != nil)
	var texts []string
	if body.Errors != nil {
		texts = *body.Errors
	}
	e := r.error(ReasonUnreachable, "")
	e.Status = resp.status
	mentions := func(wanted ...string) bool {
		for _, w := range wanted {
			if strings.Contains(strings.ToLower(strings.Join(texts, "\n")), w) {
				return true
			}
		}
		return false
	}

	switch {
	case resp.status == statusRedirect || resp.status == statusDR || resp.status == statusReplica:
		e.Reason, e.detail = ReasonStandby, "the node is not the active one"
		return e
	case !fromOpenBao:
		e.detail = detailNotOpenBao
		return e
	case resp.status == http.StatusServiceUnavailable && mentions(textSealed), resp.status != http.StatusForbidden && mentions(textNoInit, textNoInitYet):
		e.Reason, e.detail = ReasonSealed, "the server is sealed or not initialised"
		return e
	case resp.status >= 500 && mentions(textNotActive, textNoActive):
		e.Reason, e.detail = ReasonStandby, "the node is not the active one"
		return e
	case resp.status == http.StatusNotFound && mentions(textNoRoute, textNoPath):
		e.Reason = ReasonMountNotFound
	case resp.status == http.StatusNotFound:
		e.Reason = ReasonNotFound
		if len(body.Data) > 0 {
			e.markIfDeleted(body.Data)
		}
	case resp.status == http.StatusForbidden, resp.status == http.StatusUnauthorized:
		e.Reason = ReasonPermissionDenied
	case resp.status == http.StatusBadRequest && mentions(textCAS, textMetaCAS, textMetaGone):
		e.Reason, e.detail = ReasonCASMismatch, "the KV secret was changed since it was read"
		return e
	case resp.status == http.StatusBadRequest && mentions(textUpgrading):
		e.detail = "the engine is being upgraded"
		return e
	case r.operation == opLogin && (resp.status == http.StatusBadRequest || mentions(textSecretID, textRole)):
		// Some versions use the status of an internal error for a wrong secret ID.
		e.Reason, e.detail = ReasonPermissionDenied, "the login failed"
		return e
	case r.operation == opWriteAppRole && mentions(textRoleID, textConstraint, textCIDR):
		// The server uses the status of an internal error for these invalid settings.
		e.Reason = ReasonRejected
	case resp.status == http.StatusTooManyRequests, resp.status == http.StatusPreconditionFailed, resp.status >= 500:
		e.detail = "the server is not available"
	case resp.status >= 400:
		e.Reason = ReasonRejected
	}
	if !r.confidential {
		if t := printable(strings.Join(texts, "; ")); t != "" {
			e.detail = strings.TrimPrefix(e.detail+": "+t, ": ")
		}
	}
	return e
}

// markIfDeleted sets the reason to ReasonDeleted if the response has the metadata of a version that was
// markIfDeleted or destroyed.
func (e *Error) markIfDeleted(data json.RawMessage) {
	var d struct {
		Metadata struct {
			Version   int  `json:"version"`
			Destroyed bool `json:"destroyed"`
		} `json:"metadata"`
	}
	if json.Unmarshal(data, &d) != nil || d.Metadata.Version == 0 {
		return
	}
	e.Reason, e.Version = ReasonDeleted, d.Metadata.Version
	e.detail = fmt.Sprintf("version %d was deleted", e.Version)
	if d.Metadata.Destroyed {
		e.detail = fmt.Sprintf("version %d was destroyed", e.Version)
	}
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
