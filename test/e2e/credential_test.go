package e2e

import (
	"context"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// newPGDatabase returns a PGDatabase without a Tenant, whose password comes from key password of
// the Secret of the same name.
func newPGDatabase(ns, name, config string) *postgresqlv1alpha1.PGDatabase {
	d := &postgresqlv1alpha1.PGDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	d.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ClusterProviderConfig", Name: config}
	external := ns + "_" + name
	d.Spec.ForProvider.Database = &external
	d.Spec.ForProvider.Owner.Name = external
	d.Spec.ForProvider.Owner.PasswordFrom.SecretKeyRef = &commonv1alpha1.LocalSecretKeySelector{Name: name, Key: "password"}
	d.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	return d
}

// waitForDatabase waits until a condition of a PGDatabase has a status and a reason.
func waitForDatabase(t *testing.T, d *postgresqlv1alpha1.PGDatabase, ct xpv2.ConditionType, s corev1.ConditionStatus, r xpv2.ConditionReason) {
	t.Helper()
	eventually(t, fmt.Sprintf("PGDatabase %s to be %s=%s %s", d.Name, ct, s, r), func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(d), d); err != nil {
			return err
		}
		if c := d.GetCondition(ct); c.Status != s || c.Reason != r {
			return fmt.Errorf("conditions are %v", d.Status.Conditions)
		}
		return nil
	})
}

// warnings returns the reasons of Warning events for an object.
func warnings(t *testing.T, o client.Object) []string {
	t.Helper()
	l := &corev1.EventList{}
	if err := p.Client.List(t.Context(), l, client.InNamespace(o.GetNamespace())); err != nil {
		t.Fatalf("cannot list events: %v", err)
	}
	var out []string
	for _, e := range l.Items {
		if e.InvolvedObject.UID == o.GetUID() && e.Type == corev1.EventTypeWarning {
			out = append(out, e.Reason+": "+e.Message)
		}
	}
	return out
}

// TestMissingConfig verifies that objects wait for a missing provider config.
func TestMissingConfig(t *testing.T) {
	t.Parallel()
	later := &postgresqlv1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "e2e-later"}}
	t.Cleanup(func() {
		if err := client.IgnoreNotFound(p.Client.Delete(context.Background(), later)); err != nil {
			t.Errorf("cannot delete config: %v", err)
		}
		eventually(t, "the provider config to be deleted", func(ctx context.Context) error {
			return gone(ctx, &postgresqlv1alpha1.ClusterProviderConfig{}, types.NamespacedName{Name: later.Name})
		})
	})
	ns := namespace(t)
	create(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "invoices"}, Data: map[string][]byte{"password": []byte("of little use")},
	})
	d := newPGDatabase(ns, "invoices", later.Name)
	create(t, d)
	waitForDatabase(t, d, xpv2.TypeReady, corev1.ConditionUnknown, postgresqlv1alpha1.ReasonConfigNotReady)

	existing := &postgresqlv1alpha1.ClusterProviderConfig{}
	if err := p.Client.Get(t.Context(), types.NamespacedName{Name: "default"}, existing); err != nil {
		t.Fatal(err)
	}
	later.Spec = existing.Spec
	create(t, later)
	waitForDatabase(t, d, xpv2.TypeReady, corev1.ConditionTrue, xpv2.ReasonAvailable)
	if diff := cmp.Diff(p.Postgres.Host, d.Status.AtProvider.Consumer.Host); diff != "" {
		t.Errorf("consumer: %s", diff)
	}
}
