package oncall_test

import (
	"net/http"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// secondBootstrap creates a Bootstrap in another namespace for the same server and account, with an
// administrator's key.
func (w *world) secondBootstrap() *v1alpha1.Bootstrap {
	w.T.Helper()
	key, err := w.Server.AddAdmin(w.T.Context(), "second")
	if err != nil {
		w.T.Fatal(err)
	}
	b := newBootstrap(w, func(b *v1alpha1.Bootstrap) {
		b.Namespace = "shop"
		b.Spec.ForProvider.AdminKeySecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: "root", Key: "key"}
	})
	w.Create(b, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "root"}, Data: map[string][]byte{"key": []byte(key)}})
	return b
}

// keysOf returns the ids of the keys of an account.
func (w *world) keysOf(account int64) (ids []int64) {
	w.T.Helper()
	for _, k := range w.State().Keys {
		if k.AccountID == account {
			ids = append(ids, k.ID)
		}
	}
	return ids
}

// TestSharedAccount verifies that two objects with one account do not revoke each other's keys,
// on a rotation and on deletion. The last one deletes the account if it has created it.
func TestSharedAccount(t *testing.T) {
	for name, makerFirst := range map[string]bool{"MakerGoesFirst": true, "MakerGoesLast": false} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			maker := newBootstrap(w, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete })
			w.Create(maker, newConfig())
			w.reconcileUntilReady(maker)
			joined := w.secondBootstrap()
			w.reconcileUntilReady(joined)
			w.expectNoWrites(maker, joined)
			for i, b := range []*v1alpha1.Bootstrap{maker, joined} {
				oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"} })
				w.reconcileUntilReady(maker, joined)
				w.expectNoWrites(maker, joined)
				if ids := w.keysOf(maker.Status.AtProvider.ServiceAccountID); len(ids) != 2 {
					t.Errorf("after rotation %d the keys of the account are %v", i, ids)
				}
			}
			oncalltest.Change(w.World, joined, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete })

			goes, stays := joined, maker
			if makerFirst {
				goes, stays = maker, joined
			}
			w.Remove(goes)
			if err := w.reconcileAll(2, goes); err != nil || w.Load(goes) {
				t.Fatalf("the object still exists: %v", err)
			}
			w.reconcileUntilReady(stays)
			w.expectNoWrites(stays)
			if ids := w.keysOf(stays.Status.AtProvider.ServiceAccountID); len(ids) != 1 || ids[0] != stays.Status.AtProvider.KeyID {
				t.Errorf("the keys of the account are %v", ids)
			}
			account := stays.Status.AtProvider.ServiceAccountID
			w.Remove(stays)
			if err := w.reconcileAll(2, stays); err != nil || w.Load(stays) {
				t.Fatalf("the object still exists: %v", err)
			}
			want := accountsAfterDeletion()
			if makerFirst {
				want = 1 // The object that created it does not exist any more. It has no key.
			}
			if n := len(w.State().ServiceAccounts); n != want || len(w.keysOf(account)) != 0 {
				t.Errorf("there are %d accounts, want %d", n, want)
			}
		})
	}
}

// TestInterruptedKeys verifies that keys and accounts of interrupted attempts are found and used or
// revoked, and that those of other owners are not.
func TestInterruptedKeys(t *testing.T) {
	for name, c := range map[string]struct {
		route  string
		exists bool
		f      terdutserver.Fault
		// joined is true if the account belongs to others.
		joined bool
	}{
		"KeyLost":         {route: "/api/service-accounts/{account}/keys", exists: true, f: terdutserver.Fault{Drop: true, Commit: true}, joined: true},
		"KeyNotMade":      {route: "/api/service-accounts/{account}/keys", exists: true, f: terdutserver.Fault{Drop: true}, joined: true},
		"KeyRefused":      {route: "/api/service-accounts/{account}/keys", exists: true, f: terdutserver.Fault{Status: http.StatusForbidden}, joined: true},
		"AccountLost":     {route: "/api/service-accounts", f: terdutserver.Fault{Drop: true, Commit: true}},
		"AccountNotMade":  {route: "/api/service-accounts", f: terdutserver.Fault{Drop: true}},
		"AccountRefused":  {route: "/api/service-accounts", f: terdutserver.Fault{Status: http.StatusForbidden}, joined: true},
		"AccountConflict": {route: "/api/service-accounts", f: terdutserver.Fault{Status: http.StatusConflict}, joined: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			b := newBootstrap(w, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete })
			w.Create(b)
			w.setAdminKey(b)
			theirs := func() {
				w.Edit(func(s *terdutserver.State) {
					s.ServiceAccounts = append(s.ServiceAccounts, terdutserver.ServiceAccount{ID: otherAccount, Name: "provider-terdut", Scope: terdutserver.ScopeInstance})
					s.Sequences["key"]++
					s.Keys = append(s.Keys, terdutserver.Key{ID: s.Sequences["key"], AccountID: otherAccount, Hash: "none"})
				})
			}
			if c.exists {
				theirs()
			}
			c.f.Method, c.f.Route, c.f.Times = http.MethodPost, c.route, 1
			w.Server.Inject(c.f)
			if err := w.reconcileAll(1, b); err == nil {
				t.Fatal("the reconcile did not fail")
			}
			if c.joined && !c.exists {
				// The object did not create it.
				theirs()
			}
			w.reconcileUntilReady(b)
			w.expectNoWrites(b)
			want, accounts := 1, accountsAfterDeletion()
			if c.joined {
				want, accounts = 2, 1
			}
			if c.f.Commit && !oncalltest.Variant.KeyList {
				want++ // The provider cannot find the key of the lost response.
			}
			if ids := w.keysOf(b.Status.AtProvider.ServiceAccountID); len(ids) != want {
				t.Errorf("the keys of the account are %v, want %d", ids, want)
			}
			w.Remove(b)
			if err := w.reconcileAll(2, b); err != nil || w.Load(b) {
				t.Fatalf("the object still exists: %v", err)
			}
			if n := len(w.State().ServiceAccounts); n != accounts {
				t.Errorf("there are %d accounts, want %d", n, accounts)
			}
		})
	}
}

// TestRotationAfterInterruption verifies that a rotation right after an interrupted attempt does
// not revoke a key that others have created since.
func TestRotationAfterInterruption(t *testing.T) {
	w, b := withServer(t)
	c, err := w.Options.Credentials.Get(t.Context(), credential.OwnerOf(v1alpha1.BootstrapKind, b))
	if err != nil {
		t.Fatal(err)
	}
	c.MayHaveStrayKeys = true
	if err := w.Options.Credentials.Save(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	var theirs int64
	w.Edit(func(s *terdutserver.State) {
		s.Sequences["key"]++
		theirs = s.Sequences["key"]
		s.Keys = append(s.Keys, terdutserver.Key{ID: theirs, AccountID: c.ServiceAccountID, Hash: "none"})
	})
	oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"} })
	w.reconcileUntilReady(b)
	w.expectNoWrites(b)
	if ids := w.keysOf(c.ServiceAccountID); len(ids) != 2 || !slices.Contains(ids, theirs) {
		t.Errorf("the keys of the account are %v, want %d and one more", ids, theirs)
	}
}

// hasEvent reports whether an event has a reason.
func hasEvent(r *oncalltest.Recorder, reason string) bool {
	for _, e := range r.All() {
		if string(e.Reason) == reason {
			return true
		}
	}
	return false
}
