package openbao

import (
	"net/http"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
)

// TestGoneVersions verifies that a deleted or destroyed current version is reported as DataLost,
// until an administrator allows a new one.
func TestGoneVersions(t *testing.T) {
	for how, call := range map[string][2]string{
		"deleted":   {http.MethodDelete, "kv/data/"},
		"destroyed": {http.MethodPost, "kv/destroy/"},
	} {
		t.Run(how, func(t *testing.T) {
			path, p := "gone/"+how, newProvider(t)
			s := kvSecret(t, path)
			p.apply(t, s)
			p.reconcileReady(t, s)
			admin(t, call[0], call[1]+path, `{"versions":[1]}`)
			gone := read(t, path)
			p.assertIdle(t, s, v1alpha1.ReasonDataLost, gone)
			// It is the same without the object's status.
			s = recreated(s, s.UID)
			p.apply(t, s)
			p.assertIdle(t, s, v1alpha1.ReasonDataLost, gone)

			p.adopt(t, adoption(path, string(s.UID), true))
			now := p.reconcileReady(t, s)
			if now.Version != 2 || len(now.Data) != 2 {
				t.Errorf("want version 2 with 2 keys, got version %d with %d keys", now.Version, len(now.Data))
			}
			p.assertIdle(t, s, xpv2.ReasonAvailable, now)
		})
	}
}

// TestForeignGoneVersions verifies that a KV secret of another client is a conflict, even if its
// version was deleted.
func TestForeignGoneVersions(t *testing.T) {
	for how, call := range map[string][2]string{
		"deleted":   {http.MethodDelete, "kv/data/"},
		"destroyed": {http.MethodPost, "kv/destroy/"},
	} {
		path, p := "foreign-gone/"+how, newProvider(t)
		put(t, path, `{"theirs":1}`)
		admin(t, call[0], call[1]+path, `{"versions":[1]}`)
		s := kvSecret(t, path)
		p.apply(t, s)
		p.assertIdle(t, s, v1alpha1.ReasonConflict, read(t, path))
	}
}

// TestCASRequired verifies that all writes work on an engine that requires check-and-set.
func TestCASRequired(t *testing.T) {
	path, p := "strict", newProvider(t)
	admin(t, http.MethodPost, "kv/metadata/"+path+"-other", `{"cas_required":true}`)
	s := kvSecret(t, path+"-other")
	p.apply(t, s)
	// Metadata without an owner is a conflict.
	p.assertIdle(t, s, v1alpha1.ReasonConflict, read(t, path+"-other"))

	if err := bao.MountKV(t.Context(), "kv-strict", 2); err != nil {
		t.Fatal(err)
	}
	admin(t, http.MethodPost, "kv-strict/config", `{"cas_required":true}`)
	if err := bao.Root().Sys().PutPolicyWithContext(t.Context(), "provider-terdut", policyFor(t, "kv-strict")); err != nil {
		t.Fatal(err)
	}
	mount := "kv-strict"
	s = kvSecret(t, path, func(s *v1alpha1.BaoSecret) { s.Spec.ForProvider.Mount = &mount })
	p.apply(t, s)
	p.reconcileTimes(t, s, 2)
	assertReady(t, s, xpv2.ReasonAvailable)
	trigger(s, "new")
	p.reconcileTimes(t, s, 2)
	admin(t, http.MethodDelete, mount+"/data/"+path, "")
	a := adoption(path, string(s.UID), true)
	a.Path = mount + "/" + path
	p.adopt(t, a)
	p.reconcileTimes(t, s, 2)
	assertReady(t, s, xpv2.ReasonAvailable)
	if got := s.Status.AtProvider.Version; got != 3 {
		t.Errorf("version is %d, want 3", got)
	}
}

// TestSecondWriter verifies that a write by another client during a reconcile is not lost, and
// that the provider still makes its change.
func TestSecondWriter(t *testing.T) {
	path, p := "second-writer", newProvider(t)
	s := kvSecret(t, path)
	p.apply(t, s)
	was := p.reconcileReady(t, s)
	user := "another"
	s.Spec.ForProvider.Data[0].Value = &user
	p.transport.before = func(call string) error {
		if call == "POST kv/data/"+path {
			p.transport.before = nil
			put(t, path, `{"user":"shop","password":`+was.Data["password"]+`,"theirs":1.50}`)
		}
		return nil
	}
	p.reconcileTimes(t, s, 2)
	now := read(t, path)
	if now.Version != 3 || now.Data["user"] != `"another"` || now.Data["theirs"] != "1.5" && now.Data["theirs"] != "1.50" ||
		now.Data["password"] != was.Data["password"] {
		t.Errorf("version is %d with %d keys, or a change is lost", now.Version, len(now.Data))
	}

	// If another client always writes first, the provider reports it and retries later.
	user = "third"
	p.transport.before = func(call string) error {
		if call == "POST kv/data/"+path {
			put(t, path, `{"user":"shop","password":`+was.Data["password"]+`}`)
		}
		return nil
	}
	if _, err := p.reconcile(t.Context(), s); err == nil {
		t.Error("want an error")
	}
	if got := s.GetCondition(v1alpha1.TypeKVSecretReady).Reason; got != v1alpha1.ReasonCASMismatch {
		t.Errorf("reason is %s, want CASMismatch", got)
	}
	p.transport.before = nil
	if now = p.reconcileReady(t, s); now.Data["user"] != `"third"` {
		t.Error("the change is missing")
	}
}
