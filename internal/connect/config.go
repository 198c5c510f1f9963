// Package connect creates clients from provider configs. All managed resources of a provider config
// share a client until the provider config or one of its Secrets changes.
package connect

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
)

// This file finds the provider config of a managed resource of any API group, and classifies the
// errors of that lookup.

// ReasonConfigNotReady means that the provider config or one of its Secrets is missing or incomplete.
const ReasonConfigNotReady xpv2.ConditionReason = "ConfigNotReady"

// Kinds of provider configs, the same in each API group.
const (
	KindProviderConfig        = "ProviderConfig"
	KindClusterProviderConfig = "ClusterProviderConfig"
)

// ConfigRef returns the kind and name of the provider config that a managed resource refers to. It
// returns false if there is no reference.
func ConfigRef(o client.Object) (kind string, name types.NamespacedName, ok bool) {
	mg, ok := o.(resource.ModernManaged)
	if !ok {
		return "", name, false
	}
	if t, ok := mg.(*oncallv1alpha1.Team); ok && t.Spec.ForProvider.ServerRef != nil {
		// serverRef overrides providerConfigRef, and can name another namespace.
		ref := t.Spec.ForProvider.ServerRef
		return KindProviderConfig, types.NamespacedName{Namespace: ptr.Deref(ref.Namespace, t.Namespace), Name: ref.Name}, true
	}
	ref := mg.GetProviderConfigReference()
	if ref == nil {
		return "", name, false
	}
	name.Name = ref.Name
	if ref.Kind != KindClusterProviderConfig {
		name.Namespace = mg.GetNamespace()
	}
	return ref.Kind, name, true
}

// getConfig returns the provider config of a managed resource. The caller passes an empty object of
// each kind: namespaced and cluster. If there is no such config, the error has the reason notFound.
func getConfig(
	ctx context.Context, kube client.Reader, mg resource.ModernManaged, namespaced, cluster resource.ProviderConfig, notFound xpv2.ConditionReason,
) (resource.ProviderConfig, error) {
	kind, name, ok := ConfigRef(mg)
	if !ok {
		return nil, WithReason(errors.New("spec.providerConfigRef is not set"), notFound)
	}
	pc, ok := map[string]resource.ProviderConfig{KindProviderConfig: namespaced, KindClusterProviderConfig: cluster}[kind]
	if !ok {
		return nil, WithReason(fmt.Errorf("spec.providerConfigRef.kind %q is neither %s nor %s", kind, KindProviderConfig, KindClusterProviderConfig), notFound)
	}
	if err := kube.Get(ctx, name, pc); err != nil {
		if kerrors.IsNotFound(err) {
			return nil, WithReason(&missingServerError{kind: kind, name: name}, notFound)
		}
		return nil, fmt.Errorf("cannot get %s %q: %w", kind, name.Name, err)
	}
	// A provider config that is being deleted still serves the managed resources that are older than
	// its deletion. Newer ones can use it only for their own deletion.
	createdAfterDeletion := meta.WasDeleted(pc) && mg.GetCreationTimestamp().After(pc.GetDeletionTimestamp().Time)
	if createdAfterDeletion && !meta.WasDeleted(mg) {
		return pc, WithReason(fmt.Errorf("%s %q is being deleted: refer to another provider config", kind, name.Name), ReasonConfigNotReady)
	}
	return pc, nil
}

// A missingServerError means that the object that describes a server does not exist: a provider
// config, or the Bootstrap from which an on-call config gets its endpoint and API key.
type missingServerError struct {
	kind string
	name types.NamespacedName
}

func (e *missingServerError) Error() string {
	return fmt.Sprintf("%s %q does not exist", e.kind, path.Join(e.name.Namespace, e.name.Name))
}

// IsMissingServer reports whether a provider config or its Bootstrap does not exist.
func IsMissingServer(err error) bool {
	_, ok := errors.AsType[*missingServerError](err)
	return ok
}

// IsLocalConfigMissing reports whether a connection failed because the ProviderConfig or a Secret in
// the managed resource's own namespace does not exist. It returns false if only a key is missing, or
// if the API server did not respond.
func IsLocalConfigMissing(err error, mg resource.ModernManaged) bool {
	if ref := mg.GetProviderConfigReference(); ref == nil || ref.Kind != KindProviderConfig {
		return false
	}
	if e, ok := errors.AsType[*missingServerError](err); ok {
		return e.kind == KindProviderConfig && e.name.Namespace == mg.GetNamespace()
	}
	e, ok := errors.AsType[*MissingSecretError](err)
	return ok && e.Key == "" && e.Secret.Namespace == mg.GetNamespace()
}

// configError adds the reason ConfigNotReady if a user must fix the provider config or its Secrets.
// Other errors of the API server do not depend on the provider config.
func configError(err error) error {
	if _, missing := errors.AsType[*MissingSecretError](err); missing || kerrors.IsForbidden(err) {
		return WithReason(err, ReasonConfigNotReady)
	}
	return err
}

// trackUsage creates a ProviderConfigUsage. It is for information only, so errors are ignored: in a
// namespace that is being deleted, no object can be created. Composed resources get none, because
// each further object slows down the creation and deletion of many Tenants.
func trackUsage(ctx context.Context, t resource.ModernTracker, mg resource.ModernManaged) {
	if t != nil && !meta.WasDeleted(mg) && metav1.GetControllerOf(mg) == nil {
		_ = t.Track(ctx, mg)
	}
}

// IndexConfig is the index of managed resources by provider config.
const IndexConfig = "spec.providerConfigRef"

// ConfigKey returns the key of a provider config in IndexConfig.
func ConfigKey(kind, namespace, name string) string {
	if kind == KindClusterProviderConfig {
		namespace = ""
	}
	return strings.Join([]string{kind, namespace, name}, "/")
}

// ConfigKeyOf is the index function for IndexConfig.
func ConfigKeyOf(o client.Object) []string {
	kind, n, ok := ConfigRef(o)
	if !ok {
		return nil
	}
	return []string{ConfigKey(kind, n.Namespace, n.Name)}
}

// AdoptionEntry returns an item for spec.adoptions of a provider config, for a message. An
// administrator pastes it there to hand an existing external resource over.
func AdoptionEntry(adoption any) string {
	b, _ := json.Marshal(adoption) //nolint:errchkjson // Strings and a boolean.
	return "`- " + string(b) + "`"
}
