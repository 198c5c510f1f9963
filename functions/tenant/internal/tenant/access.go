package tenant

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// The access method decides how External Secrets reads a Tenant's credentials from OpenBao. Shared
// and Namespace use an existing store. Kubernetes composes a SecretStore with a policy and a role
// for this Tenant only.

// accessGroup has Policy and KubernetesAuthRole. Importing their Go types would add a Terraform
// provider to the binary, so this file declares the fields that it owns.
var accessGroup = schema.GroupVersion{Group: "access.openbao.terdut.ryuvia.com", Version: "v1alpha1"}

type (
	policySpec = composite.ManagedSpec[struct {
		Policy string `json:"policy"`
	}]
	roleSpec = composite.ManagedSpec[roleParameters]
)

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

// A storeSpec has the fields of a SecretStore's spec that the functions own.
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

// newStoreSpec returns the spec of a SecretStore for the server and mount of a KV secret. It logs in
// with a role of the Kubernetes auth method.
func newStoreSpec(kv openbaov1alpha1.BaoSecretObservation, role, account string) *storeSpec {
	a, s := kv.Access, &storeSpec{}
	v := &s.Provider.Vault
	v.Server, v.Namespace, v.Path, v.Version = a.Server, a.Namespace, kv.Mount, "v2"
	v.CABundle = base64.StdEncoding.EncodeToString([]byte(a.CABundle))
	k := &v.Auth.Kubernetes
	k.MountPath, k.Role = a.Kubernetes.AuthPath, role
	k.ServiceAccountRef.Name, k.ServiceAccountRef.Audiences = account, []string{a.Kubernetes.Audience}
	return s
}

const resourceAccount = "service-account"

// access has the composed resources with which External Secrets reads the credentials.
type access struct {
	// For the method Kubernetes.
	policy  *composite.Composed[policySpec, struct{}]
	role    *composite.Composed[roleSpec, struct{}]
	account *composite.Composed[struct{}, struct{}]
	store   *composite.Composed[storeSpec, struct{}]

	// ready is true if the wanted store is ready. Only a composed store is checked.
	ready bool
	// storeRef is the store for the ExternalSecrets.
	storeRef v1alpha1.SecretStoreReference
}

func getAccess(b *composite.Builder) access {
	return access{
		policy:  composite.Get[policySpec, struct{}](b, "policy", accessGroup.WithKind("Policy")),
		role:    composite.Get[roleSpec, struct{}](b, "auth-role", accessGroup.WithKind("KubernetesAuthRole")),
		account: composite.Get[struct{}, struct{}](b, resourceAccount, corev1.SchemeGroupVersion.WithKind("ServiceAccount")),
		store:   composite.Get[storeSpec, struct{}](b, "secret-store", schema.FromAPIVersionAndKind(delivery.APIVersion, delivery.StoreKind)),
	}
}

// accessMethod returns how the credentials are read. It is empty while that is not known.
func (t *tenant) accessMethod() openbaov1alpha1.AccessMethod {
	switch a := t.spec.Access; {
	case a == nil:
		return t.credential.Method(t.spec.SecretStoreRef)
	case a.Kubernetes != nil:
		return openbaov1alpha1.AccessKubernetes
	}
	return openbaov1alpha1.AccessShared
}

// composeAccess composes the resources for the access method, and selects the store. After a change
// of the method, the previous resources stay until all ExternalSecrets have used the new store.
func (t *tenant) composeAccess() {
	a, method := &t.access, t.accessMethod()
	var wanted v1alpha1.SecretStoreReference
	switch method {
	case openbaov1alpha1.AccessNamespace:
		wanted, a.ready = t.credential.NamespaceStore(), true
	case openbaov1alpha1.AccessKubernetes:
		wanted = v1alpha1.SecretStoreReference{Kind: delivery.StoreKind, Name: a.store.Name}
	case openbaov1alpha1.AccessShared:
		wanted, a.ready = t.spec.SecretStoreRef, true
	}
	loginIsSwitching := func(l *additionalLogin) bool { return l.SwitchingTo(wanted) }
	if method == openbaov1alpha1.AccessKubernetes {
		t.composeKubernetesAccess(updateResources)
		a.ready = a.store.Ready()
	} else if method == "" || t.credential.SwitchingTo(wanted) || slices.ContainsFunc(t.logins, loginIsSwitching) {
		t.composeKubernetesAccess(keepResources) // An ExternalSecret may still read through them.
	}
	a.storeRef = t.credential.SelectStore(wanted, a.ready)
}

const updateResources, keepResources = true, false

// composeKubernetesAccess composes Policy, KubernetesAuthRole, ServiceAccount and SecretStore. With
// update, each is created or changed when the previous one is ready. Otherwise its desired spec is
// nil, and ComposeOrKeep keeps the observed one, which is in the field Spec.
func (t *tenant) composeKubernetesAccess(update bool) {
	a, kv, name := &t.access, t.credential.KV(), names.Access(t.Subject.Namespace, t.Subject.Name)
	canUpdate := update && kv.Access != nil && t.policyPaths() != nil
	a.policy.DesiredAnnotations[composite.AnnotationExternalName] = name
	a.role.DesiredAnnotations[composite.AnnotationExternalName] = name

	var policy *policySpec
	if canUpdate && t.credential.BaoSecret.Ready() {
		policy = t.wantedPolicy()
	}
	a.policy.ComposeOrKeep(policy)

	var role *roleSpec
	if canUpdate && a.policy.Ready() {
		role = t.wantedRole(kv.Access.Kubernetes, name)
	}
	// A role cannot move to another auth method. It is left out then, so that Crossplane deletes it
	// and the next call creates it again.
	backendChanged := role != nil && a.role.Exists && a.role.Spec.ForProvider.Backend != role.ForProvider.Backend
	if !backendChanged {
		a.role.ComposeOrKeep(role)
	}
	t.composeAccount(ptr.Deref(role, a.role.Spec)) // The desired role, or else the observed one.

	var store *storeSpec
	if canUpdate && a.role.Ready() {
		store = newStoreSpec(kv, name, t.accountName())
	}
	a.store.ComposeOrKeep(store)
	a.store.SetReady(a.store.Conditions.WasTrue(xpv2.TypeReady) && a.role.Ready()) // WasTrue, because its conditions have no generation.
}

// composeAccount composes the ServiceAccount while the role or the store refers to it.
func (t *tenant) composeAccount(role roleSpec) {
	name := t.access.account.Name
	usedByRole := slices.Contains(role.ForProvider.ServiceAccountNames, name)
	usedByStore := t.access.store.Spec.Provider.Vault.Auth.Kubernetes.ServiceAccountRef.Name == name
	if !usedByRole && !usedByStore {
		return
	}
	manifest := t.Encode(map[string]any{
		"apiVersion": "v1", "kind": "ServiceAccount",
		"metadata": map[string]any{"namespace": t.Subject.Namespace, "name": name},
		// No Pod uses it. External Secrets requests a token when it logs in.
		"automountServiceAccountToken": false,
	})
	t.Resources[resourceAccount] = composite.Resource{Manifest: manifest, Ready: t.access.account.Exists}
}

// exactMount matches the mounts that a policy can name without allowing other paths: OpenBao gives a
// meaning to a * at the end, a + between slashes and {{ }}, and quotes end the path.
var exactMount = regexp.MustCompile(`^[A-Za-z0-9._/-]+$`)

// policyPaths returns the paths that the policy allows to read: data and metadata of the KV secret.
// It returns nothing if a policy cannot allow these alone.
//
// The mount comes from the status of the BaoSecret, which other users may be able to write. A
// forged mount such as kv/data/tenants/other would reach into another namespace, so the segments
// data and metadata are rejected.
func (t *tenant) policyPaths() []string {
	mount := t.credential.KV().Mount
	reserved := func(segment string) bool { return segment == "data" || segment == "metadata" }
	if !exactMount.MatchString(mount) || slices.ContainsFunc(strings.Split(mount, "/"), reserved) {
		return nil
	}
	return []string{mount + "/data/" + t.credential.Path, mount + "/metadata/" + t.credential.Path}
}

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
func (t *tenant) wantedPolicy() *policySpec {
	p := &policySpec{ProviderConfigRef: composite.ConfigRef(t.spec.BaoRef.Name)}
	paths := t.policyPaths()
	if len(t.spec.Logins) > 0 {
		for _, path := range t.policyPaths() {
			paths = append(paths, path+"/*")
		}
	}
	for _, path := range paths {
		p.ForProvider.Policy += fmt.Sprintf("path %q {\n  capabilities = [\"read\"]\n}\n", path)
	}
	p.ForProvider.Policy += ownToken
	return p
}

// wantedRole lets one ServiceAccount of this namespace log in, with the policy and nothing else.
func (t *tenant) wantedRole(c openbaov1alpha1.KubernetesRoles, policy string) *roleSpec {
	return &roleSpec{ProviderConfigRef: composite.ConfigRef(t.spec.BaoRef.Name), ForProvider: roleParameters{
		Backend:                  c.AuthPath,
		ServiceAccountNames:      []string{t.accountName()},
		ServiceAccountNamespaces: []string{t.Subject.Namespace},
		Audience:                 c.Audience,
		TokenTTL:                 c.TokenTTLSeconds,
		TokenMaxTTL:              c.TokenTTLSeconds,
		TokenPolicies:            []string{policy},
		TokenNoDefaultPolicy:     true,
	}}
}

// accountName returns the ServiceAccount for the SecretStore.
func (t *tenant) accountName() string {
	if a := t.spec.Access; a != nil && a.Kubernetes != nil && a.Kubernetes.ServiceAccountName != nil {
		return *a.Kubernetes.ServiceAccountName
	}
	return t.access.account.Name
}

// accessCondition is True when the wanted access method is ready.
func (t *tenant) accessCondition() composite.Condition {
	const ct = v1alpha1.TypeAccessReady
	a, mount := t.access, t.credential.KV().Mount
	waiting := composite.Waiting(ct, "The policy, the role and the SecretStore are created after the credential is stored.")
	var c composite.Condition
	switch {
	case a.ready:
		return composite.Available(ct)
	case t.accessMethod() != openbaov1alpha1.AccessKubernetes:
		return composite.Waiting(ct, "Access to the KV secret is being set up.")
	case mount == "":
		return waiting // The BaoSecret has not reported it yet.
	case t.policyPaths() == nil:
		return composite.False(ct, v1alpha1.ReasonPathNotExact, "An OpenBao policy cannot allow only the KV secret %q: "+
			"the mount must have only letters, digits and . _ / -, and no segment data or metadata.", mount+"/"+t.credential.Path)
	case !a.policy.Ready():
		// Synced comes first, because it has the error if the creation fails. Ready is Creating then.
		c = a.policy.Condition(ct, xpv2.TypeSynced, xpv2.TypeReady)
	case !a.role.Ready():
		c = a.role.Condition(ct, xpv2.TypeSynced, xpv2.TypeReady)
	case !a.store.Conditions.None() && !a.store.Conditions.WasTrue(xpv2.TypeReady):
		return composite.False(ct, v1alpha1.ReasonStoreNotReady, "%s cannot log in to OpenBao. The cause is in its events. "+
			"ServiceAccount %q must exist. External Secrets tries again every few minutes.", a.store, t.accountName())
	default:
		return waiting
	}
	// The policy or the role is not ready. Report failures only, to avoid updates of the Tenant.
	if inProgress(c) {
		return waiting
	}
	return c
}
