package role

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// This file has the details of two name conflicts. The first half serves SecretConflict: two composites
// name the same Secret, which External Secrets "delivers" for only one of them. The second half, from
// Explain on, tells users what to do about a role or database with another owner.

// deliveredFor returns the UID of the composite whose ExternalSecret controls the Secret, if any.
func (c *Connector) deliveredFor(ctx context.Context, secret client.Object) (types.UID, error) {
	ref := ptr.Deref(metav1.GetControllerOf(secret), metav1.OwnerReference{})
	es := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: ref.APIVersion, Kind: ref.Kind}}
	if ref.Kind != "ExternalSecret" || es.GroupVersionKind().Group != "external-secrets.io" {
		return "", nil
	}
	if err := c.Live.Get(ctx, types.NamespacedName{Namespace: secret.GetNamespace(), Name: ref.Name}, es); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("cannot get ExternalSecret %q: %w", ref.Name, err)
	}
	if composite := metav1.GetControllerOf(es); composite != nil && es.GetUID() == ref.UID {
		return composite.UID, nil
	}
	return "", nil
}

// missingSecretConflict returns a conflict if a missing Secret belongs to another composite.
// A user may have deleted only the Secret, and its applications must not get the login of another database.
func (c *Connector) missingSecretConflict(ctx context.Context, mg setup.Object, secret string, composite types.UID) (conflict, err error) {
	databases, logins, namespace := &v1alpha1.PGDatabaseList{}, &v1alpha1.PGLoginList{}, client.InNamespace(mg.GetNamespace())
	if err := errors.Join(
		c.Kube.List(ctx, databases, namespace, client.MatchingFields{index.BySecret: secret}),
		c.Kube.List(ctx, logins, namespace, client.MatchingFields{index.BySecret: secret}),
	); err != nil {
		return nil, fmt.Errorf("cannot list the users of Secret %q: %w", secret, err)
	}
	for _, o := range slices.Concat(databases.GetItems(), logins.GetItems()) {
		controller, check := metav1.GetControllerOf(o), specOf(o).loginCheck
		sameSecret := check != nil && check.SecretRef.Name == secret
		otherComposite := controller != nil && controller.UID != composite && !meta.WasDeleted(o)
		if sameSecret && otherComposite && precedes(o, mg) {
			return Errorf(v1alpha1.ReasonConflict, "Secret %q will be delivered for %q, which used the name first: choose another name", secret, owner.KnownAs(o)), nil
		}
	}
	return nil, nil
}

// precedes reports whether object a owns a Secret that both objects name. The object that has
// logged in with the Secret owns it. Otherwise the older object does.
func precedes(a, b client.Object) bool {
	aLoggedIn, bLoggedIn := specOf(a).status.LoginVerifiedTime != nil, specOf(b).status.LoginVerifiedTime != nil
	if aLoggedIn != bLoggedIn {
		return aLoggedIn
	}
	return cmp.Or(a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time), cmp.Compare(a.GetUID(), b.GetUID())) < 0
}

// Explain adds the next step to the error of a conflict. It returns other errors unchanged.
func (c *Client) Explain(ctx context.Context, mg setup.Object, r postgresql.Reservation, err error) error {
	conflict, ok := errors.AsType[*postgresql.ConflictError](err)
	if !ok {
		return err
	}
	d := conflict.Decision
	switch d.Ownership {
	case postgresql.System:
		return fmt.Errorf("%w: choose another name", err)
	case postgresql.NotRegistered:
		if conflict.Kind == postgresql.KindRole && conflict.Name == r.Second {
			return fmt.Errorf("%w. It has the name of the second login: ask an administrator to rename the role", err)
		}
		if d.Protected {
			return fmt.Errorf("%w and cannot be adopted: choose another name", err)
		}
		return c.suggestAdoption(err, r, postgresql.Unregistered)
	case postgresql.OwnedByOther:
		databases := &v1alpha1.PGDatabaseList{}
		_ = c.Kube.List(ctx, databases, client.InNamespace(mg.GetNamespace())) // The message is only less precise without them.
		for _, o := range databases.GetItems() {
			if string(o.GetUID()) == d.RegisteredOwner.Holder && meta.WasDeleted(o) {
				return fmt.Errorf("%w, whose PGDatabase %q is being deleted: this object continues when that is done", err, o.GetName())
			}
		}
		if d.RegisteredOwner.Key() != r.Owner.Key() {
			return fmt.Errorf("%w: choose another name", err)
		}
	}
	// The registered owner has retained the name, or has the same namespace and name as this owner.
	return c.suggestAdoption(err, r, d.RegisteredOwner.UID)
}

// suggestAdoption adds to an error how an administrator can transfer the database from its owner.
func (c *Client) suggestAdoption(err error, r postgresql.Reservation, from string) error {
	verb := "add"
	if slices.ContainsFunc(r.AdoptionRules.Adoptions, func(a postgresql.Adoption) bool { return a.Database == r.Database }) {
		verb = "the entry for this database does not match, replace it with"
	}
	return fmt.Errorf("%w. Choose another name, or have an administrator hand it over: %s %s", err, verb, AdoptionEntry(r, from, c.Config))
}

// AdoptionEntry returns the entry that hands a database over, and where to add it.
func AdoptionEntry(r postgresql.Reservation, from string, cfg *connect.PostgresConfig) string {
	a := v1alpha1.Adoption{Database: r.Database, AdoptionTarget: commonv1alpha1.AdoptionTarget{From: from, To: r.Owner.Key()}}
	return fmt.Sprintf("%s under spec.adoptions of the %s of PostgreSQL", connect.AdoptionEntry(a), ConfigName(cfg))
}

// ConfigName returns the kind and name of a provider config, for messages.
func ConfigName(cfg *connect.PostgresConfig) string {
	kind := connect.KindProviderConfig
	if cfg.Object.GetNamespace() == "" {
		kind = connect.KindClusterProviderConfig
	}
	return fmt.Sprintf("%s %q", kind, cfg.Object.GetName())
}
