package oncall_test

import (
	"net/http"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	oncallsetup "github.com/ryuvia/provider-terdut/internal/controller/oncall"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestSweep verifies that the Sweeper deletes the credentials of Teams that do not exist any more,
// retains those of Bootstraps, and does not change those of existing objects.
func TestSweep(t *testing.T) {
	w, b := withServer(t)
	stays, goes := newTeam("stays"), newTeam("goes")
	w.Create(stays, goes)
	w.reconcileUntilReady(stays, goes)
	keeps := xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate}
	oncalltest.Change(w.World, goes, func(m *v1alpha1.Team) { m.Spec.ManagementPolicies = keeps })
	w.Remove(goes)
	if err := w.reconcileAll(1, goes); err != nil || w.Load(goes) {
		t.Fatalf("the object still exists: %v", err)
	}
	s := &oncallsetup.Sweeper{Live: w.Kube, Store: w.Options.Credentials, Log: logging.NewNopLogger()}
	if n := len(w.credentials()); n != 3 {
		t.Fatalf("there are %d credentials", n)
	}
	for range 2 {
		if err := s.Sweep(t.Context()); err != nil {
			t.Fatal(err)
		}
		if n := len(w.credentials()); n != 2 {
			t.Errorf("there are %d credentials, want 2", n)
		}
	}
	w.expectNoWrites(b, stays)

	oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) { b.Spec.ManagementPolicies = keeps })
	w.Remove(b)
	if err := w.reconcileAll(1, b); err != nil || w.Load(b) {
		t.Fatalf("the object still exists: %v", err)
	}
	if err := s.Sweep(t.Context()); err != nil {
		t.Fatal(err)
	}
	next := newBootstrap(w)
	w.Create(next)
	w.Server.ResetRequests()
	w.reconcileUntilReady(next, stays)
	w.expectNoServerWrites()
}

// TestCredentialReusedAroundSweep verifies that a new Bootstrap gets the credential of a previous one that was
// orphaned without a request to the server, before and after the Sweeper has retained it.
func TestCredentialReusedAroundSweep(t *testing.T) {
	for name, late := range map[string]bool{"NotSwept": false, "SweptAfterwards": true} {
		t.Run(name, func(t *testing.T) {
			w, b := withServer(t)
			id, key := b.Status.AtProvider.ServiceAccountID, b.Status.AtProvider.KeyID
			oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete })
			answer := w.Server.Inject(terdutserver.Fault{Method: http.MethodDelete, Status: http.StatusInternalServerError})
			w.Remove(b)
			if w.reconcileAll(1, b) == nil {
				t.Fatal("the deletion did not fail")
			}
			answer()
			oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) {
				b.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate}
			})
			if err := w.reconcileAll(1, b); err != nil || w.Load(b) {
				t.Fatalf("the object still exists: %v", err)
			}
			next := newBootstrap(w)
			w.Create(next)
			if late {
				// This object has found no credential before.
				c := credential.New(credential.OwnerOf(v1alpha1.BootstrapKind, next))
				ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: next.Namespace}}
				w.Load(ns)
				c.Endpoint, c.NamespaceUID, c.TriedAdminSecret = w.Server.URL(), ns.UID, "without an administrator's key"
				if err := w.Options.Credentials.Save(t.Context(), c); err != nil {
					t.Fatal(err)
				}
				s := &oncallsetup.Sweeper{Live: w.Kube, Store: w.Options.Credentials, Log: logging.NewNopLogger()}
				if err := s.Sweep(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			w.reconcileUntilReady(next)
			w.expectNoWrites(next)
			if next.Status.AtProvider.ServiceAccountID != id || next.Status.AtProvider.KeyID != key {
				t.Error("account and key differ from the previous ones")
			}
			c, err := w.Options.Credentials.Get(t.Context(), credential.OwnerOf(v1alpha1.BootstrapKind, next))
			if err != nil || c.DeletingAccount {
				t.Errorf("a deletion is pending: %v", err)
			}
			if n := len(w.credentials()); n != 1 {
				t.Errorf("there are %d credentials", n)
			}
		})
	}
}
