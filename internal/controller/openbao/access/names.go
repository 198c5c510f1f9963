package access

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	terraform "github.com/ryuvia/provider-terdut/internal/terraform/openbao"
)

// setExternalName sets a missing external name, which is the name of the policy or role, and refuses
// a changed one.
//
// Users can edit the external name at any time. If the policy or role with the previous name still
// exists, it would be orphaned and would still grant access. So the change is an error until it is
// reverted, and a deletion always uses the previous name.
func (c *connector[T]) setExternalName(ctx context.Context, mg T, api *ownedAPI) error {
	name := meta.GetExternalName(mg)
	previous, err := orphanedName(ctx, mg, api)
	if err != nil {
		return connect.WithReason(err, baosecret.ReasonOf(err))
	}
	if previous == "" {
		if name != "" {
			return nil
		}
		// A namespace has no dots, so the default is unique.
		return setup.SetExternalName(ctx, c.kube, mg, "terdut."+mg.GetNamespace()+"."+mg.GetName())
	}
	if meta.WasDeleted(mg) {
		meta.SetExternalName(mg, previous)
		return nil
	}
	if name == "" { // The annotation was removed: restore it.
		return setup.SetExternalName(ctx, c.kube, mg, previous)
	}
	err = fmt.Errorf("the external name cannot be changed from %q to %q: revert the annotation %s, or create another object", previous, name,
		meta.AnnotationKeyExternalName)
	return connect.WithReason(err, v1alpha1.ReasonExternalNameChanged)
}

// orphanedName returns the name of the policy or role that the current external name would orphan, or
// "". That is the one in the status, if it has another name, exists, and has this managed resource's
// mark of ownership.
func orphanedName(ctx context.Context, mg Object, api *ownedAPI) (string, error) {
	previous := openbao.ObjectWithID(terraform.KindOf(mg.GetTerraformResourceType()), mg.GetID())
	if previous.Name == "" || previous.Name == meta.GetExternalName(mg) || setup.OnlyObserves(mg) {
		return "", nil
	}
	settings, err := api.API.ReadObject(ctx, previous)
	if openbao.IsNotFound(err) || openbao.IsMountNotFound(err) {
		return "", nil
	}
	if err != nil || !api.mark.SameHolder(removeMark(previous.Kind, settings)) {
		return "", err
	}
	return previous.Name, nil
}
