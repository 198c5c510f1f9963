package child

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

const annotationBinding = "oncall.terdut.ryuvia.com/binding"

// A binding links an object to its item: the escalation policy, switch or integration on the
// server. It complements the external name, which is the item's id.
//
// With a binding and no external name, a create was interrupted. With an external name and no
// binding, a user has assigned an existing item to the object.
//
// Anyone who can update the object can change its binding and its external name. That is safe,
// because neither can refer to a Team of another namespace.
type binding struct {
	// Child is the uid of the object. A binding that was copied from another object is ignored.
	Child types.UID `json:"child"`
	// Team is the uid of the Team object that the item was created in.
	Team types.UID `json:"team"`
	// Incarnation is a random id of the team. It changes if the team is created again, for example
	// on a server that was reset. Then the external name can be the id of another item.
	Incarnation string `json:"incarnation"`
	// Name and Detail (the other properties) identify the item after an interrupted create.
	Name   string `json:"name,omitempty"`
	Detail string `json:"detail,omitempty"`
	// Sent and Stored are set only if the server has normalised the values, for example "Watchdog"
	// (Sent) to "watchdog" (Stored). They keep the provider from sending the same update for ever.
	Sent   []string `json:"sent,omitempty"`
	Stored []string `json:"stored,omitempty"`
}

// bindingOf returns the binding of an object, or nil.
func bindingOf(o client.Object) *binding {
	b := &binding{}
	if json.Unmarshal([]byte(o.GetAnnotations()[annotationBinding]), b) != nil || b.Child != o.GetUID() {
		return nil
	}
	return b
}

func mayHaveItem(o client.Object) bool { return bindingOf(o) != nil || meta.GetExternalName(o) != "" }

// teamRecreated reports whether the binding is from an earlier incarnation of the team. Then the
// external name can be the id of another item.
func (b *binding) teamRecreated(t *Team) bool { return b != nil && b.Incarnation != t.incarnation }

// upToDate reports whether the server has the wanted values, or has stored them in another form.
func (b *binding) upToDate(want, stored Item) bool {
	storedInOtherForm := b != nil && slices.Equal(b.Sent, want.Values) && slices.Equal(b.Stored, stored.Values)
	return storedInOtherForm || slices.Equal(want.Values, stored.Values)
}

// newBinding returns the binding to store before the item is created.
func newBinding(mg setup.Object, t *Team, want Item) *binding {
	return &binding{Child: mg.GetUID(), Team: t.Object.GetUID(), Incarnation: t.incarnation, Name: want.Name, Detail: want.Detail}
}

// updated returns the binding after the wanted values were sent to the server.
func (b *binding) updated(mg setup.Object, t *Team, want, stored Item) *binding {
	n := newBinding(mg, t, want)
	if b != nil {
		n.Detail = b.Detail // Keep the Detail of the create: it only serves to find the result of that.
	}
	if !slices.Equal(want.Values, stored.Values) {
		n.Sent, n.Stored = want.Values, stored.Values
	}
	return n
}

// saveBinding writes the annotations of a binding and an external name, and removes those that are
// empty. It returns a conflict if the object has changed, so that an outdated object from the cache
// does not replace newer annotations.
func saveBinding(ctx context.Context, kube client.Client, mg setup.Object, b *binding, externalName string) error {
	patched := mg.DeepCopyObject().(client.Object) // The response must not replace the caller's status.
	meta.RemoveAnnotations(patched, annotationBinding, meta.AnnotationKeyExternalName)
	if b != nil {
		encoded, _ := json.Marshal(b) // It has no type that can fail.
		meta.AddAnnotations(patched, map[string]string{annotationBinding: string(encoded)})
	}
	if externalName != "" {
		meta.SetExternalName(patched, externalName)
	}
	if err := kube.Patch(ctx, patched, client.MergeFromWithOptions(mg, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("cannot update annotations: %w", err)
	}
	mg.SetAnnotations(patched.GetAnnotations())
	mg.SetResourceVersion(patched.GetResourceVersion())
	return nil
}

func clearBinding(ctx context.Context, kube client.Client, mg setup.Object) error {
	return saveBinding(ctx, kube, mg, nil, "")
}
