// Package delivery composes the resources that bring generated values into a Kubernetes Secret: a
// BaoSecret writes them to a KV secret in OpenBao, and an ExternalSecret reads them through a
// SecretStore.
package delivery

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// Composition resource names. Crossplane finds existing composed resources by them.
const (
	ResourceCredential     = "credential"
	ResourceExternalSecret = "external-secret"
)

type baoSecretSpec = composite.ManagedSpec[openbaov1alpha1.BaoSecretParameters]

// A Delivery is a KV secret and its copy in a Secret.
type Delivery struct {
	BaoSecret      *composite.Composed[baoSecretSpec, openbaov1alpha1.BaoSecretStatus]
	ExternalSecret *composite.Composed[Spec, Status]

	// Config is the name of the ClusterProviderConfig for the OpenBao server.
	Config string
	// Path of the KV secret below the mount. It must not come from a composed resource, which other
	// users may be able to change.
	Path string
	// Secret is the name of the Secret.
	Secret string
	// ConflictAdvice tells the user what to do if the Secret belongs to another object.
	ConflictAdvice string

	// store is the desired store of the ExternalSecret.
	store v1alpha1.SecretStoreReference
}

// Get returns a delivery with its composed resources. The suffix of their composition resource
// names distinguishes the deliveries of one composite resource.
func Get(b *composite.Builder, suffix string) *Delivery {
	return &Delivery{
		BaoSecret:      composite.Get[baoSecretSpec, openbaov1alpha1.BaoSecretStatus](b, ResourceCredential+suffix, openbaov1alpha1.BaoSecretGroupVersionKind),
		ExternalSecret: composite.Get[Spec, Status](b, ResourceExternalSecret+suffix, schema.FromAPIVersionAndKind(APIVersion, "ExternalSecret")),
	}
}

// KV returns the observed state of the KV secret.
func (d *Delivery) KV() openbaov1alpha1.BaoSecretObservation { return d.BaoSecret.Status.AtProvider }

// ComposeBaoSecret composes the BaoSecret. Users can add other keys than the owned ones.
func (d *Delivery) ComposeBaoSecret(p openbaov1alpha1.BaoSecretParameters, ownedKeys []string) {
	// The check whether the BaoSecret is up to date ignores what the function does not set: the mount,
	// the number of versions, and the keys of users.
	d.BaoSecret.Normalize = func(spec, _ baoSecretSpec) baoSecretSpec {
		spec.ForProvider.Mount, spec.ForProvider.MaxVersions = nil, nil
		spec.ForProvider.Data = SelectKeys(spec.ForProvider.Data, ownedKeys...)
		return spec
	}
	p.Path = d.Path
	d.BaoSecret.Compose(baoSecretSpec{ProviderConfigRef: composite.ConfigRef(d.Config), ForProvider: p})
}

// SelectKeys returns the items with these keys, in the order of the keys.
func SelectKeys(items []openbaov1alpha1.DataItem, keys ...string) []openbaov1alpha1.DataItem {
	var out []openbaov1alpha1.DataItem
	for _, key := range keys {
		if i := slices.IndexFunc(items, func(d openbaov1alpha1.DataItem) bool { return d.Key == key }); i >= 0 {
			out = append(out, items[i])
		}
	}
	return out
}

// StoredCondition is True when the KV secret has the desired values. It has the waitingMessage
// until the provider has tried to create the KV secret.
func (d *Delivery) StoredCondition(conditionType, waitingMessage string) composite.Condition {
	c := d.BaoSecret.Condition(conditionType, openbaov1alpha1.TypeKVSecretReady, xpv2.TypeReady, xpv2.TypeSynced)
	if d.BaoSecret.Conditions.None() || c.Reason == string(xpv2.ReasonCreating) {
		return composite.Waiting(conditionType, "%s", waitingMessage)
	}
	return c
}
