// Command openbao is the key-value server of the local control plane. It has the same command line
// as OpenBao, "bao server -config=FILE", with a file in JSON.
//
// It serves the HTTP API that OpenBao and Vault have in common, with storage in memory. It has the
// key-value secrets engine and the authentication methods AppRole, Kubernetes and token. It starts
// uninitialized and sealed like a real server, so clients must initialize and unseal it over HTTP.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	vaulthttp "github.com/hashicorp/vault/http"
	"github.com/hashicorp/vault/sdk/helper/consts"
	"github.com/hashicorp/vault/sdk/helper/logging"
	"github.com/hashicorp/vault/sdk/physical/inmem"
	"github.com/hashicorp/vault/vault"
)

func main() {
	if err := serve(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// readAddress returns the listener's address in the configuration file. Nothing else in the file
// changes this server.
func readAddress(args []string) (string, error) {
	if len(args) != 2 || args[0] != "server" || !strings.HasPrefix(args[1], "-config=") {
		return "", errors.New("usage: kv-server server -config=FILE")
	}
	data, err := os.ReadFile(strings.TrimPrefix(args[1], "-config="))
	if err != nil {
		return "", fmt.Errorf("cannot read configuration: %w", err)
	}
	var c struct {
		Listener struct{ TCP struct{ Address string } }
	}
	if err := json.Unmarshal(data, &c); err != nil {
		return "", fmt.Errorf("cannot decode configuration: %w", err)
	}
	return c.Listener.TCP.Address, nil
}

// serve serves the API until a signal ends the process. There is no data to save before that.
func serve(args []string) error {
	address, err := readAddress(args)
	if err != nil {
		return err
	}
	core, err := newCore()
	if err != nil {
		return err
	}
	s := &http.Server{
		Addr:              address,
		Handler:           vaulthttp.Handler.Handler(&vault.HandlerProperties{Core: core}),
		ReadHeaderTimeout: 10 * time.Second,
	}
	return s.ListenAndServe()
}

// newCore returns an uninitialised server core that keeps everything in memory.
func newCore() (*vault.Core, error) {
	logger := logging.NewVaultLoggerWithWriter(os.Stderr, hclog.Info)
	storage, err := inmem.NewInmem(nil, logger.Named("storage"))
	if err != nil {
		return nil, fmt.Errorf("cannot create storage: %w", err)
	}
	core, err := vault.NewCore(&vault.CoreConfig{
		Physical:           storage,
		StorageType:        "inmem",
		Logger:             logger,
		DisableMlock:       true,
		BuiltinRegistry:    builtins{},
		LogicalBackends:    factories(consts.PluginTypeSecrets),
		CredentialBackends: factories(consts.PluginTypeCredential),
	})
	if err != nil {
		return nil, fmt.Errorf("cannot create core: %w", err)
	}
	return core, nil
}
