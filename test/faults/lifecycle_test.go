package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

type operation string

const (
	opCreate operation = "create"
	opUpdate operation = "update"
	opRotate operation = "rotate"
	opDelete operation = "delete"
)

// operations in the order in which a Tenant goes through them.
var operations = []operation{opCreate, opUpdate, opRotate, opDelete}

const (
	// quietPeriod is how long nothing is written before an operation counts as finished.
	quietPeriod = 400 * time.Millisecond
	// tenantName is the name of the only Tenant of each namespace.
	tenantName = "t"
)

// tenants is the number of Tenants so far. Each has its own namespace.
var tenants atomic.Int64

func namespaceOf(tenant int64) string { return fmt.Sprintf("fault%d", tenant) }

// A lifecycle takes one Tenant through the operations, and has its expected state.
type lifecycle struct {
	t      *testing.T
	ns     string
	tenant *unstructured.Unstructured

	connectionLimit string
	extensions      []string
	// passwords are all passwords so far. They must not be printed.
	passwords []string
}

// newLifecycle returns the lifecycle of a Tenant that does not exist yet, in a new namespace.
func newLifecycle(t *testing.T) *lifecycle {
	ns := namespaceOf(tenants.Add(1))
	p.Applyf(t, "{apiVersion: v1, kind: Namespace, metadata: {name: %s}}", ns)
	l := &lifecycle{t: t, ns: ns, tenant: onplane.Object(terdutv1alpha1.TenantGroupVersionKind, ns, tenantName)}
	l.observe()
	return l
}

// begin plans a fault, starts an operation, and updates the expected state.
func (l *lifecycle) begin(op operation, inj injection) {
	l.t.Logf("%s: %s, %s", l.ns, op, inj)
	injector.begin(l.ns, inj)
	switch op {
	case opCreate:
		l.connectionLimit, l.extensions = "50", []string{"pgcrypto"}
		l.tenant.Object["spec"] = map[string]any{"deletionPolicy": "Delete", "extensions": []any{map[string]any{"name": "pgcrypto"}}}
		must(l.t, p.Client.Create(l.t.Context(), l.tenant))
	case opUpdate:
		l.connectionLimit, l.extensions = "7", []string{"hstore", "pgcrypto"}
		patchSpec(l.t, l.tenant, `{"connectionLimit":7,"extensions":[{"name":"pgcrypto"},{"name":"hstore"}]}`)
	case opRotate:
		// Without an overlap, the previous password stops working at once.
		patchSpec(l.t, l.tenant, `{"rotation":{"trigger":"1","overlap":"0s"}}`)
	case opDelete:
		must(l.t, p.Client.Delete(l.t.Context(), l.tenant))
	}
}

// finish waits for the outcome of an operation, verifies it, and waits until the provider stops
// writing.
func (l *lifecycle) finish(op operation) {
	if op == opDelete {
		p.Eventually(l.t, "the deletion in "+l.ns, l.deleted)
		verifyInventory(l.t, l.ns, inventory{})
	} else {
		p.Eventually(l.t, "a Ready Tenant in "+l.ns, l.ready)
		l.verifyPassword(op)
		verifyInventory(l.t, l.ns, l.wantInventory())
	}
	p.Eventually(l.t, "the last write in "+l.ns, func(context.Context) error {
		if time.Since(injector.state(l.ns).lastWrite) < quietPeriod {
			return errors.New("the provider is still writing")
		}
		return nil
	})
}

// deleted returns an error unless the Tenant and its composed resources are gone.
func (l *lifecycle) deleted(context.Context) error {
	if left := objects(l.t, l.ns); len(left) > 0 {
		return fmt.Errorf("a %s still exists: %v", left[0].GetKind(), conditionsOf(&left[0]))
	}
	return nil
}

// ready returns an error unless the Tenant reports Ready for its current spec.
func (l *lifecycle) ready(ctx context.Context) error {
	u := l.tenant
	if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
		return err
	}
	phase, _, _ := unstructured.NestedString(u.Object, "status", "phase")
	generation, _, _ := unstructured.NestedInt64(u.Object, "status", "observedGeneration")
	reportsReady := phase == string(terdutv1alpha1.PhaseReady) && isReady(u) && onplane.Condition(u, "Synced").Status == corev1.ConditionTrue
	if !reportsReady || generation != u.GetGeneration() {
		return fmt.Errorf("phase %s, generation %d of %d: %v", phase, generation, u.GetGeneration(), conditionsOf(u))
	}
	return nil
}

// database returns the name of the Tenant's database, which is also that of its role.
func (l *lifecycle) database() string { return l.ns + "_" + tenantName }

// verifyPassword verifies that the current password works, and that only a rotation replaces it.
func (l *lifecycle) verifyPassword(op operation) {
	t, ctx := l.t, l.t.Context()
	stored, err := p.Plane.OpenBao.Root().KVv2(openbao.Mount).Get(ctx, "tenants/"+l.ns+"/"+tenantName)
	if err != nil {
		t.Fatal("cannot read the KV secret") // The error may quote the password.
	}
	password, _ := stored.Data["password"].(string)
	isNew := !slices.Contains(l.passwords, password)
	if isNew {
		l.passwords = append(l.passwords, password)
	}
	if op == opUpdate && isNew {
		t.Error("the password changed without a rotation")
	}
	if op == opRotate && login(ctx, l.database(), l.database(), l.passwords[0]) == nil {
		t.Error("the previous password still works after a rotation")
	}
	must(t, login(ctx, l.database(), l.database(), password))
	data, err := secretOf(ctx, l.ns)
	must(t, err)
	if string(data["password"]) != password {
		t.Error("the Secret does not have the password of the KV secret")
	}
}

// wantInventory returns the inventory in which everything exists exactly once and matches the spec.
func (l *lifecycle) wantInventory() inventory {
	databases := &postgresqlv1alpha1.PGDatabaseList{}
	must(l.t, p.Client.List(l.t.Context(), databases, client.InNamespace(l.ns)))
	if len(databases.Items) != 1 {
		l.t.Fatalf("found %d PGDatabases, want 1", len(databases.Items))
	}
	// Each password is one version of the KV secret. The registry must have the current one.
	version, verified := len(l.passwords), databases.Items[0].Status.AtProvider.CredentialVersion
	if int(verified.KV.Version) != version {
		l.t.Errorf("the PGDatabase has verified version %d of the password, want %d", verified.KV.Version, version)
	}
	name, uid := l.database(), string(l.tenant.GetUID())
	return inventory{
		Objects:   []string{"Tenant", "PGDatabase", "BaoSecret", "ExternalSecret", "Secret"},
		Databases: []string{name}, Extensions: l.extensions,
		Roles: []string{name + " " + l.connectionLimit},
		Rows: []string{
			"database " + name + " created " + uid + " Delete ",
			"role " + name + " created " + uid + " Delete " + verified.ID,
		},
		KVSecrets: []any{tenantName}, KVVersion: version, KVVersions: version, KVOwner: uid,
	}
}
