package baosecret

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

const (
	readMetadata  = "GET kv/metadata/orders"
	writeMetadata = "POST kv/metadata/orders"
	writeData     = "POST kv/data/orders"
)

// beforeCall calls f before the n-th call.
func beforeCall(n int, call string, f func()) func(method, path string) {
	return func(method, path string) {
		if method+" "+path == call {
			if n--; n == 0 {
				f()
			}
		}
	}
}

// TestApply verifies the order of the writes, and that the changes of other clients are not lost.
func TestApply(t *testing.T) {
	complete := raw("user", `"shop"`, "pass", `"secret"`, "other", `1.10`)
	changed := raw("user", `"changed"`, "pass", `"secret"`, "other", `1.10`)
	three := int32(3)
	generated := tags(map[string]string{tagGenerated: keyHash("pass")})
	withTeam := tags(map[string]string{"team": "payments", tagGenerated: keyHash("pass")})
	newData := map[string]string{"user": `"shop"`, "pass": "generated"}
	type want struct {
		writes []string
		reason xpv2.ConditionReason
		custom map[string]string
		data   map[string]string
		max    int
	}
	for name, tc := range map[string]struct {
		mg     *v1alpha1.BaoSecret
		server func(*kv)
		want   want
	}{
		"no KV secret": {
			mg:     newBaoSecret(func(s *v1alpha1.BaoSecret) { s.Spec.ForProvider.MaxVersions = &three }),
			server: func(*kv) {},
			want:   want{writes: []string{writeMetadata, writeData, writeMetadata}, custom: generated, max: 3, data: newData},
		},
		"a marked KV secret": {
			server: func(k *kv) { k.put("orders", tags(nil)) },
			want:   want{writes: []string{writeData, writeMetadata}, custom: generated, data: newData},
		},
		"a changed value": {
			server: func(k *kv) { k.put("orders", withTeam, changed) },
			want:   want{writes: []string{writeData}, custom: withTeam, data: shown(complete)},
		},
		"a KV secret of the previous BaoSecret": {
			server: func(k *kv) {
				k.put("orders", tags(map[string]string{tagHolder: "earlier", tagRetained: "true"}), complete)
			},
			want: want{writes: []string{writeMetadata}, custom: generated, data: shown(complete)},
		},
		"a KV secret without an owner": {
			server: func(k *kv) { k.put("orders", map[string]string{"team": "payments"}, complete) },
			want:   want{reason: v1alpha1.ReasonConflict, custom: map[string]string{"team": "payments"}, data: shown(complete)},
		},
		"a lost KV secret": {
			mg:     newBaoSecret(withVersion(2)),
			server: func(*kv) {},
			want:   want{reason: v1alpha1.ReasonDataLost},
		},
		"a deleted version": {
			mg:     newBaoSecret(withVersion(1)),
			server: func(k *kv) { k.put("orders", tags(nil), nil) },
			want:   want{reason: v1alpha1.ReasonDataLost, custom: tags(nil)},
		},
		"another control plane marks the KV secret": {
			server: func(k *kv) {
				k.before = beforeCall(2, readMetadata, func() { k.kvSecrets["orders"].custom = tags(map[string]string{tagControlPlane: "there"}) })
			},
			want: want{writes: []string{writeMetadata}, reason: v1alpha1.ReasonConflict, custom: tags(map[string]string{tagControlPlane: "there"})},
		},
		"another client creates the version": {
			server: func(k *kv) {
				k.before = beforeCall(2, readMetadata, func() { k.kvSecrets["orders"].versions = append(k.kvSecrets["orders"].versions, complete) })
			},
			want: want{writes: []string{writeMetadata, writeMetadata}, custom: generated, data: shown(complete)},
		},
		"another client adds metadata before the data": {
			server: func(k *kv) {
				r := k.put("orders", tags(map[string]string{tagHolder: "earlier"}), complete)
				k.before = beforeCall(1, writeMetadata, func() { r.annotate(tags(map[string]string{tagHolder: "earlier", "team": "payments"})) })
			},
			want: want{writes: []string{writeMetadata, writeMetadata}, custom: withTeam, data: shown(complete)},
		},
		"another client adds metadata after the data": {
			server: func(k *kv) {
				r := k.put("orders", tags(nil))
				k.before = beforeCall(1, writeMetadata, func() { r.annotate(tags(map[string]string{"team": "payments"})) })
			},
			want: want{writes: []string{writeData, writeMetadata, writeMetadata}, custom: withTeam, data: newData},
		},
		"another client writes data": {
			server: func(k *kv) {
				r := k.put("orders", tags(nil), changed)
				k.before = beforeCall(1, writeData, func() { r.versions = append(r.versions, raw("user", `"other"`, "pass", `"secret"`, "new", `2.50`)) })
			},
			want: want{
				writes: []string{writeData, writeData, writeMetadata}, custom: generated,
				data: map[string]string{"user": `"shop"`, "pass": `"secret"`, "new": `2.50`},
			},
		},
		"another client always writes data": {
			server: func(k *kv) {
				r := k.put("orders", tags(nil), changed)
				k.before = func(method, path string) {
					if method+" "+path == writeData {
						r.versions = append(r.versions, changed)
					}
				}
			},
			want: want{writes: []string{writeData, writeData, writeData}, reason: v1alpha1.ReasonCASMismatch, custom: tags(nil), data: shown(changed)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			k, c := newKV(t)
			tc.server(k)
			mg := tc.mg
			if mg == nil {
				mg = newBaoSecret()
			}
			_, err := newExternal(t, c).Create(t.Context(), mg)
			got := want{writes: k.writes, reason: connect.ReasonOf(err, "")}
			if r := k.kvSecrets["orders"]; r != nil {
				got.custom, got.max = r.custom, r.max
				if n := len(r.versions); n > 0 && r.versions[n-1] != nil {
					got.data = shown(r.versions[n-1])
				}
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("Create(...): error %v, -want, +got:\n%s", err, diff)
			}
			if err == nil && mg.Status.AtProvider.Version != int64(len(k.kvSecrets["orders"].versions)) {
				t.Errorf("the status has version %d", mg.Status.AtProvider.Version)
			}
		})
	}
}

// TestRotation verifies that a new trigger creates one version with new generated values, also
// after an interruption.
func TestRotation(t *testing.T) {
	for name, tc := range map[string]struct {
		custom map[string]string
		// fails is the first call that fails.
		fails string
	}{
		"a new trigger":              {tags(map[string]string{tagRotated: tagValue("2026-10", 1)}), ""},
		"an interrupted rotation":    {tags(map[string]string{tagRotating: tagValue("2026-11", 2)}), ""},
		"a failed write of the data": {tags(nil), writeData},
	} {
		t.Run(name, func(t *testing.T) {
			k, c := newKV(t)
			k.put("orders", tc.custom, raw("user", `"shop"`, "pass", `"secret"`))
			e := newExternal(t, c)
			mg := newBaoSecret(func(s *v1alpha1.BaoSecret) { s.Spec.ForProvider.Rotation = &v1alpha1.Rotation{Trigger: "2026-11"} })
			reconcile := func() error {
				o, err := e.Observe(t.Context(), mg)
				if err != nil || o.ResourceUpToDate {
					return err
				}
				if mg.Status.AtProvider.RotationTrigger == "2026-11" {
					t.Error("the status has the trigger before the rotation")
				}
				_, err = e.Update(t.Context(), mg)
				return err
			}
			if tc.fails != "" {
				k.before = beforeCall(1, tc.fails, func() { k.down = true })
				if err := reconcile(); connect.ReasonOf(err, "") != v1alpha1.ReasonSealed {
					t.Fatalf("want reason %s, got %v", v1alpha1.ReasonSealed, err)
				}
				k.down, k.before = false, nil
			}
			for range 3 {
				if err := reconcile(); err != nil {
					t.Fatal(err)
				}
			}
			r := k.kvSecrets["orders"]
			if len(r.versions) != 2 || r.custom[tagRotated] != tagValue("2026-11", 2) || r.custom[tagRotating] != "" {
				t.Fatalf("want 2 versions, got %d with the metadata %q", len(r.versions), r.custom)
			}
			if diff := cmp.Diff(map[string]string{"user": `"shop"`, "pass": "generated"}, shown(r.versions[1])); diff != "" {
				t.Errorf("values: -want, +got:\n%s", diff)
			}
			if s := mg.Status.AtProvider; s.RotationTrigger != "2026-11" || s.RotatedTime == nil || s.Version != 2 {
				t.Errorf("unexpected status: %v", s)
			}
			if got := mg.GetCondition(xpv2.TypeReady).Reason; got != xpv2.ReasonAvailable {
				t.Errorf("Ready has reason %s", got)
			}
		})
	}
}

// TestLock verifies that a KV secret is written by one reconcile at a time, that the same path on
// another server has another lock, and that locks are removed afterwards.
func TestLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := &kv{kvSecrets: map[string]*fakeKVSecret{}}
		c, err := openbao.New(openbao.Config{
			Address: "http://bao", Auth: openbao.Auth{Token: "token"}, WrapTransport: func(http.RoundTripper) http.RoundTripper { return inProcess{k} },
		})
		if err != nil {
			t.Fatal(err)
		}
		e, other := newExternal(t, c), newExternal(t, c)
		unlock := e.lock()
		other.connector, other.cfg.Server.Address = e.connector, "https://bao.other.example"
		other.lock()()

		done := make(chan error, 2)
		for range cap(done) {
			go func() {
				_, err := e.Create(t.Context(), newBaoSecret())
				done <- err
			}()
		}
		synctest.Wait()
		if len(done) > 0 || len(k.snapshot()) > 0 {
			t.Error("Create did not wait for the lock")
		}
		unlock()
		for range cap(done) {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
		if r := k.kvSecrets["orders"]; r == nil || len(r.versions) != 1 {
			t.Error("want a KV secret with one version")
		}
		for key := range e.locks.Range {
			t.Errorf("lock %v was not removed", key)
		}
	})
}

// inProcess is a transport that calls a handler without a network.
type inProcess struct{ http.Handler }

func (p inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body == nil {
		r.Body = http.NoBody // A handler always gets a body.
	}
	w := httptest.NewRecorder()
	p.ServeHTTP(w, r)
	resp := w.Result()
	resp.Request = r
	return resp, nil
}

// TestErrorsHaveNoValues verifies that the error and the conditions of a failed write do not
// contain values.
func TestErrorsHaveNoValues(t *testing.T) {
	k, c := newKV(t)
	k.put("orders", tags(nil), raw("user", `"changed"`, "pass", `"`+sentinel+`"`))
	mg := newBaoSecret(func(s *v1alpha1.BaoSecret) {
		s.Spec.ForProvider.Data = append(s.Spec.ForProvider.Data, rendered("uri", "{{ .pass }}"))
	})
	k.before = beforeCall(1, writeData, func() { k.down = true })
	_, err := newExternal(t, c).Update(t.Context(), mg)
	if err == nil || strings.Contains(err.Error(), sentinel) {
		t.Error("want an error without a value")
	}
	for _, cond := range mg.Status.Conditions {
		if strings.Contains(cond.Message, sentinel) {
			t.Errorf("condition %s contains a value", cond.Type)
		}
	}
}

// TestFailedCreateReason verifies that the reason of a failed create remains until a create
// succeeds.
func TestFailedCreateReason(t *testing.T) {
	k, c := newKV(t)
	e, mg := newExternal(t, c), newBaoSecret()
	k.before = func(method, _ string) { k.down = method != http.MethodGet }
	want := xpv2.ReasonCreating
	for range 3 {
		if o, err := e.Observe(t.Context(), mg); err != nil || o.ResourceExists {
			t.Fatalf("Observe(...): %v, %v", o, err)
		}
		if got := mg.GetCondition(v1alpha1.TypeKVSecretReady).Reason; got != want {
			t.Errorf("KVSecretReady has reason %s, want %s", got, want)
		}
		if _, err := e.Create(t.Context(), mg); err == nil {
			t.Fatal("want an error")
		}
		want = v1alpha1.ReasonSealed
	}
	k.before, k.down = nil, false
	if _, err := e.Create(t.Context(), mg); err != nil {
		t.Fatal(err)
	}
	if _, err := e.Observe(t.Context(), mg); err != nil || mg.GetCondition(v1alpha1.TypeKVSecretReady).Reason != v1alpha1.ReasonStored {
		t.Errorf("KVSecretReady has reason %s, error %v", mg.GetCondition(v1alpha1.TypeKVSecretReady).Reason, err)
	}
}
