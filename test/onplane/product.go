package onplane

import (
	"context"
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource/unstructured/composed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// Timeout limits each wait of a test.
var Timeout = flag.Duration("wait", 5*time.Minute, "Timeout for each condition that a test waits for.")

// A Product is the running product, with helpers that end a test if they fail.
type Product struct{ *product.Product }

// Eventually polls a check until it succeeds.
func (p Product) Eventually(tb testing.TB, what string, check func(context.Context) error) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), *Timeout)
	defer cancel()
	if err := p.WaitFor(ctx, what, check); err != nil {
		tb.Fatal(err)
	}
}

// Applyf formats YAML documents and applies them as the administrator.
func (p Product) Applyf(tb testing.TB, format string, args ...any) {
	tb.Helper()
	if err := p.Apply(tb.Context(), fmt.Appendf(nil, format, args...)); err != nil {
		tb.Fatal(err)
	}
}

// NewNamespace creates a namespace, and deletes it when the test ends.
func (p Product) NewNamespace(tb testing.TB) string {
	tb.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	if err := p.Client.Create(tb.Context(), ns); err != nil {
		tb.Fatalf("cannot create namespace: %v", err)
	}
	tb.Cleanup(func() {
		if err := p.Client.Delete(context.WithoutCancel(tb.Context()), ns); err != nil {
			tb.Errorf("cannot delete namespace: %v", err)
		}
	})
	return ns.Name
}

// Object returns an object that has only a kind and a name.
func Object(gvk schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(gvk)
	u.SetNamespace(namespace)
	u.SetName(name)
	return u
}

// Condition returns a condition of an object. A missing condition has no reason, and its status is
// Unknown or empty.
func Condition(u *unstructured.Unstructured, conditionType string) xpv2.Condition {
	return (&composed.Unstructured{Unstructured: *u}).GetCondition(xpv2.ConditionType(conditionType))
}
