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
// The credential Secret (e.cred) identifies them: the current key (KeyID), the retired key from
// before the last rotation (RetiredKeyID), and stray keys, whose id was lost with the response to
// their create. Retired and stray keys are "unused", and are revoked.
//
// To recognise stray keys, createKey stores MayHaveStrayKeys and the highest existing id (LastKeyID)
// before its request. A first attempt with a definite result clears the flag. Otherwise the flag
// stays set through all retries, until the stray keys are revoked.

// rotate creates a new key if the spec requests one, and then revokes the unused keys.
func (e *external) rotate(ctx context.Context, mg *v1alpha1.Bootstrap, observed terdut.KeyList) error {
	if e.cred.Trigger == trigger(mg) {
		return e.finishRotation(ctx, mg, observed)
	}
	if listIsReliable := slices.Contains(observed.IDs, e.cred.KeyID); listIsReliable {
		// Revoke what the last rotation has left, and clear MayHaveStrayKeys, so that createKey stores a
		// new LastKeyID. Otherwise, newer keys of other control planes would count as stray.
		if err := e.finishRotation(ctx, mg, observed); err != nil {
			return err
		}
		e.cred.MayHaveStrayKeys = false
	}
	if err := e.createKey(ctx, mg, e.server.WithToken(e.cred.Token)); err != nil {
		return err
	}
	list, err := e.server.WithToken(e.cred.Token).ServiceAccountKeys(ctx, e.cred.ServiceAccountID) // This verifies the new key.
	if err != nil {
		return err
	}
	return e.finishRotation(ctx, mg, list)
}

// ownsKey reports whether a key is the current, the retired or a stray key of this object.
func (e *external) ownsKey(id int64) bool {
	cred := e.cred
	if id == cred.KeyID || id == cred.RetiredKeyID {
		return true
	}
	// The server numbers keys in order. With LastKeyID 4 and the new key 7, keys 5 and 6 are stray.
	// Until the new key is stored, all keys above 4 are.
	newKeyStored := cred.KeyID > cred.LastKeyID
	belowNewKey := id < cred.KeyID || !newKeyStored
	return cred.MayHaveStrayKeys && id > cred.LastKeyID && belowNewKey
}

// unusedKeys returns the retired and the stray keys.
func (e *external) unusedKeys(list terdut.KeyList) []int64 {
	var ids []int64
	if list.Unsupported && e.cred.RetiredKeyID != 0 {
		ids = append(ids, e.cred.RetiredKeyID)
	}
	for _, id := range list.IDs {
		if id != e.cred.KeyID && e.ownsKey(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// createKey creates and stores a key of the account. The current key becomes the retired one.
func (e *external) createKey(ctx context.Context, mg *v1alpha1.Bootstrap, cl *terdut.Client) error {
	cred := e.cred
	if cred.RetiredKeyID != 0 {
		// The credential can store only one retired key, so revoke the last one now.
		if err := cl.DeleteServiceAccountKey(ctx, cred.ServiceAccountID, cred.RetiredKeyID); err != nil && !terdut.IsNotFound(err) {
			return err
		}
		if err := cred.ForgetRetiredKey(ctx, cl); err != nil {
			return err
		}
	}
	firstAttempt := !cred.MayHaveStrayKeys
	if firstAttempt {
		list, err := cl.ServiceAccountKeys(ctx, cred.ServiceAccountID)
		if err != nil {
			return err
		}
		// If the server cannot list keys, stray keys cannot be revoked. But no client has received them.
		cred.MayHaveStrayKeys, cred.LastKeyID = !list.Unsupported, 0
		for _, id := range list.IDs {
			cred.LastKeyID = max(cred.LastKeyID, id)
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
		cred.MayHaveStrayKeys = false // No response was lost. storeKey saves this.
	}
	if err := e.storeKey(ctx, mg, cred.ServiceAccountID, *k); err != nil {
		return err
	}
	e.Event(mg, reasonKey, "created key %d of service account %d", k.ID, cred.ServiceAccountID)
	return nil
}

// storeKey stores a new key of the account. It clears what was only needed to get a key: the key
// of the server's first user, and the progress of earlier attempts.
func (e *external) storeKey(ctx context.Context, mg *v1alpha1.Bootstrap, account int64, k terdut.APIKey) error {
	cred := e.cred
	cred.SetKey(account, k, trigger(mg))
	cred.CABundle = e.caBundle
	cred.AdminToken, cred.RejectedKeyVersion = "", ""
	cred.CreatingAccount = false
	return e.store.SaveWithRetry(ctx, cred)
}

// finishRotation revokes the unused keys, and saves the credential if it has changed.
func (e *external) finishRotation(ctx context.Context, mg *v1alpha1.Bootstrap, list terdut.KeyList) error {
	previous := *e.cred
	if err := e.revokeUnusedKeys(ctx, mg, list); err != nil {
		return err
	}
	// The current key works with the CA bundle of the spec, so an earlier failure is over.
	e.cred.RejectedKeyVersion, e.cred.CABundle = "", e.caBundle
	if previous == *e.cred {
		return nil
	}
	return e.store.Save(ctx, e.cred)
}

// revokeUnusedKeys revokes the unused keys. e.cred keeps tracking them until a list has no unused
// key, which is usually the list of the next reconcile.
func (e *external) revokeUnusedKeys(ctx context.Context, mg *v1alpha1.Bootstrap, list terdut.KeyList) error {
	if !list.Unsupported && !slices.Contains(list.IDs, e.cred.KeyID) {
		return nil // A list without the current key is not reliable.
	}
	cred, cl := e.cred, e.server.WithToken(e.cred.Token)
	unused := e.unusedKeys(list)
	for _, id := range unused {
		if err := cl.DeleteServiceAccountKey(ctx, cred.ServiceAccountID, id); err != nil && !terdut.IsNotFound(err) {
			return err
		}
		e.Event(mg, reasonRevoked, "revoked key %d of service account %d", id, cred.ServiceAccountID)
	}
	if list.Unsupported {
		// Without a list, ForgetRetiredKey verifies that the server rejects the key. MayHaveStrayKeys
		// stays set, in case a later version of the server can list keys.
		return cred.ForgetRetiredKey(ctx, cl)
	}
	if len(unused) == 0 {
		cred.RetiredKeyID, cred.RetiredToken = 0, ""
		cred.MayHaveStrayKeys, cred.LastKeyID = false, 0
	}
	return nil
}
