package access

import (
	"context"
	"errors"
	"testing"

	"github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	terraform "github.com/ryuvia/provider-terdut/internal/terraform/openbao"
)

// failing is an API that returns an error for reads.
type failing struct {
	terraform.API

	err error
}

func (f failing) ReadObject(context.Context, openbao.Object) (openbao.Settings, error) {
	return nil, f.err
}

// TestCause verifies that an error of upjet is replaced by the error of the server that caused it.
// That an object does not exist is not a cause.
func TestCause(t *testing.T) {
	diagnostics := errors.New("cannot plan: invalid value")
	denied, absent := &openbao.Error{Reason: openbao.ReasonPermissionDenied}, &openbao.Error{Reason: openbao.ReasonNotFound}
	for name, tc := range map[string]struct{ server, want error }{
		"Denied": {denied, denied},
		"Absent": {absent, diagnostics},
	} {
		e := &external[*v1alpha1.Policy]{api: &ownedAPI{API: failing{err: tc.server}}}
		if _, err := e.api.ReadObject(t.Context(), openbao.Object{}); !errors.Is(err, tc.server) {
			t.Errorf("%s: ReadObject(...): want %v, got %v", name, tc.server, err)
		}
		if got := e.cause(diagnostics); !errors.Is(got, tc.want) {
			t.Errorf("%s: want %v, got %v", name, tc.want, got)
		}
	}
}
