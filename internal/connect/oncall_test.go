package connect

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
)

func newOncall(t *testing.T, objects ...client.Object) (*Oncall, client.Client, *credential.Store) {
	t.Helper()
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(s); err != nil {
			t.Fatal(err)
		}
	}
	kube := fake.NewClientBuilder().WithScheme(s).WithObjects(objects...).Build()
	store := credential.NewStore(kube, "system")
	return NewOncall(kube, NewSecrets(kube, kube), store, NewTerdut(), nil), kube, store
}

func fromBootstrap() *v1alpha1.ProviderConfig {
	c := &v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "terdut", UID: "config"}}
	c.Spec.BootstrapRef = &v1alpha1.BootstrapReference{Name: "terdut"}
	return c
}

func withSecret() *v1alpha1.ProviderConfig {
	c := &v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "terdut", UID: "config"}}
	endpoint := "http://other/api/"
	c.Spec.Endpoint, c.Spec.SecretRef = &endpoint, &commonv1alpha1.LocalSecretKeySelector{Name: "login", Key: "key"}
	return c
}

func login() *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "login"}, Data: map[string][]byte{"key": []byte("secret")}}
}

// TestServer verifies the server of a provider config, and the reason if it is not available.
func TestServer(t *testing.T) {
	b := &v1alpha1.Bootstrap{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "terdut", UID: "bootstrap"}}
	// The endpoint of the credential is used, even if the Bootstrap has another one.
	b.Spec.ForProvider.Endpoint = "http://forged"
	kept := func(mods ...func(*credential.Credential)) *credential.Credential {
		c := credential.New(credential.OwnerOf(v1alpha1.BootstrapKind, b))
		c.Endpoint, c.ServerID, c.ServiceAccountID, c.KeyID, c.Token = "http://terdut", "first", 1, 2, "token"
		for _, m := range mods {
			m(c)
		}
		return c
	}
	spaces := login()
	spaces.Data["key"] = []byte("sec ret")
	for name, tc := range map[string]struct {
		config   resource.ProviderConfig
		objects  []client.Object
		kept     *credential.Credential
		endpoint string
		reason   xpv2.ConditionReason
	}{
		"Bootstrap":        {config: fromBootstrap(), objects: []client.Object{b}, kept: kept(), endpoint: "http://terdut"},
		"BootstrapMissing": {config: fromBootstrap(), reason: v1alpha1.ReasonConfigNotReady},
		"NoKeyYet":         {config: fromBootstrap(), objects: []client.Object{b}, reason: v1alpha1.ReasonConfigNotReady},
		"AdminKeyOnly": {config: fromBootstrap(), objects: []client.Object{b}, reason: v1alpha1.ReasonConfigNotReady, kept: kept(func(c *credential.Credential) {
			c.Token, c.FirstUserToken = "", "admin"
		})},
		"OtherBootstrap": {config: fromBootstrap(), objects: []client.Object{b}, reason: v1alpha1.ReasonConfigNotReady, kept: kept(func(c *credential.Credential) {
			c.Owner.UID = "before"
		})},
		"Secret":           {config: withSecret(), objects: []client.Object{login()}, endpoint: "http://other"},
		"SecretMissing":    {config: withSecret(), reason: v1alpha1.ReasonConfigNotReady},
		"SecretUnsendable": {config: withSecret(), objects: []client.Object{spaces}, reason: v1alpha1.ReasonConfigNotReady},
		"Neither":          {config: &v1alpha1.ProviderConfig{}, reason: v1alpha1.ReasonConfigNotReady},
	} {
		t.Run(name, func(t *testing.T) {
			o, _, store := newOncall(t, tc.objects...)
			if tc.kept != nil {
				if err := store.Save(t.Context(), tc.kept); err != nil {
					t.Fatal(err)
				}
			}
			s, err := o.Server(t.Context(), tc.config)
			if got := ReasonOf(err, ""); got != tc.reason {
				t.Fatalf("got reason %q, want %q: %v", got, tc.reason, err)
			}
			if err == nil && (s.Endpoint != tc.endpoint || s.Client == nil) {
				t.Errorf("got endpoint %q, want %q", s.Endpoint, tc.endpoint)
			}
		})
	}
}

// TestServerSecretGone verifies that a provider config that is being deleted keeps its last API key
// after its Secret was deleted.
func TestServerSecretGone(t *testing.T) {
	ctx := t.Context()
	o, kube, _ := newOncall(t, login())
	c := withSecret()
	if _, err := o.Server(ctx, c); err != nil {
		t.Fatal(err)
	}
	if err := kube.Delete(ctx, login()); err != nil {
		t.Fatal(err)
	}
	if _, err := o.Server(ctx, c); ReasonOf(err, "") != v1alpha1.ReasonConfigNotReady {
		t.Errorf("provider config that is not being deleted: %v", err)
	}
	now := metav1.Now()
	c.DeletionTimestamp = &now
	if _, err := o.Server(ctx, c); err != nil {
		t.Errorf("provider config that is being deleted: %v", err)
	}
	other := c.DeepCopy()
	other.UID = "other"
	if _, err := o.Server(ctx, other); err == nil {
		t.Error("another config has the key, too")
	}
	o.Forget(c.UID)
	if _, err := o.Server(ctx, c); err == nil {
		t.Error("a key that was forgotten is used")
	}
}

// TestTerdutShares verifies that all API keys of a server share its connections.
func TestTerdutShares(t *testing.T) {
	x := NewTerdut()
	for _, token := range []terdut.Secret{"one", "two"} {
		if cl, err := x.Client("http://terdut/", "", token); err != nil || cl.Endpoint() != "http://terdut" {
			t.Errorf("a key: %v", err)
		}
	}
	if x.clients.Len() != 1 {
		t.Errorf("got %d clients for one server, want 1", x.clients.Len())
	}
	for name, bad := range map[string][2]string{"Endpoint": {"ftp://x", ""}, "CABundle": {"https://x", "no certificate"}} {
		if _, err := x.Client(bad[0], bad[1], ""); ReasonOf(err, "") != v1alpha1.ReasonConfigNotReady {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestServerOfOtherEndpoint verifies that the API key of a Bootstrap is used only for credentials of the
// same server. On another server, the same id belongs to another team.
func TestServerOfOtherEndpoint(t *testing.T) {
	o, _, store := newOncall(t)
	b := &v1alpha1.Bootstrap{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "terdut", UID: "bootstrap"}}
	key := credential.New(credential.OwnerOf(v1alpha1.BootstrapKind, b))
	key.Endpoint, key.ServiceAccountID, key.KeyID, key.Token = "http://terdut", 1, 2, "token"
	if err := store.Save(t.Context(), key); err != nil {
		t.Fatal(err)
	}
	for endpoint, want := range map[string]bool{"http://terdut": true, "http://other": false} {
		team := &credential.Credential{}
		team.Endpoint, team.InstanceKeyOwner = endpoint, key.Owner
		if s, err := o.ServerOf(t.Context(), team); err != nil || (s != nil) != want {
			t.Errorf("%s: got a server: %t, %v, want %t", endpoint, s != nil, err, want)
		}
	}
}
