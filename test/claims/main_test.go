// Package claims tests what is different if the kinds are claims with cluster-scoped composites. It
// has its own control plane. The end-to-end tests can run with claims too:
// TERDUT_E2E_FLAVOUR=claims.
package claims

import (
	"os"
	"testing"
	"time"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// waitTimeout is the timeout for each condition.
const waitTimeout = 5 * time.Minute

var p *product.Product

func TestMain(m *testing.M) {
	os.Exit(onplane.Tests{
		Name: "claims", Parallel: 8, Started: func(started *product.Product) { p = started },
		Options: func(string) (product.Options, error) {
			return product.Options{ProviderArgs: []string{"--poll-interval=2s"}, Flavour: product.FlavourClaims}, nil
		},
	}.Run(m))
}
