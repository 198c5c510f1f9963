package child_test

import (
	"testing"

	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

// TestVariants runs tests of this package with each variant of the API.
func TestVariants(t *testing.T) {
	defer func(v terdutserver.Variant) { oncalltest.Variant = v }(oncalltest.Variant)
	for name, v := range terdutserver.Variants() {
		t.Run(name, func(t *testing.T) {
			oncalltest.Variant = v
			for name, test := range map[string]func(*testing.T){
				"Policy": TestPolicyLifecycle, "Switch": TestSwitchLifecycle, "Integration": TestIntegrationLifecycle, "Rest": TestNoWritesWhenIdle,
				"NameTaken": TestNameTaken,
				"HalfMade":  TestPartialCreate, "Values": TestEquivalentAndZeroValues, "LateCreate": TestLateCreate, "Reset": TestReset, "OnePolicy": TestOlderPolicyWins,
			} {
				t.Run(name, test)
			}
		})
	}
}
