package child_test

import (
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

func objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: namespace, Name: name, UID: types.UID("uid of " + name), Generation: 1,
		CreationTimestamp: metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)),
	}
}

func ofTeam(name string) v1alpha1.TeamParameters {
	return v1alpha1.TeamParameters{TeamRef: &v1alpha1.TeamReference{Name: name}}
}

func all() xpv2.ManagementPolicies {
	return xpv2.ManagementPolicies{xpv2.ManagementActionAll}
}

// policy pages who is on call, then alice and bob.
func policy(name string, mods ...func(*v1alpha1.EscalationPolicy)) *v1alpha1.EscalationPolicy {
	o := &v1alpha1.EscalationPolicy{ObjectMeta: objectMeta(name)}
	o.Spec.ManagementPolicies = all()
	o.Spec.ForProvider = v1alpha1.EscalationPolicyParameters{
		TeamParameters: ofTeam("ops"), RepeatCount: 2, FallbackTopic: "ops-fallback",
		Levels: []v1alpha1.EscalationLevel{
			{Timeout: "5m", Targets: []v1alpha1.EscalationTarget{{Kind: v1alpha1.TargetOnCall}}},
			{Timeout: "90s", Targets: []v1alpha1.EscalationTarget{user("alice"), user("bob"), {Kind: v1alpha1.TargetOnCall}}},
		},
	}
	for _, m := range mods {
		m(o)
	}
	return o
}

func user(name string) v1alpha1.EscalationTarget {
	return v1alpha1.EscalationTarget{Kind: v1alpha1.TargetUser, Username: &name}
}

func watchdog(name string, mods ...func(*v1alpha1.DeadmanSwitch)) *v1alpha1.DeadmanSwitch {
	o := &v1alpha1.DeadmanSwitch{ObjectMeta: objectMeta(name)}
	o.Spec.ManagementPolicies = all()
	o.Spec.ForProvider = v1alpha1.DeadmanSwitchParameters{
		TeamParameters: ofTeam("ops"), Name: &name, Matcher: "cluster=prod, alertname=Watchdog", Timeout: "90s", Severity: "critical",
	}
	for _, m := range mods {
		m(o)
	}
	return o
}

func webhook(name string, mods ...func(*v1alpha1.Integration)) *v1alpha1.Integration {
	o := &v1alpha1.Integration{ObjectMeta: objectMeta(name)}
	o.Spec.ManagementPolicies = all()
	o.Spec.ForProvider = v1alpha1.IntegrationParameters{
		TeamParameters: ofTeam("ops"), Kind: v1alpha1.IntegrationKindAlertmanager, SecretName: name + "-webhook",
	}
	for _, m := range mods {
		m(o)
	}
	return o
}

// children returns one object of each kind.
func children() []setup.Object {
	return []setup.Object{policy("policy"), watchdog("watchdog"), webhook("alerts")}
}

func asObjects(children []setup.Object) (objects []client.Object) {
	for _, o := range children {
		objects = append(objects, o)
	}
	return objects
}

// kindOf returns the kind of an object.
func kindOf(o setup.Object) string {
	switch o.(type) {
	case *v1alpha1.EscalationPolicy:
		return v1alpha1.EscalationPolicyKind
	case *v1alpha1.DeadmanSwitch:
		return v1alpha1.DeadmanSwitchKind
	}
	return v1alpha1.IntegrationKind
}

// reconcileAll reconciles objects several times, without an error.
func (w *world) reconcileAll(objects ...setup.Object) {
	w.T.Helper()
	for range 3 {
		for _, o := range objects {
			if err := w.Reconcile(o); err != nil {
				w.T.Fatalf("a reconcile of %s failed: %v", o.GetName(), err)
			}
		}
	}
}

// reconcileUntilStable reconciles objects until there are no errors.
func (w *world) reconcileUntilStable(objects ...setup.Object) {
	w.T.Helper()
	for range 8 {
		for _, o := range objects {
			_ = w.Reconcile(o)
		}
	}
	w.reconcileAll(objects...)
}

// expectReason fails unless Ready and the own condition of an object have a reason.
func (w *world) expectReason(o setup.Object, want xpv2.ConditionReason) {
	w.T.Helper()
	w.ExpectReady(o, want)
	w.expectCondition(o, want)
}

// expectCondition fails unless the own condition of an object has a reason.
func (w *world) expectCondition(o setup.Object, want xpv2.ConditionReason) {
	w.T.Helper()
	if want == xpv2.ReasonAvailable {
		want = v1alpha1.ReasonInSync
	}
	types := map[string]xpv2.ConditionType{
		v1alpha1.EscalationPolicyKind: v1alpha1.TypePolicyReady, v1alpha1.DeadmanSwitchKind: v1alpha1.TypeSwitchReady,
		v1alpha1.IntegrationKind: v1alpha1.TypeIntegrationReady,
	}
	if c := o.GetCondition(types[kindOf(o)]); c.Reason != want {
		w.T.Errorf("%s of %s is %s %s (%s), want reason %s", c.Type, o.GetName(), c.Status, c.Reason, c.Message, want)
	}
}

func (w *world) expectDeleted(o setup.Object) {
	w.T.Helper()
	if w.Load(o) {
		w.T.Errorf("%s still exists: %v", o.GetName(), o.GetCondition(xpv2.TypeSynced).Message)
	}
}

// externalName returns the external name of an object in the cluster.
func (w *world) externalName(o setup.Object) string {
	w.T.Helper()
	w.Load(o)
	return meta.GetExternalName(o)
}

func forEachKind(t *testing.T, f func(t *testing.T, o setup.Object)) {
	t.Helper()
	for _, o := range children() {
		t.Run(kindOf(o), func(t *testing.T) { f(t, o) })
	}
}
