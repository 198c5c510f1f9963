// Command bench measures the product on a local control plane and prints one table.
// To compare two commits, run it at both on the same idle machine.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"
	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

type cli struct {
	Scenarios []string      `enum:"databases,servers,contracts" default:"databases,servers,contracts" help:"Any of: ${enum}."`
	Databases int           `default:"1000" help:"PGDatabases to create at once and to measure idle."`
	Servers   int           `default:"20" help:"TerdutServers to create at once."`
	Teams     int           `default:"5" help:"Teams of each TerdutServer, with five child resources each."`
	Contracts int           `default:"200" help:"SecretContracts whose Secrets change at once."`
	Timeout   time.Duration `default:"40m" help:"Time limit for each scenario."`
}

// A bench is a running control plane and the results so far.
type bench struct {
	cli

	product *product.Product
	// cache makes frequent reads free for the API server.
	cache cache.Cache
	table *tabwriter.Writer
}

func main() {
	ctrl.SetLogger(logr.Discard())
	b := &bench{table: tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)}
	k := kong.Parse(&b.cli, kong.Name("bench"), kong.Description("Measure the product on a local control plane."))
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	k.FatalIfErrorf(b.run(ctx))
}

func (b *bench) run(ctx context.Context) (err error) {
	b.product, err = product.Start(ctx, product.Options{Plane: local.Options{
		Progress: os.Stderr, Postgres: postgres.Options{TLS: true, Conf: statementsConf},
	}})
	if err != nil {
		return err // It names the folder with the logs.
	}
	defer b.product.Stop()
	if b.cache, err = cache.New(b.product.Plane.Config(), cache.Options{Scheme: b.product.Client.Scheme()}); err != nil {
		return fmt.Errorf("cannot create cache: %w", err)
	}
	go b.cache.Start(ctx) //nolint:errcheck // Reads from a cache that does not start fail.

	for _, scenario := range b.Scenarios {
		if err := b.measure(ctx, scenario); err != nil {
			return b.product.Plane.Failed(fmt.Errorf("cannot measure %s: %w", scenario, err))
		}
	}
	b.rowf("machine", "%d cores of %s/%s", runtime.NumCPU(), runtime.GOOS, runtime.GOARCH)
	return b.table.Flush()
}

// measure runs a scenario in its own namespace.
func (b *bench) measure(ctx context.Context, scenario string) error {
	ctx, cancel := context.WithTimeout(ctx, b.Timeout)
	defer cancel()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "bench-" + scenario}}
	if err := b.product.Client.Create(ctx, ns); err != nil {
		return err
	}
	scenarios := map[string]func(context.Context, string) error{"databases": b.databases, "servers": b.servers, "contracts": b.contracts}
	return scenarios[scenario](ctx, ns.Name)
}

// rowf adds a row to the table and prints it as progress.
func (b *bench) rowf(what, format string, args ...any) {
	value := fmt.Sprintf(format, args...)
	_, _ = fmt.Fprintf(b.table, "%s\t%s\n", what, value) // Flush returns the error.
	_, _ = fmt.Fprintf(os.Stderr, "%s %s: %s\n", time.Now().Format(time.TimeOnly), what, value)
}
