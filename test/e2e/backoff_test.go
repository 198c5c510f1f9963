package e2e

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// TestPermanentError verifies that the provider retries a permanent error at most once a minute.
// It takes longer than other tests, so it starts early.
func TestPermanentError(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	bao := observedBao(t, ns)
	path := "permanent/" + ns
	baoSecret := newBaoSecret(ns, "orders", path)
	baoSecret.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "observed"}
	baoSecret.Spec.ForProvider.Mount = ptr.To("nowhere")
	create(t, baoSecret)
	becomes(t, baoSecret, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcileError)

	// The back-off grows up to one minute. After 50 seconds without an attempt, it has almost
	// reached that.
	const quiet = 50 * time.Second
	seen, since := len(bao.about(path)), time.Now()
	eventually(t, "attempts to be a minute apart", func(context.Context) error {
		if n := len(bao.about(path)); n != seen {
			seen, since = n, time.Now()
		}
		if time.Since(since) < quiet {
			return errors.New("the last attempt was too recent")
		}
		return nil
	})
	if c := bao.about(path, append(writing, http.MethodGet)...); len(c) < 5 || len(c) > 20 {
		t.Errorf("%d calls, want one for each attempt", len(c))
	}
	edit(t, baoSecret, func(s *openbaov1alpha1.BaoSecret) { s.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionRetain })
}
