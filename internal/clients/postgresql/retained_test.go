package postgresql

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// TestRetained verifies that only retained databases of the control plane are listed, also for the
// management role, and that they can be dropped in the name of their owner. A role whose database
// was dropped is still listed, because it blocks its name. TestDisappeared is about databases that are
// not marked as retained.
func TestRetained(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins], func(c *Config) { c.RegistryDatabase = "retained" })
		if got, err := i.Retained(ctx, "retained", nil); err != nil || len(got) != 0 {
			t.Fatalf("without a registry: got %v, %v", got, err)
		}
		kept, live, other := reservation("left behind"), reservation("in use"), reservation("of another cluster")
		kept.Owner.ControlPlane, live.Owner.ControlPlane = "retained", "retained"
		for _, c := range []Reservation{kept, live, other} {
			must(t, "ensure", ensure(ctx, i, c, testPassword))
		}
		must(t, "Retain", i.Retain(ctx, kept))
		must(t, "Retain", i.Retain(ctx, other))

		got, err := i.Retained(ctx, "retained", nil)
		must(t, "Retained", err)
		want := []RetainedDatabase{{Names: kept.Names, Owner: kept.Owner, Size: -1}}
		if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(RetainedDatabase{}, "Since", "Size")); diff != "" {
			t.Fatalf("Retained(...): -want, +got:\n%s", diff)
		}
		if n, err := i.CountRetained(ctx, "retained", nil); err != nil || n != 1 {
			t.Errorf("CountRetained(...): got %d, %v, want 1", n, err)
		}
		if time.Since(got[0].Since) > time.Hour || got[0].Size == 0 {
			t.Errorf("retained since %s, %d bytes", got[0].Since, got[0].Size)
		}
		found := Reservation{Names: got[0].Names, Owner: got[0].Owner}
		must(t, "DropDatabase", i.DropDatabase(ctx, found, false))
		got, err = i.Retained(ctx, "retained", nil)
		must(t, "Retained", err)
		want[0].Database = ""
		if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(RetainedDatabase{}, "Since")); diff != "" {
			t.Errorf("Retained(...) without the database: -want, +got:\n%s", diff)
		}
		_, err = i.DropRole(ctx, found)
		must(t, "DropRole", err)
		if n := pg.count(t, "retained", kept.Database); n != 0 {
			t.Errorf("%d objects and registry rows remain", n)
		}
	})
}

// TestDisappeared verifies that a database is listed when neither its owner nor the object that acts
// for it exists any more, although it is not marked as retained. A database that is created while the
// objects are listed has an owner.
func TestDisappeared(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins], func(c *Config) { c.RegistryDatabase = "disappeared" })
		gone, owned, held, created := reservation("without an object"), reservation("with an owner"), reservation("with a holder"), reservation("being created")
		for _, c := range []*Reservation{&gone, &owned, &held, &created} {
			c.Owner.ControlPlane, c.Owner.Holder = "disappeared", "holder of "+c.Database
		}
		for _, c := range []Reservation{gone, owned, held} {
			must(t, "ensure", ensure(ctx, i, c, testPassword))
		}
		existing := func(context.Context) (map[string]bool, error) {
			return map[string]bool{owned.Owner.UID: true, held.Owner.Holder: true}, ensure(ctx, i, created, testPassword)
		}
		got, err := i.Retained(ctx, "disappeared", existing)
		must(t, "Retained", err)
		want := []RetainedDatabase{{Names: gone.Names, Owner: gone.Owner}}
		if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(RetainedDatabase{}, "Size")); diff != "" {
			t.Errorf("Retained(...): -want, +got:\n%s", diff)
		}
	})
}
