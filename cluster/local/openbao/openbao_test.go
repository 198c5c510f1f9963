package openbao

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// TestServer verifies that several servers can run at the same time, and can be sealed, unsealed
// and stopped.
func TestServer(t *testing.T) {
	ctx := t.Context()
	binary, err := toolchain.Binary(ctx, toolchain.KVServer)
	if err != nil {
		t.Fatal(err)
	}
	var servers []*Server
	dirs := []string{t.TempDir(), t.TempDir()}
	for _, dir := range dirs {
		s, err := Start(ctx, Options{Dir: dir, Binary: binary})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(s.Stop)
		servers = append(servers, s)
	}
	s := servers[0]
	if s.Address == servers[1].Address {
		t.Fatal("two servers have the same address")
	}

	data := map[string]any{"data": map[string]any{"k": "v"}}
	if _, err := s.Root().Logical().WriteWithContext(ctx, Mount+"/data/x", data); err != nil {
		t.Errorf("cannot write after start: %v", err)
	}
	if err := s.Seal(ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Root().Logical().ReadWithContext(ctx, Mount+"/data/x"); err == nil {
		t.Error("the sealed server answers")
	}
	if err := s.Unseal(ctx); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Root().Logical().ReadWithContext(ctx, Mount+"/data/x"); err != nil || got == nil {
		t.Errorf("cannot read after unsealing: %v", err)
	}

	s.Stop()
	if _, err := s.Root().Sys().HealthWithContext(ctx); err == nil {
		t.Error("the stopped server answers")
	}
	log, err := os.ReadFile(filepath.Join(dirs[0], "openbao.log"))
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(log), s.RootToken) || strings.Contains(string(log), s.UnsealKey) {
		t.Error("the log contains a credential")
	}
}

// TestStartFails verifies that the error names the log if the server ends before it is ready.
func TestStartFails(t *testing.T) {
	_, err := Start(t.Context(), Options{Dir: t.TempDir(), Binary: "/bin/false"})
	if err == nil || !strings.Contains(err.Error(), "openbao.log") {
		t.Errorf("Start(...): want an error that names the log, got: %v", err)
	}
}
