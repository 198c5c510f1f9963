// Command faults proves on a local control plane that Tenants survive interruptions.
//
// It records the writes that the provider makes to PostgreSQL, OpenBao and the API server while a
// Tenant is created, updated, rotated and deleted. Then it repeats this lifecycle with a fault at each
// write: the provider is killed before and after the write, or the server fails. After each fault
// the Tenant must recover: everything exists exactly once and matches the spec, or nothing is left
// after a deletion. Conditions must always be accurate, and no status may contain a password.
//
// Proxies between the provider and its servers inject the faults (http.go, postgres.go), when the
// injector tells them to (inject.go). runner.go plans the faults, and lifecycle.go checks a Tenant.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"
)

type cli struct {
	Sample  int           `help:"Number of faults to inject, spread evenly over all writes. Default: all."`
	Workers int           `default:"4" help:"Number of Tenants at a time while servers fail. The provider is killed with one Tenant at a time."`
	Timeout time.Duration `default:"5m" help:"Time for a Tenant to recover. Faults injected for other Tenants can delay it by some back-offs."`
}

func main() {
	ctrl.SetLogger(logr.Discard())
	c := cli{}
	k := kong.Parse(&c, kong.Name("faults"), kong.Description("Inject faults into the lifecycle of Tenants on a local control plane."))
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	k.FatalIfErrorf(c.run(ctx, os.Stdout))
}

// run injects faults and prints the results. If anything fails, it keeps the directory with the
// logs.
func (c *cli) run(ctx context.Context, out io.Writer) error {
	env, err := startEnvironment(ctx, c.Timeout)
	if err != nil {
		return err
	}
	defer env.product.Stop()
	if err := c.inject(ctx, env, out); err != nil {
		return env.product.Plane.Failed(err)
	}
	return nil
}

// inject returns an error if a Tenant did not recover from a fault.
func (c *cli) inject(ctx context.Context, env *environment, out io.Writer) error {
	if err := env.proxyServers(ctx); err != nil {
		return err
	}
	r := &runner{environment: env, injected: map[cell]int{}}
	if err := r.run(ctx, c.Sample, c.Workers); err != nil {
		return err
	}
	if err := r.print(out); err != nil {
		return err
	}
	if len(r.failures) > 0 {
		return errors.New(strings.Join(r.failures, "\n"))
	}
	return nil
}

func progressf(format string, args ...any) {
	_, _ = fmt.Fprintf(os.Stderr, time.Now().Format(time.TimeOnly)+" "+format+"\n", args...)
}
