package connect

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
)

// Secrets reads Secrets. Metadata comes from a cache. Data always comes from the API server and is
// not cached.
type Secrets struct {
	metadata client.Reader
	data     client.Reader
}

// NewSecrets returns a Secrets with a cache for metadata and a live reader for data.
func NewSecrets(metadata, data client.Reader) *Secrets {
	return &Secrets{metadata: metadata, data: data}
}

// Metadata returns the metadata of a Secret, or nil if it does not exist.
func (s *Secrets) Metadata(ctx context.Context, n types.NamespacedName) (*metav1.PartialObjectMetadata, error) {
	m := &metav1.PartialObjectMetadata{}
	m.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	if err := s.metadata.Get(ctx, n, m); err != nil {
		if kerrors.IsNotFound(err) {
			return nil, nil
		}
		return nil, fmt.Errorf("cannot get metadata of Secret %q: %w", n, err)
	}
	return m, nil
}

// Version returns a string that changes with each update of a Secret. It is empty if the Secret
// does not exist.
func (s *Secrets) Version(ctx context.Context, n types.NamespacedName) (string, error) {
	m, err := s.Metadata(ctx, n)
	if err != nil || m == nil {
		return "", err
	}
	return Version(m), nil
}

// Version returns the UID and the resource version of an object.
func Version(o metav1.Object) string { return string(o.GetUID()) + "/" + o.GetResourceVersion() }

// A MissingSecretError is the error for a Secret or key that is missing or empty.
type MissingSecretError struct {
	Secret types.NamespacedName
	// Key is empty if the Secret does not exist.
	Key string
}

// Error implements error.
func (e *MissingSecretError) Error() string {
	if e.Key == "" {
		return fmt.Sprintf("Secret %q does not exist", e.Secret)
	}
	return fmt.Sprintf("Secret %q has no value at key %q", e.Secret, e.Key)
}

// Read returns the values of keys in a Secret, and the version of the Secret. If the Secret or a
// key is missing or empty, it returns a *MissingSecretError.
func (s *Secrets) Read(ctx context.Context, n types.NamespacedName, keys ...string) (values []string, ver string, err error) {
	secret, err := s.Object(ctx, n)
	if err != nil {
		return nil, "", err
	}
	if secret == nil {
		return nil, "", &MissingSecretError{Secret: n}
	}
	values = make([]string, len(keys))
	for i, k := range keys {
		if len(secret.Data[k]) == 0 {
			return nil, "", &MissingSecretError{Secret: n, Key: k}
		}
		values[i] = string(secret.Data[k])
	}
	return values, Version(secret), nil
}

// Credentials is like Read, for the credentials with which the provider logs in. It removes line
// breaks at the end of a value: a file that an editor or echo wrote has one, and `kubectl create
// secret --from-file` keeps it.
func (s *Secrets) Credentials(ctx context.Context, n types.NamespacedName, keys ...string) (values []string, ver string, err error) {
	if values, ver, err = s.Read(ctx, n, keys...); err != nil {
		return nil, "", err
	}
	for i := range values {
		values[i] = strings.TrimRight(values[i], "\r\n")
		if values[i] == "" {
			return nil, "", &MissingSecretError{Secret: n, Key: keys[i]}
		}
	}
	return values, ver, nil
}

// Object returns a Secret, or nil if it does not exist.
func (s *Secrets) Object(ctx context.Context, n types.NamespacedName) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	if err := s.data.Get(ctx, n, secret); err != nil {
		if kerrors.IsNotFound(err) {
			return nil, nil
		}
		return nil, fmt.Errorf("cannot get Secret %q: %w", n, err)
	}
	return secret, nil
}

// credential returns one value like Credentials.
func (s *Secrets) credential(ctx context.Context, ref *commonv1alpha1.SecretKeySelector) (string, error) {
	v, _, err := s.Credentials(ctx, secretOf(ref), ref.Key)
	if err != nil {
		return "", err
	}
	return v[0], nil
}

// caBundle returns the inline CA certificates of a provider config, or else those in its Secret.
func (s *Secrets) caBundle(ctx context.Context, inline *string, ref *commonv1alpha1.SecretKeySelector) (string, error) {
	if inline != nil || ref == nil {
		return ptr.Deref(inline, ""), nil
	}
	v, _, err := s.Read(ctx, secretOf(ref), ref.Key)
	if err != nil {
		return "", err
	}
	return v[0], nil
}

func secretOf(ref *commonv1alpha1.SecretKeySelector) types.NamespacedName {
	return types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}
}

// inNamespace converts an optional reference of a ProviderConfig to that of a ClusterProviderConfig.
func inNamespace(namespace string, ref *commonv1alpha1.LocalSecretKeySelector) *commonv1alpha1.SecretKeySelector {
	if ref == nil {
		return nil
	}
	return &commonv1alpha1.SecretKeySelector{LocalSecretKeySelector: *ref, Namespace: namespace}
}

// ConfigVersion returns a string that changes with the spec of a provider config and with its
// Secrets.
func (s *Secrets) ConfigVersion(ctx context.Context, o client.Object, secrets ...types.NamespacedName) (string, error) {
	v := []string{string(o.GetUID()), fmt.Sprint(o.GetGeneration())}
	for _, n := range secrets {
		sv, err := s.Version(ctx, n)
		if err != nil {
			return "", err
		}
		v = append(v, n.String(), sv)
	}
	return strings.Join(v, " "), nil
}
