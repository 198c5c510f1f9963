package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// gaps has the times at which a Secret or a key was missing.
type gaps struct {
	mu   sync.Mutex
	seen []string
}

func (g *gaps) check(t *testing.T, what string) {
	t.Helper()
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, s := range g.seen {
		t.Errorf("%s: %s", what, s)
	}
	g.seen = nil
}

// watchSecret records each time at which a Secret or a key is missing.
func watchSecret(t *testing.T, ns, name string, keys ...string) *gaps {
	t.Helper()
	c, err := client.NewWithWatch(p.Config(), client.Options{Scheme: p.Client.Scheme()})
	if err != nil {
		t.Fatalf("cannot create client: %v", err)
	}
	w, err := c.Watch(context.Background(), &corev1.SecretList{}, client.InNamespace(ns))
	if err != nil {
		t.Fatalf("cannot watch Secrets: %v", err)
	}
	t.Cleanup(w.Stop)
	g := &gaps{}
	go func() {
		for e := range w.ResultChan() {
			s, ok := e.Object.(*corev1.Secret)
			if !ok || s.Name != name {
				continue
			}
			g.mu.Lock()
			if e.Type == watch.Deleted {
				g.seen = append(g.seen, "the Secret was deleted")
			}
			for _, k := range keys {
				if e.Type != watch.Deleted && len(s.Data[k]) == 0 {
					g.seen = append(g.seen, "the Secret had no value at key "+k)
				}
			}
			g.mu.Unlock()
		}
	}()
	return g
}

// deliverAgain makes External Secrets sync again and waits for the result.
func deliverAgain(t *testing.T, ns, tenant, trigger string, status corev1.ConditionStatus) {
	t.Helper()
	es := externalSecretOf(t, ns, tenant)
	rawPatch(t, es, `{"metadata":{"annotations":{"e2e-sync":%q}}}`, trigger)
	eventually(t, "External Secrets to sync again", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(es), es); err != nil {
			return err
		}
		if got := condition(es, "Ready")["status"]; got != string(status) {
			return fmt.Errorf("Ready is %v", got) // The status of a condition.
		}
		return nil
	})
}

// A delivery is the Secret of a Tenant, watched from its creation.
type delivery struct {
	ns     string
	tenant *unstructured.Unstructured
	config *postgresqlv1alpha1.ClusterProviderConfig
	before facts
	gaps   *gaps
}

// deliver creates a Tenant and returns its Secret.
func deliver(t *testing.T) *delivery {
	t.Helper()
	d := &delivery{ns: namespace(t)}
	watchTenants(t, d.ns, nil)
	d.config, _ = ownConfigs(t, d.ns)
	create(t, newTenant(d.ns, "orders", map[string]any{"deletionPolicy": "Delete", "instanceRef": map[string]any{"name": d.ns}}))
	d.tenant = waitUntilIdle(t, d.ns, "orders")
	d.before = secretFacts(t, d.ns, "orders-db")
	d.gaps = watchSecret(t, d.ns, "orders-db", "host", "port", "dbname", "username", "password", "uri", "ca.crt", "sslmode")
	return d
}

// unchanged verifies that the Secret is the same object with the same data, except for some keys,
// and that it never had a gap.
func (d *delivery) unchanged(t *testing.T, what string, but ...string) {
	t.Helper()
	d.gaps.check(t, what)
	now := secretFacts(t, d.ns, "orders-db")
	for _, k := range append(but, "secret/resourceVersion") {
		now[k] = d.before[k]
	}
	if diff := d.before.changes(now); len(diff) > 0 {
		t.Errorf("%s: these changed: %q", what, diff)
	}
}

// TestStoreSealed verifies that a Secret does not change while OpenBao is sealed.
func TestStoreSealed(t *testing.T) {
	d := deliver(t)
	unseal := sealed(t)
	deliverAgain(t, d.ns, "orders", "sealed", corev1.ConditionFalse)
	d.unchanged(t, "while the store is sealed")
	mustLogin(t, secretData(t, d.ns, "orders-db"))
	unseal()
	tenantReady(t, d.ns, "orders")
	d.unchanged(t, "after the store was sealed")
}

// sealed seals OpenBao until the returned function is called or the test ends.
func sealed(t *testing.T) (unseal func()) {
	t.Helper()
	if err := p.OpenBao.Seal(t.Context()); err != nil {
		t.Fatal(err)
	}
	unseal = sync.OnceFunc(func() {
		if err := p.OpenBao.Unseal(context.Background()); err != nil {
			t.Errorf("%v", err)
		}
	})
	t.Cleanup(unseal)
	return unseal
}

// TestKVSecretDeleted verifies that a Secret does not change after its KV secret was deleted.
func TestKVSecretDeleted(t *testing.T) {
	t.Parallel()
	d := deliver(t)
	if err := p.Plane.OpenBao.Root().KVv2(openbao.Mount).Delete(t.Context(), kvPath(d.tenant)); err != nil {
		t.Fatal("cannot delete the KV secret")
	}
	deliverAgain(t, d.ns, "orders", "deleted", corev1.ConditionFalse)
	tenantIs(t, d.ns, "orders", func(u *unstructured.Unstructured) error {
		if condition(u, "CredentialReady")["reason"] != "DataLost" {
			return errors.New("it does not report DataLost")
		}
		return nil
	})
	d.unchanged(t, "while the KV secret is deleted")
	if err := p.Plane.OpenBao.Root().KVv2(openbao.Mount).Undelete(t.Context(), kvPath(d.tenant), []int{1}); err != nil {
		t.Fatal("cannot undelete the KV secret")
	}
	deliverAgain(t, d.ns, "orders", "undeleted", corev1.ConditionTrue)
	tenantReady(t, d.ns, "orders")
	d.unchanged(t, "after the KV secret was deleted")
}

// TestSecretStaysCompleteDuringEdits verifies that a Secret has all keys at any time while its Tenant and the provider
// config change.
func TestSecretStaysCompleteDuringEdits(t *testing.T) {
	t.Parallel()
	d := deliver(t)
	u := d.tenant
	change(t, types.NamespacedName{Namespace: d.ns, Name: "orders"}, u, func() {
		u.SetLabels(map[string]string{"team": "shop"})
		_ = unstructured.SetNestedField(u.Object, int64(9), "spec", "connectionLimit")
		_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"name": "pgcrypto"}}, "spec", "extensions")
	})
	tenantIs(t, d.ns, "orders", func(u *unstructured.Unstructured) error {
		if observedGeneration(u) != u.GetGeneration() || condition(u, "Ready")["status"] != "True" {
			return errors.New("the new generation is not Ready")
		}
		return nil
	})
	d.unchanged(t, "after the Tenant was edited")

	allow(t, d.config, func(pc *postgresqlv1alpha1.ClusterProviderConfig) {
		pc.Spec.Consumer = &postgresqlv1alpha1.ConsumerEndpoint{Host: ptr.To("db.example"), SkipLoginCheck: true}
	})
	eventually(t, "the Secret to have the new host", func(context.Context) error {
		if string(secretData(t, d.ns, "orders-db")["host"]) != "db.example" {
			return errors.New("it has the old host")
		}
		return nil
	})
	d.unchanged(t, "after the template changed", "secret/data/host", "secret/data/uri")
	tenantReady(t, d.ns, "orders")
}

// TestSecretTemplate verifies that External Secrets adds the keys and labels of secretTemplate to the
// Secret, and removes them with it.
func TestSecretTemplate(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	create(t, newTenant(ns, "orders", map[string]any{"deletionPolicy": "Delete", "secretTemplate": map[string]any{
		"labels": map[string]any{"app": "shop"},
		"data": map[string]any{
			"DATABASE_URL": "{{ .uri }}&connect_timeout=5", "JDBC_URL": "{{ .jdbc }}", "DOTNET": "{{ .dotnet }}", "pgpass": "{{ .pgpass }}",
			"config.json": `{"login": {{ .username | toJson }}}`, "HOSTADDR": "{{ .hostaddr | urlquery }}", "CA": "{{ .ca }}",
		},
	}}))
	u := tenantReady(t, ns, "orders")
	data := secretData(t, ns, "orders-db")
	mustLogin(t, data)
	for key, want := range map[string]string{
		"DATABASE_URL": string(data["uri"]) + "&connect_timeout=5", "JDBC_URL": "jdbc:postgresql://" + string(data["host"]) + ":",
		"DOTNET": "Host=" + string(data["host"]) + ";",
		"pgpass": string(data["host"]) + ":", "config.json": `{"login": "` + string(data["username"]) + `"}`, "HOSTADDR": string(data["hostaddr"]),
		"CA": string(data["ca.crt"]),
	} {
		if !strings.HasPrefix(string(data[key]), want) {
			t.Errorf("key %s has a wrong value", key) // Without the value, which has a password.
		}
	}
	s := &corev1.Secret{}
	if err := p.Client.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "orders-db"}, s); err != nil || s.Labels["app"] != "shop" {
		t.Errorf("the Secret has labels %v, %v", s.Labels, err)
	}

	rawPatch(t, u, `{"spec":{"secretTemplate":null}}`)
	eventually(t, "the additional keys to be removed", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		if s.Data["DATABASE_URL"] != nil || s.Labels["app"] != "" {
			return errors.New("the Secret still has them")
		}
		return nil
	})
	tenantReady(t, ns, "orders")
	mustLogin(t, secretData(t, ns, "orders-db"))
}
