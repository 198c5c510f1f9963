package e2e

import (
	"context"
	"errors"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// outage is how long a process is stopped during a deletion.
const outage = 10 * time.Second

// A deletedNamespace is a namespace with a Tenant that a test deletes.
type deletedNamespace struct {
	ns, db, path string
	policy       string
	ready        bool
	propagation  metav1.DeletionPropagation
	password     string
	before       facts
}

func (n *deletedNamespace) String() string {
	state := map[bool]string{true: "Ready", false: "Unfinished"}[n.ready]
	return n.policy + state + string(n.propagation)
}

func (n *deletedNamespace) create(t *testing.T) {
	t.Helper()
	n.ns = namespace(t)
	n.db, n.path = named(n.ns), "tenants/"+n.ns+"/orders"
	create(t, newTenant(n.ns, "orders", map[string]any{"database": n.db, "deletionPolicy": n.policy}))
}

// wait waits until the Tenant is Ready, or for an unfinished one, until its creation has started.
func (n *deletedNamespace) wait(t *testing.T) {
	t.Helper()
	if n.ready {
		tenantReady(t, n.ns, "orders")
		n.password = string(secretData(t, n.ns, "orders-db")["password"])
		n.before = snapshot(t, n.db, n.path)
		return
	}
	eventually(t, "the creation to start", func(context.Context) error {
		if n.before = snapshot(t, n.db, n.path); len(n.before) == 0 {
			return errors.New("nothing is written yet")
		}
		return nil
	})
}

func (n *deletedNamespace) delete(t *testing.T) {
	t.Helper()
	deletion := &client.DeleteOptions{PropagationPolicy: &n.propagation}
	if n.propagation == metav1.DeletePropagationForeground {
		// Kubernetes deletes the objects of a namespace in any order. Delete the Tenant first, so
		// that Crossplane knows about it before its composed resources are deleted.
		remove(t, newTenant(n.ns, "orders", nil), deletion)
	}
	remove(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: n.ns}}, deletion)
}

// check verifies what is left after the deletion.
func (n *deletedNamespace) check(t *testing.T) {
	t.Helper()
	eventually(t, "namespace "+n.ns+" to be deleted", func(ctx context.Context) error {
		return gone(ctx, &corev1.Namespace{}, types.NamespacedName{Name: n.ns})
	})
	after := snapshot(t, n.db, n.path)
	switch {
	case n.policy == "Delete":
		if left := (facts{}).changes(after); len(left) > 0 {
			t.Errorf("with policy Delete, data is left: %q", left)
		}
	case n.ready:
		retained(t, n.db, n.password, n.before, after)
	default:
		unfinished(t, after)
	}
}

// TestNamespaceDeletion deletes namespaces with Tenants, also while the provider or Crossplane
// is stopped.
func TestNamespaceDeletion(t *testing.T) {
	stops := map[string]func(t *testing.T) (resume func()){
		"Undisturbed":       nil,
		"ProviderStopped":   freezeProvider,
		"CrossplaneStopped": func(t *testing.T) func() { return freeze(t, crossplaneWords...) },
	}
	for name, stop := range stops {
		t.Run(name, func(t *testing.T) {
			var all []*deletedNamespace
			for _, ready := range []bool{true, false} {
				for _, policy := range []string{"Retain", "Delete"} {
					for _, how := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
						all = append(all, &deletedNamespace{policy: policy, ready: ready, propagation: how})
					}
				}
			}
			for _, n := range all[:4] {
				n.create(t)
			}
			for _, n := range all[:4] {
				n.wait(t)
			}
			// The Tenants in the second half are deleted during their creation, so create them
			// last.
			for _, n := range all[4:] {
				n.create(t)
			}
			for _, n := range all[4:] {
				n.wait(t)
			}
			for _, n := range all {
				n.delete(t)
			}
			if stop != nil {
				resume := stop(t)
				<-time.After(outage)
				resume()
			}
			for _, n := range all {
				t.Run(n.String(), n.check)
			}
		})
	}
}

// freezeProvider stops the provider's process until the returned function is called or the test
// ends.
func freezeProvider(t *testing.T) func() {
	t.Helper()
	for _, i := range p.Runtime.Instances() {
		if i.Package != product.Provider {
			continue
		}
		if err := syscall.Kill(i.PID, syscall.SIGSTOP); err != nil {
			t.Fatalf("cannot stop the provider: %v", err)
		}
		resume := func() { _ = syscall.Kill(i.PID, syscall.SIGCONT) }
		t.Cleanup(resume)
		return resume
	}
	t.Fatal("the provider is not running")
	return nil
}

// retained verifies that a database was retained without changes.
func retained(t *testing.T, db, password string, before, after facts) {
	t.Helper()
	for _, place := range []string{
		"database/oid", "database/datdba", "database/datacl", "role/oid", "role/rolcanlogin", "role/rolpassword", "kv/data/data",
		"kv/metadata/versions", "registry/database.oid", "registry/role.owner_uid", "registry/database.owner_uid",
	} {
		if before[place] == "" || before[place] != after[place] {
			t.Errorf("policy Retain changed %s", place)
		}
	}
	for _, place := range []string{"registry/database.state", "registry/role.state"} {
		if after[place] != `"retained"` {
			t.Errorf("%s is %s, want retained", place, after[place])
		}
	}
	if after["kv/metadata/current_version"] != "1" {
		t.Errorf("the KV secret has version %s, want 1", after["kv/metadata/current_version"])
	}
	if !logsIn(t, db, db, password) {
		t.Error("the retained password does not work")
	}
}

// unfinished verifies the remaining objects of an interrupted creation: each has a registry row,
// and there is at most one password.
func unfinished(t *testing.T, after facts) {
	t.Helper()
	for _, kind := range []string{"role", "database"} {
		if after.has(kind+"/") && !after.has("registry/"+kind+".") {
			t.Errorf("a %s without a registry row is left", kind)
		}
	}
	if v := after["kv/metadata/current_version"]; v != "" && v != "0" && v != "1" {
		t.Errorf("the KV secret has version %s", v)
	}
}
