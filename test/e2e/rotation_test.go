package e2e

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// rotateTenant changes the rotation trigger of a Tenant and returns the new generation.
func rotateTenant(t *testing.T, u *unstructured.Unstructured, trigger string) int64 {
	t.Helper()
	return setRotation(t, u, "trigger", trigger)
}

// setRotation changes a field of a Tenant's rotation and returns the new generation.
func setRotation(t *testing.T, u *unstructured.Unstructured, field, value string) int64 {
	t.Helper()
	change(t, types.NamespacedName{Namespace: u.GetNamespace(), Name: u.GetName()}, u, func() {
		_ = unstructured.SetNestedField(u.Object, value, "spec", "rotation", field)
	})
	return u.GetGeneration()
}

// provenWith returns an error unless the Secret has the password of OpenBao, and it works.
func provenWith(ctx context.Context, u *unstructured.Unstructured) error {
	password, err := kvPassword(ctx, kvPath(u))
	if err != nil {
		return err
	}
	s := &corev1.Secret{}
	if err := p.Client.Get(ctx, types.NamespacedName{Namespace: u.GetNamespace(), Name: "orders-db"}, s); err != nil {
		return err
	}
	if string(s.Data["password"]) != password {
		return errors.New("the Secret does not have the password of OpenBao")
	}
	c, err := login(ctx, s.Data)
	if err != nil {
		return fmt.Errorf("the password does not work: SQLSTATE %q", sqlState(err))
	}
	return c.Close(ctx)
}

// A readiness verifies that a Tenant is Ready only when the new password is delivered and works.
type readiness struct {
	mu   sync.Mutex
	from int64
	lies []string
}

func (r *readiness) see(u *unstructured.Unstructured) {
	r.mu.Lock()
	from := r.from
	r.mu.Unlock()
	if from == 0 || observedGeneration(u) < from || condition(u, "Ready")["status"] != "True" {
		return
	}
	err := provenWith(context.Background(), u)
	r.mu.Lock()
	defer r.mu.Unlock()
	// Ignore a version that is outdated by now.
	if err != nil && r.from == from {
		r.lies = append(r.lies, err.Error())
	}
}

func (r *readiness) expect(generation int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.from = generation
}

// resting returns an idle Tenant whose readiness is verified until the test ends.
func resting(t *testing.T) (*unstructured.Unstructured, *readiness) {
	t.Helper()
	ns, r := newWatchedTenant(t)
	return waitUntilIdle(t, ns, "orders"), r
}

// newWatchedTenant returns the namespace of a new Tenant whose readiness is verified until the test
// ends.
func newWatchedTenant(t *testing.T) (string, *readiness) {
	t.Helper()
	ns, r := namespace(t), &readiness{}
	h := watchTenants(t, ns, r.see)
	t.Cleanup(func() {
		h.end()
		for _, l := range r.lies {
			t.Errorf("the Tenant was Ready too early: %s", l)
		}
	})
	create(t, newTenant(ns, "orders", map[string]any{"deletionPolicy": "Delete", "owner": named(ns), "rotation": map[string]any{"trigger": "first"}}))
	return ns, r
}

// readyAt waits until a generation of a Tenant is Ready.
func readyAt(t *testing.T, u *unstructured.Unstructured, generation int64) *unstructured.Unstructured {
	t.Helper()
	return tenantIs(t, u.GetNamespace(), u.GetName(), func(u *unstructured.Unstructured) error {
		if observedGeneration(u) != generation || condition(u, "Ready")["status"] != "True" {
			return fmt.Errorf("generation %d is not Ready", generation)
		}
		return nil
	})
}

// rotated waits until a generation of a Tenant is Ready and does not change any more.
func rotated(t *testing.T, u *unstructured.Unstructured, generation int64) *unstructured.Unstructured {
	t.Helper()
	readyAt(t, u, generation)
	return waitUntilIdle(t, u.GetNamespace(), u.GetName())
}

// delivered returns the version of the KV secret that the ExternalSecret uses.
func delivered(t *testing.T, ns string) string {
	t.Helper()
	l := &unstructured.UnstructuredList{}
	l.SetGroupVersionKind(externalSecretKind)
	if err := p.Client.List(t.Context(), l, client.InNamespace(ns)); err != nil || len(l.Items) != 1 {
		t.Fatalf("found %d ExternalSecrets, want 1 (%v)", len(l.Items), err)
	}
	from, _, _ := unstructured.NestedSlice(l.Items[0].Object, "spec", "dataFrom")
	if len(from) != 1 {
		t.Fatalf("the ExternalSecret has %d KV secrets, want 1", len(from))
	}
	version, _, _ := unstructured.NestedString(from[0].(map[string]any), "extract", "version")
	return version
}

// TestRotation verifies that each trigger causes one new credential, and that the previous one works
// until the overlap ends.
func TestRotation(t *testing.T) {
	t.Parallel()
	u, ready := resting(t)
	ns, c := u.GetNamespace(), superuser(t, "postgres")
	before, old := externalResourcesOf(t, c, u), secretData(t, u.GetNamespace(), "orders-db")
	s := sample(t, u)

	ready.expect(rotateTenant(t, u, "second"))
	u = rotated(t, u, u.GetGeneration())
	now := externalResourcesOf(t, c, u)
	if now.KVVersion != 2 || now.KVVersions != 2 || before.KVVersion != 1 {
		t.Errorf("the trigger changed the version from %d to %d", before.KVVersion, now.KVVersion)
	}
	if now.RoleOID != before.RoleOID || now.DatabaseOID != before.DatabaseOID || now.DatabaseRow != before.DatabaseRow {
		t.Errorf("want the same database and owner role: %v, then %v", before, now)
	}
	if v := delivered(t, ns); v != "2" {
		t.Errorf("the ExternalSecret uses version %q", v)
	}
	if err := provenWith(t.Context(), u); err != nil {
		t.Error(err)
	}
	if conn, err := login(t.Context(), old); err != nil {
		t.Errorf("the previous credential returns SQLSTATE %q during the overlap", sqlState(err))
	} else {
		_ = conn.Close(t.Context())
	}

	// The same trigger again has no effect.
	rotateTenant(t, u, "second")
	reconcile(t, 3, u.GetNamespace())
	if got := externalResourcesOf(t, c, u); got != now {
		t.Errorf("the same trigger changed something: %v, then %v", now, got)
	}

	s.end()
	t.Logf("%d samples, in %d only the old password worked", s.samples, s.predecessor)

	endOverlap(t, u)
	if conn, err := login(t.Context(), old); sqlState(err) != "28P01" {
		if err == nil {
			_ = conn.Close(t.Context())
		}
		t.Errorf("the previous credential returns SQLSTATE %q after the overlap, want 28P01", sqlState(err))
	}
}

// endOverlap ends the overlap of a Tenant, and waits until the previous login has no LOGIN.
func endOverlap(t *testing.T, u *unstructured.Unstructured) {
	t.Helper()
	generation := setRotation(t, u, "overlap", "0s")
	tenantIs(t, u.GetNamespace(), u.GetName(), func(u *unstructured.Unstructured) error {
		_, previous, _ := unstructured.NestedMap(u.Object, "status", "credential", "previous")
		if previous || observedGeneration(u) != generation || condition(u, "Ready")["status"] != "True" {
			return errors.New("the overlap has not ended")
		}
		return nil
	})
}

// TestRotationOverlap verifies that no login fails during rotations. Without an overlap, a client
// that keeps its credential must fail, which shows that the test notices it.
func TestRotationOverlap(t *testing.T) {
	t.Parallel()
	t.Run("Overlap", func(t *testing.T) {
		t.Parallel()
		rotateWithClients(t, 4)
	})
	t.Run("NoOverlap", func(t *testing.T) {
		t.Parallel()
		u, ready := resting(t)
		keeper := logInto(t, u, secretData(t, u.GetNamespace(), "orders-db"))
		setRotation(t, u, "overlap", "0s")
		ready.expect(rotateTenant(t, u, "rotation"))
		rotated(t, u, u.GetGeneration())
		if len(keeper.again(t)) == 0 {
			t.Error("a client with the first credential did not notice the rotation")
		}
	})
}

// rotateWithClients rotates a Tenant several times while two clients log in. One uses what the
// Secret has at that moment. The other keeps the credential that it has read when it started, and is
// restarted before the overlap ends. No login may fail, each rotation must write one version of the
// KV secret, and at most two roles may have LOGIN.
func rotateWithClients(t *testing.T, rotations int) {
	t.Helper()
	u, ready := resting(t)
	c := superuser(t, "postgres")
	secret := func() map[string][]byte { return secretData(t, u.GetNamespace(), "orders-db") }
	reader, keeper := logInto(t, u, nil), logInto(t, u, secret())
	for i := range rotations {
		setRotation(t, u, "overlap", "1h")
		ready.expect(rotateTenant(t, u, fmt.Sprintf("rotation-%d", i)))
		u = readyAt(t, u, u.GetGeneration())
		if version := externalResourcesOf(t, c, u).KVVersion; version != i+2 {
			t.Errorf("the KV secret has version %d after %d rotations", version, i+1)
		}
		if n := count(t, c, "SELECT count(*) FROM pg_roles WHERE rolcanlogin AND pg_has_role(oid, $1, 'MEMBER') AND NOT rolsuper AND NOT rolcreaterole",
			status(u, "owner")); n != 2 {
			t.Errorf("%d roles have LOGIN during the overlap, want 2", n)
		}
		keeper.again(t)
		keeper.restart(secret())
		keeper.again(t)
		endOverlap(t, u)
	}
	for name, c := range map[string]*loginClient{"what the Secret has": reader, "the credential of its start": keeper} {
		failed := c.again(t)
		t.Logf("the client with %s failed in %d of %d logins", name, len(failed), c.logins)
		if len(failed) > 0 {
			t.Errorf("the client with %s failed: %v", name, failed)
		}
	}
}

// TestRotationWithOtherChanges verifies that a rotation together with other changes creates one new
// version.
func TestRotationWithOtherChanges(t *testing.T) {
	t.Parallel()
	u, ready := resting(t)
	ns, c := u.GetNamespace(), superuser(t, "postgres")
	before := externalResourcesOf(t, c, u)
	change(t, types.NamespacedName{Namespace: ns, Name: "orders"}, u, func() {
		_ = unstructured.SetNestedField(u.Object, "second", "spec", "rotation", "trigger")
		_ = unstructured.SetNestedField(u.Object, int64(9), "spec", "connectionLimit")
		_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"name": "hstore"}}, "spec", "extensions")
	})
	ready.expect(u.GetGeneration())
	u = rotated(t, u, u.GetGeneration())
	if got := externalResourcesOf(t, c, u); got.KVVersion != 2 || got.KVVersions != 2 || got.RoleOID != before.RoleOID || got.DatabaseOID != before.DatabaseOID {
		t.Errorf("a trigger with other changes: %v, then %v", before, got)
	}
	if err := asSpecified(u); err != nil {
		t.Error(err)
	}
}

// TestRotationKilled kills the provider at each step of a rotation. Each rotation must end with one
// new version and a working Secret.
func TestRotationKilled(t *testing.T) {
	c := superuser(t, "postgres")
	steps := []struct {
		name string
		seen func(ctx context.Context, u *unstructured.Unstructured, before externalResources, old map[string][]byte) bool
	}{
		{"asked-for", func(context.Context, *unstructured.Unstructured, externalResources, map[string][]byte) bool {
			return true
		}},
		{"version", func(ctx context.Context, u *unstructured.Unstructured, before externalResources, _ map[string][]byte) bool {
			v, err := versionOf(ctx, kvPath(u))
			return err == nil && v > before.KVVersion
		}},
		{"role", func(ctx context.Context, u *unstructured.Unstructured, _ externalResources, _ map[string][]byte) bool {
			row := ""
			err := c.QueryRow(ctx, "SELECT xmin::text FROM pg_authid WHERE rolname = $1", dbname.SecondLogin(named(u.GetNamespace()))).Scan(&row)
			return err == nil
		}},
		{"Secret", func(ctx context.Context, u *unstructured.Unstructured, _ externalResources, old map[string][]byte) bool {
			s := &corev1.Secret{}
			err := p.Client.Get(ctx, types.NamespacedName{Namespace: u.GetNamespace(), Name: "orders-db"}, s)
			return err == nil && string(s.Data["password"]) != string(old["password"])
		}},
	}
	namespaces, ready := make([]string, len(steps)), make([]*readiness, len(steps))
	for i := range steps {
		namespaces[i], ready[i] = newWatchedTenant(t)
	}
	tenants := waitUntilAllIdle(t, namespaces, "orders")
	for i, step := range steps {
		u := tenants[i]
		s := sample(t, u)
		before, old := externalResourcesOf(t, c, u), secretData(t, u.GetNamespace(), "orders-db")
		ready[i].expect(rotateTenant(t, u, "at-"+step.name))
		eventually(t, step.name+" to change", func(ctx context.Context) error {
			if !step.seen(ctx, u, before, old) {
				return errors.New("not yet")
			}
			return nil
		})
		kill(t)
		u = rotated(t, u, u.GetGeneration())
		now := externalResourcesOf(t, c, u)
		if now.KVVersion != before.KVVersion+1 || now.RoleOID != before.RoleOID || now.DatabaseOID != before.DatabaseOID || now.DatabaseRow != before.DatabaseRow {
			t.Errorf("killed after %s changed: %v, then %v", step.name, before, now)
		}
		if err := provenWith(t.Context(), u); err != nil {
			t.Errorf("killed after %s changed: %v", step.name, err)
		}
		s.end()
	}
}
