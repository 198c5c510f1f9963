package oncall_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// A world is the common one with the namespaces of a provider and its users.
type world struct {
	*oncalltest.World

	// polls is the number of reconciles in which expectNoWrites expects no write.
	polls int
	// storedKeys are the ids of the keys that credentials contained after any round of reconciles.
	storedKeys map[int64]bool
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{World: oncalltest.New(t), polls: 5, storedKeys: map[int64]bool{}}
	for _, n := range []string{oncalltest.System, "ops", "shop"} {
		w.Create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: n, UID: uid()}})
	}
	return w
}

var lastUID atomic.Int64

func uid() types.UID { return types.UID(fmt.Sprintf("uid-%d", lastUID.Add(1))) }

// newBootstrap returns a Bootstrap "terdut" in the namespace ops.
func newBootstrap(w *world, mods ...func(*v1alpha1.Bootstrap)) *v1alpha1.Bootstrap {
	b := &v1alpha1.Bootstrap{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "terdut", UID: uid()}}
	b.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	b.Spec.ForProvider = v1alpha1.BootstrapParameters{
		Endpoint: w.Server.URL(), AdminUsername: "admin", AdminEmail: "admin@terdut.example",
		ServiceAccountName: "provider-terdut", DeletionPolicy: commonv1alpha1.DeletionRetain,
	}
	for _, m := range mods {
		m(b)
	}
	return b
}

// newConfig returns a ProviderConfig "terdut" in the namespace ops for this Bootstrap.
func newConfig(mods ...func(*v1alpha1.ProviderConfig)) *v1alpha1.ProviderConfig {
	c := &v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "terdut", UID: uid()}}
	c.Spec.BootstrapRef = &v1alpha1.BootstrapReference{Name: "terdut"}
	for _, m := range mods {
		m(c)
	}
	return c
}

// newTeam returns a Team in the namespace ops on this server.
func newTeam(name string, mods ...func(*v1alpha1.Team)) *v1alpha1.Team {
	t := &v1alpha1.Team{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: name, UID: uid()}}
	t.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	t.Spec.ForProvider.ServerRef = &v1alpha1.ServerReference{Name: "terdut"}
	for _, m := range mods {
		m(t)
	}
	return t
}

func ptr[T any](v T) *T { return &v }

// reconcileAll reconciles objects in rounds and returns the last error of the last round.
func (w *world) reconcileAll(rounds int, objects ...client.Object) (last error) {
	w.T.Helper()
	for range rounds {
		last = nil
		for _, o := range objects {
			if err := w.Reconcile(o); err != nil {
				last = err
			}
		}
		stored, _ := credential.NewStore(w.Kube, oncalltest.System).All(w.T.Context()) // The cluster in memory does not fail.
		for _, c := range stored {
			w.storedKeys[c.KeyID] = true
		}
	}
	return last
}

// reconcileUntilReady reconciles objects and fails unless they are Ready.
func (w *world) reconcileUntilReady(objects ...client.Object) {
	w.T.Helper()
	if err := w.reconcileAll(4, objects...); err != nil {
		w.T.Fatalf("a reconcile failed: %v", err)
	}
	for _, o := range objects {
		w.ExpectReady(o.(setup.Object), xpv2.ReasonAvailable)
	}
}

// expectCondition fails unless the own condition of an object has a reason.
func expectCondition(t *testing.T, mg setup.Object, want xpv2.ConditionReason) {
	t.Helper()
	typ := v1alpha1.TypeTeamReady
	if _, ok := mg.(*v1alpha1.Bootstrap); ok {
		typ = v1alpha1.TypeBootstrapped
	}
	if c := mg.GetCondition(typ); c.Reason != want {
		t.Errorf("%T %s: %s is %s %s (%s), want reason %s", mg, mg.GetName(), typ, c.Status, c.Reason, c.Message, want)
	}
}

// expectNoWrites fails if a reconcile writes anything.
func (w *world) expectNoWrites(objects ...client.Object) {
	w.T.Helper()
	w.ExpectNoWrites(w.polls, objects...)
}

// credentials returns the Secrets in the provider's namespace.
func (w *world) credentials() []corev1.Secret {
	w.T.Helper()
	l := &corev1.SecretList{}
	if err := w.Kube.List(context.Background(), l, client.InNamespace(oncalltest.System)); err != nil {
		w.T.Fatal(err)
	}
	return l.Items
}

// deleteServerTeam deletes a team by hand, with everything in it.
func (w *world) deleteServerTeam(id int64) {
	w.T.Helper()
	key, err := w.Server.AddAdmin(context.Background(), "by-hand")
	if err != nil {
		w.T.Fatal(err)
	}
	cl, err := terdut.New(terdut.Config{Endpoint: w.Server.URL()})
	if err != nil {
		w.T.Fatal(err)
	}
	if err := cl.WithToken(terdut.Secret(key)).DeleteTeam(context.Background(), id); err != nil {
		w.T.Fatal(err)
	}
	err = w.Server.Edit(context.Background(), func(s *terdutserver.State) {
		s.Users, s.Keys = s.Users[:len(s.Users)-1], s.Keys[:len(s.Keys)-1]
	})
	if err != nil {
		w.T.Fatal(err)
	}
}
