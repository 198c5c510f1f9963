// Package access reconciles Policies, KubernetesAuthRoles and AppRoles.
//
// upjet compares the spec with OpenBao and writes the changes, through the Terraform provider in
// internal/terraform. This package adds ownership and condition reasons. It keeps no Terraform
// state: each reconcile reads the server.
package access

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/feature"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpresource "github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	upjetconfig "github.com/crossplane/upjet/v2/pkg/config"
	upjet "github.com/crossplane/upjet/v2/pkg/controller"
	"github.com/crossplane/upjet/v2/pkg/resource"
	upjetterraform "github.com/crossplane/upjet/v2/pkg/terraform"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/internal/terraform/config"
	terraform "github.com/ryuvia/provider-terdut/internal/terraform/openbao"
)

// Object is a managed resource that upjet generates.
type Object interface {
	setup.Object
	resource.Terraformed
}

// Setup returns the function that starts the controller of a kind, given an empty object and list.
func Setup[T Object](object T, list xpresource.ManagedList) func(ctrl.Manager, setup.Options) error {
	return func(mgr ctrl.Manager, o setup.Options) error { return setupKind(mgr, o, object, list) }
}

var provider = sync.OnceValues(func() (*upjetconfig.Provider, error) { return config.Provider(context.Background()) })

func setupKind[T Object](mgr ctrl.Manager, o setup.Options, object T, list xpresource.ManagedList) error {
	p, err := provider()
	if err != nil {
		return err
	}
	r := p.Resources[object.GetTerraformResourceType()]
	if r == nil {
		return fmt.Errorf("cannot find the configuration of resource %q", object.GetTerraformResourceType())
	}
	gvk := accessv1alpha1.CRDGroupVersion.WithKind(r.Kind)
	kube := mgr.GetClient()
	recorder := event.NewAPIRecorder(mgr.GetEventRecorderFor(managed.ControllerName(gvk.GroupKind().String())))
	newList := func() xpresource.ManagedList { return list.DeepCopyObject().(xpresource.ManagedList) } //nolint:forcetypeassert // A copy has the same type.
	k := setup.Kind[T]{
		GVK:       gvk,
		Object:    object,
		List:      list,
		Connector: NewConnector[T](o, r, kube, mgr.GetAPIReader(), recorder),
	}
	return setup.Managed(mgr, o, k,
		setup.WatchConfigs(kube, newList, map[string]client.Object{
			connect.KindProviderConfig:        &v1alpha1.ProviderConfig{},
			connect.KindClusterProviderConfig: &v1alpha1.ClusterProviderConfig{},
		}),
	)
}

type connector[T Object] struct {
	bao                       *connect.OpenBao
	kube                      client.Client
	owners                    *owner.Resolver
	controlPlane              string
	recorder                  event.Recorder
	resource                  *upjetconfig.Resource
	managementPoliciesEnabled bool
	log                       logging.Logger
}

// NewConnector returns the connector of a kind. The live reader must not use a cache, because it
// checks whether owners exist.
func NewConnector[T Object](o setup.Options, r *upjetconfig.Resource, kube client.Client, live client.Reader,
	e event.Recorder) managed.TypedExternalConnector[T] {
	return &connector[T]{
		bao:                       o.OpenBao,
		kube:                      kube,
		owners:                    owner.NewResolver(live),
		controlPlane:              o.ControlPlane,
		recorder:                  e,
		resource:                  r,
		managementPoliciesEnabled: o.Features == nil || o.Features.Enabled(feature.EnableBetaManagementPolicies),
		log:                       cmp.Or(o.Logger, logging.NewNopLogger()),
	}
}

func (c *connector[T]) Connect(ctx context.Context, mg T) (managed.TypedExternalClient[T], error) {
	cfg, bao, err := c.bao.Connect(ctx, mg)
	if err != nil {
		return nil, err
	}
	// ownedAPI stores a mark of ownership in the policy or role, and checks it before each change.
	api := &ownedAPI{
		API: bao, mark: ownership.Mark{ControlPlane: c.controlPlane, Holder: string(mg.GetUID())}, adoptions: cfg.Server.Adoptions,
		deleting: meta.WasDeleted(mg), observing: setup.OnlyObserves(mg),
	}
	// Only a write needs the owner in the mark. A deletion compares just the holder, which is the UID
	// of this managed resource, because the owning composite may be gone by then.
	if !api.deleting && !api.observing {
		id, err := c.owners.Of(ctx, mg, accessv1alpha1.CRDGroupVersion.WithKind(c.resource.Kind))
		if err != nil {
			return nil, err
		}
		api.mark.UID, api.mark.Namespace, api.mark.Name = string(id.UID), id.Namespace, id.Name
	}
	// Observe reports a changed external name in a condition, because a retry cannot help.
	var renameErr error
	if err := c.setExternalName(ctx, mg, api); connect.ReasonOf(err, "") == v1alpha1.ReasonExternalNameChanged {
		renameErr = err
	} else if err != nil {
		return nil, err
	}

	setupFn := func(context.Context, client.Client, xpresource.Managed) (upjetterraform.Setup, error) {
		return upjetterraform.Setup{FrameworkProvider: terraform.New(api)}, nil
	}
	// The new store has no state of earlier reconciles, so upjet reads the server.
	upjetClient, err := upjet.NewTerraformPluginFrameworkConnector(c.kube, setupFn, c.resource, upjet.NewOperationStore(c.log),
		upjet.WithTerraformPluginFrameworkLogger(c.log),
		upjet.WithTerraformPluginFrameworkManagementPolicies(c.managementPoliciesEnabled),
	).Connect(ctx, mg)
	if err != nil {
		return nil, err
	}
	return &external[T]{connector: c, upjet: upjetClient, api: api, renameErr: renameErr}, nil
}
