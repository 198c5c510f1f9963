package baosecret

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

type data = map[string]json.RawMessage

// kv is a fake of a server with a key-value engine version 2 at kv/.
type kv struct {
	mu        sync.Mutex
	kvSecrets map[string]*fakeKVSecret
	// writes are the requests that write, as "METHOD path".
	writes []string
	// before is called before each request, without the lock.
	before func(method, path string)
	// down is true if the server is sealed.
	down bool
	url  string
}

type fakeKVSecret struct {
	versions []data // A deleted version is nil.
	custom   map[string]string
	max      int
	changes  int // Number of changes of the metadata.
}

// annotate replaces the custom metadata like another client.
func (r *fakeKVSecret) annotate(custom map[string]string) { r.custom, r.changes = custom, r.changes+1 }

func newKV(t *testing.T) (*kv, *openbao.Client) {
	t.Helper()
	k := &kv{kvSecrets: map[string]*fakeKVSecret{}}
	s := httptest.NewServer(k)
	t.Cleanup(s.Close)
	k.url = s.URL
	c, err := openbao.New(openbao.Config{Address: s.URL, Auth: openbao.Auth{Token: "token"}})
	if err != nil {
		t.Fatal(err)
	}
	return k, c
}

// put creates a KV secret.
func (k *kv) put(path string, custom map[string]string, versions ...data) *fakeKVSecret {
	r := &fakeKVSecret{custom: custom, versions: versions}
	k.kvSecrets[path] = r
	return r
}

func (k *kv) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path := strings.TrimPrefix(r.URL.Path, "/v1/")
	if k.before != nil {
		k.before(r.Method, path)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	respond := func(status int, v any) {
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(v)
	}
	failed := func(status int, texts ...string) {
		respond(status, map[string]any{"errors": append([]string{}, texts...)})
	}
	respondData := func(v any) { respond(http.StatusOK, map[string]any{"data": v}) }

	var body struct {
		Custom  map[string]string          `json:"custom_metadata"`
		Changes int                        `json:"metadata_cas"`
		Max     *int                       `json:"max_versions"`
		Data    map[string]json.RawMessage `json:"data"`
		Options struct {
			CAS int `json:"cas"`
		} `json:"options"`
	}
	if r.Method == http.MethodPost {
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			failed(http.StatusBadRequest, "not JSON")
			return
		}
	}
	if r.Method != http.MethodGet {
		k.writes = append(k.writes, r.Method+" "+path)
	}
	_, api, _ := strings.Cut(path, "kv/")
	name := strings.TrimPrefix(strings.TrimPrefix(api, "data/"), "metadata/")
	kvSecret := k.kvSecrets[name]

	switch {
	case k.down:
		failed(http.StatusServiceUnavailable, "Vault is sealed")
	case strings.HasPrefix(path, "sys/internal/ui/mounts/"):
		respondData(map[string]any{"type": "kv", "path": "kv/", "options": map[string]string{"version": "2"}})
	case !strings.HasPrefix(path, "kv/"):
		failed(http.StatusForbidden, "permission denied")
	case r.Method == http.MethodPost && strings.HasPrefix(api, "metadata/"):
		if kvSecret == nil {
			kvSecret = k.put(name, nil)
		}
		if body.Changes != kvSecret.changes {
			failed(http.StatusBadRequest, "metadata check-and-set parameter does not match the current version")
			return
		}
		kvSecret.changes++
		if body.Custom != nil {
			kvSecret.custom = body.Custom
		}
		if body.Max != nil {
			kvSecret.max = *body.Max
		}
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodPost:
		if kvSecret == nil {
			kvSecret = k.put(name, nil)
		}
		if body.Options.CAS != len(kvSecret.versions) {
			failed(http.StatusBadRequest, "check-and-set parameter did not match the current version")
			return
		}
		kvSecret.versions = append(kvSecret.versions, body.Data)
		respondData(map[string]any{"version": len(kvSecret.versions)})
	case r.Method == http.MethodDelete:
		delete(k.kvSecrets, name)
		w.WriteHeader(http.StatusNoContent)
	case kvSecret == nil:
		failed(http.StatusNotFound)
	case strings.HasPrefix(api, "metadata/"):
		respondData(kvSecret.metadata())
	default:
		respond(kvSecret.version(r.URL.Query().Get("version")))
	}
}

const kvTime = "2026-01-02T03:04:05Z"

func (r *fakeKVSecret) metadata() map[string]any {
	versions := map[string]any{}
	for i, v := range r.versions {
		deleted := ""
		if v == nil {
			deleted = kvTime
		}
		versions[strconv.Itoa(i+1)] = map[string]any{"created_time": kvTime, "deletion_time": deleted}
	}
	return map[string]any{
		"current_version": len(r.versions), "versions": versions, "custom_metadata": r.custom, "max_versions": r.max, "current_metadata_version": r.changes,
		"created_time": kvTime, "updated_time": kvTime,
	}
}

// version returns the status and the body of the response to a read of data.
func (r *fakeKVSecret) version(query string) (int, any) {
	n, err := strconv.Atoi(query)
	if err != nil || n == 0 {
		n = len(r.versions)
	}
	if n > len(r.versions) {
		return http.StatusNotFound, map[string]any{"errors": []string{}}
	}
	status := http.StatusOK
	if r.versions[n-1] == nil {
		status = http.StatusNotFound
	}
	return status, map[string]any{"data": map[string]any{
		"data":     r.versions[n-1],
		"metadata": map[string]any{"version": n, "created_time": kvTime, "custom_metadata": r.custom},
	}}
}

// tags returns the custom metadata of a KV secret of self, with changes.
func tags(changes map[string]string) map[string]string {
	return merge(markTags(self), changes)
}

// merge returns tags with changes. An empty value removes a key.
func merge(tags, changes map[string]string) map[string]string {
	maps.Copy(tags, changes)
	maps.DeleteFunc(tags, func(_, v string) bool { return v == "" })
	return tags
}

// snapshot returns all KV secrets in a form that can be compared.
func (k *kv) snapshot() map[string]string {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := map[string]string{}
	for name, r := range k.kvSecrets {
		b, err := json.Marshal(map[string]any{"versions": r.versions, "custom": maps.Clone(r.custom), "max": r.max})
		if err != nil {
			panic(err)
		}
		s[name] = string(b)
	}
	return s
}
