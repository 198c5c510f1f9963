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
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

// An accountState decides what the deletion policy Delete does on the server. Several control
// planes can share one service account, each with its own API keys.
//
//	state            the account                                       action
//	exclusive        was created by this object, has only its keys     delete it, or else revoke the keys
//	shared           existed before, or may have other keys            revoke the keys of this object
//	nothingToRemove  is shared, and has no key of this object          none
type accountState int

const (
	exclusive accountState = iota
	shared
	nothingToRemove
)

func (e *external) observeDeleted(ctx context.Context, mg *v1alpha1.Bootstrap) (managed.ExternalObservation, error) {
	team, err := e.blockingTeam(ctx, mg)
	if team != "" {
		e.inUse = true
		return managed.ExternalObservation{}, report.Blocked(v1alpha1.ReasonInUse, "Team %q uses this account: it must be deleted first", team)
	}
	return managed.ExternalObservation{ResourceExists: e.cred.Stored(), ResourceUpToDate: true}, err
}

// Delete deletes the account and the credential, which is the Secret with its API key. With the
// policy Retain, it keeps both for the next Bootstrap with this name and server.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	switch {
	case e.inUse: // Observe has reported it.
		return nil
	case e.cred.AnyToken() == "": // The server has never issued a key.
		return e.store.Delete(ctx, e.cred)
	case mg.Spec.ForProvider.DeletionPolicy != commonv1alpha1.DeletionDelete:
		return e.retain(ctx, mg)
	}
	err := e.removeAccount(ctx, mg)
	serverUnusable := terdut.IsUnreachable(err) || terdut.IsUnauthorized(err)
	if !serverUnusable {
		e.outages.Reset(e.cred.Endpoint)
	} else if e.outages.GracePeriodExpired(e.cred.Endpoint) {
		e.Orphaned(mg, err)
		return e.retain(ctx, mg) // The server may come back.
	}
	if err != nil {
		return err
	}
	e.Event(mg, reasonDeleted, "revoked the key of this object, and deleted the service account if that is possible and it has no other keys")
	return e.store.Delete(ctx, e.cred)
}

func (e *external) retain(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	if err := e.store.Retain(ctx, e.cred); err != nil {
		return err
	}
	e.Event(mg, reasonRetained, "retained the credential for a Bootstrap with the same name and server")
	return nil
}

// removeAccount carries out the action for the state of the account, and verifies the result.
func (e *external) removeAccount(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	cred := e.cred
	cl, err := e.terdut.Client(cred.Endpoint, cred.CABundle, cred.AnyToken())
	if err != nil {
		return err
	}
	if cred.ServiceAccountID == 0 { // The provider was interrupted before it stored an account.
		a, err := cl.FindServiceAccount(ctx, mg.Spec.ForProvider.ServiceAccountName)
		if err != nil {
			return err
		}
		if a == nil {
			return nil
		}
		cred.ServiceAccountID = a.ID
		cred.AccountExisted = !cred.CreatingAccount // It is this object's only if it has sent a create.
	}
	keys, err := cl.ServiceAccountKeys(ctx, cred.ServiceAccountID)
	revokedByEarlierAttempt := terdut.IsUnauthorized(err) && cred.DeletingAccount
	if terdut.IsNotFound(err) || revokedByEarlierAttempt {
		return nil
	}
	if err != nil {
		return err
	}
	state := e.accountStateOf(keys)
	if state == nothingToRemove {
		return nil
	}
	// Store the intent first. After an interruption, a rejected key then means that the deletion
	// succeeded.
	cred.CreatingAccount, cred.DeletingAccount = false, true
	if err := e.store.Save(ctx, cred); err != nil {
		return err
	}
	// The deletion revokes the client's own key, so a refused key can mean success.
	if err := e.deleteAccountOrKeys(ctx, cl, state, keys); err != nil && !isKeyRefused(err) {
		return err
	}
	return e.verifyRemoved(ctx, cl)
}

// accountStateOf returns the state of an existing account with these keys.
func (e *external) accountStateOf(list terdut.KeyList) accountState {
	mayHaveOtherKeys := list.Unsupported || slices.ContainsFunc(list.IDs, func(id int64) bool { return !e.ownsKey(id) })
	if !e.cred.AccountExisted && !mayHaveOtherKeys {
		return exclusive
	}
	// This object's keys are the current one, and unused ones from rotations and interrupted attempts.
	if e.cred.Token != "" || len(e.unusedKeys(list)) > 0 {
		return shared
	}
	return nothingToRemove
}

// verifyRemoved verifies the deletion. Usually cl has the account's key, and the proof is that the
// server refuses it. If the account's key was never stored, cl has the key of the server's first
// user, which still works. Then the account must be gone or have nothing to remove.
func (e *external) verifyRemoved(ctx context.Context, cl *terdut.Client) error {
	keys, err := cl.ServiceAccountKeys(ctx, e.cred.ServiceAccountID)
	switch {
	case isKeyRefused(err): // This includes an account that is gone.
		return nil
	case err != nil:
		return err
	case e.accountStateOf(keys) != nothingToRemove:
		return connect.WithReason(fmt.Errorf("service account %d still exists after it was deleted", e.cred.ServiceAccountID), v1alpha1.ReasonUnreachable)
	}
	return nil
}

// deleteAccountOrKeys deletes an exclusive account. If the account is shared, or the server cannot
// delete accounts, it revokes the keys of this object instead.
func (e *external) deleteAccountOrKeys(ctx context.Context, cl *terdut.Client, state accountState, list terdut.KeyList) error {
	if state == exclusive {
		if err := cl.DeleteServiceAccount(ctx, e.cred.ServiceAccountID); !terdut.IsUnsupported(err) {
			return err
		}
	}
	ids := e.unusedKeys(list)
	if e.cred.Token != "" { // The current key is last, because the requests use it.
		ids = append(ids, e.cred.KeyID)
	}
	for _, id := range ids {
		if err := cl.DeleteServiceAccountKey(ctx, e.cred.ServiceAccountID, id); err != nil && !terdut.IsNotFound(err) {
			return err
		}
	}
	return nil
}

// blockingTeam returns the name of a Team that uses this account, or an empty string. While the
// namespace is being deleted, a Team of another namespace counts only if it is being deleted as
// well. Otherwise, that Team could block the deletion of the namespace for ever.
func (e *external) blockingTeam(ctx context.Context, mg *v1alpha1.Bootstrap) (string, error) {
	configs := &v1alpha1.ProviderConfigList{}
	err := e.kube.List(ctx, configs, client.InNamespace(mg.GetNamespace()), client.MatchingFields{index.ConfigByBootstrap: mg.GetName()})
	if err != nil {
		return "", fmt.Errorf("cannot list ProviderConfigs: %w", err)
	}
	inOtherNamespace := ""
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
			inOtherNamespace = name
		}
	}
	if inOtherNamespace == "" {
		return "", nil
	}
	terminating, err := owner.NamespaceTerminating(ctx, e.live, mg.GetNamespace())
	if err != nil || terminating {
		return "", err
	}
	return inOtherNamespace, nil
}
