package toolchain

import (
	"context"
	"fmt"
	"io"
	"time"
)

// tickInterval is how often a running step reports its progress.
const tickInterval = 10 * time.Second

// A step of the preparation.
type step struct {
	name string
	// cost is the duration on two cores with an empty build cache. Only the estimate of the
	// remaining time depends on it.
	cost time.Duration
	run  func(context.Context) error
}

// run runs the steps in order. It reports the current step, its duration and the estimated
// remaining time.
func run(ctx context.Context, progress io.Writer, steps []step) error {
	var e estimate
	for _, s := range steps {
		e.unfinishedCost += s.cost
	}
	for i, s := range steps {
		start := time.Now()
		report := func() {
			elapsed := time.Since(start).Round(time.Second)
			_, _ = fmt.Fprintf(progress, "[%d/%d] %s: %s so far%s\n", i+1, len(steps), s.name, elapsed, e.remaining(elapsed))
		}
		_, _ = fmt.Fprintf(progress, "[%d/%d] building %s%s\n", i+1, len(steps), s.name, e.remaining(0))
		if err := s.runReporting(ctx, report); err != nil {
			return fmt.Errorf("cannot build %s: %w", s.name, err)
		}
		elapsed := time.Since(start)
		e.unfinishedCost -= s.cost
		e.finishedCost += s.cost
		e.spent += elapsed
		_, _ = fmt.Fprintf(progress, "[%d/%d] %s: done in %s\n", i+1, len(steps), s.name, elapsed.Round(time.Second))
	}
	return nil
}

// An estimate predicts the remaining time from the costs of the steps and the speed of this machine.
type estimate struct {
	unfinishedCost, finishedCost time.Duration
	spent                        time.Duration // How long the finished steps really took.
}

// remaining formats the remaining time, or returns "" below a minute. elapsed is how long the current
// step has run.
func (e estimate) remaining(elapsed time.Duration) string {
	left := e.unfinishedCost
	if e.finishedCost > 0 {
		left = time.Duration(float64(left) * float64(e.spent) / float64(e.finishedCost))
	}
	if left -= elapsed; left < time.Minute {
		return ""
	}
	return fmt.Sprintf(", about %d min left", (left+30*time.Second)/time.Minute)
}

// runReporting runs the step, and calls report periodically until it ends.
func (s step) runReporting(ctx context.Context, report func()) error {
	done := make(chan error)
	go func() { done <- s.run(ctx) }()
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(tickInterval):
			report()
		}
	}
}
