package retained

import "testing"

// TestSystemIsNotAFile verifies that PGSSLROOTCERT=system selects the certificates of the operating
// system, also if the provider config has a CA.
func TestSystemIsNotAFile(t *testing.T) {
	t.Setenv("PGSSLROOTCERT", "system")
	if ca, err := caBundle(t.Context(), nil, "PGSSLROOTCERT", new("the CA of the config"), nil); ca != nil || err != nil {
		t.Errorf("got %q and %v, want neither", ca, err)
	}
}
