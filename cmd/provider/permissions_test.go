package main

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// TestPermissions verifies that the provider watches only namespaces in which it has permissions,
// and that it restarts when it gets permissions in another one.
func TestPermissions(t *testing.T) {
	// asked counts the requests for the namespace "gone". The second fails, and the fourth is
	// allowed.
	asked := 0
	kube := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			r := o.(*authorizationv1.SelfSubjectAccessReview)
			a := r.Spec.ResourceAttributes
			if a.Namespace == "gone" {
				asked++
			}
			if a.Namespace == "gone" && asked == 2 {
				return errors.New("the API server does not answer")
			}
			r.Status.Allowed = a.Verb == "list" && a.Resource == "secrets" && (a.Namespace == "shop" || asked > 3)
			return nil
		},
	}).Build()
	with, without, err := permissions(t.Context(), kube, []string{"gone", "shop"})
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff([][]string{{"shop"}, {"gone"}}, [][]string{with, without}); d != "" {
		t.Errorf("namespaces with and without permissions: -want, +got:\n%s", d)
	}
	if err := awaitPermissions(t.Context(), kube, time.Millisecond, without); err == nil ||
		!strings.Contains(err.Error(), "permissions in namespaces gone") || asked != 4 {
		t.Errorf("awaitPermissions(...): got %v after %d requests", err, asked)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := awaitPermissions(ctx, kube, time.Hour, without); err != nil {
		t.Errorf("awaitPermissions(...) with a cancelled context: want no error, got %v", err)
	}
	asked = 1
	if _, _, err := permissions(t.Context(), kube, []string{"gone"}); err == nil || !strings.Contains(err.Error(), `namespace "gone"`) {
		t.Errorf("permissions(...) without an answer: want an error with the namespace, got %v", err)
	}
}
