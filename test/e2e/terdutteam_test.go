package e2e

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
)

// TestApplicationTeam uses an on-call server of another namespace with the token of an application
// team, whose role allows TerdutTeams only. The team gets its webhook. It cannot use the server
// from a namespace that the server does not allow, nor reach another team on the server.
func TestApplicationTeam(t *testing.T) {
	t.Parallel()
	ns, shop, other := namespace(t), namespace(t), namespace(t)
	create(t, serverWith(ns, map[string]any{
		"database": map[string]any{"dsn": "postgres://unused@127.0.0.1/none"},
		"env":      []any{map[string]any{"name": "TERDUT_DATABASE_DSN", "value": ""}}, // The server stores nothing.
		"allowedTeams": map[string]any{
			"namespaces": map[string]any{"from": "Selector", "selector": map[string]any{"matchLabels": map[string]any{corev1.LabelMetadataName: shop}}},
		},
		"teams": []any{
			map[string]any{
				"name": "platform", "escalation": map[string]any{"levels": []any{map[string]any{"timeout": "5m", "targets": []any{map[string]any{"kind": "oncall"}}}}},
			},
		},
	}))
	server := onCallReady(t, terdutv1alpha1.TerdutServerGroupVersionKind, ns, "terdut")
	before := onServerSide(t, ns, "terdut")

	app := applicationTeam(t, shop, other)
	serverNamespace := ns
	team := func(ns, name, displayName, secret string) *terdutv1alpha1.TerdutTeam {
		o := &terdutv1alpha1.TerdutTeam{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
		o.Spec.ServerRef = oncallv1alpha1.ServerReference{Name: "terdut", Namespace: &serverNamespace}
		o.Spec.DisplayName = &displayName
		o.Spec.Integrations = []terdutv1alpha1.ServerIntegration{{Name: "alerts", SecretName: secret}}
		return o
	}
	mine := team(shop, "shop", "Shop", "shop-webhook")
	// The API server needs a moment for new roles.
	eventually(t, "the application team to create a TerdutTeam", func(ctx context.Context) error { return app.Create(ctx, mine) })
	onCallReady(t, terdutv1alpha1.TerdutTeamGroupVersionKind, shop, "shop")
	webhook(t, shop, "shop-webhook", status(server, "endpoint"))
	if err := app.List(t.Context(), &oncallv1alpha1.IntegrationList{}, client.InNamespace(shop)); err != nil {
		t.Errorf("the application team cannot read its composed resources: %v", err)
	}

	// A namespace that the server does not allow, and names of another team on the server.
	denied, taken := team(other, "shop", "Other", "other-webhook"), team(shop, "taken", "platform", "taken-webhook")
	taken.Annotations = map[string]string{"crossplane.io/external-name": "1"}
	for _, o := range []client.Object{denied, taken} {
		if err := app.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	waitForOnCall(t, terdutv1alpha1.TerdutTeamGroupVersionKind, other, "shop", terdutv1alpha1.TypeTeamReady, "False", string(oncallv1alpha1.ReasonRefNotPermitted))
	waitForOnCall(t, terdutv1alpha1.TerdutTeamGroupVersionKind, shop, "taken", terdutv1alpha1.TypeTeamReady, "False", string(oncallv1alpha1.ReasonConflict))
	for _, o := range []client.Object{
		team(ns, "shop", "Shop", "webhook"),
		newTeam(shop, "ops", ns), newIntegration(shop, "ops", "alerts"), newOnCallConfig(shop), newBootstrap(shop, "http://127.0.0.1"), serverWith(shop, nil),
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: shop, Name: "own"}},
	} {
		if err := app.Create(t.Context(), o); !kerrors.IsForbidden(err) {
			t.Errorf("the application team can create a %T in namespace %s: %v", o, o.GetNamespace(), err)
		}
	}
	for _, namespace := range []string{ns, local.SystemNamespace} {
		if err := app.List(t.Context(), &corev1.SecretList{}, client.InNamespace(namespace)); !kerrors.IsForbidden(err) {
			t.Errorf("the application team can read Secrets of namespace %s: %v", namespace, err)
		}
	}

	after, id := onServerSide(t, ns, "terdut"), teamIDs(before)["platform"]
	if len(after.Teams) != 2 || teamIDs(after)["Shop"] == 0 || teamIDs(after)["platform"] != id {
		t.Errorf("the server has the teams %v", after.Teams)
	}
	if diff := cmp.Diff(before.Policies[id], after.Policies[id]); diff != "" {
		t.Errorf("the policy of another team has changed: -before, +after:\n%s", diff)
	}

	for _, o := range []client.Object{mine, denied, taken} {
		if err := app.Delete(t.Context(), o); err != nil {
			t.Error(err)
		}
	}
	waitForNone(t, shop, teamKinds...)
	waitForNone(t, other, teamKinds...)
	if got := onServerSide(t, ns, "terdut").Teams; len(got) != 1 || got[0].ID != id {
		t.Errorf("after the deletion, the server has the teams %v", got)
	}
}

// applicationTeam returns a client with the token of a ServiceAccount. In some namespaces it has
// the role of docs/platform/roles.md for application teams with on-call teams, and no other permissions.
func applicationTeam(t *testing.T, namespaces ...string) client.Client {
	t.Helper()
	create(t, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespaces[0], Name: "deployer"}})
	for _, ns := range namespaces {
		bindRole(t, "terdut-team-editor", ns, rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: namespaces[0], Name: "deployer"})
	}
	cfg, err := p.ServiceAccountConfig(t.Context(), namespaces[0], "deployer")
	if err != nil {
		t.Fatal(err)
	}
	c, err := client.New(cfg, client.Options{Scheme: p.Client.Scheme()})
	if err != nil {
		t.Fatal(err)
	}
	return c
}
