package bootstrap

import (
	"context"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"sigs.k8s.io/controller-runtime/pkg/client"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

func (e *external) observeDeleted(ctx context.Context, mg *v1alpha1.Bootstrap) (managed.ExternalObservation, error) {
	user, err := e.user(ctx, mg)
	if err == nil && user != "" {
		err = report.Stopped(v1alpha1.ReasonInUse, "Team %q uses this account: it must be deleted first", user)
	}
	if err != nil {
		return e.Problem(mg, err)
	}
	return managed.ExternalObservation{ResourceExists: e.cred.Stored(), ResourceUpToDate: true}, nil
}

// Delete deletes the account and the credential, or retains the credential for the next Bootstrap
// with this name and server.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.Bootstrap) (managed.ExternalDelete, error) {
	if user, err := e.user(ctx, mg); err != nil || user != "" || !e.cred.Stored() {
		return managed.ExternalDelete{}, err
	}
	if mg.Spec.ForProvider.DeletionPolicy != commonv1alpha1.DeletionDelete {
		return managed.ExternalDelete{}, e.retain(ctx, mg)
	}
	err := e.remove(ctx, mg)
	unreachable := terdut.IsUnavailable(err) || terdut.IsNotAPI(err) || terdut.IsUnauthorized(err)
	if unreachable && e.outages.GracePeriodExpired(e.cred.Endpoint) {
		// Nothing needs the account any more. The credential is retained in case the server comes
		// back.
		e.Release(mg, err)
		return managed.ExternalDelete{}, e.retain(ctx, mg)
	}
	if !unreachable {
		e.outages.Reset(e.cred.Endpoint)
	}
	if err != nil {
		return managed.ExternalDelete{}, e.Fail(mg, err)
	}
	return managed.ExternalDelete{}, e.store.Delete(ctx, e.cred)
}

func (e *external) retain(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	if !e.cred.Complete() && e.cred.AdminToken == "" {
		return e.store.Delete(ctx, e.cred)
	}
	if err := e.storeNamespace(ctx, mg); err != nil {
		return err
	}
	if err := e.store.Retain(ctx, e.cred); err != nil {
		return err
	}
	e.Event(mg, reasonRetained, "retained the credential for a Bootstrap with the same name and server")
	return nil
}

// remove deletes the account. If the account existed before or has other users, remove only revokes
// the keys of this object.
func (e *external) remove(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	c := e.cred
	token := c.Token
	if token == "" {
		token = c.AdminToken
	}
	if token == "" {
		return nil
	}
	cl, err := e.terdut.Client(c.Endpoint, c.CABundle, token)
	if err != nil {
		return err
	}
	if c.ServiceAccountID == 0 {
		// The create was interrupted before the id was stored.
		a, err := cl.FindServiceAccount(ctx, mg.Spec.ForProvider.ServiceAccountName)
		if err != nil || a == nil {
			return err
		}
		c.ServiceAccountID, c.AccountExisted = a.ID, c.Pending != credential.PendingAccount
	}
	id := c.ServiceAccountID
	for range 2 { // The second iteration verifies the deletion.
		keys, err := cl.ServiceAccountKeys(ctx, id)
		switch {
		case terdut.IsNotFound(err), terdut.IsUnauthorized(err) && c.Pending == credential.PendingDeletion:
			// The key is deleted with its account.
			e.Event(mg, reasonDeleted, "deleted service account %d, or only the key of this object if the account has other users", id)
			return nil
		case err != nil && !terdut.IsUnsupported(err):
			return err
		}
		if c.Pending != credential.PendingDeletion {
			c.Pending = credential.PendingDeletion
			if err := e.store.Save(ctx, c); err != nil {
				return err
			}
		}
		e.keysHidden = err != nil
		shared := c.AccountExisted || slices.ContainsFunc(keys, func(k terdut.KeyInfo) bool { return !e.created(k.ID) })
		if e.keysHidden || shared {
			if err := e.revokeAll(ctx, cl, keys); err != nil || c.Token == "" {
				return err
			}
		} else if err := cl.DeleteServiceAccount(ctx, id); err != nil && !refused(err) {
			return err
		}
	}
	return connect.WithReason(fmt.Errorf("service account %d still exists after it was deleted", id), v1alpha1.ReasonUnreachable)
}

// revokeAll revokes the keys of this object. The current key is the last one, because the requests
// use it.
func (e *external) revokeAll(ctx context.Context, cl *terdut.Client, keys []terdut.KeyInfo) error {
	e.keys = keys
	ids := e.unused()
	if e.cred.KeyID != 0 {
		ids = append(ids, e.cred.KeyID)
	}
	for _, id := range ids {
		if err := cl.DeleteServiceAccountKey(ctx, e.cred.ServiceAccountID, id); err != nil && !refused(err) {
			return err
		}
	}
	return nil
}

// user returns the name of a Team that uses this account, or an empty string. While the namespace
// is being deleted, a Team of another namespace counts only if it is being deleted as well.
// Otherwise, that Team could block the deletion of the namespace for ever.
func (e *external) user(ctx context.Context, mg *v1alpha1.Bootstrap) (string, error) {
	configs := &v1alpha1.ProviderConfigList{}
	err := e.kube.List(ctx, configs, client.InNamespace(mg.GetNamespace()), client.MatchingFields{index.ConfigByBootstrap: mg.GetName()})
	if err != nil {
		return "", fmt.Errorf("cannot list ProviderConfigs: %w", err)
	}
	elsewhere := ""
	for i := range configs.Items {
		teams := &v1alpha1.TeamList{}
		key := connect.ConfigKey(connect.KindProviderConfig, mg.GetNamespace(), configs.Items[i].GetName())
		if err := e.kube.List(ctx, teams, client.MatchingFields{connect.IndexConfig: key}); err != nil {
			return "", fmt.Errorf("cannot list Teams: %w", err)
		}
		for j := range teams.Items {
			t := &teams.Items[j]
			name := t.GetNamespace() + "/" + t.GetName()
			if t.GetNamespace() == mg.GetNamespace() || meta.WasDeleted(t) {
				return name, nil
			}
			elsewhere = name
		}
	}
	if elsewhere == "" {
		return "", nil
	}
	terminating, err := owner.NamespaceTerminating(ctx, e.live, mg.GetNamespace())
	if err != nil || terminating {
		return "", err
	}
	return elsewhere, nil
}
