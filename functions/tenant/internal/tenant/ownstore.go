package tenant

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// An ownStore is a SecretStore that can read only the credentials of one Tenant, for the access
// method Kubernetes. The store logs in to OpenBao as the ServiceAccount. OpenBao gives it the role,
// and the role has the policy.
//
// The mount and the address of OpenBao come from the status of the Tenant's BaoSecret.
type ownStore struct {
	tenant *tenant
	// nameInOpenBao is the name of both the policy and the role.
	nameInOpenBao string

	policy  *composite.Composed[policySpec, struct{}]
	role    *composite.Composed[roleSpec, struct{}]
	account *composite.Composed[struct{}, struct{}]
	store   *composite.Composed[storeSpec, struct{}]
}

const resourceAccount = "service-account"

func newOwnStore(t *tenant) *ownStore {
	// Importing the Go types of this group would add a Terraform provider to the binary.
	group := schema.GroupVersion{Group: "access.openbao.terdut.ryuvia.com", Version: "v1alpha1"}
	o := &ownStore{
		tenant:        t,
		nameInOpenBao: names.Access(t.Subject.Namespace, t.Subject.Name),
		policy:        composite.Get[policySpec, struct{}](t.Builder, "policy", group.WithKind("Policy")),
		role:          composite.Get[roleSpec, struct{}](t.Builder, "auth-role", group.WithKind("KubernetesAuthRole")),
		account:       composite.Get[struct{}, struct{}](t.Builder, resourceAccount, corev1.SchemeGroupVersion.WithKind("ServiceAccount")),
		store:         composite.Get[storeSpec, struct{}](t.Builder, "secret-store", schema.FromAPIVersionAndKind(delivery.APIVersion, delivery.StoreKind)),
	}
	o.policy.DesiredAnnotations[composite.AnnotationExternalName] = o.nameInOpenBao
	o.role.DesiredAnnotations[composite.AnnotationExternalName] = o.nameInOpenBao
	return o
}

// keep composes the existing resources with their observed specs, so that Crossplane does not
// delete them. The ServiceAccount stays while the role or the store refers to it.
func (o *ownStore) keep() {
	o.policy.Keep()
	o.role.Keep()
	o.store.Keep()
	o.setStoreReadiness()
	usedByRole := slices.Contains(o.role.Spec.ForProvider.ServiceAccountNames, o.account.Name)
	usedByStore := o.store.Spec.Provider.Vault.Auth.Kubernetes.ServiceAccountRef.Name == o.account.Name
	if usedByRole || usedByStore {
		o.composeAccount()
	}
}

// update creates or changes the policy, the role and the store, each when the previous one is
// ready. Until then, an existing resource keeps its spec.
func (o *ownStore) update() {
	o.keep() // Each Compose below replaces what this has kept.
	credential := o.tenant.credential
	if credential.KV().Access == nil || !mountIsExact(credential.KV().Mount) {
		return
	}
	if credential.BaoSecret.Ready() {
		o.policy.Compose(o.wantedPolicy())
	}
	if o.policy.Ready() {
		o.composeRole()
	}
	if o.role.Ready() {
		o.store.Compose(o.wantedStore())
	}
	o.setStoreReadiness()
}

// setStoreReadiness marks the store as ready if it and its role are. It uses WasTrue, which ignores
// the generation, because the conditions of a SecretStore have none.
func (o *ownStore) setStoreReadiness() {
	o.store.SetReady(o.store.Conditions.WasTrue(xpv2.TypeReady) && o.role.Ready())
}

// notReadyCondition returns the condition AccessReady while the store is not ready. It reports
// failures only, and has one message for all other steps, to avoid updates of the Tenant.
func (o *ownStore) notReadyCondition() composite.Condition {
	const ct = v1alpha1.TypeAccessReady
	waiting := composite.Waiting(ct, "The policy, the role and the SecretStore are created after the credential is stored.")
	mount := o.tenant.credential.KV().Mount
	// Synced comes first, because it has the error if the creation fails. Ready is Creating then.
	policy := o.policy.Condition(ct, xpv2.TypeSynced, xpv2.TypeReady)
	role := o.role.Condition(ct, xpv2.TypeSynced, xpv2.TypeReady)
	storeFailed := !o.store.Conditions.None() && !o.store.Conditions.WasTrue(xpv2.TypeReady)
	switch {
	case mount == "": // The BaoSecret has not reported it yet.
		return waiting
	case !mountIsExact(mount):
		return composite.False(ct, v1alpha1.ReasonPathNotExact, "An OpenBao policy cannot allow only the KV secret %q: "+
			"the mount must have only letters, digits and . _ / -, and no segment data or metadata.", mount+"/"+o.tenant.credential.Path)
	case failed(policy):
		return policy
	case o.policy.Ready() && failed(role):
		return role
	case o.policy.Ready() && o.role.Ready() && storeFailed:
		return composite.False(ct, v1alpha1.ReasonStoreNotReady, "%s cannot log in to OpenBao. The cause is in its events. "+
			"ServiceAccount %q must exist. External Secrets tries again every few minutes.", o.store, o.accountName())
	}
	return waiting
}

// plainPath matches paths without special characters. In a policy, OpenBao gives a meaning to a *
// at the end, a + between slashes and {{ }}, and quotes end the path.
var plainPath = regexp.MustCompile(`^[A-Za-z0-9._/-]+$`)

// mountIsExact reports whether a policy can name a KV secret of this mount without allowing other
// paths.
//
// Other users may be able to write the status of the BaoSecret. A forged mount such as
// kv/data/tenants/other would reach into another namespace, so the segments data and metadata are
// rejected.
func mountIsExact(mount string) bool {
	segments := strings.Split(mount, "/")
	return plainPath.MatchString(mount) && !slices.Contains(segments, "data") && !slices.Contains(segments, "metadata")
}

type policySpec = composite.ManagedSpec[struct {
	Policy string `json:"policy"`
}]

// ownToken allows what External Secrets does with its own token: it checks the token, and revokes
// it after use.
const ownToken = `path "auth/token/lookup-self" {
  capabilities = ["read"]
}
path "auth/token/revoke-self" {
  capabilities = ["update"]
}
`

// wantedPolicy allows reading the KV secret of this Tenant, and those of its additional logins
// below it.
func (o *ownStore) wantedPolicy() policySpec {
	t := o.tenant
	mount := t.credential.KV().Mount
	data, metadata := mount+"/data/"+t.credential.Path, mount+"/metadata/"+t.credential.Path
	paths := []string{data, metadata}
	if len(t.spec.Logins) > 0 {
		paths = append(paths, data+"/*", metadata+"/*")
	}
	p := policySpec{ProviderConfigRef: composite.ConfigRef(t.spec.BaoRef.Name)}
	for _, path := range paths {
		p.ForProvider.Policy += fmt.Sprintf("path %q {\n  capabilities = [\"read\"]\n}\n", path)
	}
	p.ForProvider.Policy += ownToken
	return p
}

type roleSpec = composite.ManagedSpec[roleParameters]

type roleParameters struct {
	Backend                  string   `json:"backend"`
	ServiceAccountNames      []string `json:"boundServiceAccountNames"`
	ServiceAccountNamespaces []string `json:"boundServiceAccountNamespaces"`
	Audience                 string   `json:"audience,omitempty"`
	TokenTTL                 int64    `json:"tokenTtl"`
	TokenMaxTTL              int64    `json:"tokenMaxTtl"`
	TokenPolicies            []string `json:"tokenPolicies"`
	TokenNoDefaultPolicy     bool     `json:"tokenNoDefaultPolicy"`
}

// composeRole lets one ServiceAccount of this namespace log in, with the policy and nothing else.
func (o *ownStore) composeRole() {
	t := o.tenant
	if o.accountName() == o.account.Name { // The spec names no other ServiceAccount.
		o.composeAccount()
	}
	auth := t.credential.KV().Access.Kubernetes
	if o.role.Exists && o.role.Spec.ForProvider.Backend != auth.AuthPath {
		o.role.Delete() // A role cannot move to another auth method. The next call creates it again.
		return
	}
	o.role.Compose(roleSpec{ProviderConfigRef: composite.ConfigRef(t.spec.BaoRef.Name), ForProvider: roleParameters{
		Backend:                  auth.AuthPath,
		ServiceAccountNames:      []string{o.accountName()},
		ServiceAccountNamespaces: []string{t.Subject.Namespace},
		Audience:                 auth.Audience,
		TokenTTL:                 auth.TokenTTLSeconds,
		TokenMaxTTL:              auth.TokenTTLSeconds,
		TokenPolicies:            []string{o.nameInOpenBao},
		TokenNoDefaultPolicy:     true,
	}})
}

// accountName returns the ServiceAccount that logs in: that of the spec, or else the composed one.
func (o *ownStore) accountName() string {
	if a := o.tenant.spec.Access; a != nil && a.Kubernetes != nil && a.Kubernetes.ServiceAccountName != nil {
		return *a.Kubernetes.ServiceAccountName
	}
	return o.account.Name
}

// composeAccount composes the ServiceAccount of the store. It cannot use Compose, which adds a spec.
func (o *ownStore) composeAccount() {
	t := o.tenant
	t.Resources[resourceAccount] = composite.Resource{Ready: o.account.Exists, Manifest: t.Encode(map[string]any{
		"apiVersion": "v1", "kind": "ServiceAccount",
		"metadata": map[string]any{"namespace": t.Subject.Namespace, "name": o.account.Name},
		// No Pod uses it. External Secrets requests a token when it logs in.
		"automountServiceAccountToken": false,
	})}
}

// A storeSpec has the fields of a SecretStore's spec that the function owns.
type storeSpec struct {
	Provider struct {
		Vault struct {
			Server    string `json:"server"`
			Namespace string `json:"namespace,omitempty"`
			Path      string `json:"path"`
			Version   string `json:"version"`
			CABundle  string `json:"caBundle,omitempty"`
			Auth      struct {
				Kubernetes struct {
					MountPath         string `json:"mountPath"`
					Role              string `json:"role"`
					ServiceAccountRef struct {
						Name      string   `json:"name"`
						Audiences []string `json:"audiences"`
					} `json:"serviceAccountRef"`
				} `json:"kubernetes"`
			} `json:"auth"`
		} `json:"vault"`
	} `json:"provider"`
}

// wantedStore reads the server and mount of the Tenant's KV secret, and logs in with the role.
func (o *ownStore) wantedStore() storeSpec {
	var spec storeSpec
	kv, vault := o.tenant.credential.KV(), &spec.Provider.Vault
	vault.Server = kv.Access.Server
	vault.Namespace = kv.Access.Namespace
	vault.Path = kv.Mount
	vault.Version = "v2"
	vault.CABundle = base64.StdEncoding.EncodeToString([]byte(kv.Access.CABundle))
	login := &vault.Auth.Kubernetes
	login.MountPath = kv.Access.Kubernetes.AuthPath
	login.Role = o.nameInOpenBao
	login.ServiceAccountRef.Name = o.accountName()
	login.ServiceAccountRef.Audiences = []string{kv.Access.Kubernetes.Audience}
	return spec
}
