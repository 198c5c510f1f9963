package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const value = "S3ntinel-Value"

const contractYAML = `
apiVersion: terdut.ryuvia.com/v1alpha1
kind: SecretContract
metadata: {name: orders, namespace: shop}
spec:
  secretRef: {name: orders-db}
  requiredKeys:
  - {name: password, minLength: 8}
  - {name: config, format: JSON, required: false}
`

func secretYAML(data string) string {
	return "---\napiVersion: v1\nkind: Secret\nmetadata: {name: orders-db, namespace: shop}\nstringData:\n" + data
}

// TestCheck verifies the exit codes and the output, which must not contain values.
func TestCheck(t *testing.T) {
	cases := map[string]struct {
		in   string
		code int
		want string
	}{
		"Valid": {contractYAML + secretYAML("  password: "+value), exitOK, "shop/orders: RulesSatisfied\n"},
		"Violated": {
			contractYAML + secretYAML("  config: '{"+value+"'"), exitProblem,
			"shop/orders: key \"config\", rule format: InvalidJSON\nshop/orders: key \"password\", rule required: MissingRequiredKey\n",
		},
		"NoSecret": {contractYAML, exitProblem, "shop/orders: Secret \"orders-db\": SecretNotFound\n"},
		"OtherPlace": {
			contractYAML + strings.Replace(secretYAML("  password: "+value), "namespace: shop", "namespace: other", 1), exitProblem,
			"shop/orders: Secret \"orders-db\": SecretNotFound\n",
		},
		"InvalidSpec": {
			strings.Replace(contractYAML, "minLength: 8", "pattern: '('", 1) + secretYAML("  password: "+value), exitError,
			"shop/orders: key \"password\", rule pattern: InvalidPattern\n",
		},
		"UnknownField": {strings.Replace(contractYAML, "minLength", "minimumLength", 1), exitError, ""},
		"NoContract":   {secretYAML("  password: " + value), exitError, ""},
		"NoYAML":       {"\t" + value, exitError, ""},
		"BrokenSecret": {contractYAML + "---\nkind: Secret\ndata: {password: '" + value + "'}\n", exitError, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f := filepath.Join(t.TempDir(), "in.yaml")
			if err := os.WriteFile(f, []byte(tc.in), 0o600); err != nil {
				t.Fatal(err)
			}
			code, out, errs := run(t, nil, "", "contract", "check", "-f", f, "--at=2026-11-30T00:00:00Z")
			if code != tc.code {
				t.Errorf("exit code: got %d, want %d (%s)", code, tc.code, errs)
			}
			if diff := cmp.Diff(tc.want, out); diff != "" {
				t.Errorf("output: -want, +got:\n%s", diff)
			}
			if tc.code == exitError && tc.want == "" && errs == "" {
				t.Error("there is no error message")
			}
			if strings.Contains(out+errs, value) {
				t.Error("the output contains a value of the Secret")
			}
		})
	}
}

// TestInput verifies which inputs are accepted.
func TestInput(t *testing.T) {
	good := contractYAML + secretYAML("  password: "+value)
	for name, tc := range map[string]struct {
		args []string
		in   string
		code int
	}{
		"Stdin":    {[]string{"-f", "-"}, good, exitOK},
		"NoFlag":   {nil, good, exitError},
		"NoFile":   {[]string{"-f", filepath.Join(t.TempDir(), "gone")}, "", exitError},
		"NoTime":   {[]string{"-f", "-", "--at=noon"}, good, exitError},
		"TooLarge": {[]string{"-f", "-"}, good + strings.Repeat("#", maxInput), exitError},
	} {
		t.Run(name, func(t *testing.T) {
			code, out, errs := run(t, nil, tc.in, append([]string{"contract", "check"}, tc.args...)...)
			if code != tc.code {
				t.Errorf("exit code: got %d, want %d (%s)", code, tc.code, errs)
			}
			if strings.Contains(out+errs, value) {
				t.Error("the output contains a value of the Secret")
			}
		})
	}
}
