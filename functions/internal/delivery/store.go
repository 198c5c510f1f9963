package delivery

import (
	"encoding/base64"

	"k8s.io/apimachinery/pkg/runtime/schema"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// The access method decides through which store External Secrets reads OpenBao. Shared uses an
// existing store. Namespace and Kubernetes use a composed SecretStore, which can read the KV
// secrets of one namespace or of one Tenant.

const (
	// StoreKind is the kind of a store of one namespace.
	StoreKind = "SecretStore"
	// ResourceNamespaceStore is the composition resource name of the store for the access method
	// Namespace.
	ResourceNamespaceStore = "namespace-store"

	// namespaceAccount is the ServiceAccount that Kubernetes creates in every namespace.
	namespaceAccount = "default"
)

// SharedStore is the default of secretStoreRef. An administrator creates it for the access method
// Shared.
var SharedStore = v1alpha1.SecretStoreReference{Kind: "ClusterSecretStore", Name: "openbao"}

// A StoreSpec has the fields of a SecretStore's spec that the functions own.
type StoreSpec struct {
	Provider struct {
		Vault struct {
			Server    string `json:"server"`
			Namespace string `json:"namespace,omitempty"`
			Path      string `json:"path"`
			Version   string `json:"version"`
			CABundle  string `json:"caBundle,omitempty"`
			Auth      struct {
				Kubernetes struct {
					MountPath         string `json:"mountPath"`
					Role              string `json:"role"`
					ServiceAccountRef struct {
						Name      string   `json:"name"`
						Audiences []string `json:"audiences"`
					} `json:"serviceAccountRef"`
				} `json:"kubernetes"`
			} `json:"auth"`
		} `json:"vault"`
	} `json:"provider"`
}

// NewStoreSpec returns the spec of a SecretStore for the server and mount of a KV secret. It logs in
// with a role of the Kubernetes auth method.
func NewStoreSpec(kv openbaov1alpha1.BaoSecretObservation, role, account string) *StoreSpec {
	a, s := kv.Access, &StoreSpec{}
	v := &s.Provider.Vault
	v.Server, v.Namespace, v.Path, v.Version = a.Server, a.Namespace, kv.Mount, "v2"
	if a.CABundle != "" {
		v.CABundle = base64.StdEncoding.EncodeToString([]byte(a.CABundle))
	}
	k := &v.Auth.Kubernetes
	k.MountPath, k.Role = a.Kubernetes.AuthPath, role
	k.ServiceAccountRef.Name, k.ServiceAccountRef.Audiences = account, []string{a.Kubernetes.Audience}
	return s
}

// A Store is a composed SecretStore.
type Store struct {
	*composite.Composed[StoreSpec, struct{}]
}

// GetStore returns the SecretStore with a composition resource name.
func GetStore(b *composite.Builder, resource string) Store {
	return Store{composite.Get[StoreSpec, struct{}](b, resource, schema.FromAPIVersionAndKind(APIVersion, StoreKind))}
}

// Reference returns the reference to the store.
func (s Store) Reference() v1alpha1.SecretStoreReference {
	return v1alpha1.SecretStoreReference{Kind: StoreKind, Name: s.Name}
}

// Valid reports whether External Secrets has logged in with the store.
func (s Store) Valid() bool { return s.Conditions.WasTrue(xpv2.TypeReady) }

// Invalid reports whether External Secrets has tried to log in with the store, and failed.
func (s Store) Invalid() bool { return !s.Conditions.None() && !s.Valid() }

// ComposeForNamespace composes the store for the access method Namespace. Its role is the same for
// all namespaces, and can read only the KV secrets of the ServiceAccount's namespace.
func (s Store) ComposeForNamespace(kv openbaov1alpha1.BaoSecretObservation) {
	var spec *StoreSpec
	if kv.Access != nil {
		spec = NewStoreSpec(kv, kv.Access.Kubernetes.NamespaceRole, namespaceAccount)
	}
	s.ComposeOrKeep(spec)
	s.SetReady(s.Valid())
}

// NamespaceCondition returns the condition for a store of the access method Namespace that is not
// ready or does not exist.
func (s Store) NamespaceCondition(conditionType string) composite.Condition {
	if !s.Invalid() {
		return composite.Waiting(conditionType, "Access to the KV secret is being set up.")
	}
	return composite.False(conditionType, v1alpha1.ReasonStoreNotReady, "%s cannot log in to OpenBao. The cause is in its events. "+
		`If the role %q does not exist, an administrator must create it: see "A store for each namespace" in docs/install.md. `+
		"External Secrets tries again every few minutes.", s, s.Spec.Provider.Vault.Auth.Kubernetes.Role)
}

// Method returns the access method for a spec that sets none. If the user has changed
// secretStoreRef from its default, the method is Shared. Otherwise it is the default method of the
// provider config, or empty until the BaoSecret reports that.
func (d *Delivery) Method(named v1alpha1.SecretStoreReference) openbaov1alpha1.AccessMethod {
	switch {
	case named != SharedStore:
		return openbaov1alpha1.AccessShared
	case d.KV().Access == nil:
		return ""
	}
	return d.KV().Access.Default
}

// SwitchingTo reports whether the ExternalSecret exists, and has not read through the given store
// yet.
func (d *Delivery) SwitchingTo(store v1alpha1.SecretStoreReference) bool {
	return d.ExternalSecret.Exists && (d.ExternalSecret.Spec.SecretStoreRef != store || !d.Synced())
}

// SelectStore returns the wanted store if it is ready. Until then, an existing ExternalSecret keeps
// its store.
func (d *Delivery) SelectStore(wanted v1alpha1.SecretStoreReference, ready bool) v1alpha1.SecretStoreReference {
	if ready || !d.ExternalSecret.Exists {
		return wanted
	}
	return d.ExternalSecret.Spec.SecretStoreRef
}
