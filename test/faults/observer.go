package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/fieldpath"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// observedKinds are the kinds whose conditions are checked.
var observedKinds = []schema.GroupVersionKind{
	terdutv1alpha1.TenantGroupVersionKind, postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind,
}

// An observer watches a namespace and records violations of three rules: condition reasons are
// documented, the Secret of a Ready Tenant works, and no status contains a password.
type observer struct {
	*environment

	mu         sync.Mutex
	violations []string
	// statuses has each observed status as JSON. They are searched for passwords later, when the
	// caller of takeViolations knows the passwords.
	statuses map[string]bool
}

// observe checks a namespace until the context ends.
func (env *environment) observe(ctx context.Context, ns string) *observer {
	o := &observer{environment: env, statuses: map[string]bool{}}
	for _, gvk := range observedKinds {
		go o.watch(ctx, ns, gvk)
	}
	return o
}

// watch checks each change of the objects of a kind. The API server ends watches from time to time.
// The next watch then starts with all existing objects.
func (o *observer) watch(ctx context.Context, ns string, gvk schema.GroupVersionKind) {
	l := &unstructured.UnstructuredList{}
	l.SetGroupVersionKind(gvk)
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		events, err := o.watcher.Watch(ctx, l, client.InNamespace(ns))
		if err != nil {
			continue
		}
		for e := range events.ResultChan() {
			if u, ok := e.Object.(*unstructured.Unstructured); ok {
				o.check(ctx, u)
			}
		}
	}
}

// takeViolations returns and forgets the violations so far. A status with one of the passwords is a
// violation.
func (o *observer) takeViolations(passwords []string) []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	out := o.violations
	for s := range o.statuses {
		if slices.ContainsFunc(passwords, func(p string) bool { return strings.Contains(s, p) }) {
			out = append(out, "a status contains a password")
			break
		}
	}
	o.violations, o.statuses = nil, map[string]bool{}
	return out
}

func (o *observer) violate(format string, args ...any) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if v := fmt.Sprintf(format, args...); !slices.Contains(o.violations, v) {
		o.violations = append(o.violations, v)
	}
}

func (o *observer) check(ctx context.Context, u *unstructured.Unstructured) {
	if status, err := json.Marshal(u.Object["status"]); err == nil {
		o.mu.Lock()
		o.statuses[string(status)] = true
		o.mu.Unlock()
	}
	for _, c := range conditionsOf(u) {
		// SecretProjected repeats the reasons of External Secrets.
		if c.Status != metav1.ConditionTrue && c.Type != terdutv1alpha1.TypeSecretProjected && !documented(c.Reason) {
			o.violate("%s has %s=%s with an undocumented reason %s: %s", u.GetKind(), c.Type, c.Status, c.Reason, c.Message)
		}
	}
	if u.GetKind() == terdutv1alpha1.TenantGroupVersionKind.Kind {
		o.checkReady(ctx, u)
	}
}

// checkReady verifies that the Secret of a Ready Tenant works. A failed login is not a violation if
// the Tenant has changed in the meantime, because the Tenant may no longer be Ready.
func (o *observer) checkReady(ctx context.Context, tenant *unstructured.Unstructured) {
	if tenant.GetDeletionTimestamp() != nil || !isTrue(tenant, "Ready") {
		return
	}
	const tries = 3
	var loginErr error
	for range tries {
		loginErr = o.loginWithSecret(ctx, tenant.GetNamespace())
		if loginErr == nil {
			return
		}
		latest := tenant.DeepCopy()
		if err := o.product.Client.Get(ctx, client.ObjectKeyFromObject(tenant), latest); err != nil || latest.GetResourceVersion() != tenant.GetResourceVersion() {
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
	o.violate("the Tenant is Ready, but its Secret does not work: %v", loginErr)
}

func (o *observer) loginWithSecret(ctx context.Context, ns string) error {
	data, err := o.secret(ctx, ns)
	if err != nil {
		return err
	}
	return o.login(ctx, string(data["dbname"]), string(data["username"]), string(data["password"]))
}

func isTrue(u *unstructured.Unstructured, condition string) bool {
	return meta.IsStatusConditionTrue(conditionsOf(u), condition)
}

func conditionsOf(u *unstructured.Unstructured) []metav1.Condition {
	var conditions []metav1.Condition
	_ = fieldpath.Pave(u.Object).GetValueInto("status.conditions", &conditions) // A new object has none.
	return conditions
}

// documented reports whether the catalogue has a reason.
func documented(reason string) bool {
	return slices.ContainsFunc(reasons.Tables, func(t *reasons.Table) bool {
		return slices.ContainsFunc(t.Entries, func(e reasons.Entry) bool { return slices.Contains(e.Names, reason) })
	})
}
