// Package openbao runs OpenBao for the local control plane, or a stand-in with the same API and
// command line. Both store everything in memory.
package openbao

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/openbao/openbao/api/v2"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// Mount is the path of the KV version 2 engine.
const Mount = "kv"

// Options of a server.
type Options struct {
	// Dir is the folder for the configuration, openbao.json, and the log, openbao.log.
	Dir string
	// Binary is the executable, see toolchain.KVServer.
	Binary string
}

// A Server is a running server, which is initialised and unsealed.
type Server struct {
	// Address is the server's URL.
	Address string
	// RootToken has all permissions.
	RootToken string
	// UnsealKey is the only key share.
	UnsealKey string

	process *process.Process
	root    *api.Client
}

// Start starts a server, initialises and unseals it, and mounts a KV version 2 engine at Mount.
func Start(ctx context.Context, o Options) (*Server, error) {
	address := process.FreeAddress()
	config := fmt.Appendf(nil, `{"disable_mlock": true, "storage": {"inmem": {}}, "listener": {"tcp": {"address": %q, "tls_disable": true}}}`, address)
	if err := process.WriteFiles(o.Dir, map[string][]byte{"openbao.json": config}); err != nil {
		return nil, fmt.Errorf("cannot write configuration of openbao: %w", err)
	}
	p, err := process.Start(process.Spec{
		Name:    "openbao",
		Path:    o.Binary,
		Args:    []string{"server", "-config=" + filepath.Join(o.Dir, "openbao.json")},
		LogFile: filepath.Join(o.Dir, "openbao.log"),
	})
	if err != nil {
		return nil, err
	}
	s := &Server{Address: "http://" + address, process: p}
	if err := s.prepare(ctx); err != nil {
		p.Kill()
		return nil, err
	}
	return s, nil
}

// prepare initialises a new server.
func (s *Server) prepare(ctx context.Context) error {
	cfg := api.NewConfig()
	cfg.Address = s.Address
	cfg.MaxRetries = 0
	var err error
	if s.root, err = api.NewClient(cfg); err != nil {
		return fmt.Errorf("cannot create client: %w", err)
	}
	if err := s.process.Wait(ctx, func(ctx context.Context) error {
		_, err := s.root.Sys().InitStatusWithContext(ctx)
		return err
	}); err != nil {
		return err
	}

	init, err := s.root.Sys().InitWithContext(ctx, &api.InitRequest{SecretShares: 1, SecretThreshold: 1})
	if err != nil {
		return fmt.Errorf("cannot initialise openbao: %w", err)
	}
	s.RootToken, s.UnsealKey = init.RootToken, init.KeysB64[0]
	s.root.SetToken(s.RootToken)
	if err := s.Unseal(ctx); err != nil {
		return err
	}
	return s.MountKV(ctx, Mount, 2)
}

// Root returns a client with all permissions.
func (s *Server) Root() *api.Client { return s.root }

// MountKV mounts a KV engine of version 1 or 2 and waits until it is ready.
func (s *Server) MountKV(ctx context.Context, path string, version int) error {
	in := &api.MountInput{Type: "kv", Options: map[string]string{"version": strconv.Itoa(version)}}
	if err := s.root.Sys().MountWithContext(ctx, path, in); err != nil {
		return fmt.Errorf("cannot mount kv at %q: %w", path, err)
	}
	if version == 1 {
		return nil
	}
	// A new engine of version 2 rejects requests while it prepares its storage.
	return s.process.Wait(ctx, func(ctx context.Context) error {
		_, err := s.root.Logical().ReadWithContext(ctx, path+"/config")
		return err
	})
}

// Seal seals the server, which then rejects most requests.
func (s *Server) Seal(ctx context.Context) error {
	return s.root.Sys().SealWithContext(ctx)
}

// Unseal unseals the server and waits until it is active.
func (s *Server) Unseal(ctx context.Context) error {
	if _, err := s.root.Sys().UnsealWithContext(ctx, s.UnsealKey); err != nil {
		return fmt.Errorf("cannot unseal openbao: %w", err)
	}
	return s.process.Wait(ctx, func(ctx context.Context) error {
		h, err := s.root.Sys().HealthWithContext(ctx)
		if err != nil {
			return err
		}
		if h.Sealed || h.Standby {
			return errors.New("openbao is not active yet")
		}
		return nil
	})
}

// Stop stops the server. Its data is lost.
func (s *Server) Stop() { s.process.Stop() }

// CreateNamespaceRole creates the policy and the Kubernetes auth role with which ExternalSecrets read
// the KV secrets of their own namespace, as in docs/platform/install.md. It replaces the word ACCESSOR
// in the policy with the accessor of the auth method.
func (s *Server) CreateNamespaceRole(ctx context.Context, authPath, role, policy string) error {
	auth, err := s.root.Logical().ReadWithContext(ctx, "sys/auth/"+authPath)
	if err != nil {
		return fmt.Errorf("cannot read auth method %q: %w", authPath, err)
	}
	policy = strings.ReplaceAll(policy, "ACCESSOR", fmt.Sprint(auth.Data["accessor"]))
	if err := s.root.Sys().PutPolicyWithContext(ctx, role, policy); err != nil {
		return fmt.Errorf("cannot write policy %q: %w", role, err)
	}
	_, err = s.root.Logical().WriteWithContext(ctx, "auth/"+authPath+"/role/"+role, map[string]any{
		"bound_service_account_names": "default", "bound_service_account_namespaces": "*", "audience": "openbao",
		"token_policies": role, "token_no_default_policy": true, "token_ttl": "10m",
	})
	if err != nil {
		return fmt.Errorf("cannot write role %q: %w", role, err)
	}
	return nil
}
