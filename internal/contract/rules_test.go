package contract

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// TestInvalidSpec verifies that invalid rules are reported, and that the data is then not read.
func TestInvalidSpec(t *testing.T) {
	many := func(n int) (rules []Rule) {
		for i := range n {
			rules = append(rules, Rule{Name: fmt.Sprintf("K%d", i)})
		}
		return rules
	}
	one := func(rule string, reason Reason) []Violation {
		return []Violation{{Key: "K", Rule: rule, Reason: reason}}
	}
	cases := map[string]struct {
		rules []Rule
		want  []Violation
	}{
		"no rules":                        {want: []Violation{{Key: "", Rule: RuleRequiredKeys, Reason: ReasonInvalidSpec}}},
		"maximum rules":                   {rules: many(MaxRules)},
		"too many rules":                  {rules: many(MaxRules + 1), want: []Violation{{Key: "", Rule: RuleRequiredKeys, Reason: ReasonInvalidSpec}}},
		"duplicate rule is reported once": {rules: []Rule{{Name: "K"}, {Name: "K"}}, want: one(RuleName, ReasonInvalidSpec)},
		"rule without a name": {
			rules: []Rule{{Name: "a"}, {}}, want: []Violation{{Key: "requiredKeys[1]", Rule: RuleName, Reason: ReasonInvalidSpec}},
		},
		"invalid name is not repeated": {
			rules: []Rule{{Name: "hunter 2"}}, want: []Violation{{Key: "requiredKeys[0]", Rule: RuleName, Reason: ReasonInvalidSpec}},
		},
		"name starts with two dots": {
			rules: []Rule{{Name: "..a"}}, want: []Violation{{Key: "requiredKeys[0]", Rule: RuleName, Reason: ReasonInvalidSpec}},
		},
		"name is a dot": {
			rules: []Rule{{Name: "."}}, want: []Violation{{Key: "requiredKeys[0]", Rule: RuleName, Reason: ReasonInvalidSpec}},
		},
		"name starts with a dot": {rules: []Rule{{Name: ".dockerconfigjson"}}},
		"name is too long": {
			rules: []Rule{{Name: strings.Repeat("k", 254)}}, want: []Violation{{Key: "requiredKeys[0]", Rule: RuleName, Reason: ReasonInvalidSpec}},
		},
		"longest name":                 {rules: []Rule{{Name: strings.Repeat("k", 253)}}},
		"variable":                     {rules: []Rule{{Name: "provider.json", EnvName: "PROVIDER_CONFIG_2"}}},
		"variable starts with a digit": {rules: []Rule{{Name: "K", EnvName: "2X"}}, want: one(RuleEnvName, ReasonInvalidSpec)},
		"variable with a dot":          {rules: []Rule{{Name: "K", EnvName: "A.B"}}, want: one(RuleEnvName, ReasonInvalidSpec)},
		"duplicate variable": {
			rules: []Rule{{Name: "J", EnvName: "K"}, {Name: "K"}}, want: []Violation{{Key: "J", Rule: RuleEnvName, Reason: ReasonInvalidSpec}},
		},
		"negative minimum": {rules: []Rule{{Name: "K", MinLength: ptr(int32(-1))}}, want: one(RuleMinLength, ReasonInvalidSpec)},
		"negative maximum": {rules: []Rule{{Name: "K", MaxLength: ptr(int32(math.MinInt32))}}, want: one(RuleMaxLength, ReasonInvalidSpec)},
		"minimum above maximum": {
			rules: []Rule{{Name: "K", MinLength: ptr(int32(3)), MaxLength: ptr(int32(2))}}, want: one(RuleMinLength, ReasonInvalidSpec),
		},
		"minimum equals maximum":          {rules: []Rule{{Name: "K", MinLength: ptr(int32(0)), MaxLength: ptr(int32(0))}}},
		"invalid pattern":                 {rules: []Rule{{Name: "K", Pattern: "(hunter2"}}, want: one(RulePattern, ReasonInvalidPattern)},
		"pattern with unsupported syntax": {rules: []Rule{{Name: "K", Pattern: "(?=x)"}}, want: one(RulePattern, ReasonInvalidPattern)},
		"longest pattern":                 {rules: []Rule{{Name: "K", Pattern: strings.Repeat("x", MaxPatternBytes)}}},
		"pattern is too long": {
			rules: []Rule{{Name: "K", Pattern: strings.Repeat("x", MaxPatternBytes+1)}}, want: one(RulePattern, ReasonInvalidPattern),
		},
		"unknown format":                 {rules: []Rule{{Name: "K", Format: "YAML"}}, want: one(RuleFormat, ReasonInvalidSpec)},
		"TLS options for another format": {rules: []Rule{{Name: "K", Format: FormatPEM, TLS: &v1alpha1.TLSRule{}}}, want: one(RuleTLS, ReasonInvalidSpec)},
		"unknown TLS use": {
			rules: []Rule{{Name: "K", Format: FormatTLS, TLS: &v1alpha1.TLSRule{Use: "Client"}}}, want: one(RuleTLS, ReasonInvalidSpec),
		},
		"private key in the same key": {
			rules: []Rule{{Name: "K", Format: FormatTLS, TLS: &v1alpha1.TLSRule{PrivateKey: "K"}}}, want: one(RuleTLS, ReasonInvalidSpec),
		},
		"invalid name for the private key": {
			rules: []Rule{{Name: "K", Format: FormatTLS, TLS: &v1alpha1.TLSRule{PrivateKey: "a b"}}}, want: one(RuleTLS, ReasonInvalidSpec),
		},
		"invalid host name": {
			rules: []Rule{{Name: "K", Format: FormatTLS, TLS: &v1alpha1.TLSRule{HostNames: []string{"a..b"}}}}, want: one(RuleTLS, ReasonInvalidSpec),
		},
		"host names, wildcards and addresses": {
			rules: []Rule{{Name: "K", Format: FormatTLS, TLS: &v1alpha1.TLSRule{HostNames: []string{"a.example", "*.b.example", "10.0.0.1", "2001:db8::1"}}}},
		},
		"negative warningDays": {
			rules: []Rule{{Name: "K", Format: FormatTLS, TLS: &v1alpha1.TLSRule{WarningDays: -1}}}, want: one(RuleTLS, ReasonInvalidSpec),
		},
		"host names for a CA bundle": {
			rules: []Rule{{Name: "K", Format: FormatTLS, TLS: &v1alpha1.TLSRule{Use: TLSCA, HostNames: []string{"x"}}}}, want: one(RuleTLS, ReasonInvalidSpec),
		},
		"all violations are reported and sorted": {
			rules: []Rule{{Name: "b", Format: "YAML", Pattern: "("}, {Name: "a", EnvName: "-"}},
			want: []Violation{{Key: "a", Rule: RuleEnvName, Reason: ReasonInvalidSpec}, {Key: "b", Rule: RuleFormat, Reason: ReasonInvalidSpec},
				{Key: "b", Rule: RulePattern, Reason: ReasonInvalidPattern}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			check := specWith(tc.rules).Check(nil)
			if diff := cmp.Diff(tc.want, check.Violations); diff != "" {
				t.Errorf("Check(): -want, +got:\n%s", diff)
			}
			if valid := len(tc.want) == 0; check.SpecValid != valid {
				t.Errorf("Check(): want valid %t, got %+v", valid, check)
			}
			if len(tc.want) == 0 {
				return
			}
			// Invalid data must not change the result.
			got := Evaluate(append([]Rule{}, tc.rules...), map[string][]byte{"K": nil, "a": nil}, testNow)
			if diff := cmp.Diff(check, got); diff != "" {
				t.Errorf("Evaluate(...): the data was read: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestRuleTypes(t *testing.T) {
	got := RuleTypes([]Rule{
		{Name: "a", NonEmpty: ptr(false), Format: FormatNone},
		{Name: "b", NonEmpty: ptr(false), Pattern: "x", MaxLength: ptr(int32(1))},
		{Name: "c", NonEmpty: ptr(false), Format: FormatTLS, PlainText: true},
	})
	want := []string{RuleFormat, RuleMaxLength, RulePattern, RulePlainText, RuleRequired, RuleTLS}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("RuleTypes(...): -want, +got:\n%s", diff)
	}
	if got := RuleTypes([]Rule{{Name: "a", MinLength: ptr(int32(1))}}); !cmp.Equal(got, []string{RuleMinLength, RuleNonEmpty, RuleRequired}) {
		t.Errorf("RuleTypes(...): want defaults, got %v", got)
	}
}
