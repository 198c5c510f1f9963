package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// teamKinds are the kinds of a TerdutTeam and its managed resources.
var teamKinds = []schema.GroupVersionKind{
	terdutv1alpha1.TerdutTeamGroupVersionKind, oncallv1alpha1.IntegrationGroupVersionKind, oncallv1alpha1.DeadmanSwitchGroupVersionKind,
	oncallv1alpha1.EscalationPolicyGroupVersionKind, oncallv1alpha1.TeamGroupVersionKind,
}

// serverKinds are the kinds that a TerdutServer is composed of.
var serverKinds = append(slices.Clone(teamKinds), oncallv1alpha1.BootstrapGroupVersionKind, schema.GroupVersionKind{
	Group: "apps", Version: "v1", Kind: "Deployment",
})

// TestTerdutServer verifies the life of the example: it becomes Ready with a TerdutTeam of another
// namespace, changes, gets a new database password, is deleted, and is recreated on the same
// database.
func TestTerdutServer(t *testing.T) {
	t.Parallel()
	ns, shop := namespace(t), namespace(t)
	applyServerExample(t, ns, shop)
	server := onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	onCallReady(t, terdutv1alpha1.TerdutTeamGroupVersionKind, shop, "shop")
	endpoint := "http://terdut." + ns + ".svc:8080"
	if got := status(server, "endpoint"); got != endpoint {
		t.Errorf("endpoint is %q, want %q", got, endpoint)
	}
	webhook(t, ns, "platform-webhook", endpoint)
	webhook(t, shop, "shop-webhook", endpoint)

	st := onServerSide(t, ns, "terdut")
	ids := teamIDs(st)
	if diff := cmp.Diff([]string{"Platform", "Shop"}, slices.Sorted(maps.Keys(ids))); diff != "" {
		t.Errorf("teams on the server: -want, +got:\n%s", diff)
	}
	want := []any{map[string]any{"name": "platform", "id": ids["Platform"], "ready": true}}
	got, _, _ := unstructured.NestedSlice(server.Object, "status", "teams")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("status.teams: -want, +got:\n%s", diff)
	}
	if l := st.Policies[ids["Platform"]].Levels; len(l) != 2 || len(l[1].Targets) != 2 {
		t.Errorf("the team's policy has levels %v", l)
	}
	if len(st.Switches) != 2 || len(st.Integrations) != 2 {
		t.Errorf("the server has %d switches and %d integrations", len(st.Switches), len(st.Integrations))
	}

	changeServer(t, ns, func(spec map[string]any) {
		spec["image"].(map[string]any)["tag"] = "v0.34.0"
		delete(spec["teams"].([]any)[0].(map[string]any), "deadmanSwitches")
	})
	server = onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	eventually(t, "the switch to be deleted on the server", func(context.Context) error {
		if s := onServerSide(t, ns, "terdut").Switches; len(s) != 1 || s[0].TeamID != ids["Shop"] {
			return fmt.Errorf("the server has %v", s)
		}
		return nil
	})
	if diff := cmp.Diff(ids, teamIDs(onServerSide(t, ns, "terdut"))); diff != "" {
		t.Errorf("the teams were recreated after a change: -want, +got:\n%s", diff)
	}

	rotatedAndRestarted(t, ns)
	pausedChild(t, ns, ids["Platform"])

	account := status(server, "credentialsSecretRef", "name")
	deleteServer(t, ns, shop)
	applyServerExample(t, ns, shop)
	server = onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	onCallReady(t, terdutv1alpha1.TerdutTeamGroupVersionKind, shop, "shop")
	st = onServerSide(t, ns, "terdut")
	again := teamIDs(st)
	for name, id := range again {
		if ids[name] == 0 || ids[name] == id {
			t.Errorf("team %q has id %d on the recreated server, was %d", name, id, ids[name])
		}
	}
	if len(again) != 2 || len(st.Switches) != 2 || len(st.Integrations) != 2 || len(st.Users) != 1 {
		t.Errorf("the recreated server has %d teams, %d switches, %d integrations and %d users: something was not deleted",
			len(again), len(st.Switches), len(st.Integrations), len(st.Users))
	}
	if status(server, "credentialsSecretRef", "name") == account {
		t.Error("the credential of another Bootstrap is in use")
	}
}

// rotatedAndRestarted rotates the password of the server's database. The replicas must restart once,
// with the new credential.
func rotatedAndRestarted(t *testing.T, ns string) {
	t.Helper()
	u := onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	if c := condition(u, terdutv1alpha1.TypeDatabaseCredentialCurrent); c["status"] != "True" {
		t.Errorf("before the rotation: %s", conditionsOf(u))
	}
	before := deploymentOf(t, ns)

	changeSpec(t, terdutv1alpha1.TenantGroupVersionKind, ns, "terdut", func(spec map[string]any) {
		spec["rotation"] = map[string]any{"trigger": "once"}
	})
	eventually(t, "the restart", func(context.Context) error {
		if d := deploymentOf(t, ns); d.Annotations[annotationRevision] == before.Annotations[annotationRevision] {
			return errors.New("the replicas were not restarted")
		}
		return nil
	})
	waitForServer(t, ns, terdutv1alpha1.TypeDatabaseCredentialCurrent, "True", terdutv1alpha1.ReasonAvailable)
	onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	if d := deploymentOf(t, ns); d.Generation != before.Generation+1 {
		t.Errorf("the Deployment has changed %d times, want 1", d.Generation-before.Generation)
	}
}

// pausedChild pauses the team's EscalationPolicy. A change of the spec must not reach the server
// until it continues, and the TerdutServer must report why.
func pausedChild(t *testing.T, ns string, team int64) {
	t.Helper()
	l := &oncallv1alpha1.EscalationPolicyList{}
	if err := p.Client.List(t.Context(), l, client.InNamespace(ns)); err != nil || len(l.Items) != 1 {
		t.Fatalf("found %d policies, want 1: %v", len(l.Items), err)
	}
	policy, before := &l.Items[0], onServerSide(t, ns, "terdut").Policies[team]
	pause := func(v string) {
		change(t, client.ObjectKeyFromObject(policy), policy, func() { metav1.SetMetaDataAnnotation(&policy.ObjectMeta, "crossplane.io/paused", v) })
	}
	pause("true")
	changeServer(t, ns, func(spec map[string]any) {
		spec["teams"].([]any)[0].(map[string]any)["escalation"].(map[string]any)["repeatCount"] = int64(5)
	})
	waitForServer(t, ns, terdutv1alpha1.TypeTeamsReady, "False", string(xpv2.ReasonReconcilePaused))
	if diff := cmp.Diff(before, onServerSide(t, ns, "terdut").Policies[team]); diff != "" {
		t.Errorf("a paused policy changed on the server: -was, +is:\n%s", diff)
	}
	pause("false")
	onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	if got := onServerSide(t, ns, "terdut").Policies[team].RepeatCount; got != 5 {
		t.Errorf("the policy on the server repeats %d times, want 5", got)
	}
}

// changeServer updates the spec of the example.
func changeServer(t *testing.T, ns string, change func(spec map[string]any)) {
	t.Helper()
	changeSpec(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut", change)
}

// deleteServer deletes the example without its Tenant, in a random order with random pauses.
func deleteServer(t *testing.T, ns, shop string) {
	t.Helper()
	objects := objectsOf(ns, shop)
	rand.Shuffle(len(objects), func(i, j int) { objects[i], objects[j] = objects[j], objects[i] })
	for _, u := range objects {
		t.Logf("deleting %s %s", u.GetKind(), u.GetName())
		remove(t, u)
		pause := time.NewTimer(time.Duration(rand.IntN(1500)) * time.Millisecond)
		<-pause.C
	}
	waitForNone(t, shop, teamKinds...)
	waitForNone(t, ns, append([]schema.GroupVersionKind{terdutv1alpha1.TerdutServerGroupVersionKind}, serverKinds...)...)
}

// objectsOf returns the objects of the example without its Tenant.
func objectsOf(ns, shop string) []*unstructured.Unstructured {
	var objects []*unstructured.Unstructured
	for _, o := range []struct {
		gvk      schema.GroupVersionKind
		ns, name string
	}{
		{terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut"}, {terdutv1alpha1.TerdutTeamGroupVersionKind, shop, "shop"},
	} {
		u := &unstructured.Unstructured{}
		u.SetGroupVersionKind(o.gvk)
		u.SetNamespace(o.ns)
		u.SetName(o.name)
		objects = append(objects, u)
	}
	return objects
}
