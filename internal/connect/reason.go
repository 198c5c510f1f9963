// Package connect creates clients from provider configs. All managed resources of a provider config
// share a client until the provider config or one of its Secrets changes.
package connect

import (
	"errors"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// A reasonError is an error with a reason for a condition.
type reasonError struct {
	reason xpv2.ConditionReason
	err    error
}

// WithReason adds a reason to an error. It returns nil for a nil error.
func WithReason(err error, r xpv2.ConditionReason) error {
	if err == nil {
		return nil
	}
	return &reasonError{reason: r, err: err}
}

func (e *reasonError) Error() string { return e.err.Error() }
func (e *reasonError) Unwrap() error { return e.err }

// ReasonOf returns the reason of an error, or the default if it has none.
func ReasonOf(err error, def xpv2.ConditionReason) xpv2.ConditionReason {
	if e, ok := errors.AsType[*reasonError](err); ok {
		return e.reason
	}
	return def
}
