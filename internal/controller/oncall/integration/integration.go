// Package integration reconciles Integrations. An integration receives alerts for a team at a
// webhook URL, which the server shows once.
//
// The provider reserves a Secret before it creates the integration, and then writes the webhook to
// it. The webhook can be missing for two reasons:
//
//   - The create was interrupted. No user has the webhook, so the provider replaces the integration.
//   - A user has deleted the Secret or its content. Alerts may still arrive at the webhook, so the
//     provider keeps the integration and reports WebhookSecretLost.
package integration

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/child"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

const reasonReplaced event.Reason = "WebhookReplaced"

// Kind describes Integrations.
var Kind = child.Kind[*v1alpha1.Integration]{
	GVK:       v1alpha1.IntegrationGroupVersionKind,
	Object:    &v1alpha1.Integration{},
	NewList:   func() resource.ManagedList { return &v1alpha1.IntegrationList{} },
	Condition: v1alpha1.TypeIntegrationReady,
	Noun:      "integration",
	Items: func(c *child.Connector[*v1alpha1.Integration], t *child.Team, mg *v1alpha1.Integration) child.Items {
		return &integrations{Reporter: c.Reporter, kube: c.Kube, team: t, mg: mg}
	},
}

// Setup starts the controller of Integrations.
func Setup(mgr ctrl.Manager, o setup.Options) error {
	writersOfSecret := setup.Referrers(mgr.GetClient(), &v1alpha1.IntegrationList{}, index.BySecret)
	return child.Setup(mgr, o, Kind, setup.WatchSecrets(writersOfSecret))
}

// integrations implements child.Items for one reconcile. The controller calls Want, Check, Prepare
// and Create in this order.
type integrations struct {
	report.Reporter

	kube client.Client
	team *child.Team
	mg   *v1alpha1.Integration
	// secret is the Secret for the webhook. Want reads it.
	secret *secret
	// replaced is the old integration if the kind has changed. Check sets it, and Create reports it.
	replaced *child.Item
}

func (n *integrations) List(ctx context.Context) ([]child.Item, error) {
	all, err := n.team.Client.Integrations(ctx, n.team.ID)
	items := make([]child.Item, len(all))
	for i, v := range all {
		items[i] = item(v)
	}
	return items, err
}

// Want returns the integration that the spec describes. It also reads n.secret.
func (n *integrations) Want(ctx context.Context) (i child.Item, err error) {
	n.secret, err = n.readSecret(ctx)
	return item(terdut.Integration{Name: n.name(), Kind: n.mg.Spec.ForProvider.Kind}), err
}

func (n *integrations) name() string {
	return ptr.Deref(n.mg.Spec.ForProvider.Name, n.mg.Name)
}

// Check reports whether own, the object's integration on the server (or nil), must be replaced.
func (n *integrations) Check(own *child.Item) (replace bool, err error) {
	switch {
	case own != nil && meta.GetExternalName(n.mg) != "":
		return n.checkExisting(own)
	case n.secret.ownedByOther: // A new webhook could not be stored.
		return false, n.secretConflict()
	case own == nil:
		return false, nil
	}
	// The integration exists, but its id is not in the external name, so the create was interrupted.
	// Keep the integration only if its webhook reached the Secret.
	return !n.secret.writtenFor(own.ID), nil
}

// checkExisting is Check for an integration whose id is in the external name.
func (n *integrations) checkExisting(own *child.Item) (replace bool, err error) {
	if n.secret.lostWebhook(own.ID) {
		return false, report.Blocked(v1alpha1.ReasonWebhookSecretLost,
			"Secret %q or its content was deleted, and the server does not show the webhook again: delete this object and create it again",
			n.mg.SecretName())
	}
	if kindOnServer := own.Detail; kindOnServer != n.mg.Spec.ForProvider.Kind {
		n.replaced = own
		return true, nil
	}
	// The webhook is not lost, so a Secret without URL and key was not written for this integration.
	// For example, a create was interrupted before it stored the webhook, and a user then set the external name.
	neverStored := !n.secret.complete
	return neverStored, nil
}

func (n *integrations) Create(ctx context.Context) (child.Item, error) {
	v, err := n.team.Client.CreateIntegration(ctx, n.team.ID, n.mg.Spec.ForProvider.Kind, n.name())
	if err != nil {
		return child.Item{}, err
	}
	if n.replaced != nil {
		n.Warning(n.mg, reasonReplaced,
			"integration %d had the kind %q and was replaced: its webhook does not work any more, and the Secret has the new one", n.replaced.ID, n.replaced.Detail)
	}
	return item(v.Integration), n.writeWebhook(ctx, v)
}

func (n *integrations) Update(ctx context.Context, id int64) error {
	return n.team.Client.RenameIntegration(ctx, n.team.ID, id, n.name())
}

func (n *integrations) Delete(ctx context.Context, id int64) error {
	return n.team.Client.DeleteIntegration(ctx, n.team.ID, id)
}

func (n *integrations) Observed(i child.Item) {
	n.mg.Status.AtProvider = v1alpha1.IntegrationObservation{IntegrationID: i.ID, TeamID: n.team.ID, Kind: i.Detail, Name: i.Name}
	if !setup.OnlyObserves(n.mg) {
		n.mg.Status.AtProvider.SecretRef = &commonv1alpha1.LocalSecretReference{Name: n.mg.SecretName()}
	}
}

func item(i terdut.Integration) child.Item {
	return child.Item{ID: i.ID, Name: i.Name, Detail: i.Kind, Values: []string{i.Name}}
}
