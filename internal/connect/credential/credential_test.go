package credential

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
)

const own = "system"

func newStore(t *testing.T, f interceptor.Funcs) (*Store, client.Client) {
	t.Helper()
	kube := fake.NewClientBuilder().WithInterceptorFuncs(f).Build()
	return NewStore(kube, own), kube
}

func newTeam() *v1alpha1.Team {
	return &v1alpha1.Team{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "platform", UID: "one"}}
}

func full(o Owner) *Credential {
	c := New(o)
	c.Endpoint, c.CABundle, c.ServerID = "http://terdut", "pem", "first"
	c.InstanceKeyOwner = Owner{Kind: "Bootstrap", Namespace: "ops", Name: "terdut", UID: "two"}
	c.NamespaceUID, c.FormerUID = "namespace", "former"
	c.PendingTeamName, c.TeamID, c.TeamName, c.TeamNameOnServer = "next", 7, "Platform", "platform"
	c.ServiceAccountID, c.KeyID, c.Trigger, c.Token, c.FirstUserToken = 8, 9, "2026", "token", "admin"
	c.Config = Owner{Kind: "ProviderConfig", Namespace: "ops", Name: "terdut"}
	c.MayHaveStrayKeys, c.StrayKeysAbove, c.Incarnation = true, 11, "made"
	c.AccountExisted, c.RetiredKeyID, c.TriedAdminSecret = true, 10, "lost"
	c.CreatingAccount, c.DeletingAccount = true, true
	return c
}

// equal compares all stored fields without printing them.
func equal(a, b *Credential) bool { return cmp.Equal(a, b, cmpopts.IgnoreUnexported(Credential{})) }

// TestRoundTrip verifies that a stored credential can be read with all its fields, and only by its
// owner.
func TestRoundTrip(t *testing.T) {
	ctx := t.Context()
	s, _ := newStore(t, interceptor.Funcs{})
	m := newTeam()
	if c, err := s.Team(ctx, m); c != nil || err != nil {
		t.Fatalf("unexpected credential: %v", err)
	}
	want := full(OwnerOf(v1alpha1.TeamKind, m))
	if err := s.Save(ctx, want); err != nil {
		t.Fatal(err)
	}
	got, err := s.Team(ctx, m)
	if err != nil || !equal(want, got) {
		t.Errorf("the credential differs from the stored one: %v", err)
	}
	for name, mod := range map[string]func(*v1alpha1.Team){
		"AnotherUID":       func(m *v1alpha1.Team) { m.UID = "three" },
		"AnotherName":      func(m *v1alpha1.Team) { m.Name = "other" },
		"AnotherNamespace": func(m *v1alpha1.Team) { m.Namespace = "other" },
	} {
		other := newTeam()
		mod(other)
		if c, err := s.Team(ctx, other); c != nil || err != nil {
			t.Errorf("%s: want no credential: %v", name, err)
		}
	}
	for _, text := range []string{fmt.Sprint(want), fmt.Sprintf("%+v", want), fmt.Sprintf("%#v", want)} {
		if strings.Contains(text, "admin") {
			t.Error("a credential prints its keys")
		}
	}
}

// TestUnmanagedResources verifies that a Secret that another user has changed is not used.
func TestUnmanagedResources(t *testing.T) {
	replace := func(old, changed string) func(*corev1.Secret) {
		return func(s *corev1.Secret) {
			s.Data[keyState] = []byte(strings.Replace(string(s.Data[keyState]), old, changed, 1))
		}
	}
	for name, mod := range map[string]func(*corev1.Secret){
		"OwnerUID":       replace(`"one"`, `"three"`),
		"OwnerName":      replace(`"Name":"platform"`, `"Name":"other"`),
		"OwnerNamespace": replace(`"shop"`, `"other"`),
		"OwnerKind":      replace(`"Team"`, `"Bootstrap"`),
		"Endpoint":       replace("http://terdut", ""),
		"Number":         replace(`"TeamID":7`, `"TeamID":"seven"`),
		"KeyWithoutID":   replace(`"KeyID":9`, `"KeyID":0`),
		"Type":           func(s *corev1.Secret) { s.Type = corev1.SecretTypeOpaque },
	} {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			s, kube := newStore(t, interceptor.Funcs{})
			m := newTeam()
			secret := full(OwnerOf(v1alpha1.TeamKind, m)).secret(own)
			mod(secret)
			if err := kube.Create(ctx, secret); err != nil {
				t.Fatal(err)
			}
			c, err := s.Team(ctx, m)
			if c != nil || err == nil || !strings.Contains(err.Error(), secret.Name) {
				t.Errorf("want an error that names the Secret, got %v", err)
			}
		})
	}
}

// TestOptimisticLock verifies that concurrent updates and deletions return a conflict.
func TestOptimisticLock(t *testing.T) {
	ctx := t.Context()
	s, _ := newStore(t, interceptor.Funcs{})
	m := newTeam()
	first := full(OwnerOf(v1alpha1.TeamKind, m))
	if err := s.Save(ctx, first); err != nil {
		t.Fatal(err)
	}
	second, err := s.Team(ctx, m)
	if err != nil {
		t.Fatal(err)
	}
	first.KeyID = 11
	if err := s.Save(ctx, first); err != nil {
		t.Fatal(err)
	}
	second.KeyID = 12
	if err := s.Save(ctx, second); !kerrors.IsConflict(err) {
		t.Errorf("want a conflict for the second update, got %v", err)
	}
	if err := s.Delete(ctx, second); !kerrors.IsConflict(err) {
		t.Errorf("want a conflict for a deletion after an update, got %v", err)
	}
	again := full(first.Owner)
	if err := s.SaveWithRetry(ctx, again); !kerrors.IsAlreadyExists(err) {
		t.Errorf("want AlreadyExists for a second credential, got %v", err)
	}
	if err := s.Delete(ctx, first); err != nil {
		t.Error(err)
	}
	if err := s.Delete(ctx, first); err != nil {
		t.Errorf("unexpected error for a deleted credential: %v", err)
	}
}

// TestSaveWithRetry verifies the retries after temporary errors, even if the context has ended, and
// that there are none after permanent errors.
func TestSaveWithRetry(t *testing.T) {
	failures := 2
	s, _ := newStore(t, interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
		if failures--; failures >= 0 {
			return kerrors.NewInternalError(errors.New("quotes the token"))
		}
		return c.Create(ctx, o, opts...)
	}})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	m := newTeam()
	if err := s.SaveWithRetry(ctx, full(OwnerOf(v1alpha1.TeamKind, m))); err != nil {
		t.Fatal(err)
	}
	if c, err := s.Team(t.Context(), m); err != nil || !c.Complete() {
		t.Errorf("the credential is not stored: %v", err)
	}
	failures = 1
	if err := s.Save(t.Context(), full(OwnerOf("Other", m))); err == nil || strings.Contains(err.Error(), "quotes") {
		t.Errorf("unexpected error: %v", err)
	}
}

// TestRetain verifies that a retained credential is found only with the same kind, name, endpoint
// and namespace, including the UID of the namespace.
func TestRetain(t *testing.T) {
	ctx := t.Context()
	s, kube := newStore(t, interceptor.Funcs{})
	o := Owner{Kind: "Bootstrap", Namespace: "ops", Name: "terdut", UID: "one"}
	for range 2 {
		c := full(o)
		if err := s.Save(ctx, c); err != nil {
			t.Fatal(err)
		}
		if err := s.Retain(ctx, c); err != nil {
			t.Fatal(err)
		}
	}
	l := &corev1.SecretList{}
	if err := kube.List(ctx, l); err != nil || len(l.Items) != 1 {
		t.Fatalf("got %d Secrets, want 1: %v", len(l.Items), err)
	}
	next := o
	next.UID = "two"
	kept, err := s.Predecessor(ctx, full(next))
	if err != nil || !kept.Complete() {
		t.Fatalf("the retained credential was not found: %v", err)
	}
	// Neither a retained credential nor one that is not retained yet is found for another object.
	orphan := full(o)
	if err := s.Save(ctx, orphan); err != nil {
		t.Fatal(err)
	}
	for name, mod := range map[string]func(*Credential){
		"AnotherKind":        func(c *Credential) { c.Owner.Kind = "Team" },
		"AnotherName":        func(c *Credential) { c.Owner.Name = "other" },
		"AnotherNamespace":   func(c *Credential) { c.Owner.Namespace = "other" },
		"RecreatedNamespace": func(c *Credential) { c.NamespaceUID = "later" },
		"AnotherEndpoint":    func(c *Credential) { c.Endpoint = "http://other" },
	} {
		other := full(next)
		mod(other)
		if c, err := s.Predecessor(ctx, other); c != nil || err != nil {
			t.Errorf("%s: want no credential: %v", name, err)
		}
	}
	if err := s.Delete(ctx, orphan); err != nil {
		t.Fatal(err)
	}
	if c, err := s.RetainedFrom(ctx, o, "http://terdut"); err != nil || !c.Complete() {
		t.Errorf("the credential of the former owner was not found: %v", err)
	}
	if c, err := s.RetainedFrom(ctx, next, "http://terdut"); c != nil || err != nil {
		t.Errorf("want no credential for another UID: %v", err)
	}
	successor := New(next)
	successor.Inherit(kept)
	if err := s.Save(ctx, successor); err != nil {
		t.Fatal(err)
	}
	if err := s.Delete(ctx, kept); err != nil {
		t.Fatal(err)
	}
	taken, err := s.Get(ctx, next)
	if err != nil || !taken.Complete() {
		t.Errorf("the credential was not taken over: %v", err)
	}
	if c, err := s.Predecessor(ctx, full(next)); c != nil || err != nil {
		t.Errorf("the credential is still retained: %v", err)
	}
}
