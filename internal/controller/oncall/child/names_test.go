package child_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// addItemWithSameName creates an item with the name of an object by hand, in the team of "ops". It
// returns the id.
func (w *world) addItemWithSameName(o setup.Object) int64 {
	w.T.Helper()
	id := int64(1)
	w.Edit(func(s *terdutserver.State) {
		switch o.(type) {
		case *v1alpha1.DeadmanSwitch:
			s.Sequences["switch"]++
			id = s.Sequences["switch"]
			s.Switches = append(s.Switches, terdutserver.Switch{ID: id, TeamID: 1, Name: o.GetName(), Matcher: "a=b", Timeout: "1m0s", Severity: "info"})
		case *v1alpha1.Integration:
			s.Sequences["integration"]++
			id = s.Sequences["integration"]
			s.Integrations = append(s.Integrations, terdutserver.Integration{ID: id, TeamID: 1, Kind: "alertmanager", Name: o.GetName()})
		}
	})
	if _, ok := o.(*v1alpha1.EscalationPolicy); ok {
		w.addUnmanagedPolicy()
	}
	return id
}

// TestNameTaken verifies that the provider does not change or delete an item that a user created
// with the same name. The object reports Conflict with the id. With this id as external name, the
// object takes the item over.
func TestNameTaken(t *testing.T) {
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		w.addUnmanagedItems()
		id := w.addItemWithSameName(o)
		was := w.serverItems()
		w.Create(o)
		w.reconcileAll(o)
		w.expectReason(o, v1alpha1.ReasonConflict)
		if m := o.GetCondition(xpv2.TypeReady).Message; !strings.Contains(m, fmt.Sprint(id)) {
			t.Errorf("the message does not name %d: %s", id, m)
		}
		expectEventOnce(t, w.Events, "Warning Conflict")
		w.ExpectNoWrites(3, o)
		w.Remove(o)
		w.reconcileAll(o)
		w.expectDeleted(o)
		if diff := same(was, w.serverItems()); diff != "" || len(w.Wire.Sent()) > 0 {
			t.Errorf("something was written: %s", diff)
		}

		o = children()[indexOf(o)]
		meta.SetExternalName(o, fmt.Sprint(id))
		w.Create(o)
		w.reconcileAll(o)
		if i, ok := o.(*v1alpha1.Integration); ok {
			// The webhook is lost.
			w.expectReason(i, v1alpha1.ReasonWebhookSecretLost)
		} else {
			w.expectReason(o, xpv2.ReasonAvailable)
		}
		if w.externalName(o) != fmt.Sprint(id) || w.countNamed(o) > 1 {
			t.Error("it was not taken over")
		}
		w.Remove(o)
		w.reconcileAll(o)
		w.expectDeleted(o)
		if w.countNamed(o) != 0 {
			t.Error("it was not deleted")
		}
	})
}

func indexOf(o setup.Object) int {
	for i, c := range children() {
		if kindOf(c) == kindOf(o) {
			return i
		}
	}
	return -1
}

// TestNotAnID verifies that an external name that is not an id is reported, and that nothing is
// created.
func TestNotAnID(t *testing.T) {
	for _, o := range children()[1:] {
		for _, name := range []string{"watchdog", "-1", "0", "1x", "99999999999999999999"} {
			w := newWorld(t)
			o := children()[indexOf(o)]
			meta.SetExternalName(o, name)
			w.Create(o)
			w.reconcileAll(o)
			w.expectReason(o, v1alpha1.ReasonExternalNameInvalid)
			w.ExpectNoWrites(2, o)
			w.Remove(o)
			w.reconcileAll(o)
			w.expectDeleted(o)
		}
	}
}

// TestCopied verifies that an object which was copied from another one, with its annotations,
// does not share its item.
func TestCopied(t *testing.T) {
	for _, o := range children()[1:] {
		w := newWorld(t)
		w.Create(o)
		w.reconcileAll(o)
		second := children()[indexOf(o)]
		second.SetName("second")
		second.SetUID("uid of second")
		second.SetAnnotations(o.GetAnnotations())
		second.SetCreationTimestamp(metav1.NewTime(second.GetCreationTimestamp().AddDate(0, 0, 1)))
		if i, ok := second.(*v1alpha1.Integration); ok {
			i.Spec.ForProvider.SecretName = "second-webhook"
		}
		meta.SetExternalName(second, w.externalName(o))
		was := w.serverItems()
		w.Create(second)
		w.reconcileAll(o, second)
		w.expectReason(o, xpv2.ReasonAvailable)
		w.expectReason(second, v1alpha1.ReasonConflict)
		w.Remove(second)
		w.reconcileAll(o, second)
		w.expectDeleted(second)
		if diff := same(was, w.serverItems()); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

// TestLongLists verifies that the provider reads all pages of a list and compares complete
// names.
func TestLongLists(t *testing.T) {
	forEachKind(t, func(t *testing.T, o setup.Object) {
		w := newWorld(t)
		w.Server.SetModes(terdutserver.Modes{PageSize: 7, Shuffle: true, PrefixSearch: true})
		w.Edit(func(s *terdutserver.State) {
			for i := range 250 {
				s.Sequences["switch"]++
				s.Sequences["integration"]++
				s.Sequences["user"]++
				name := fmt.Sprintf("%s-%d", o.GetName(), i)
				if i%2 == 0 {
					name = "x-" + o.GetName()
				}
				s.Switches = append(s.Switches, terdutserver.Switch{ID: s.Sequences["switch"], TeamID: 1, Name: name, Matcher: "a=b", Timeout: "1m0s"})
				s.Integrations = append(s.Integrations, terdutserver.Integration{ID: s.Sequences["integration"], TeamID: 1, Kind: "alertmanager", Name: name})
				s.Users = append(s.Users, terdutserver.User{ID: s.Sequences["user"], Username: fmt.Sprintf("alice%d", i)})
			}
		})
		w.Create(o)
		w.reconcileAll(o)
		w.expectReason(o, xpv2.ReasonAvailable)
		if n := w.countNamed(o); n > 1 {
			t.Errorf("there are %d items", n)
		}
		w.ExpectNoWrites(20, o)
		w.Remove(o)
		w.reconcileAll(o)
		if s := w.State(); len(s.Switches) != 250 || len(s.Integrations) != 250 {
			t.Errorf("want 250 other items of each kind, got %d and %d", len(s.Switches), len(s.Integrations))
		}
	})
}

// TestTwoMatches verifies that the provider takes none of two items that can result from an
// interrupted create.
func TestTwoMatches(t *testing.T) {
	for _, o := range children()[1:] {
		w := newWorld(t)
		list, _ := routes(o)
		w.Server.Inject(terdutserver.Fault{Method: http.MethodPost, Route: list, Commit: true, Drop: true, Times: 1})
		w.Create(o)
		if w.Reconcile(o) == nil {
			t.Fatal("the create did not fail")
		}
		w.Edit(func(s *terdutserver.State) {
			for _, v := range s.Switches {
				v.ID = 70
				s.Switches = append(s.Switches, v)
			}
			for _, v := range s.Integrations {
				v.ID = 70
				s.Integrations = append(s.Integrations, v)
			}
		})
		w.reconcileAll(o)
		w.expectReason(o, v1alpha1.ReasonConflict)
		w.ExpectNoWrites(2, o)
		w.Edit(func(s *terdutserver.State) {
			s.Switches, s.Integrations = s.Switches[:min(1, len(s.Switches))], s.Integrations[:min(1, len(s.Integrations))]
		})
		w.reconcileAll(o)
		w.expectReason(o, xpv2.ReasonAvailable)
		if w.countNamed(o) != 1 {
			t.Errorf("there are %d items", w.countNamed(o))
		}
	}
}

// TestForeignSecret verifies that the provider does not write a Secret that the Integration does
// not control, and creates no integration before the Secret can be written.
func TestForeignSecret(t *testing.T) {
	for name, mod := range map[string]func(*corev1.Secret){
		"NoOwner":      func(*corev1.Secret) {},
		"OtherOwner":   func(s *corev1.Secret) { s.OwnerReferences[0].UID = "other" },
		"NoController": func(s *corev1.Secret) { s.OwnerReferences[0].Controller = nil },
		"Immutable":    func(s *corev1.Secret) { yes := true; s.Immutable = &yes },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			o := webhook("alerts")
			s := &corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{
					Namespace: namespace, Name: o.Spec.ForProvider.SecretName,
					OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(o, v1alpha1.IntegrationGroupVersionKind)},
				},
				Data: map[string][]byte{"theirs": []byte("x")},
			}
			if name == "NoOwner" {
				s.OwnerReferences = nil
			}
			mod(s)
			if err := w.Kube.Create(t.Context(), s); err != nil {
				t.Fatal(err)
			}
			w.Create(o)
			w.reconcileIgnoringErrors(o)
			w.expectCondition(load(w, o), v1alpha1.ReasonConflict)
			if n := w.State().Sequences["integration"]; n != 0 {
				t.Errorf("%d integrations were created", n)
			}
			if w.secret(o).ResourceVersion != s.ResourceVersion {
				t.Error("the Secret was written")
			}
			if err := w.Kube.Delete(t.Context(), s); err != nil {
				t.Fatal(err)
			}
			w.reconcileAll(o)
			w.expectReason(o, xpv2.ReasonAvailable)
		})
	}
}

// reconcileIgnoringErrors reconciles an object several times and ignores errors.
func (w *world) reconcileIgnoringErrors(o setup.Object) {
	w.T.Helper()
	for range 3 {
		_ = w.Reconcile(o)
	}
}
