package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

type operation string

const (
	opCreate operation = "create"
	opUpdate operation = "update"
	opRotate operation = "rotate"
	opDelete operation = "delete"
)

// operations in the order in which a Tenant goes through them.
var operations = []operation{opCreate, opUpdate, opRotate, opDelete}

const (
	// quietPeriod is how long nothing is written before an operation counts as finished.
	quietPeriod = 400 * time.Millisecond
	// tenantName is the name of the only Tenant of each namespace.
	tenantName = "t"
)

// A lifecycle takes one Tenant through the operations, and has its expected state.
type lifecycle struct {
	*environment

	ns       string
	observer *observer

	uid             string
	connectionLimit int
	extensions      []string
	// passwords[n] is the password after n rotations. They must not be printed.
	passwords []string
	rotations int
}

// run performs the operation of a trial with its fault, and returns all violations.
func (l *lifecycle) run(ctx context.Context, t trial) result {
	l.injector.begin(l.ns, t.injection)
	err := l.perform(ctx, t.op)
	res := result{trial: t, injected: l.injector.state(l.ns).injected, violations: l.observer.takeViolations(l.passwords)}
	if err != nil {
		res.violations = append(res.violations, err.Error())
	}
	return res
}

// perform starts an operation, verifies its outcome, and waits until the provider stops writing.
func (l *lifecycle) perform(ctx context.Context, op operation) error {
	if err := l.begin(ctx, op); err != nil {
		return err
	}
	finished, verify := l.ready, l.verifyState
	if op == opDelete {
		finished = l.deleted
		verify = func(ctx context.Context) error { return l.verifyNothingLeft(ctx, l.ns) }
	}
	if err := l.waitUntil(ctx, finished); err != nil {
		return err
	}
	if err := verify(ctx); err != nil {
		return err
	}
	return l.waitUntil(ctx, func(context.Context) error {
		if time.Since(l.injector.state(l.ns).lastWrite) < quietPeriod {
			return errors.New("the provider is still writing")
		}
		return nil
	})
}

func (l *lifecycle) tenant() *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{}}
	u.SetGroupVersionKind(terdutv1alpha1.TenantGroupVersionKind)
	u.SetNamespace(l.ns)
	u.SetName(tenantName)
	return u
}

// begin starts an operation, and updates the expected state.
func (l *lifecycle) begin(ctx context.Context, op operation) error {
	u := l.tenant()
	var err error
	switch op {
	case opCreate:
		l.connectionLimit, l.extensions = 50, []string{"pgcrypto"}
		u.Object["spec"] = map[string]any{"deletionPolicy": "Delete", "extensions": []any{map[string]any{"name": "pgcrypto"}}}
		err = l.product.Client.Create(ctx, u)
		l.uid = string(u.GetUID())
	case opUpdate:
		l.connectionLimit, l.extensions = 7, []string{"hstore", "pgcrypto"}
		err = l.patchSpec(ctx, u, `{"connectionLimit":7,"extensions":[{"name":"pgcrypto"},{"name":"hstore"}]}`)
	case opRotate:
		l.rotations++
		// The overlap is how long the previous login stays valid. It would delay the next rotation.
		err = l.patchSpec(ctx, u, fmt.Sprintf(`{"rotation":{"trigger":"%d","overlap":"0s"}}`, l.rotations))
	case opDelete:
		err = l.product.Client.Delete(ctx, u)
	}
	if err != nil {
		return fmt.Errorf("cannot %s Tenant: %w", op, err)
	}
	return nil
}

// deleted returns an error unless the Tenant and its composed resources are gone.
func (l *lifecycle) deleted(ctx context.Context) error {
	u := l.tenant()
	err := l.product.Client.Get(ctx, client.ObjectKeyFromObject(u), u)
	if err == nil {
		return fmt.Errorf("the Tenant still exists: %v", conditionsOf(u))
	}
	if client.IgnoreNotFound(err) != nil {
		return err
	}
	return l.verifyObjects(ctx, l.ns, 0)
}

// ready returns an error unless the Tenant reports Ready for its current spec.
func (l *lifecycle) ready(ctx context.Context) error {
	u := l.tenant()
	if err := l.product.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
		return err
	}
	phase, _, _ := unstructured.NestedString(u.Object, "status", "phase")
	generation, _, _ := unstructured.NestedInt64(u.Object, "status", "observedGeneration")
	reportsReady := phase == string(terdutv1alpha1.PhaseReady) && isTrue(u, "Ready") && isTrue(u, "Synced")
	if !reportsReady || generation != u.GetGeneration() {
		return fmt.Errorf("phase %s, generation %d of %d: %v", phase, generation, u.GetGeneration(), conditionsOf(u))
	}
	return nil
}

// verifyState returns an error unless everything exists exactly once, matches the spec, and the
// current password works.
func (l *lifecycle) verifyState(ctx context.Context) error {
	version, database := strconv.Itoa(l.rotations+1), l.ns+"_"+tenantName
	want := &external{
		Databases: []string{database}, Roles: []string{database}, KVSecrets: []string{tenantName},
		Rows: []string{
			"database " + database + " created " + l.uid + " Delete ",
			"role " + database + " created " + l.uid + " Delete " + version,
		},
		Version: version, Versions: version, KVOwner: l.uid, ConnectionLimits: []string{strconv.Itoa(l.connectionLimit)}, Extensions: l.extensions,
	}
	return errors.Join(l.verifyServers(ctx, l.ns, want), l.verifyObjects(ctx, l.ns, 1), l.verifyPassword(ctx, database))
}

// verifyPassword returns an error unless the current password works and the previous one does not.
// It remembers the password for the next operations. The role has the name of the database.
func (l *lifecycle) verifyPassword(ctx context.Context, database string) error {
	data, err := l.secret(ctx, l.ns)
	if err != nil {
		return err
	}
	stored, err := l.password(ctx, l.ns)
	if err != nil {
		return err
	}
	errs := []error{l.login(ctx, database, database, stored)}
	if stored != string(data["password"]) {
		errs = append(errs, errors.New("the Secret does not have the password of the KV secret"))
	}
	if len(l.passwords) <= l.rotations {
		l.passwords = append(l.passwords, stored)
	}
	if l.passwords[l.rotations] != stored {
		errs = append(errs, errors.New("the password changed without a rotation"))
	}
	if l.rotations > 0 {
		previous := l.passwords[l.rotations-1]
		if stored == previous || l.login(ctx, database, database, previous) == nil {
			errs = append(errs, errors.New("the previous password still works after a rotation"))
		}
	}
	return errors.Join(errs...)
}
