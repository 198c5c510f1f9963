package child_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestNoLeak verifies that a webhook is in the Secret of its Integration only, and the key of a
// Team in the namespace of the provider only. No object, status, event or error contains them, also
// if all requests fail.
func TestNoLeak(t *testing.T) {
	w := newWorld(t)
	objects := children()
	w.Create(asObjects(objects)...)
	w.reconcileAll(objects...)
	i := objects[2].(*v1alpha1.Integration)
	secrets := []string{string(w.secret(i).Data["key"]), string(w.secret(i).Data["url"])}
	keys := &corev1.SecretList{}
	if err := w.Kube.List(t.Context(), keys); err != nil {
		t.Fatal(err)
	}
	for _, s := range keys.Items {
		if s.Namespace == oncalltest.System {
			secrets = append(secrets, string(s.Data["token"]))
		}
	}
	if len(secrets) != 3 {
		t.Fatalf("want three secrets, got %d", len(secrets))
	}
	var texts []string
	look := func() {
		for _, o := range objects {
			w.Load(o)
			b, err := json.Marshal(o)
			if err != nil {
				t.Fatal(err)
			}
			texts = append(texts, string(b))
		}
		for _, s := range keys.Items {
			b, err := json.Marshal(s.ObjectMeta)
			if err != nil {
				t.Fatal(err)
			}
			texts = append(texts, string(b))
		}
	}
	look()
	// The errors of the server contain the secrets.
	for _, status := range []int{http.StatusBadRequest, http.StatusForbidden, http.StatusInternalServerError} {
		cancel := w.Server.Inject(terdutserver.Fault{Status: status, Body: `{"error":"` + strings.Join(secrets, " ") + `"}`})
		for _, o := range objects {
			if err := w.Reconcile(o); err == nil {
				t.Error("a reconcile did not fail")
			} else {
				texts = append(texts, err.Error())
			}
		}
		look()
		cancel()
	}
	for _, e := range w.Events.All() {
		texts = append(texts, e.Message)
	}
	for _, text := range texts {
		for n, s := range secrets {
			if strings.Contains(text, s) || strings.Contains(text, s[len(s)-32:]) {
				t.Errorf("secret %d is in an object, event or error", n)
			}
		}
	}
}

// TestSecretLost verifies that a lost Secret is reported once and that nothing is created again.
// After the object was deleted and created again, it has a new webhook.
func TestSecretLost(t *testing.T) {
	for name, lose := range map[string]func(w *world, s *corev1.Secret) error{
		"Deleted": func(w *world, s *corev1.Secret) error { return w.Kube.Delete(w.T.Context(), s) },
		"Emptied": func(w *world, s *corev1.Secret) error {
			s.Data = nil
			return w.Kube.Update(w.T.Context(), s)
		},
		"KeyRemoved": func(w *world, s *corev1.Secret) error {
			delete(s.Data, "key")
			return w.Kube.Update(w.T.Context(), s)
		},
		"OtherOwner": func(w *world, s *corev1.Secret) error {
			s.OwnerReferences = nil
			return w.Kube.Update(w.T.Context(), s)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			o := webhook("alerts")
			w.Create(o)
			w.reconcileAll(o)
			if err := lose(w, w.secret(o)); err != nil {
				t.Fatal(err)
			}
			w.reconcileAll(o)
			w.expectReason(o, v1alpha1.ReasonWebhookSecretLost)
			expectEventOnce(t, w.Events, "Warning WebhookSecretLost")
			w.ExpectNoWrites(3, o)
			if s := w.secret(o); s != nil && name == "Deleted" {
				t.Error("the Secret was created again")
			}
			if n := w.State().Sequences["integration"]; n != 1 {
				t.Errorf("%d integrations were created", n)
			}

			w.Remove(o)
			w.reconcileAll(o)
			w.expectDeleted(o)
			if s := w.secret(o); s != nil {
				// The garbage collector does this for a controlled Secret, and a user for another
				// one.
				w.Remove(s)
			}
			again := webhook("alerts", func(o *v1alpha1.Integration) { o.UID = "another" })
			w.Create(again)
			w.reconcileAll(again)
			w.expectReason(again, xpv2.ReasonAvailable)
			w.expectWebhook(again)
			if n := len(w.State().Integrations); n != 1 {
				t.Errorf("want one integration, got %d", n)
			}
		})
	}
}

// TestPartialCreate verifies that an integration is replaced if its create was interrupted before the
// webhook was in the Secret.
func TestPartialCreate(t *testing.T) {
	w := newWorld(t)
	o := webhook("alerts")
	w.Create(o)
	w.Server.Inject(terdutserver.Fault{Method: http.MethodPost, Route: "/api/teams/{team}/integrations", Commit: true, Drop: true, Times: 1})
	if w.Reconcile(o) == nil {
		t.Fatal("the create did not fail")
	}
	if s := w.secret(o); s == nil || len(s.Data) != 0 {
		t.Fatal("the Secret is not reserved")
	}
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	w.expectWebhook(o)
	if i := w.State().Integrations; len(i) != 1 || i[0].ID != 2 {
		t.Errorf("want only integration 2, got %v", i)
	}
}

// TestIntegrationKindChanged verifies that an integration with another kind than the spec is
// replaced, with an event. The schema has one kind only, so the test changes the kind on the
// server.
func TestIntegrationKindChanged(t *testing.T) {
	w := newWorld(t)
	o := webhook("alerts")
	w.Create(o)
	w.reconcileAll(o)
	old := string(w.secret(o).Data["key"])
	w.Edit(func(s *terdutserver.State) { s.Integrations[0].Kind = "grafana" })
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	expectEventOnce(t, w.Events, "Warning WebhookReplaced")
	if i := w.State().Integrations; len(i) != 1 || i[0].ID != 2 || i[0].Kind != "alertmanager" {
		t.Errorf("want only integration 2, got %v", i)
	}
	if string(w.secret(o).Data["key"]) == old {
		t.Error("the Secret holds the old key")
	}
	w.expectWebhook(o)
}

// TestIntegrationVanished verifies that an integration which was deleted on the server is created
// again, with its new webhook in the Secret.
func TestIntegrationVanished(t *testing.T) {
	w := newWorld(t)
	o := webhook("alerts")
	w.Create(o)
	w.reconcileAll(o)
	w.Edit(func(s *terdutserver.State) { s.Integrations = nil })
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	w.expectWebhook(o)
	if i := w.State().Integrations; len(i) != 1 || i[0].ID != 2 {
		t.Errorf("want only integration 2, got %v", i)
	}
}

// TestManagementPolicies verifies that the provider does only what the management policies allow.
func TestManagementPolicies(t *testing.T) {
	observe := xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		o.SetManagementPolicies(observe)
		w.Create(o)
		w.reconcileIgnoringErrors(o)
		if _, ok := o.(*v1alpha1.EscalationPolicy); !ok {
			if w.Reconcile(o) == nil {
				t.Error("a missing item is not reported")
			}
		}
		if sent := w.Wire.Sent(); len(sent) > 0 {
			t.Errorf("unexpected writes: %v", sent)
		}

		// An import by id. Name and content differ from the spec.
		w = newWorld(t)
		w.addUnmanagedItems()
		w.addUnmanagedPolicy()
		o = children()[indexOf(o)]
		o.SetManagementPolicies(observe)
		o.SetAnnotations(map[string]string{"crossplane.io/external-name": "1"})
		w.Create(o)
		was := w.serverItems()
		w.reconcileAll(o)
		w.expectReason(o, xpv2.ReasonAvailable)
		w.ExpectNoWrites(3, o)
		switch o := o.(type) {
		case *v1alpha1.EscalationPolicy:
			if o.Status.AtProvider.Levels != 1 || o.Status.AtProvider.TeamID != 1 {
				t.Errorf("observed %v", o.Status.AtProvider)
			}
		case *v1alpha1.DeadmanSwitch:
			if o.Status.AtProvider.Name != "by hand" {
				t.Errorf("observed %v", o.Status.AtProvider)
			}
		case *v1alpha1.Integration:
			if o.Status.AtProvider.Name != "by hand" || w.secret(o) != nil {
				t.Errorf("observed %v", o.Status.AtProvider)
			}
		}
		w.Remove(o)
		w.reconcileAll(o)
		w.expectDeleted(o)
		if diff := same(was, w.serverItems()); diff != "" {
			t.Errorf("unexpected change: -want, +got:\n%s", diff)
		}

		// Without the policy Delete, the item remains.
		w = newWorld(t)
		o = children()[indexOf(o)]
		o.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate})
		w.Create(o)
		w.reconcileAll(o)
		was = w.serverItems()
		w.Remove(o)
		w.reconcileAll(o)
		w.expectDeleted(o)
		if diff := same(was, w.serverItems()); diff != "" {
			t.Errorf("unexpected deletion: -want, +got:\n%s", diff)
		}
	})
}
