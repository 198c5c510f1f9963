package team

import (
	"context"
	"slices"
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
// Create and Update both run the steps of that plan. All methods only return their errors:
// report.ErrorsAsConditions shows them in the status.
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
	if meta.WasDeleted(mg) { // Delete removes the credential last.
		return managed.ExternalObservation{ResourceExists: e.cred.Stored(), ResourceUpToDate: true}, nil
	}
	e.setStatus(mg)
	if e.configErr != nil { // This is not a failure: the Team waits for a change of the config.
		return managed.ExternalObservation{}, report.Blocked(connect.ReasonOf(e.configErr, v1alpha1.ReasonConfigNotReady), "%s", e.configErr)
	}
	if setup.OnlyObserves(mg) {
		return e.observeOnly(ctx, mg)
	}
	if err := e.gather(ctx, mg); err != nil {
		return managed.ExternalObservation{}, err
	}
	var err error
	if e.plan, err = decide(mg, e.cred, e.server, e.facts); err != nil {
		return managed.ExternalObservation{}, err
	}
	if slices.Contains(e.plan.steps, createTeam) { // The runtime calls Create next.
		e.MarkCreating(mg)
		return report.Absent, nil
	}
	if e.cred.TeamID != 0 {
		// Restore the external name from the credential, in case a user has changed it.
		if err := setup.SetExternalName(ctx, e.kube, mg, strconv.FormatInt(e.cred.TeamID, 10)); err != nil {
			return managed.ExternalObservation{}, err
		}
	}
	if len(e.plan.steps) > 0 { // The runtime calls Update next.
		return report.Outdated, nil
	}
	e.MarkAvailable(mg, v1alpha1.ReasonInSync, "")
	return report.UpToDate, nil
}

// observeOnly is Observe for a Team whose only management policy is Observe.
func (e *external) observeOnly(ctx context.Context, mg *v1alpha1.Team) (managed.ExternalObservation, error) {
	t, err := e.observedTeam(ctx, mg)
	if err != nil || t == nil {
		return managed.ExternalObservation{ResourceExists: false}, err
	}
	mg.Status.AtProvider.TeamID, mg.Status.AtProvider.ServerEndpoint = t.ID, e.server.Endpoint
	e.MarkAvailable(mg, v1alpha1.ReasonInSync, "")
	return report.UpToDate, nil
}

// observedTeam returns the team whose id is the external name, or nil. Without an external name, it
// searches for the name in the spec.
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

func (e *external) Create(ctx context.Context, mg *v1alpha1.Team) error {
	err := e.act(ctx, mg)
	if e.cred.TeamID != 0 { // The team exists, even if a later step has failed.
		meta.SetExternalName(mg, strconv.FormatInt(e.cred.TeamID, 10))
	}
	return err
}

func (e *external) Update(ctx context.Context, mg *v1alpha1.Team) error {
	if err := e.act(ctx, mg); err != nil {
		return err
	}
	if err := setup.SetExternalName(ctx, e.kube, mg, strconv.FormatInt(e.cred.TeamID, 10)); err != nil {
		return err
	}
	e.setStatus(mg)
	e.MarkAvailable(mg, v1alpha1.ReasonInSync, "")
	return nil
}

// setStatus copies the credential's ids to the status. The provider never reads them from there.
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

// trigger returns the value in the spec whose change requests a new API key.
func trigger(mg *v1alpha1.Team) string {
	return ptr.Deref(mg.Spec.ForProvider.KeyRotation, v1alpha1.KeyRotation{}).Trigger
}
