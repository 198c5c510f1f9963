package secretcontract

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// A provision creates the Secret of a contract that has spec.provision. A BaoSecret writes the
// values to a KV secret in OpenBao, and an ExternalSecret copies them to the Secret. The KV secret
// is retained when the contract is deleted.
//
// It never changes an existing Secret. External Secrets takes over Secrets without an owner, so the
// provision starts only after the contract's SecretCheck has verified that no Secret has this name.
type provision struct {
	spec     *v1alpha1.Provision
	delivery *delivery.Delivery
	// requiredKeys are the names in the contract's spec.requiredKeys. They include all provisioned keys.
	requiredKeys []string
}

// newProvision returns the provision of a contract, or nil if it has none.
func newProvision(b *composite.Builder, spec v1alpha1.SecretContractSpec) *provision {
	if spec.Provision == nil {
		return nil
	}
	setDefaults(spec.Provision)
	d := delivery.Get(b, "")
	d.Config = spec.Provision.BaoRef.Name
	d.Path = names.ContractPath(b.Subject.Namespace, ptr.Deref(spec.Provision.Path, b.Subject.Name))
	d.Secret = spec.SecretRef.Name
	d.ConflictAdvice = "create the contract again with the name of another Secret."
	p := &provision{spec: spec.Provision, delivery: d}
	for _, key := range spec.RequiredKeys {
		p.requiredKeys = append(p.requiredKeys, key.Name)
	}
	return p
}

// Defaults of a Provision. The API server also sets them, but not for crossplane render.
const (
	defaultConfig = "default"
	defaultLength = 32
)

func setDefaults(s *v1alpha1.Provision) {
	s.BaoRef.Name = cmp.Or(s.BaoRef.Name, defaultConfig)
	s.SecretStoreRef.Kind = cmp.Or(s.SecretStoreRef.Kind, delivery.SharedStore.Kind)
	s.SecretStoreRef.Name = cmp.Or(s.SecretStoreRef.Name, delivery.SharedStore.Name)
	for i := range s.Keys {
		if g := s.Keys[i].Generate; g != nil {
			g.Length = cmp.Or(g.Length, defaultLength)
		}
	}
}

// A nameState says whether the provision can use the name of the Secret.
type nameState int

const (
	nameUnknown nameState = iota // The SecretCheck has no clear result.
	nameUsable                   // No Secret has the name, or the provision has written it.
	nameTaken                    // A Secret has the name, and the provision has no ExternalSecret.
)

// nameStateOf reads the result of the contract's SecretCheck.
func nameStateOf(c *check) nameState {
	secret := c.Status.GetCondition(secretsv1alpha1.TypeSecretExists)
	externalSecret := c.Status.GetCondition(secretsv1alpha1.TypeExternalSecretReady)
	switch {
	case !c.Ready(): // It has no current result.
		return nameUnknown
	case secret.Status == corev1.ConditionFalse && secret.Reason == contract.ReasonSecretNotFound:
		return nameUsable
	case secret.Status != corev1.ConditionTrue:
		return nameUnknown
	case externalSecret.Status == corev1.ConditionTrue: // The Secret exists, and the provision has written it.
		return nameUsable
	case externalSecret.Status == corev1.ConditionFalse && externalSecret.Reason == contract.ReasonExternalSecretNotFound:
		return nameTaken
	}
	return nameUnknown
}

// hasExternalSecret reports whether the ExternalSecret exists and writes the Secret that the spec names.
func (p *provision) hasExternalSecret() bool {
	es := p.delivery.ExternalSecret
	return es.Exists && es.Spec.Target.Name == p.delivery.Secret
}

// compose composes the BaoSecret and then the ExternalSecret. It returns the condition Provisioned.
//
// Resources that exist stay composed, except an ExternalSecret that writes a Secret with another name.
// That one must pass the same checks as a new one. If it does not, Crossplane deletes it.
func (p *provision) compose(secretName nameState) composite.Condition {
	const ct = v1alpha1.TypeProvisioned
	d := p.delivery
	started := secretName == nameUsable || d.BaoSecret.Exists || p.hasExternalSecret()
	if started {
		p.composeBaoSecret()
	}
	store, storeKnown := p.store()
	// A BaoSecret is ready only if this contract owns the KV secret. Before that, a shared store could
	// deliver the values of another owner.
	canDeliver := secretName == nameUsable && d.BaoSecret.Ready() && storeKnown
	if p.hasExternalSecret() || canDeliver {
		d.ComposeExternalSecret(store, d.KV().KVVersion, nil)
	}

	const waiting = "The Secret is delivered after its data is stored in OpenBao."
	stored := d.StoredCondition(ct, waiting)
	switch {
	case secretName == nameTaken && !p.hasExternalSecret():
		return composite.False(ct, v1alpha1.ReasonConflict, "Secret %q exists and does not belong to this contract: %s", d.Secret, d.ConflictAdvice)
	case !started:
		return composite.Waiting(ct, "The Secret is created after the SecretCheck has verified that no Secret has this name.")
	case stored.Status != corev1.ConditionTrue:
		return stored
	case !p.hasExternalSecret():
		return composite.Waiting(ct, waiting)
	case d.ExternalSecret.Conditions.None():
		return composite.Waiting(ct, "External Secrets has not processed the current spec of %s yet.", d.ExternalSecret)
	}
	return d.DeliveredCondition(ct, waiting)
}

func (p *provision) composeBaoSecret() {
	parameters := openbaov1alpha1.BaoSecretParameters{DeletionPolicy: commonv1alpha1.DeletionRetain}
	if r := p.spec.Rotation; r != nil {
		parameters.Rotation = &openbaov1alpha1.Rotation{Trigger: r.Trigger}
	}
	for _, k := range p.spec.Keys {
		parameters.Data = append(parameters.Data, openbaov1alpha1.DataItem{Key: k.Name, Value: k.Value, Generate: k.Generate})
	}
	// The function owns all required keys, not only the provisioned ones. So the BaoSecret is not up to
	// date while it still has a required key that was removed from spec.provision.keys.
	p.delivery.ComposeBaoSecret(parameters, p.requiredKeys)
}

// store returns the secret store for the ExternalSecret. It can depend on the default access method
// of the provider config, and is then unknown until the BaoSecret reports that method.
func (p *provision) store() (store v1alpha1.SecretStoreReference, known bool) {
	switch p.delivery.Method(p.spec.SecretStoreRef) {
	case "": // The BaoSecret has not reported the default method yet.
		return p.delivery.CurrentStore(), false
	case openbaov1alpha1.AccessShared:
		return p.spec.SecretStoreRef, true
	}
	return p.delivery.NamespaceStore(), true // Also for the method Kubernetes, which contracts do not support.
}
