package e2e

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/jackc/pgx/v5"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// calls are the requests for KV secrets that a proxy of OpenBao received.
type calls struct {
	mu   sync.Mutex
	seen []string
}

func (c *calls) about(path string, methods ...string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []string
	for _, s := range c.seen {
		method, at, _ := strings.Cut(s, " ")
		if strings.HasSuffix(at, "/"+path) && (len(methods) == 0 || slices.Contains(methods, method)) {
			out = append(out, s)
		}
	}
	return out
}

var writing = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}

// observedBao creates ProviderConfig "observed". It reaches OpenBao through a proxy that records
// the calls.
func observedBao(t *testing.T, ns string) *calls {
	t.Helper()
	u, err := url.Parse(p.OpenBao.Address)
	if err != nil {
		t.Fatalf("cannot parse address: %v", err)
	}
	c := &calls{}
	proxy := httputil.NewSingleHostReverseProxy(u)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.mu.Lock()
		c.seen = append(c.seen, r.Method+" "+r.URL.Path)
		c.mu.Unlock()
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)

	token := &corev1.Secret{}
	token.Namespace, token.Name = ns, "openbao"
	token.Data = map[string][]byte{"token": secretData(t, local.SystemNamespace, "openbao-provider")["token"]}
	create(t, token)
	pc := &openbaov1alpha1.ProviderConfig{}
	pc.Namespace, pc.Name = ns, "observed"
	pc.Spec.Address, pc.Spec.Mount = server.URL, openbao.Mount
	pc.Spec.Auth.Token = &openbaov1alpha1.LocalTokenAuth{SecretRef: commonv1alpha1.LocalSecretKeySelector{Name: "openbao", Key: "token"}}
	create(t, pc)
	becomes(t, pc, openbaov1alpha1.TypeHealthy, corev1.ConditionTrue, "")
	// The proxy must stop after the objects are deleted.
	t.Cleanup(func() { deleteNamespace(t, ns) })
	return c
}

// edit updates the spec or the metadata of an object.
func edit[O client.Object](t *testing.T, o O, how func(O)) {
	t.Helper()
	eventually(t, "the update of "+o.GetName(), func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		how(o)
		return p.Client.Update(ctx, o)
	})
}

func pause(o client.Object) {
	meta.AddAnnotations(o, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
}

func unpause(o client.Object) { meta.RemoveAnnotations(o, meta.AnnotationKeyReconciliationPaused) }

func TestObserveOnly(t *testing.T) {
	ns := namespace(t)
	bao := observedBao(t, ns)
	name, path := named(ns), "observed/"+ns
	id := pgx.Identifier{name}.Sanitize()
	sql(t, "CREATE ROLE "+id+" LOGIN CONNECTION LIMIT 3", "CREATE DATABASE "+id+" OWNER "+id)
	if _, err := p.Plane.OpenBao.Root().KVv2(openbao.Mount).Put(t.Context(), path, map[string]any{"password": "of-another-owner"}); err != nil {
		t.Fatalf("cannot write KV secret: %v", err)
	}
	passwordSecret(t, ns, "password")
	before, log := snapshot(t, name, path), serverLogFrom(t)

	observe := xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	db, missing := newDatabase(ns, "existing", name), newDatabase(ns, "missing", name+"_missing")
	baoSecret, absent := newBaoSecret(ns, "existing", path), newBaoSecret(ns, "missing", path+"/missing")
	for _, d := range []*xpv2.ManagementPolicies{
		&db.Spec.ManagementPolicies, &missing.Spec.ManagementPolicies, &baoSecret.Spec.ManagementPolicies, &absent.Spec.ManagementPolicies,
	} {
		*d = observe
	}
	db.Spec.ForProvider.DeletionPolicy, baoSecret.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete, commonv1alpha1.DeletionDelete
	for _, r := range []*openbaov1alpha1.BaoSecret{baoSecret, absent} {
		r.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "observed"}
	}
	all := []conditioned{db, missing, baoSecret, absent}
	for _, o := range all {
		create(t, o)
	}
	becomes(t, db, xpv2.TypeReady, corev1.ConditionTrue, "")
	becomes(t, baoSecret, xpv2.TypeReady, corev1.ConditionTrue, "")
	// A missing resource is an error, and is not created.
	becomes(t, missing, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcileError)
	becomes(t, absent, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcileError)

	// Changes of the spec and rotations have no effect.
	edit(t, db, func(db *postgresqlv1alpha1.PGDatabase) { db.Spec.ForProvider.Owner.ConnectionLimit = ptr.To[int32](9) })
	edit(t, baoSecret, func(baoSecret *openbaov1alpha1.BaoSecret) {
		baoSecret.Spec.ForProvider.Rotation = &openbaov1alpha1.Rotation{Trigger: "new"}
	})
	reconcile(t, 2, ns)
	for _, o := range all {
		remove(t, o)
		waitForDeletion(t, o)
	}

	if w := log.writes(t); len(w) > 0 {
		t.Errorf("observe-only objects wrote: %q", w)
	}
	if c := append(bao.about(path, writing...), bao.about(path+"/missing", writing...)...); len(c) > 0 {
		t.Errorf("observe-only objects wrote: %q", c)
	}
	if len(bao.about(path)) == 0 {
		t.Error("the proxy received no calls, so the test proves nothing")
	}
	if diff := before.changes(snapshot(t, name, path)); len(diff) > 0 {
		t.Errorf("observe-only objects changed %q", diff)
	}
	if f := snapshot(t, name+"_missing", path+"/missing"); len(f) > 0 {
		t.Errorf("observe-only objects created %q", f.changes(facts{}))
	}
}

func TestPause(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	bao := observedBao(t, ns)
	name, path := named(ns), "paused/"+ns
	passwordSecret(t, ns, "password")
	db, baoSecret := newDatabase(ns, "paused", name), newBaoSecret(ns, "paused", path)
	db.Spec.ForProvider.DeletionPolicy, baoSecret.Spec.ForProvider.DeletionPolicy = commonv1alpha1.DeletionDelete, commonv1alpha1.DeletionDelete
	baoSecret.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "observed"}
	for _, o := range []conditioned{db, baoSecret} {
		create(t, o)
		becomes(t, o, xpv2.TypeReady, corev1.ConditionTrue, "")
	}
	for _, o := range []conditioned{db, baoSecret} {
		edit(t, client.Object(o), pause)
		becomes(t, o, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcilePaused)
	}

	before, log, calls := snapshot(t, name, path), serverLogFrom(t), len(bao.about(path))
	edit(t, db, func(db *postgresqlv1alpha1.PGDatabase) { db.Spec.ForProvider.Owner.ConnectionLimit = ptr.To[int32](9) })
	edit(t, baoSecret, func(baoSecret *openbaov1alpha1.BaoSecret) {
		baoSecret.Spec.ForProvider.Rotation = &openbaov1alpha1.Rotation{Trigger: "new"}
	})
	for _, o := range []conditioned{db, baoSecret} {
		remove(t, o)
	}
	// Other objects are reconciled meanwhile, so the provider has seen the changes above.
	busy, busySecret := newDatabase(ns, "busy", name+"_busy"), newBaoSecret(ns, "busy", path+"/busy")
	for _, o := range []conditioned{busy, busySecret} {
		create(t, o)
		becomes(t, o, xpv2.TypeReady, corev1.ConditionTrue, "")
	}
	reconcile(t, 2, ns)
	for _, o := range []conditioned{db, baoSecret} {
		if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
			t.Fatalf("a paused object was deleted: %v", err)
		}
	}
	// The log also has the parameters of statements.
	if text := log.text(t); strings.Contains(text, "'"+name+"'") || strings.Contains(text, `"`+name+`"`) {
		t.Error("the provider queried a paused database")
	}
	if c := bao.about(path); len(c) > calls {
		t.Errorf("the provider called OpenBao for a paused KV secret: %q", c[calls:])
	}
	if diff := before.changes(snapshot(t, name, path)); len(diff) > 0 {
		t.Errorf("paused objects changed %q", diff)
	}

	for _, o := range []conditioned{db, baoSecret} {
		edit(t, client.Object(o), unpause)
		waitForDeletion(t, o)
	}
	if !strings.Contains(log.text(t), "'"+name+"'") {
		t.Error("the log does not have the deleted database, so the check of the paused one proves nothing")
	}
	if left := snapshot(t, name, path); len(left) > 0 {
		t.Errorf("data is left after the deletion: %q", left.changes(facts{}))
	}
}

// noDelete are management policies without Delete.
var noDelete = xpv2.ManagementPolicies{
	xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize,
}
