package e2e

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// waitForPhase waits until a Tenant stops in a phase with a reason.
func waitForPhase(t *testing.T, ns, name string, ph terdutv1alpha1.TenantPhase, condition1 string, reason any) {
	t.Helper()
	tenantIs(t, ns, name, func(u *unstructured.Unstructured) error {
		if c := condition(u, condition1); phase(u) != string(ph) || c["reason"] != reason || c["status"] == "True" {
			return fmt.Errorf("it is not in phase %s with %s=%v", ph, condition1, reason)
		}
		if condition(u, "Ready")["status"] == "True" {
			return errors.New("it is Ready")
		}
		return nil
	})
}

// newReadyTenant returns a Ready Tenant.
func newReadyTenant(t *testing.T) (ns string, u *unstructured.Unstructured) {
	t.Helper()
	ns = namespace(t)
	watchTenants(t, ns, nil)
	create(t, newTenant(ns, "before", map[string]any{"deletionPolicy": "Delete"}))
	return ns, waitUntilIdle(t, ns, "before")
}

// TestComponentOutages stops one component of the control plane at a time. New Tenants must report the component in
// their phase and a reason, and continue by themselves. Ready Tenants must not change.
func TestComponentOutages(t *testing.T) {
	cases := map[string]struct {
		// hold stops a component. The returned function starts it again.
		hold func(t *testing.T) func()
		// phase, condition and because are the state of a new Tenant. because is the reason.
		phase     terdutv1alpha1.TenantPhase
		condition string
		because   any
		// older is the condition of a Tenant that was Ready. It is optional.
		older string
	}{
		"PostgreSQLDown": {
			hold: func(t *testing.T) func() {
				p.Postgres.Stop()
				return func() {
					if err := p.Postgres.Restart(context.Background()); err != nil {
						t.Fatalf("cannot start PostgreSQL: %v", err)
					}
				}
			},
			phase: terdutv1alpha1.PhasePlanned, condition: terdutv1alpha1.TypeDatabaseReady, because: string(postgresqlv1alpha1.ReasonInstanceUnreachable),
			older: terdutv1alpha1.TypeDatabaseReady,
		},
		"KVSealed": {
			hold:  sealed,
			phase: terdutv1alpha1.PhasePlanned, condition: terdutv1alpha1.TypeCredentialReady, because: string(openbaov1alpha1.ReasonSealed),
			older: terdutv1alpha1.TypeCredentialReady,
		},
		"ExternalSecretsStopped": {
			hold:  func(t *testing.T) func() { return freeze(t, externalSecretsWords...) },
			phase: terdutv1alpha1.PhaseExternalSecretCreated, condition: terdutv1alpha1.TypeAvailable, because: terdutv1alpha1.ReasonWaiting,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			// Each component has its own Tenant.
			ns, u := newReadyTenant(t)
			before, secret := externalResourcesOf(t, superuser(t, "postgres"), u), secretFacts(t, ns, "before-db")
			free := tc.hold(t)
			release := sync.OnceFunc(free)
			t.Cleanup(release)
			const tenant = "held"
			create(t, newTenant(ns, tenant, map[string]any{"deletionPolicy": "Delete"}))
			waitForPhase(t, ns, tenant, tc.phase, tc.condition, tc.because)
			if tc.older != "" {
				tenantIs(t, ns, "before", func(u *unstructured.Unstructured) error {
					if c := condition(u, tc.older); c["reason"] != tc.because || condition(u, "Ready")["status"] == "True" {
						return errors.New("it is still Ready")
					}
					return nil
				})
			}
			release()
			tenantReady(t, ns, tenant)
			recorded(t, tenantReady(t, ns, "before"))
			if after := externalResourcesOf(t, superuser(t, "postgres"), u); after.DatabaseOID != before.DatabaseOID || after.RoleRow != before.RoleRow ||
				after.KVVersion != before.KVVersion {
				t.Errorf("a Ready Tenant changed: %+v, was %+v", after, before)
			}
			if secretFacts(t, ns, "before-db")["secret/uid"] != secret["secret/uid"] {
				t.Error("the Secret of a Ready Tenant was recreated")
			}
		})
	}

	t.Run("SecretEmptied", func(t *testing.T) {
		ns, _ := newReadyTenant(t)
		secret := secretFacts(t, ns, "before-db")
		thaw := freeze(t, externalSecretsWords...)
		s := &corev1.Secret{}
		change(t, types.NamespacedName{Namespace: ns, Name: "before-db"}, s, func() { s.Data = nil })
		tenantIs(t, ns, "before", func(u *unstructured.Unstructured) error {
			if c := condition(u, terdutv1alpha1.TypeLoginVerified); c["reason"] != string(postgresqlv1alpha1.ReasonSecretNotReady) ||
				condition(u, "Ready")["status"] == "True" {
				return errors.New("it does not report the empty Secret")
			}
			return nil
		})
		if d := databaseOf(t, ns, "before"); d.GetCondition(xpv2.TypeSynced).Status != corev1.ConditionTrue {
			t.Error("an empty Secret is reported as an error")
		}
		thaw()
		tenantReady(t, ns, "before")
		mustLogin(t, secretData(t, ns, "before-db"))
		if diff := secret.changes(secretFacts(t, ns, "before-db")); len(diff) != 1 || diff[0] != "secret/resourceVersion" {
			t.Errorf("the restored Secret differs: %q", diff)
		}
	})
}

// TestUnavailableExtension verifies that nothing is written for a Tenant with an unavailable extension.
func TestUnavailableExtension(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	watchTenants(t, ns, nil)
	create(t, newTenant(ns, "held-ext", map[string]any{"deletionPolicy": "Delete", "extensions": []any{map[string]any{"name": "hstore", "version": "9.9"}}}))
	waitForPhase(t, ns, "held-ext", terdutv1alpha1.PhaseFailed, terdutv1alpha1.TypeDatabaseReady, string(postgresqlv1alpha1.ReasonExtensionUnavailable))
	if kvMetadata(t, "tenants/"+ns+"/held-ext") != nil {
		t.Error("a password was stored although the extension is unavailable")
	}
	u := newTenant(ns, "held-ext", nil)
	change(t, client.ObjectKeyFromObject(u), u, func() {
		_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"name": "hstore"}}, "spec", "extensions")
	})
	tenantReady(t, ns, "held-ext")
}
