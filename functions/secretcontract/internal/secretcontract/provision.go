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

// A provision creates the Secret of a contract with a BaoSecret and an ExternalSecret. The KV secret
// is retained when the contract is deleted.
//
// It never changes an existing Secret. External Secrets takes over Secrets without an owner, so the
// ExternalSecret is composed only after the SecretCheck has verified that no Secret has this name.
type provision struct {
	*delivery.Delivery

	spec         *v1alpha1.Provision
	requiredKeys []string
}

// newProvision returns the provision of a contract, or nil if it has none.
func newProvision(b *composite.Builder, spec v1alpha1.SecretContractSpec) *provision {
	if spec.Provision == nil {
		return nil
	}
	setDefaults(spec.Provision)
	p := &provision{Delivery: delivery.Get(b, ""), spec: spec.Provision}
	p.Config, p.Secret = p.spec.BaoRef.Name, spec.SecretRef.Name
	p.Path = names.ContractPath(b.Subject.Namespace, ptr.Deref(p.spec.Path, b.Subject.Name))
	p.ConflictAdvice = "create the contract again with the name of another Secret."
	for _, r := range spec.RequiredKeys {
		p.requiredKeys = append(p.requiredKeys, r.Name)
	}
	// After a change of secretRef, start again without an ExternalSecret: the new name may be taken.
	if es := p.ExternalSecret; es.Spec.Target.Name != p.Secret {
		es.Exists, es.Conditions = false, composite.Conditions{}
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

// compose composes the BaoSecret once the name of the Secret is free, and then the ExternalSecret.
// Resources that exist stay composed. It returns the condition Provisioned.
func (p *provision) compose(c *check) composite.Condition {
	// What the check has found under the name of the Secret. All three are false while that is unknown.
	exists, delivered := c.Status.GetCondition(secretsv1alpha1.TypeSecretExists), c.Status.GetCondition(secretsv1alpha1.TypeExternalSecretReady)
	hasResult, found := c.Ready(), exists.Status == corev1.ConditionTrue
	secretMissing := hasResult && exists.Status == corev1.ConditionFalse && exists.Reason == contract.ReasonSecretNotFound
	secretOurs := hasResult && found && delivered.Status == corev1.ConditionTrue
	secretTaken := hasResult && found && delivered.Status == corev1.ConditionFalse && delivered.Reason == contract.ReasonExternalSecretNotFound

	started := secretMissing || secretOurs || p.BaoSecret.Exists || p.ExternalSecret.Exists
	if started {
		parameters := openbaov1alpha1.BaoSecretParameters{DeletionPolicy: commonv1alpha1.DeletionRetain}
		if r := p.spec.Rotation; r != nil {
			parameters.Rotation = &openbaov1alpha1.Rotation{Trigger: r.Trigger}
		}
		for _, k := range p.spec.Keys {
			parameters.Data = append(parameters.Data, openbaov1alpha1.DataItem{Key: k.Name, Value: k.Value, Generate: k.Generate})
		}
		p.ComposeBaoSecret(parameters, p.requiredKeys)
	}
	store, storeKnown := p.store()
	// Wait until this contract owns the KV secret. Otherwise, a shared store could deliver that of
	// another owner.
	deliverable := p.BaoSecret.Ready() && storeKnown && (secretMissing || secretOurs)
	if p.ExternalSecret.Exists || deliverable {
		p.ComposeExternalSecret(p.SelectStore(store, storeKnown), p.KV().KVVersion, nil)
	}

	const ct, waiting = v1alpha1.TypeProvisioned, "The Secret is delivered after its data is stored in OpenBao."
	stored := p.StoredCondition(ct, waiting)
	switch {
	case secretTaken && !p.ExternalSecret.Exists:
		return composite.False(ct, v1alpha1.ReasonConflict, "Secret %q exists and does not belong to this contract: %s", p.Secret, p.ConflictAdvice)
	case !started:
		return composite.Waiting(ct, "The Secret is created after the SecretCheck has verified that no Secret has this name.")
	case stored.Status != corev1.ConditionTrue:
		return stored
	case p.ExternalSecret.Exists && p.ExternalSecret.Conditions.None():
		return composite.Waiting(ct, "External Secrets has not processed the current spec of %s yet.", p.ExternalSecret)
	}
	return p.DeliveredCondition(ct, waiting)
}

// store returns the secret store for the ExternalSecret, and reports whether it is known yet. It
// depends on the access method of the provider config, which the BaoSecret reports in its status.
func (p *provision) store() (v1alpha1.SecretStoreReference, bool) {
	if method := p.Method(p.spec.SecretStoreRef); method == "" || method == openbaov1alpha1.AccessShared {
		return p.spec.SecretStoreRef, method != ""
	}
	return p.NamespaceStore(), true // Also for the method Kubernetes, which contracts do not support.
}
