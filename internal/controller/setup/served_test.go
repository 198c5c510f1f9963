package setup

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// lateMapper returns "no match" for the first calls.
type lateMapper struct {
	meta.RESTMapper

	unknown, asked int
}

func (m *lateMapper) RESTMapping(gk schema.GroupKind, _ ...string) (*meta.RESTMapping, error) {
	m.asked++
	if m.asked <= m.unknown {
		return nil, &meta.NoKindMatchError{GroupKind: gk}
	}
	return &meta.RESTMapping{}, nil
}

// TestServed verifies that Served waits for a kind that discovery does not list yet.
func TestServed(t *testing.T) {
	m := &lateMapper{unknown: 2}
	if err := WaitUntilServed(t.Context(), m, v1alpha1.BaoSecretGroupVersionKind); err != nil || m.asked != 3 {
		t.Errorf("want success at the third call, got %d calls and error %v", m.asked, err)
	}
}
