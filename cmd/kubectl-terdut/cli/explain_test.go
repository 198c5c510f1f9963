package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/diagnosis"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// Objects in these tests. Conditions are written as "Type Status Reason message".
type fixture struct {
	apiVersion, kind, name string
	conditions             []string
	mods                   []func(*unstructured.Unstructured)
}

func (f fixture) object() *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{}}
	u.SetAPIVersion(f.apiVersion)
	u.SetKind(f.kind)
	u.SetName(f.name)
	u.SetNamespace("shop")
	u.SetGeneration(1)
	conditions := []any{}
	for _, c := range f.conditions {
		p := strings.SplitN(c+"  ", " ", 4)
		conditions = append(conditions, map[string]any{
			"type": p[0], "status": p[1], "reason": p[2], "message": strings.TrimSpace(p[3]), "lastTransitionTime": now.Add(-23 * time.Minute).Format(time.RFC3339),
		})
	}
	if len(conditions) > 0 {
		set(conditions, "status", "conditions")(u)
	}
	for _, mod := range f.mods {
		mod(u)
	}
	return u
}

func set(value any, fields ...string) func(*unstructured.Unstructured) {
	return func(u *unstructured.Unstructured) {
		if err := unstructured.SetNestedField(u.Object, value, fields...); err != nil {
			panic(err)
		}
	}
}

const (
	terdut   = "terdut.ryuvia.com/v1alpha1"
	pgGroup  = "postgresql." + terdut
	baoGroup = "openbao." + terdut
	oncall   = "oncall." + terdut
)

// summary returns the conditions that the functions add while a composite resource is not Ready.
func summary(cause string) []string {
	_, rest, _ := strings.Cut(cause, " ")
	return []string{cause, "Available " + rest, "Ready False Creating", "Synced True ReconcileSuccess"}
}

// tenant returns a Tenant that is not Ready because of one condition.
func tenant(cause string, conditions ...string) fixture {
	return fixture{terdut, "Tenant", "orders", append(summary(cause), conditions...),
		[]func(*unstructured.Unstructured){set("orders-db", "status", "secretRef", "name")}}
}

// managed returns a managed resource whose Ready condition has a reason.
func managed(apiVersion, kind, ready string, mods ...func(*unstructured.Unstructured)) fixture {
	mods = append(mods, set("default", "spec", "providerConfigRef", "name"), set("ClusterProviderConfig", "spec", "providerConfigRef", "kind"))
	return fixture{apiVersion, kind, "orders-1a2b3c", []string{"Ready " + ready, "Synced True ReconcileSuccess"}, mods}
}

func config(apiVersion, healthy string) fixture {
	return fixture{apiVersion, "ClusterProviderConfig", "default", []string{"Healthy " + healthy},
		[]func(*unstructured.Unstructured){set("", "metadata", "namespace")}}
}

var (
	worked  = set("2026-11-01T00:00:00Z", "status", "atProvider", "loginVerifiedTime")
	created = func(age time.Duration) func(*unstructured.Unstructured) {
		return set(now.Add(-age).Format(time.RFC3339), "metadata", "creationTimestamp")
	}
	deleted = func(u *unstructured.Unstructured) {
		set(now.Add(-time.Hour).Format(time.RFC3339), "metadata", "deletionTimestamp")(u)
		u.SetFinalizers([]string{"finalizer.managedresource.crossplane.io"})
	}
)

const verified = "LoginVerified True Available"

// explained has problems that are not only in the composed resources of a Tenant. Package test/integration/cli has
// the others, with the conditions of the function. The first object is explained, and has the others
// as its composed resources, except provider configs and packages. The result is the source of the problem, the
// reason, the impact on applications, and the next command.
var explained = []struct {
	name, want string
	objects    []fixture
}{
	{
		"ready", " |  | None | ",
		[]fixture{{terdut, "Tenant", "orders", []string{"Ready True Available", verified},
			[]func(*unstructured.Unstructured){set("orders-db", "status", "secretRef", "name")}}},
	},
	{
		"ready, but the address was not checked", " |  | Unknown | ",
		[]fixture{{terdut, "Tenant", "orders", []string{"Ready True Available", "LoginVerified True AddressNotChecked The address was not checked."},
			[]func(*unstructured.Unstructured){set("orders-db", "status", "secretRef", "name")}}},
	},
	{"a name that is taken", "PGDatabase shop/orders-1a2b3c | Conflict | Failing | kubectl terdut adopt -n shop tenant/orders", []fixture{
		tenant(`DatabaseReady False Conflict database "shop_orders" belongs to shop/orders (0f7d7a3e)`, "LoginVerified False Waiting"),
		managed(pgGroup, "PGDatabase", `False Conflict database "shop_orders" belongs to shop/orders (0f7d7a3e)`),
	}},
	{"two composed resources with the same reason", "BaoSecret shop/orders-1a2b3c | Conflict | Failing | kubectl terdut adopt -n shop tenant/orders", []fixture{
		tenant("CredentialReady False Conflict a text of the function"),
		managed(pgGroup, "PGDatabase", "False Conflict the database is taken"),
		managed(baoGroup, "BaoSecret", "False Conflict the path is taken"),
	}},
	{"the owner and a login with the same reason", "BaoSecret shop/orders-1a2b3c | Conflict | Unknown | kubectl terdut adopt -n shop tenant/orders", []fixture{
		tenant("CredentialReady False Conflict a text of the function"),
		{baoGroup, "BaoSecret", "orders-0login", []string{"Ready False Conflict the path is taken"},
			[]func(*unstructured.Unstructured){set("credential-reader", "metadata", "annotations", "crossplane.io/composition-resource-name")}},
		managed(baoGroup, "BaoSecret", "False Conflict the path is taken"),
	}},
	{"PostgreSQL is down, for an administrator",
		"ClusterProviderConfig default | InstanceUnreachable | Unknown | kubectl describe clusterproviderconfig.postgresql.terdut.ryuvia.com default", []fixture{
			tenant("DatabaseReady Unknown InstanceUnreachable cannot connect to db.example.org:5432: connection refused", verified),
			managed(pgGroup, "PGDatabase", "False InstanceUnreachable cannot connect to db.example.org:5432: connection refused", worked),
			config(pgGroup, "False InstanceUnreachable cannot connect to db.example.org:5432: connection refused"),
		}},
	{"PostgreSQL is down, for an application team",
		"PGDatabase shop/orders-1a2b3c | InstanceUnreachable | Unknown | kubectl -n shop describe pgdatabase.postgresql.terdut.ryuvia.com orders-1a2b3c", []fixture{
			tenant("DatabaseReady Unknown InstanceUnreachable cannot connect to db.example.org:5432: connection refused", verified),
			managed(pgGroup, "PGDatabase", "False InstanceUnreachable cannot connect to db.example.org:5432: connection refused", worked),
		}},
	{"OpenBao is sealed", "ClusterProviderConfig default | Sealed | None | bao operator unseal", []fixture{
		tenant("CredentialReady Unknown Sealed the server is sealed", verified),
		managed(baoGroup, "BaoSecret", "False Sealed the server is sealed"),
		config(baoGroup, "False Sealed the server is sealed or not initialised: unseal it"),
	}},
	{
		"creation", "Tenant shop/orders | NoConditions |  | kubectl -n shop wait --for=condition=Ready --timeout=5m tenant/orders",
		[]fixture{{terdut, "Tenant", "orders", nil, []func(*unstructured.Unstructured){created(10 * time.Second)}}},
	},
	{
		"functions that do not run", "Tenant shop/orders | NoConditions |  | kubectl get providers.pkg,functions.pkg",
		[]fixture{{terdut, "Tenant", "orders", nil, []func(*unstructured.Unstructured){created(time.Hour)}}},
	},
	{"provider that does not run",
		"Provider ryuvia-provider-terdut | UnhealthyPackageRevision | Failing | kubectl describe provider.pkg.crossplane.io ryuvia-provider-terdut", []fixture{
			tenant(`DatabaseReady False Waiting Waiting for PGDatabase "orders-1a2b3c" to report PreflightPassed for its current spec.`),
			{pgGroup, "PGDatabase", "orders-1a2b3c", nil, nil},
			{"pkg.crossplane.io/v1", "Provider", "ryuvia-provider-terdut", []string{"Healthy False UnhealthyPackageRevision the Deployment is not available"},
				[]func(*unstructured.Unstructured){
					set("", "metadata", "namespace"), set("ghcr.io/ryuvia/provider-terdut:v0.1.0", "spec", "package"),
				}},
		}},
	{"missing permission of Crossplane", "Tenant shop/orders | ReconcileError |  | kubectl -n shop describe tenant orders",
		[]fixture{{terdut, "Tenant", "orders", []string{
			`Synced False ReconcileError cannot apply composed resource "external-secret": externalsecrets.external-secrets.io is forbidden`, "Ready False Creating",
		}, nil}}},
	{"error of a managed resource",
		"BaoSecret shop/orders-1a2b3c | ReconcileError | Unknown | kubectl -n shop describe baosecret.openbao.terdut.ryuvia.com orders-1a2b3c", []fixture{
			tenant(`CredentialReady False ReconcileError BaoSecret "orders-1a2b3c" is not Synced. See its conditions.`),
			{
				baoGroup, "BaoSecret", "orders-1a2b3c", []string{"Ready False Creating", "Synced False ReconcileError observe failed: cannot get the controlling Tenant"},
				nil,
			},
		}},
	{
		"paused", "Tenant shop/orders | ReconcilePaused |  | kubectl -n shop annotate tenant orders crossplane.io/paused-",
		[]fixture{{terdut, "Tenant", "orders", []string{"Synced False ReconcilePaused Reconciliation is paused via the pause annotation"}, nil}},
	},
	{"deletion that waits for a server",
		"PGDatabase shop/orders-1a2b3c | Degraded |  | kubectl -n shop describe pgdatabase.postgresql.terdut.ryuvia.com orders-1a2b3c", []fixture{
			{terdut, "Tenant", "orders", []string{"Ready True Available", "Available True Available"}, []func(*unstructured.Unstructured){deleted}},
			{
				baoGroup, "BaoSecret", "orders-1a2b3c", []string{`KVSecretReady False InUse waiting for the deletion of PGDatabase "orders-1a2b3c"`,
					"Ready False Deleting"},
				[]func(*unstructured.Unstructured){deleted},
			},
			{
				pgGroup, "PGDatabase", "orders-1a2b3c", []string{"DatabaseReady Unknown Degraded cannot connect to db.example.org:5432", "Ready False Deleting"},
				[]func(*unstructured.Unstructured){deleted},
			},
		}},
	{"on-call server that does not start", "TerdutServer shop/terdut | ProgressDeadlineExceeded | Failing | kubectl -n shop logs deployment/terdut-1a2b3c",
		[]fixture{
			{
				terdut, "TerdutServer", "terdut",
				summary(`ServerReady False ProgressDeadlineExceeded Deployment "terdut-1a2b3c" failed. See its conditions and its Pods.`), nil,
			},
			{"apps/v1", "Deployment", "terdut-1a2b3c", []string{"Available False MinimumReplicasUnavailable", "Progressing False ProgressDeadlineExceeded"}, nil},
		}},
	{"on-call server without its Secret", "TerdutServer shop/terdut | NotFound | None | kubectl -n shop describe terdutserver terdut", []fixture{
		{terdut, "TerdutServer", "terdut", []string{
			"Ready True Available", `DatabaseCredentialCurrent False NotFound Secret "terdut-db" does not exist, so new replicas cannot start.`,
		}, nil},
		{
			"apps/v1", "Deployment", "terdut-1a2b3c", []string{"Available True MinimumReplicasAvailable"},
			[]func(*unstructured.Unstructured){set(int64(2), "status", "availableReplicas")},
		},
	}},
	{"on-call server in creation", "TerdutServer shop/terdut | Waiting | Failing | kubectl -n shop describe terdutserver terdut", []fixture{
		{
			terdut, "TerdutServer", "terdut", append(summary("ServerReady False Waiting waiting for the Deployment"),
				"DatabaseCredentialCurrent Unknown AccessNotApproved no grant"), nil,
		},
	}},
	{"team that is not allowed", "Team shop/payments-1a2b3c | RefNotPermitted |  | kubectl -n shop describe team.oncall.terdut.ryuvia.com payments-1a2b3c",
		[]fixture{
			{
				terdut, "TerdutTeam", "payments",
				summary(`TeamReady False RefNotPermitted Team "payments-1a2b3c": ProviderConfig "terdut" does not allow Teams of namespace "shop"`), nil,
			},
			{oncall, "Team", "payments-1a2b3c", []string{`Ready False RefNotPermitted ProviderConfig "terdut" does not allow Teams of namespace "shop"`}, nil},
		}},
	{"contract with a missing key",
		"SecretCheck shop/orders-1a2b3c | MissingRequiredKey | Unknown | kubectl -n shop describe secretcheck.secrets.terdut.ryuvia.com orders-1a2b3c", []fixture{
			{
				terdut, "SecretContract", "orders", []string{"KeysValid False MissingRequiredKey key \"password\" is missing",
					"Satisfied False MissingRequiredKey key \"password\" is missing", "Ready False Creating"},
				[]func(*unstructured.Unstructured){set("orders-db", "spec", "secretRef", "name")}},
			{"secrets." + terdut, "SecretCheck", "orders-1a2b3c", []string{"Ready False MissingRequiredKey key \"password\" is missing"}, nil},
		}},
	{"contract whose workload has old values", "SecretContract shop/orders | RestartNotApproved |  | kubectl -n shop describe secretcontract orders", []fixture{
		{terdut, "SecretContract", "orders", []string{"Satisfied True RulesSatisfied", "WorkloadsCurrent False RestartNotApproved", "Ready True Available"}, nil},
	}},
	{"contract that restarts its workload", " |  |  | ", []fixture{
		{terdut, "SecretContract", "orders", []string{"Satisfied True RulesSatisfied", "WorkloadsCurrent False RolloutInProgress", "Ready True Available"}, nil},
	}},
	{
		"provider config", "ClusterProviderConfig default | InsufficientPrivilege |  | kubectl describe clusterproviderconfig.postgresql.terdut.ryuvia.com default",
		[]fixture{config(pgGroup, "False InsufficientPrivilege grant the management role: CREATEDB")},
	},
}

// clusterOf returns a client for the objects, with references from the first one to the others.
func clusterOf(fixtures []fixture) client.Client {
	objects, refs := []client.Object{}, []any{}
	for _, f := range fixtures {
		u := f.object()
		objects = append(objects, u)
		if len(objects) > 1 && u.GetNamespace() != "" {
			refs = append(refs, map[string]any{"apiVersion": f.apiVersion, "kind": f.kind, "name": f.name})
		}
	}
	if len(refs) > 0 {
		set(refs, "spec", "crossplane", "resourceRefs")(objects[0].(*unstructured.Unstructured))
	}
	return fake.NewClientBuilder().WithObjects(objects...).Build()
}

// TestExplain verifies the cause, the impact and the next command for the most likely problems. The
// texts are those of the documentation. Read them with go test -v after a change: can a person who
// was just woken up follow them?
func TestExplain(t *testing.T) {
	for _, tc := range explained {
		t.Run(tc.name, func(t *testing.T) {
			root := tc.objects[0]
			arg := fmt.Sprintf("%s.%s/%s", root.kind, strings.TrimSuffix(root.apiVersion, "/v1alpha1"), root.name)
			kube := clusterOf(tc.objects)
			_, text, _ := run(t, kube, "", "explain", arg)
			t.Log("\n" + text)

			code, out, errs := run(t, kube, "", "explain", arg, "-o", "json")
			var found []diagnosis.Explanation
			if err := json.Unmarshal([]byte(out), &found); err != nil || len(found) != 1 {
				t.Fatalf("got %d explanations: %v: %s", len(found), err, errs)
			}
			x := found[0]
			if diff := cmp.Diff(tc.want, strings.Join([]string{x.Source, x.Reason, string(x.Impact), x.Command}, " | ")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if x.Reason == "" {
				if code != exitOK {
					t.Errorf("exit code %d, want %d", code, exitOK)
				}
				return
			}
			if code != exitProblem || x.Meaning == "" || x.Action == "" || !strings.Contains(text, x.Meaning) || !strings.Contains(text, "Next: "+x.Action) {
				t.Errorf("exit code %d, meaning %q, action %q", code, x.Meaning, x.Action)
			}
		})
	}
}

// TestExplainClaims verifies that a claim is explained like a composite resource, also for users who
// cannot read the cluster-scoped object behind it.
func TestExplainClaims(t *testing.T) {
	claim, database := explained[2].objects[0], explained[2].objects[1]
	_, want, _ := run(t, clusterOf(explained[2].objects), "", "explain", "tenant/orders")

	claim.mods = append(claim.mods, set(map[string]any{"apiVersion": terdut, "kind": "XTenant", "name": "orders-x"}, "spec", "resourceRef"))
	database.mods = append(database.mods, set("orders", "metadata", "labels", "crossplane.io/claim-name"))
	composite := fixture{terdut, "XTenant", "orders-x", nil, []func(*unstructured.Unstructured){
		set("", "metadata", "namespace"),
		set([]any{map[string]any{"apiVersion": pgGroup, "kind": "PGDatabase", "name": database.name, "namespace": "shop"}}, "spec", "resourceRefs"),
	}}
	other := database.object()
	other.SetName("of-another-claim")
	set([]any{map[string]any{"kind": "XApp", "name": "orders-y", "controller": true}}, "metadata", "ownerReferences")(other)
	for name, objects := range map[string][]client.Object{
		"Administrator":   {claim.object(), database.object(), composite.object()},
		"ApplicationTeam": {claim.object(), database.object(), other},
	} {
		_, got, errs := run(t, fake.NewClientBuilder().WithObjects(objects...).Build(), "", "explain", "tenant", "orders")
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: -composite resource, +claim:\n%s%s", name, diff, errs)
		}
	}
}

// TestExplainRejectedClaim verifies that the error of a claim is found in its composite resource,
// although the claim shows an earlier result.
func TestExplainRejectedClaim(t *testing.T) {
	claim := fixture{terdut, "Tenant", "orders", []string{"Ready True Available", "Synced True ReconcileSuccess"}, []func(*unstructured.Unstructured){
		set(int64(2), "metadata", "generation"), set(int64(1), "status", "observedGeneration"),
		set(map[string]any{"apiVersion": terdut, "kind": "XTenant", "name": "orders-x"}, "spec", "resourceRef"),
	}}
	composite := fixture{terdut, "XTenant", "orders-x", []string{"Synced False ReconcileError spec.extensions: unknown field"},
		[]func(*unstructured.Unstructured){set("", "metadata", "namespace")}}
	kube := fake.NewClientBuilder().WithObjects(claim.object(), composite.object()).Build()
	code, out, _ := run(t, kube, "", "explain", "tenant/orders")
	for _, want := range []string{"a function or Crossplane rejected something", "XTenant orders-x reports ReconcileError:\n  spec.extensions: unknown field"} {
		if code != exitProblem || !strings.Contains(out, want) {
			t.Errorf("exit code %d, want %q in:\n%s", code, want, out)
		}
	}
}

// TestExplainNamespace verifies which objects are explained without an argument, and the JSON
// output.
func TestExplainNamespace(t *testing.T) {
	other := tenant("SecretProjected False SecretImmutable", verified)
	other.name, other.mods = "other", append(other.mods, set("other", "metadata", "namespace"))
	ready := explained[0].objects[0]
	ready.name = "ready"
	kube := clusterOf([]fixture{tenant(`SecretProjected False SecretImmutable Secret "orders-db" is immutable`, verified), ready, other})

	documented, _ := reasons.Tenant.Find("SecretProjected", "SecretImmutable")
	code, out, errs := run(t, kube, "", "explain", "-o", "json")
	want := strings.NewReplacer("MEANING", documented.Meaning, "ACTION", documented.Action, "URL", reasons.Page("reference/reasons.md#tenant")).Replace(`[
  {
    "kind": "Tenant",
    "namespace": "shop",
    "name": "orders",
    "ready": false,
    "reason": "SecretImmutable",
    "since": "2026-11-30T11:37:00Z",
    "source": "Tenant shop/orders",
    "message": "Secret \"orders-db\" is immutable",
    "meaning": "MEANING",
    "impact": "None",
    "applications": "Applications are not affected: the login in Secret \"orders-db\" works.",
    "action": "ACTION",
    "command": "kubectl -n shop delete secret orders-db",
    "url": "URL"
  }
]
`)
	if diff := cmp.Diff(want, out); code != exitProblem || diff != "" {
		t.Errorf("explain -o json: exit code %d, -want, +got:\n%s%s", code, diff, errs)
	}
	if _, out, _ := run(t, kube, "", "explain", "-A"); strings.Count(out, "has not been Ready") != 2 {
		t.Errorf("explain -A: want two objects, got:\n%s", out)
	}
	if code, out, _ := run(t, kube, "", "explain", "-n", "empty"); code != exitOK || out != "Everything is Ready.\n" {
		t.Errorf("explain -n empty: exit code %d, output %q", code, out)
	}
	noTeams := interceptor.NewClient(kube.(client.WithWatch), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
			if strings.HasPrefix(l.GetObjectKind().GroupVersionKind().Kind, "TerdutTeam") {
				return kerrors.NewForbidden(schema.GroupResource{Resource: "terdutteams"}, "", nil)
			}
			return c.List(ctx, l, opts...)
		},
	})
	if code, _, errs := run(t, noTeams, "", "explain", "-n", "empty"); code != exitOK || !strings.HasSuffix(errs, "list them: TerdutTeam\n") {
		t.Errorf("explain without a permission: exit code %d, errors %q", code, errs)
	}
}

// TestExplainNewSpec verifies the text for a Tenant that Crossplane has not reconciled since a change. It is
// unknown since when it is not Ready.
func TestExplainNewSpec(t *testing.T) {
	tenant := fixture{terdut, "Tenant", "orders", []string{"Ready True Available", "Synced True ReconcileSuccess"}, []func(*unstructured.Unstructured){
		set(int64(2), "metadata", "generation"), set(int64(1), "status", "observedGeneration"),
	}}
	code, out, _ := run(t, fake.NewClientBuilder().WithObjects(tenant.object()).Build(), "", "explain", "tenant/orders")
	if want := "Tenant shop/orders is not Ready: "; code != exitProblem || !strings.HasPrefix(out, want) {
		t.Errorf("got exit code %d and output %q, want %q", code, out, want)
	}
}

// TestExplainErrors verifies the messages for wrong arguments.
func TestExplainErrors(t *testing.T) {
	for want, args := range map[string][]string{
		`error: Tenant "gone" does not exist in namespace "shop": select another one with -n`:                                 {"tenant/gone"},
		`error: "orders" is not KIND/NAME, for example tenant/orders`:                                                         {"orders"},
		`error: "pods" is not a kind of provider-terdut: use one such as tenant, terdutserver or pgdatabase`:                  {"pods/orders"},
		`error: "providerconfig" is a kind of several API groups: use, for example, providerconfig.postgresql.` + groupSuffix: {"providerconfig/default"},
		`error: unknown output format "yaml": use json, or leave the flag out`:                                                {"-o", "yaml"},
	} {
		code, out, errs := run(t, clusterOf(nil), "", append([]string{"explain"}, args...)...)
		if code != exitError || out != "" || errs != want+"\n" {
			t.Errorf("explain %v: got exit code %d, output %q, error %q, want error %q", args, code, out, errs, want)
		}
	}
}

const groupSuffix = "terdut.ryuvia.com"

// TestCompletion verifies that a shell can complete the names of objects.
func TestCompletion(t *testing.T) {
	_, out, errs := run(t, clusterOf(explained[0].objects), "", "__complete", "explain", "")
	if !strings.HasPrefix(out, "tenant/orders\n") {
		t.Errorf("got %q, want tenant/orders: %s", out, errs)
	}
}
