// Package docs tests the documentation: links and commands must work.
//
// The tests run the commands of all pages in order on a local control plane, like a new user who
// starts with docs/getting-started.md. HTML comments in the pages control how the tests run a
// block. See the directives in blocks_test.go.
package docs

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/cli"
)

func TestMain(m *testing.M) {
	// The tests run this executable as the kubectl plugin, as bao, and as psql if that is not
	// installed.
	switch filepath.Base(os.Args[0]) {
	case "kubectl-terdut":
		args := os.Args[1:]
		if args[0] == "setup" {
			// The servers of the plane listen on the loopback interface. Without these flags, setup refuses
			// such addresses, because a cluster cannot use them.
			args = append(args, "--postgres-host="+os.Getenv("PGHOST"), "--postgres-port="+os.Getenv("PGPORT"), "--openbao-address="+os.Getenv("BAO_ADDR"))
		}
		os.Exit(cli.Run(context.Background(), cli.Defaults(), args))
	case "bao":
		os.Exit(baoMain(os.Args[1:]))
	case "psql":
		os.Exit(psqlMain(os.Args[1:]))
	}
	ctrl.SetLogger(logr.Discard())
	os.Exit(m.Run())
}
