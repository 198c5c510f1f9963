package postgresql

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// TestFindDatabasesByHolder verifies that the databases of a holder are found by its uid, even before they are
// created.
func TestFindDatabasesByHolder(t *testing.T) {
	ctx := testContext(t)
	i := open(t, server(t, ends[0]).managers[admins], func(c *Config) { c.RegistryDatabase = "recorded registry" })
	if got, err := i.DatabasesOf(ctx, "plane", "holder"); err != nil || len(got) > 0 {
		t.Fatalf("without a registry: got %v, %v", got, err)
	}
	a, b, other := reservation("recorded_a"), reservation("recorded_b"), reservation("recorded_other")
	for _, c := range []*Reservation{&a, &b, &other} {
		c.Owner.ControlPlane, c.Owner.Holder = "plane", "holder"
	}
	other.Owner.Holder = "else"
	for _, c := range []Reservation{b, a, other} {
		_, err := i.Reserve(ctx, c)
		must(t, "reserve", err)
	}
	for _, tc := range []struct {
		controlPlane, holder string
		want                 []string
	}{
		{"plane", "holder", []string{"recorded_a", "recorded_b"}},
		{"plane", "else", []string{"recorded_other"}},
		{"another", "holder", nil},
		{"plane", "", nil},
	} {
		got, err := i.DatabasesOf(ctx, tc.controlPlane, tc.holder)
		if diff := cmp.Diff(tc.want, got, cmpopts.EquateEmpty()); err != nil || diff != "" {
			t.Errorf("%s of %s: %v, -want, +got:\n%s", tc.holder, tc.controlPlane, err, diff)
		}
	}
}

// TestQuota verifies the maximum number of databases in a namespace. Concurrent reservations count
// each other, and retained databases count until they are dropped. A lower maximum does not affect
// existing and adopted databases.
func TestQuota(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		quota := func(name string, databases int) Reservation {
			c := reservation("quota " + name)
			c.Owner.Namespace, c.MaxDatabases = "quota", databases
			return c
		}

		var wg sync.WaitGroup
		reservations, errs := make([]Reservation, 8), make([]error, 8)
		for n := range reservations {
			reservations[n] = quota(fmt.Sprint(n), 2)
			wg.Go(func() { _, errs[n] = i.Reserve(ctx, reservations[n]) })
		}
		wg.Wait()
		var reserved []Reservation
		for n, err := range errs {
			switch {
			case err == nil:
				reserved = append(reserved, reservations[n])
			case !errors.Is(err, ErrQuotaExceeded):
				t.Fatalf("Reserve: %v", err)
			case pg.count(t, defaultRegistry, reservations[n].Database) != 0:
				t.Errorf("a refused database left something behind")
			}
		}
		if len(reserved) != 2 {
			t.Fatalf("%d databases were reserved at the same moment, want 2", len(reserved))
		}

		kept, other := reserved[0], reserved[1]
		kept.MaxDatabases = 1
		must(t, "ensure with a lower quota", ensure(ctx, i, kept, testPassword))
		must(t, "Retain", i.Retain(ctx, kept))
		must(t, "Retain without a database", i.Retain(ctx, other))
		next := quota("next", 1)
		if err := i.CheckQuota(ctx, next); !errors.Is(err, ErrQuotaExceeded) {
			t.Errorf("a retained database does not count: %v", err)
		}
		handedOver := quota("next", 1)
		handedOver.Database = kept.Database
		handedOver.Role = kept.Role
		handedOver.AdoptionRules.Adoptions = []Adoption{{Database: kept.Database, From: kept.Owner.UID, To: "quota/" + handedOver.Owner.Name}}
		must(t, "ensure of a database that was handed over", ensure(ctx, i, handedOver, testPassword))
		must(t, "Retain", i.Retain(ctx, handedOver))

		pg.super(t, "postgres", "DROP DATABASE "+ident(kept.Database))
		must(t, "ensure after the retained database was dropped", ensure(ctx, i, next, testPassword))
		must(t, "remove", remove(ctx, i, next))
	})
}

// TestAbandonedName verifies that the names of a retained database are free again after an
// administrator has dropped both the database and its role.
func TestAbandonedName(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		first, next := reservation("abandoned"), reservation("abandoned")
		otherRole := next
		otherRole.Role = "abandoned 2"
		must(t, "ensure", ensure(ctx, i, first, testPassword))
		must(t, "Retain", i.Retain(ctx, first))
		pg.super(t, "postgres", "DROP DATABASE abandoned") // The database may still be restored.
		for _, c := range []Reservation{next, otherRole} {
			if _, err := i.Reserve(ctx, c); !errors.Is(err, ErrConflict) {
				t.Errorf("role %q: want a conflict while the previous role exists, got %v", c.Role, err)
			}
		}
		pg.super(t, "postgres", "DROP ROLE abandoned")
		must(t, "ensure", ensure(ctx, i, next, testPassword))
		must(t, "remove", remove(ctx, i, next))
		if n := pg.count(t, defaultRegistry, "abandoned"); n != 0 {
			t.Errorf("%d objects and registry rows remain", n)
		}
	})
}

// TestNewerRegistryIsRefused verifies that nothing is reserved in the registry of a later release.
func TestNewerRegistryIsRefused(t *testing.T) {
	ctx, pg := testContext(t), server(t, ends[0])
	i := open(t, pg.managers[admins], func(c *Config) { c.RegistryDatabase = "newer registry" })
	must(t, "ensureRegistry", i.ensureRegistry(ctx))
	pg.super(t, "newer registry", "CREATE OR REPLACE VIEW terdut_registry.version AS SELECT 1000 AS version")
	if _, err := open(t, i.cfg).Reserve(ctx, reservation("too old")); !errors.Is(err, ErrUnsupported) || pg.count(t, "newer registry", "too old") > 0 {
		t.Errorf("want no reservation, got %v", err)
	}
}
