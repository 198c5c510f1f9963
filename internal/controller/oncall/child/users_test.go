package child_test

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestTwoUsers verifies that nothing is written if two users have a name that the policy uses.
// The condition has both ids.
func TestTwoUsers(t *testing.T) {
	w := newWorld(t)
	o := policy("policy")
	w.Create(o)
	w.Edit(func(s *terdutserver.State) { s.Users = append(s.Users, terdutserver.User{ID: 90, Username: "root"}) })
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	was := w.serverItems()
	w.Wire.Sent()
	w.Edit(func(s *terdutserver.State) { s.Users = append(s.Users, terdutserver.User{ID: 91, Username: "bob"}) })
	w.reconcileAll(o)
	w.expectReason(o, v1alpha1.ReasonConflict)
	if m := o.GetCondition(xpv2.TypeReady).Message; m != `the server has several users "bob", with the ids [3 91]: rename all but one` {
		t.Errorf("the message is %q", m)
	}
	expectEventOnce(t, w.Events, "Warning Conflict")
	w.ExpectNoWrites(3, o)
	if diff := same(was, w.serverItems()); diff != "" || len(w.Wire.Sent()) > 0 {
		t.Errorf("something was written: %s", diff)
	}
	w.Edit(func(s *terdutserver.State) { s.Users = s.Users[:len(s.Users)-1] })
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
}

// TestPolicyWithoutLevels verifies that a policy without levels counts as empty. Servers can return
// a repeat count for a team that never had a policy.
func TestPolicyWithoutLevels(t *testing.T) {
	w := newWorld(t)
	empty := func() {
		w.Edit(func(s *terdutserver.State) { s.Policies[1] = terdutserver.Policy{RepeatCount: 3} })
	}
	empty()
	o := policy("policy")
	w.Create(o)
	w.reconcileAll(o)
	w.expectReason(o, xpv2.ReasonAvailable)
	empty()
	w.Remove(o)
	w.reconcileAll(o)
	w.expectDeleted(o)
	if sent := w.Wire.Sent(); len(sent) != 1 {
		t.Errorf("want one write, got %v", sent)
	}
}
