package main

import (
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"
)

// TestFaults injects a sample of the faults, spread over all operations and servers.
func TestFaults(t *testing.T) {
	ctrl.SetLogger(logr.Discard())
	out := &strings.Builder{}
	c := cli{Sample: 12, Workers: 4, Timeout: 4 * time.Minute}
	err := c.run(t.Context(), out)
	t.Log("\n" + out.String())
	if err != nil {
		t.Error(err)
	}
}

// TestSample verifies that a sample has the requested size and covers each operation.
func TestSample(t *testing.T) {
	points := map[operation][]point{}
	for _, op := range operations {
		for n := range 5 {
			points[op] = append(points[op], point{server: serverKV, write: string(op), n: n + 1})
		}
	}
	all := trials(points, func(s server) []fault { return faults[s] })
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
