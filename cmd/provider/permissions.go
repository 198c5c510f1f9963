package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// permissionsInterval is how often the provider checks for new permissions in a namespace.
const permissionsInterval = 30 * time.Second

// permissions splits namespaces into those in which the provider has its permissions and the
// others. The cache must not watch the others: it would never sync, and no controller would start.
func permissions(ctx context.Context, kube client.Writer, namespaces []string) (allowed, denied []string, err error) {
	for _, n := range namespaces {
		// All permissions in a namespace come from one role, so one of them is enough to check.
		r := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
			ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: n, Verb: "list", Resource: "secrets"},
		}}
		if err := kube.Create(ctx, r); err != nil {
			return nil, nil, fmt.Errorf("cannot check permissions in namespace %q: %w", n, err)
		}
		if r.Status.Allowed {
			allowed = append(allowed, n)
		} else {
			denied = append(denied, n)
		}
	}
	return allowed, denied, nil
}

// awaitPermissions returns an error when the provider gets permissions in one of the namespaces.
// The provider then exits, and watches the namespace after its restart.
func awaitPermissions(ctx context.Context, kube client.Writer, interval time.Duration, denied []string) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(interval):
		}
		// After an error, the next round checks again.
		if allowed, _, err := permissions(ctx, kube, denied); err == nil && len(allowed) > 0 {
			return fmt.Errorf("new permissions in namespaces %s: the provider must restart", strings.Join(allowed, ", "))
		}
	}
}
