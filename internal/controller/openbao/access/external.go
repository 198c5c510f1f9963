package access

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// external wraps the external client of upjet for one reconcile. upjet calls OpenBao through api,
// which checks ownership. external adds the condition Ready, and gives errors a reason.
type external[T Object] struct {
	*connector[T]

	upjet managed.ExternalClient
	api   *ownedAPI
	// renameErr is the error if a user has changed the external name.
	renameErr error
}

func (e *external[T]) Observe(ctx context.Context, mg T) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		return e.observeDeleted(ctx, mg)
	}
	if e.renameErr != nil {
		return e.waitForUser(mg, e.renameErr), nil //nolint:nilerr // The condition reports it.
	}
	o, err := e.observeWithUpjet(ctx, mg)
	switch {
	case connect.ReasonOf(err, "") == v1alpha1.ReasonConflict:
		return e.waitForUser(mg, err), nil
	case err != nil:
		return o, err
	case !o.ResourceExists:
		setup.Mark(mg, xpv2.Creating())
		return managed.ExternalObservation{ResourceUpToDate: true}, nil
	}
	o.ResourceUpToDate = o.ResourceUpToDate && !e.api.markOutdated // An update also writes the mark of ownership.
	canUpdate := managed.NewManagementPoliciesResolver(e.managementPoliciesEnabled, mg.GetManagementPolicies()).ShouldUpdate()
	if o.ResourceUpToDate || !canUpdate { // Otherwise Update runs next, and sets Ready.
		setup.Mark(mg, xpv2.Available())
	}
	return o, nil
}

// waitForUser reports a problem that no retry can fix. The result makes the reconciler do nothing.
func (e *external[T]) waitForUser(mg T, err error) managed.ExternalObservation {
	setup.Report(mg, e.recorder, setup.NotReady(connect.ReasonOf(err, ""), err.Error()))
	return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}
}

// observeWithUpjet calls upjet and undoes its change of Ready, which lacks the observed generation.
func (e *external[T]) observeWithUpjet(ctx context.Context, mg T) (managed.ExternalObservation, error) {
	previous := mg.GetCondition(xpv2.TypeReady)
	o, err := e.upjet.Observe(ctx, mg)
	if wasSet := previous.Status != corev1.ConditionUnknown || previous.Reason != ""; wasSet {
		mg.SetConditions(previous)
	}
	o.ResourceLateInitialized = false // Values that the server chooses never go into the spec.
	return o, e.cause(err)
}

func (e *external[T]) Create(ctx context.Context, mg T) (managed.ExternalCreation, error) {
	c, err := e.upjet.Create(ctx, mg)
	return c, e.cause(err)
}

func (e *external[T]) Update(ctx context.Context, mg T) (managed.ExternalUpdate, error) {
	u, err := e.upjet.Update(ctx, mg)
	if err != nil {
		return u, e.cause(err)
	}
	setup.Mark(mg, xpv2.Available())
	return u, nil
}

func (e *external[T]) Delete(ctx context.Context, mg T) (managed.ExternalDelete, error) {
	d, err := e.upjet.Delete(ctx, mg)
	return d, e.cause(err)
}

// Disconnect does nothing, because the client is shared.
func (e *external[T]) Disconnect(context.Context) error { return nil }

func (e *external[T]) observeDeleted(ctx context.Context, mg T) (managed.ExternalObservation, error) {
	if meta.GetExternalName(mg) == "" {
		return managed.ExternalObservation{}, nil
	}
	o, err := e.observeWithUpjet(ctx, mg)
	deniedBeforeCreate := openbao.IsPermissionDenied(err) && neverCreated(mg)
	if openbao.IsMountNotFound(err) || openbao.IsInvalid(err) || deniedBeforeCreate {
		// The policy or role cannot exist, so there is nothing to delete.
		return managed.ExternalObservation{}, nil
	}
	return o, err
}

// neverCreated reports whether no create was started. The runtime records the start in an
// annotation.
func neverCreated(mg Object) bool {
	return mg.GetID() == "" &&
		meta.GetExternalCreatePending(mg).IsZero() && meta.GetExternalCreateSucceeded(mg).IsZero() && meta.GetExternalCreateFailed(mg).IsZero()
}

// cause replaces an error of upjet, which is only text, with the error of OpenBao that caused it.
func (e *external[T]) cause(err error) error {
	if err == nil || e.api.lastErr == nil {
		return err
	}
	return connect.WithReason(e.api.lastErr, baosecret.ReasonOf(e.api.lastErr))
}
