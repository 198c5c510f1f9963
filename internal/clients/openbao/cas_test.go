package openbao_test

import (
	"encoding/json"
	"net/http"
	"strconv"
	"sync"
	"testing"

	server "github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// TestCheckAndSet verifies that a write needs the current version from the metadata, in every
// state of a KV secret.
func TestCheckAndSet(t *testing.T) {
	for name, tc := range map[string]struct {
		prepare func(t *testing.T, path string)
		current int
	}{
		"no KV secret": {
			prepare: func(*testing.T, string) {},
		},
		"no versions": {
			prepare: func(t *testing.T, path string) {
				admin(t, http.MethodPost, server.Mount+"/metadata/"+path, map[string]any{"custom_metadata": map[string]string{"a": "b"}})
			},
		},
		"two versions": {
			prepare: func(t *testing.T, path string) { put(t, server.Mount, path, "1"); put(t, server.Mount, path, "2") },
			current: 2,
		},
		"deleted version": {
			prepare: func(t *testing.T, path string) {
				put(t, server.Mount, path, "1")
				admin(t, http.MethodDelete, server.Mount+"/data/"+path, nil)
			},
			current: 1,
		},
		"destroyed version": {
			prepare: func(t *testing.T, path string) { put(t, server.Mount, path, "1"); versions(t, "destroy", path, 1) },
			current: 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := rootClient(t)
			path := t.Name()
			tc.prepare(t, path)

			current := 0
			m, err := c.ReadMetadata(t.Context(), server.Mount, path)
			if err == nil {
				current = m.CurrentVersion
			} else if !openbao.IsNotFound(err) {
				t.Fatalf("ReadMetadata(...): %v", err)
			}
			if current != tc.current {
				t.Errorf("ReadMetadata(...): want current version %d, got %d", tc.current, current)
			}

			for _, wrong := range []int{current + 1, current + 2, max(0, current-1)} {
				if wrong == current {
					continue
				}
				if _, err := c.WriteData(t.Context(), server.Mount, path, text("lost"), wrong); openbao.ReasonOf(err) != openbao.ReasonCASMismatch {
					t.Errorf("WriteData(..., %d): want a mismatch, got: %v", wrong, err)
				}
			}
			got, err := c.WriteData(t.Context(), server.Mount, path, text("won"), current)
			if err != nil || got != current+1 {
				t.Errorf("WriteData(..., %d): want version %d, got %d, %v", current, current+1, got, err)
			}
			d, err := c.ReadData(t.Context(), server.Mount, path, 0)
			if err != nil {
				t.Fatalf("ReadData(...): %v", err)
			}
			if v, ok := d.Text("k"); !ok || v != "won" || d.Version != current+1 {
				t.Error("ReadData(...): unexpected value or version")
			}
		})
	}
}

// TestCASRequired verifies that writes work if the engine requires check-and-set.
func TestCASRequired(t *testing.T) {
	if err := bao.MountKV(t.Context(), "strict", 2); err != nil {
		t.Fatal(err)
	}
	admin(t, http.MethodPost, "strict/config", map[string]any{"cas_required": true})
	c := rootClient(t)
	for cas := range 2 {
		if _, err := c.WriteData(t.Context(), "strict", "x", text("v"), cas); err != nil {
			t.Errorf("WriteData(..., %d): %v", cas, err)
		}
	}
}

// TestParallelWriters verifies that clients that read again after a mismatch do not lose changes
// of each other.
func TestParallelWriters(t *testing.T) {
	const writers = 8
	path := t.Name()
	c := rootClient(t)
	var wg sync.WaitGroup
	for i := range writers {
		wg.Go(func() {
			for {
				values, cas := map[string]json.RawMessage{}, 0
				d, err := c.ReadData(t.Context(), server.Mount, path, 0)
				if err == nil {
					values, cas = d.Values, d.Version
				} else if !openbao.IsNotFound(err) {
					t.Errorf("ReadData(...): %v", err)
					return
				}
				values["w"+strconv.Itoa(i)] = openbao.Text("x")
				_, err = c.WriteData(t.Context(), server.Mount, path, values, cas)
				if openbao.ReasonOf(err) == openbao.ReasonCASMismatch {
					continue
				}
				if err != nil {
					t.Errorf("WriteData(...): %v", err)
				}
				return
			}
		})
	}
	wg.Wait()
	d, err := c.ReadData(t.Context(), server.Mount, path, 0)
	if err != nil {
		t.Fatal(err)
	}
	if len(d.Values) != writers || d.Version != writers {
		t.Errorf("want %d keys and versions, got %d and %d", writers, len(d.Values), d.Version)
	}
}
