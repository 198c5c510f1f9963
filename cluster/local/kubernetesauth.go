package local

import (
	"context"
	"fmt"

	"github.com/openbao/openbao/api/v2"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// KubernetesAuth is the mount of OpenBao's Kubernetes auth method. ServiceAccounts of the control plane can
// log in with its roles.
const KubernetesAuth = "kubernetes"

// enableKubernetesAuth lets OpenBao validate tokens with the API server of the control plane. For this,
// OpenBao has the token of a ServiceAccount that can only review tokens.
func (p *Plane) enableKubernetesAuth(ctx context.Context) error {
	const reviewer = "openbao" // The name of the ServiceAccount and of its namespace.
	if err := p.Create(ctx,
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: reviewer}},
		&corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: reviewer, Name: reviewer}},
		&rbacv1.ClusterRoleBinding{
			ObjectMeta: metav1.ObjectMeta{Name: "openbao:auth-delegator"},
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "system:auth-delegator"},
			Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: reviewer, Name: reviewer}},
		},
	); err != nil {
		return err
	}
	cfg, err := p.ServiceAccountConfig(ctx, reviewer, reviewer)
	if err != nil {
		return err
	}
	root := p.OpenBao.Root()
	if err := root.Sys().EnableAuthWithOptionsWithContext(ctx, KubernetesAuth, &api.EnableAuthOptions{Type: "kubernetes"}); err != nil {
		return fmt.Errorf("cannot enable Kubernetes auth: %w", err)
	}
	if _, err := root.Logical().WriteWithContext(ctx, "auth/"+KubernetesAuth+"/config", map[string]any{
		"kubernetes_host":    cfg.Host,
		"kubernetes_ca_cert": string(cfg.CAData),
		"token_reviewer_jwt": cfg.BearerToken,
		// OpenBao does not run in a pod.
		"disable_local_ca_jwt": true,
	}); err != nil {
		return fmt.Errorf("cannot configure Kubernetes auth: %w", err)
	}
	return nil
}
