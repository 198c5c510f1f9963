package cli

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/diagnosis"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// TestExplainPrintsTheEntryOfEachReason verifies that explain finds the right entry of the catalogue,
// also if the user can read only the composite resource, which copies the reason.
func TestExplainPrintsTheEntryOfEachReason(t *testing.T) {
	unresolved := regexp.MustCompile("`|\\b(NAMESPACE|KIND|NAME|OBJECT|SECRET)\\b")
	for _, k := range objects.Kinds {
		conditions := append(slices.Collect(maps.Keys(k.Reasons.Includes)), "Healthy")
		for _, e := range k.Reasons.Entries {
			conditions = append(conditions, e.Condition)
		}
		problems := slices.Concat(reasons.Of(reasons.Failing, k.Reasons), reasons.Of(reasons.Terminal, k.Reasons), reasons.Of(reasons.Pending, k.Reasons))
		for _, condition := range slices.Compact(slices.Sorted(slices.Values(conditions))) {
			for _, reason := range problems {
				want, ok := k.Reasons.Find(condition, reason)
				if !ok || condition == "" {
					continue
				}
				f := tenant(condition + " False " + reason)
				f.apiVersion, f.kind = k.GroupVersion().String(), k.Kind
				x := diagnosis.Explain(t.Context(), nil, &objects.Object{Unstructured: f.object()}, now)
				if x.Reason != reason || x.Meaning != strings.ReplaceAll(want.Meaning, "`", "") || unresolved.MatchString(x.String()) {
					t.Errorf("%s: %s %s is not explained:\n%s", k.Kind, condition, reason, x)
				}
			}
		}
	}
}
