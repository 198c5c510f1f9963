package secretcheck

import (
	"slices"
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// TestEveryReasonIsExplained verifies that each problem in the catalogue has a message. Only the
// reasons of findings need no text of their own: their message names the key or the field.
func TestEveryReasonIsExplained(t *testing.T) {
	// The first reason of each entry about findings.
	ofKeys := []string{"InvalidSpec", "MissingRequiredKey", "TooShort", "TrailingNewline", "TLSUnexpectedBlock", "ValueTooLarge"}
	ofFields := []string{"RequiredReferenceMissing", "KeyNotProjected"}
	for _, e := range slices.Concat(reasons.SecretCheck.Entries, reasons.Restarts.Entries) {
		for _, name := range e.Names {
			r := contract.Reason(name)
			v := decision{workloads: []v1alpha1.WorkloadStatus{{Kind: "Deployment", Name: "api", Reason: r}}}
			if slices.Contains(ofKeys, e.Names[0]) {
				v.result.Violations = []contract.Violation{{Key: "password", Rule: contract.RuleFormat, Reason: r}}
			}
			if slices.Contains(ofFields, e.Names[0]) || r == contract.ReasonContainerNotFound {
				v.workloads[0].Findings = []v1alpha1.WorkloadFinding{{Path: "containers[api]", Reason: r}}
			}
			if got := v.message(check(ofDeployment), r); (got == "") != (e.Class == reasons.Healthy) || strings.ContainsAny(got, "{%") {
				t.Errorf("message of reason %q: got %q", r, got)
			}
		}
	}
}

// TestMessageNamesVariable verifies that a developer can find what to correct in a workload.
func TestMessageNamesVariable(t *testing.T) {
	v := decision{workloads: []v1alpha1.WorkloadStatus{{
		Kind: "Deployment", Name: "api", Reason: contract.ReasonEnvConflict, Findings: []v1alpha1.WorkloadFinding{
			{Path: "containers[api].env[A_KEY]", Reason: contract.ReasonRequiredReferenceMissing},
			{Path: "containers[api].env[DB_PASSWORD]", Reason: contract.ReasonEnvConflict},
		},
	}}}
	want := `Deployment "api" does not consume Secret "orders-db" as specified: correct containers[api].env[DB_PASSWORD].`
	if got := v.message(check(ofDeployment), contract.ReasonEnvConflict); got != want {
		t.Errorf("want %s\ngot  %s", want, got)
	}
}
