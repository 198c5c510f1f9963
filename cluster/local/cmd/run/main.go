// Command run starts the whole product locally, applies the examples and prints their progress. It
// runs until it is interrupted.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

type cli struct {
	Dir     string        `help:"Empty folder for the state and the logs. Default: a temporary folder that is removed at the end." type:"path"`
	Debug   bool          `help:"Log debug messages of provider and functions."`
	Timeout time.Duration `help:"Time limit for each example to become Ready." default:"15m"`
	Once    bool          `help:"Stop as soon as the examples are Ready."`
	Flavour string        `help:"Use namespaced composite resources or claims." default:"composites" enum:"composites,claims"`
	Record  string        `help:"Instead of applying the examples, record the terminal of the README in this SVG file, and stop." type:"path"`
}

func main() {
	// The processes have log files. This disables the log of the controllers in this process.
	ctrl.SetLogger(logr.Discard())
	c := cli{}
	k := kong.Parse(&c, kong.Name("run"), kong.Description("Run the whole product locally."))
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	err := c.run(ctx)
	if ctx.Err() != nil {
		err = nil // The user interrupted it.
	}
	k.FatalIfErrorf(err)
}

func (c *cli) run(ctx context.Context) error {
	start := time.Now()
	o := product.Options{Plane: local.Options{
		Dir: c.Dir, Keep: c.Dir != "", Progress: os.Stdout, Postgres: postgres.Options{TLS: true},
	}, Flavour: product.Flavour(c.Flavour)}
	if c.Debug {
		o.ProviderArgs, o.FunctionArgs = []string{"--debug"}, []string{"--debug"}
	}
	fmt.Println("Starting the control plane.")
	p, err := product.Start(ctx, o)
	if err != nil {
		return err
	}
	defer func() {
		fmt.Println("\nStopping.")
		p.Stop()
		fmt.Println("Everything is stopped.")
	}()

	if c.Record != "" {
		return record(ctx, p, c.Record)
	}
	if err := c.demonstrate(ctx, p, start); err != nil {
		if ctx.Err() == nil { // Otherwise the user interrupted it.
			err = p.Failed(err)
		}
		return err
	}
	if !c.Once {
		<-ctx.Done()
	}
	return nil
}

// demonstrate applies the examples and prints what the user can do with them.
func (c *cli) demonstrate(ctx context.Context, p *product.Product, start time.Time) error {
	if err := c.applyExamples(ctx, p); err != nil {
		return err
	}
	took := time.Since(start)
	// Only the printed commands need kubectl, so it is built last.
	fmt.Println("\nBuilding kubectl and its plugin.")
	bin, err := p.InstallKubectl(ctx, os.Stdout)
	if err != nil {
		return err
	}
	fmt.Printf(summary, took.Seconds(), p.Kubeconfig, bin, p.Logs)
	return nil
}

// applyExamples applies the examples in order, and waits until they are Ready.
func (c *cli) applyExamples(ctx context.Context, p *product.Product) error {
	for _, step := range []struct {
		files []string
		wait  []example
	}{
		{files: []string{"tenant/namespace.yaml", "tenant/own-access.yaml", "tenant/tenant.yaml"}, wait: []example{ownAccess, tenant}},
		{
			files: []string{"secretcontract/secretcontract.yaml", "secretcontract/violated.yaml", "secretcontract/provisioned.yaml"},
			wait:  []example{secretContract, provisionedContract},
		},
		{
			files: []string{"terdutserver/namespace.yaml", "terdutserver/tenant.yaml", "terdutserver/terdutserver.yaml", "terdutteam/terdutteam.yaml"},
			wait:  []example{terdutServer, terdutTeam},
		},
	} {
		fmt.Printf("\nApplying examples/%s.\n", filepath.Dir(step.files[0]))
		for _, f := range step.files {
			if err := p.ApplyFile(ctx, filepath.Join("examples", f)); err != nil {
				return err
			}
		}
		for _, e := range step.wait {
			if err := follow(ctx, p, e, c.Timeout); err != nil {
				return err
			}
		}
	}
	return nil
}

// summary has commands to try with the examples.
const summary = `
Tenant, SecretContract and TerdutServer are Ready, %.0f seconds after the start.

Try these commands:
  export KUBECONFIG=%s
  export PATH="%s:$PATH"
  kubectl terdut status -A
  kubectl get managed -A

Log in to the database with the Secret of the application (this needs psql):
  kubectl terdut psql -n shop orders

One of the three contracts is violated on purpose. Find out why:
  kubectl terdut explain -n shop

Give the database of the on-call server a new password, and watch the server restart for it:
  kubectl terdut rotate -n oncall terdut
  kubectl -n oncall get pods --watch

Logs are in %s. Ctrl-C stops everything.
`
