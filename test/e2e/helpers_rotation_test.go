package e2e

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// sampling is the interval of samplers.
const sampling = 50 * time.Millisecond

// A sampler repeatedly verifies that the current or the previous password in OpenBao works.
type sampler struct {
	stop context.CancelFunc
	done chan struct{}

	mu sync.Mutex
	// samples is the number of samples. predecessor counts those in which only the previous
	// password worked.
	samples, predecessor int
	failed               []string
}

// sample samples the logins of a Tenant until the test ends. No sample may fail.
func sample(t *testing.T, u *unstructured.Unstructured) *sampler {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	s := &sampler{stop: cancel, done: make(chan struct{})}
	keys := secretData(t, u.GetNamespace(), status(u, "secretRef", "name"))
	go func() {
		defer close(s.done)
		tick := time.NewTicker(sampling)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				s.take(ctx, keys, kvPath(u))
			}
		}
	}()
	t.Cleanup(func() {
		s.end()
		if s.samples == 0 || len(s.failed) > 0 {
			t.Errorf("of %d samples, these failed: %v", s.samples, s.failed)
		}
	})
	return s
}

func (s *sampler) take(ctx context.Context, keys map[string][]byte, path string) {
	version, err := 0, error(nil)
	// The password can change between both attempts, so try both again.
	for range 3 {
		version, err = versionOf(ctx, path)
		if err == nil && logsInAs(ctx, keys, path, version) {
			s.note(false, "")
			return
		}
		if err == nil && version > 1 && logsInAs(ctx, keys, path, version-1) {
			s.note(true, "")
			return
		}
	}
	if ctx.Err() == nil {
		s.note(false, fmt.Sprintf("%s at version %d (%v)", time.Now().Format(time.TimeOnly), version, err))
	}
}

func (s *sampler) note(predecessor bool, failed string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.samples++
	if predecessor {
		s.predecessor++
	}
	if failed != "" {
		s.failed = append(s.failed, failed)
	}
}

func (s *sampler) end() {
	s.stop()
	<-s.done
}

// versionOf returns the current version of a KV secret.
func versionOf(ctx context.Context, path string) (int, error) {
	m, err := p.Plane.OpenBao.Root().Logical().ReadWithContext(ctx, openbao.Mount+"/metadata/"+path)
	if err != nil || m == nil {
		return 0, fmt.Errorf("cannot read metadata of KV secret %q: %w", path, err)
	}
	return number(m.Data["current_version"]), nil
}

// logsInAs reports whether the credential of a version works.
func logsInAs(ctx context.Context, keys map[string][]byte, path string, version int) bool {
	query := map[string][]string{"version": {fmt.Sprint(version)}}
	d, err := p.Plane.OpenBao.Root().Logical().ReadWithDataWithContext(ctx, openbao.Mount+"/data/"+path, query)
	if err != nil || d == nil {
		return false
	}
	data, _ := d.Data["data"].(map[string]any)
	with := maps.Clone(keys)
	for _, k := range []string{"username", "password"} {
		v, _ := data[k].(string)
		with[k] = []byte(v)
	}
	c, err := login(ctx, with)
	if err != nil {
		return false
	}
	return c.Close(ctx) == nil
}

// A loginClient logs in to a database repeatedly, like an application without a connection pool.
type loginClient struct {
	mu sync.Mutex
	// data is what the client has read from the Secret. If it is nil, it reads the Secret for each
	// login.
	data   map[string][]byte
	logins int
	failed []string
}

// logInto starts a client of a Tenant, which stops at the end of the test.
func logInto(t *testing.T, u *unstructured.Unstructured, data map[string][]byte) *loginClient {
	t.Helper()
	c := &loginClient{data: data}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			c.logIn(ctx, u.GetNamespace())
			time.Sleep(sampling)
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	return c
}

func (c *loginClient) logIn(ctx context.Context, ns string) {
	c.mu.Lock()
	data := c.data
	c.mu.Unlock()
	if data == nil {
		s := &corev1.Secret{}
		if err := p.Client.Get(ctx, types.NamespacedName{Namespace: ns, Name: "orders-db"}, s); err != nil {
			return // The API server is not what this tests.
		}
		data = s.Data
	}
	conn, err := login(ctx, data)
	if err == nil {
		_ = conn.Close(ctx)
	}
	if ctx.Err() != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.logins++
	if err != nil {
		c.failed = append(c.failed, time.Now().Format(time.TimeOnly)+" SQLSTATE "+sqlState(err))
	}
}

// again waits until the client has started and finished another login, and returns all failures.
func (c *loginClient) again(t *testing.T) []string {
	t.Helper()
	from := -1
	var failed []string
	eventually(t, "another login", func(context.Context) error {
		c.mu.Lock()
		defer c.mu.Unlock()
		if from < 0 {
			from = c.logins
		}
		failed = c.failed
		if c.logins < from+2 { // The first of them may have started earlier.
			return fmt.Errorf("%d logins since %d", c.logins-from, from)
		}
		return nil
	})
	return failed
}

// restart gives the client the current data of the Secret.
func (c *loginClient) restart(data map[string][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.data = data
}
