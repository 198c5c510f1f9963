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
	mu      sync.Mutex // Never held during a call of the API server.
	entries map[types.UID]*entry[C]
	close   func(C)
}

// entry is the client of one config. An entry is never removed, so that all callers lock the same
// one.
type entry[C any] struct {
	mu         sync.Mutex
	hasClient  bool
	generation int64
	version    string
	client     C
}

func newPool[C any](closeFn func(C)) *pool[C] {
	return &pool[C]{entries: map[types.UID]*entry[C]{}, close: closeFn}
}

func (p *pool[C]) entry(uid types.UID) *entry[C] {
	p.mu.Lock()
	defer p.mu.Unlock()
	e, ok := p.entries[uid]
	if !ok {
		e = &entry[C]{}
		p.entries[uid] = e
	}
	return e
}

// get returns the client of a config, and creates it if the version has changed. Callers with the
// same config wait for each other, so that many reconciles after a change create only one client.
// The version is read after that wait, and a caller with an outdated config gets the current
// client. So an older client never replaces a newer one.
func (p *pool[C]) get(config metav1.Object, version func() (string, error), create func() (C, error)) (C, error) {
	e := p.entry(config.GetUID())
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.hasClient && config.GetGeneration() < e.generation {
		return e.client, nil
	}
	var none C
	v, err := version()
	if err != nil {
		return none, err
	}
	if e.hasClient && e.version == v {
		return e.client, nil
	}
	c, err := create()
	if err != nil {
		return none, err
	}
	if old := e.client; e.hasClient {
		time.AfterFunc(drainTime, func() { p.close(old) })
	}
	e.hasClient, e.generation, e.version, e.client = true, config.GetGeneration(), v, c
	return c, nil
}

// lastClient returns the last client of a config, whatever its version.
func (p *pool[C]) lastClient(uid types.UID) (C, bool) {
	e := p.entry(uid)
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.client, e.hasClient
}

// forget closes the client of a config that no longer exists.
func (p *pool[C]) forget(uid types.UID) {
	e := p.entry(uid)
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.hasClient {
		return
	}
	go p.close(e.client)
	var none C
	e.hasClient, e.client = false, none
}
