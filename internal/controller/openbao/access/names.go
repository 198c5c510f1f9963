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
	previous, renamed, err := previousName(ctx, mg, api)
	switch {
	case err != nil:
		return connect.WithReason(err, baosecret.ReasonOf(err))
	case !renamed && name == "":
		// A namespace has no dots, so the default is unique.
		return setup.SetExternalName(ctx, c.kube, mg, "terdut."+mg.GetNamespace()+"."+mg.GetName())
	case !renamed:
		return nil
	case meta.WasDeleted(mg):
		meta.SetExternalName(mg, previous)
		return nil
	case name == "": // The annotation was removed: restore it.
		return setup.SetExternalName(ctx, c.kube, mg, previous)
	}
	err = fmt.Errorf("the external name cannot be changed from %q to %q: revert the annotation %s, or create another object", previous, name,
		meta.AnnotationKeyExternalName)
	return connect.WithReason(err, v1alpha1.ReasonExternalNameChanged)
}

// previousName returns the name in the status if the external name was changed or removed since. It
// counts as renamed only while that policy or role exists and belongs to this managed resource.
func previousName(ctx context.Context, mg Object, api *ownedAPI) (name string, renamed bool, err error) {
	previous := openbao.ObjectWithID(terraform.KindOf(mg.GetTerraformResourceType()), mg.GetID())
	if previous.Name == "" || previous.Name == meta.GetExternalName(mg) || setup.OnlyObserves(mg) {
		return "", false, nil
	}
	settings, err := api.API.ReadObject(ctx, previous) // The inner API keeps the mark of ownership.
	if openbao.IsNotFound(err) || openbao.IsMountNotFound(err) {
		return "", false, nil
	}
	if err != nil {
		return "", false, err
	}
	return previous.Name, api.mark.SameHolder(removeMark(previous.Kind, settings)), nil
}
