package bootstrap

import (
	"context"
	"errors"
	"slices"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
)

// This file creates and revokes the API keys of the provider's service account. Several control
// planes can use one account, each with its own key, so a Bootstrap revokes only its own keys.
//
// The credential (e.cred) is the Secret that identifies them. KeyID is the current key, and
// RetiredKeyID the previous one. An interrupted attempt can leave a key whose id was never stored.
// The server numbers keys in order, so with MayHaveStrayKeys, ids above LastKeyID are such keys.

// A keyList has the keys of the account on the server.
type keyList struct {
	keys []terdut.KeyInfo
	// unsupported is true if the server cannot list keys.
	unsupported bool
}

func (l keyList) has(id int64) bool { return slices.Contains(l.keys, terdut.KeyInfo{ID: id}) }

// listKeys reads the keys of the account. Without an error, the server has accepted the key of the
// client, even if it cannot list keys.
func (e *external) listKeys(ctx context.Context, cl *terdut.Client) (keyList, error) {
	keys, err := cl.ServiceAccountKeys(ctx, e.cred.ServiceAccountID)
	if terdut.IsUnsupported(err) {
		return keyList{unsupported: true}, nil
	}
	return keyList{keys: keys}, err
}

// rotate creates a new key if the spec requests one, and then revokes the unused keys.
func (e *external) rotate(ctx context.Context, mg *v1alpha1.Bootstrap, observed keyList) error {
	if e.cred.Trigger == trigger(mg) {
		return e.revokeUnusedKeys(ctx, mg, observed)
	}
	if observed.has(e.cred.KeyID) {
		// Finish the last rotation first. With its LastKeyID, keys that other control planes have
		// created since would count as this object's.
		if err := e.revokeUnusedKeys(ctx, mg, observed); err != nil {
			return err
		}
		e.cred.MayHaveStrayKeys = false
	}
	if err := e.createKey(ctx, mg, e.server.WithToken(e.cred.Token)); err != nil {
		return err
	}
	list, err := e.listKeys(ctx, e.server.WithToken(e.cred.Token)) // This verifies the new key.
	if err != nil {
		return err
	}
	return e.revokeUnusedKeys(ctx, mg, list)
}

// ownsKey reports whether this object has created a key: the current one, the previous one, or one
// of an interrupted attempt.
func (e *external) ownsKey(id int64) bool {
	cred := e.cred
	if id == cred.KeyID || id == cred.RetiredKeyID {
		return true
	}
	// The attempts began after LastKeyID, and ended when a new key was stored.
	newKeyStored := cred.KeyID > cred.LastKeyID
	duringAttempts := id > cred.LastKeyID && (!newKeyStored || id < cred.KeyID)
	return cred.MayHaveStrayKeys && duringAttempts
}

// unusedKeys returns the keys that this object has created and does not use.
func (e *external) unusedKeys(list keyList) []int64 {
	var ids []int64
	if list.unsupported && e.cred.RetiredKeyID != 0 {
		ids = append(ids, e.cred.RetiredKeyID)
	}
	for _, k := range list.keys {
		if k.ID != e.cred.KeyID && e.ownsKey(k.ID) {
			ids = append(ids, k.ID)
		}
	}
	return ids
}

// createKey creates and stores a key of the account. It first stores the highest id of the existing
// keys, to recognise the keys of interrupted attempts.
func (e *external) createKey(ctx context.Context, mg *v1alpha1.Bootstrap, cl *terdut.Client) error {
	cred := e.cred
	if cred.RetiredKeyID != 0 {
		// The credential can store only one previous key.
		if err := cl.DeleteServiceAccountKey(ctx, cred.ServiceAccountID, cred.RetiredKeyID); err != nil && !terdut.IsNotFound(err) {
			return err
		}
		if err := cred.ForgetRetiredKey(ctx, cl); err != nil {
			return err
		}
	}
	firstAttempt := !cred.MayHaveStrayKeys
	if firstAttempt {
		list, err := e.listKeys(ctx, cl)
		if err != nil {
			return err
		}
		// If the server cannot list keys, those of interrupted attempts remain. No client has ever
		// received them.
		cred.MayHaveStrayKeys, cred.LastKeyID = !list.unsupported, 0
		for _, k := range list.keys {
			cred.LastKeyID = max(cred.LastKeyID, k.ID)
		}
		if err := e.store.Save(ctx, cred); err != nil {
			return err
		}
	}
	k, err := cl.CreateServiceAccountKey(ctx, cred.ServiceAccountID)
	if err != nil {
		if firstAttempt && !terdut.IsUncertain(err) {
			// The server did not create it, so a key that appears later has another owner.
			cred.MayHaveStrayKeys = false
			err = errors.Join(err, e.store.Save(ctx, cred))
		}
		return err
	}
	if firstAttempt {
		cred.MayHaveStrayKeys = false // No attempt has left a key to revoke.
	}
	if err := e.storeKey(ctx, mg, cred.ServiceAccountID, *k); err != nil {
		return err
	}
	e.Event(mg, reasonKey, "created key %d of service account %d", k.ID, cred.ServiceAccountID)
	return nil
}

// storeKey stores a new key of the account, and forgets the key of the server's first user.
func (e *external) storeKey(ctx context.Context, mg *v1alpha1.Bootstrap, account int64, k terdut.APIKey) error {
	cred := e.cred
	cred.SetKey(account, k, trigger(mg))
	cred.CABundle = e.caBundle
	cred.AdminToken, cred.RejectedKeyVersion, cred.CreatingAccount = "", "", false
	return e.store.SaveWithRetry(ctx, cred)
}

// revokeUnusedKeys revokes the unused keys of this object. They stay in the credential until the
// next reconcile has verified that they are gone.
func (e *external) revokeUnusedKeys(ctx context.Context, mg *v1alpha1.Bootstrap, list keyList) error {
	cred, cl := e.cred, e.server.WithToken(e.cred.Token)
	var unused []int64
	if list.unsupported || list.has(cred.KeyID) { // A list without the current key is not reliable.
		unused = e.unusedKeys(list)
	}
	for _, id := range unused {
		if err := cl.DeleteServiceAccountKey(ctx, cred.ServiceAccountID, id); err != nil && !terdut.IsNotFound(err) {
			return err
		}
		e.Event(mg, reasonRevoked, "revoked key %d of service account %d", id, cred.ServiceAccountID)
	}
	previous := *cred
	if list.unsupported {
		// MayHaveStrayKeys stays set, in case a later version of the server can list keys.
		if err := cred.ForgetRetiredKey(ctx, cl); err != nil {
			return err
		}
	} else if list.has(cred.KeyID) && len(unused) == 0 {
		cred.RetiredKeyID, cred.RetiredToken = 0, ""
		cred.MayHaveStrayKeys, cred.LastKeyID = false, 0
	}
	cred.RejectedKeyVersion, cred.CABundle = "", e.caBundle
	if previous == *cred {
		return nil
	}
	return e.store.Save(ctx, cred)
}
