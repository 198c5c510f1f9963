package secretcheck

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/ryuvia/provider-terdut/internal/contract"
)

// An externalSecret has the fields of an ExternalSecret that matter here. They are the same in
// v1beta1 and v1, see https://external-secrets.io/latest/api/externalsecret/.
type externalSecret struct {
	Spec struct {
		Target struct {
			Name           string `json:"name"`
			CreationPolicy string `json:"creationPolicy"`
			// Manifest selects another kind of target. Without it, the target is a Secret.
			Manifest *metav1.TypeMeta `json:"manifest"`
		} `json:"target"`
	} `json:"spec"`
	Status struct {
		// SyncedResourceVersion starts with the generation that was synced last, and a dash.
		SyncedResourceVersion string             `json:"syncedResourceVersion"`
		Conditions            []metav1.Condition `json:"conditions"`
	} `json:"status"`
}

// writes reports whether the ExternalSecret writes the named Secret. By default, it writes the
// Secret that has its own name.
func (s externalSecret) writes(ownName, secretName string) bool {
	t := s.Spec.Target
	targetIsSecret := t.Manifest == nil || (t.Manifest.APIVersion == "v1" && t.Manifest.Kind == "Secret")
	return targetIsSecret && cmp.Or(t.Name, ownName) == secretName && t.CreationPolicy != "None"
}

// decideExternalSecret checks that the ExternalSecret of the contract, and no other, delivers the
// Secret.
func decideExternalSecret(spec contract.Spec, f facts) condition {
	switch err := f.externalSecretsErr; {
	case notFound(err):
		return unknown(contract.ReasonExternalSecretAPINotAvailable)
	case denied(err):
		return unknown(contract.ReasonExternalSecretAccessDenied)
	case err != nil:
		return unknown(contract.ReasonExternalSecretReadFailed)
	}
	named := slices.IndexFunc(f.externalSecrets, func(u unstructured.Unstructured) bool { return u.GetName() == spec.ExternalSecretRef.Name })
	if named < 0 {
		return failed(contract.ReasonExternalSecretNotFound)
	}
	if reason := deliveryReason(&f.externalSecrets[named], spec.SecretRef.Name, f.secret); reason != contract.ReasonNone {
		return failed(reason)
	}
	for i, u := range f.externalSecrets {
		s := externalSecret{}
		err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &s)
		if err == nil && i != named && s.writes(u.GetName(), spec.SecretRef.Name) {
			return failed(contract.ReasonExternalSecretTargetContested)
		}
	}
	return passed
}

// deliveryReason returns why an ExternalSecret does not deliver a Secret, or ReasonNone. secret is
// nil if the Secret is missing or cannot be read.
func deliveryReason(u *unstructured.Unstructured, secretName string, secret *corev1.Secret) contract.Reason {
	s := externalSecret{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &s); err != nil {
		return contract.ReasonUnsupportedExternalSecretSchema
	}
	if !s.writes(u.GetName(), secretName) {
		return contract.ReasonExternalSecretTargetMismatch
	}
	ready := meta.IsStatusConditionTrue(s.Status.Conditions, "Ready")
	specSynced := strings.HasPrefix(s.Status.SyncedResourceVersion, strconv.FormatInt(u.GetGeneration(), 10)+"-")
	if !ready || !specSynced {
		return contract.ReasonExternalSecretNotReady
	}
	// The default creation policy is Owner.
	mustOwn := s.Spec.Target.CreationPolicy == "" || s.Spec.Target.CreationPolicy == "Owner"
	if secret != nil && mustOwn && !metav1.IsControlledBy(secret, u) {
		return contract.ReasonExternalSecretNotOwner
	}
	return contract.ReasonNone
}
