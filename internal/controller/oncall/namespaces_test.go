package oncall_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// elsewhere moves a Team to the namespace shop. Its server is still in the namespace ops.
func elsewhere(m *v1alpha1.Team) {
	m.Namespace = "shop"
	m.Spec.ForProvider.ServerRef.Namespace = ptr("ops")
}

func allow(from v1alpha1.NamespacesFrom, labels map[string]string) func(*v1alpha1.ProviderConfig) {
	return func(c *v1alpha1.ProviderConfig) {
		c.Spec.AllowedTeams.Namespaces = v1alpha1.LocalTeamNamespaces{From: from}
		if labels != nil {
			c.Spec.AllowedTeams.Namespaces.Selector = &metav1.LabelSelector{MatchLabels: labels}
		}
	}
}

// TestAllowedNamespaces verifies that a Team of another namespace needs the permission of the provider
// config, and a Team of the same namespace does not.
func TestAllowedNamespaces(t *testing.T) {
	for name, c := range map[string]struct {
		mod    func(*v1alpha1.ProviderConfig)
		labels map[string]string
		want   xpv2.ConditionReason
	}{
		"Unset": {mod: func(*v1alpha1.ProviderConfig) {}, want: v1alpha1.ReasonRefNotPermitted},
		"None":  {mod: allow(v1alpha1.NamespacesNone, nil), want: v1alpha1.ReasonRefNotPermitted},
		"Same":  {mod: allow(v1alpha1.NamespacesSame, nil), want: v1alpha1.ReasonRefNotPermitted},
		"All":   {mod: allow(v1alpha1.NamespacesAll, nil), want: xpv2.ReasonAvailable},
		"Selected": {
			mod: allow(v1alpha1.NamespacesSelector, map[string]string{"oncall": "yes"}), labels: map[string]string{"oncall": "yes"}, want: xpv2.ReasonAvailable,
		},
		"NotSelected": {
			mod: allow(v1alpha1.NamespacesSelector, map[string]string{"oncall": "yes"}), labels: map[string]string{"oncall": "no"}, want: v1alpha1.ReasonRefNotPermitted,
		},
		"SelectorMissing":  {mod: allow(v1alpha1.NamespacesSelector, nil), want: v1alpha1.ReasonRefNotPermitted},
		"UnreadableValues": {mod: allow("Everybody", nil), want: v1alpha1.ReasonRefNotPermitted},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			b, here, there := newBootstrap(w), newTeam("here"), newTeam("there", elsewhere)
			w.Create(b, newConfig(c.mod), here, there)
			ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
			oncalltest.Change(w.World, ns, func(n *corev1.Namespace) { n.Labels = c.labels })
			w.reconcileUntilReady(b, here)
			if err := w.reconcileAll(3, there); err != nil {
				t.Fatal(err)
			}
			w.ExpectReady(there, c.want)
			w.expectNoWrites(b, here, there)
			teams := 1
			if c.want == xpv2.ReasonAvailable {
				teams = 2
			}
			if n := len(w.State().Teams); n != teams {
				t.Errorf("there are %d teams, want %d", n, teams)
			}
		})
	}
}

// TestNamespacePermissionRevoked verifies that a Team changes nothing after its namespace lost the permission. It
// deletes nothing either, but can still be deleted itself.
func TestNamespacePermissionRevoked(t *testing.T) {
	w := newWorld(t)
	b, c, m := newBootstrap(w), newConfig(allow(v1alpha1.NamespacesSelector, map[string]string{"oncall": "yes"})), newTeam("there", elsewhere)
	w.Create(b, c, m)
	label := func(v string) {
		t.Helper()
		oncalltest.Change(w.World, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}},
			func(n *corev1.Namespace) { n.Labels = map[string]string{"oncall": v} })
	}
	label("yes")
	w.reconcileUntilReady(b, m)

	label("no")
	oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ForProvider.DisplayName = ptr("Renamed") })
	w.Server.ResetRequests()
	if err := w.reconcileAll(2, m); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(m, v1alpha1.ReasonRefNotPermitted)
	w.expectNoWrites(m)
	if n := len(w.Server.Requests()); n > 0 {
		t.Errorf("%d requests without permission", n)
	}
	label("yes")
	w.reconcileUntilReady(m)
	if s := w.State(); len(s.Teams) != 1 || s.Teams[0].Name != "Renamed" {
		t.Errorf("the teams are %+v", s.Teams)
	}

	label("no")
	if err := w.reconcileAll(1, m); err != nil {
		t.Fatal(err)
	}
	w.Remove(m)
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	if n := len(w.State().Teams); n != 0 {
		t.Errorf("there are %d teams", n)
	}
}

// TestForgedStatus verifies that users cannot redirect a key with the status of an object or with
// another provider config.
func TestForgedStatus(t *testing.T) {
	w, b := withServer(t)
	other, err := terdutserver.Start(terdutserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(other.Close)
	m, decoy := newTeam("platform"), newTeam("decoy")
	w.Create(m, decoy)
	w.reconcileUntilReady(m, decoy)
	id := m.Status.AtProvider.TeamID
	forge := func() {
		t.Helper()
		m.Status.AtProvider = v1alpha1.TeamObservation{
			TeamID: decoy.Status.AtProvider.TeamID, ServerEndpoint: other.URL(), ServiceAccountID: 1, KeyID: 1,
			CredentialsSecretRef: &v1alpha1.CredentialReference{Name: decoy.Status.AtProvider.CredentialsSecretRef.Name},
		}
		b.Status.AtProvider.CredentialsSecretRef.Name, b.Status.AtProvider.ServiceAccountID = "root", 7
		for _, o := range []client.Object{m, b} {
			if err := w.Kube.Status().Update(t.Context(), o); err != nil {
				t.Fatal(err)
			}
		}
	}
	forge()
	w.Server.ResetRequests()
	w.reconcileUntilReady(b, m)
	w.expectNoServerWrites()
	if m.Status.AtProvider.TeamID != id {
		t.Error("the provider used the status")
	}
	forge()
	w.Remove(m)
	if err := w.reconcileAll(2, m); err != nil || w.Load(m) {
		t.Errorf("the object still exists: %v", err)
	}
	if s := w.State(); len(s.Teams) != 1 || s.Teams[0].Name != "decoy" {
		t.Errorf("the teams are %+v", s.Teams)
	}

	// A user who can update a config does not get the keys of Teams either.
	c := newConfig()
	oncalltest.Change(w.World, c, func(c *v1alpha1.ProviderConfig) {
		c.Spec.BootstrapRef, c.Spec.Endpoint = nil, ptr(other.URL())
		c.Spec.SecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: "mine", Key: "key"}
	})
	key, err := other.AddAdmin(t.Context(), "mallory")
	if err != nil {
		t.Fatal(err)
	}
	w.Create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "mine"}, Data: map[string][]byte{"key": []byte(key)}})
	if err := w.reconcileAll(2, decoy); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(decoy, v1alpha1.ReasonServerChanged)
	for _, r := range other.Requests() {
		if r.IsWrite() || r.Credential != "user/mallory" {
			t.Errorf("the other server got %+v", r)
		}
	}
}

// TestNoCredentialElsewhere verifies that no object outside of the provider's namespace and no
// event contains a key.
func TestNoCredentialElsewhere(t *testing.T) {
	w := newWorld(t)
	b, m := newBootstrap(w), newTeam("there", elsewhere)
	w.Create(b, newConfig(allow(v1alpha1.NamespacesAll, nil)), m)
	seen := map[string]bool{}
	look := func() {
		t.Helper()
		for _, s := range w.credentials() {
			for _, k := range []string{"token", "adminToken"} {
				if v := string(s.Data[k]); v != "" {
					seen[v] = true
				}
			}
		}
		var text strings.Builder
		for _, l := range []client.ObjectList{&corev1.SecretList{}, &v1alpha1.BootstrapList{}, &v1alpha1.TeamList{}, &v1alpha1.ProviderConfigList{}} {
			if err := w.Kube.List(context.Background(), l); err != nil {
				t.Fatal(err)
			}
			if secrets, ok := l.(*corev1.SecretList); ok {
				for _, s := range secrets.Items {
					if s.Namespace != oncalltest.System {
						fmt.Fprintf(&text, "%s %s", s.Data, s.StringData)
					}
				}
				continue
			}
			j, err := json.Marshal(l)
			if err != nil {
				t.Fatal(err)
			}
			text.Write(j)
		}
		for _, e := range w.Events.All() {
			text.WriteString(e.Message)
		}
		for key := range seen {
			if strings.Contains(text.String(), key[:16]) {
				t.Error("an object or an event contains a key")
			}
		}
	}
	for range 4 {
		_ = w.reconcileAll(1, b, m)
		look()
	}
	oncalltest.Change(w.World, b, func(b *v1alpha1.Bootstrap) { b.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"} })
	oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ForProvider.KeyRotation = &v1alpha1.KeyRotation{Trigger: "2"} })
	w.reconcileUntilReady(b, m)
	look()
	if len(seen) != 4 {
		t.Errorf("%d keys were seen, want 4", len(seen))
	}
}

// TestClusterConfig verifies that a Team without a serverRef uses its providerConfigRef, and that a
// cluster config selects namespaces by labels.
func TestClusterConfig(t *testing.T) {
	w := newWorld(t)
	key, err := w.Server.AddAdmin(t.Context(), "root")
	if err != nil {
		t.Fatal(err)
	}
	c := &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default", UID: uid()}}
	c.Spec.Endpoint = w.Server.URL() + "/api/"
	c.Spec.SecretRef = commonv1alpha1.SecretKeySelector{
		Namespace: oncalltest.System, LocalSecretKeySelector: commonv1alpha1.LocalSecretKeySelector{Name: "login", Key: "key"},
	}
	m := newTeam("platform", func(m *v1alpha1.Team) {
		m.Spec.ForProvider.ServerRef = nil
		m.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: connect.KindClusterProviderConfig, Name: "default"}
	})
	w.Create(c, m)
	if err := w.reconcileAll(2, m); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(m, v1alpha1.ReasonConfigNotReady)
	w.Create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: oncalltest.System, Name: "login"}, Data: map[string][]byte{"key": []byte(key)}})
	w.reconcileUntilReady(m)
	if meta.GetExternalName(m) == "" {
		t.Error("it has no external name")
	}
	oncalltest.Change(w.World, c, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.AllowedTeams.Namespaces = commonv1alpha1.AllowedNamespaces{
			From: v1alpha1.NamespacesSelector, Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"oncall": "yes"}},
		}
	})
	if err := w.reconcileAll(2, m); err != nil {
		t.Fatal(err)
	}
	w.ExpectReady(m, v1alpha1.ReasonRefNotPermitted)
}
