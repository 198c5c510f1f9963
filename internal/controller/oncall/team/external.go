package team

import (
	"context"
	"strconv"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"k8s.io/utils/ptr"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// external reconciles one Team once. Observe reads the facts from the server and decides on a plan.
// Create and Update both run the steps of that plan.
type external struct {
	*connector

	// cred is the Secret with the team's id and API key. It may not be stored yet.
	cred   *credential.Credential
	server *connect.Server
	// configErr is set if the provider config cannot be used. Then server can be nil.
	configErr error

	facts facts
	plan  plan
}

func (e *external) Observe(ctx context.Context, mg *v1alpha1.Team) (managed.ExternalObservation, error) {
	if meta.WasDeleted(mg) {
		return managed.ExternalObservation{ResourceExists: e.cred.Stored(), ResourceUpToDate: true}, nil
	}
	e.setStatus(mg)
	if e.configErr != nil {
		return e.Stop(mg, connect.ReasonOf(e.configErr, v1alpha1.ReasonConfigNotReady), e.configErr.Error()), nil //nolint:nilerr // The condition reports it.
	}
	if setup.OnlyObserves(mg) {
		return e.observeOnly(ctx, mg)
	}
	if err := e.gather(ctx, mg); err != nil {
		return e.Problem(mg, err)
	}
	var err error
	if e.plan, err = decide(mg, e.cred, e.server, e.facts); err != nil {
		return e.Problem(mg, err)
	}
	if e.plan.team == nil {
		e.Creating(mg)
		return report.Absent, nil
	}
	if e.cred.TeamID != 0 {
		// Restore the external name from the credential, in case a user has changed it.
		if err := setup.SetExternalName(ctx, e.kube, mg, strconv.FormatInt(e.cred.TeamID, 10)); err != nil {
			return managed.ExternalObservation{}, err
		}
	}
	if len(e.plan.steps) > 0 {
		return report.Outdated, nil
	}
	e.Available(mg, v1alpha1.ReasonInSync, "")
	return report.UpToDate, nil
}

// observeOnly reports the team whose id is the external name. Without an external name, it reports
// the team with the name in the spec.
func (e *external) observeOnly(ctx context.Context, mg *v1alpha1.Team) (managed.ExternalObservation, error) {
	t, err := e.observedTeam(ctx, mg)
	if err != nil {
		return e.Problem(mg, err)
	}
	if t == nil {
		return managed.ExternalObservation{}, nil
	}
	mg.Status.AtProvider.TeamID, mg.Status.AtProvider.ServerEndpoint = t.ID, e.server.Endpoint
	e.Available(mg, v1alpha1.ReasonInSync, "")
	return report.UpToDate, nil
}

func (e *external) observedTeam(ctx context.Context, mg *v1alpha1.Team) (*terdut.Team, error) {
	id, err := identity.ExternalID(mg)
	if err != nil {
		return nil, err
	}
	if id == 0 {
		return e.server.Client.FindTeam(ctx, nameOf(mg))
	}
	t, err := e.server.Client.Team(ctx, id)
	return t, terdut.IgnoreNotFound(err)
}

func (e *external) Create(ctx context.Context, mg *v1alpha1.Team) (managed.ExternalCreation, error) {
	err := e.act(ctx, mg)
	if e.cred.TeamID != 0 {
		meta.SetExternalName(mg, strconv.FormatInt(e.cred.TeamID, 10))
	}
	return managed.ExternalCreation{}, e.Fail(mg, err)
}

func (e *external) Update(ctx context.Context, mg *v1alpha1.Team) (managed.ExternalUpdate, error) {
	if err := e.act(ctx, mg); err != nil {
		return managed.ExternalUpdate{}, e.Fail(mg, err)
	}
	if err := setup.SetExternalName(ctx, e.kube, mg, strconv.FormatInt(e.cred.TeamID, 10)); err != nil {
		return managed.ExternalUpdate{}, err
	}
	e.setStatus(mg)
	e.Available(mg, v1alpha1.ReasonInSync, "")
	return managed.ExternalUpdate{}, nil
}

// Disconnect does nothing, because clients are shared.
func (e *external) Disconnect(context.Context) error { return nil }

// setStatus writes the credential to the status. The provider never reads it from there.
func (e *external) setStatus(mg *v1alpha1.Team) {
	c := e.cred
	mg.Status.AtProvider = v1alpha1.TeamObservation{}
	if c.Stored() {
		mg.Status.AtProvider = v1alpha1.TeamObservation{
			TeamID: c.TeamID, ServerEndpoint: c.Endpoint, ServiceAccountID: c.ServiceAccountID, KeyID: c.KeyID, KeyRotationTrigger: c.Trigger,
			CredentialsSecretRef: &v1alpha1.CredentialReference{Name: c.SecretName()},
		}
	}
}

// nameOf returns the name for the team on the server.
func nameOf(mg *v1alpha1.Team) string {
	return ptr.Deref(mg.Spec.ForProvider.DisplayName, mg.GetName())
}

func trigger(mg *v1alpha1.Team) string {
	return ptr.Deref(mg.Spec.ForProvider.KeyRotation, v1alpha1.KeyRotation{}).Trigger
}
