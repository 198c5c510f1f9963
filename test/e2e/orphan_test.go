package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// TestCredentialsDeletedFirst verifies that an object can be deleted with its namespace, although
// the credentials were deleted first and the provider was restarted. What is left on the servers is
// reported.
func TestCredentialsDeletedFirst(t *testing.T) {
	ns := namespace(t)
	newManager(t, ns)
	passwordSecret(t, ns, "password")
	pc := &postgresqlv1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "own"}}
	pc.Spec.ServerSpec = server(ns)
	pc.Spec.Credentials.SecretRef.Name = "admin"
	create(t, pc)
	becomes(t, pc, postgresqlv1alpha1.TypeHealthy, corev1.ConditionTrue, postgresqlv1alpha1.ReasonProbed)
	db := newDatabase(ns, "orders", named(ns))
	db.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "own"}
	db.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	create(t, db)
	bothReady(t, db)
	before := snapshot(t, named(ns), "none")

	// The Secret is deleted, and a restart removes it from memory.
	remove(t, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "admin"}})
	becomes(t, pc, postgresqlv1alpha1.TypeHealthy, corev1.ConditionFalse, postgresqlv1alpha1.ReasonConfigNotReady)
	kill(t)
	// If the namespace is not deleted, the object stays and reports the reason.
	remove(t, db)
	message := becomes(t, db, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcileError)
	if message == "" {
		t.Error("the condition has no message")
	}
	deleteNamespace(t, ns)
	same(t, "after orphaning", before, snapshot(t, named(ns), "none"), "database/oid", "role/oid", "role/rolpassword")
}

// TestStatusOfAnotherObject verifies that updating the status of a recreated object is a conflict,
// so that the reconciler reads it again.
func TestStatusOfAnotherObject(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	c := setup.NewClient(p.Client)
	make1 := func() *openbaov1alpha1.BaoSecret {
		s := newBaoSecret(ns, "orders", "another/"+ns)
		pause(s)
		create(t, s)
		return s
	}
	old := make1()
	remove(t, old)
	waitForDeletion(t, old.DeepCopy())
	report := func() error {
		s := old.DeepCopy()
		s.Status.AtProvider.Version = 7
		return c.Status().Update(t.Context(), s)
	}
	if err := report(); !kerrors.IsConflict(err) {
		t.Errorf("status of a deleted object: %v", err)
	}
	recreated := make1()
	if err := report(); !kerrors.IsConflict(err) {
		t.Errorf("status of a recreated object: %v", err)
	}
	if err := p.Client.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "orders"}, recreated); err != nil || recreated.Status.AtProvider.Version != 0 {
		t.Errorf("the status was written: version %d, %v", recreated.Status.AtProvider.Version, err)
	}
	invalid := recreated.DeepCopy()
	invalid.Status.AtProvider.Version = 7
	invalid.Status.Conditions = []xpv2.Condition{{Type: "Ready"}}
	if err := c.Status().Update(t.Context(), invalid); err == nil || kerrors.IsConflict(err) {
		t.Errorf("invalid status: %v", err)
	}
	recreated.Status.AtProvider.Version = 8
	if err := c.Status().Update(t.Context(), recreated); err != nil {
		t.Errorf("status of the same object: %v", err)
	}
}
