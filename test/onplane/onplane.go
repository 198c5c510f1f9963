// Package onplane runs the tests of a package on their own control plane with the product: the
// provider and its composition functions.
package onplane

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// Tests are the tests of a package.
type Tests struct {
	// Name is a part of the name of the state directory.
	Name string
	// Parallel is the maximum number of parallel tests, unless the flag -parallel is set.
	Parallel int
	// Options returns the options of the product. The directory exists, and is removed if all tests
	// pass.
	Options func(dir string) (product.Options, error)
	// Started is called before the first test.
	Started func(p Product)
}

// Run starts the product, runs the tests on it and stops it. It returns the exit code of the
// process.
func (o Tests) Run(m *testing.M) int {
	code, err := o.run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

func (o Tests) run(m *testing.M) (int, error) {
	if o.Parallel > 0 {
		if err := flag.Set("test.parallel", strconv.Itoa(o.Parallel)); err != nil {
			return 0, fmt.Errorf("cannot set flag: %w", err)
		}
	}
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	ctx, stopCatchingSignals := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stopCatchingSignals()

	dir, err := os.MkdirTemp("", "terdut-"+o.Name+"-")
	if err != nil {
		return 0, fmt.Errorf("cannot create state directory: %w", err)
	}
	options, err := o.Options(dir)
	if err != nil {
		return 0, err
	}
	if options.Plane.Dir == "" {
		options.Plane.Dir = filepath.Join(dir, "plane")
	}
	options.Plane.Keep, options.Plane.Progress = true, os.Stderr
	p, err := product.Start(ctx, options)
	if err != nil {
		return 0, err // It names the folder with the logs.
	}
	o.Started(Product{p})
	// From now on, an interrupt ends the tests and the control plane immediately.
	stopCatchingSignals()

	code := m.Run()
	p.Stop() // Running processes would write to the directory after its removal.
	if code == 0 {
		_ = os.RemoveAll(dir)
	} else {
		fmt.Fprintln(os.Stderr, "logs are in", p.Logs)
	}
	return code, nil
}
