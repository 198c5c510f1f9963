package e2e

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// TestDeletionKilledAtRandom deletes Tenants with several logins at a random time after a rotation has
// started, while the same processes are killed. Exactly what the policy retains must be left.
func TestDeletionKilledAtRandom(t *testing.T) {
	ns, n := namespace(t), times(t, 4)
	name := func(i int) string { return fmt.Sprintf("orders-%d", i) }
	secrets := func(i int) []string {
		s := name(i) + "-db"
		return []string{s, s + "-reader", s + "-jobs", s + "-admin"}
	}
	retained := func(i int) bool { return i%2 == 0 }
	for i := range n {
		spec := map[string]any{"rotation": map[string]any{"trigger": "first"}, "logins": []any{
			map[string]any{"name": "reader", "access": "ReadOnly"}, map[string]any{"name": "jobs", "access": "ReadWrite"},
			map[string]any{"name": "admin", "access": "Owner"},
		}}
		if !retained(i) {
			spec["deletionPolicy"] = "Delete"
		}
		create(t, newTenant(ns, name(i), spec))
	}
	credentials, roles := make([][]map[string][]byte, n), make([][]string, n)
	for i := range n {
		u := tenantReady(t, ns, name(i))
		for _, s := range secrets(i) {
			data := secretData(t, ns, s)
			credentials[i], roles[i] = append(credentials[i], data), append(roles[i], string(data["username"]))
		}
		roles[i] = append(roles[i], dbname.SecondLogin(status(u, "owner")))
	}

	kills := killAtRandom(t)
	for i := range n {
		u := newTenant(ns, name(i), nil)
		rotateTenant(t, u, "second")
		time.Sleep(rand.N(5 * time.Second))
		remove(t, u)
	}
	for i := range n {
		allGone(t, ns, name(i))
	}
	t.Logf("killed: %v", kills())

	type left struct{ Databases, Roles, Entries, KVSecrets, Logins int }
	c, r := superuser(t, "postgres"), superuser(t, registry)
	for i := range n {
		u, names, entries, want := newTenant(ns, name(i), nil), roles[i], "true", left{}
		if retained(i) {
			// Whether the second login exists depends on the time of the deletion.
			names, entries, want = names[:len(names)-1], "state <> 'retained'", left{Databases: 1, Roles: 4, KVSecrets: 4, Logins: 4}
		}
		got := left{
			Databases: count(t, c, "SELECT count(*) FROM pg_database WHERE datname = $1", names[0]),
			Roles:     count(t, c, "SELECT count(*) FROM pg_roles WHERE rolname = ANY($1)", names),
			Entries:   count(t, r, "SELECT count(*) FROM terdut_registry.object WHERE name = ANY($1) AND "+entries, names),
		}
		for _, path := range []string{"", "/reader", "/jobs", "/admin"} {
			if kvMetadata(t, kvPath(u)+path) != nil {
				got.KVSecrets++
			}
		}
		for _, data := range credentials[i] {
			if conn, err := login(t.Context(), data); err == nil {
				got.Logins++
				_ = conn.Close(t.Context())
			}
		}
		if got != want {
			t.Errorf("Tenant %s, retained: %t: got %+v, want %+v", name(i), retained(i), got, want)
		}
	}
}

// TestRotationKilledAtRandom verifies that no login fails during rotations of four Tenants while the
// provider, Crossplane and External Secrets are killed at random.
func TestRotationKilledAtRandom(t *testing.T) {
	n, kills := times(t, 2), killAtRandom(t)
	t.Run("Rotations", func(t *testing.T) {
		for i := range 4 {
			t.Run(strconv.Itoa(i), func(t *testing.T) {
				t.Parallel()
				rotateWithClients(t, n)
			})
		}
	})
	t.Logf("killed: %v", kills())
}

// times returns how often a test repeats its steps. TERDUT_TIMES changes it.
func times(t *testing.T, n int) int {
	t.Helper()
	v := os.Getenv("TERDUT_TIMES")
	if v == "" {
		return n
	}
	n, err := strconv.Atoi(v)
	if err != nil {
		t.Fatalf("TERDUT_TIMES: %v", err)
	}
	return n
}

// killAtRandom kills the provider, Crossplane and External Secrets in a random order with random
// pauses, until the test ends. It returns a function that ends it earlier and returns the number of
// kills of each process.
func killAtRandom(t *testing.T) (end func() map[string]int) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	killed, done := map[string]int{}, make(chan struct{})
	go func() {
		defer close(done)
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(rand.N(maxPause)):
			}
			name := []string{product.Provider, toolchain.Crossplane, toolchain.ExternalSecrets}[rand.IntN(3)]
			kill := p.Restart
			if name == product.Provider {
				kill = p.Runtime.Kill
			}
			if kill(name) == nil { // It fails if the process is not running.
				killed[name]++
			}
		}
	}()
	end = func() map[string]int {
		cancel()
		<-done
		return killed
	}
	t.Cleanup(func() { end() })
	return end
}

// maxPause is the longest pause between random kills. Crossplane needs a few seconds to start.
const maxPause = 20 * time.Second
