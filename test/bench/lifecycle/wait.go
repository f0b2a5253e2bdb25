package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	waitTimeout  = time.Hour
	pollInterval = 500 * time.Millisecond

	// Bounds of the poll interval of waitForCount.
	minCountInterval = 20 * time.Millisecond
	maxCountInterval = 5 * time.Second
)

// A timing is the duration of an operation and the work done meanwhile.
type timing struct {
	wall     time.Duration
	cpu      runner.CPUUsage
	requests string
}

func (f *fixture) time(ctx context.Context, do func() error) (t timing, err error) {
	before, err := f.apiMetrics(ctx)
	if err != nil {
		return timing{}, err
	}
	t.cpu, err = runner.MeasureCPU(ctx, f.env, func() error {
		start := f.clock.Now()
		err := do()
		t.wall = f.clock.Since(start)
		return err
	})
	if err != nil {
		return timing{}, err
	}
	after, err := f.apiMetrics(ctx)
	t.requests = describeRequests(before, after)
	return t, err
}

// wait polls until done returns true or an error.
func (f *fixture) wait(ctx context.Context, what string, done func(context.Context) (bool, error)) error {
	if err := wait.PollUntilContextTimeout(ctx, pollInterval, waitTimeout, true, done); err != nil {
		return fmt.Errorf("cannot wait for %s: %w", what, err)
	}
	return nil
}

// waitForReady waits until n Subscriptions are active and pass their gates.
func (f *fixture) waitForReady(ctx context.Context, n int) error {
	return f.waitForCount(ctx, "ready", n, func(s states) int { return s.ready })
}

func (f *fixture) waitForDeactivated(ctx context.Context, n int) error {
	return f.waitForCount(ctx, "deactivated", n, func(s states) int { return s.deactivated })
}

// waitForMirror waits until the database has n active Subscriptions.
func (f *fixture) waitForMirror(ctx context.Context, n int) error {
	return f.wait(ctx, "the activations to be mirrored", func(ctx context.Context) (bool, error) {
		mirrored, err := f.queryCount(ctx, "SELECT count(DISTINCT uid) FROM subscriptions WHERE activated_at IS NOT NULL")
		return mirrored == n, cmp.Or(f.controller.Err(), err)
	})
}

// waitForCount waits until at least want Subscriptions are in a state. It reads
// the controller's metrics, because listing thousands of objects would distort the
// measurement. A scrape is not free either, so it is frequent only near the end.
func (f *fixture) waitForCount(ctx context.Context, state string, want int, count func(states) int) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	last := -1
	interval := minCountInterval
	for {
		s, err := f.metricStates(ctx)
		if err != nil {
			return fmt.Errorf("cannot wait for %d Subscriptions to be %s: %w", want, state, cmp.Or(f.controller.Err(), err))
		}
		now := count(s)
		if now >= want {
			return nil
		}
		next := min(2*interval, pollInterval)
		if last >= 0 && now > last { // Wait half of the estimated remaining time.
			next = min(interval*time.Duration(want-now)/time.Duration(2*(now-last)), 4*interval, maxCountInterval)
		}
		last = now
		interval = max(next, minCountInterval)
		select {
		case <-time.After(interval):
		case <-ctx.Done(): // The next scrape reports it.
		}
	}
}

// waitForIdle waits until the counters have not changed for a second.
func (f *fixture) waitForIdle(ctx context.Context) error {
	var last counters
	quiet := 0
	return f.wait(ctx, "the controller to become idle", func(ctx context.Context) (bool, error) {
		now, err := f.count(ctx)
		if err != nil {
			return false, err
		}
		if now == last {
			quiet++
		} else {
			quiet = 0
		}
		last = now
		return time.Duration(quiet)*pollInterval >= time.Second, nil
	})
}
