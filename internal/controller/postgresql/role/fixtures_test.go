package role

import (
	"context"
	"errors"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

var errBoom = errors.New("boom")

// password is the password in the Secret login. No error may contain it.
const password = "s3ntinel"

// newDatabase returns a PGDatabase without a composite, with the password in the Secret login.
func newDatabase(mods ...func(*v1alpha1.PGDatabase)) *v1alpha1.PGDatabase {
	db := &v1alpha1.PGDatabase{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: "orders", UID: "uid", Generation: 2, Annotations: map[string]string{meta.AnnotationKeyExternalName: "orders"},
	}}
	db.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	db.Spec.ForProvider.Owner = v1alpha1.Owner{Name: "shop"}
	db.Spec.ForProvider.Owner.PasswordFrom.SecretKeyRef = &commonv1alpha1.LocalSecretKeySelector{Name: "login", Key: "password"}
	for _, m := range mods {
		m(db)
	}
	return db
}

func withLoginCheck(secret string) func(*v1alpha1.PGDatabase) {
	return func(db *v1alpha1.PGDatabase) {
		db.Spec.ForProvider.LoginCheck = &v1alpha1.LoginCheck{}
		db.Spec.ForProvider.LoginCheck.SecretRef.Name = secret
		db.Spec.ForProvider.LoginCheck.SecretRef.CredentialKeys = v1alpha1.CredentialKeys{UsernameKey: "username", PasswordKey: "password"}
	}
}

// controlled sets a composite with the uid tenant as the controller.
func controlled(db *v1alpha1.PGDatabase) {
	db.OwnerReferences = []metav1.OwnerReference{{APIVersion: "example.org/v1", Kind: "Tenant", Name: "orders", UID: "tenant", Controller: ptr.To(true)}}
}

func newSecret(name, user, pass string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: "secret"},
		Data:       map[string][]byte{"username": []byte(user), "password": []byte(pass)},
	}
}

// secretsOf returns the names of Secrets for the index of PGDatabases.
func secretsOf(o client.Object) (names []string) {
	p := o.(*v1alpha1.PGDatabase).Spec.ForProvider
	if s := p.Owner.PasswordFrom.SecretKeyRef; s != nil {
		names = append(names, s.Name)
	}
	if c := p.LoginCheck; c != nil {
		names = append(names, c.SecretRef.Name)
	}
	return names
}

// newCredential returns a credential of the role shop.
func newCredential(version, password string) *Credential {
	return &Credential{
		Version: v1alpha1.CredentialVersion{ID: version}, Login: "shop",
		Get: func(context.Context) ([]string, error) { return []string{password}, nil },
	}
}

// newClient returns a client without a server.
func newClient(t *testing.T, objects ...client.Object) *Client {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, openbaov1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	kube := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).
		WithIndex(&v1alpha1.PGDatabase{}, index.BySecret, secretsOf).
		WithIndex(&v1alpha1.PGLogin{}, index.BySecret, func(o client.Object) []string {
			return []string{o.(*v1alpha1.PGLogin).Spec.ForProvider.LoginCheck.SecretRef.Name}
		}).Build()
	return &Client{
		Connector: &Connector{Options: setup.Options{Secrets: connect.NewSecrets(kube, kube)}, Kube: kube, Live: kube},
		Config:    &connect.PostgresConfig{Object: &v1alpha1.ClusterProviderConfig{}},
		Names:     postgresql.Names{Database: "orders", Role: "shop"},
	}
}
