package child_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// setName changes the name of an object, and the matcher of a switch.
func (w *world) setName(o setup.Object, name, matcher string) {
	w.T.Helper()
	switch o := o.(type) {
	case *v1alpha1.DeadmanSwitch:
		oncalltest.Change(w.World, o, func(o *v1alpha1.DeadmanSwitch) {
			o.Spec.ForProvider.Name, o.Spec.ForProvider.Matcher = &name, matcher
		})
	case *v1alpha1.Integration:
		oncalltest.Change(w.World, o, func(o *v1alpha1.Integration) { o.Spec.ForProvider.Name = &name })
	}
}

// firstItem returns the first switch or integration of the server as "name matcher".
func (w *world) firstItem(o setup.Object) string {
	w.T.Helper()
	s := w.State()
	if _, ok := o.(*v1alpha1.DeadmanSwitch); ok {
		return s.Switches[0].Name + " " + s.Switches[0].Matcher
	}
	return s.Integrations[0].Name + " "
}

// TestSpelling verifies that a change of case, spaces or order is sent to the server once,
// although some servers store the same as before. A change by hand is reverted, even if it differs
// in case only.
func TestSpelling(t *testing.T) {
	const matcher = "a=1, b=2"
	modes := map[string]terdutserver.Modes{
		"Keeps": {}, "FoldsNames": {FoldNames: true}, "FoldsMatchers": {FoldMatchers: true}, "Folds": {FoldNames: true, FoldMatchers: true},
	}
	for mode, m := range modes {
		for _, first := range children()[1:] {
			_, isSwitch := first.(*v1alpha1.DeadmanSwitch)
			for name, to := range map[string]struct {
				name, matcher string
				onlySwitch    bool
			}{
				"Case": {name: "Ops", matcher: matcher}, "Space": {name: " ops", matcher: matcher}, "Back": {name: "ops", matcher: matcher},
				"MatcherSpace": {name: "ops", matcher: "a=1,b=2", onlySwitch: true}, "MatcherOrder": {name: "ops", matcher: "b=2,a=1", onlySwitch: true},
			} {
				if to.onlySwitch && !isSwitch {
					continue
				}
				t.Run(fmt.Sprintf("%s/%s/%s", mode, kindOf(first), name), func(t *testing.T) {
					w := newWorld(t)
					w.Server.SetModes(m)
					o := children()[indexOf(first)]
					w.Create(o)
					w.setName(o, map[bool]string{true: "OPS", false: "ops"}[name == "Back"], matcher)
					w.reconcileAll(o)
					if sent := w.Wire.Sent(); len(sent) != 1 {
						t.Errorf("want one write for a create, got %v", sent)
					}
					w.ExpectNoWrites(3, o)

					w.Wire.Sent()
					w.setName(o, to.name, to.matcher)
					w.reconcileAll(o)
					w.expectReason(o, xpv2.ReasonAvailable)
					// There is nothing to write if the server already stores these values.
					if sent := w.Wire.Sent(); len(sent) > 1 || len(sent) == 0 && mode == "Keeps" {
						t.Errorf("want the change written once, got %v", sent)
					}
					if want := to.name + " " + map[bool]string{true: to.matcher}[isSwitch]; mode == "Keeps" && w.firstItem(o) != want {
						t.Errorf("the server has %q, want %q", w.firstItem(o), want)
					}
					w.ExpectNoWrites(20, o)

					is := w.firstItem(o)
					w.Edit(func(s *terdutserver.State) {
						for i := range s.Switches {
							s.Switches[i].Name, s.Switches[i].Matcher = "oPS", "b = 2, a = 1"
						}
						for i := range s.Integrations {
							s.Integrations[i].Name = "oPS"
						}
					})
					w.reconcileAll(o)
					if got := w.firstItem(o); got != is {
						t.Errorf("a change by hand was not reverted: want %q, got %q", is, got)
					}
					w.ExpectNoWrites(3, o)
				})
			}
		}
	}
}

// TestSpellingInterrupted verifies the same if it is not known what the server stored: after a
// lost response, and for an item that was taken over. This costs one more request.
func TestSpellingInterrupted(t *testing.T) {
	for _, first := range children()[1:] {
		for _, taken := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/%t", kindOf(first), taken), func(t *testing.T) {
				w := newWorld(t)
				w.Server.SetModes(terdutserver.Modes{FoldNames: true, FoldMatchers: true})
				o := children()[indexOf(first)]
				if taken {
					if _, ok := o.(*v1alpha1.Integration); ok {
						return // The webhook is lost.
					}
					meta.SetExternalName(o, fmt.Sprint(w.addItemWithSameName(o)))
				} else {
					list, _ := routes(o)
					w.Server.Inject(terdutserver.Fault{Method: http.MethodPost, Route: list, Commit: true, Drop: true, Times: 1})
				}
				w.Create(o)
				w.setName(o, "Ops", "a=1, b=2")
				w.reconcileUntilStable(o)
				w.expectReason(o, xpv2.ReasonAvailable)
				w.Wire.Sent()
				w.ExpectNoWrites(5, o)
				if s := w.State(); len(s.Switches)+len(s.Integrations) != 1 {
					t.Errorf("want one item, got %v %v", s.Switches, s.Integrations)
				}
			})
		}
	}
}

// recordName changes the name in the binding of an object.
func (w *world) recordName(o setup.Object, name string) {
	w.T.Helper()
	w.Load(o)
	r := map[string]any{}
	if err := json.Unmarshal([]byte(o.GetAnnotations()["oncall.terdut.ryuvia.com/binding"]), &r); err != nil {
		w.T.Fatal(err)
	}
	r["name"] = name
	b, err := json.Marshal(r)
	if err != nil {
		w.T.Fatal(err)
	}
	meta.AddAnnotations(o, map[string]string{"oncall.terdut.ryuvia.com/binding": string(b)})
	if err := w.Kube.Update(w.T.Context(), o); err != nil {
		w.T.Fatal(err)
	}
}

// TestRenamedItemSurvivesTeamIdentityChange verifies that a renamed item still belongs to its object when the
// provider identifies the team in another way.
func TestRenamedItemSurvivesTeamIdentityChange(t *testing.T) {
	for _, o := range children()[1:] {
		t.Run(kindOf(o), func(t *testing.T) {
			w := newWorld(t)
			w.Create(o)
			w.reconcileAll(o)
			w.setName(o, "renamed", "a=1, b=2")
			w.reconcileAll(o)
			// The provider was interrupted before it stored the new name.
			w.recordName(o, "previous")
			w.reconcileAll(o)
			w.Wire.Sent()
			was := w.externalName(o)
			w.credential("ops", func(c *credential.Credential) { c.Incarnation = "another" })
			w.reconcileAll(o)
			w.expectReason(o, xpv2.ReasonAvailable)
			if sent := w.Wire.Sent(); len(sent) > 0 || w.externalName(o) != was {
				t.Errorf("the item was replaced: %v", sent)
			}
		})
	}
}
