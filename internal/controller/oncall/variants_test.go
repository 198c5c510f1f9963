package oncall_test

import (
	"net/http"
	"testing"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestVariants runs tests of this package with each variant of the API.
func TestVariants(t *testing.T) {
	defer func(v terdutserver.Variant) { oncalltest.Variant = v }(oncalltest.Variant)
	for name, v := range terdutserver.Variants() {
		t.Run(name, func(t *testing.T) {
			oncalltest.Variant = v
			tests := map[string]func(*testing.T){
				"LateTeam": TestLateTeam, "ForeignTeam": TestForeignTeam, "ForeignAccount": TestForeignAccount, "RestoredServer": TestRestoredServer,
				"Refused": TestDeletionRefused, "Recreated": TestRecreated, "ResetServer": TestResetServer, "Clearing": TestClearGroups, "Retained": TestRetained,
				"Revoked": TestKeyRevoked,
			}
			if v.NoKeyList {
				tests["NoKeyList"] = testNoKeyList
			} else {
				tests["Life"], tests["Rest"] = TestLifecycle, TestNoWritesWhenIdle
				tests["OneAccountForTwo"], tests["InterruptedKeys"] = TestSharedAccount, TestInterruptedKeys
			}
			if v.Keys != "" && !v.NoKeyList {
				tests["Killed"] = TestKilled
			}
			for name, test := range tests {
				t.Run(name, test)
			}
		})
	}
}

// testNoKeyList verifies what the provider does without a list of keys. It revokes the keys that it
// has stored. It does not delete its account, which others may use.
func testNoKeyList(t *testing.T) {
	w := newWorld(t)
	b, m := newBootstrap(w, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete }), newTeam("platform")
	w.Create(b, newConfig(), m)
	w.reconcileUntilReady(b, m)
	w.expectNoWrites(b, m)
	if c := b.GetCondition(v1alpha1.TypeBootstrapped); c.Message == "" {
		t.Error("the condition does not report what the server does not support")
	}
	keys := len(w.State().Keys)
	oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"} })
	oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"} })
	w.reconcileUntilReady(b, m)
	w.expectNoWrites(b, m)
	if n := len(w.State().Keys); n != keys {
		t.Errorf("there are %d keys after a rotation, want %d", n, keys)
	}

	// A revoked key is replaced with a new key of the same account. The key that an interrupted
	// rotation has left is revoked too.
	restore := w.Server.Inject(terdutserver.Fault{Method: http.MethodDelete, Drop: true})
	oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ForProvider.KeyRotation.Trigger = "3" })
	if w.Reconcile(m) == nil {
		t.Fatal("the rotation was not interrupted")
	}
	restore()
	account := m.Status.AtProvider.ServiceAccountID
	w.Edit(func(s *terdutserver.State) {
		for i := range s.Keys {
			if s.Keys[i].AccountID == account {
				s.Keys[i].Hash = "revoked"
			}
		}
	})
	w.reconcileUntilReady(b, m)
	if m.Status.AtProvider.ServiceAccountID != account || len(w.State().Keys) != keys {
		t.Errorf("the account is %d, and there are %d keys", m.Status.AtProvider.ServiceAccountID, len(w.State().Keys))
	}

	w.Remove(m, b)
	if err := w.reconcileAll(3, m, b); err != nil || w.Load(m) || w.Load(b) {
		t.Errorf("an object still exists: %v", err)
	}
	if s := w.State(); len(s.Teams) != 0 || len(s.ServiceAccounts) != 1 || len(w.keysOf(s.ServiceAccounts[0].ID)) != 0 || len(w.credentials()) != 0 {
		t.Errorf("%d teams, %d accounts and %d Secrets remain", len(s.Teams), len(s.ServiceAccounts), len(w.credentials()))
	}
}
