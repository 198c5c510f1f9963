package cli

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
)

// adoptServer runs adopt --server. After pg_upgrade or a restore from a dump, databases and roles have
// new identities, and the ClusterProviderConfig reports that in status.server.change. An entry in
// spec.adoptions accepts the change. It is removed once the provider has stored that on the server.
func (c *command) adoptServer(ctx context.Context, name string, dryRun bool, timeout time.Duration) error {
	c.notef("Waiting for the provider, which checks the server every minute.")
	changeReported := func(config *objects.Object) bool { return serverStatus(config).Change != nil }
	config, err := c.waitForConfig(ctx, name, min(timeout, postgresql.HeartbeatInterval*3/2), changeReported, "reports no change to accept")
	if err != nil {
		return err
	}
	change := serverStatus(config).Change
	entry := map[string]any{"from": change.From}
	if dryRun {
		return c.printManifest(newManifest(objects.PostgreSQLConfig, name, map[string]any{"adoptions": []any{entry}}))
	}
	sameChange := func(e map[string]any) bool { return e["from"] == change.From }
	if _, err := c.replaceAdoptions(ctx, config, sameChange, entry); err != nil {
		return err
	}
	accepted := func(config *objects.Object) bool { return !changeReported(config) && config.IsReady() }
	if config, err = c.waitForConfig(ctx, name, timeout, accepted, "has not accepted the change yet"); err != nil {
		return err
	}
	c.printf("Accepted %d databases and %d roles on PostgreSQL %s.\n", change.Databases, change.Roles, serverStatus(config).ServerVersion)
	_, err = c.replaceAdoptions(ctx, config, sameChange)
	return err
}

// waitForConfig polls a ClusterProviderConfig until done is true. A timeout reports the problem.
func (c *command) waitForConfig(ctx context.Context, name string, timeout time.Duration, done func(*objects.Object) bool,
	problem string) (config *objects.Object, err error) {
	err = wait.PollUntilContextTimeout(ctx, adoptInterval, timeout, true, func(context.Context) (bool, error) {
		config, err = objects.Get(ctx, c.kube, objects.PostgreSQLConfig, "", name)
		return err == nil && done(config), err
	})
	if wait.Interrupted(err) {
		return nil, fmt.Errorf("the ClusterProviderConfig %q %s: run kubectl terdut doctor", name, problem)
	}
	return config, err
}

func serverStatus(config *objects.Object) postgresqlv1alpha1.ServerObservation {
	return objects.Field[postgresqlv1alpha1.ServerObservation](config, "status", "server")
}
