package contract

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// TestBudget verifies the limits of an evaluation.
func TestBudget(t *testing.T) {
	value := func(n int) []byte { return bytes.Repeat([]byte("x"), n) }
	half := value(MaxValueBytes)
	// The estimated program size of this pattern is 128 instructions.
	heavy := strings.Repeat("y", 127)
	fits := MaxPatternWork/128 - patternOverhead

	cases := map[string]struct {
		rules []Rule
		data  map[string][]byte
		want  []Violation
	}{
		"largest value": {
			rules: []Rule{{Name: "K", Pattern: `x\z`, MinLength: ptr(int32(MaxValueBytes))}},
			data:  map[string][]byte{"K": half},
		},
		"value too large": {
			rules: []Rule{{Name: "K", Pattern: `\Ax`, Format: FormatJSON}, {Name: "L", Format: FormatJSON}, {Name: "M"}},
			data:  map[string][]byte{"K": value(MaxValueBytes + 1), "L": []byte("{")},
			want: []Violation{{Key: "K", Rule: RuleSize, Reason: ReasonValueTooLarge}, {Key: "L", Rule: RuleFormat, Reason: ReasonInvalidJSON},
				{Key: "M", Rule: RuleRequired, Reason: ReasonMissingRequiredKey}},
		},
		"private key too large": {
			rules: []Rule{{Name: "K", Format: FormatTLS}},
			data:  map[string][]byte{"K": []byte("x"), "tls.key": value(MaxValueBytes + 1)},
			want:  []Violation{{Key: "K", Rule: RuleFormat, Reason: ReasonInvalidPEM}, {Key: "tls.key", Rule: RuleSize, Reason: ReasonValueTooLarge}},
		},
		"maximum total size": {
			rules: []Rule{{Name: "K"}, {Name: "L"}},
			data:  map[string][]byte{"K": half, "L": half, "UNDECLARED": half},
		},
		"total size too large": {
			rules: []Rule{{Name: "K"}, {Name: "L"}, {Name: "M", Format: FormatJSON}, {Name: "N"}},
			data:  map[string][]byte{"K": half, "L": half, "M": []byte("{")},
			want:  []Violation{{Key: "", Rule: RuleSize, Reason: ReasonEvaluationBudgetExceeded}, {Key: "N", Rule: RuleRequired, Reason: ReasonMissingRequiredKey}},
		},
		"private key counts": {
			rules: []Rule{{Name: "K"}, {Name: "L", Format: FormatTLS, TLS: &v1alpha1.TLSRule{PrivateKey: "P"}}, {Name: "M"}, {Name: "P"}},
			data:  map[string][]byte{"K": half, "P": half, "L": nil, "M": []byte("x")},
			want:  []Violation{{Key: "", Rule: RuleSize, Reason: ReasonEvaluationBudgetExceeded}},
		},
		"private key counts once": {
			rules: []Rule{{Name: "K"}, {Name: "L", Format: FormatTLS, TLS: &v1alpha1.TLSRule{PrivateKey: "P"}}, {Name: "P"}},
			data:  map[string][]byte{"K": half, "P": half, "L": nil},
			want:  []Violation{{Key: "L", Rule: RuleNonEmpty, Reason: ReasonEmptyValue}},
		},
		"maximum pattern work": {
			rules: []Rule{{Name: "K", Pattern: heavy}},
			data:  map[string][]byte{"K": value(fits)},
			want:  []Violation{{Key: "K", Rule: RulePattern, Reason: ReasonPatternMismatch}},
		},
		"too much pattern work": {
			rules: []Rule{{Name: "K", Pattern: heavy}},
			data:  map[string][]byte{"K": value(fits + 1)},
			want:  []Violation{{Key: "", Rule: RulePattern, Reason: ReasonEvaluationBudgetExceeded}},
		},
		"too much pattern work disables all patterns": {
			rules: []Rule{{Name: "K", Pattern: heavy}, {Name: "L", Pattern: "y", Format: FormatJSON}},
			data:  map[string][]byte{"K": value(fits + 1), "L": []byte("{")},
			want:  []Violation{{Key: "", Rule: RulePattern, Reason: ReasonEvaluationBudgetExceeded}, {Key: "L", Rule: RuleFormat, Reason: ReasonInvalidJSON}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := Evaluate(tc.rules, tc.data, testNow)
			if diff := cmp.Diff(tc.want, got.Violations); diff != "" {
				t.Errorf("Evaluate(...): -want, +got:\n%s", diff)
			}
			if !got.SpecValid {
				t.Errorf("Evaluate(...): want SpecValid")
			}
		})
	}
}

// TestPatternPrograms verifies that many short patterns with large programs are rejected without
// compiling them.
func TestPatternPrograms(t *testing.T) {
	var rules []Rule
	for i := range MaxRules {
		rules = append(rules, Rule{Name: fmt.Sprintf("K%d", i), Pattern: strings.Repeat("(?:.{1000})", 90)})
	}
	spec := specWith(rules)
	got := spec.Check(nil)
	if diff := cmp.Diff([]Violation{{Key: "", Rule: RulePattern, Reason: ReasonEvaluationBudgetExceeded}}, got.Violations); diff != "" || got.SpecValid {
		t.Errorf("Check(): -want, +got:\n%s", diff)
	}
	allocated := testing.Benchmark(func(b *testing.B) {
		b.ReportAllocs()
		for range b.N {
			spec.Check(nil)
		}
	}).AllocedBytesPerOp()
	if allocated > 32<<20 {
		t.Errorf("Check() allocated %d MiB", allocated>>20)
	}
}
