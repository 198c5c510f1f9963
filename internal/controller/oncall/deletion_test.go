package oncall_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// dropResponses makes the server drop all connections until the returned function is called.
func (w *world) dropResponses() func() { return w.Server.Inject(terdutserver.Fault{Drop: true}) }

// TestUnreachable verifies that a deletion waits for a server that does not answer, and
// continues when it answers.
func TestUnreachable(t *testing.T) {
	w, b := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	w.reconcileUntilReady(m)
	w.Start()
	w.Options.Outages.GracePeriod = time.Nanosecond
	answer := w.dropResponses()
	w.Remove(m)
	for range 3 {
		if err := w.Reconcile(m); err == nil {
			t.Fatal("want an error")
		}
		expectCondition(t, m, v1alpha1.ReasonDegraded)
	}
	answer()
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	if s := w.State(); len(s.Teams) != 0 || len(s.ServiceAccounts) != 1 {
		t.Errorf("there are %d teams and %d accounts", len(s.Teams), len(s.ServiceAccounts))
	}
	w.reconcileUntilReady(b)
}

// TestOrphaned verifies that a Team is orphaned if its server does not answer and the config or
// the Bootstrap is deleted as well.
func TestOrphaned(t *testing.T) {
	for name, goes := range map[string]func(*world, *v1alpha1.Bootstrap, *v1alpha1.ProviderConfig){
		"BootstrapGoes": func(w *world, b *v1alpha1.Bootstrap, _ *v1alpha1.ProviderConfig) { w.Remove(b) },
		"ConfigGoes": func(w *world, _ *v1alpha1.Bootstrap, c *v1alpha1.ProviderConfig) {
			oncalltest.Change(w.World, c, func(c *v1alpha1.ProviderConfig) { c.Finalizers = []string{"in-use.terdut.ryuvia.com"} })
			w.Remove(c)
		},
		"ConfigGone": func(w *world, _ *v1alpha1.Bootstrap, c *v1alpha1.ProviderConfig) { w.Remove(c) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			b, c, m := newBootstrap(w), newConfig(), newTeam("platform")
			w.Create(b, c, m)
			w.reconcileUntilReady(b, m)
			w.dropResponses()
			w.Remove(m)
			goes(w, b, c)
			if err := w.Reconcile(m); err == nil || !w.Load(m) {
				t.Error("the object was orphaned after the first failure")
			}
			w.Start()
			w.Options.Outages.GracePeriod = time.Nanosecond
			if err := w.reconcileAll(4, m); err != nil || w.Load(m) {
				t.Errorf("the object still exists: %v", err)
			}
			if !hasEvent(w.Events, "Orphaned") {
				t.Error("there is no event Orphaned")
			}
			if len(w.credentials()) != 1 {
				t.Error("its credential still exists")
			}
		})
	}
}

// TestKeptCredential verifies that a Team without config and Bootstrap deletes its team with the
// retained credential.
func TestKeptCredential(t *testing.T) {
	w := newWorld(t)
	b, c, m := newBootstrap(w), newConfig(allow(v1alpha1.NamespacesAll, nil)), newTeam("there", elsewhere)
	w.Create(b, c, m)
	w.reconcileUntilReady(b, m)
	w.Remove(c)
	w.Remove(b)
	if err := w.reconcileAll(2, b); err != nil || w.Load(b) {
		t.Fatalf("the Bootstrap still exists: %v", err)
	}
	if err := w.reconcileAll(1, m); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(m, v1alpha1.ReasonServerNotFound)
	w.Remove(m)
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	if n := len(w.State().Teams); n != 0 {
		t.Errorf("there are %d teams", n)
	}
}

// TestRetained verifies that a retained credential is only used by the next Bootstrap with the same
// namespace, name and server.
func TestRetained(t *testing.T) {
	w, b := withServer(t)
	account, key := meta.GetExternalName(b), b.Status.AtProvider.KeyID
	w.Remove(b)
	if err := w.reconcileAll(2, b); err != nil || w.Load(b) {
		t.Fatalf("the object still exists: %v", err)
	}
	other := newBootstrap(w, func(b *v1alpha1.Bootstrap) { b.Namespace = "shop" })
	slash := newBootstrap(w, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.Endpoint += "/api/" })
	w.Create(other, slash)
	if err := w.reconcileAll(1, other); err == nil {
		t.Error("a Bootstrap of another namespace got the credential")
	}
	if err := w.reconcileAll(2, other); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(other, v1alpha1.ReasonBootstrapStateLost)

	w.Server.ResetRequests()
	w.reconcileUntilReady(slash)
	w.expectNoServerWrites()
	if got := meta.GetExternalName(slash); got != account || slash.Status.AtProvider.KeyID != key {
		t.Errorf("it is account %s with key %d, want %s with %d", got, slash.Status.AtProvider.KeyID, account, key)
	}
	if n := len(w.credentials()); n != 2 {
		t.Errorf("there are %d credentials, want one for each Bootstrap", n)
	}
}

// TestRetainedInLaterNamespace verifies that a Bootstrap in a namespace that was deleted and
// created again does not get the credential that was retained in the earlier one, neither from its
// Secret nor before that is moved there.
func TestRetainedInLaterNamespace(t *testing.T) {
	for name, policies := range map[string]xpv2.ManagementPolicies{
		"Retained": {xpv2.ManagementActionAll},
		"Left":     {xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate},
	} {
		t.Run(name, func(t *testing.T) {
			w, b := withServer(t)
			oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) { b.Spec.ManagementPolicies = policies })
			w.Remove(b)
			if err := w.reconcileAll(2, b); err != nil || w.Load(b) {
				t.Fatalf("the object still exists: %v", err)
			}
			ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: b.Namespace}}
			w.Remove(ns)
			w.Create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: b.Namespace, UID: uid()}})
			later := newBootstrap(w)
			w.Create(later)
			_ = w.reconcileAll(1, later) // The server refuses the first attempt.
			if err := w.reconcileAll(2, later); err != nil {
				t.Fatal(err)
			}
			w.ExpectReady(later, v1alpha1.ReasonBootstrapStateLost)

			// docs/operations/runbooks.md says how an administrator hands the account over.
			kept := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: b.Namespace, Name: "kept"}}
			for _, c := range w.credentials() {
				if len(c.Data["token"]) > 0 {
					kept.Data = map[string][]byte{"token": c.Data["token"]}
				}
			}
			w.Create(kept)
			oncalltest.Change(w.World, later, func(b *v1alpha1.Bootstrap) {
				b.Spec.ForProvider.AdminKeySecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: "kept", Key: "token"}
			})
			w.reconcileUntilReady(later)
		})
	}
}

// TestManagementPolicies verifies that the provider does only what the management policies and the
// deletion policy allow.
func TestManagementPolicies(t *testing.T) {
	observe := xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	keeps := xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate}
	t.Run("Observe", func(t *testing.T) {
		w, _ := withServer(t)
		w.Edit(func(s *terdutserver.State) { s.Teams = append(s.Teams, terdutserver.Team{ID: 70, Name: "theirs"}) })
		m := newTeam("looking", func(m *v1alpha1.Team) {
			m.Spec.ManagementPolicies = observe
			m.Spec.ForProvider.DisplayName = ptr("Renamed")
			m.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"}
			meta.SetExternalName(m, "70")
		})
		missing := newTeam("missing", func(m *v1alpha1.Team) { m.Spec.ManagementPolicies = observe })
		w.Create(m, missing)
		w.Server.ResetRequests()
		w.reconcileUntilReady(m)
		w.expectNoWrites(m)
		if w.Reconcile(missing) == nil {
			t.Error("a Team that may only observe does not report that its team is missing")
		}
		if m.Status.AtProvider.TeamID != 70 {
			t.Errorf("the status says team %d", m.Status.AtProvider.TeamID)
		}
		w.Remove(m)
		if err := w.reconcileAll(1, m); err != nil {
			t.Fatal(err)
		}
		w.expectNoServerWrites()
		if len(w.credentials()) != 1 {
			t.Error("an object that only observes has a credential")
		}
	})
	for name, c := range map[string]struct {
		policies xpv2.ManagementPolicies
		deletion commonv1alpha1.DeletionPolicy
		accounts int
	}{
		"RetainAndAll":     {policies: xpv2.ManagementPolicies{"*"}, deletion: commonv1alpha1.DeletionRetain, accounts: 1},
		"DeleteAndAll":     {policies: xpv2.ManagementPolicies{"*"}, deletion: commonv1alpha1.DeletionDelete, accounts: accountsAfterDeletion()},
		"RetainAndKeeping": {policies: keeps, deletion: commonv1alpha1.DeletionRetain, accounts: 1},
		"DeleteAndKeeping": {policies: keeps, deletion: commonv1alpha1.DeletionDelete, accounts: 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			b := newBootstrap(w, func(b *v1alpha1.Bootstrap) {
				b.Spec.ManagementPolicies, b.Spec.ForProvider.DeletionPolicy = c.policies, c.deletion
			})
			w.Create(b)
			w.reconcileUntilReady(b)
			w.Remove(b)
			if err := w.reconcileAll(2, b); err != nil || w.Load(b) {
				t.Errorf("the object still exists: %v", err)
			}
			if n := len(w.State().ServiceAccounts); n != c.accounts {
				t.Errorf("there are %d accounts, want %d", n, c.accounts)
			}
		})
	}
}

// TestNoWritesWhenIdle verifies that 20 polls write nothing, in whatever order the server returns lists,
// also while an object waits for a user.
func TestNoWritesWhenIdle(t *testing.T) {
	w, b := withServer(t)
	w.Server.SetModes(terdutserver.Modes{Shuffle: true, PageSize: 1})
	m, lost := newTeam("platform"), newBootstrap(w, func(b *v1alpha1.Bootstrap) { b.Name = "second" })
	w.Create(m, lost)
	w.reconcileUntilReady(m)
	_ = w.reconcileAll(2, lost)
	for range 4 {
		w.expectNoWrites(b, m, lost)
	}
	w.ExpectReady(lost, v1alpha1.ReasonBootstrapStateLost)
	w.Server.ResetRequests()
	if err := w.reconcileAll(1, m); err != nil {
		t.Fatal(err)
	}
	if n := len(w.Server.Requests()); n > 5 {
		t.Errorf("a poll of a Team makes %d requests: %v", n, w.Server.Requests())
	}
}

// TestInstanceKeyRevoked verifies that the key of a team still works after the key for the whole
// server was revoked.
func TestInstanceKeyRevoked(t *testing.T) {
	w, b := withServer(t)
	m := newTeam("platform")
	w.Create(m)
	w.reconcileUntilReady(m)
	w.Edit(func(s *terdutserver.State) {
		for i := range s.Keys {
			if s.Keys[i].ID == b.Status.AtProvider.KeyID {
				s.Keys[i].Hash = "revoked"
			}
		}
	})
	_ = w.reconcileAll(2, m)
	c, err := w.Options.Credentials.Team(t.Context(), m)
	if err != nil || !c.Complete() {
		t.Fatalf("the credential is not complete: %v", err)
	}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, c.Endpoint+"/api/teams/"+meta.GetExternalName(m)+"/integrations", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+string(c.Token))
	rsp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal("the server does not answer")
	}
	_ = rsp.Body.Close()
	if rsp.StatusCode != http.StatusOK {
		t.Errorf("the team's key gets %d", rsp.StatusCode)
	}
}

// TestServerNotReady verifies that a Bootstrap waits without an error for a server that does not
// answer yet.
func TestServerNotReady(t *testing.T) {
	w := newWorld(t)
	b := newBootstrap(w)
	w.Create(b)
	answer := w.dropResponses()
	if err := w.reconcileAll(2, b); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(b, v1alpha1.ReasonServerNotReady)
	if len(w.credentials()) != 0 {
		t.Error("a credential exists")
	}
	answer()
	w.reconcileUntilReady(b)
}
