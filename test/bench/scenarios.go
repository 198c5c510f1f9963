package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
)

// This file has the scenarios. Each runs in its own namespace, and adds rows to the table of results.
// Tenants are measured on a real node instead, see test/cluster.

const (
	// repetitions is how often a measurement of a single object is repeated.
	repetitions = 5
	// idlePolls is how often each idle PGDatabase is polled while the provider is measured.
	idlePolls = 2
	// secretName is the Secret with the password of the databases that a scenario uses.
	secretName = "password"
	secretKey  = "password"
)

func newSecret(ns, name, password string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}, StringData: map[string]string{secretKey: password}}
}

// databases creates PGDatabases at once, measures the provider while nothing changes, and deletes
// them.
func (b *bench) databases(ctx context.Context, ns string) error {
	secret := newSecret(ns, secretName, rand.Text())
	objects := make([]*unstructured.Unstructured, b.Databases)
	for i := range objects {
		name := fmt.Sprintf("database-%d", i)
		secret.StringData[name] = name // The login check reads the user name from this key.
		objects[i] = newObject(postgresqlv1alpha1.PGDatabaseGroupVersionKind, ns, name, map[string]any{
			"providerConfigRef": map[string]any{"kind": "ClusterProviderConfig", "name": "default"},
			"forProvider": map[string]any{
				"deletionPolicy": "Delete",
				"extensions":     []any{map[string]any{"name": "pgcrypto", "schema": "public"}},
				"owner": map[string]any{
					"name": name, "passwordFrom": map[string]any{"secretKeyRef": map[string]any{"name": secretName, "key": secretKey}},
				},
				"loginCheck": map[string]any{"secretRef": map[string]any{"name": secretName, "usernameKey": name, "passwordKey": secretKey}},
			},
		})
	}
	if err := b.product.Client.Create(ctx, secret); err != nil {
		return err
	}
	if err := b.createAll(ctx, objects); err != nil {
		return err
	}
	if err := b.idle(ctx); err != nil {
		return err
	}
	return b.deleteAll(ctx, ns, postgresqlv1alpha1.PGDatabaseGroupVersionKind)
}

// idle measures the provider while it polls PGDatabases that do not change.
func (b *bench) idle(ctx context.Context) error {
	start, err := b.usage(ctx)
	if err != nil {
		return err
	}
	// The first polls are not measured, because they can include the last writes of the creation.
	from, err := b.usageAfterPolls(ctx, start)
	if err != nil {
		return err
	}
	to, err := b.usageAfterPolls(ctx, from)
	if err != nil {
		return err
	}
	n := to.reconciles - from.reconciles
	b.rowf(fmt.Sprintf("%d idle PGDatabases: SQL statements per reconcile", b.Databases), "%.2f", (to.statements-from.statements)/n)
	b.rowf("  new PostgreSQL connections per reconcile", "%.2f", (to.connections-from.connections)/n)
	b.rowf("  writes of the product's objects", "%.0f", to.writes-from.writes)
	b.rowf("  memory of the provider", "%.0f MiB", to.memory/(1<<20))
	return nil
}

// usageAfterPolls returns the usage after the provider has polled each PGDatabase idlePolls more times.
func (b *bench) usageAfterPolls(ctx context.Context, start usage) (current usage, err error) {
	err = wait.PollUntilContextCancel(ctx, time.Second, false, func(ctx context.Context) (done bool, err error) {
		current, err = b.usage(ctx)
		return current.reconciles-start.reconciles >= float64(idlePolls*b.Databases), err
	})
	return current, err
}

// servers creates TerdutServers at once and deletes them.
func (b *bench) servers(ctx context.Context, ns string) error {
	const role = "bench_oncall"
	password := rand.Text()
	if err := b.product.Client.Create(ctx, newSecret(ns, secretName, password)); err != nil {
		return err
	}
	pg := b.product.Plane.Postgres
	conn, err := pg.Connect(ctx, "postgres")
	if err != nil {
		return fmt.Errorf("cannot connect to PostgreSQL: %w", err)
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, "CREATE ROLE "+role+" LOGIN PASSWORD '"+password+"'"); err != nil {
		return fmt.Errorf("cannot create role %q: %w", role, err)
	}
	objects := make([]*unstructured.Unstructured, b.Servers)
	for i := range objects {
		database := fmt.Sprintf("%s_%d", role, i)
		if _, err := conn.Exec(ctx, "CREATE DATABASE "+database+" OWNER "+role); err != nil {
			return fmt.Errorf("cannot create database %q: %w", database, err)
		}
		objects[i] = newObject(terdutv1alpha1.TerdutServerGroupVersionKind, ns, fmt.Sprintf("server-%d", i), map[string]any{
			"image": map[string]any{"repository": "ghcr.io/ryuvia/terdut-server", "tag": "v0.33.0"},
			"admin": map[string]any{"username": "admin", "email": "admin@example.org"},
			"database": map[string]any{
				"dsn":               fmt.Sprintf("postgres://%s@%s/%s?sslmode=require", role, net.JoinHostPort(pg.HostAddr, strconv.Itoa(pg.Port)), database),
				"passwordSecretRef": map[string]any{"name": secretName, "key": secretKey},
			},
			"teams":          newTeams(i, b.Teams),
			"deletionPolicy": "Delete",
		})
	}
	if err := b.createAll(ctx, objects); err != nil {
		return err
	}
	return b.deleteAll(ctx, ns, terdutv1alpha1.TerdutServerGroupVersionKind, oncallv1alpha1.BootstrapGroupVersionKind, oncallv1alpha1.TeamGroupVersionKind,
		oncallv1alpha1.EscalationPolicyGroupVersionKind, oncallv1alpha1.DeadmanSwitchGroupVersionKind, oncallv1alpha1.IntegrationGroupVersionKind)
}

// newTeams returns teams with an escalation policy, two dead man's switches and two integrations
// each.
func newTeams(server, n int) []any {
	teams := make([]any, n)
	for i := range teams {
		integration := func(name string) any {
			return map[string]any{"name": name, "secretName": fmt.Sprintf("server-%d-team-%d-%s", server, i, name)}
		}
		deadman := func(name string) any {
			return map[string]any{"name": name, "matcher": "alertname=Watchdog,cluster=" + name, "timeout": "15m", "severity": "critical"}
		}
		teams[i] = map[string]any{
			"name": fmt.Sprintf("team-%d", i),
			"escalation": map[string]any{"repeatCount": int64(1), "levels": []any{
				map[string]any{"timeout": "5m", "targets": []any{map[string]any{"kind": "oncall"}}},
			}},
			"deadmanSwitches": []any{deadman("first"), deadman("second")},
			"integrations":    []any{integration("alerts"), integration("probes")},
		}
	}
	return teams
}

// contracts measures how long a change of Secrets takes to reach the status of their
// SecretContracts.
func (b *bench) contracts(ctx context.Context, ns string) error {
	// The first contracts are changed one at a time, the others all at once. All begin as violated.
	contracts := make([]*unstructured.Unstructured, repetitions+b.Contracts)
	for i := range contracts {
		secret := newSecret(ns, fmt.Sprintf("secret-%d", i), "x")
		contracts[i] = newObject(terdutv1alpha1.SecretContractGroupVersionKind, ns, fmt.Sprintf("contract-%d", i), map[string]any{
			"secretRef": map[string]any{"name": secret.Name}, "requiredKeys": []any{map[string]any{"name": secretKey, "minLength": int64(4)}},
		})
		if err := local.Create(ctx, b.product.Client, secret, contracts[i]); err != nil {
			return err
		}
	}
	if err := b.waitFor(ctx, contracts, string(secretsv1alpha1.TypeSatisfied), metav1.ConditionFalse); err != nil {
		return err
	}
	// change fixes the Secrets of contracts[from:to], and returns the time until all are satisfied.
	change := func(from, to int) (time.Duration, error) {
		start := time.Now()
		for i := from; i < to; i++ {
			if err := b.product.Client.Update(ctx, newSecret(ns, fmt.Sprintf("secret-%d", i), "long enough")); err != nil {
				return 0, err
			}
		}
		err := b.waitFor(ctx, contracts[from:to], string(secretsv1alpha1.TypeSatisfied), metav1.ConditionTrue)
		return time.Since(start), err
	}
	took, err := median(func(i int) (time.Duration, error) { return change(i, i+1) })
	if err != nil {
		return err
	}
	b.rowf("1 Secret changed, until its SecretContract shows it", "%.2f s (median of %d)", took.Seconds(), repetitions)
	d, err := change(repetitions, len(contracts))
	if err != nil {
		return err
	}
	b.rowf(fmt.Sprintf("%d Secrets changed at once, until all SecretContracts show it", b.Contracts), "%.1f s", d.Seconds())
	return nil
}
