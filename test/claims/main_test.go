// Package claims tests what is different if the kinds are claims with cluster-scoped composites. It
// has its own control plane. The end-to-end tests can run with claims too:
// TERDUT_E2E_FLAVOUR=claims.
package claims

import (
	"os"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

var p onplane.Product

func TestMain(m *testing.M) {
	os.Exit(onplane.Tests{
		Name: "claims", Parallel: 8, Started: func(started onplane.Product) { p = started },
		Options: func(string) (product.Options, error) {
			return product.Options{ProviderArgs: []string{"--poll-interval=2s"}, Flavour: product.FlavourClaims}, nil
		},
	}.Run(m))
}
