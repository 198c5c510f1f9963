package baosecret

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// observeDeleted reports whether the finalizer must stay, because the KV secret is still to be deleted.
// If the deletion policy retains the KV secret, it calls retainUnlessEmpty, unless the object will be
// recreated.
func (e *external) observeDeleted(ctx context.Context, mg *v1alpha1.BaoSecret) (mustDelete bool, err error) {
	// If the composite still exists, Crossplane creates the object again, and the new object adopts
	// the KV secret.
	willBeRecreated, err := e.owners.Alive(ctx, mg)
	retains := mg.Spec.ForProvider.DeletionPolicy != commonv1alpha1.DeletionDelete
	switch {
	case err != nil && retains:
		return false, nil
	case err != nil:
		return false, err
	case willBeRecreated:
		return false, nil
	case retains:
		e.retainUnlessEmpty(ctx, mg)
		return false, nil
	}

	users, err := e.users(ctx, mg)
	if err != nil {
		return false, err
	}
	if len(users) > 0 {
		message := fmt.Sprintf("waiting for the deletion of %s %q, which uses this KV secret", users[0].kind, users[0].GetName())
		setup.Mark(mg, setup.Condition(v1alpha1.TypeKVSecretReady, corev1.ConditionFalse, v1alpha1.ReasonInUse, message))
		return true, nil
	}
	m, err := e.heldMetadata(ctx, mg)
	return m != nil, err
}

// Delete deletes the KV secret with all versions, after it has checked the users and the owner
// again.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.BaoSecret) (managed.ExternalDelete, error) {
	users, err := e.users(ctx, mg)
	if err != nil {
		return managed.ExternalDelete{}, err
	}
	if len(users) > 0 {
		return managed.ExternalDelete{}, nil // observeDeleted reports the wait.
	}
	defer e.lock()()

	m, err := e.heldMetadata(ctx, mg)
	if err == nil && m != nil {
		err = e.client.DeleteMetadata(ctx, e.mount, e.path)
	}
	if err != nil {
		return managed.ExternalDelete{}, e.fail(mg, err)
	}
	return managed.ExternalDelete{}, nil
}

// heldMetadata returns the metadata if it names this BaoSecret and control plane, or else nil.
func (e *external) heldMetadata(ctx context.Context, mg *v1alpha1.BaoSecret) (*openbao.Metadata, error) {
	m, err := e.client.ReadMetadata(ctx, e.mount, e.path)
	if openbao.IsNotFound(err) || openbao.IsMountNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	self := ownership.Mark{ControlPlane: e.controlPlane, Holder: string(mg.GetUID())}
	if !self.SameHolder(recordedMark(m)) {
		return nil, nil
	}
	return m, nil
}

// retainUnlessEmpty marks the KV secret as retained, or deletes it if it never had data. It ignores
// errors, because the deletion of an object must not depend on a server that it does not need.
func (e *external) retainUnlessEmpty(ctx context.Context, mg *v1alpha1.BaoSecret) {
	defer e.lock()()
	m, err := e.heldMetadata(ctx, mg)
	if err != nil || m == nil {
		return
	}
	// Version 0 alone is not enough, because a standby node may not show the first version yet.
	if neverHadData := m.CurrentVersion == 0 && !wasCreated(mg); neverHadData {
		_ = e.client.DeleteMetadata(ctx, e.mount, e.path)
		return
	}
	if w := metadataWrite(m, map[string]string{openbao.TagRetained: "true"}, nil); w != nil {
		_ = e.client.WriteMetadata(ctx, e.mount, e.path, *w)
	}
}

// A user is a PGDatabase or PGLogin with a password of the KV secret.
type user struct {
	resource.ModernManaged

	kind string
}

func (e *external) users(ctx context.Context, mg *v1alpha1.BaoSecret) ([]user, error) {
	databases, logins := &postgresqlv1alpha1.PGDatabaseList{}, &postgresqlv1alpha1.PGLoginList{}
	var out []user
	err := e.kube.List(ctx, databases, client.InNamespace(mg.GetNamespace()), client.MatchingFields{index.ByBaoSecret: mg.GetName()})
	if err != nil {
		return nil, fmt.Errorf("cannot list PGDatabases: %w", err)
	}
	for i := range databases.Items {
		out = append(out, user{&databases.Items[i], postgresqlv1alpha1.PGDatabaseKind})
	}
	if err := e.kube.List(ctx, logins, client.InNamespace(mg.GetNamespace()), client.MatchingFields{index.ByBaoSecret: mg.GetName()}); err != nil {
		return nil, fmt.Errorf("cannot list PGLogins: %w", err)
	}
	for i := range logins.Items {
		out = append(out, user{&logins.Items[i], postgresqlv1alpha1.PGLoginKind})
	}
	return out, nil
}
