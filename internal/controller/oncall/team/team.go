// Package team reconciles Teams: teams of on-call servers. Each team has its own service account,
// whose API key cannot access other teams.
//
// Each reconcile reads what the server has (gather) and compares it with the spec (decide). The
// result is a list of steps. After an interruption, the next reconcile decides again. The
// credential in the provider's namespace stores the name of the team before the create, and its id
// afterwards.
//
//	the credential has      the server has           steps
//	nothing                 no team with the name    create team and account
//	a name, without an id   a team with the name     take it over, create the account
//	an id                   this team                rename, rotate the key, set groups, if necessary
//	an id                   no such team             create team and account again
//	an id                   another team with it     none: Conflict
package team

import (
	"context"
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/consent"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Setup starts the controller of Teams.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	kube := mgr.GetClient()
	w := watches{kube: kube, store: o.Credentials, oncall: o.Oncall}
	return setup.Managed(mgr, o, Managed(mgr, o),
		setup.WatchConfigs(kube, func() resource.ManagedList { return &v1alpha1.TeamList{} }, map[string]client.Object{
			connect.KindProviderConfig:        &v1alpha1.ProviderConfig{},
			connect.KindClusterProviderConfig: &v1alpha1.ClusterProviderConfig{},
		}),
		setup.WatchSecrets(w.ofSecret),
		w.bootstraps,
		w.namespaces,
	)
}

type connector struct {
	report.Reporter

	oncall  *connect.Oncall
	store   *credential.Store
	kube    client.Client
	outages *setup.OutageTracker
	creates identity.Creates
}

// Managed returns how Teams are reconciled.
func Managed(mgr ctrl.Manager, o setup.Options) setup.Kind[*v1alpha1.Team] {
	c := &connector{
		Reporter: report.New(mgr, o, v1alpha1.TeamGroupVersionKind, v1alpha1.TypeTeamReady),
		oncall:   o.Oncall, store: o.Credentials, kube: mgr.GetClient(), outages: o.Outages,
	}
	return setup.Kind[*v1alpha1.Team]{GVK: v1alpha1.TeamGroupVersionKind, Object: &v1alpha1.Team{}, List: &v1alpha1.TeamList{}, Connector: c}
}

func (c *connector) Connect(ctx context.Context, mg *v1alpha1.Team) (managed.TypedExternalClient[*v1alpha1.Team], error) {
	cred, err := c.store.Team(ctx, mg)
	if err != nil {
		return nil, err
	}
	if cred == nil {
		cred = credential.New(credential.OwnerOf(v1alpha1.TeamKind, mg))
	}
	e := &external{connector: c, cred: cred}
	pc, err := c.oncall.ConfigOf(ctx, mg)
	if err == nil {
		denied, consentErr := consent.Denied(ctx, c.kube, pc, mg.GetNamespace())
		switch {
		case consentErr != nil:
			return nil, consentErr
		case denied != "" && !meta.WasDeleted(mg):
			// A Team that is not allowed any more can still delete what it has created.
			err = connect.WithReason(errors.New(denied), v1alpha1.ReasonRefNotPermitted)
		default:
			e.server, err = c.oncall.Server(ctx, pc)
		}
	}
	switch connect.ReasonOf(err, "") {
	case v1alpha1.ReasonServerNotFound, v1alpha1.ReasonConfigNotReady, v1alpha1.ReasonRefNotPermitted:
		e.configErr, err = err, nil // Observe reports it, and Delete may succeed without the config.
	}
	return e, err
}
