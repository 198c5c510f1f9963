package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/cli"
)

var (
	retainedTenants = flag.Int("retained", 2, "number of deleted Tenants in TestKubectlPlugin")
	adoptedTenants  = flag.Int("adopted", 1, "number of these Tenants that are created again")
)

// plugin runs a command of the kubectl plugin as an administrator, and returns its exit code and
// output.
func plugin(t *testing.T, args ...string) (code int, out string) {
	t.Helper()
	b := &bytes.Buffer{}
	e := cli.Defaults()
	e.In, e.Out, e.ErrOut = strings.NewReader(""), b, b
	code = cli.Run(t.Context(), e, append(args, "--kubeconfig", p.Kubeconfig))
	return code, b.String()
}

// mustPlugin verifies the exit code and output of a command of the kubectl plugin.
func mustPlugin(t *testing.T, wantCode int, want string, args ...string) {
	t.Helper()
	if code, out := plugin(t, args...); code != wantCode || !strings.Contains(out, want) {
		t.Fatalf("kubectl terdut %s: got exit code %d, want %d and %q:\n%s", strings.Join(args, " "), code, wantCode, want, out)
	}
}

// retainedOf returns how many databases and KV secrets the deleted Tenants of a namespace left behind.
func retainedOf(t *testing.T, ns string) (databases, kvSecrets int) {
	t.Helper()
	code, out := plugin(t, "retained", "-o", "json")
	var found []struct{ Kind, Owner string }
	if err := json.Unmarshal([]byte(out), &found); code != 0 || err != nil {
		t.Fatalf("kubectl terdut retained: exit code %d, %v", code, err)
	}
	for _, l := range found {
		switch {
		case !strings.HasPrefix(l.Owner, ns+"/"):
		case l.Kind == "Database":
			databases++
		case l.Kind == "KVSecret":
			kvSecrets++
		}
	}
	return databases, kvSecrets
}

// TestKubectlPlugin verifies that an administrator who only follows the output of the plugin gives
// Tenants the data of their deleted predecessors, and that the data of the others stays.
func TestKubectlPlugin(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	ownConfigs(t, ns)
	spec := map[string]any{"instanceRef": map[string]any{"name": ns}, "baoRef": map[string]any{"name": ns}}
	name := func(i int) string { return fmt.Sprintf("orders%d", i) }
	for i := range *retainedTenants {
		create(t, newTenant(ns, name(i), spec))
	}
	for i := range *retainedTenants {
		tenantReady(t, ns, name(i))
		c := mustLogin(t, secretData(t, ns, name(i)+"-db"))
		exec(t, c, fmt.Sprintf("CREATE TABLE kept AS SELECT %d AS n", i))
		_ = c.Close(t.Context())
	}
	mustPlugin(t, 0, `the login in Secret "orders0-db" works`, "explain", "-n", ns, "tenant/orders0")
	// The functions have the version of the plugin. Crossplane can still write the last status.
	eventually(t, "a preview without changes", func(context.Context) error {
		if code, out := plugin(t, "preview", "-n", ns); code != 0 {
			return errors.New(out)
		}
		return nil
	})

	for i := range *retainedTenants {
		remove(t, newTenant(ns, name(i), nil))
	}
	for i := range *retainedTenants {
		allGone(t, ns, name(i))
	}
	if databases, kvSecrets := retainedOf(t, ns); databases != *retainedTenants || kvSecrets != *retainedTenants {
		t.Errorf("%d databases and %d KV secrets are retained, want %d", databases, kvSecrets, *retainedTenants)
	}
	for i := range *adoptedTenants {
		create(t, newTenant(ns, name(i), spec))
	}
	for i := range *adoptedTenants {
		tenantIs(t, ns, name(i), func(u *unstructured.Unstructured) error {
			if phase(u) != string(terdutv1alpha1.PhaseConflict) || condition(u, "Available")["reason"] != "Conflict" {
				return errors.New("it does not report Conflict")
			}
			return nil
		})
		mustPlugin(t, 1, "kubectl terdut adopt -n "+ns+" tenant/"+name(i), "explain", "-n", ns)
		mustPlugin(t, 0, "is Ready with the retained data", "adopt", "-n", ns, "tenant/"+name(i), "--timeout="+(5*time.Minute).String())
		if n := count(t, mustLogin(t, secretData(t, ns, name(i)+"-db")), "SELECT n FROM kept"); n != i {
			t.Errorf("the table of %s contains %d, want %d", name(i), n, i)
		}
	}
	want := *retainedTenants - *adoptedTenants
	if databases, kvSecrets := retainedOf(t, ns); databases != want || kvSecrets != want {
		t.Errorf("%d databases and %d KV secrets are retained after the adoption, want %d", databases, kvSecrets, want)
	}
}
