package bootstrap

import (
	"context"
	"errors"
	"strconv"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// A Bootstrap deals with three API keys. The result is the account's key (cred.Token). Except in a
// rotation, creating it needs one of the other two: the key of the server's first user
// (cred.FirstUserToken), or the administrator's key from the Secret in adminKeySecretRef.
//
// To get the account's key, acquireKey tries the credential of a deleted Bootstrap, a stored key of
// the first user, and the administrator's key, in this order. Last, it tries to create the first
// user. If the server has users already, the provider is locked out and reports errStateLost.

// external reconciles one Bootstrap once. Its methods only return their errors:
// report.ErrorsAsConditions shows them in the status.
type external struct {
	*connector

	// server is a client without a key. It is nil for an object that is deleted.
	server   *terdut.Client
	caBundle string
	// cred is the Secret with the account's API key, and with the progress towards that key. It may
	// not be stored yet.
	cred *credential.Credential

	// Observe sets the following fields for Update and Delete.
	keyRefused bool           // The server does not accept the stored key.
	keys       terdut.KeyList // The keys of the account.
	inUse      bool           // A Team blocks the deletion.
}

func (e *external) Observe(ctx context.Context, mg *v1alpha1.Bootstrap) (managed.ExternalObservation, error) {
	e.setStatus(mg)
	c := e.cred
	switch {
	case meta.WasDeleted(mg):
		return e.observeDeleted(ctx, mg)
	case setup.OnlyObserves(mg):
		return e.observeOnly(ctx, mg)
	case c.Stored() && c.Endpoint != e.server.Endpoint():
		return managed.ExternalObservation{}, report.Blocked(v1alpha1.ReasonConflict,
			"the service account is on %q: the endpoint cannot be changed", c.Endpoint)
	case c.Complete(): // It has the API key of the account.
		return e.observeKey(ctx, mg)
	}
	if err := e.checkStateLost(ctx, mg); err != nil {
		return managed.ExternalObservation{}, err
	}
	if _, err := e.server.Healthy(ctx); err != nil {
		return managed.ExternalObservation{}, report.Blocked(v1alpha1.ReasonServerNotReady, "%s", err)
	}
	e.MarkCreating(mg)
	return report.Absent, nil
}

// observeKey verifies that the server accepts the stored key, and that no unused key of this object
// is left.
func (e *external) observeKey(ctx context.Context, mg *v1alpha1.Bootstrap) (managed.ExternalObservation, error) {
	c := e.cred
	keys, err := e.server.WithToken(c.Token).ServiceAccountKeys(ctx, c.ServiceAccountID)
	if isKeyRefused(err) {
		e.keyRefused = true // Update gets a new key, unless checkStateLost returns an error.
		return report.Outdated, e.checkStateLost(ctx, mg)
	}
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	if err := setup.SetExternalName(ctx, e.kube, mg, strconv.FormatInt(c.ServiceAccountID, 10)); err != nil {
		return managed.ExternalObservation{}, err
	}
	e.keys = keys
	rotationRequested := c.Trigger != trigger(mg)
	// The key from before a rotation (retired), and keys whose response was lost (stray), must be
	// revoked. Stray keys can be found only if the server lists keys.
	revocationPending := c.RetiredKeyID != 0 || (c.MayHaveStrayKeys && !keys.Unsupported)
	// The key has just worked, so a stored lockout is over. Update saves that, and a new CA bundle.
	credentialOutdated := c.LockedOut() || c.CABundle != e.caBundle
	if rotationRequested || revocationPending || credentialOutdated {
		return report.Outdated, nil
	}
	e.reportReady(ctx, mg)
	return report.UpToDate, nil
}

// reportReady reports that the key works, and what the provider knows about the server.
func (e *external) reportReady(ctx context.Context, mg *v1alpha1.Bootstrap) {
	message := mg.GetCondition(v1alpha1.TypeBootstrapped).Message
	if description, err := e.server.WithToken(e.cred.Token).Describe(ctx, e.cred.ServiceAccountID); err == nil {
		message = description
	}
	e.MarkAvailable(mg, v1alpha1.ReasonBootstrapped, message)
}

// isKeyRefused reports whether the server does not know a key or its account.
func isKeyRefused(err error) bool { return terdut.IsUnauthorized(err) || terdut.IsNotFound(err) }

// checkStateLost returns errStateLost if the provider is locked out, and has no new key to try.
func (e *external) checkStateLost(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	c := e.cred
	if !c.LockedOut() || c.FirstUserToken != "" { // A stored key of the first user is worth another try.
		return nil
	}
	_, secretVersion, err := e.adminKey(ctx, mg)
	if err != nil {
		return err
	}
	if secretVersion != c.TriedAdminSecret {
		return nil // The administrator's Secret has changed since the last attempt.
	}
	if !c.Complete() { // A credential without a key can take over that of a deleted Bootstrap.
		retained, err := e.store.Predecessor(ctx, c)
		if err != nil {
			return err
		}
		if retained != nil {
			return nil
		}
	}
	return errStateLost
}

var errStateLost = report.Blocked(v1alpha1.ReasonBootstrapStateLost, "the server has users already, and the provider has no key that it accepts: "+
	"set spec.forProvider.adminKeySecretRef to a Secret of this namespace with an administrator's API key")

// noAdminKey is the secretVersion if there is no administrator's key. It is not empty, because an
// empty TriedAdminSecret means that the provider is not locked out.
const noAdminKey = "without an administrator's key"

// adminKey returns the administrator's key from the Secret in the spec, or an empty key. The
// returned secretVersion changes when that Secret changes. It is only stored and compared.
func (e *external) adminKey(ctx context.Context, mg *v1alpha1.Bootstrap) (key terdut.Secret, secretVersion string, err error) {
	ref := mg.Spec.ForProvider.AdminKeySecretRef
	if ref == nil {
		return "", noAdminKey, nil
	}
	v, version, err := e.secrets.Credentials(ctx, types.NamespacedName{Namespace: mg.GetNamespace(), Name: ref.Name}, ref.Key)
	if _, missing := errors.AsType[*connect.MissingSecretError](err); missing {
		return "", noAdminKey, nil
	}
	if err != nil {
		return "", "", err
	}
	return terdut.Secret(v[0]), "with Secret " + version, nil
}

// observeOnly reports an account with the administrator's key in the spec.
func (e *external) observeOnly(ctx context.Context, mg *v1alpha1.Bootstrap) (managed.ExternalObservation, error) {
	key, _, err := e.adminKey(ctx, mg)
	if err != nil {
		return managed.ExternalObservation{}, err
	}
	if key == "" {
		return managed.ExternalObservation{}, report.Blocked(v1alpha1.ReasonConfigNotReady,
			"set spec.forProvider.adminKeySecretRef: an administrator's key is needed to observe an account")
	}
	a, err := e.server.WithToken(key).FindServiceAccount(ctx, mg.Spec.ForProvider.ServiceAccountName)
	if err != nil || a == nil {
		return managed.ExternalObservation{ResourceExists: false}, err
	}
	mg.Status.AtProvider.ServiceAccountID = a.ID
	e.MarkAvailable(mg, v1alpha1.ReasonBootstrapped, "")
	return report.UpToDate, nil
}

// Create creates the account, or continues an interrupted create.
func (e *external) Create(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	if err := e.acquireKey(ctx, mg); err != nil {
		return err
	}
	meta.SetExternalName(mg, strconv.FormatInt(e.cred.ServiceAccountID, 10))
	return nil
}

// Update replaces the key if the server refuses it or the spec requests a rotation. Other changes,
// such as a new CA bundle, keep the key.
func (e *external) Update(ctx context.Context, mg *v1alpha1.Bootstrap) error {
	var err error
	switch {
	case e.keyRefused:
		err = e.acquireKey(ctx, mg)
	case e.cred.Trigger != trigger(mg):
		err = e.rotate(ctx, mg, e.keys)
	default:
		err = e.revokeUnusedAndSave(ctx, mg, e.keys)
	}
	if err != nil {
		return err
	}
	e.setStatus(mg)
	e.reportReady(ctx, mg)
	return nil
}

// setStatus writes the credential to the status. The provider never reads it from there.
func (e *external) setStatus(mg *v1alpha1.Bootstrap) {
	o := v1alpha1.BootstrapObservation{DeletionPolicy: mg.Spec.ForProvider.DeletionPolicy}
	if e.cred.Stored() {
		o.ServiceAccountID, o.KeyID, o.KeyRotationTrigger = e.cred.ServiceAccountID, e.cred.KeyID, e.cred.Trigger
		o.CredentialsSecretRef = &v1alpha1.CredentialReference{Name: e.cred.SecretName()}
	}
	mg.Status.AtProvider = o
}

func trigger(mg *v1alpha1.Bootstrap) string {
	return ptr.Deref(mg.Spec.ForProvider.KeyRotation, v1alpha1.KeyRotation{}).Trigger
}
