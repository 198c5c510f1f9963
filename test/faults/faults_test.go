package faults

import (
	"flag"
	"slices"
	"strconv"
	"testing"
)

var sampleSize = flag.Int("sample", 12, "Number of faults to inject, spread evenly over all writes. 0 injects all.")

const (
	// recordedLifecycles is the number of lifecycles without faults. Faults are injected at the
	// writes that all of them made.
	recordedLifecycles = 3
	// maxAttempts limits how often a fault is planned. It is planned again if the provider did not
	// make its write: retries can change the number of writes.
	maxAttempts = 3
)

// A trial is one operation on a Tenant with a fault.
type trial struct {
	op        operation
	injection injection
}

// A plan has the faults for the lifecycle of one Tenant.
type plan map[operation]injection

// TestFaults injects faults at the writes of the provider. A quarter of a sample are kills.
func TestFaults(t *testing.T) {
	proxyServers(t)
	points, n := recordWrites(t), *sampleSize
	t.Run("ProviderKilled", func(t *testing.T) {
		// A kill affects all Tenants, so there is only one at a time.
		all := trials(points, func(server) []fault { return kills })
		for i, faults := range plans(sample(all, (n+3)/4)) {
			t.Run(strconv.Itoa(i), faults.run)
		}
	})
	t.Run("ServerFails", func(t *testing.T) {
		all := trials(points, func(s server) []fault { return serverFaults[s] })
		for i, faults := range plans(sample(all, (3*n+3)/4)) {
			t.Run(strconv.Itoa(i), func(t *testing.T) {
				t.Parallel()
				faults.run(t)
			})
		}
	})
	// Late writes can arrive after a deletion. A lifecycle that failed can have left its Tenant.
	if !t.Failed() {
		for i := range tenants.Load() {
			verifyInventory(t, namespaceOf(i+1), inventory{})
		}
	}
}

// recordWrites returns the writes that all of several lifecycles without faults make.
func recordWrites(t *testing.T) map[operation][]point {
	lifecycles := make([]*lifecycle, recordedLifecycles)
	for i := range lifecycles {
		lifecycles[i] = newLifecycle(t)
	}
	common := map[operation][]point{}
	for _, op := range operations {
		for _, l := range lifecycles {
			l.begin(op, injection{})
		}
		for _, l := range lifecycles {
			l.finish(op)
		}
		common[op] = injector.state(lifecycles[0].ns).writes
		for _, l := range lifecycles[1:] {
			writes := injector.state(l.ns).writes
			common[op] = slices.DeleteFunc(common[op], func(w point) bool { return !slices.Contains(writes, w) })
		}
		t.Logf("%s: %d writes: %v", op, len(common[op]), common[op])
		if len(common[op]) == 0 {
			t.Errorf("%s: the proxies have recognised no write", op)
		}
	}
	for _, s := range []server{serverPG, serverKV, serverAPI} {
		if !slices.ContainsFunc(common[operations[0]], func(w point) bool { return w.server == s }) {
			t.Errorf("%s: the proxy has recognised no write to %s", operations[0], s)
		}
	}
	return common
}

// trials returns a trial for each fault at each point, in the order of the operations.
func trials(points map[operation][]point, faultsOf func(server) []fault) []trial {
	var out []trial
	for _, op := range operations {
		for _, at := range points[op] {
			for _, f := range faultsOf(at.server) {
				out = append(out, trial{op: op, injection: injection{point: at, fault: f}})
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

// plans distributes trials over as few Tenants as possible: each gets one trial of each operation.
func plans(trials []trial) []plan {
	var out []plan
	next := map[operation]int{}
	for _, t := range trials {
		if next[t.op] == len(out) {
			out = append(out, plan{})
		}
		out[next[t.op]][t.op] = t.injection
		next[t.op]++
	}
	return out
}

// run takes new Tenants through their lifecycle until all faults were injected, and removes these
// from the plan. Each Tenant is created and deleted, also if no fault is planned for that.
func (faults plan) run(t *testing.T) {
	for range maxAttempts {
		l := newLifecycle(t)
		for _, op := range operations {
			inj, planned := faults[op]
			if !planned && op != opCreate && op != opDelete {
				continue
			}
			l.begin(op, inj)
			l.finish(op)
			if injector.state(l.ns).injected {
				delete(faults, op)
			}
		}
		if len(faults) == 0 {
			return
		}
	}
	t.Errorf("these faults were not injected: %v", faults)
}

// TestSample verifies that a sample has the requested size and covers each operation.
func TestSample(t *testing.T) {
	points := map[operation][]point{}
	for _, op := range operations {
		for n := range 5 {
			points[op] = append(points[op], point{server: serverKV, write: string(op), n: n + 1})
		}
	}
	all := trials(points, func(s server) []fault { return serverFaults[s] })
	for _, n := range []int{4, 7, 20, 150} {
		got, byOperation := sample(all, n), map[operation]int{}
		for _, s := range got {
			byOperation[s.op]++
		}
		for _, op := range operations {
			if byOperation[op] < n/len(operations) {
				t.Errorf("sample of %d has %d trials of %q", n, byOperation[op], op)
			}
		}
		if len(got) != n {
			t.Errorf("sample has %d trials, want %d", len(got), n)
		}
	}
}
