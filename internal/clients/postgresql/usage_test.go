package postgresql

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestUsage verifies the connections, limits and sizes of the databases of one control plane. No
// measurement needs a new connection.
func TestUsage(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx := testContext(t)
		i := open(t, pg.managers[admins])
		c, other := reservation("usage"), reservation("usage elsewhere")
		c.Owner.ControlPlane, c.Owner.Holder = "usage", "holder"
		for _, c := range []Reservation{c, other} {
			must(t, "ensure", ensure(ctx, i, c, testPassword))
		}
		client, err := i.acquire(ctx, login, Credential{c.Role, testPassword}, c.Database)
		must(t, "acquire", err)
		before := i.Stats()

		for _, step := range []struct {
			sql  string
			want DatabaseUsage
		}{
			{`ALTER ROLE usage CONNECTION LIMIT -1`, DatabaseUsage{Connections: 1, ConnectionLimit: -1}},
			{`ALTER ROLE usage CONNECTION LIMIT 4`, DatabaseUsage{Connections: 1, ConnectionLimit: 4}},
			{`ALTER DATABASE usage CONNECTION LIMIT 2`, DatabaseUsage{Connections: 1, ConnectionLimit: 2}},
			{`CREATE ROLE "usage login" LOGIN CONNECTION LIMIT 1 IN ROLE usage`, DatabaseUsage{Connections: 1, ConnectionLimit: 2}},
		} {
			pg.super(t, "postgres", step.sql)
			step.want.Database, step.want.Holder = c.Database, c.Owner.Holder
			got, err := i.Usage(ctx, c.Owner.ControlPlane)
			must(t, "Usage", err)
			if diff := cmp.Diff([]DatabaseUsage{step.want}, got); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", step.sql, diff)
			}
		}
		// The limit of a second login counts, too.
		pg.super(t, "postgres", `ALTER ROLE "usage login" PASSWORD 'second'`)
		second, err := i.acquire(ctx, login, Credential{"usage login", "second"}, c.Database)
		must(t, "acquire second login", err)
		if got, err := i.Usage(ctx, c.Owner.ControlPlane); err != nil || len(got) != 1 || got[0].Connections != got[0].ConnectionLimit {
			t.Errorf("with all connections in use: got %+v, %v", got, err)
		}

		if size, err := i.Size(ctx, c.Database); err != nil || size < 1<<20 {
			t.Errorf("Size(...): got %d, %v", size, err)
		}
		if size, err := i.Size(ctx, "no such database"); err != nil || size != 0 {
			t.Errorf("Size(...) of a missing database: got %d, %v", size, err)
		}
		if after := i.Stats(); after.ManagementConnections != before.ManagementConnections || after.TenantConnections != before.TenantConnections {
			t.Errorf("measurements opened connections: before %+v, after %+v", before, after)
		}
		i.release(client)
		i.release(second)
		for _, c := range []Reservation{c, other} {
			must(t, "remove", remove(ctx, i, c))
		}
		pg.super(t, "postgres", `DROP ROLE "usage login"`)
	})
}
