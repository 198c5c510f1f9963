package child_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// A fault of the server, and the reason in the condition of the object.
type fault struct {
	name   string
	fault  terdutserver.Fault
	reason xpv2.ConditionReason
	// done is true if the server carries the request out.
	done bool
}

func faults() []fault {
	status := func(name string, s int, reason xpv2.ConditionReason) fault {
		return fault{name: name, fault: terdutserver.Fault{Status: s}, reason: reason}
	}
	return []fault{
		{
			name: "timeout", reason: v1alpha1.ReasonUnreachable, done: true,
			fault: terdutserver.Fault{Status: http.StatusOK, Commit: true, Header: map[string]string{oncalltest.Late: "true"}},
		},
		{name: "drop", fault: terdutserver.Fault{Drop: true}, reason: v1alpha1.ReasonUnreachable},
		{name: "drop after commit", fault: terdutserver.Fault{Drop: true, Commit: true}, reason: v1alpha1.ReasonUnreachable, done: true},
		{name: "truncated", fault: terdutserver.Fault{Truncate: true, Commit: true}, reason: v1alpha1.ReasonUnreachable, done: true},
		status("401", http.StatusUnauthorized, v1alpha1.ReasonUnauthorized),
		status("403", http.StatusForbidden, v1alpha1.ReasonPermissionDenied),
		status("404 JSON", http.StatusNotFound, v1alpha1.ReasonFailed),
		{
			name: "404 HTML", fault: terdutserver.Fault{Status: http.StatusNotFound, ContentType: "text/html", Body: "<p>nothing here"},
			reason: v1alpha1.ReasonUnreachable,
		},
		status("409", http.StatusConflict, v1alpha1.ReasonConflict),
		{
			name: "429", fault: terdutserver.Fault{Status: http.StatusTooManyRequests, Header: map[string]string{"Retry-After": "0"}},
			reason: v1alpha1.ReasonRateLimited,
		},
		status("500", http.StatusInternalServerError, v1alpha1.ReasonUnreachable),
		status("503", http.StatusServiceUnavailable, v1alpha1.ReasonUnreachable),
		{name: "500 after commit", fault: terdutserver.Fault{Status: http.StatusInternalServerError, Commit: true}, reason: v1alpha1.ReasonUnreachable, done: true},
		{name: "200 HTML", fault: terdutserver.Fault{Status: http.StatusOK, ContentType: "text/html", Body: "<p>log in"}, reason: v1alpha1.ReasonUnreachable},
		{
			name: "redirect", fault: terdutserver.Fault{
				Status: http.StatusTemporaryRedirect, Header: map[string]string{"Location": "http://127.0.0.1:1/elsewhere"},
			}, reason: v1alpha1.ReasonUnreachable,
		},
	}
}

// routes returns the routes of a kind: for the list and for one item.
func routes(o setup.Object) (list, one string) {
	switch o.(type) {
	case *v1alpha1.EscalationPolicy:
		return "/api/teams/{team}/escalation", "/api/teams/{team}/escalation"
	case *v1alpha1.DeadmanSwitch:
		return "/api/teams/{team}/deadman/switches", "/api/teams/{team}/deadman/switches/{id}"
	}
	return "/api/teams/{team}/integrations", "/api/teams/{team}/integrations/{id}"
}

// verb returns the request of an operation.
func verb(op string, o setup.Object) (method, route string) {
	list, one := routes(o)
	_, isPolicy := o.(*v1alpha1.EscalationPolicy)
	switch {
	case op == "observe":
		return http.MethodGet, list
	case isPolicy:
		return http.MethodPut, list
	case op == "create":
		return http.MethodPost, list
	case op == "delete":
		return http.MethodDelete, one
	case strings.HasSuffix(list, "integrations"):
		return http.MethodPatch, one
	}
	return http.MethodPut, one
}

// TestMisbehaviour verifies for each operation, fault and kind that the object reaches the wanted
// state, without a duplicate and without a change to items of other owners. It also verifies the
// condition during the fault.
func TestMisbehaviour(t *testing.T) {
	injected := 0
	ops := operations()
	observe := ops[1]
	observe.name = "observe"
	for _, op := range []operation{ops[0], ops[1], ops[len(ops)-1], observe} {
		for i := range children() {
			undisturbed := newWorld(t)
			undisturbed.addUnmanagedItems()
			first := children()[i]
			op.before(undisturbed, first)
			op.do(undisturbed, first)
			undisturbed.reconcileAll(first)
			want := undisturbed.serverItems()
			for _, f := range faults() {
				injected++
				t.Run(fmt.Sprintf("%s/%s/%s", op.name, kindOf(first), f.name), func(t *testing.T) {
					w := newWorld(t)
					w.addUnmanagedItems()
					o := children()[i]
					op.before(w, o)
					op.do(w, o)
					w.reconcileWithFault(op, o, f)
					w.Server.ClearFaults()
					w.Start()
					w.reconcileUntilStable(o)
					w.expectResult(op, o, want)
					w.expectNoExtraItems(o, f)
				})
			}
		}
	}
	t.Logf("%d injections", injected)
}

// reconcileWithFault reconciles an object twice with a fault.
func (w *world) reconcileWithFault(op operation, o setup.Object, f fault) {
	w.T.Helper()
	f.fault.Method, f.fault.Route = verb(op.name, o)
	w.Server.Inject(f.fault)
	const passes = 2
	failed := 0
	for range passes {
		if w.Reconcile(o) != nil {
			failed++
		}
		if n := w.countNamed(o); n > 1 {
			w.T.Fatalf("there are %d items with this name", n)
		}
	}
	// The server has carried the delete out, so the next reconcile finds nothing.
	if op.end && (f.done || f.name == "404 JSON") {
		if f.name == "404 JSON" && failed > 0 {
			w.T.Error("the deletion fails although the item does not exist")
		}
		return
	}
	if !w.Load(o) {
		w.T.Fatal("the object does not exist")
	}
	reason := f.reason
	switch {
	case op.name == "observe" && f.name == "404 JSON":
		reason = v1alpha1.ReasonWaitingForTeam
		if _, ok := o.(*v1alpha1.EscalationPolicy); ok {
			reason = xpv2.ReasonCreating // The team has no policy.
		}
		failed++
	case op.end && reason == v1alpha1.ReasonUnreachable:
		reason = v1alpha1.ReasonDegraded
	case f.done && op.name != "observe":
		// The next reconcile finds the result.
		return
	}
	if failed == 0 {
		w.T.Error("no reconcile failed")
	}
	w.expectCondition(o, reason)
}

// countNamed counts the items with the name of an object.
func (w *world) countNamed(o setup.Object) int {
	n := 0
	for _, s := range w.State().Switches {
		if s.Name == o.GetName() {
			n++
		}
	}
	for _, i := range w.State().Integrations {
		if i.Name == o.GetName() || i.Name == "renamed" {
			n++
		}
	}
	return n
}

// expectNoExtraItems fails if more items were created than necessary. An integration must be
// created again if the response with its webhook was lost.
func (w *world) expectNoExtraItems(o setup.Object, f fault) {
	w.T.Helper()
	want, sequence := int64(2), "switch" // One was created by hand.
	switch o.(type) {
	case *v1alpha1.EscalationPolicy:
		return
	case *v1alpha1.Integration:
		sequence = "integration"
		if f.done {
			want = 4
		}
	}
	if got := w.State().Sequences[sequence]; got > want {
		w.T.Errorf("%d were created, want at most %d", got, want)
	}
}

func load(w *world, o setup.Object) setup.Object {
	w.T.Helper()
	w.Load(o)
	return o
}
