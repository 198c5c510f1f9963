package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/functions/internal/claimtest"
)

// TestClaimNewerThanComposite verifies that the result of a check does not count for a new generation of a
// claim until the composite resource has the same spec.
func TestClaimNewerThanComposite(t *testing.T) {
	contract := object(t, xr, func(m map[string]any) { m["status"] = map[string]any{"observedGeneration": 4.0} })
	type want struct {
		Asked, Claimed float64
		Satisfied      string
	}
	cases := map[string]struct {
		reason     string
		checkspec  string
		generation float64
		want       want
	}{
		"Agree": {reason: "Both have the same spec.", checkspec: "deploy-7", generation: 4, want: want{Asked: 4, Claimed: 4, Satisfied: "RulesSatisfied"}},
		"Ahead": {reason: "The composite resource still has the previous spec.", checkspec: "deploy-8", generation: 5,
			want: want{Asked: 4, Claimed: 4, Satisfied: "NotChecked"}},
		"Edited": {reason: "A user has changed the composite resource.", checkspec: "deploy-8", generation: 4, want: want{Satisfied: "NotChecked"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			req := claimtest.Request(request(contract, object(t, checked)))
			claim := req.GetRequiredResources()["claim"].GetItems()[0].GetResource().AsMap()
			set(tc.checkspec, "spec", "checkRequest")(claim)
			set(tc.generation, "metadata", "generation")(claim)
			b := object(t, "{}", func(m map[string]any) { m["claim"] = claim })
			req.RequiredResources["claim"].Items[0].Resource = b.GetFields()["claim"].GetStructValue()
			rsp := once(t, req)

			got := want{}
			check := rsp.GetDesired().GetResources()["check"].GetResource().GetFields()["spec"].GetStructValue().GetFields()["forProvider"].GetStructValue()
			got.Asked = check.GetFields()["contractGeneration"].GetNumberValue()
			status := rsp.GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue()
			got.Claimed = status.GetFields()["observedGeneration"].GetNumberValue()
			for _, c := range rsp.GetConditions() {
				if c.GetType() == "Satisfied" {
					got.Satisfied = c.GetReason()
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
