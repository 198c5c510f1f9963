package postgresql

import (
	"context"
	"errors"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// TestOutageMakesNoOrphan verifies that a PGLogin keeps its role while its composite cannot be read.
// Otherwise the role would be marked as retained, and the deletion of the PGLogin would not drop it.
func TestOutageMakesNoOrphan(t *testing.T) {
	login := &v1alpha1.PGLogin{}
	login.OwnerReferences = []metav1.OwnerReference{{APIVersion: "example.org/v1", Kind: "Tenant", Name: "orders", Controller: new(true)}}
	login.SetConditions(xpv2.ReconcileError(errors.New("boom")))
	for answer, want := range map[error]bool{kerrors.NewNotFound(schema.GroupResource{}, "orders"): true, kerrors.NewServiceUnavailable("down"): false} {
		live := interceptor.NewClient(nil, interceptor.Funcs{
			Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
				return answer
			},
		})
		if got := (LoginChecker{Live: live}).isOrphan(t.Context(), login); got != want {
			t.Errorf("answer %q: isOrphan(...) = %t, want %t", answer, got, want)
		}
	}
}
