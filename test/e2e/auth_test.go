package e2e

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/openbao/openbao/api/v2"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// TestAuthToken verifies a static token with the documented policy: its expiry is reported, and
// a new token is used.
func TestAuthToken(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	newToken := func() string {
		s, err := p.Plane.OpenBao.Root().Auth().Token().CreateOrphanWithContext(t.Context(), &api.TokenCreateRequest{
			Policies: []string{product.Provider}, Period: "30s",
		})
		if err != nil {
			t.Fatal(err)
		}
		return s.Auth.ClientToken
	}
	first := newToken()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "login"}, StringData: map[string]string{"token": first}}
	create(t, secret)
	pc := clusterBao(ns)
	pc.Spec.Auth.Token = &openbaov1alpha1.TokenAuth{SecretRef: commonv1alpha1.SecretKeySelector{
		Namespace: ns, LocalSecretKeySelector: commonv1alpha1.LocalSecretKeySelector{Name: "login", Key: "token"},
	}}
	create(t, pc)
	s := newBaoSecretWith(t, ns, pc)
	eventually(t, "the token to be renewed", func(ctx context.Context) error {
		self, err := p.Plane.OpenBao.Root().Auth().Token().LookupWithContext(ctx, first)
		if err != nil {
			return errors.New("it has expired")
		}
		if self.Data["last_renewal_time"] == nil {
			return errors.New("it is not renewed yet")
		}
		return nil
	})
	rotateBaoSecret(t, s)

	if err := p.Plane.OpenBao.Root().Auth().Token().RevokeTreeWithContext(t.Context(), first); err != nil {
		t.Fatal("cannot revoke the token")
	}
	message := becomes(t, s, openbaov1alpha1.TypeKVSecretReady, corev1.ConditionUnknown, openbaov1alpha1.ReasonPermissionDenied)
	if strings.Contains(message, first) {
		t.Error("the message contains the token")
	}
	edit(t, secret, func(s *corev1.Secret) { s.Data, s.StringData = nil, map[string]string{"token": newToken()} })
	becomes(t, s, xpv2.TypeReady, corev1.ConditionTrue, "")
	rotateBaoSecret(t, s)
	deleteBaoSecret(t, s, pc)
}

// TestAuthKubernetes verifies Kubernetes auth with the ServiceAccount of the provider and, for a
// ProviderConfig, with one of the namespace.
func TestAuthKubernetes(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	role := func(name, account, namespace string) {
		mustBao(t, "auth/kubernetes/role/"+name, with(map[string]any{
			"bound_service_account_names": account, "bound_service_account_namespaces": namespace, "audience": "openbao",
		}))
	}
	role(ns, "app", ns)
	role(ns+"-cluster", product.Provider, local.SystemNamespace)

	cluster := clusterBao(ns)
	cluster.Spec.Auth.Kubernetes = &openbaov1alpha1.KubernetesAuth{
		Kubernetes: openbaov1alpha1.Kubernetes{Role: ns + "-cluster"},
		ServiceAccountRef: commonv1alpha1.SecretReference{
			LocalSecretReference: commonv1alpha1.LocalSecretReference{Name: product.Provider}, Namespace: local.SystemNamespace,
		},
	}
	create(t, cluster)
	byCluster := newBaoSecretWith(t, ns, cluster)
	replaceTokens(t, byCluster, ns+"-cluster", local.SystemNamespace+"/"+product.Provider)
	deleteBaoSecret(t, byCluster, cluster)

	// The provider needs permission to use a ServiceAccount of the namespace.
	create(t, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "app"}})
	own := localBao(ns, "own", ns)
	create(t, own)
	message := becomes(t, own, openbaov1alpha1.TypeHealthy, corev1.ConditionFalse, "")
	if !strings.Contains(message, `ServiceAccount "`+ns+`/app"`) {
		t.Errorf("the message does not have the ServiceAccount: %s", message)
	}
	create(t, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "provider-terdut"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "provider-terdut:token-requests"},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: local.SystemNamespace, Name: product.Provider}},
	})
	byOwn := newBaoSecretWith(t, ns, own)
	replaceTokens(t, byOwn, ns, ns+"/app")

	// The token has only the configured audience, and the provider's role does not accept it.
	other, borrowed := localBao(ns, "other", ns), localBao(ns, "borrowed", ns+"-cluster")
	other.Spec.Auth.Kubernetes.Audiences = []string{"vault"}
	for _, pc := range []*openbaov1alpha1.ProviderConfig{other, borrowed} {
		create(t, pc)
		becomes(t, pc, openbaov1alpha1.TypeHealthy, corev1.ConditionFalse, openbaov1alpha1.ReasonPermissionDenied)
		remove(t, pc)
		waitForDeletion(t, pc)
	}
	deleteBaoSecret(t, byOwn, own)
}
