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

// This file creates the provider's service account on the server. The server shows a key only once,
// and a response can get lost. So the credential Secret (e.cred) stores the progress:
//
//	AdminToken        the key of the server's first user, kept until Token is stored
//	Token             the key of the service account, which is the result
//	CreatingAccount   a create was sent, so an account with the name in the spec is the provider's
//	AccountExisted    the provider did not create the account, and never deletes it
//	MayHaveStrayKeys  keys with an id above LastKeyID may be from lost responses; keys.go revokes them

// acquireKey gets and stores a key for the service account. It tries four sources in order. If
// the server rejects the key of source 2 or 3, it tries the next. Any other result, success or
// error, is final.
func (e *external) acquireKey(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	if !e.cred.Stored() {
		uid, err := e.namespaceUID(ctx, mg)
		if err != nil {
			return err
		}
		e.cred.Endpoint, e.cred.CABundle = e.server.Endpoint(), e.caBundle
		e.cred.Trigger, e.cred.NamespaceUID = trigger(mg), uid
	}
	// 1. The credential of a deleted Bootstrap.
	if e.cred.AnyToken() == "" {
		if err := e.inheritCredential(ctx, mg); err != nil {
			return err
		}
		if e.cred.Token != "" {
			return nil // The inherited credential has a key of the account.
		}
	}
	// The other sources make the server issue a key. Create the Secret for it first.
	if !e.cred.Stored() {
		if err := e.store.Save(ctx, e.cred); err != nil {
			return err
		}
	}
	// 2. The key of the server's first user, which an interrupted attempt has stored.
	if e.cred.AdminToken != "" {
		if err := e.ensureAccount(ctx, mg, e.cred.AdminToken); !terdut.IsUnauthorized(err) {
			return err
		}
		e.cred.AdminToken = "" // The server was reset.
	}
	// 3. The administrator's key in the spec.
	key, adminKeyVersion, err := e.adminKey(ctx, mg)
	if err != nil {
		return err
	}
	if key != "" {
		if err := e.ensureAccount(ctx, mg, key); !terdut.IsUnauthorized(err) {
			return err
		}
	}
	// 4. A new first user.
	if err := e.createFirstUser(ctx, mg, adminKeyVersion); err != nil {
		return err
	}
	return e.ensureAccount(ctx, mg, e.cred.AdminToken)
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

// createFirstUser creates the first user of the server. This is the only request without a key, and
// the server accepts it once. adminKeyVersion identifies the key in the spec that did not help.
func (e *external) createFirstUser(ctx context.Context, mg *v1alpha1.Bootstrap, adminKeyVersion string) error {
	cred, p := e.cred, mg.Spec.ForProvider
	key, err := e.server.Bootstrap(ctx, p.AdminUsername, p.AdminEmail)
	if terdut.IsForbidden(err) { // The server has users. Do not try again until the spec has another key.
		cred.RejectedKeyVersion = adminKeyVersion
		if err := e.store.Save(ctx, cred); err != nil {
			return err
		}
		return errStateLost
	}
	if err != nil {
		return err
	}
	// The server is new, so the stored account and its keys belong to a previous server.
	cred.ServerID, cred.AdminToken = string(uuid.NewUUID()), key
	cred.AccountExisted, cred.CreatingAccount, cred.MayHaveStrayKeys = false, false, false
	cred.RejectedKeyVersion = ""
	cred.ClearAccount()
	if err := e.store.SaveWithRetry(ctx, cred); err != nil {
		return err
	}
	e.Event(mg, reasonBootstrapped, "created the first user %q of the server", p.AdminUsername)
	return nil
}

// ensureAccount creates the service account with an administrator's key, or a key for an existing
// account.
func (e *external) ensureAccount(ctx context.Context, mg *v1alpha1.Bootstrap, admin terdut.Secret) error {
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
		// The credential does not know this account. Decide whether the provider has created it.
		createInterrupted := cred.CreatingAccount
		serverSetUpByProvider := admin == cred.AdminToken // Then no other user had a key to create it.
		createdByProvider := createInterrupted || serverSetUpByProvider
		cred.ClearAccount()
		cred.ServiceAccountID = a.ID
		cred.AccountExisted = !createdByProvider
		cred.MayHaveStrayKeys = createInterrupted // The lost response had the account's first key.
	}
	return e.createKey(ctx, mg, cl)
}

// createAccount creates the account, whose name must be free. It first stores this intent in the
// credential, to recognise the account after an interruption.
func (e *external) createAccount(ctx context.Context, mg *v1alpha1.Bootstrap, cl *terdut.Client) error {
	cred, name := e.cred, mg.Spec.ForProvider.ServiceAccountName
	firstAttempt := !cred.CreatingAccount
	if firstAttempt {
		cred.CreatingAccount = true
		cred.MayHaveStrayKeys, cred.LastKeyID = true, 0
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
	// No stray key exists if no earlier response was lost, and the account has only the returned key.
	if firstAttempt && !account.OtherKey {
		cred.MayHaveStrayKeys = false
	}
	if err := e.storeKey(ctx, mg, account.ID, account.Key); err != nil {
		return err
	}
	e.Event(mg, reasonAccount, "created service account %d %q", account.ID, name)
	return nil
}
