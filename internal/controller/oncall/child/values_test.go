package child_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestSwitchIsWrittenOnlyOnChange verifies that a switch is written only if it differs, once and with the same id,
// and that a create with a lost response does not cause a second switch.
func TestSwitchIsWrittenOnlyOnChange(t *testing.T) {
	w := newWorld(t)
	w.Server.SetModes(terdutserver.Modes{Shuffle: true, PageSize: 1})
	o, others := watchdog("watchdog"), []setup.Object{watchdog("second"), watchdog("third")}
	w.Server.Inject(terdutserver.Fault{Method: http.MethodPost, Commit: true, Drop: true, Times: 1})
	w.Create(asObjects(append(others, o))...)
	if w.Reconcile(o) == nil {
		t.Fatal("the create did not fail")
	}
	w.reconcileAll(append(others, o)...)
	w.ExpectNoWrites(20, asObjects(append(others, o))...)
	oncalltest.Change(w.World, o, func(o *v1alpha1.DeadmanSwitch) { o.Spec.ForProvider.Severity = "warning" })
	w.reconcileAll(append(others, o)...)
	if sent := w.Wire.Sent(); len(sent) != 1 || sent[0] != "PUT teams/1/deadman/switches/1" {
		t.Errorf("want one write of switch 1, got %v", sent)
	}
	if n := w.State().Sequences["switch"]; n != 3 {
		t.Errorf("%d switches were created", n)
	}
}

// TestEquivalentAndZeroValues verifies that equal durations in another notation cause no write, that zero and
// empty values can be set, and that a server can store names in lower case.
func TestEquivalentAndZeroValues(t *testing.T) {
	w := newWorld(t)
	w.Server.SetModes(terdutserver.Modes{FoldNames: true})
	p, s, i := policy("policy"), watchdog("watchdog"), webhook("alerts")
	mixed := " Prod-Watchdog "
	s.Spec.ForProvider.Name = &mixed
	i.Spec.ForProvider.Name = &mixed
	derived := watchdog("derived", func(o *v1alpha1.DeadmanSwitch) {
		o.Spec.ForProvider.Name, o.Spec.ForProvider.Matcher = nil, "cluster=prod ,alertname=Watchdog"
	})
	w.Create(p, s, i, derived)
	w.reconcileAll(p, s, i, derived)
	for _, o := range []setup.Object{p, s, i, derived} {
		w.expectReason(o, xpv2.ReasonAvailable)
	}
	if n := derived.Status.AtProvider.Name; n != "alertname=Watchdog,cluster=prod" {
		t.Errorf("the derived name is %q", n)
	}
	w.ExpectNoWrites(3, p, s, i, derived)

	w.Wire.Sent()
	for _, d := range []v1alpha1.Duration{"1m30s", "0h1m30s", "90s"} {
		oncalltest.Change(w.World, s, func(o *v1alpha1.DeadmanSwitch) { o.Spec.ForProvider.Timeout = d })
		oncalltest.Change(w.World, p, func(o *v1alpha1.EscalationPolicy) { o.Spec.ForProvider.Levels[1].Timeout = d })
		w.reconcileAll(s, p)
	}
	if sent := w.Wire.Sent(); len(sent) > 0 {
		t.Errorf("another notation was written: %v", sent)
	}
	oncalltest.Change(w.World, p, func(o *v1alpha1.EscalationPolicy) {
		o.Spec.ForProvider.RepeatCount, o.Spec.ForProvider.FallbackTopic = 0, ""
	})
	w.reconcileAll(p)
	if got := w.State().Policies[1]; got.RepeatCount != 0 || got.FallbackTopic != "" {
		t.Errorf("zero and empty were not set: %v", got)
	}
	w.ExpectNoWrites(3, p)
}

// TestRetryAfterPausesRequests verifies that all objects pause when a server sends Retry-After.
func TestRetryAfterPausesRequests(t *testing.T) {
	w := newWorld(t)
	var objects []setup.Object
	for i := range 100 {
		objects = append(objects, watchdog(fmt.Sprintf("w%d", i)))
	}
	w.Create(asObjects(objects)...)
	w.Server.ResetRequests()
	w.Server.Inject(terdutserver.Fault{Status: http.StatusTooManyRequests, Header: map[string]string{"Retry-After": "30"}})
	for _, o := range objects {
		if w.Reconcile(o) == nil {
			t.Error("a reconcile did not fail")
		}
	}
	if n := len(w.Server.Requests()); n != 1 {
		t.Errorf("want one request, got %d", n)
	}
	w.expectCondition(load(w, objects[99]), v1alpha1.ReasonRateLimited)
}

// TestRedirected verifies that a redirected write is not sent again, that the key is not sent to
// the other address, and that the condition names this address.
func TestRedirected(t *testing.T) {
	var asked atomic.Int32
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { asked.Add(1) }))
	t.Cleanup(elsewhere.Close)
	forEachKind(t, func(t *testing.T, o setup.Object) {
		for _, status := range []int{http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect} {
			w := newWorld(t)
			o := children()[indexOf(o)]
			method, route := verb("create", o)
			w.Server.Inject(terdutserver.Fault{Method: method, Route: route, Status: status, Header: map[string]string{"Location": elsewhere.URL + "/api"}})
			w.Create(o)
			if w.Reconcile(o) == nil {
				t.Error("the create did not fail")
			}
			if sent := w.Wire.Sent(); len(sent) != 1 || asked.Load() != 0 {
				t.Errorf("%d: sent %v, and %d to the other server", status, sent, asked.Load())
			}
			w.Load(o)
			w.expectCondition(o, v1alpha1.ReasonUnreachable)
			if m := o.GetCondition(xpv2.TypeSynced).Message; !strings.Contains(m, elsewhere.URL) {
				t.Errorf("the message does not have the address: %s", m)
			}
		}
	})
}

// TestOlderPolicyWins verifies that the older of two objects for one team sets the policy, whichever
// was first on the server. The younger one writes nothing, and sets the policy when the older one
// was deleted.
func TestOlderPolicyWins(t *testing.T) {
	w := newWorld(t)
	younger := policy("a", func(o *v1alpha1.EscalationPolicy) {
		o.CreationTimestamp = metav1.NewTime(o.CreationTimestamp.Add(time.Second))
		o.Spec.ForProvider.RepeatCount = 9
	})
	older := policy("b", func(o *v1alpha1.EscalationPolicy) { o.Spec.ForProvider.TeamParameters = selecting("ops") })
	w.Create(younger)
	w.reconcileAll(younger)
	w.expectReason(younger, xpv2.ReasonAvailable)
	w.Create(older)
	w.reconcileAll(younger, older)
	w.expectReason(older, xpv2.ReasonAvailable)
	w.expectReason(younger, v1alpha1.ReasonConflict)
	if n := w.State().Policies[1].RepeatCount; n != 2 {
		t.Errorf("want the policy of the older object, got repeat count %d", n)
	}
	w.ExpectNoWrites(5, younger, older)

	third := policy("c", func(o *v1alpha1.EscalationPolicy) { o.CreationTimestamp = younger.CreationTimestamp })
	w.Create(third)
	w.reconcileAll(third, older)
	w.expectReason(third, v1alpha1.ReasonConflict)
	w.Remove(third)
	w.reconcileAll(third, older)
	w.expectDeleted(third)
	if sent := w.Wire.Sent(); len(sent) > 0 || w.State().Policies[1].RepeatCount != 2 {
		t.Errorf("the object without the policy wrote: %v", sent)
	}

	w.Remove(older)
	w.reconcileAll(older, younger)
	w.expectDeleted(older)
	w.expectReason(younger, xpv2.ReasonAvailable)
	if n := w.State().Policies[1].RepeatCount; n != 9 {
		t.Errorf("want the policy of the younger object, got repeat count %d", n)
	}
}

// TestPolicyLost verifies that an object writes nothing on deletion if an older object has replaced
// its policy.
func TestPolicyLost(t *testing.T) {
	w := newWorld(t)
	younger, older := policy("a", func(o *v1alpha1.EscalationPolicy) {
		o.CreationTimestamp = metav1.NewTime(o.CreationTimestamp.Add(time.Second))
	}), policy("b")
	w.Create(younger)
	w.reconcileAll(younger)
	w.Create(older)
	w.reconcileAll(younger, older)
	was := w.serverItems()
	w.Wire.Sent()
	w.Remove(younger)
	w.reconcileAll(younger, older)
	w.expectDeleted(younger)
	w.expectReason(older, xpv2.ReasonAvailable)
	if diff := same(was, w.serverItems()); diff != "" || len(w.Wire.Sent()) > 0 {
		t.Errorf("the object without the policy wrote: %s", diff)
	}
}

// TestUnknownUser verifies that usernames are resolved in each reconcile, that the condition names
// unknown ones, and that nothing is written then.
func TestUnknownUser(t *testing.T) {
	w := newWorld(t)
	o := policy("policy", func(o *v1alpha1.EscalationPolicy) {
		l := &o.Spec.ForProvider.Levels[0]
		l.Targets = append(l.Targets, user("zoe"), user("carol"), user("zoe"))
	})
	w.Create(o)
	w.reconcileAll(o)
	w.expectReason(o, v1alpha1.ReasonUnknownUser)
	if m := o.GetCondition(xpv2.TypeReady).Message; m != "the server has no user carol, zoe" {
		t.Errorf("the message is %q", m)
	}
	expectEventOnce(t, w.Events, "Warning UnknownUser")
	w.ExpectNoWrites(3, o)
	for _, u := range []string{"carol", "zoe"} {
		if _, err := w.Server.AddUser(t.Context(), u, u+"@terdut.example"); err != nil {
			t.Fatal(err)
		}
	}
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	was := w.serverItems()
	w.Wire.Sent()
	w.Edit(func(s *terdutserver.State) { s.Users[4].Username = "zoe-renamed" })
	w.reconcileAll(o)
	w.expectReason(o, v1alpha1.ReasonUnknownUser)
	if diff := same(was, w.serverItems()); diff != "" || len(w.Wire.Sent()) > 0 {
		t.Errorf("something was written: %s", diff)
	}
}
