package connect

import (
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// drainTime is how long a replaced client stays open for the reconciles that still use it.
const drainTime = 2 * time.Minute

// pool shares one client per provider config. It replaces the client when the config or a Secret
// that the config names changes. A closed client must still work, because a reconcile may use it
// for longer than drainTime.
type pool[C any] struct {
	// entries has an *entry by the UID of its config. An entry is never removed, so that all callers
	// lock the same one.
	entries sync.Map
	close   func(*C)
}

// An entry has the client of one config, or nil.
type entry[C any] struct {
	mu         sync.Mutex
	client     *C
	generation int64  // Of the config from which the client was created.
	version    string // Changes with the config and with its Secrets.
}

// lock returns the locked entry of a config.
func (p *pool[C]) lock(uid types.UID) *entry[C] {
	stored, _ := p.entries.LoadOrStore(uid, &entry[C]{})
	e := stored.(*entry[C])
	e.mu.Lock()
	return e
}

// get returns the client of a config, and creates it if the version has changed. Callers with the
// same config wait for each other, so that many reconciles after a change create only one client.
func (p *pool[C]) get(config metav1.Object, version func() (string, error), create func() (*C, error)) (*C, error) {
	e := p.lock(config.GetUID())
	defer e.mu.Unlock()
	if e.client != nil && config.GetGeneration() < e.generation {
		return e.client, nil // The caller has an outdated config, which must not replace the client.
	}
	v, err := version() // Read under the lock, because a Secret may have changed during the wait.
	if err != nil {
		return nil, err
	}
	if e.client != nil && e.version == v {
		return e.client, nil
	}
	c, err := create()
	if err != nil {
		return nil, err
	}
	if old := e.client; old != nil {
		time.AfterFunc(drainTime, func() { p.close(old) })
	}
	e.client, e.generation, e.version = c, config.GetGeneration(), v
	return c, nil
}

// lastClient returns the last client of a config, whatever its version, or nil.
func (p *pool[C]) lastClient(uid types.UID) *C {
	e := p.lock(uid)
	defer e.mu.Unlock()
	return e.client
}

// forget closes the client of a config that no longer exists.
func (p *pool[C]) forget(uid types.UID) {
	e := p.lock(uid)
	defer e.mu.Unlock()
	if e.client != nil {
		go p.close(e.client)
		e.client = nil
	}
}
