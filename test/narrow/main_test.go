// Package narrow tests the profile of docs/platform/security.md in which the provider has permissions in
// some namespaces only. It has its own control plane.
package narrow

import (
	"os"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

const (
	// account is the provider's ServiceAccount.
	account = "provider-terdut"
	user    = "system:serviceaccount:" + local.SystemNamespace + ":" + account
)

var p onplane.Product

func TestMain(m *testing.M) {
	os.Exit(onplane.Tests{
		Name: "narrow", Started: func(started onplane.Product) { p = started },
		Options: func(string) (product.Options, error) {
			// The namespaces are those of docs/platform/security.md.
			return product.Options{
				ProviderArgs: []string{"--poll-interval=2s", "--watch-namespaces=shop,billing"},
				Flavour:      product.Flavour(os.Getenv("TERDUT_E2E_FLAVOUR")),
			}, nil
		},
	}.Run(m))
}
