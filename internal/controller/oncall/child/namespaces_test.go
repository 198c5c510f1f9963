package child_test

import (
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// TestDisallowedNamespaceStopsWrites verifies that an object stops writing when the provider config does not allow
// its namespace any more, even if its Team is paused or refers to another config now. The object
// can still be deleted, and continues when the namespace is allowed again.
func TestDisallowedNamespaceStopsWrites(t *testing.T) {
	for name, c := range map[string]struct {
		team   func(*v1alpha1.Team)
		config credential.Owner
	}{
		"Paused": {
			team: func(m *v1alpha1.Team) {
				meta.AddAnnotations(m, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
			},
			config: credential.Owner{Kind: "ProviderConfig", Namespace: "ops", Name: "terdut"},
		},
		"LedElsewhere": {
			team: func(m *v1alpha1.Team) {
				m.Spec.ForProvider.ServerRef = nil
				m.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "missing"}
			},
			config: credential.Owner{Kind: "ProviderConfig", Namespace: "ops", Name: "terdut"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			pc := &v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "terdut"}}
			pc.Spec.AllowedTeams.Namespaces.From = v1alpha1.NamespacesAll
			if err := w.Kube.Create(t.Context(), pc); err != nil {
				t.Fatal(err)
			}
			admit := func(from v1alpha1.NamespacesFrom) {
				t.Helper()
				pc.Spec.AllowedTeams.Namespaces.From = from
				if err := w.Kube.Update(t.Context(), pc); err != nil {
					t.Fatal(err)
				}
			}
			team, ops := w.liveTeam("ops"), "ops"
			team.Spec.ForProvider.ServerRef = &v1alpha1.ServerReference{Name: "terdut", Namespace: &ops}
			c.team(team)
			if err := w.Kube.Update(t.Context(), team); err != nil {
				t.Fatal(err)
			}
			w.credential("ops", func(cr *credential.Credential) { cr.Config = c.config })
			forEachKind(t, func(t *testing.T, o setup.Object) {
				admit(v1alpha1.NamespacesAll)
				w.Create(o)
				w.reconcileAll(o)
				w.expectReason(o, xpv2.ReasonAvailable)
				admit(v1alpha1.NamespacesNone)
				was := w.serverItems()
				w.changeSpec(o)
				w.reconcileAll(o)
				w.expectReason(o, v1alpha1.ReasonWaitingForTeam)
				if m := o.GetCondition(xpv2.TypeReady).Message; !strings.Contains(m, "allowedTeams") {
					t.Errorf("the message has no reason: %s", m)
				}
				if diff := same(was, w.serverItems()); diff != "" {
					t.Errorf("something was written: %s", diff)
				}
				admit(v1alpha1.NamespacesAll)
				w.reconcileAll(o)
				w.expectReason(o, xpv2.ReasonAvailable)
				admit(v1alpha1.NamespacesNone)
				w.Remove(o)
				w.reconcileAll(o)
				w.expectDeleted(o)
			})
		})
	}
}

// changeSpec changes the spec of an object, so that there is something to write.
func (w *world) changeSpec(o setup.Object) {
	w.T.Helper()
	name := "changed"
	oncalltest.Change(w.World, o, func(o setup.Object) {
		switch o := o.(type) {
		case *v1alpha1.EscalationPolicy:
			o.Spec.ForProvider.FallbackTopic = name
		case *v1alpha1.DeadmanSwitch:
			o.Spec.ForProvider.Severity = "info"
		case *v1alpha1.Integration:
			o.Spec.ForProvider.Name = &name
		}
	})
}
