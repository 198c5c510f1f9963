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

// setExternalName sets the external name if it is missing.
//
// Users can edit the external name at any time. If the policy or role with the previous name still
// exists, it would be orphaned and would still grant access. So the change is an error until it is
// reverted, and a deletion always uses the previous name.
func (c *connector[T]) setExternalName(ctx context.Context, mg T, api *ownedAPI) error {
	name := meta.GetExternalName(mg)
	previous, err := previousName(ctx, mg, api)
	wouldOrphan := previous != ""
	switch {
	case err != nil:
		return connect.WithReason(err, baosecret.ReasonOf(err))
	case !wouldOrphan && name == "":
		// A namespace has no dots, so the default is unique.
		return setup.SetExternalName(ctx, c.kube, mg, "terdut."+mg.GetNamespace()+"."+mg.GetName())
	case !wouldOrphan:
		return nil
	case meta.WasDeleted(mg):
		meta.SetExternalName(mg, previous)
		return nil
	case name == "":
		return setup.SetExternalName(ctx, c.kube, mg, previous)
	}
	err = fmt.Errorf("the external name cannot be changed from %q to %q: revert the annotation %s, or create another object", previous, name,
		meta.AnnotationKeyExternalName)
	return connect.WithReason(err, v1alpha1.ReasonExternalNameChanged)
}

// previousName returns the name in the status if it differs from the external name, and the policy
// or role with that name still exists and belongs to the object.
func previousName(ctx context.Context, mg Object, api *ownedAPI) (string, error) {
	object := openbao.ObjectWithID(terraform.KindOf(mg.GetTerraformResourceType()), mg.GetID())
	name := object.Name
	if name == "" || name == meta.GetExternalName(mg) || setup.OnlyObserves(mg) {
		return "", nil
	}
	// Nothing is deleted here: modeDelete only hides the objects of other managed resources.
	held := &ownedAPI{API: api.API, mark: api.mark, mode: modeDelete}
	_, err := held.ReadObject(ctx, object)
	if openbao.IsNotFound(err) || openbao.IsMountNotFound(err) {
		return "", nil
	}
	return name, err
}
