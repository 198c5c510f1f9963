package setup

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// TestOrphan verifies that an object is removed without its external resource only if its
// namespace is being deleted and the Secret of its provider config no longer exists.
func TestOrphan(t *testing.T) {
	missing := connect.WithReason(&connect.MissingSecretError{Secret: types.NamespacedName{Namespace: "shop", Name: "login"}}, connect.ReasonConfigNotReady)
	gone := func(s *v1alpha1.BaoSecret) { s.DeletionTimestamp = &deleted }
	cases := map[string]struct {
		reason      string
		terminating bool
		err         error
		mods        []func(*v1alpha1.BaoSecret)
		want        bool
	}{
		"Orphaned":       {"The Secret cannot be created again.", true, missing, []func(*v1alpha1.BaoSecret){gone}, true},
		"NamespaceStays": {"The Secret can be created again.", false, missing, []func(*v1alpha1.BaoSecret){gone}, false},
		"NotDeleted":     {"The object is not being deleted.", true, missing, nil, false},
		"OtherError":     {"The next attempt may succeed.", true, errBoom, []func(*v1alpha1.BaoSecret){gone}, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop", Finalizers: []string{"kubernetes"}}}
			if tc.terminating {
				ns.DeletionTimestamp = &deleted
			}
			rec := &recorder{}
			c := &connector[*v1alpha1.BaoSecret]{
				TypedExternalConnector: managed.TypedExternalConnectorFn[*v1alpha1.BaoSecret](
					func(context.Context, *v1alpha1.BaoSecret) (managed.TypedExternalClient[*v1alpha1.BaoSecret], error) {
						return nil, tc.err
					}),
				orphaner: &orphaner{
					live: fake.NewClientBuilder().WithScheme(scheme(t)).WithObjects(ns).Build(), kind: "BaoSecret", recorder: rec, log: logging.NewNopLogger(),
				},
			}
			mods := append(slices.Clone(tc.mods), func(s *v1alpha1.BaoSecret) {
				s.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: connect.KindProviderConfig, Name: "own"}
			})
			mg := baoSecret(mods...)
			e, err := c.Connect(t.Context(), mg)
			if !tc.want {
				if !errors.Is(err, tc.err) || len(rec.events) > 0 {
					t.Errorf("%s want error %v and no event, got %v and %v", tc.reason, tc.err, err, rec.events)
				}
				return
			}
			if err != nil {
				t.Fatalf("%s got error %v", tc.reason, err)
			}
			if o, err := e.Observe(t.Context(), mg); err != nil || o.ResourceExists {
				t.Errorf("%s the object keeps its finalizer: %v, %v", tc.reason, o, err)
			}
			if len(rec.events) != 1 || rec.events[0].Reason != reasonOrphaned || rec.events[0].Type != event.TypeWarning {
				t.Errorf("%s want a warning, got %v", tc.reason, rec.events)
			}
		})
	}
}

// TestOutageTracker verifies that the time limit starts with the first failure of a server, for all
// objects together, and again after the server has answered.
func TestOutageTracker(t *testing.T) {
	p := &OutageTracker{}
	for range 2 {
		if p.GracePeriodExpired("one") {
			t.Error("the limit was reached after two failures")
		}
	}
	ago := func(server string, first, last time.Duration) {
		now := time.Now()
		p.outages[server] = outage{firstFailure: now.Add(-first), lastFailure: now.Add(-last)}
	}
	ago("one", gracePeriod+time.Second, time.Second)
	if !p.GracePeriodExpired("one") {
		t.Error("the limit was not reached in time")
	}
	if p.GracePeriodExpired("two") {
		t.Error("the outage of one server counts for another")
	}
	p.Reset("one")
	if p.GracePeriodExpired("one") {
		t.Error("the limit was not reset by an answer")
	}
	ago("one", time.Hour, outageTTL+time.Second)
	if p.GracePeriodExpired("one") {
		t.Error("an outage that ended long ago counts")
	}
}
