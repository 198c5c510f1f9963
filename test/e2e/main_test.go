// Package e2e tests the product on a local control plane with Crossplane, PostgreSQL, External
// Secrets and a server with OpenBao's API. The tests use it like its users: they apply manifests,
// and read conditions, Secrets and the servers. All tests share the control plane, and each has its
// own namespaces. The provider runs with its own ServiceAccount and the roles of the install
// manifest. Its PostgreSQL role is not a superuser.
package e2e

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// poll is the poll interval of the provider.
const poll = "2s"

// crossplaneArgs raise the limits of Crossplane's circuit breaker: tests change an object many
// times within seconds.
var crossplaneArgs = []string{"--circuit-breaker-burst=100000"}

// flavour of the product to test: composites or claims.
var flavour = product.Flavour(os.Getenv("TERDUT_E2E_FLAVOUR"))

// p is shared by all tests.
var p onplane.Product

func TestMain(m *testing.M) {
	os.Exit(onplane.Tests{
		Name: "e2e", Parallel: 10, Started: func(started onplane.Product) {
			p = started
			// kubectl terdut logs in as an administrator.
			for name, value := range map[string]string{"PGUSER": p.Plane.Postgres.Superuser, "PGPASSWORD": p.Plane.Postgres.Password,
				"BAO_TOKEN": p.Plane.OpenBao.RootToken} {
				if err := os.Setenv(name, value); err != nil {
					panic(err)
				}
			}
		},
		Options: func(dir string) (product.Options, error) {
			socket := filepath.Join(dir, "changelogs.sock")
			if err := changeLogs.listen(socket); err != nil {
				return product.Options{}, err
			}
			return product.Options{
				// Log all statements, because no password may be in one.
				Plane: local.Options{
					Postgres:       postgres.Options{TLS: true, Conf: map[string]string{"log_statement": "all"}},
					CrossplaneArgs: crossplaneArgs,
				},
				ProviderArgs: []string{
					"--debug", "--poll-interval=" + poll, "--verify-interval=10s", "--contract-metrics", "--database-metrics", "--usage-interval=2s",
					"--poll-state-metric=5s", "--enable-changelogs", "--changelogs-socket-path=" + socket,
				},
				FunctionArgs: []string{"--debug"},
				Flavour:      flavour,
			}, nil
		},
	}.Run(m))
}
