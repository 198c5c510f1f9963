package postgresql

import (
	"context"
	"time"
)

const (
	// HeartbeatInterval is the interval between calls of Beat.
	HeartbeatInterval = time.Minute
	// CheckCopy caches its result for these durations.
	successTTL, refusalTTL = 3 * HeartbeatInterval, 30 * time.Second
	// minQuietBeats is how often a process must read an unchanged heartbeat before it writes its own.
	minQuietBeats = 2
)

// A Heartbeat is a timestamp that the provider regularly writes to both its provider config and the
// registry in PostgreSQL. It lets a Kubernetes cluster detect that it was restored from a backup.
// Such a copy has the same UIDs as the original, so ownership cannot distinguish them.
//
// The cluster stores Next in its provider config before it writes it to the registry. So the
// registry always has Last or Next, even after an interruption. A copy has the heartbeat of its
// backup and finds a newer one in the registry, even if the original is down.
type Heartbeat struct{ Last, Next time.Time }

// A heartbeatRow is the heartbeat of a provider config in the registry.
type heartbeatRow struct {
	beat, writtenAt time.Time
	active          bool // It was written in the last 5 minutes.
}

// restoredCopyError returns the ErrRestoredCopy for the heartbeat of another cluster.
func restoredCopyError(other heartbeatRow) error {
	const s = "another cluster with the same identity uses this server, so one of the two is a restored copy. This cluster does not change the server"
	if other.active {
		return errorf(ErrRestoredCopy, "%s while the other one is active", s)
	}
	last := other.writtenAt.UTC().Truncate(time.Second).Add(time.Second).Format(time.RFC3339) // The API server stores whole seconds.
	return errorf(ErrRestoredCopy, "%s. If the other one does not exist any more, add `- from: Original/%s` under spec.adoptions of the provider config", s, last)
}

// A heartbeatMonitor is what this process knows about the heartbeat.
type heartbeatMonitor struct {
	lock   chan struct{} // A semaphore for the other fields.
	stored Heartbeat     // From the provider config. Beat updates it.
	// seen is the last heartbeat that Beat found or wrote in the registry. So this process recognises
	// it even if another client reverts the status of the provider config.
	seen time.Time
	// quietBeats counts the calls of Beat since another process last changed the heartbeat.
	quietBeats int
	// refusal is the cached result of CheckCopy.
	refusal error
	expiry  time.Time
}

type heartbeatState int

const (
	inSync       heartbeatState = iota // Beat can write Next to the registry.
	configBehind                       // The provider config must store the heartbeat of the registry first.
	restoredCopy                       // Another cluster wrote the heartbeat. This cluster must not change the server.
)

// state compares the registry with the stored heartbeat. takeOver is zero, or the time in the adoption
// Original/<time>, with which an administrator confirms that the original cluster is gone.
func (m *heartbeatMonitor) state(row heartbeatRow, takeOver time.Time) heartbeatState {
	if !row.beat.After(m.stored.Last) { // Normally they are equal. A restored registry has an older one.
		return inSync
	}
	if row.beat.Equal(m.stored.Next) || row.beat.Equal(m.seen) { // The config missed the result of a Beat, or was reverted.
		return configBehind
	}
	// This cluster does not know the heartbeat. If another cluster is still writing, there is no exception.
	if row.active {
		return restoredCopy
	}
	nothingToCompare := m.stored.Next.IsZero() // The status of the provider config has no heartbeat.
	takeOverConfirmed := !takeOver.IsZero() && !row.writtenAt.After(takeOver)
	if nothingToCompare || takeOverConfirmed {
		return configBehind
	}
	return restoredCopy
}

// see records the heartbeat that Beat found in the registry, and counts how often it was unchanged.
func (m *heartbeatMonitor) see(inRegistry time.Time) {
	if inRegistry.Equal(m.seen) {
		m.quietBeats++
	} else {
		m.seen, m.quietBeats = inRegistry, 0
	}
}

// Beat takes the heartbeat of the provider config, writes its Next to the registry if that is in sync,
// and returns the heartbeat that the provider config must store now. It fails like CheckCopy.
// For example, with {A, B} in the config and A in the registry, it writes B and returns {B, C}.
func (i *Instance) Beat(ctx context.Context, stored Heartbeat) (Heartbeat, error) {
	m := &i.heartbeat
	if err := i.acquireSemaphore(ctx, m.lock, i.cfg.RegistryDatabase); err != nil {
		return stored, err
	}
	defer func() { <-m.lock }()
	m.stored = stored
	state, inRegistry, proposed, err := i.refreshHeartbeat(ctx)
	if err != nil { // This includes the ErrRestoredCopy of a copy.
		return stored, err
	}
	if proposed.IsZero() { // There is no registry yet.
		return stored, nil
	}
	m.see(inRegistry)
	if state == configBehind {
		return Heartbeat{Last: inRegistry, Next: proposed}, nil
	}
	// Do not write right after a start, or after another process wrote. A copy from a recent backup can
	// be in sync. If it wrote first, the original would be refused. So it gives the original time to write.
	if m.quietBeats < minQuietBeats {
		return stored, nil
	}
	written, err := i.replaceHeartbeat(ctx, inRegistry, stored.Next)
	if err != nil {
		return stored, err
	}
	if !written { // Another process of the provider was faster.
		return stored, nil
	}
	m.seen = stored.Next
	return Heartbeat{Last: stored.Next, Next: proposed}, nil
}

// replaceHeartbeat writes next to the registry, unless that has another heartbeat than old.
func (i *Instance) replaceHeartbeat(ctx context.Context, old, next time.Time) (written bool, err error) {
	err = i.inRegistry(ctx, func(s *session) error {
		if err := s.hook(ctx, OpHeartbeat, s.database); err != nil {
			return err
		}
		tag, err := s.conn.Exec(ctx, `INSERT INTO `+heartbeatTable+` AS h (config, beat) VALUES ($1, $2)
			ON CONFLICT (config) DO UPDATE SET beat = excluded.beat, updated_at = now() WHERE h.beat = $3`, i.cfg.UID, next, old)
		written = tag.RowsAffected() > 0
		return i.wrap(OpHeartbeat, s.database, err)
	})
	return written, err
}

// CheckCopy returns an ErrRestoredCopy if another cluster with the same identity uses the server.
// It reads the registry only if there was no heartbeat for some minutes.
func (i *Instance) CheckCopy(ctx context.Context) error {
	m := &i.heartbeat
	if i.cfg.UID == "" {
		return nil
	}
	if err := i.acquireSemaphore(ctx, m.lock, i.cfg.RegistryDatabase); err != nil {
		return err
	}
	defer func() { <-m.lock }()
	if time.Now().Before(m.expiry) {
		return m.refusal
	}
	_, _, _, err := i.refreshHeartbeat(ctx) //nolint:dogsled // Only the refusal matters.
	return err
}

// heartbeatSQL reads a heartbeatRow and proposes the next heartbeat, by the clock of the server.
// That is later than the previous one, even if the clock was set back. The random part makes the
// heartbeats of a copy differ from those of the original.
const heartbeatSQL = `SELECT coalesce(max(beat), 'epoch'), coalesce(max(updated_at), 'epoch'), coalesce(max(updated_at) > now() - interval '5 minutes', false),
	greatest(clock_timestamp(), max(beat), $2::timestamptz) + (1 + random() * 1000000) * interval '1 microsecond'
	FROM ` + heartbeatTable + ` WHERE config = $1`

// refreshHeartbeat returns the state, the heartbeat in the registry, and a proposal for a later one.
// Without a registry, both times are zero. The state restoredCopy is also an error, which it caches for CheckCopy.
func (i *Instance) refreshHeartbeat(ctx context.Context) (state heartbeatState, inRegistry, proposed time.Time, err error) {
	m, row := &i.heartbeat, heartbeatRow{}
	err = i.ifRegistry(ctx, func(s *session) error {
		return s.scan(ctx, s.database, heartbeatSQL, []any{i.cfg.UID, m.stored.Next}, &row.beat, &row.writtenAt, &row.active, &proposed)
	})
	if err != nil {
		return 0, time.Time{}, time.Time{}, err
	}
	state = m.state(row, i.cfg.TakeOver)
	m.refusal, m.expiry = nil, time.Now().Add(successTTL)
	if state == restoredCopy {
		m.refusal, m.expiry = restoredCopyError(row), time.Now().Add(refusalTTL)
	}
	return state, row.beat, proposed, m.refusal
}
