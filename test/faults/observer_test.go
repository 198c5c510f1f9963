package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/fieldpath"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/reasons"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

// observe verifies three rules for each change in the namespace, until the test ends: condition
// reasons are documented, the Secret of a Ready Tenant works, and no status contains a password.
func (l *lifecycle) observe() {
	c, err := client.NewWithWatch(p.Config(), client.Options{Mapper: p.Client.RESTMapper()})
	must(l.t, err)
	var watches sync.WaitGroup
	for _, gvk := range []schema.GroupVersionKind{
		terdutv1alpha1.TenantGroupVersionKind, postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind,
	} {
		watches.Go(func() { l.watch(l.t.Context(), c, gvk) })
	}
	l.t.Cleanup(watches.Wait)
}

// watch checks each change of the objects of a kind. The API server ends watches from time to time.
// The next watch then starts with all existing objects.
func (l *lifecycle) watch(ctx context.Context, c client.WithWatch, gvk schema.GroupVersionKind) {
	var statuses strings.Builder
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(gvk)
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		events, err := c.Watch(ctx, list, client.InNamespace(l.ns))
		if err != nil {
			continue
		}
		for e := range events.ResultChan() {
			if u, ok := e.Object.(*unstructured.Unstructured); ok {
				fmt.Fprintln(&statuses, u.Object["status"])
				l.checkReasons(u)
				l.checkReady(ctx, u)
			}
		}
	}
	if statuses.Len() == 0 {
		l.t.Errorf("%s: no %s was observed", l.ns, gvk.Kind)
	}
	// The test has ended, so all passwords are known.
	if slices.ContainsFunc(l.passwords, func(password string) bool { return strings.Contains(statuses.String(), password) }) {
		l.t.Errorf("%s: the status of a %s contained a password", l.ns, gvk.Kind)
	}
}

// checkReasons verifies that the catalogue has the reason of each condition that is not True.
func (l *lifecycle) checkReasons(u *unstructured.Unstructured) {
	for _, c := range conditionsOf(u) {
		documented := slices.ContainsFunc(reasons.Tables, func(t *reasons.Table) bool {
			return slices.ContainsFunc(t.Entries, func(e reasons.Entry) bool { return slices.Contains(e.Names, c.Reason) })
		})
		// SecretProjected repeats the reasons of External Secrets.
		if c.Status != metav1.ConditionTrue && c.Type != terdutv1alpha1.TypeSecretProjected && !documented {
			l.t.Errorf("%s: %s has %s=%s with an undocumented reason %s: %s", l.ns, u.GetKind(), c.Type, c.Status, c.Reason, c.Message)
		}
	}
}

// checkReady verifies that the Secret of a Ready Tenant works. A login can fail if the Tenant has
// changed in the meantime, because the Tenant may no longer be Ready.
func (l *lifecycle) checkReady(ctx context.Context, u *unstructured.Unstructured) {
	if u.GroupVersionKind() != terdutv1alpha1.TenantGroupVersionKind || u.GetDeletionTimestamp() != nil || !isReady(u) {
		return
	}
	const tries = 3
	var loginErr error
	for range tries {
		loginErr = loginWithSecret(ctx, l.ns)
		if loginErr == nil {
			return
		}
		latest := u.DeepCopy()
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), latest); err != nil || latest.GetResourceVersion() != u.GetResourceVersion() {
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
	l.t.Errorf("%s: the Tenant is Ready, but its Secret does not work: %v", l.ns, loginErr)
}

func isReady(u *unstructured.Unstructured) bool {
	return onplane.Condition(u, "Ready").Status == corev1.ConditionTrue
}

func conditionsOf(u *unstructured.Unstructured) []metav1.Condition {
	var conditions []metav1.Condition
	_ = fieldpath.Pave(u.Object).GetValueInto("status.conditions", &conditions) // A new object has none.
	return conditions
}

// secretOf returns the data of the Tenant's Secret. It must not be printed.
func secretOf(ctx context.Context, ns string) (map[string][]byte, error) {
	s := &corev1.Secret{}
	err := p.Client.Get(ctx, client.ObjectKey{Namespace: ns, Name: tenantName + "-db"}, s)
	return s.Data, err
}

func loginWithSecret(ctx context.Context, ns string) error {
	data, err := secretOf(ctx, ns)
	if err != nil {
		return err
	}
	return login(ctx, string(data["dbname"]), string(data["username"]), string(data["password"]))
}

// login logs in to the PostgreSQL server.
func login(ctx context.Context, database, user, password string) error {
	cfg, err := pgx.ParseConfig(p.Postgres.ConnString(database))
	if err != nil {
		return errors.New("cannot parse connection string")
	}
	cfg.User, cfg.Password = user, password
	c, err := pgx.ConnectConfig(ctx, cfg)
	if err != nil {
		code := "" // The error itself may quote the password.
		if e, ok := errors.AsType[*pgconn.PgError](err); ok {
			code = e.Code
		}
		return fmt.Errorf("cannot log in to PostgreSQL as %q: SQLSTATE %q", user, code)
	}
	return c.Close(ctx)
}
