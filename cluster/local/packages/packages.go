// Package packages serves Crossplane packages from a registry on the loopback interface.
package packages

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"os"

	"github.com/google/go-containerregistry/pkg/crane"
	"github.com/google/go-containerregistry/pkg/registry"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// A Registry is a running registry.
type Registry struct {
	server *httptest.Server
}

// Start starts a registry on a free port. It stores layers in a folder, which it creates if
// necessary.
func Start(dir string) (*Registry, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("cannot create folder of the registry: %w", err)
	}
	quiet := log.New(io.Discard, "", 0)
	server := httptest.NewUnstartedServer(registry.New(registry.Logger(quiet), registry.WithBlobHandler(registry.NewDiskBlobHandler(dir))))
	server.Config.ErrorLog = quiet
	server.Start()
	return &Registry{server: server}, nil
}

// Address returns host and port of the registry. It serves plain HTTP, which clients accept from
// the loopback interface.
func (r *Registry) Address() string { return r.server.Listener.Addr().String() }

// Stop stops the registry.
func (r *Registry) Stop() { _ = r.server.Config.Close() }

// Push pushes a package. The version must be a semantic version, because Crossplane accepts no other
// tag for a dependency.
func (r *Registry) Push(ctx context.Context, pkg, version string, img v1.Image) error {
	if err := crane.Push(img, r.Address()+"/"+pkg+":"+version, crane.WithContext(ctx)); err != nil {
		return fmt.Errorf("cannot push package %q: %w", pkg, err)
	}
	return nil
}
