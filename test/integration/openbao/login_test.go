package openbao

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

func keyOf(o client.Object) client.ObjectKey { return client.ObjectKeyFromObject(o) }

// TestSharedLogin verifies that 50 objects of one provider config share each login, while tokens
// expire and after a token was revoked.
func TestSharedLogin(t *testing.T) {
	const (
		objects = 50
		ttl     = 3 * time.Second
		longest = 6 * time.Second
		lives   = 3
	)
	pc, secret := appRoleOf(t, "shared", map[string]any{"token_ttl": ttl.String(), "token_max_ttl": longest.String()})
	p := newProvider(t, pc, secret)
	var all []*v1alpha1.BaoSecret
	for i := range objects {
		s := kvSecret(t, fmt.Sprintf("shared/%d", i), func(s *v1alpha1.BaoSecret) {
			s.Name, s.Spec.ProviderConfigReference.Name = fmt.Sprint("orders-", i), pc.Name
		})
		p.apply(t, s)
		all = append(all, s)
	}
	round := func() {
		t.Helper()
		var wg sync.WaitGroup
		for _, s := range all {
			wg.Go(func() {
				if _, err := p.reconcile(t.Context(), s); err != nil {
					t.Errorf("a pass failed: %v", err)
				}
			})
		}
		wg.Wait()
	}
	logins := func() int {
		p.transport.mu.Lock()
		defer p.transport.mu.Unlock()
		n := 0
		for _, c := range p.transport.calls {
			if strings.HasSuffix(c, "/login") {
				n++
			}
		}
		return n
	}
	start := time.Now()
	for time.Since(start) < lives*longest {
		round()
	}
	for _, s := range all {
		assertReady(t, s, xpv2.ReasonAvailable)
	}
	// The provider renews tokens after two thirds of their TTL. On a slow machine some can expire
	// earlier.
	most := int(time.Since(start)/(ttl*2/3)) + 2
	if n := logins(); n < lives || n > most {
		t.Errorf("%d objects made %d logins in %s, want %d to %d", objects, n, time.Since(start), lives, most)
	}

	before := logins()
	round()
	revoke(t, "shared")
	round()
	if n := logins() - before; n < 1 || n > 3 {
		t.Errorf("%d logins after a token was revoked, want 1 to 3", n)
	}
	for _, s := range all {
		assertReady(t, s, xpv2.ReasonAvailable)
	}
}

// revoke revokes all tokens of a role.
func revoke(t *testing.T, role string) {
	t.Helper()
	l, err := bao.Root().Logical().ListWithContext(t.Context(), "auth/token/accessors")
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range l.Data["keys"].([]any) {
		s, err := bao.Root().Auth().Token().LookupAccessorWithContext(t.Context(), a.(string))
		if err != nil {
			continue // It has expired.
		}
		if m, _ := s.Data["meta"].(map[string]any); m["role_name"] == role {
			admin(t, http.MethodPost, "auth/token/revoke-accessor", `{"accessor":"`+a.(string)+`"}`)
		}
	}
}

// TestDenial verifies that denied requests do not cause logins.
func TestDenial(t *testing.T) {
	pc, secret := appRoleOf(t, "denied", map[string]any{"token_ttl": "1h"})
	p := newProvider(t, pc, secret)
	mount := "not-allowed"
	s := kvSecret(t, "x", func(s *v1alpha1.BaoSecret) {
		s.Spec.ProviderConfigReference.Name, s.Spec.ForProvider.Mount = pc.Name, &mount
	})
	p.apply(t, s)
	for range 30 {
		if _, err := p.reconcile(t.Context(), s); err == nil {
			t.Fatal("want a denial")
		}
	}
	n := 0
	for _, c := range p.transport.calls {
		if strings.HasSuffix(c, "/login") {
			n++
		}
	}
	if n > 2 {
		t.Errorf("%d logins after 30 denied requests, want at most 2", n)
	}
	if c := s.GetCondition(v1alpha1.TypeKVSecretReady); c.Reason != v1alpha1.ReasonPermissionDenied || !strings.Contains(c.Message, `"not-allowed/`) {
		t.Errorf("reason is %s with message: %s", c.Reason, c.Message)
	}
}
