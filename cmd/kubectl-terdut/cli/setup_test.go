package cli

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// TestSetupRefused verifies that setup stops before it changes a server. test/integration/cli has
// the tests with servers.
func TestSetupRefused(t *testing.T) {
	empty := clusterOf(nil)
	noPackages := interceptor.NewClient(empty.(client.WithWatch), interceptor.Funcs{
		List: func(_ context.Context, _ client.WithWatch, l client.ObjectList, _ ...client.ListOption) error {
			return &meta.NoKindMatchError{GroupKind: l.GetObjectKind().GroupVersionKind().GroupKind()}
		},
	})
	installing := interceptor.NewClient(clusterOf([]fixture{packageFixture("Provider", "provider-terdut", "v0.1.0", "False Unknown")}).(client.WithWatch),
		interceptor.Funcs{
			List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
				if gvk := l.GetObjectKind().GroupVersionKind(); gvk.Kind == "TenantList" {
					return &meta.NoKindMatchError{GroupKind: gvk.GroupKind()}
				}
				return c.List(ctx, l, opts...)
			},
		})
	otherAddress := config(baoGroup, "True Probed")
	otherAddress.mods = append(otherAddress.mods, set("https://other.example.org", "spec", "address"))
	ownRole := fake.NewClientBuilder().WithObjects(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "crossplane-system", Name: "postgresql-admin"}, Data: map[string][]byte{"username": []byte("own")},
	}).Build()
	for name, tc := range map[string]struct {
		kube       client.Client
		host, want string
	}{
		"NoLogin":      {empty, "", "set PGHOST"},
		"LocalAddress": {empty, "localhost", "the cluster cannot use the address in PGHOST: set --postgres-host"},
		"NoPackages":   {noPackages, "db.example.org", "install the packages first"},
		"Installing":   {installing, "db.example.org", "does not know the kind Tenant yet"},
		// Nothing is created on a server that the provider does not use.
		"OtherAddress": {clusterOf([]fixture{otherAddress}), "db.example.org", "has the address https://other.example.org"},
		// The role in the Secret was not created by setup, which continues with OpenBao.
		"OwnRole": {ownRole, "db.example.org", "cannot list the engines of OpenBao"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("PGHOST", tc.host)
			t.Setenv("BAO_ADDR", "http://127.0.0.1:1")
			t.Setenv("BAO_TOKEN", "none")
			t.Setenv("BAO_MAX_RETRIES", "0")
			if code, out, errs := run(t, tc.kube, "", "setup", "--openbao-address=https://openbao.example.org", "--timeout=0s"); code != exitError ||
				strings.Contains(out, "Created") || !strings.Contains(errs, tc.want) {
				t.Errorf("got exit code %d and %q, want %q", code, out+errs, tc.want)
			}
		})
	}
}
