package credential

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
)

const (
	saveTimeout  = 30 * time.Second
	saveInterval = 500 * time.Millisecond
)

// A Store reads and writes the Secrets with the API keys of on-call servers (credentials) in the
// provider's namespace. It has no cache.
type Store struct {
	kube      client.Client
	namespace string
}

// NewStore returns the Store of a namespace. The client must read Secrets from the API server, not
// from a cache.
func NewStore(kube client.Client, namespace string) *Store {
	return &Store{kube: kube, namespace: namespace}
}

// Team returns the credential of a Team, or nil if it does not exist.
func (s *Store) Team(ctx context.Context, t *v1alpha1.Team) (*Credential, error) {
	return s.Get(ctx, OwnerOf(v1alpha1.TeamKind, t))
}

// Get returns the credential of an owner, or nil if it does not exist. It returns an error
// if another user has changed the Secret.
func (s *Store) Get(ctx context.Context, o Owner) (*Credential, error) {
	return s.read(ctx, New(o).SecretName())
}

// GetOrNew is like Get, but returns an empty credential if none is stored.
func (s *Store) GetOrNew(ctx context.Context, o Owner) (*Credential, error) {
	c, err := s.Get(ctx, o)
	if c == nil && err == nil {
		return New(o), nil
	}
	return c, err
}

func (s *Store) read(ctx context.Context, name string) (*Credential, error) {
	secret := &corev1.Secret{}
	n := types.NamespacedName{Namespace: s.namespace, Name: name}
	if err := s.kube.Get(ctx, n, secret); err != nil {
		if kerrors.IsNotFound(err) {
			return nil, nil
		}
		return nil, fmt.Errorf("cannot get Secret %q: %w", n, err)
	}
	return decode(secret)
}

// All returns all valid credentials, including retained ones.
func (s *Store) All(ctx context.Context) ([]*Credential, error) {
	l := &corev1.SecretList{}
	if err := s.kube.List(ctx, l, client.InNamespace(s.namespace), client.MatchingLabels{labelManagedBy: managedBy}); err != nil {
		return nil, fmt.Errorf("cannot list Secrets of namespace %q: %w", s.namespace, err)
	}
	var all []*Credential
	for i := range l.Items {
		if c, err := decode(&l.Items[i]); err == nil {
			all = append(all, c)
		}
	}
	return all, nil
}

// Save creates or updates the Secret of a credential. It returns a conflict if the Secret has
// changed since it was read.
func (s *Store) Save(ctx context.Context, c *Credential) error {
	secret := c.secret(s.namespace)
	verb, write := "create", func() error { return s.kube.Create(ctx, secret) }
	if c.Stored() {
		verb, write = "update", func() error { return s.kube.Update(ctx, secret) }
	}
	if err := write(); err != nil {
		return fmt.Errorf("cannot %s Secret %q: %w", verb, s.namespace+"/"+secret.Name, WithoutMessage(err))
	}
	c.version = secret.ResourceVersion
	return nil
}

// SaveWithRetry is like Save, but retries for 30 seconds, even if the context ends. It is for values
// that must not get lost, such as an API key that the server shows only once.
func (s *Store) SaveWithRetry(ctx context.Context, c *Credential) error {
	var last error
	// The error of the last attempt is more useful than the timeout error.
	_ = wait.PollUntilContextTimeout(context.WithoutCancel(ctx), saveInterval, saveTimeout, true, func(ctx context.Context) (bool, error) {
		last = s.Save(ctx, c)
		return last == nil || isPermanent(last), nil
	})
	return last
}

func isPermanent(err error) bool {
	return kerrors.IsConflict(err) || kerrors.IsAlreadyExists(err) || kerrors.IsForbidden(err) || kerrors.IsInvalid(err) || kerrors.IsNotFound(err)
}

// Delete deletes the Secret of a credential if it has not changed since it was read. A missing
// Secret is not an error.
func (s *Store) Delete(ctx context.Context, c *Credential) error {
	if !c.Stored() {
		return nil
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: c.SecretName()}}
	err := s.kube.Delete(ctx, secret, client.Preconditions{ResourceVersion: &c.version})
	if err != nil && !kerrors.IsNotFound(err) {
		return fmt.Errorf("cannot delete Secret %q: %w", s.namespace+"/"+secret.Name, WithoutMessage(err))
	}
	return nil
}

// WithoutMessage reduces an error of the API server to its reason. The message can contain the data
// of a Secret.
func WithoutMessage(err error) error {
	status := kerrors.APIStatus(nil)
	if !errors.As(err, &status) {
		return err
	}
	bare := status.Status()
	bare.Message, bare.Details = string(bare.Reason), nil
	return &kerrors.StatusError{ErrStatus: bare}
}

// OwnerOfSecret returns the owner from the metadata of a Secret, to reconcile the owner.
func (s *Store) OwnerOfSecret(o client.Object) (kind string, name types.NamespacedName, ok bool) {
	a := o.GetAnnotations()
	if o.GetNamespace() != s.namespace || a[annotationKind] == "" {
		return "", types.NamespacedName{}, false
	}
	return a[annotationKind], types.NamespacedName{Namespace: a[annotationNamespace], Name: a[annotationName]}, true
}
