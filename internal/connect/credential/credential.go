// Package credential stores the API keys that on-call servers have issued to the provider: a Secret
// for each Bootstrap (the provider's own account on a server) and each Team, in the provider's
// namespace. When a Bootstrap is deleted, its credential can be retained for its successor.
//
// Users cannot select a credential. The name of its Secret depends on the UID of the owner, and the
// data repeats the owner. The endpoint is stored with the key, so that a key is never sent to
// another server.
package credential

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
)

// SecretType is the type of the Secrets. The type of a Secret is immutable.
const SecretType corev1.SecretType = "terdut.ryuvia.com/credential"

// OwnerAnnotations is the prefix of the annotations with the owner of a Secret. Watches, which only
// see metadata, use them to reconcile the owner. They are not labels, because a name can be longer
// than a label value.
const OwnerAnnotations = "terdut.ryuvia.com/owner-"

const (
	annotationKind      = OwnerAnnotations + "kind"
	annotationNamespace = OwnerAnnotations + "namespace"
	annotationName      = OwnerAnnotations + "name"
)

const labelManagedBy, managedBy = "app.kubernetes.io/managed-by", "provider-terdut"

// An Owner is the object that a credential belongs to.
type Owner struct {
	Kind      string
	Namespace string
	Name      string
	// UID is empty for a retained credential, which the next object with the same name and server
	// can use.
	UID types.UID
}

// OwnerOf returns the Owner for an object.
func OwnerOf(kind string, o client.Object) Owner {
	return Owner{Kind: kind, Namespace: o.GetNamespace(), Name: o.GetName(), UID: o.GetUID()}
}

// A ServerInfo identifies an on-call server, and says how the provider connects to it.
type ServerInfo struct {
	// Endpoint of the server, in the format of terdut.Client.Endpoint.
	Endpoint string
	// CABundle contains CA certificates in PEM format. Empty: the CA certificates of the system.
	CABundle string
	// ServerID identifies the database of a server. It is a new random value when the provider
	// creates the first user, so that a recreated server at the same endpoint has another one. It
	// is empty if the provider has not created the first user.
	ServerID string

	// Only Teams have the following fields.

	// Config is the provider config, without a UID.
	Config Owner
	// InstanceKeyOwner is the Bootstrap whose instance-wide API key manages the Team. Its Kind is
	// empty if the key is from a Secret of the provider config.
	InstanceKeyOwner Owner
}

// A Credential is an API key for an on-call server, with the state that the provider needs to
// manage it. The state is stored as JSON, with the names of these fields.
type Credential struct {
	Owner Owner
	ServerInfo

	// Token is the current API key, with its ID and that of its account. Empty: there is none yet.
	Token            terdut.Secret `json:"-"`
	KeyID            int64
	ServiceAccountID int64
	// Trigger is the value of keyRotation.trigger for which Token was created.
	Trigger string
	// RetiredKeyID is the ID of the previous API key, which must be revoked, or 0. RetiredToken is
	// that key. It is only used to verify the revocation.
	RetiredKeyID int64
	RetiredToken terdut.Secret `json:"-"`

	// Only Teams have the following fields.

	// PendingTeamName is set while the team is being created. After an interruption, a new team
	// with this name belongs to this owner.
	PendingTeamName string
	// TeamID is 0 if the team does not exist yet.
	TeamID int64
	// Incarnation distinguishes teams with the same TeamID, because a server that was reset uses
	// IDs again. The provider sets a new random value when it creates or takes over a team.
	Incarnation string
	// TeamName is the name that the provider last sent. TeamNameOnServer is what the server made of
	// it, for example the same name in lower case.
	TeamName         string
	TeamNameOnServer string

	// Only Bootstraps have the following fields.

	// NamespaceUID is the UID of the owner's namespace.
	NamespaceUID types.UID
	// FormerUID is the UID of the deleted owner of a retained credential.
	FormerUID types.UID
	// FirstUserToken is the API key of the server's first user. Token replaces it.
	FirstUserToken terdut.Secret `json:"-"`
	// AccountExisted is true if the provider did not create the account, and so does not delete it.
	AccountExisted bool
	// CreatingAccount and DeletingAccount are set before the request, so that the provider
	// recognises its result after an interruption.
	CreatingAccount bool
	DeletingAccount bool
	// MayHaveStrayKeys is set before an API key is requested, because a lost response leaves a key
	// with an unknown ID. Such keys have an ID greater than StrayKeysAbove and must be revoked.
	MayHaveStrayKeys bool
	StrayKeysAbove   int64
	// TriedAdminSecret is set only while the provider is LockedOut. It identifies the version of the
	// Secret with the administrator's key that was tried, or says that there was none.
	TriedAdminSecret string

	// version of the Secret, or empty if the credential is not stored yet.
	version string
}

// New returns an empty credential.
func New(o Owner) *Credential { return &Credential{Owner: o} }

// SecretName returns the name of the Secret. For a retained credential it depends on the UID of the
// namespace, because a recreated namespace must neither get nor replace the credential.
func (c *Credential) SecretName() string {
	o := c.Owner
	if o.UID == "" {
		return "terdut-retained-" + digest(o.Kind, o.Namespace, o.Name, c.Endpoint, string(c.NamespaceUID))
	}
	return "terdut-" + strings.ToLower(o.Kind) + "-" + digest(o.Kind, o.Namespace, o.Name, string(o.UID))
}

func digest(values ...string) string {
	h := sha256.Sum256(fmt.Appendf(nil, "%q", values))
	return hex.EncodeToString(h[:16])
}

// Stored reports whether the Secret exists.
func (c *Credential) Stored() bool { return c != nil && c.version != "" }

// Complete reports whether the credential has an API key. It returns false for nil.
func (c *Credential) Complete() bool { return c != nil && c.Token != "" }

// AnyToken returns the API key of the account, or else that of the first user. It can be empty.
func (c *Credential) AnyToken() terdut.Secret { return cmp.Or(c.Token, c.FirstUserToken) }

// LockedOut reports whether the last attempt to get an API key failed because the server has users
// and accepted no key of the provider.
func (c *Credential) LockedOut() bool { return c.TriedAdminSecret != "" }

// SetKey replaces the API key. A previous key of the same account becomes the RetiredToken.
func (c *Credential) SetKey(account int64, k terdut.APIKey, trigger string) {
	if c.ServiceAccountID == account && c.KeyID != k.ID {
		c.RetiredKeyID, c.RetiredToken = c.KeyID, c.Token
	}
	c.ServiceAccountID, c.KeyID, c.Token, c.Trigger = account, k.ID, k.Key, trigger
}

// ForgetRetiredKey removes the previous API key. It returns an error if the server still accepts it.
func (c *Credential) ForgetRetiredKey(ctx context.Context, server *terdut.Client) error {
	if c.RetiredToken != "" {
		err := server.WithToken(c.RetiredToken).Verify(ctx)
		if err == nil {
			return fmt.Errorf("key %d still works after it was revoked", c.RetiredKeyID)
		}
		if !terdut.IsUnauthorized(err) {
			return err
		}
	}
	c.RetiredKeyID, c.RetiredToken = 0, ""
	return nil
}

// ClearAccount removes the service account and its keys.
func (c *Credential) ClearAccount() {
	c.ServiceAccountID, c.KeyID, c.RetiredKeyID, c.Token, c.RetiredToken = 0, 0, 0, "", ""
}

// Keys of the Secret's data.
const (
	keyState        = "state"
	keyToken        = "token"
	keyAdminToken   = "adminToken"
	keyRetiredToken = "retiredToken"
)

// secret returns the Secret for the credential.
func (c *Credential) secret(namespace string) *corev1.Secret {
	state, _ := json.Marshal(c) // It has no type that can fail.
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, Name: c.SecretName(), ResourceVersion: c.version,
			Labels: map[string]string{labelManagedBy: managedBy},
			Annotations: map[string]string{
				annotationKind: c.Owner.Kind, annotationNamespace: c.Owner.Namespace, annotationName: c.Owner.Name,
			},
		},
		Type: SecretType,
		Data: map[string][]byte{keyState: state, keyToken: []byte(c.Token), keyAdminToken: []byte(c.FirstUserToken), keyRetiredToken: []byte(c.RetiredToken)},
	}
}

// decode returns the credential in a Secret. Its owner must be the one that the name of the Secret
// is derived from.
func decode(s *corev1.Secret) (*Credential, error) {
	c := &Credential{Token: terdut.Secret(s.Data[keyToken]), FirstUserToken: terdut.Secret(s.Data[keyAdminToken]), version: s.ResourceVersion}
	c.RetiredToken = terdut.Secret(s.Data[keyRetiredToken])
	decoded := s.Type == SecretType && json.Unmarshal(s.Data[keyState], c) == nil
	keyWithoutIDs := c.Complete() && (c.ServiceAccountID == 0 || c.KeyID == 0)
	lacksFields := c.Endpoint == "" || keyWithoutIDs
	if !decoded || c.SecretName() != s.Name || lacksFields {
		return nil, fmt.Errorf("Secret %q does not have the credential of this object: another user or controller has changed it", client.ObjectKeyFromObject(s))
	}
	return c, nil
}
