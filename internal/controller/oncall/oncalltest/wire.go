package oncalltest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/record"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// errKilled is the error of every write after the provider was killed. It is Forbidden, because
// the provider would retry other errors for 30 seconds to store a key.
var errKilled error = kerrors.NewForbidden(schema.GroupResource{}, "", errors.New("the provider was killed"))

// Late is a header that tests add to a response to simulate a timeout without waiting. The Wire
// discards such a response, and returns context.DeadlineExceeded.
const Late = "Late"

// A Wire forwards the requests of the provider to the on-call server and the API server. It counts
// writes, and can kill the provider after one of them.
type Wire struct {
	base http.RoundTripper

	writes atomic.Int64
	// killAt is the number of the write that kills the provider, or 0. All later writes fail.
	killAt int

	mu   sync.Mutex
	sent []string
}

// KillAfter kills the provider after the nth write from now on. The provider does not get the
// result of that write.
func (w *Wire) KillAfter(n int) {
	w.Forget()
	w.killAt = n
}

// Dead reports whether the provider was killed.
func (w *Wire) Dead() bool { return w.killAt > 0 && w.Count() >= w.killAt }

// Sent returns the writes to the on-call server, such as "POST teams", and clears that list.
func (w *Wire) Sent() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.sent
	w.sent = nil
	return s
}

// Forget all writes so far.
func (w *Wire) Forget() {
	w.Sent()
	w.writes.Store(0)
}

// Count returns the number of writes to both servers.
func (w *Wire) Count() int { return int(w.writes.Load()) }

// write carries out a write, unless the provider is dead.
func (w *Wire) write(do func() error) error {
	if w.Dead() {
		return errKilled
	}
	w.writes.Add(1)
	err := do()
	if w.Dead() {
		return errKilled // The write took effect, but the provider does not learn that.
	}
	return err
}

// RoundTrip implements http.RoundTripper.
func (w *Wire) RoundTrip(r *http.Request) (rsp *http.Response, err error) {
	if r.Method == http.MethodGet {
		rsp, err = w.base.RoundTrip(r)
	} else {
		err = w.write(func() error {
			w.mu.Lock()
			w.sent = append(w.sent, r.Method+" "+strings.TrimPrefix(r.URL.Path, "/api/"))
			w.mu.Unlock()
			rsp, err = w.base.RoundTrip(r) //nolint:bodyclose // The caller closes it.
			return err
		})
	}
	if err == nil && rsp.Header.Get(Late) != "" {
		err = context.DeadlineExceeded
	}
	if err != nil && rsp != nil { // The server has responded, but too late or to a killed provider.
		_ = rsp.Body.Close()
		return nil, err
	}
	return rsp, err
}

// client returns the provider's client of a cluster.
func (w *Wire) client(kube client.WithWatch) client.Client {
	return interceptor.NewClient(kube, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			return w.write(func() error { return c.Create(ctx, o, opts...) })
		},
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
			return w.write(func() error { return c.Update(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			return w.write(func() error { return c.Patch(ctx, o, p, opts...) })
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			return w.write(func() error { return c.Delete(ctx, o, opts...) })
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
			return w.write(func() error { return c.SubResource(sub).Patch(ctx, o, p, opts...) })
		},
	})
}

// A Recorder keeps events.
type Recorder struct {
	record.EventRecorder // crossplane-runtime only calls AnnotatedEventf.

	// failures has the error of the running reconcile by the UID of its object.
	failures sync.Map

	mu     sync.Mutex
	events []event.Event
}

// AnnotatedEventf implements record.EventRecorder.
func (r *Recorder) AnnotatedEventf(o runtime.Object, _ map[string]string, eventType, reason, format string, args ...any) {
	// The managed reconciler reports errors with reasons such as CannotCreateExternalResource.
	if strings.HasPrefix(reason, "Cannot") {
		r.failures.Store(o.(client.Object).GetUID(), fmt.Errorf(format, args...))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events = append(r.events, event.Event{Type: event.Type(eventType), Reason: event.Reason(reason), Message: fmt.Sprintf(format, args...)})
}

// All returns the events so far.
func (r *Recorder) All() []event.Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.events)
}
