// Command prepare installs or builds the programs of the local control plane, and reports its progress.
// With the name of a tool as its argument, it prepares only that tool, and prints its path.
//
// It imports only the standard library, so that it starts at once on a new machine.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "cannot prepare the local control plane:", err)
		os.Exit(1)
	}
}

func run(tools []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if len(tools) == 0 {
		return toolchain.Prepare(ctx, os.Stdout)
	}
	paths, err := toolchain.Ensure(ctx, tools, os.Stderr)
	if err == nil {
		fmt.Println(paths[tools[0]])
	}
	return err
}
