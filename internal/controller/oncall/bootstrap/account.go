package bootstrap

import (
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

const (
	reasonBootstrapped event.Reason = "BootstrappedServer"
	reasonAccount      event.Reason = "CreatedServiceAccount"
	reasonKey          event.Reason = "CreatedKey"
	reasonRevoked      event.Reason = "RevokedKey"
	reasonTakenOver    event.Reason = "TookOverCredential"
	reasonDeleted      event.Reason = "DeletedServiceAccount"
	reasonRetained     event.Reason = "RetainedCredential"
)

// This file creates the provider's service account on the server. That needs an administrator's
// key: either from the spec, or that of the first user, whom the provider creates on an empty server.
//
// The server shows a key only once, and a response can get lost. So the credential Secret (e.cred)
// stores the progress:
//
//	FirstUserToken    the key of the server's first user, kept until Token is stored
//	Token             the key of the service account, which is the result
//	CreatingAccount   a create was sent, so an account with the name in the spec is the provider's
//	AccountExisted    the provider did not create the account, and never deletes it
//	MayHaveStrayKeys  keys with an id above StrayKeysAbove may be from lost responses; see keys.go

// acquireKey gets and stores a key for the service account. It takes over the key of a deleted
// Bootstrap if it can. Otherwise it gets a new key from the server.
func (e *external) acquireKey(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	if !e.cred.Stored() {
		uid, err := e.namespaceUID(ctx, mg)
		if err != nil {
			return err
		}
		e.cred.Endpoint, e.cred.CABundle = e.server.Endpoint(), e.caBundle
		e.cred.Trigger, e.cred.NamespaceUID = trigger(mg), uid
	}
	if e.cred.AnyToken() == "" {
		if err := e.inheritCredential(ctx, mg); err != nil {
			return err
		}
		if e.cred.Token != "" {
			return nil // The inherited credential has a key of the account.
		}
	}
	// Create the Secret before the server issues a key that must be stored in it.
	if !e.cred.Stored() {
		if err := e.store.Save(ctx, e.cred); err != nil {
			return err
		}
	}
	return e.acquireKeyFromServer(ctx, mg)
}

// acquireKeyFromServer calls createAccountOrKey with up to three administrators' keys in order. It
// tries the next key only if the server rejects one as unauthorized.
func (e *external) acquireKeyFromServer(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	// 1. The key of the server's first user, which an interrupted attempt has stored.
	if e.cred.FirstUserToken != "" {
		if err := e.createAccountOrKey(ctx, mg, e.cred.FirstUserToken); !terdut.IsUnauthorized(err) {
			return err // Success (nil), or a failure that is not a rejected key.
		}
		e.cred.FirstUserToken = "" // The server rejects it, for example after a reset.
	}
	// 2. The administrator's key in the spec.
	adminKey, adminSecretVersion, err := e.adminKey(ctx, mg)
	if err != nil {
		return err
	}
	if adminKey != "" {
		if err := e.createAccountOrKey(ctx, mg, adminKey); !terdut.IsUnauthorized(err) {
			return err // Success (nil), or a failure that is not a rejected key.
		}
	}
	// 3. The key of a new first user.
	if err := e.createFirstUser(ctx, mg, adminSecretVersion); err != nil {
		return err
	}
	return e.createAccountOrKey(ctx, mg, e.cred.FirstUserToken)
}

// inheritCredential takes over the credential that a deleted Bootstrap with the same name and server
// has left, if there is one.
func (e *external) inheritCredential(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	old, err := e.store.Predecessor(ctx, e.cred)
	if err != nil || old == nil {
		return err
	}
	e.cred.Inherit(old)
	e.cred.CABundle = e.caBundle
	if err := e.store.Save(ctx, e.cred); err != nil {
		return err
	}
	e.Event(mg, reasonTakenOver, "took over the credential that was retained for this server")
	return e.store.Delete(ctx, old)
}

// namespaceUID returns the uid of the namespace of a Bootstrap. The Bootstrap may come from an
// outdated cache, and its namespace may have been recreated since. So namespaceUID verifies that
// the Bootstrap still exists after it has read the namespace.
func (e *external) namespaceUID(ctx context.Context, mg *v1alpha1.Bootstrap) (types.UID, error) {
	ns, err := connect.Namespace(ctx, e.live, mg.GetNamespace())
	if err != nil {
		return "", err
	}
	current := &v1alpha1.Bootstrap{}
	if err := e.live.Get(ctx, client.ObjectKeyFromObject(mg), current); err != nil {
		return "", fmt.Errorf("cannot get Bootstrap: %w", err)
	}
	if current.GetUID() != mg.GetUID() {
		return "", errors.New("the Bootstrap was deleted and created again")
	}
	return ns.GetUID(), nil
}

// createFirstUser creates the first user of an empty server, which needs no key, and stores that
// user's key. If the server has users, it returns errStateLost and stores adminSecretVersion, so
// that the next attempt waits until the administrator's Secret in the spec changes.
func (e *external) createFirstUser(ctx context.Context, mg *v1alpha1.Bootstrap, adminSecretVersion string) error {
	cred, p := e.cred, mg.Spec.ForProvider
	key, err := e.server.Bootstrap(ctx, p.AdminUsername, p.AdminEmail)
	if terdut.IsForbidden(err) { // The server has users.
		cred.TriedAdminSecret = adminSecretVersion
		if err := e.store.Save(ctx, cred); err != nil {
			return err
		}
		return errStateLost
	}
	if err != nil {
		return err
	}
	cred.ServerID, cred.FirstUserToken = string(uuid.NewUUID()), key
	// The server was empty, so anything stored about an account is from a previous server.
	cred.AccountExisted, cred.CreatingAccount, cred.MayHaveStrayKeys = false, false, false
	cred.TriedAdminSecret = ""
	cred.ClearAccount()
	if err := e.store.SaveWithRetry(ctx, cred); err != nil {
		return err
	}
	e.Event(mg, reasonBootstrapped, "created the first user %q of the server", p.AdminUsername)
	return nil
}

// createAccountOrKey creates the service account with its first key. If the account exists, it
// creates another key for it. admin is the administrator's key for these requests.
func (e *external) createAccountOrKey(ctx context.Context, mg *v1alpha1.Bootstrap, admin terdut.Secret) error {
	cred, name, cl := e.cred, mg.Spec.ForProvider.ServiceAccountName, e.server.WithToken(admin)
	a, err := cl.FindServiceAccount(ctx, name)
	switch {
	case err != nil:
		return err
	case a == nil:
		return e.createAccount(ctx, mg, cl)
	case a.Scope != terdut.ScopeInstance:
		return report.Blocked(v1alpha1.ReasonConflict,
			"service account %d has the name %q and can access one team only: choose another serviceAccountName", a.ID, name)
	}
	if a.ID != cred.ServiceAccountID {
		// The credential does not know this account. It is the provider's if an earlier attempt has sent
		// a create, or if the provider has set up the server, because then no other user had a key.
		createInterrupted := cred.CreatingAccount
		serverSetUpByProvider := admin == cred.FirstUserToken
		cred.ClearAccount()
		cred.ServiceAccountID = a.ID
		cred.AccountExisted = !createInterrupted && !serverSetUpByProvider
		cred.MayHaveStrayKeys = createInterrupted // The lost response had the account's first key.
	}
	return e.createKey(ctx, mg, cl)
}

// createAccount creates the account, whose name must be free. It first stores this intent in the
// credential, to recognise the account after an interruption.
func (e *external) createAccount(ctx context.Context, mg *v1alpha1.Bootstrap, cl *terdut.Client) error {
	cred, name := e.cred, mg.Spec.ForProvider.ServiceAccountName
	// Only a first attempt can rule out a lost response. In a retry, the earlier one may have been lost.
	firstAttempt := !cred.CreatingAccount
	if firstAttempt {
		cred.CreatingAccount = true
		cred.MayHaveStrayKeys, cred.StrayKeysAbove = true, 0
		if err := e.store.Save(ctx, cred); err != nil {
			return err
		}
	}
	account, err := cl.CreateServiceAccount(ctx, name, terdut.ScopeInstance, 0)
	if err != nil {
		if firstAttempt && !terdut.IsUncertain(err) {
			// The server did not create it, so an account that appears later has another owner.
			cred.CreatingAccount, cred.MayHaveStrayKeys = false, false
			err = errors.Join(err, e.store.Save(ctx, cred))
		}
		return err
	}
	cred.AccountExisted = false
	// OtherKey means that the server has created a second key with an unknown id, which is stray too.
	if firstAttempt && !account.OtherKey {
		cred.MayHaveStrayKeys = false
	}
	if err := e.storeKey(ctx, mg, account.ID, account.Key); err != nil {
		return err
	}
	e.Event(mg, reasonAccount, "created service account %d %q", account.ID, name)
	return nil
}
