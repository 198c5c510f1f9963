package e2e

import (
	"bytes"
	"os"
	osexec "os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// TestTools verifies the output of kubectl get, wait, explain and delete --cascade=foreground, and
// of crossplane resource trace.
func TestTools(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	kubectl, trace := tool(t, toolchain.Kubectl, "-n", ns), tool(t, toolchain.CrossplaneCLI, "resource", "trace", "-n", ns)
	applyServerExample(t, ns, ns)
	create(t, newTenant(ns, "bills", byKubernetes(map[string]any{}))) // Its Secret is bills-db.
	writeSecret(t, ns, map[string]string{"username": "shop"}, nil)
	says(t, contract(t, ns, "  requiredKeys: [{name: username}]"), "Satisfied", "True RulesSatisfied")

	kubectl("wait", "--for=condition=Ready", "--timeout=5m", "tenant/bills", "secretcontract/orders", "terdutserver/terdut", "terdutteam/shop")
	for _, kind := range append([]string{"tenants", "terdutservers", "terdutteams", "secretcontracts"}, managedResources...) {
		for _, condition := range []string{"Ready", "Synced"} {
			kubectl("wait", "--for=condition="+condition, "--timeout=4m", "--all", kind)
		}
	}

	// kubectl get lists all objects with Ready and Synced.
	glance := kubectl("get", "managed,terdut", "--no-headers")
	for _, kind := range append([]string{"tenant.terdut", "terdutserver.terdut", "terdutteam.terdut", "secretcontract.terdut"}, managedResources...) {
		line := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(kind) + `\.?.*ryuvia\.com/\S+\s.*$`).FindString(glance)
		if len(regexp.MustCompile(`\bTrue\b`).FindAllString(line, -1)) < 2 {
			t.Errorf("kubectl get managed,terdut does not show that %s is Ready and Synced:\n%s", kind, glance)
		}
	}
	if strings.Contains(glance, "<unknown>") || strings.Contains(glance, "<invalid>") {
		t.Errorf("kubectl get managed,terdut has empty columns:\n%s", glance)
	}

	// crossplane resource trace shows the composed resources of each object.
	for claim, composed := range map[string][]string{
		"tenant.terdut.ryuvia.com/bills":  {"PGDatabase/", "BaoSecret/", "ExternalSecret/", "Policy/", "KubernetesAuthRole/", "SecretStore/", "ServiceAccount/"},
		"tenant.terdut.ryuvia.com/terdut": {"PGDatabase/", "BaoSecret/", "ExternalSecret/"},
		"terdutserver.terdut.ryuvia.com/terdut": {
			"Deployment/", "Service/", "ProviderConfig/", "SecretCheck/", "Bootstrap/", "TerdutTeam/", " Team/", "EscalationPolicy/", "DeadmanSwitch/", "Integration/",
		},
		"terdutteam.terdut.ryuvia.com/shop":       {" Team/", "EscalationPolicy/", "DeadmanSwitch/", "Integration/"},
		"secretcontract.terdut.ryuvia.com/orders": {"SecretCheck/"},
	} {
		composed = append(composed, behindInTrees(claim)...)
		tree := trace(claim)
		lines := strings.Split(strings.TrimSpace(tree), "\n")
		for _, want := range composed {
			i := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, want) })
			says := strings.Contains(lines[max(i, 0)], "True") || slices.Contains(silentInTrees, want)
			if i < 0 || !strings.ContainsAny(lines[i], "├└") || !says {
				t.Errorf("crossplane resource trace %s does not show %s:\n%s", claim, want, tree)
			}
		}
		if len(lines) != 2+len(composed) || strings.Contains(tree, "Error") {
			t.Errorf("crossplane resource trace %s shows too much, or errors:\n%s", claim, tree)
		}
	}

	for _, field := range []string{
		"tenant.spec.database", "tenant.spec.access", "terdutserver.spec.teams", "secretcontract.spec.requiredKeys", "pgdatabase.spec.forProvider",
		"baosecret.status.atProvider.path", "policies.access.openbao.terdut.ryuvia.com.spec.forProvider",
	} {
		if said := kubectl("explain", field); !regexp.MustCompile(`(?s)DESCRIPTION:\s+\w`).MatchString(said) || strings.Contains(said, "<empty>") {
			t.Errorf("kubectl explain %s has no description:\n%s", field, said)
		}
	}

	kubectl("delete", "--cascade=foreground", "--timeout=4m", "terdutserver/terdut", "terdutteam/shop")
	kubectl("delete", "--cascade=foreground", "--timeout=4m", "tenant/bills", "tenant/terdut", "secretcontract/orders")
	waitForNone(t, ns, terdutv1alpha1.TenantGroupVersionKind, terdutv1alpha1.TerdutServerGroupVersionKind, terdutv1alpha1.TerdutTeamGroupVersionKind,
		postgresqlv1alpha1.PGDatabaseGroupVersionKind, openbaov1alpha1.BaoSecretGroupVersionKind, externalSecretKind)
}

// managedResources are the composed kinds, as kubectl get prints them.
var managedResources = []string{
	"pgdatabase.postgresql", "baosecret.openbao", "secretcheck.secrets", "policy.access.openbao", "kubernetesauthrole.access.openbao",
	"bootstrap.oncall", "team.oncall", "escalationpolicy.oncall", "deadmanswitch.oncall", "integration.oncall",
}

// silentInTrees are composed resources without the conditions that a tree shows.
var silentInTrees = []string{"Deployment/", "Service/", "ProviderConfig/", "ServiceAccount/"}

// tool returns a function that runs an executable as the administrator and returns its output.
func tool(t *testing.T, name string, always ...string) func(args ...string) string {
	t.Helper()
	path, err := toolchain.Binary(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	return func(args ...string) string {
		t.Helper()
		cmd := osexec.CommandContext(t.Context(), path, append(slices.Clone(always), args...)...)
		cmd.Env = append(os.Environ(), "KUBECONFIG="+p.Kubeconfig, "HOME="+home)
		stderr := &bytes.Buffer{}
		cmd.Stderr = stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s%s", filepath.Base(path), strings.Join(args, " "), err, out, stderr)
		}
		return string(out)
	}
}
