package cli

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// doctorCluster returns a cluster in which ServiceAccounts have their permissions in some namespaces, or
// no permissions.
func doctorCluster(allowed bool, fixtures ...fixture) client.Client {
	return interceptor.NewClient(clusterOf(fixtures).(client.WithWatch), interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			if r, ok := o.(*authorizationv1.SubjectAccessReview); ok {
				r.Status.Allowed = allowed && r.Spec.ResourceAttributes.Namespace == "crossplane-system"
				return nil
			}
			return c.Create(ctx, o, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
			if gvk := l.GetObjectKind().GroupVersionKind(); !allowed && gvk.Group == "external-secrets.io" {
				return &meta.NoKindMatchError{GroupKind: gvk.GroupKind(), SearchedVersions: []string{gvk.Version}}
			}
			return c.List(ctx, l, opts...)
		},
	})
}

func packageFixture(kind, name, version, healthy string) fixture {
	return fixture{"pkg.crossplane.io/v1", kind, "ryuvia-" + name, []string{"Healthy " + healthy}, []func(*unstructured.Unstructured){
		set("", "metadata", "namespace"), set("ghcr.io/ryuvia/"+name+":"+version, "spec", "package"),
	}}
}

// TestDoctor verifies the results for a good installation and for one with many problems.
func TestDoctor(t *testing.T) {
	server := func(version string) func(*unstructured.Unstructured) {
		return set(map[string]any{"serverVersion": version, "tls": "TLS 1.3"}, "status", "server")
	}
	unlimited, bao := config(pgGroup, "True Probed"), config(baoGroup, "True Probed")
	unlimited.mods, bao.mods = append(unlimited.mods, server("17.2")), append(bao.mods, server("2.4.1"))
	limits := unlimited
	limits.mods = append(slices.Clone(limits.mods), set(map[string]any{"connectionLimit": int64(100), "databasesPerNamespace": int64(10)}, "spec", "limits"))
	good := doctorCluster(true,
		packageFixture("Provider", "provider-terdut", "v0.1.0", "True Healthy"), packageFixture("Function", "function-tenant", "v0.1.0@sha256:0f7d", "True Healthy"),
		packageFixture("Function", "function-terdutserver", "v0.1.0", "True Healthy"), packageFixture("Function", "function-secretcontract", "v0.1.0",
			"True Healthy"),
		limits, bao,
		fixture{"admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", "provider-terdut-writes", nil,
			[]func(*unstructured.Unstructured){set("", "metadata", "namespace")}},
		fixture{"admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", "provider-terdut-writes", nil,
			[]func(*unstructured.Unstructured){set("", "metadata", "namespace")}},
	)
	want := `ok       package provider-terdut v0.1.0 runs
ok       package function-tenant v0.1.0 runs
ok       package function-terdutserver v0.1.0 runs
ok       package function-secretcontract v0.1.0 runs
ok       External Secrets serves external-secrets.io/v1
ok       ServiceAccount crossplane-system/crossplane can create externalsecrets
ok       ServiceAccount crossplane-system/provider-terdut can get tenants
ok       an admission policy limits what the provider can write
ok       ClusterProviderConfig default of PostgreSQL works: PostgreSQL 17.2
ok       ClusterProviderConfig default of OpenBao works: OpenBao 2.4.1
`
	code, out, errs := run(t, good, "", "doctor")
	if diff := cmp.Diff(want, out); code != exitOK || diff != "" {
		t.Errorf("good installation: exit code %d, -want, +got:\n%s%s", code, diff, errs)
	}

	shared := config(baoGroup, "False Sealed the server is sealed")
	shared.name, shared.mods = "other", append(shared.mods, set("Shared", "spec", "access", "default"),
		set([]any{map[string]any{"path": "kv/x", "recreate": true}}, "spec", "adoptions"))
	bad := doctorCluster(false,
		packageFixture("Provider", "provider-terdut", "v0.2.0", "True Healthy"), packageFixture("Function", "function-tenant", "v0.1.0", "True Healthy"),
		packageFixture("Function", "function-terdutserver", "v0.1.0", "False UnhealthyPackageRevision the Deployment is not available"),
		unlimited, shared,
	)
	want = `ok       package provider-terdut v0.2.0 runs
ok       package function-tenant v0.1.0 runs
FAILED   Function ryuvia-function-terdutserver is not healthy: the Deployment is not available
         Fix: read the events of the package, and the logs of its Pod: kubectl describe function.pkg.crossplane.io ryuvia-function-terdutserver
FAILED   package function-secretcontract is not installed
         Fix: install the Configuration, see https://github.com/ryuvia/provider-terdut/blob/main/docs/platform/install.md#4-the-packages
WARNING  the packages have different versions
         Fix: install all packages with the same version, see https://github.com/ryuvia/provider-terdut/blob/main/docs/operations/upgrade.md#compatible-versions
FAILED   External Secrets does not serve external-secrets.io/v1, so no Secret can be delivered
         Fix: install or upgrade External Secrets
FAILED   ServiceAccount crossplane-system/crossplane cannot create externalsecrets
         Fix: kubectl apply -f package/install/crossplane.yaml
FAILED   ServiceAccount crossplane-system/provider-terdut cannot get tenants
         Fix: kubectl apply -f package/install/provider.yaml
WARNING  no admission policy limits what the provider can write
         Fix: kubectl apply -f package/install/provider.yaml
ok       ClusterProviderConfig default of PostgreSQL works: PostgreSQL 17.2
WARNING  ClusterProviderConfig default of PostgreSQL has no limits.connectionLimit: one Tenant can use all connections of the server
         Fix: set it, see https://github.com/ryuvia/provider-terdut/blob/main/docs/platform/install.md#6-clusterproviderconfigs
WARNING  ClusterProviderConfig default of PostgreSQL has no limits.databasesPerNamespace: one namespace can create any number of databases
         Fix: set it, see https://github.com/ryuvia/provider-terdut/blob/main/docs/platform/install.md#6-clusterproviderconfigs
FAILED   ClusterProviderConfig other of OpenBao does not work: the server is sealed
         Fix: unseal it
WARNING  ClusterProviderConfig other of OpenBao has an adoption with recreate: the next loss of that data is hidden
         Fix: remove the entry when its object is Ready
WARNING  there is no ClusterProviderConfig default of OpenBao, which Tenants use if they do not name another one
         Fix: create it, see https://github.com/ryuvia/provider-terdut/blob/main/docs/platform/install.md#6-clusterproviderconfigs
WARNING  ClusterProviderConfig other of OpenBao shares one store: every user who can create ExternalSecrets can read all KV secrets
         Fix: set access.default to Namespace, see https://github.com/ryuvia/provider-terdut/blob/main/docs/platform/install.md#access-for-each-namespace
`
	code, out, errs = run(t, bad, "", "doctor")
	if diff := cmp.Diff(want, out); code != exitProblem || diff != "" {
		t.Errorf("bad installation: exit code %d, -want, +got:\n%s%s", code, diff, errs)
	}
}

// TestDoctorChecksWhereTheProviderRuns verifies that doctor reports a provider that the install
// manifests do not cover.
func TestDoctorChecksWhereTheProviderRuns(t *testing.T) {
	provider := packageFixture("Provider", "provider-terdut", "v0.1.0", "True Healthy")
	provider.mods = append(provider.mods, set("revision", "status", "currentRevision"))
	deployment := func(namespace, account string) fixture {
		return fixture{"apps/v1", "Deployment", "provider", nil, []func(*unstructured.Unstructured){
			set(namespace, "metadata", "namespace"), set(account, "spec", "template", "spec", "serviceAccountName"),
			set([]any{map[string]any{"kind": "ProviderRevision", "name": "revision", "controller": true}}, "metadata", "ownerReferences"),
		}}
	}
	unbound := fixture{"admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", "provider-terdut-writes", nil, config("", "").mods}
	for _, tc := range []struct {
		want    string
		cluster []fixture
	}{
		{"FAILED   ServiceAccount platform/provider-terdut cannot get tenants", []fixture{deployment("platform", providerName)}},
		{"sed s/crossplane-system/platform/g package/install/provider.yaml", []fixture{deployment("platform", providerName)}},
		{`FAILED   the provider runs as ServiceAccount "other"`, []fixture{deployment("crossplane-system", "other")}},
		{"crossplane-system/provider-terdut can get", []fixture{deployment("crossplane-system", providerName), deployment("shop", providerName)}},
		{"no admission policy limits", []fixture{unbound}},
	} {
		if _, out, errs := run(t, doctorCluster(true, append(tc.cluster, provider)...), "", "doctor"); !strings.Contains(out, tc.want) {
			t.Errorf("want %q in:\n%s%s", tc.want, out, errs)
		}
	}
}
