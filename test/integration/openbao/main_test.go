// Package openbao tests the controller of BaoSecrets on a real KV server. The tests call the
// external client directly, with a token that has the documented policy.
package openbao

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/openbao/openbao/api/v2"

	server "github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

var (
	// bao is shared by all tests. Each test uses its own KV secrets.
	bao *server.Server
	// token has the policy of package/install/openbao-policy.hcl, but for all paths.
	token string
)

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "baosecret-test-")
	if err == nil {
		err = start(ctx, dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer bao.Stop()
	code := m.Run()
	if code == 0 {
		_ = os.RemoveAll(dir)
	}
	return code
}

func start(ctx context.Context, dir string) error {
	binary, err := toolchain.Binary(ctx, toolchain.KVServer)
	if err != nil {
		return err
	}
	if bao, err = server.Start(ctx, server.Options{Dir: dir, Binary: binary}); err != nil {
		return err
	}
	policy, err := os.ReadFile(filepath.Join("..", "..", "..", "package", "install", "openbao-policy.hcl"))
	if err != nil {
		return err
	}
	everyPath := strings.ReplaceAll(string(policy), "/tenants/*", "/*")
	if err := bao.Root().Sys().PutPolicyWithContext(ctx, "provider-terdut", everyPath); err != nil {
		return err
	}
	s, err := bao.Root().Auth().Token().CreateOrphanWithContext(ctx, &api.TokenCreateRequest{Policies: []string{"provider-terdut"}})
	if err != nil {
		return err
	}
	token = s.Auth.ClientToken
	return nil
}

// admin sends a request with a JSON body as the server's administrator. It returns the data of the
// response, or nil if the path does not exist.
func admin(t *testing.T, method, path, body string) map[string]json.RawMessage {
	t.Helper()
	r := bao.Root().NewRequest(method, "/v1/"+path)
	if name, query, ok := strings.Cut(path, "?version="); ok {
		r = bao.Root().NewRequest(method, "/v1/"+name)
		r.Params.Set("version", query)
	}
	r.BodyBytes = []byte(body)
	rsp, err := bao.Root().RawRequestWithContext(context.Background(), r) // Typed methods change numbers.
	if rsp != nil {
		defer rsp.Body.Close()
	}
	if rsp != nil && rsp.StatusCode == http.StatusNotFound {
		return nil
	}
	if err != nil {
		t.Fatalf("%s %s failed", method, path) // The error can contain the request.
	}
	var a struct{ Data map[string]json.RawMessage }
	if rsp.StatusCode != http.StatusNoContent && json.NewDecoder(rsp.Body).Decode(&a) != nil {
		t.Fatalf("%s %s: the response is not JSON", method, path)
	}
	return a.Data
}

// put writes a new version of a KV secret as the administrator.
func put(t *testing.T, path, data string) {
	t.Helper()
	admin(t, http.MethodPost, "kv/data/"+path, `{"data":`+data+`}`)
}

// A storedKVSecret is a KV secret on the server.
type storedKVSecret struct {
	Version int
	Custom  map[string]string
	// Data has the JSON values of the current version. It must not be printed.
	Data map[string]string
}

// read returns a KV secret, or nil if it does not exist.
func read(t *testing.T, path string) *storedKVSecret {
	t.Helper()
	m := admin(t, http.MethodGet, "kv/metadata/"+path, "")
	if m == nil {
		return nil
	}
	f := &storedKVSecret{Data: map[string]string{}}
	if json.Unmarshal(m["current_version"], &f.Version) != nil || json.Unmarshal(m["custom_metadata"], &f.Custom) != nil {
		t.Fatalf("cannot decode the metadata of %s", path)
	}
	var data map[string]json.RawMessage
	if d := admin(t, http.MethodGet, "kv/data/"+path, ""); d != nil && json.Unmarshal(d["data"], &data) != nil {
		t.Fatalf("cannot decode the data of %s", path)
	}
	for k, v := range data {
		f.Data[k] = string(v)
	}
	return f
}

// assertUnchanged fails if a KV secret has changed.
func assertUnchanged(t *testing.T, path string, was *storedKVSecret) {
	t.Helper()
	now := read(t, path)
	if now == nil || was == nil {
		t.Fatalf("KV secret %s does not exist", path)
	}
	if now.Version != was.Version {
		t.Errorf("version of KV secret %s is %d, was %d", path, now.Version, was.Version)
	}
	if !maps.Equal(was.Custom, now.Custom) {
		t.Errorf("custom metadata of KV secret %s is %v, was %v", path, now.Custom, was.Custom)
	}
	for k := range was.Data {
		if now.Data[k] != was.Data[k] {
			t.Errorf("key %q of KV secret %s has changed", k, path)
		}
	}
	if len(now.Data) != len(was.Data) {
		t.Errorf("KV secret %s has %d keys, had %d", path, len(now.Data), len(was.Data))
	}
}
