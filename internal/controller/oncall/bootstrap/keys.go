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
// The credential Secret (e.cred) identifies them. Retired and stray keys are "unused", and are revoked.
//
//	current  KeyID, the key that the provider uses
//	retired  RetiredKeyID, the key from before the last rotation
//	stray    a key that the server created, but whose response was lost, so its id is unknown
//
// Before a request that creates a key, requestKey (or createAccount in account.go) stores the flag
// MayHaveStrayKeys, and the highest existing id as StrayKeysAbove. The flag is cleared if a first
// attempt has a definite result and leaves no unknown key. Otherwise it stays set until the stray keys
// are revoked.

// rotate replaces the current key with a new one. observed is the list of keys from Observe.
func (e *external) rotate(ctx context.Context, mg *v1alpha1.Bootstrap, observed terdut.KeyList) error {
	// Clean up after the previous rotation first. A list without the current key is not reliable.
	if slices.Contains(observed.IDs, e.cred.KeyID) {
		if err := e.revokeUnusedAndSave(ctx, mg, observed); err != nil {
			return err
		}
		// The stray keys are revoked now, but revokeUnusedKeys clears the flag only with the next list.
		// Clear it here, so that requestKey stores a new StrayKeysAbove. With the old value, newer keys
		// of other control planes would count as stray.
		e.cred.MayHaveStrayKeys = false
	}
	if err := e.createKey(ctx, mg, e.server.WithToken(e.cred.Token)); err != nil {
		return err
	}
	// Token is the new key now. This request verifies it before the retired key is revoked.
	list, err := e.server.WithToken(e.cred.Token).ServiceAccountKeys(ctx, e.cred.ServiceAccountID)
	if err != nil {
		return err
	}
	return e.revokeUnusedAndSave(ctx, mg, list)
}

// ownsKey reports whether a key is the current, the retired or a stray key of this object.
func (e *external) ownsKey(id int64) bool {
	cred := e.cred
	if id == cred.KeyID || id == cred.RetiredKeyID {
		return true
	}
	// The server numbers keys in order. With StrayKeysAbove 4 and the new key 7, keys 5 and 6 are stray.
	// Until the new key is stored, all keys above 4 are.
	newKeyStored := cred.KeyID > cred.StrayKeysAbove
	belowNewKey := id < cred.KeyID || !newKeyStored
	return cred.MayHaveStrayKeys && id > cred.StrayKeysAbove && belowNewKey
}

// unusedKeys returns the retired and the stray keys.
func (e *external) unusedKeys(list terdut.KeyList) []int64 {
	var ids []int64
	if list.Unsupported && e.cred.RetiredKeyID != 0 { // The server cannot list keys, so list.IDs is empty.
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
	k, err := e.requestKey(ctx, cl)
	if err != nil {
		return err
	}
	if err := e.storeKey(ctx, mg, cred.ServiceAccountID, *k); err != nil {
		return err
	}
	e.Event(mg, reasonKey, "created key %d of service account %d", k.ID, cred.ServiceAccountID)
	return nil
}

// requestKey asks the server for a new key, and tracks whether that may have left a stray key.
// After a success, the caller must save e.cred.
func (e *external) requestKey(ctx context.Context, cl *terdut.Client) (*terdut.APIKey, error) {
	cred := e.cred
	if cred.MayHaveStrayKeys {
		// An earlier request may have left a key, so the flag stays set whatever the result is.
		return cl.CreateServiceAccountKey(ctx, cred.ServiceAccountID)
	}
	existing, err := cl.ServiceAccountKeys(ctx, cred.ServiceAccountID)
	if err != nil {
		return nil, err
	}
	// Without a list, the provider cannot tell stray keys from existing ones, so it does not track
	// them. They stay valid, but no client has received them.
	cred.MayHaveStrayKeys = !existing.Unsupported
	cred.StrayKeysAbove = slices.Max(append([]int64{0}, existing.IDs...))
	if err := e.store.Save(ctx, cred); err != nil {
		return nil, err
	}
	k, err := cl.CreateServiceAccountKey(ctx, cred.ServiceAccountID)
	if terdut.IsUncertain(err) {
		return nil, err // The server may have created a key.
	}
	cred.MayHaveStrayKeys = false // The result is definite: the server returned the key or created none.
	if err != nil {
		return nil, errors.Join(err, e.store.Save(ctx, cred))
	}
	return k, nil
}

// storeKey stores a new key of the account. It clears what was only needed to get a key: the key
// of the server's first user, and the progress of earlier attempts.
func (e *external) storeKey(ctx context.Context, mg *v1alpha1.Bootstrap, account int64, k terdut.APIKey) error {
	cred := e.cred
	cred.SetKey(account, k, trigger(mg))
	cred.CABundle = e.caBundle
	cred.FirstUserToken, cred.TriedAdminSecret = "", ""
	cred.CreatingAccount = false
	return e.store.SaveWithRetry(ctx, cred)
}

// revokeUnusedAndSave revokes the unused keys, and saves the credential if it has changed. The
// caller has verified that the current key works with the CA bundle of the spec.
func (e *external) revokeUnusedAndSave(ctx context.Context, mg *v1alpha1.Bootstrap, list terdut.KeyList) error {
	previous := *e.cred
	if err := e.revokeUnusedKeys(ctx, mg, list); err != nil {
		return err
	}
	e.cred.CABundle = e.caBundle
	e.cred.TriedAdminSecret = "" // The provider is not locked out of the server any more.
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
		// Without a list, ForgetRetiredKey verifies that the server rejects the key. If createAccount has
		// left MayHaveStrayKeys set, it stays set, in case a later version of the server can list keys.
		return cred.ForgetRetiredKey(ctx, cl)
	}
	if len(unused) == 0 {
		cred.RetiredKeyID, cred.RetiredToken = 0, ""
		cred.MayHaveStrayKeys, cred.StrayKeysAbove = false, 0
	}
	return nil
}
