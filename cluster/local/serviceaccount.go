package local

import (
	"context"
	"fmt"
	"path/filepath"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"
)

// tokenSeconds is the lifetime of tokens. Nothing renews them, so they must outlive the control plane.
const tokenSeconds = 30 * 24 * 60 * 60

// ServiceAccountConfig returns a client configuration with a new token of a ServiceAccount.
func (p *Plane) ServiceAccountConfig(ctx context.Context, namespace, name string) (*rest.Config, error) {
	sa := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	req := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: ptr.To[int64](tokenSeconds)}}
	if err := retry(ctx, func() error { return p.client.SubResource("token").Create(ctx, sa, req) }); err != nil {
		return nil, fmt.Errorf("cannot request token of ServiceAccount \"%s/%s\": %w", namespace, name, err)
	}
	cfg := p.Config()
	cfg.BearerToken = req.Status.Token
	return cfg, nil
}

// ServiceAccountKubeconfig writes a kubeconfig with a new token of a ServiceAccount and returns its
// path. The optional function changes the configuration first, for example to add a proxy.
func (p *Plane) ServiceAccountKubeconfig(ctx context.Context, namespace, name string, change func(*rest.Config) error) (string, error) {
	cfg, err := p.ServiceAccountConfig(ctx, namespace, name)
	if err != nil {
		return "", err
	}
	if change != nil {
		if err := change(cfg); err != nil {
			return "", err
		}
	}
	path := filepath.Join(p.Dir, "kubeconfigs", namespace+"-"+name)
	return path, writeKubeconfig(cfg, namespace, path)
}

func writeKubeconfig(cfg *rest.Config, namespace, path string) error {
	k := clientcmdapi.NewConfig()
	k.Clusters["local"] = &clientcmdapi.Cluster{Server: cfg.Host, CertificateAuthorityData: cfg.CAData}
	k.AuthInfos["local"] = &clientcmdapi.AuthInfo{Token: cfg.BearerToken}
	k.Contexts["local"] = &clientcmdapi.Context{Cluster: "local", AuthInfo: "local", Namespace: namespace}
	k.CurrentContext = "local"
	return clientcmd.WriteToFile(*k, path) // It also creates the folder.
}
