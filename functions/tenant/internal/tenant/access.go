package tenant

import (
	"slices"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
)

// This file selects the store through which External Secrets reads a Tenant's credentials from
// OpenBao. The access methods Shared and Namespace use an existing store. The method Kubernetes
// composes a store for this Tenant only, see ownstore.go.

// access is the store through which External Secrets reads the credentials, and its state.
type access struct {
	// ready is true if the store of the access method is ready. An existing store always counts as
	// ready.
	ready bool
	// storeRef is that store. It is empty unless ready is true.
	storeRef v1alpha1.SecretStoreReference
}

// accessMethod returns the method of spec.access. Without that field, it is usually the default of
// the provider config, and empty until the BaoSecret has reported that default.
func (t *tenant) accessMethod() openbaov1alpha1.AccessMethod {
	switch a := t.spec.Access; {
	case a == nil:
		return t.credential.Method(t.spec.SecretStoreRef)
	case a.Kubernetes != nil:
		return openbaov1alpha1.AccessKubernetes
	}
	return openbaov1alpha1.AccessShared
}

// composeAccess selects the store of the access method, and composes it if it is the Tenant's own.
func (t *tenant) composeAccess() access {
	switch t.accessMethod() {
	case openbaov1alpha1.AccessShared:
		return t.useExistingStore(t.spec.SecretStoreRef)
	case openbaov1alpha1.AccessNamespace:
		return t.useExistingStore(t.credential.NamespaceStore())
	case openbaov1alpha1.AccessKubernetes:
		t.ownStore.update()
		if store := t.ownStore.store; store.Ready() {
			return access{ready: true, storeRef: v1alpha1.SecretStoreReference{Kind: delivery.StoreKind, Name: store.Name}}
		}
	default: // The method is not known yet.
		t.ownStore.keep()
	}
	return access{}
}

// useExistingStore selects a store that an administrator has created. If the Tenant had its own
// store before, that stays until all ExternalSecrets have read through the new one.
func (t *tenant) useExistingStore(store v1alpha1.SecretStoreReference) access {
	loginIsSwitching := func(l *additionalLogin) bool { return l.credential.SwitchingTo(store) }
	if t.credential.SwitchingTo(store) || slices.ContainsFunc(t.logins, loginIsSwitching) {
		t.ownStore.keep()
	}
	return access{ready: true, storeRef: store}
}

// accessCondition is True when the store of the access method is ready.
func (t *tenant) accessCondition() composite.Condition {
	switch {
	case t.access.ready:
		return composite.Available(v1alpha1.TypeAccessReady)
	case t.accessMethod() == openbaov1alpha1.AccessKubernetes:
		return t.ownStore.notReadyCondition()
	}
	return composite.Waiting(v1alpha1.TypeAccessReady, "Access to the KV secret is being set up.")
}
