package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// TestContractLeak verifies that the value of a Secret is only in the Secret, whatever its contract
// finds.
func TestContractLeak(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	// The value violates all formats and has characters that each encoding writes differently.
	value := "S3ntinel " + ns + "/{\"not\" json%zz&<é>\n"
	writeSecret(t, ns, map[string]string{"a": value, "b": value, "c": value, "d": value, "e": value, "f": value}, map[string]string{
		"terdut.ryuvia.com/rotated-at": "not a time",
	})
	u := contract(t, ns, `  requiredKeys:
  - {name: a, format: JSON}
  - {name: b, format: URI}
  - {name: c, format: PEM, plainText: true}
  - {name: d, pattern: '\Anever\z', minLength: 1000, maxLength: 2000}
  - {name: e, format: TLS}
  - {name: f, maxLength: 1}
  - {name: missing}
  rotation: {maxAge: 1h}
`)
	says(t, u, "KeysValid", "False MissingRequiredKey")
	says(t, u, "RotationPolicySatisfied", "False RotationTimestampInvalid")
	readable, _ := places(t)
	stored := etcdKeys(t)

	// Verify first that the search works.
	for place, has := range map[string]string{
		"metrics of " + product.Provider:         fmt.Sprintf(`secret_contract_violations{contract="orders",namespace=%q}`, ns),
		"metrics of " + product.FunctionContract: "grpc_server_handled_total",
		"log " + product.Provider + ".log":       ns,
	} {
		if !strings.Contains(string(readable[place]), has) {
			t.Errorf("%s does not contain %s: the search does not work", place, has)
		}
	}
	holder := "/registry/secrets/" + ns + "/orders-db"
	// Digests can be of the value with or without the newline.
	for what, mark := range map[string]sentinel{"the value": newSentinel(value), "the value without its line's end": newSentinel(strings.TrimSpace(value))} {
		for place, text := range readable {
			if forms := mark.in(text); len(forms) > 0 {
				t.Errorf("%s is in %s as %v", what, place, forms)
			}
		}
		if !slices.Contains(mark.in(stored[holder]), "raw") {
			t.Errorf("%s is not in %s: the search does not work", what, holder)
		}
		// etcd has everything that is stored, also managed fields.
		for key, text := range stored {
			if forms := mark.in(append([]byte(key+"\n"), text...)); key != holder && len(forms) > 0 {
				t.Errorf("%s is in etcd, key %s, as %v", what, key, forms)
			}
		}
	}
}
