package postgresql

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// stored is the heartbeat that a cluster stores in the status of its provider config.
type stored struct {
	uid string
	Heartbeat
}

// process returns the Instance of a new provider process in the cluster.
func (h *stored) process(t *testing.T, c Config, mods ...func(*Config)) *Instance {
	t.Helper()
	c.UID, c.Heartbeat = h.uid, h.Heartbeat
	return open(t, c, mods...)
}

// beat registry rows heartbeats, like a running provider.
func (h *stored) beat(t *testing.T, i *Instance) {
	t.Helper()
	for range minQuietBeats + 2 {
		next, err := i.Beat(testContext(t), h.Heartbeat)
		must(t, "Beat", err)
		h.Heartbeat = next
	}
}

// silence changes the time of the last heartbeat to an hour ago, as if the cluster was not active
// since.
func (pg *testServer) silence(t *testing.T, uid string) {
	t.Helper()
	pg.super(t, defaultRegistry, "UPDATE terdut_registry.heartbeat SET updated_at = now() - interval '1 hour' WHERE config = "+literal(uid))
}

// refused verifies that a restored copy can read but not write. It returns the time when the other
// cluster was last active.
func refused(t *testing.T, h *stored, i *Instance, active bool) time.Time {
	t.Helper()
	ctx := testContext(t)
	c := reservation(h.uid)
	_, reserve := i.Reserve(ctx, c)
	role := i.EnsureRole(ctx, c, RoleSpec{Password: "other"})
	database := i.EnsureDatabase(ctx, c, anyDatabase)
	_, extensions := i.installExtensions(ctx, c, testPassword, nil)
	_, dropRole := i.DropRole(ctx, c)
	_, beat := i.Beat(ctx, h.Heartbeat)
	for _, err := range []error{reserve, role, database, extensions, dropRole, i.DropDatabase(ctx, c, true), i.Retain(ctx, c),
		i.RecordCredential(ctx, c, "9", 0), beat} {
		if !errors.Is(err, ErrRestoredCopy) {
			t.Errorf("a restored copy is not refused: %v", err)
		}
	}
	f, err := i.Observe(ctx, c.Names)
	must(t, "Observe", err)
	if f.Database == nil || f.Role == nil {
		t.Error("a restored copy dropped a database or a role")
	}
	if beat == nil || strings.Contains(beat.Error(), "the other one is active") != active {
		t.Fatalf("want a restored copy while the other cluster is active (%t), got %v", active, beat)
	}
	var lastActive time.Time
	must(t, "read the heartbeat", i.inRegistry(ctx, func(s *session) error {
		return s.scan(ctx, "heartbeat", "SELECT updated_at FROM "+heartbeatTable+" WHERE config = $1", []any{i.cfg.UID}, &lastActive)
	}))
	return lastActive
}

// TestRestoredCopy verifies that a restored copy of a cluster changes nothing, whether or not the
// original is active, until an administrator allows it to take over. After that, the original
// changes nothing.
func TestRestoredCopy(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx, cfg := testContext(t), pg.managers[admins]
		original, c := &stored{uid: "copied"}, reservation("copied")
		i := original.process(t, cfg)
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		original.beat(t, i)
		backup := *original
		original.beat(t, i)

		refused(t, &backup, backup.process(t, cfg), true)
		pg.silence(t, "copied")
		last := refused(t, &backup, backup.process(t, cfg), false)
		takesOver := func(c *Config) { c.TakeOver = last }
		original.beat(t, i)
		refused(t, &backup, backup.process(t, cfg, takesOver), true)

		pg.silence(t, "copied")
		last = refused(t, &backup, backup.process(t, cfg), false)
		restored, second := backup, backup
		active := restored.process(t, cfg, takesOver)
		must(t, "ensure", ensure(ctx, active, c, testPassword))
		restored.beat(t, active)
		restored.beat(t, restored.process(t, cfg))
		if _, err := i.Beat(ctx, original.Heartbeat); !errors.Is(err, ErrRestoredCopy) {
			t.Errorf("the original does not notice that a copy has taken over: %v", err)
		}
		refused(t, original, i, true)
		refused(t, original, original.process(t, cfg), true)
		refused(t, &second, second.process(t, cfg, takesOver), true)
		must(t, "remove", remove(ctx, active, c))
	})
}

// TestCopyRightAfterBackup verifies that the original continues if a copy starts with the same
// heartbeat.
func TestCopyRightAfterBackup(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		ctx, cfg := testContext(t), pg.managers[admins]
		original, c := &stored{uid: "early copy"}, reservation("early copy")
		i := original.process(t, cfg)
		must(t, "ensure", ensure(ctx, i, c, testPassword))
		original.beat(t, i)
		backup := *original
		restored := backup.process(t, cfg)
		var err error
		for n := 0; !errors.Is(err, ErrRestoredCopy); n++ {
			if n == 10 {
				t.Fatal("the copy is not refused")
			}
			var next Heartbeat
			if next, err = restored.Beat(ctx, backup.Heartbeat); err == nil {
				backup.Heartbeat = next
			}
			next, err := i.Beat(ctx, original.Heartbeat)
			must(t, "Beat of the original", err)
			original.Heartbeat = next
		}
		refused(t, &backup, restored, true)
		must(t, "remove", remove(ctx, i, c))
	})
}

// TestCopyWhileClockIsBehind verifies that a copy is also refused while the heartbeats are ahead of
// the clock of the server.
func TestCopyWhileClockIsBehind(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		original := &stored{uid: "clock"}
		i := original.process(t, pg.managers[admins])
		must(t, "ensureRegistry", i.ensureRegistry(testContext(t)))
		original.beat(t, i)
		original.Last, original.Next = original.Last.Add(time.Hour), original.Next.Add(time.Hour)
		pg.super(t, defaultRegistry, "UPDATE terdut_registry.heartbeat SET beat = beat + interval '1 hour' WHERE config = 'clock'")
		backup := *original
		restored := backup.process(t, pg.managers[admins])
		for range 10 {
			next, err := i.Beat(testContext(t), original.Heartbeat)
			must(t, "Beat of the original", err)
			original.Heartbeat = next
			if next, err = restored.Beat(testContext(t), backup.Heartbeat); errors.Is(err, ErrRestoredCopy) {
				return
			}
			must(t, "Beat of the copy", err)
			backup.Heartbeat = next
		}
		t.Error("the copy is not refused")
	})
}

// TestHeartbeatContinues verifies that a single cluster continues after faults: the provider must
// not mistake itself for a restored copy.
func TestHeartbeatContinues(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		cfg := pg.managers[admins]
		set := func(t *testing.T, uid, beat string) {
			t.Helper()
			pg.super(t, defaultRegistry, "UPDATE terdut_registry.heartbeat SET beat = "+beat+" WHERE config = "+literal(uid))
		}
		cases := map[string]func(t *testing.T, h *stored){
			"the result of heartbeats is not stored": func(t *testing.T, h *stored) {
				i := h.process(t, cfg)
				for range 2 * minQuietBeats {
					_, err := i.Beat(testContext(t), h.Heartbeat)
					must(t, "Beat", err)
				}
			},
			"two processes beat at the same time": func(t *testing.T, h *stored) {
				one, two := h.process(t, cfg), h.process(t, cfg)
				for range 2 * minQuietBeats {
					next, err := one.Beat(testContext(t), h.Heartbeat)
					must(t, "Beat", err)
					_, err = two.Beat(testContext(t), h.Heartbeat)
					must(t, "Beat", err)
					h.Heartbeat = next // The API server rejects the update of the other process.
				}
			},
			"the registry is restored from a backup": func(t *testing.T, h *stored) { set(t, h.uid, "beat - interval '1 day'") },
			"the clock of the server was an hour ahead": func(t *testing.T, h *stored) {
				h.Last, h.Next = h.Last.Add(time.Hour), h.Next.Add(time.Hour)
				set(t, h.uid, "beat + interval '1 hour'")
			},
			"the row is lost": func(t *testing.T, h *stored) {
				pg.super(t, defaultRegistry, "DELETE FROM terdut_registry.heartbeat WHERE config = "+literal(h.uid))
			},
			"the server was not reachable for a long time": func(t *testing.T, h *stored) { pg.silence(t, h.uid) },
			"the status of the config is lost": func(t *testing.T, h *stored) {
				h.Heartbeat = Heartbeat{}
				if err := h.process(t, cfg).CheckCopy(testContext(t)); !errors.Is(err, ErrRestoredCopy) {
					t.Errorf("a cluster without a heartbeat may be a copy while another one is active, got %v", err)
				}
				pg.silence(t, h.uid)
			},
			"another config of the same server beats": func(t *testing.T, h *stored) {
				other := &stored{uid: h.uid + ", second"}
				other.beat(t, other.process(t, cfg))
			},
		}
		for name, happens := range cases {
			t.Run(name, func(t *testing.T) {
				h := &stored{uid: name}
				i := h.process(t, cfg)
				must(t, "ensureRegistry", i.ensureRegistry(testContext(t)))
				h.beat(t, i)
				happens(t, h)
				i = h.process(t, cfg)
				must(t, "CheckCopy", i.CheckCopy(testContext(t)))
				before := h.Last
				h.beat(t, i)
				if got := query[time.Time](t, pg, defaultRegistry, "SELECT beat FROM terdut_registry.heartbeat WHERE config = $1", name); !got.Equal(h.Last) ||
					!got.After(before) {
					t.Errorf("the registry has heartbeat %s, want %s, later than %s", got, h.Last, before)
				}
			})
		}
	})
}

// TestHeartbeatWithoutRegistry verifies that no heartbeat is recorded before the provider has set
// up the registry, even if an administrator has created the registry database.
func TestHeartbeatWithoutRegistry(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		pg.super(t, "postgres", `CREATE DATABASE "empty registry" OWNER terdut_admin`)
		for _, registry := range []string{"no registry", "empty registry"} {
			cfg := pg.managers[admins]
			cfg.RegistryDatabase = registry
			h := &stored{uid: "new"}
			i := h.process(t, cfg)
			must(t, "CheckCopy", i.CheckCopy(testContext(t)))
			h.beat(t, i)
			if !h.Next.IsZero() {
				t.Error("a heartbeat is stored without a registry")
			}
		}
	})
}

// TestHeartbeatOfAnotherLogin verifies that two configs can share a registry with different
// management roles, if the second role is a member of the first.
func TestHeartbeatOfAnotherLogin(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		cfg := pg.managers[admins]
		cfg.RegistryDatabase = "registry of two"
		v, err := EncodePassword(testPassword, false)
		must(t, "verifier", err)
		pg.super(t, "postgres", "CREATE ROLE second_admin LOGIN CREATEDB CREATEROLE IN ROLE terdut_admin PASSWORD "+literal(v))
		one, two := &stored{uid: "first login"}, &stored{uid: "second login"}
		first, second := one.process(t, cfg), two.process(t, cfg, func(c *Config) { c.Username = "second_admin" })
		must(t, "ensureRegistry", first.ensureRegistry(testContext(t)))
		two.beat(t, second)
		one.beat(t, first)
		must(t, "CheckCopy", one.process(t, cfg).CheckCopy(testContext(t)))
	})
}

// TestStoredHeartbeatIsReverted verifies that the provider continues after another client has
// reverted the status of its config.
func TestStoredHeartbeatIsReverted(t *testing.T) {
	on(t, ends, func(t *testing.T, pg *testServer) {
		h := &stored{uid: "reverted"}
		i := h.process(t, pg.managers[admins])
		must(t, "ensureRegistry", i.ensureRegistry(testContext(t)))
		h.beat(t, i)
		old := h.Heartbeat
		h.beat(t, i)
		for _, reverted := range []Heartbeat{old, {}} {
			h.Heartbeat = reverted
			h.beat(t, i)
			must(t, "CheckCopy", h.process(t, pg.managers[admins]).CheckCopy(testContext(t)))
		}
	})
}
