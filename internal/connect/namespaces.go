package connect

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
)

// Allows reports whether a provider config can be used in a namespace. The reader only needs access
// to the metadata of namespaces.
func Allows(ctx context.Context, kube client.Reader, a commonv1alpha1.AllowedNamespaces, namespace string) (bool, error) {
	if a.From != commonv1alpha1.NamespacesSelector {
		return a.From == commonv1alpha1.NamespacesAll || a.From == "", nil
	}
	s, err := metav1.LabelSelectorAsSelector(a.Selector)
	if err != nil {
		return false, nil //nolint:nilerr // An invalid selector selects nothing.
	}
	ns, err := Namespace(ctx, kube, namespace)
	if err != nil {
		return false, err
	}
	return s.Matches(labels.Set(ns.GetLabels())), nil
}

// CheckAllowedTeams returns an error with the reason RefNotPermitted if Teams of a namespace cannot
// use the provider config of an on-call server. The config's own namespace is always allowed.
func CheckAllowedTeams(ctx context.Context, kube client.Reader, pc client.Object, namespace string) error {
	var allowed commonv1alpha1.AllowedNamespaces
	switch p := pc.(type) {
	case *oncallv1alpha1.ProviderConfig:
		if p.GetNamespace() == namespace {
			return nil
		}
		n := p.Spec.AllowedTeams.Namespaces
		allowed = commonv1alpha1.AllowedNamespaces{From: cmp.Or(n.From, oncallv1alpha1.NamespacesNone), Selector: n.Selector}
	case *oncallv1alpha1.ClusterProviderConfig:
		allowed = p.Spec.AllowedTeams.Namespaces
	}
	ok, err := Allows(ctx, kube, allowed, namespace)
	if err != nil {
		return err
	}
	if ok {
		return nil
	}
	return WithReason(fmt.Errorf("allowedTeams of the config %q does not allow namespace %q", pc.GetName(), namespace), oncallv1alpha1.ReasonRefNotPermitted)
}

// NamespaceCreationTime returns when a namespace was created. Older external resources belong to a
// deleted namespace with the same name. The reader must not be a cache, which can be outdated.
func NamespaceCreationTime(ctx context.Context, live client.Reader, namespace string) (time.Time, error) {
	ns, err := Namespace(ctx, live, namespace)
	if err != nil {
		return time.Time{}, err
	}
	return ns.GetCreationTimestamp().Time, nil
}

// Namespace returns the metadata of a namespace.
func Namespace(ctx context.Context, kube client.Reader, name string) (*metav1.PartialObjectMetadata, error) {
	ns := &metav1.PartialObjectMetadata{}
	ns.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	if err := kube.Get(ctx, types.NamespacedName{Name: name}, ns); err != nil {
		return nil, fmt.Errorf("cannot get namespace %q: %w", name, err)
	}
	return ns, nil
}
