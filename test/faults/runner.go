package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// recordedLifecycles is the number of lifecycles without faults. Faults are injected at the writes that
	// all of them made.
	recordedLifecycles = 3
	// maxAttempts limits how often a trial is run. A trial is repeated if the provider did not make
	// the write at which the fault was planned: retries can change the number of writes.
	maxAttempts = 3
)

// A trial is one operation on a Tenant, with a fault or without.
type trial struct {
	injection

	op       operation
	attempts int
}

func (t trial) String() string {
	if t.fault == "" {
		return string(t.op) + ", no fault"
	}
	return fmt.Sprintf("%s, %s, %s", t.op, t.point, t.fault)
}

type result struct {
	trial

	injected   bool
	violations []string
}

// A cell is a position in the table of results.
type cell struct {
	server server
	fault  fault
	op     operation
}

// A runner records which writes each operation makes, and then runs a trial for each fault at each
// write.
type runner struct {
	*environment

	mu    sync.Mutex
	queue []trial
	// injected counts the faults for the table, and failures describes each trial that failed.
	injected map[cell]int
	failures []string
	// tenants is the number of Tenants so far. Each has its own namespace.
	tenants int
}

// run injects about n faults, or all if n is 0. A quarter of a sample, rounded up, are kills.
func (r *runner) run(ctx context.Context, n, workers int) error {
	progressf("Recording the writes of %d Tenants without faults.", recordedLifecycles)
	points, err := r.record(ctx)
	if err != nil {
		return err
	}
	for _, op := range operations {
		progressf("  %s: %d writes: %v", op, len(points[op]), points[op])
	}
	progressf("Killing the provider at each write.")
	r.queue = sample(trials(points, func(server) []fault { return kills }), (n+3)/4)
	r.work(ctx, 1) // A kill affects all Tenants, so there is only one at a time.
	progressf("Letting the servers fail at each write.")
	r.queue = sample(trials(points, func(s server) []fault { return faults[s] }), (3*n+3)/4)
	r.work(ctx, workers)
	// Late writes can arrive after a deletion.
	for i := range r.tenants {
		if err := r.verifyNothingLeft(ctx, namespaceOf(i)); err != nil {
			r.failures = append(r.failures, fmt.Sprintf("namespace %s at the end: %v", namespaceOf(i), err))
		}
	}
	return ctx.Err()
}

// record returns the writes that all of several lifecycles without faults make.
func (r *runner) record(ctx context.Context) (map[operation][]point, error) {
	lifecycles := make([]map[operation][]point, recordedLifecycles)
	g, ctx := errgroup.WithContext(ctx)
	for i := range lifecycles {
		lifecycles[i] = map[operation][]point{}
		g.Go(func() error {
			l, err := r.newLifecycle(ctx)
			if err != nil {
				return err
			}
			for _, op := range operations {
				if v := l.run(ctx, trial{op: op}).violations; len(v) > 0 {
					return fmt.Errorf("%s fails without a fault: %s", op, strings.Join(v, "; "))
				}
				lifecycles[i][op] = r.injector.state(l.ns).writes
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	common := lifecycles[0]
	for _, other := range lifecycles[1:] {
		for _, op := range operations {
			common[op] = slices.DeleteFunc(common[op], func(p point) bool { return !slices.Contains(other[op], p) })
		}
	}
	return common, nil
}

func namespaceOf(tenant int) string { return fmt.Sprintf("fault%d", tenant) }

// newLifecycle returns the lifecycle of a Tenant that does not exist yet, in a new namespace. The context
// ends its observer.
func (r *runner) newLifecycle(ctx context.Context) (*lifecycle, error) {
	r.mu.Lock()
	ns := namespaceOf(r.tenants)
	r.tenants++
	r.mu.Unlock()
	if err := r.product.Client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}); err != nil {
		return nil, fmt.Errorf("cannot create namespace %q: %w", ns, err)
	}
	return &lifecycle{environment: r.environment, ns: ns, observer: r.observe(ctx, ns)}, nil
}

// trials returns a trial for each fault at each point, in the order of the operations.
func trials(points map[operation][]point, faultsOf func(server) []fault) []trial {
	var out []trial
	for _, op := range operations {
		for _, p := range points[op] {
			for _, f := range faultsOf(p.server) {
				out = append(out, trial{op: op, injection: injection{point: p, fault: f}})
			}
		}
	}
	return out
}

// sample returns n trials, spread evenly, or all if n is 0.
func sample(all []trial, n int) []trial {
	if n <= 0 || n >= len(all) {
		return all
	}
	out := make([]trial, n)
	for i := range out {
		out[i] = all[i*len(all)/n]
	}
	return out
}

// work runs all trials of the queue, with some Tenants at a time.
func (r *runner) work(ctx context.Context, workers int) {
	var wg sync.WaitGroup
	for range workers {
		wg.Go(func() {
			for next := r.next(); len(next) > 0 && ctx.Err() == nil; next = r.next() {
				r.runLifecycle(ctx, next)
			}
		})
	}
	wg.Wait()
}

// next removes the first trial of each operation from the queue. One Tenant can run them in turn.
func (r *runner) next() map[operation]trial {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := map[operation]trial{}
	r.queue = slices.DeleteFunc(r.queue, func(t trial) bool {
		_, taken := out[t.op]
		if !taken {
			out[t.op] = t
		}
		return !taken
	})
	return out
}

// runLifecycle runs trials with one new Tenant. It always creates and deletes the Tenant, without a
// fault if there is no trial for that. After a violation it only deletes the Tenant.
func (r *runner) runLifecycle(ctx context.Context, next map[operation]trial) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l, err := r.newLifecycle(ctx)
	if err != nil {
		r.addResult(result{violations: []string{err.Error()}})
		return
	}
	failed := false
	for _, op := range operations {
		t, hasTrial := next[op]
		optional := op == opUpdate || op == opRotate
		skippedAfterFailure := failed && op != opDelete
		if (optional && !hasTrial) || skippedAfterFailure {
			continue
		}
		t.op = op
		res := l.run(ctx, t)
		if ctx.Err() != nil {
			return
		}
		r.addResult(res)
		failed = failed || len(res.violations) > 0
	}
}

// addResult keeps a result. It queues the trial again if its fault was not injected.
func (r *runner) addResult(res result) {
	r.mu.Lock()
	defer r.mu.Unlock()
	missed := res.fault != "" && !res.injected && len(res.violations) == 0
	switch {
	case res.injected:
		r.injected[cell{res.server, res.fault, res.op}]++
		progressf("  %s; %d faults to go", res.trial, len(r.queue))
	case missed && res.attempts+1 < maxAttempts:
		res.attempts++
		r.queue = append(r.queue, res.trial)
	case missed:
		res.violations = []string{"the fault was not injected"}
	}
	for _, v := range res.violations {
		progressf("  FAILED: %s: %s", res.trial, v)
		r.failures = append(r.failures, fmt.Sprintf("%s: %s", res.trial, v))
	}
}

// print prints how often each fault was injected during each operation.
func (r *runner) print(out io.Writer) error {
	tw := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprint(tw, "server\tfault")
	for _, op := range operations {
		_, _ = fmt.Fprintf(tw, "\t%s", op)
	}
	for _, s := range []server{serverPG, serverKV, serverAPI} {
		for _, f := range slices.Concat(kills, faults[s]) {
			_, _ = fmt.Fprintf(tw, "\n%s\t%s", s, f)
			for _, op := range operations {
				_, _ = fmt.Fprintf(tw, "\t%d", r.injected[cell{s, f, op}])
			}
		}
	}
	_, _ = fmt.Fprintln(tw)
	return tw.Flush()
}
