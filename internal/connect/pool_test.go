package connect

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// TestPool verifies that a replaced client is closed once, after drainTime, and that a failed
// attempt to create one keeps the old one.
func TestPool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		closed := map[string]int{}
		p := &pool[string]{close: func(c *string) {
			mu.Lock()
			defer mu.Unlock()
			closed[*c]++
		}}
		steps := []struct {
			reason     string
			uid        types.UID
			generation int64
			secret     string
			fail       error
			want       string
		}{
			{"The first client is created.", "a", 1, "x", nil, "a1x"},
			{"Another config has its own client.", "b", 1, "x", nil, "b1x"},
			{"The same version shares a client.", "a", 1, "x", errBoom, "a1x"},
			{"A client that cannot be created is an error.", "a", 2, "x", errBoom, ""},
			{"The previous client is still there.", "a", 1, "x", errBoom, "a1x"},
			{"A changed config replaces it.", "a", 2, "x", nil, "a2x"},
			{"A caller with the previous config gets the current client.", "a", 1, "x", nil, "a2x"},
			{"A changed Secret replaces it.", "a", 2, "y", nil, "a2y"},
		}
		for _, s := range steps {
			config := &metav1.ObjectMeta{UID: s.uid, Generation: s.generation}
			version := fmt.Sprint(s.generation, s.secret)
			c, err := p.get(config, func() (string, error) { return version, nil }, func() (*string, error) {
				return ptr.To(fmt.Sprintf("%s%d%s", s.uid, s.generation, s.secret)), s.fail
			})
			if got := ptr.Deref(c, ""); (err == nil) != (s.want != "") || got != s.want {
				t.Errorf("%s want %q, got %q and error %v", s.reason, s.want, got, err)
			}
		}
		synctest.Wait()
		if len(closed) > 0 {
			t.Errorf("closed before drainTime: %v", closed)
		}
		p.forget("a")
		p.forget("a")
		p.forget("never seen")
		time.Sleep(drainTime)
		synctest.Wait()
		if diff := cmp.Diff(map[string]int{"a1x": 1, "a2x": 1, "a2y": 1}, closed); diff != "" {
			t.Errorf("closed: -want, +got:\n%s", diff)
		}
	})
}

// TestPoolSlowAPIServer verifies that a config whose Secret is read slowly blocks no other config,
// and that a Secret which changes meanwhile is noticed.
func TestPoolSlowAPIServer(t *testing.T) {
	p := &pool[string]{}
	var secret atomic.Value
	secret.Store("old")
	read := func() (string, error) { return secret.Load().(string), nil }
	create := func() (*string, error) { return ptr.To(secret.Load().(string)), nil }
	reading, answer, next := make(chan struct{}), make(chan struct{}), make(chan string)
	config := &metav1.ObjectMeta{UID: "slow", Generation: 1}
	go func() {
		_, _ = p.get(config, read, func() (*string, error) { close(reading); <-answer; return ptr.To("old"), nil })
	}()
	<-reading
	go func() {
		c, _ := p.get(config, read, create)
		next <- *c
	}()
	if c, err := p.get(&metav1.ObjectMeta{UID: "other"}, read, create); err != nil || *c != "old" {
		t.Errorf("another config: got %q and error %v", ptr.Deref(c, ""), err)
	}
	secret.Store("new")
	close(answer)
	if got := <-next; got != "new" {
		t.Errorf("want a client with the new Secret, got %q", got)
	}
}

// TestWaiting verifies that a waiting object reports its reason, and can be deleted immediately.
func TestWaiting(t *testing.T) {
	ctx := t.Context()
	w := Waiting[*v1alpha1.PGDatabase]("ServerNotReady", "the server sleeps")
	deleted := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))

	db := database(KindProviderConfig, "default")
	db.Generation = 3
	db.SetConditions(xpv2.Available())
	o, err := w.Observe(ctx, db)
	if diff := cmp.Diff(managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, o); err != nil || diff != "" {
		t.Errorf("Observe(...): error %v, -want, +got:\n%s", err, diff)
	}
	want := xpv2.Condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: "ServerNotReady", Message: "the server sleeps", ObservedGeneration: 3}
	got := db.GetCondition(xpv2.TypeReady)
	// The condition must have the generation of the object.
	if diff := cmp.Diff(want, got); diff != "" || got.ObservedGeneration != 3 {
		t.Errorf("Ready: -want, +got:\n%s", diff)
	}

	db.DeletionTimestamp = &deleted
	before := db.DeepCopy()
	o, err = w.Observe(ctx, db)
	if err != nil || o.ResourceExists {
		t.Errorf("deleted: want no external resource, got %v and %v", o, err)
	}
	if diff := cmp.Diff(before, db); diff != "" {
		t.Errorf("deleted: conditions: -want, +got:\n%s", diff)
	}

	if err := w.Disconnect(ctx); err != nil {
		t.Errorf("Disconnect(...): %v", err)
	}
}
