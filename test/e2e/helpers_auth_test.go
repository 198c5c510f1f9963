package e2e

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/openbao/openbao/api/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// Tokens expire quickly, so that each test uses several.
var shortLived = map[string]any{"token_policies": product.Provider, "token_ttl": "4s", "token_max_ttl": "8s"}

// with returns the settings of a role with short-lived tokens and the documented policy.
func with(more map[string]any) map[string]any {
	settings := map[string]any{}
	for _, m := range []map[string]any{shortLived, more} {
		for k, v := range m {
			settings[k] = v
		}
	}
	return settings
}

// baoAdmin writes to OpenBao as the administrator.
func baoAdmin(ctx context.Context, path string, data map[string]any) (*api.Secret, error) {
	s, err := p.Plane.OpenBao.Root().Logical().WriteWithContext(ctx, path, data)
	if err != nil {
		return nil, fmt.Errorf("cannot write %q: %w", path, err)
	}
	return s, nil
}

func mustBao(t *testing.T, path string, data map[string]any) *api.Secret {
	t.Helper()
	s, err := baoAdmin(t.Context(), path, data)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// enableAppRole enables AppRole once for all tests.
var enableAppRole = sync.OnceValue(func() error {
	return p.Plane.OpenBao.Root().Sys().EnableAuthWithOptions("approle", &api.EnableAuthOptions{Type: "approle"})
})

// A session is a token from a login.
type session struct{ accessor, account string }

// sessions returns the valid tokens of a role.
func sessions(ctx context.Context, role string) ([]session, error) {
	root := p.OpenBao.Root()
	l, err := root.Logical().ListWithContext(ctx, "auth/token/accessors")
	if err != nil {
		return nil, err
	}
	var alive []session
	for _, a := range l.Data["keys"].([]any) {
		s, err := root.Auth().Token().LookupAccessorWithContext(ctx, a.(string))
		if err != nil {
			continue // It has expired.
		}
		m, _ := s.Data["meta"].(map[string]any)
		if m["role"] == role || m["role_name"] == role {
			alive = append(alive, session{accessor: a.(string), account: fmt.Sprintf("%v/%v", m["service_account_namespace"], m["service_account_name"])})
		}
	}
	return alive, nil
}

// clusterBao returns a ClusterProviderConfig without authentication.
func clusterBao(name string) *openbaov1alpha1.ClusterProviderConfig {
	pc := &openbaov1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: name}}
	pc.Spec.Address, pc.Spec.Mount = p.OpenBao.Address, openbao.Mount
	return pc
}

// localBao returns a ProviderConfig that logs in with a ServiceAccount of its namespace.
func localBao(ns, name, role string) *openbaov1alpha1.ProviderConfig {
	pc := &openbaov1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	pc.Spec.Address, pc.Spec.Mount = p.OpenBao.Address, openbao.Mount
	pc.Spec.Auth.Kubernetes = &openbaov1alpha1.LocalKubernetesAuth{
		Kubernetes:        openbaov1alpha1.Kubernetes{Role: role},
		ServiceAccountRef: commonv1alpha1.LocalSecretReference{Name: "app"},
	}
	return pc
}

// newBaoSecretWith creates a BaoSecret with a provider config and waits until it is Ready.
func newBaoSecretWith(t *testing.T, ns string, config conditioned) *openbaov1alpha1.BaoSecret {
	t.Helper()
	becomes(t, config, openbaov1alpha1.TypeHealthy, corev1.ConditionTrue, openbaov1alpha1.ReasonProbed)
	s := newBaoSecret(ns, config.GetName(), "auth/"+ns+"/"+config.GetName())
	kind := "ClusterProviderConfig"
	if config.GetNamespace() != "" {
		kind = "ProviderConfig"
	}
	s.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: kind, Name: config.GetName()}
	s.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete
	create(t, s)
	becomes(t, s, xpv2.TypeReady, corev1.ConditionTrue, "")
	return s
}

// rotateBaoSecret verifies that the provider can write a BaoSecret.
func rotateBaoSecret(t *testing.T, s *openbaov1alpha1.BaoSecret) {
	t.Helper()
	version := s.Status.AtProvider.Version
	edit(t, s, func(s *openbaov1alpha1.BaoSecret) {
		s.Spec.ForProvider.Rotation = &openbaov1alpha1.Rotation{Trigger: rand.Text()}
	})
	eventually(t, "a new version of "+s.Name, func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		if got := s.Status.AtProvider; got.Version != version+1 || got.RotationTrigger != s.Spec.ForProvider.Rotation.Trigger {
			return fmt.Errorf("version is %d, %s", got.Version, conditionsOf(s))
		}
		return nil
	})
	becomes(t, s, xpv2.TypeReady, corev1.ConditionTrue, "")
}

// replaceTokens waits until all current tokens of a role are replaced, and verifies that the
// BaoSecret stays Ready. It revokes one token.
func replaceTokens(t *testing.T, s *openbaov1alpha1.BaoSecret, role, account string) {
	t.Helper()
	first, err := sessions(t.Context(), role)
	if err != nil || len(first) == 0 {
		t.Fatalf("role %q has no tokens (%v)", role, err)
	}
	eventually(t, "another login as role "+role, func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		if c := s.GetCondition(xpv2.TypeReady); c.Status != corev1.ConditionTrue {
			t.Errorf("%s is not Ready while its token is replaced: %s %s", s.Name, c.Reason, c.Message)
		}
		now, err := sessions(ctx, role)
		if err != nil {
			return err
		}
		for _, a := range now {
			if account != "" && a.account != account {
				t.Errorf("the login is by %s, want %s", a.account, account)
			}
			for _, b := range first {
				if a == b {
					return errors.New("an old token is still valid")
				}
			}
		}
		if len(now) == 0 {
			return errors.New("there is no new token")
		}
		return nil
	})

	now, err := sessions(t.Context(), role)
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range now {
		// It can have expired.
		_ = p.Plane.OpenBao.Root().Auth().Token().RevokeAccessorWithContext(t.Context(), a.accessor)
	}
	rotateBaoSecret(t, s)
}

// deleteBaoSecret deletes a BaoSecret with its KV secret, and its provider config.
func deleteBaoSecret(t *testing.T, s *openbaov1alpha1.BaoSecret, config client.Object) {
	t.Helper()
	remove(t, s)
	waitForDeletion(t, s)
	if kvMetadata(t, s.Spec.ForProvider.Path) != nil {
		t.Errorf("the KV secret of %s still exists", s.Name)
	}
	remove(t, config)
	waitForDeletion(t, config)
}
