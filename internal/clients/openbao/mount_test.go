package openbao_test

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"

	server "github.com/ryuvia/provider-terdut/cluster/local/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// kvCalls calls each function for KV secrets, and returns the errors.
func kvCalls(ctx context.Context, c *openbao.Client, mount, path string) map[string]error {
	errs := map[string]error{}
	_, errs["ReadMetadata"] = c.ReadMetadata(ctx, mount, path)
	_, errs["ReadData"] = c.ReadData(ctx, mount, path, 0)
	errs["WriteMetadata"] = c.WriteMetadata(ctx, mount, path, openbao.MetadataWrite{CustomMetadata: map[string]string{"a": "b"}})
	_, errs["WriteData"] = c.WriteData(ctx, mount, path, text("v"), 0)
	errs["DeleteMetadata"] = c.DeleteMetadata(ctx, mount, path)
	return errs
}

// TestWrongMount verifies that a wrong mount is not reported as a missing KV secret, and that
// nothing is written to it.
func TestWrongMount(t *testing.T) {
	ctx := t.Context()
	if err := bao.MountKV(ctx, "version1", 1); err != nil {
		t.Fatal(err)
	}
	limited := tokenWith(t, `path "kv/*" { capabilities = ["create", "read", "update", "delete"] }`)
	put(t, server.Mount, "data/spelled", "v")

	for name, tc := range map[string]struct {
		token, mount, path string
		want               openbao.Reason
	}{
		"no mount":                        {bao.RootToken, "nowhere", "x", openbao.ReasonMountNotFound},
		"no mount and no permission":      {limited, "nowhere", "x", openbao.ReasonPermissionDenied},
		"version 1":                       {bao.RootToken, "version1", "x", openbao.ReasonMountNotFound},
		"a part of the path in the mount": {bao.RootToken, "kv/data", "spelled", openbao.ReasonMountNotFound},
		"a folder in the mount":           {bao.RootToken, "kv/team", "x", openbao.ReasonMountNotFound},
		"a mount that every server has":   {bao.RootToken, "cubbyhole", "x", openbao.ReasonRejected},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := newClient(t, openbao.Auth{Token: tc.token})
			wantReason(t, kvCalls(ctx, c, tc.mount, tc.path), tc.want, name)
		})
	}

	if s, err := bao.Root().Logical().ListWithContext(ctx, "version1"); err != nil || s != nil {
		t.Errorf("the engine of version 1 has KV secrets: %v", err)
	}
	d, err := rootClient(t).ReadData(ctx, server.Mount, "data/spelled", 0)
	if err != nil || d.Version != 1 {
		t.Errorf("the KV secret at the other path was changed: %v", err)
	}
}

// TestPaths verifies that each valid path is another KV secret with the same path on the server,
// and that invalid paths are not sent.
func TestPaths(t *testing.T) {
	ctx := t.Context()
	c, n := newClient(t, openbao.Auth{Token: bao.RootToken})
	if err := bao.MountKV(ctx, "a/b", 2); err != nil {
		t.Fatal(err)
	}

	valid := []string{"data/x", "datax", "metadata/x", "x y", "x%2fy", "x%252fy", "x#y", "x?y", "x&y=z", "x+y", "x;y", "x:y", "x@y", "x*", "é/日本", "~",
		"a..b", "...", "x/y/z"}
	for _, p := range valid {
		if _, err := c.WriteData(ctx, "a/b", p, text(p), 0); err != nil {
			t.Errorf("WriteData(%q): %v", p, err)
		}
	}
	want := map[string]bool{}
	for _, p := range valid {
		want[p] = true
		d, err := c.ReadData(ctx, "a/b", p, 0)
		if err != nil {
			t.Errorf("ReadData(%q): %v", p, err)
			continue
		}
		if v, _ := d.Text("k"); v != p {
			t.Errorf("ReadData(%q): returned another KV secret", p)
		}
	}
	got := map[string]bool{}
	for _, dir := range []string{"", "data/", "metadata/", "é/", "x/", "x/y/"} {
		for _, k := range admin(t, "LIST", "a/b/metadata/"+dir, nil).Data["keys"].([]any) {
			if s := k.(string); s[len(s)-1] != '/' {
				got[dir+s] = true
			}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("paths on the server: -want, +got:\n%s", diff)
	}

	sent := n.of("read data") + n.of("write data")
	for _, p := range []string{"", "/x", "x/", "x//y", ".", "..", "../x", "x/../y", "x/./y", "x\ny", "x\x00y", "x\x7fy", "x\u200by", "x\xffy", "/"} {
		wantReason(t, kvCalls(ctx, c, "a/b", p), openbao.ReasonRejected, "path "+p)
		wantReason(t, kvCalls(ctx, c, p, "x"), openbao.ReasonRejected, "mount "+p)
	}
	for _, mount := range []string{"sys", "auth/token", "identity", "cubbyhole"} {
		wantReason(t, kvCalls(ctx, c, mount, "x"), openbao.ReasonRejected, "mount "+mount)
	}
	if n.of("read data")+n.of("write data") != sent {
		t.Error("an invalid path was sent")
	}
}

// TestPermissionDenied verifies that the error has the capability and the path for the policy.
func TestPermissionDenied(t *testing.T) {
	put(t, server.Mount, "denied/x", "v")
	c, _ := newClient(t, openbao.Auth{Token: tokenWith(t, `path "kv/data/other" { capabilities = ["read"] }`)})
	errs := kvCalls(t.Context(), c, server.Mount, "denied/x")
	wantReason(t, errs, openbao.ReasonPermissionDenied, "no permission")
	wantMessages(t, errs, map[string]string{
		"ReadMetadata":   `cannot read metadata of "kv/denied/x": permission denied: needs read on "kv/metadata/denied/x"`,
		"ReadData":       `cannot read data of "kv/denied/x": permission denied: needs read on "kv/data/denied/x"`,
		"WriteMetadata":  `cannot write metadata of "kv/denied/x": permission denied: needs create and update on "kv/metadata/denied/x"`,
		"WriteData":      `cannot write data of "kv/denied/x": permission denied: needs create and update on "kv/data/denied/x"`,
		"DeleteMetadata": `cannot delete metadata of "kv/denied/x": permission denied: needs delete on "kv/metadata/denied/x"`,
	})
}

// TestSealed verifies that a sealed server is not reported as a missing KV secret, with and without
// a token from an earlier call.
func TestSealed(t *testing.T) {
	ctx := t.Context()
	used := rootClient(t)
	if _, err := used.ReadMetadata(ctx, server.Mount, "x"); !openbao.IsNotFound(err) {
		t.Fatal(err)
	}
	seal(t)
	login, _ := newClient(t, appRoleLogin("approle", "r", "s"))
	for name, c := range map[string]*openbao.Client{"used client": used, "new client": rootClient(t), "login": login} {
		wantReason(t, kvCalls(ctx, c, server.Mount, "x"), openbao.ReasonSealed, name)
		h, err := c.Health(ctx)
		if err != nil || !h.Sealed || !h.Initialized {
			t.Errorf("%s: Health(...): want a sealed server, got %+v, %v", name, h, err)
		}
	}
}
