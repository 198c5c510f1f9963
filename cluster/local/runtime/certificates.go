package runtime

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

const (
	// caSecret has Crossplane's certificate authority.
	caSecret = "crossplane-root-ca"
	// caKey is the key of the authority's certificate in a TLS Secret.
	caKey = "ca.crt"
	// validity of certificates. Nothing renews them.
	validity = 10 * 365 * 24 * time.Hour
)

// ensureCertificate creates the TLS Secret of a package, named as Crossplane's own runtime names it.
// It sets that name in pr's status, which the caller must save. It also writes the Secret to a folder,
// as a volume would, and returns the folder.
func (r *reconciler) ensureCertificate(ctx context.Context, pr revision) (string, error) {
	name := pkgv1.GetSecretNameWithSuffix(pr.GetLabels()[pkgv1.LabelParentPackage], pkgv1.TLSServerSecretNameSuffix)
	s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.o.Namespace, Name: *name}}
	if _, err := controllerutil.CreateOrUpdate(ctx, r.client, s, func() error {
		if len(s.Data[corev1.TLSCertKey]) == 0 {
			ca := &corev1.Secret{}
			if err := r.client.Get(ctx, client.ObjectKey{Namespace: r.o.Namespace, Name: caSecret}, ca); err != nil {
				return fmt.Errorf("cannot get certificate authority: %w", err)
			}
			var err error
			if s.Data, err = sign(ca.Data, pr.GetName()); err != nil {
				return err
			}
		}
		return controllerutil.SetOwnerReference(pr, s, r.client.Scheme())
	}); err != nil {
		return "", err
	}
	pr.SetObservedTLSServerSecretName(name)
	dir := filepath.Join(r.o.Dir, "tls", *name)
	return dir, process.WriteFiles(dir, s.Data)
}

// sign returns the data of a TLS Secret with a new key and a certificate for a server.
func sign(authority map[string][]byte, name string) (map[string][]byte, error) {
	ca, err := tls.X509KeyPair(authority[corev1.TLSCertKey], authority[corev1.TLSPrivateKeyKey])
	if err != nil {
		// The cause could quote the key.
		return nil, errors.New("cannot use certificate authority: it has no valid key pair")
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("cannot generate key: %w", err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("cannot encode key: %w", err)
	}
	now := time.Now()
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		Subject:   pkix.Name{CommonName: "Crossplane"},
		NotBefore: now, NotAfter: now.Add(validity),
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		BasicConstraintsValid: true,
		DNSNames:              []string{"localhost", name},
		IPAddresses:           []net.IP{net.IPv4(127, 0, 0, 1)},
	}, ca.Leaf, key.Public(), ca.PrivateKey)
	if err != nil {
		return nil, fmt.Errorf("cannot sign certificate: %w", err)
	}
	return map[string][]byte{
		corev1.TLSCertKey:       pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		corev1.TLSPrivateKeyKey: pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}),
		caKey:                   authority[corev1.TLSCertKey],
	}, nil
}
