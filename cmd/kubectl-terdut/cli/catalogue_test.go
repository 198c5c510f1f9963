package cli

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// good are reasons of conditions that are True. There is nothing to explain.
var good = []string{
	"Available", "Passed", "Stored", "InSync", "Probed", "Bootstrapped", "NoCredential", "NotConfigured", "NoRestartNeeded", "RulesSatisfied", "VariablesPresent",
}

// unclear matches what a reader of a terminal cannot follow: references to other rows, Markdown, and
// placeholders.
var unclear = regexp.MustCompile("as above|as for|copied from|see that reason|[`*]|\\]\\(|\\b(NAMESPACE|KIND|OBJECT|SECRET)\\b")

// TestCatalogue verifies that explain has a sentence and a next step for each reason in the
// documentation, also if the user can read only the composite resource, which copies it.
func TestCatalogue(t *testing.T) {
	general := map[string]string{
		"Tenant": "SecretProjected", "TerdutServer": "ServerReady", "TerdutTeam": "TeamReady", "SecretContract": "WorkloadsCurrent",
	}
	explained := map[string]bool{}
	for _, k := range kinds {
		check := func(condition string, r reasons.Reason) {
			if slices.Contains(good, r.Reason) || strings.Contains(r.Condition, " ") || k.server != "" && !slices.Contains([]string{"any", k.server}, r.Condition) {
				return
			}
			reason := strings.TrimSuffix(r.Reason, "...")
			id := strings.Join(append(k.sections, k.server, condition, reason), " ") // Some kinds have the same table.
			if explained[id] {
				return
			}
			f := fixture{apiVersion: k.GroupVersion().String(), kind: k.Kind, name: "orders", mods: []func(*unstructured.Unstructured){created(time.Hour), set("orders-db", "status", "secretRef", "name")}}
			switch {
			case condition == typeReady:
				f.conditions = []string{"Ready False " + reason + " DETAILS"}
			case k.server != "":
				f.conditions = []string{"Healthy False " + reason + " DETAILS"}
			case k.Group == "terdut.ryuvia.com":
				f.conditions = summary(condition + " False " + reason + " DETAILS")
			default:
				f.conditions = []string{"Ready False " + reason + " DETAILS", "Synced True ReconcileSuccess"}
			}
			u := f.object()
			if k.scope == cluster {
				u.SetNamespace("")
			}
			arg := strings.ToLower(k.Kind) + "." + k.Group + "/orders"
			_, out, errs := run(t, fake.NewClientBuilder().WithObjects(u).Build(), "", "explain", arg, "-o", "json")
			var x []explanation
			if err := json.Unmarshal([]byte(out), &x); err != nil || len(x) != 1 {
				t.Fatalf("%s %s: got %q: %s", k.Kind, reason, out, errs)
			}
			explained[id] = true
			if x[0].Reason != reason || x[0].Meaning == "" || x[0].Action == "" || unclear.MatchString(x[0].Meaning+x[0].Action+x[0].Command) {
				t.Errorf("%s: %s %s is not explained:\n%s", k.Kind, condition, reason, out)
			}
		}
		for _, section := range k.sections {
			for _, r := range reasons.List(section) {
				condition := r.Condition
				if condition == "" || condition == "any" {
					condition = general[k.Kind]
				}
				check(condition, r)
			}
		}
		if k.Group != "terdut.ryuvia.com" {
			continue
		}
		for condition, sections := range copied {
			if !slices.ContainsFunc(reasons.List(k.sections[0]), func(r reasons.Reason) bool { return r.Condition == condition }) {
				continue
			}
			for _, section := range sections {
				for _, r := range reasons.List(section) {
					check(condition, r)
				}
			}
		}
	}
	if len(explained) < 100 {
		t.Errorf("found only %d reasons", len(explained))
	}
}
