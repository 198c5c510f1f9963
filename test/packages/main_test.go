// Package packages tests upgrades, downgrades and uninstallation with Crossplane's package manager.
// It has its own control plane, which starts with the packages of the previous version.
//
// Uninstallation uses the commands of docs/operations/uninstall.md.
package packages

import (
	"context"
	"os"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

var (
	p onplane.Product
	// previous is installed first, and upgraded to current.
	previous, current product.Source
)

func TestMain(m *testing.M) {
	os.Exit(onplane.Tests{
		Name: "packages", Started: func(started onplane.Product) { p = started },
		Options: func(dir string) (_ product.Options, err error) {
			previous, current, err = sources(context.Background(), dir)
			return product.Options{
				Source:       &previous,
				Plane:        local.Options{Postgres: postgres.Options{TLS: true}},
				ProviderArgs: []string{"--poll-interval=2s", "--verify-interval=10s"},
			}, err
		},
	}.Run(m))
}
