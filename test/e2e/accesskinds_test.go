package e2e

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	accessv1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/access/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// accessObject is an object of any generated kind.
type accessObject interface {
	conditioned
	SetManagementPolicies(xpv2.ManagementPolicies)
	SetProviderConfigReference(*xpv2.ProviderConfigReference)
}

// An accessKind is a generated kind with its data in OpenBao.
type accessKind struct {
	controller string
	// path returns the OpenBao path of an object.
	path string
	new  func() accessObject
	// unmanaged is data of another client, and drifted is a change by another client.
	unmanaged map[string]any
	// field is the field that drifted changes.
	field string
	drift any
}

var accessKinds = map[string]accessKind{
	"Policy": {
		controller: "policy.access.openbao.terdut.ryuvia.com", path: "sys/policies/acl/",
		new: func() accessObject {
			o := &accessv1alpha1.Policy{}
			o.Spec.ForProvider.Policy = ptr.To("path \"kv/data/nothing\" {\n  capabilities = [\"read\"]\n}\n")
			return o
		},
		unmanaged: map[string]any{"policy": "# by another client"}, field: "policy",
	},
	"KubernetesAuthRole": {
		controller: "kubernetesauthrole.access.openbao.terdut.ryuvia.com", path: "auth/kubernetes/role/",
		new: func() accessObject {
			o := &accessv1alpha1.KubernetesAuthRole{}
			f := &o.Spec.ForProvider
			f.BoundServiceAccountNames, f.BoundServiceAccountNamespaces = []*string{ptr.To("b"), ptr.To("a")}, []*string{ptr.To("nowhere")}
			f.TokenPolicies, f.TokenTTL, f.TokenBoundCidrs = []*string{ptr.To("none")}, ptr.To[int64](60), []*string{ptr.To("127.0.0.1/32")}
			return o
		},
		unmanaged: map[string]any{"bound_service_account_names": "x", "bound_service_account_namespaces": "y"}, field: "bound_service_account_namespaces",
		drift: []string{"elsewhere"},
	},
	"AppRole": {
		controller: "approle.access.openbao.terdut.ryuvia.com", path: "auth/approle/role/",
		new: func() accessObject {
			o := &accessv1alpha1.AppRole{}
			o.Spec.ForProvider.TokenPolicies, o.Spec.ForProvider.SecretIDTTL = []*string{ptr.To("none")}, ptr.To[int64](60)
			return o
		},
		unmanaged: map[string]any{"token_policies": "theirs"}, field: "secret_id_ttl", drift: 61,
	},
}

// inOpenBao returns the data at a path, or nil.
func inOpenBao(t *testing.T, path string) map[string]any {
	t.Helper()
	s, err := p.Plane.OpenBao.Root().Logical().ReadWithContext(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	if s == nil {
		return nil
	}
	return s.Data
}

// TestAccessKinds verifies creation, conflicts, drift and deletion for the generated kinds.
func TestAccessKinds(t *testing.T) {
	t.Parallel()
	if err := enableAppRole(); err != nil {
		t.Fatal(err)
	}
	for name, k := range accessKinds {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			bao := observedBao(t, ns)
			object := func(name string, policies ...xpv2.ManagementAction) accessObject {
				o := k.new()
				o.SetNamespace(ns)
				o.SetName(name)
				o.SetProviderConfigReference(&xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "observed"})
				if len(policies) > 0 {
					o.SetManagementPolicies(policies)
				}
				return o
			}
			path := func(o client.Object) string { return k.path + "terdut." + ns + "." + o.GetName() }

			// This one exists already and belongs to another client.
			unmanaged, observed := object("foreign"), object("observed", xpv2.ManagementActionObserve)
			for _, o := range []client.Object{unmanaged, observed} {
				mustBao(t, path(o), k.unmanaged)
			}
			was := inOpenBao(t, path(unmanaged))
			mine, kept, paused := object("mine"), object("kept", xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate),
				object("paused")
			pause(paused)
			for _, o := range []client.Object{unmanaged, observed, mine, kept, paused} {
				create(t, o)
			}
			becomes(t, mine, xpv2.TypeReady, corev1.ConditionTrue, xpv2.ReasonAvailable)
			becomes(t, kept, xpv2.TypeReady, corev1.ConditionTrue, xpv2.ReasonAvailable)
			becomes(t, observed, xpv2.TypeReady, corev1.ConditionTrue, xpv2.ReasonAvailable)
			becomes(t, paused, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcilePaused)
			if m := becomes(t, unmanaged, xpv2.TypeReady, corev1.ConditionFalse, openbaov1alpha1.ReasonConflict); !strings.Contains(m, path(unmanaged)) {
				t.Errorf("the conflict message does not have the name: %s", m)
			}
			if inOpenBao(t, path(paused)) != nil {
				t.Error("a paused object was created")
			}

			// When nothing changes, the provider writes nothing.
			rest := []client.Object{mine, kept, unmanaged, observed}
			waitForPolls(t, 2, rest...)
			versions := map[string]string{}
			for _, o := range rest {
				versions[o.GetName()] = versionNow(t, o)
			}
			writes := len(bao.writesSoFar())
			waitForPolls(t, 3, rest...)
			for _, o := range rest {
				if now := versionNow(t, o); now != versions[o.GetName()] {
					t.Errorf("%s was written while idle", o.GetName())
				}
			}
			if now := bao.writesSoFar(); len(now) != writes {
				t.Errorf("writes to the server while idle: %q", now[writes:])
			}

			// The provider reverts changes and recreates deleted data.
			good := inOpenBao(t, path(mine))[k.field]
			drift := map[string]any{k.field: k.drift}
			if text, ok := good.(string); ok {
				drift[k.field] = text + "# more\n"
			}
			mustBao(t, path(mine), drift)
			eventually(t, "the change to be reverted", func(context.Context) error {
				if diff := cmp.Diff(good, inOpenBao(t, path(mine))[k.field]); diff != "" {
					return errors.New(diff)
				}
				return nil
			})
			if _, err := p.Plane.OpenBao.Root().Logical().DeleteWithContext(t.Context(), path(mine)); err != nil {
				t.Fatal(err)
			}
			eventually(t, "the data to be recreated", func(context.Context) error {
				if inOpenBao(t, path(mine)) == nil {
					return errors.New("it does not exist")
				}
				return nil
			})

			// A deletion removes only data of the provider.
			edit(t, paused, func(o accessObject) { unpause(o) })
			becomes(t, paused, xpv2.TypeReady, corev1.ConditionTrue, xpv2.ReasonAvailable)
			for _, o := range []client.Object{unmanaged, observed, mine, kept} {
				remove(t, o)
			}
			for _, o := range []client.Object{unmanaged, observed, mine, kept} {
				waitForDeletion(t, o)
			}
			if inOpenBao(t, path(mine)) != nil {
				t.Error("the data still exists")
			}
			for _, o := range []client.Object{kept, observed, unmanaged} {
				if inOpenBao(t, path(o)) == nil {
					t.Errorf("%s was deleted, want it retained", o.GetName())
				}
			}
			if diff := cmp.Diff(was, inOpenBao(t, path(unmanaged))); diff != "" {
				t.Errorf("data of another client changed: -before, +after:\n%s", diff)
			}

			// The other objects are deleted with their namespace and its provider config.
			deleteNamespace(t, ns)
		})
	}
}

// TestAccessNamespace verifies that objects are deleted with their namespace.
func TestAccessNamespace(t *testing.T) {
	t.Parallel()
	if err := enableAppRole(); err != nil {
		t.Fatal(err)
	}
	ns := namespace(t)
	for _, k := range accessKinds {
		o := k.new()
		o.SetNamespace(ns)
		o.SetName("orders")
		create(t, o)
		becomes(t, o, xpv2.TypeReady, corev1.ConditionTrue, xpv2.ReasonAvailable)
	}
	remove(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}})
	waitForDeletion(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}})
	for name, k := range accessKinds {
		if inOpenBao(t, k.path+"terdut."+ns+".orders") != nil {
			t.Errorf("%s still exists", name)
		}
	}
}

// writesSoFar returns all requests that write.
func (c *calls) writesSoFar() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []string
	for _, s := range c.seen {
		// Logins and renewals do not count.
		if !strings.HasPrefix(s, http.MethodGet) && !strings.Contains(s, "/auth/token/") {
			out = append(out, s)
		}
	}
	return out
}

// versionNow returns the current resourceVersion of an object.
func versionNow(t *testing.T, o client.Object) string {
	t.Helper()
	if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
		t.Fatal(err)
	}
	return o.GetResourceVersion()
}
