package integration

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

// This file writes the Secret with an Integration's webhook. The server shows the webhook only
// once, so Prepare reserves the Secret before the create, and writeWebhook fills it afterwards.

// Keys of the Secret's data.
const (
	keyURL = "url"
	keyKey = "key"
)

const labelManagedBy, managedBy = "app.kubernetes.io/managed-by", "provider-terdut"

// annotationWebhook is the annotation of the Secret with the id of the integration whose webhook it
// contains. Both are written together.
const annotationWebhook = "oncall.terdut.ryuvia.com/integration-id"

// A secret is the observed state of the Secret for a webhook.
type secret struct {
	// object is nil if the Secret does not exist.
	object *corev1.Secret
	// ownedByOther is true if the Secret is not controlled by the Integration.
	ownedByOther bool
	// integrationID is the id of the integration whose webhook is in the Secret. It is empty if the
	// Secret is only reserved.
	integrationID string
	// complete is true if URL and key are set.
	complete bool
}

// writtenFor reports whether the webhook of an integration was written to the Secret.
func (s *secret) writtenFor(id int64) bool { return s.integrationID == fmt.Sprint(id) }

// lostWebhook reports whether a user has deleted or replaced the webhook of an existing integration.
func (s *secret) lostWebhook(id int64) bool {
	contentDeleted := !s.complete && s.writtenFor(id)
	hasOtherWebhook := s.complete && s.integrationID != "" && !s.writtenFor(id)
	return s.object == nil || s.ownedByOther || contentDeleted || hasOtherWebhook
}

func (n *integrations) readSecret(ctx context.Context) (*secret, error) {
	o := &corev1.Secret{}
	name := types.NamespacedName{Namespace: n.mg.Namespace, Name: n.mg.SecretName()}
	if err := n.kube.Get(ctx, name, o); err != nil {
		if kerrors.IsNotFound(err) {
			return &secret{}, nil
		}
		return nil, fmt.Errorf("cannot get Secret %q: %w", name.Name, err)
	}
	return &secret{
		object: o, ownedByOther: !metav1.IsControlledBy(o, n.mg), integrationID: o.GetAnnotations()[annotationWebhook],
		complete: len(o.Data[keyURL]) > 0 && len(o.Data[keyKey]) > 0,
	}, nil
}

// Prepare reserves the Secret: afterwards it exists and has no annotationWebhook. Otherwise, after
// an interrupted create, the previous id in the annotation would look like a lost webhook. The data
// of an existing Secret remains until writeWebhook replaces it.
func (n *integrations) Prepare(ctx context.Context) error {
	s := n.secret
	switch {
	case s.object == nil:
		s.object = &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: n.mg.Namespace, Name: n.mg.SecretName(), Labels: map[string]string{labelManagedBy: managedBy},
				OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(n.mg, v1alpha1.IntegrationGroupVersionKind)},
			},
			Type: corev1.SecretTypeOpaque,
		}
		if err := n.kube.Create(ctx, s.object); kerrors.IsAlreadyExists(err) {
			return n.secretConflict()
		} else if err != nil {
			return fmt.Errorf("cannot create Secret %q: %w", s.object.Name, credential.WithoutMessage(err))
		}
		return nil
	case ptr.Deref(s.object.Immutable, false):
		return report.Blocked(v1alpha1.ReasonConflict, "Secret %q is immutable: delete it", s.object.Name)
	case s.integrationID == "": // It is reserved already.
		return nil
	}
	previous := s.object.DeepCopy()
	delete(s.object.Annotations, annotationWebhook)
	return n.patch(ctx, previous, s.object)
}

// writeWebhook writes the webhook to the reserved Secret. It retries, because the server shows the
// webhook only once. It stops if the Secret has changed.
func (n *integrations) writeWebhook(ctx context.Context, i *terdut.NewIntegration) error {
	o := n.secret.object.DeepCopy()
	o.Data = map[string][]byte{keyURL: []byte(i.URL), keyKey: []byte(i.Key)}
	metav1.SetMetaDataAnnotation(&o.ObjectMeta, annotationWebhook, fmt.Sprint(i.ID))
	retriable := func(err error) bool { return !kerrors.IsConflict(err) && ctx.Err() == nil }
	return retry.OnError(retry.DefaultBackoff, retriable, func() error { return n.patch(ctx, n.secret.object, o.DeepCopy()) })
}

// patch updates a Secret if it still has the version that was read.
func (n *integrations) patch(ctx context.Context, previous, o *corev1.Secret) error {
	if err := n.kube.Patch(ctx, o, client.MergeFromWithOptions(previous, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("cannot update Secret %q: %w", o.Name, credential.WithoutMessage(err))
	}
	return nil
}

func (n *integrations) secretConflict() error {
	return report.Blocked(v1alpha1.ReasonConflict,
		"Secret %q exists and is not managed by this Integration: create a new Integration with another secretName", n.mg.SecretName())
}
