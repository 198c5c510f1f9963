package openbao

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// setCustom replaces the custom metadata of a KV secret.
func setCustom(t *testing.T, path string, tags map[string]string) {
	t.Helper()
	b, err := json.Marshal(map[string]any{"custom_metadata": tags})
	if err != nil {
		t.Fatal(err)
	}
	admin(t, http.MethodPost, "kv/metadata/"+path, string(b))
}

// without returns a copy of custom metadata without a key.
func without(custom map[string]string, key string) map[string]string {
	custom = maps.Clone(custom)
	delete(custom, key)
	return custom
}

// TestUnmanagedSecret verifies that a KV secret of another client is not changed until an
// administrator allows its adoption. Then its password, its other keys and its custom metadata
// stay.
func TestUnmanagedSecret(t *testing.T) {
	for name, tags := range map[string]map[string]string{"plain": nil, "tagged": {"team": "x"}} {
		t.Run(name, func(t *testing.T) {
			path, p := "hand-made/"+name, newProvider(t)
			put(t, path, `{"user":"shop","password":"in use","theirs":1.5}`)
			if tags != nil {
				setCustom(t, path, tags)
			}
			was := read(t, path)
			// The trigger must not change the password of an adopted KV secret.
			s := kvSecret(t, path, func(s *v1alpha1.BaoSecret) { trigger(s, "now") })
			p.apply(t, s)
			p.assertIdle(t, s, v1alpha1.ReasonConflict, was)
			for _, other := range []v1alpha1.Adoption{
				adoption(path+"-other", commonv1alpha1.AdoptionFromUnregistered, false),
				adoption(path, "another-uid", false),
				{Path: "kv/" + path, AdoptionTarget: commonv1alpha1.AdoptionTarget{From: commonv1alpha1.AdoptionFromUnregistered, To: "shop/other"}},
			} {
				p.adopt(t, other)
				p.assertIdle(t, s, v1alpha1.ReasonConflict, was)
			}

			p.adopt(t, adoption(path, commonv1alpha1.AdoptionFromUnregistered, false))
			now := p.reconcileReady(t, s)
			if now.Version != was.Version || now.Data["password"] != `"in use"` || now.Data["theirs"] != was.Data["theirs"] {
				t.Errorf("version is %d (was %d), or the values have changed", now.Version, was.Version)
			}
			for k, v := range tags {
				if now.Custom[k] != v {
					t.Errorf("custom metadata %s is %q", k, now.Custom[k])
				}
			}
			// The adoption is not needed any more.
			p.adopt(t)
			p.assertIdle(t, s, xpv2.ReasonAvailable, now)
			trigger(s, "again")
			if now = p.reconcileReady(t, s); now.Version != was.Version+1 || now.Data["password"] == `"in use"` || now.Data["theirs"] != was.Data["theirs"] {
				t.Errorf("after a new trigger, version is %d, or the wrong values have changed", now.Version)
			}
		})
	}
}

// TestUnmanagedMetadata verifies that custom metadata of other clients stays, and that a KV secret
// without space for the provider's metadata is not adopted.
func TestUnmanagedMetadata(t *testing.T) {
	path, p := "others-tags", newProvider(t)
	s := kvSecret(t, path)
	p.apply(t, s)
	tags := p.reconcileReady(t, s).Custom
	tags["team"] = "x"
	setCustom(t, path, tags)
	trigger(s, "new")
	if now := p.reconcileReady(t, s); now.Custom["team"] != "x" || now.Version != 2 {
		t.Errorf("after a rotation to version %d, tag team is %q", now.Version, now.Custom["team"])
	}

	full := map[string]string{}
	for i := range 64 {
		full[fmt.Sprint("theirs-", i)] = strings.Repeat("x", 512)
	}
	path += "-full"
	put(t, path, `{"password":"in use"}`)
	setCustom(t, path, full)
	was := read(t, path)
	s = kvSecret(t, path)
	p.apply(t, s)
	p.adopt(t, adoption(path, commonv1alpha1.AdoptionFromUnregistered, false))
	_, err := p.reconcile(t.Context(), s)
	if err == nil || !strings.Contains(err.Error(), "64") {
		t.Errorf("want an error with the limit, got: %v", err)
	}
	assertUnchanged(t, path, was)
}

// TestTwoControlPlanes verifies that a KV secret of another control plane is a conflict.
func TestTwoControlPlanes(t *testing.T) {
	path, here := "two-planes", newProvider(t)
	s := kvSecret(t, path)
	here.apply(t, s)
	was := here.reconcileReady(t, s)
	setCustom(t, path, func() map[string]string {
		tags := without(was.Custom, "")
		tags["terdut-control-plane"] = "there"
		return tags
	}())
	was = read(t, path)
	here.assertIdle(t, s, v1alpha1.ReasonConflict, was)
	if gone, err := here.reconcile(t.Context(), deleted(s, commonv1alpha1.DeletionDelete)); !gone || err != nil {
		t.Errorf("the object must be deleted: %v", err)
	}
	assertUnchanged(t, path, was)
}

// TestDelete verifies that Delete removes a KV secret with all versions, and that Retain keeps all
// of them.
func TestDelete(t *testing.T) {
	for _, policy := range []commonv1alpha1.DeletionPolicy{commonv1alpha1.DeletionRetain, "", commonv1alpha1.DeletionDelete} {
		t.Run("policy "+string(policy), func(t *testing.T) {
			path, p := "delete/policy-"+string(policy)+"-", newProvider(t)
			s := kvSecret(t, path)
			p.apply(t, s)
			p.reconcileReady(t, s)
			for _, to := range []string{"one", "two"} {
				trigger(s, to)
				p.reconcileReady(t, s)
			}
			was := read(t, path)
			first := string(admin(t, http.MethodGet, "kv/data/"+path+"?version=1", "")["data"])
			p.transport.takeCalls()

			d, gone := deleted(s, policy), false
			for range 3 {
				var err error
				if gone, err = p.reconcile(t.Context(), d); err != nil {
					t.Fatal(err)
				}
			}
			if !gone {
				t.Error("the object must be deleted")
			}
			now := read(t, path)
			version1 := string(admin(t, http.MethodGet, "kv/data/"+path+"?version=1", "")["data"])
			if policy == commonv1alpha1.DeletionDelete {
				if now != nil || version1 != "" {
					t.Error("the KV secret still exists")
				}
				return
			}
			for _, w := range p.transport.takeWrites() {
				if strings.HasPrefix(w, http.MethodDelete) || strings.Contains(w, "/data/") || strings.Contains(w, "/destroy/") {
					t.Errorf("the provider changed a retained KV secret: %s", w)
				}
			}
			if now == nil || now.Version != 3 || was.Version != 3 || now.Data["password"] != was.Data["password"] || version1 == "" || version1 != first {
				t.Error("the KV secret has changed")
			}
			if now.Custom["terdut-retained"] != "true" {
				t.Error("custom metadata terdut-retained is missing")
			}
		})
	}
}

// TestDeleteKeepsUnmanagedSecret verifies that a KV secret is not deleted if its custom metadata
// does not have the object any more, even if it changed during the deletion.
func TestDeleteKeepsUnmanagedSecret(t *testing.T) {
	for _, key := range []string{"terdut-managed-by", "terdut-holder", "terdut-control-plane"} {
		for _, late := range []bool{false, true} {
			path, p := fmt.Sprintf("not-ours/%s/%t", key, late), newProvider(t)
			s := kvSecret(t, path)
			p.apply(t, s)
			tags := without(p.reconcileReady(t, s).Custom, key)
			if !late {
				setCustom(t, path, tags)
			} else {
				n := 0
				p.transport.before = func(call string) error {
					// Delete reads the metadata again.
					if call == "GET kv/metadata/"+path {
						if n++; n == 2 {
							setCustom(t, path, tags)
						}
					}
					return nil
				}
			}
			p.transport.takeCalls()
			d, gone := deleted(s, commonv1alpha1.DeletionDelete), false
			for range 2 {
				var err error
				if gone, err = p.reconcile(t.Context(), d); err != nil {
					t.Fatal(err)
				}
			}
			if w := p.transport.takeWrites(); !gone || len(w) > 0 || read(t, path) == nil {
				t.Errorf("without %s, late %t: deleted: %t, writes: %v", key, late, gone, w)
			}
		}
	}
}

// TestAlreadyGone verifies that an object can be deleted if its KV secret does not exist.
func TestAlreadyGone(t *testing.T) {
	path, p := "already-gone", newProvider(t)
	s := kvSecret(t, path)
	p.apply(t, s)
	p.reconcileReady(t, s)
	admin(t, http.MethodDelete, "kv/metadata/"+path, "")
	if gone, err := p.reconcile(t.Context(), deleted(s, commonv1alpha1.DeletionDelete)); !gone || err != nil {
		t.Errorf("the object must be deleted: %v", err)
	}
}
