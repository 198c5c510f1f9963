// Command kubectl-terdut is a kubectl plugin: kubectl terdut COMMAND.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/cli"
)

func main() {
	log.SetLogger(logr.Discard()) // Otherwise the client prints a stack trace after 30 seconds.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := cli.Run(ctx, cli.Defaults(), os.Args[1:])
	stop()
	os.Exit(code)
}
