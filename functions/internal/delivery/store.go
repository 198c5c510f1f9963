package delivery

import (
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// The access method decides through which store External Secrets reads OpenBao:
//
//   - AccessNamespace: a ClusterSecretStore that logs in from the namespace of each ExternalSecret.
//   - AccessShared: an existing store with one login for all its users.
//   - AccessKubernetes: a SecretStore for one Tenant. The Tenant function composes it.

// The kinds of stores: namespaced and cluster-scoped.
const (
	StoreKind        = "SecretStore"
	ClusterStoreKind = "ClusterSecretStore"
)

// SharedStore is the default of secretStoreRef. An administrator creates it for AccessShared.
var SharedStore = v1alpha1.SecretStoreReference{Kind: ClusterStoreKind, Name: "openbao"}

// NamespaceStore returns the store for AccessNamespace. The BaoSecret must have reported
// its access settings.
func (d *Delivery) NamespaceStore() v1alpha1.SecretStoreReference {
	return v1alpha1.SecretStoreReference{Kind: ClusterStoreKind, Name: d.KV().Access.NamespaceStore}
}

// Method returns the access method for a spec that sets none. If the user has changed
// secretStoreRef from its default, the method is AccessShared. Otherwise it is the default method of the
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

// CurrentStore returns the store of the observed ExternalSecret.
func (d *Delivery) CurrentStore() v1alpha1.SecretStoreReference {
	return d.ExternalSecret.Spec.SecretStoreRef
}
