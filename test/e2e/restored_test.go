package e2e

import (
	"context"
	"crypto/rand"
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// TestKVSecretRestored changes the values of a KV secret without a new version, as restoring a snapshot
// does. The role and the Secret must follow soon.
func TestKVSecretRestored(t *testing.T) {
	t.Parallel()
	u, _ := resting(t)
	path, c := kvPath(u), superuser(t, "postgres")
	before := externalResourcesOf(t, c, u)
	kv := p.Plane.OpenBao.Root().Logical()
	baoSecret, err := kv.ReadWithContext(t.Context(), openbao.Mount+"/data/"+path)
	if err != nil || baoSecret == nil {
		t.Fatalf("cannot read KV secret %q", path)
	}
	tags, _ := kvMetadata(t, path)["custom_metadata"].(map[string]any)
	data, _ := baoSecret.Data["data"].(map[string]any)
	old, _ := data["password"].(string)
	other, another := map[string]any{}, rand.Text()
	for key, value := range data {
		if text, ok := value.(string); ok && old != "" {
			value = strings.ReplaceAll(text, old, another)
		}
		other[key] = value
	}

	if _, err := kv.DeleteWithContext(t.Context(), openbao.Mount+"/metadata/"+path); err != nil {
		t.Fatalf("cannot delete KV secret %q", path)
	}
	kvWrite(t, "metadata", path, map[string]any{"custom_metadata": tags})
	kvWrite(t, "data", path, map[string]any{"data": other})
	eventually(t, "the Secret to have the values of the KV secret, and to work", func(ctx context.Context) error {
		return provenWith(ctx, u)
	})
	u = rotated(t, u, u.GetGeneration())
	now := externalResourcesOf(t, c, u)
	if now.KVVersion != before.KVVersion || now.RoleOID != before.RoleOID || now.DatabaseOID != before.DatabaseOID || now.RoleRow == before.RoleRow {
		t.Errorf("want only the role to change: %v, then %v", before, now)
	}
}
