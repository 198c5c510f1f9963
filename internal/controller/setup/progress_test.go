package setup

import (
	"cmp"
	"context"
	"errors"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource/fake"
	gocmp "github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	kfake "sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// TestCreateWrites verifies what the runtime's reconciler writes until nothing changes any more:
// the annotation for a started create together with the finalizer, the annotation with its result,
// and the status.
func TestCreateWrites(t *testing.T) {
	const begin, end, report = "begin", "annotations", "status"
	observe := xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionUpdate}
	cases := map[string]struct {
		reason   string
		policies xpv2.ManagementPolicies
		create   []error
		lost     error // Result of the first attempts to patch annotations.
		passes   int   // Number of reconciles, 5 by default.
		want     []string
	}{
		"Created": {
			reason: "A successful create takes three writes.",
			create: []error{nil}, want: []string{begin, "create", end, report},
		},
		"Failed": {
			reason: "A failed create is reported at once.",
			create: []error{errBoom, nil}, want: []string{begin, "create", end, report, begin, "create", end, report},
		},
		"AnnotationNotWritten": {
			reason: "A failure to write the result of the create is reported, and so is the result of the next reconcile.",
			create: []error{nil}, lost: errBoom, want: []string{begin, "create", report, report},
		},
		"Conflict": {
			reason: "A reconcile that ends without a status update does not suppress the next one.",
			create: []error{nil}, lost: kerrors.NewConflict(schema.GroupResource{}, "orders", errBoom), passes: 2, want: []string{begin, "create", report},
		},
		"NoCreatePolicy": {
			reason:   "If the management policies forbid the create, the runtime adds the finalizer.",
			policies: observe, want: []string{begin, report},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var wrote []string
			exists, tries := false, 5
			mg := baoSecret(func(s *v1alpha1.BaoSecret) { s.Spec.ManagementPolicies = tc.policies })
			if tc.policies == nil {
				mg.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
			}
			kube := kfake.NewClientBuilder().WithScheme(scheme(t)).WithObjects(mg).WithStatusSubresource(mg).WithInterceptorFuncs(interceptor.Funcs{
				Update: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
					wrote = append(wrote, begin)
					return c.Update(ctx, o, opts...)
				},
				Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
					if tries--; tc.lost != nil && tries >= 0 {
						return tc.lost
					}
					wrote = append(wrote, end)
					return c.Patch(ctx, o, p, opts...)
				},
				SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
					wrote = append(wrote, report)
					return c.SubResource(sub).Patch(ctx, o, p, opts...)
				},
			}).Build()
			stored := func() *v1alpha1.BaoSecret {
				s := &v1alpha1.BaoSecret{}
				if err := kube.Get(t.Context(), client.ObjectKeyFromObject(mg), s); err != nil {
					t.Fatal(err)
				}
				return s
			}
			inner := &managed.TypedExternalClientFns[*v1alpha1.BaoSecret]{
				ObserveFn: func(_ context.Context, s *v1alpha1.BaoSecret) (managed.ExternalObservation, error) {
					ready := xpv2.Creating()
					if exists {
						ready = xpv2.Available()
					}
					Mark(s, ready)
					return managed.ExternalObservation{ResourceExists: exists, ResourceUpToDate: true}, nil
				},
				CreateFn: func(context.Context, *v1alpha1.BaoSecret) (managed.ExternalCreation, error) {
					if s := stored(); !meta.FinalizerExists(s, managed.FinalizerName) || meta.GetExternalCreatePending(s).IsZero() {
						t.Errorf("\n%s\nCreate(...) was called before the annotation and the finalizer were stored, finalizers are %v", tc.reason, s.Finalizers)
					}
					wrote = append(wrote, "create")
					err := tc.create[0]
					tc.create = tc.create[1:]
					exists = err == nil
					return managed.ExternalCreation{}, err
				},
				DisconnectFn: func(context.Context) error { return nil },
			}
			c := NewClient(kube)
			r := withProgress(managed.NewReconciler(&fake.Manager{Client: c, Scheme: scheme(t)},
				resource.ManagedKind(v1alpha1.BaoSecretGroupVersionKind),
				managed.WithTypedExternalConnector[*v1alpha1.BaoSecret](&connector[*v1alpha1.BaoSecret]{
					TypedExternalConnector: managed.TypedExternalConnectorFn[*v1alpha1.BaoSecret](
						func(context.Context, *v1alpha1.BaoSecret) (managed.TypedExternalClient[*v1alpha1.BaoSecret], error) {
							return inner, nil
						})}),
				managed.WithInitializers(), managed.WithDeterministicExternalName(true), managed.WithCreationGracePeriod(0), managed.WithManagementPolicies(),
				managed.WithCriticalAnnotationUpdater(&annotationPatcher{client: c}),
			))
			for range cmp.Or(tc.passes, 5) {
				if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(mg)}); err != nil {
					t.Fatal(err)
				}
			}
			if diff := gocmp.Diff(tc.want, wrote); diff != "" {
				t.Errorf("\n%s\nwrites: -want, +got:\n%s", tc.reason, diff)
			}
			if got := stored().GetCondition(xpv2.TypeReady); exists && got.Status != "True" {
				t.Errorf("\n%s\nwant Ready True in the end, got %q", tc.reason, got.Status)
			}
		})
	}
}

// TestRequeueAfterDelete verifies that an object is requeued at once after its external resource
// was deleted, and with the backoff of the runtime in all other cases.
func TestRequeueAfterDelete(t *testing.T) {
	backoff := reconcile.Result{Requeue: true} // The runtime's result after a Delete.
	type want struct {
		result reconcile.Result
		err    error
	}
	cases := map[string]struct {
		reason  string
		left    bool
		del     error
		observe error
		want    want
	}{
		"Deleted":     {reason: "The finalizer is removed at once.", want: want{result: reconcile.Result{RequeueAfter: requeueAfterDelete}}},
		"InUse":       {reason: "The external resource still exists.", left: true, want: want{result: backoff}},
		"Failed":      {reason: "The delete failed.", del: errBoom, want: want{err: errBoom}},
		"NotObserved": {reason: "It is unknown whether the external resource exists.", observe: errBoom, want: want{result: backoff}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			mg := baoSecret()
			e := &external[*v1alpha1.BaoSecret]{TypedExternalClient: &managed.TypedExternalClientFns[*v1alpha1.BaoSecret]{
				ObserveFn: func(_ context.Context, seen *v1alpha1.BaoSecret) (managed.ExternalObservation, error) {
					if seen == mg {
						t.Error("Observe(...) after a Delete must not change the conditions of the object")
					}
					return managed.ExternalObservation{ResourceExists: tc.left}, tc.observe
				},
				DeleteFn: func(context.Context, *v1alpha1.BaoSecret) (managed.ExternalDelete, error) {
					return managed.ExternalDelete{}, tc.del
				},
			}}
			r := withProgress(reconcile.Func(func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
				if _, err := e.Delete(ctx, mg); err != nil {
					return reconcile.Result{}, err
				}
				return backoff, nil
			}))
			got, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(mg)})
			if diff := gocmp.Diff(tc.want.result, got); diff != "" || !errors.Is(err, tc.want.err) {
				t.Errorf("\n%s\nerror %v, -want, +got:\n%s", tc.reason, err, diff)
			}
		})
	}
}

// TestRepeatedDeletion verifies that the event about a requested deletion is sent once, and again
// after a failure.
func TestRepeatedDeletion(t *testing.T) {
	requested := event.Normal("DeletedExternalResource", "Successfully requested deletion of external resource")
	cases := map[string]struct {
		conditions []xpv2.Condition
		event      event.Event
		want       bool
	}{
		"First":       {[]xpv2.Condition{xpv2.Available(), xpv2.ReconcileSuccess()}, requested, false},
		"Repeated":    {[]xpv2.Condition{xpv2.Deleting(), xpv2.ReconcileSuccess()}, requested, true},
		"AfterFailed": {[]xpv2.Condition{xpv2.Deleting(), xpv2.ReconcileError(errBoom)}, requested, false},
		"OtherEvent":  {[]xpv2.Condition{xpv2.Deleting(), xpv2.ReconcileSuccess()}, event.Normal("Other", ""), false},
	}
	for name, tc := range cases {
		mg := baoSecret()
		mg.SetConditions(tc.conditions...)
		if got := repeatedDeletion(mg, tc.event); got != tc.want {
			t.Errorf("%s: want the event to be dropped: %t, got %t", name, tc.want, got)
		}
	}
}
