package postgresql

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
)

const (
	idleTimeout  = 5 * time.Minute
	closeTimeout = 5 * time.Second
	// interruptGrace is the time that the server has to close an interrupted connection.
	interruptGrace = time.Second

	// Statements that fail because of a concurrent change are retried with exponential backoff.
	maxAttempts  = 8
	firstBackoff = 20 * time.Millisecond
)

// A purpose says which role a session uses in which database. The management role is the role of
// the provider config.
type purpose int

const (
	management      purpose = iota // The management role in its own databases. Only these sessions are reused.
	managerInTenant                // The management role in the database of a tenant.
	login                          // A role of a tenant in its database.
	application                    // A role of a tenant at Config.Endpoint.
	purposes                       // The number of purposes.
)

// An Instance is a server with the credentials of the management role, and a pool of connections.
// It is safe for concurrent use. Each operation calls run, which acquires a session from the pool,
// retries after races, and releases the session.
//
// Slots belong to callers, not to sessions. A caller needs a slot of a semaphore to open, use or close a
// connection. Idle sessions need none, so the field open limits the total number of connections.
type Instance struct {
	cfg Config
	tls *tls.Config
	// slots has two semaphores, each with half of the connections: one for management, and one that the
	// other purposes share. So logins do not evict management sessions, which are expensive to open.
	slots [purposes]chan struct{}

	mu     sync.Mutex
	idle   []*session // Sorted by idleSince.
	open   int        // Idle sessions, plus the connections that callers open, use or close. At most MaxConnections.
	closed bool

	registryLock   chan struct{} // A semaphore for the creation of the registry.
	registryExists atomic.Bool

	heartbeat   heartbeatMonitor
	connections [purposes]atomic.Uint64 // Counters for tests.
	statements  atomic.Uint64
}

// New validates the config and returns an Instance. It does not connect.
func New(c Config) (*Instance, error) {
	if err := c.complete(); err != nil {
		return nil, err
	}
	t, err := c.tlsConfig()
	if err != nil {
		return nil, err
	}
	pooled, others := make(chan struct{}, c.MaxConnections-c.MaxConnections/2), make(chan struct{}, c.MaxConnections/2)
	if c.MaxConnections == 1 {
		others = pooled
	}
	return &Instance{
		cfg: c, tls: t, slots: [purposes]chan struct{}{management: pooled, managerInTenant: others, login: others, application: others},
		registryLock: make(chan struct{}, 1), heartbeat: heartbeatMonitor{lock: make(chan struct{}, 1), stored: c.Heartbeat},
	}, nil
}

// Close closes the idle connections. It waits while all connections are busy. A reconcile can still
// use a closed Instance, which closes each connection after use.
func (i *Instance) Close() {
	i.mu.Lock()
	i.closed = true
	i.mu.Unlock()
	i.closeIdle()
}

// inRegistry runs f as the management role in the registry database.
func (i *Instance) inRegistry(ctx context.Context, f func(*session) error) error {
	return i.asManager(ctx, management, i.cfg.RegistryDatabase, f)
}

// read is like inRegistry, but uses Config.Database while there is no registry database.
func (i *Instance) read(ctx context.Context, f func(*session) error) error {
	err := i.inRegistry(ctx, f)
	if errors.Is(err, errNoRegistry) {
		return i.asManager(ctx, management, i.cfg.Database, f)
	}
	return err
}

// ifRegistry is like inRegistry, but a missing registry is not an error.
func (i *Instance) ifRegistry(ctx context.Context, f func(*session) error) error {
	if err := i.inRegistry(ctx, f); !errors.Is(err, errNoRegistry) {
		return err
	}
	return nil
}

// queryRegistry returns the rows of a query. Without a registry there are none.
func queryRegistry[T any](ctx context.Context, i *Instance, to pgx.RowToFunc[T], sql string, args ...any) (out []T, err error) {
	err = i.ifRegistry(ctx, func(s *session) error {
		out, err = collect(ctx, s, "registry", sql, args, to)
		return err
	})
	return out, err
}

func (i *Instance) asManager(ctx context.Context, p purpose, database string, f func(*session) error) error {
	return i.run(ctx, p, Credential{i.cfg.Username, i.cfg.Password}, database, f)
}

// asUser runs f in a new session of a tenant's role.
func (i *Instance) asUser(ctx context.Context, user Credential, database string, f func(*session) error) error {
	if err := cmp.Or(validateName(KindRole, user.Username), validateName(KindDatabase, database), validatePassword(user.Password)); err != nil {
		return err
	}
	return i.run(ctx, login, user, database, f)
}

// run runs f in a session. It runs f again after a concurrent change, or if an idle connection was
// dead or read-only, so f must be idempotent.
func (i *Instance) run(ctx context.Context, p purpose, user Credential, database string, f func(*session) error) error {
	backoff := firstBackoff
	for attempt := 1; ; attempt++ {
		s, err := i.acquire(ctx, p, user, database)
		if err != nil {
			return err
		}
		err = f(s)
		disconnected := errors.Is(err, ErrUnreachable) && (s.conn.IsClosed() || hasCode(err, pgerrcode.AdminShutdown))
		reused := !s.idleSince.IsZero()
		stale := reused && (disconnected || errors.Is(err, ErrReadOnly))
		i.release(s)
		retry := (stale || isRetryable(err)) && ctx.Err() == nil && attempt < maxAttempts
		if !retry {
			return err
		}
		if stale {
			i.closeIdle() // The other idle sessions are probably dead, too.
			continue
		}
		select {
		case <-time.After(backoff/2 + rand.N(backoff/2)):
			backoff *= 2
		case <-ctx.Done():
			return err
		}
	}
}

// isRetryable reports whether a concurrent change caused the error.
func isRetryable(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if ok && e.Code == pgerrcode.InternalError {
		return strings.Contains(e.Message, "concurrently") // "tuple concurrently updated" has no SQLSTATE of its own.
	}
	return ok && hasCode(e, pgerrcode.DeadlockDetected, pgerrcode.SerializationFailure, pgerrcode.UniqueViolation,
		pgerrcode.DuplicateDatabase, pgerrcode.DuplicateObject)
}

// acquire takes a slot, and returns an idle or a new session.
func (i *Instance) acquire(ctx context.Context, p purpose, user Credential, database string) (*session, error) {
	if err := i.acquireSemaphore(ctx, i.slots[p], database); err != nil {
		return nil, err
	}
	s, evicted := i.take(p, database)
	if s != nil {
		return s, nil
	}
	if evicted != nil {
		evicted.close()
	}
	s, err := i.dial(ctx, p, user, database)
	if err != nil {
		i.free(i.slots[p])
	}
	return s, err
}

func (i *Instance) acquireSemaphore(ctx context.Context, semaphore chan<- struct{}, database string) error {
	select {
	case semaphore <- struct{}{}:
		return nil
	case <-ctx.Done():
		return &Error{Op: OpConnect, Subject: database, Address: i.cfg.address(), class: ErrTooManyConnections, cause: ctx.Err(),
			Message: fmt.Sprintf("the connections of this configuration are busy: it allows %d, half of them for logins", i.cfg.MaxConnections)}
	}
}

// take returns an idle session to reuse. If none fits, it makes room for a new connection, which the
// caller must dial. If that evicts an idle session, the caller must close it first.
func (i *Instance) take(p purpose, database string) (reuse, evicted *session) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for n, s := range slices.Backward(i.idle) { // The session that was used last, so that the others time out.
		if p == management && s.database == database {
			i.idle = slices.Delete(i.idle, n, n+1)
			return s, nil
		}
	}
	if i.open < i.cfg.MaxConnections {
		i.open++
		return nil, nil
	}
	// The new connection replaces an idle one, so open does not change. One is idle, because there are
	// only MaxConnections slots, and the caller has a slot without a connection.
	return nil, i.popIdle(0)
}

// popIdle removes the oldest session if it has been idle for the given time. The caller locks mu.
func (i *Instance) popIdle(age time.Duration) (s *session) {
	if len(i.idle) > 0 && time.Since(i.idle[0].idleSince) >= age {
		s, i.idle = i.idle[0], i.idle[1:]
	}
	return s
}

// release puts the session into the pool or closes it, and returns the caller's slot.
func (i *Instance) release(s *session) {
	slot := i.slots[s.purpose]
	pooled, timedOut := i.offerToPool(s)
	switch {
	case pooled && timedOut != nil:
		i.discard(timedOut, slot)
	case pooled:
		<-slot
	case s.conn.IsClosed(): // It was interrupted, so the caller has no time left to wait for the server.
		go i.discard(s, slot)
	default:
		i.discard(s, slot)
	}
}

// offerToPool makes a healthy management session idle. It then removes the oldest idle session if that has
// timed out, and the caller must close it. No timer is needed, because the heartbeat uses the pool each minute.
func (i *Instance) offerToPool(s *session) (pooled bool, timedOut *session) {
	// A read-only session is not reused: it would stay read-only after a failover, or a reset of that setting.
	healthy := !s.broken && s.totalBytes.Load() <= maxSessionBytes && !s.conn.IsClosed() && !s.server().ReadOnly
	i.mu.Lock()
	defer i.mu.Unlock()
	if s.purpose != management || !healthy || i.closed {
		return false, nil
	}
	s.idleSince = time.Now()
	i.idle = append(i.idle, s)
	return true, i.popIdle(idleTimeout)
}

// closeIdle closes the idle sessions. It holds a slot while it closes one.
func (i *Instance) closeIdle() {
	slot := i.slots[management]
	for {
		slot <- struct{}{}
		i.mu.Lock()
		s := i.popIdle(0)
		i.mu.Unlock()
		if s == nil {
			<-slot
			return
		}
		i.discard(s, slot)
	}
}

// discard closes a session, and then returns the caller's slot.
func (i *Instance) discard(s *session, slot <-chan struct{}) {
	s.close()
	i.free(slot)
}

// free stops counting a connection that was closed or could not be opened, and returns the caller's slot.
func (i *Instance) free(slot <-chan struct{}) {
	i.mu.Lock()
	i.open--
	i.mu.Unlock()
	<-slot
}
