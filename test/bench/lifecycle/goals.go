// Package lifecycle benchmarks the activation and deactivation of many
// Subscriptions. The controller runs as a separate process with default flags,
// against a real database and, except for its memory, a real API server.
package lifecycle

import (
	"context"
	"errors"
	"fmt"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
)

// Workload sizes at scale 1.
const (
	bulkSize   = 2_000
	familySize = 2_000
	sampleSize = 1_000 // For the raw write rate.

	subscriptionsPerOffering = 10
)

// Goals returns the controller's benchmarks. A cascade is the wave of deactivations
// after a deletion.
func Goals() []bench.Goal {
	goal := func(id, title, ratio string, target float64, measure func(*fixture, context.Context) (bench.Measurement, error)) bench.Goal {
		return bench.Goal{ID: id, Title: title, Ratio: ratio, Target: target, AtMost: true, Run: func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
			f, err := newFixture(ctx, env)
			if err != nil {
				return bench.Measurement{}, err
			}
			m, err := measure(f, ctx)
			return m, errors.Join(err, f.stop())
		}}
	}
	return []bench.Goal{
		goal("P12", "activation of new Subscriptions", "duration / duration of two raw status writes per Subscription", 1.3, (*fixture).measureBulk),
		goal("P8", "cascade in a family", "duration / duration of one raw status write per member", 1.3, (*fixture).measureCascade),
		goal("P10", "controller memory at 100,000 Subscriptions", "peak anonymous memory / 512 MiB", 1, (*fixture).measureMemory),
	}
}

// compare compares run with a number of raw status writes.
func (f *fixture) compare(ctx context.Context, writes int, run func() (timing, error)) (bench.Measurement, error) {
	if err := f.seed(ctx); err != nil {
		return bench.Measurement{}, err
	}
	var took timing
	rate, err := f.rawRateAround(ctx, func() (err error) {
		if err := f.startController(ctx); err != nil {
			return err
		}
		f.controller.StopSampling()
		took, err = run()
		return err
	})
	if err != nil {
		return bench.Measurement{}, err
	}
	return bench.Measurement{Value: took.wall.Seconds(), Baseline: float64(writes) / rate, Unit: "s", Notes: []string{took.cpu.String(), took.requests}}, nil
}

// measureBulk creates many unrelated Subscriptions.
func (f *fixture) measureBulk(ctx context.Context) (bench.Measurement, error) {
	n := f.env.Scaled(bulkSize)
	plans := max(1, n/subscriptionsPerOffering)
	return f.compare(ctx, 2*n, func() (timing, error) {
		if err := f.createOfferings(ctx, plans, func(*v1alpha1.Offering) {}); err != nil {
			return timing{}, err
		}
		took, err := f.time(ctx, func() error {
			return f.activate(ctx, n, 0, func(i int) *v1alpha1.Subscription { return subscription(fmt.Sprintf("s-%d", i), "", plan(i%plans)) })
		})
		if err != nil {
			return took, err
		}
		return took, f.checkStates(ctx, states{ready: n, all: n})
	})
}

// measureCascade deletes the only Subscription that covers the requirement of its siblings.
func (f *fixture) measureCascade(ctx context.Context) (bench.Measurement, error) {
	n := f.env.Scaled(familySize)
	return f.compare(ctx, n, func() (timing, error) {
		node := subscription("node-1", "root", "node")
		if err := f.create(ctx, subscription("root", "", "suite"), node); err != nil {
			return timing{}, err
		}
		if err := f.activate(ctx, n, 2, func(i int) *v1alpha1.Subscription { return subscription(fmt.Sprintf("s-%d", i), "root", "part") }); err != nil {
			return timing{}, err
		}
		if err := f.waitForIdle(ctx); err != nil {
			return timing{}, err
		}
		took, err := f.time(ctx, func() error {
			if err := f.Delete(ctx, node); err != nil {
				return err
			}
			return f.waitForDeactivated(ctx, n+1)
		})
		if err != nil {
			return took, err
		}
		return took, f.checkStates(ctx, states{ready: 1, deactivated: n + 1, all: n + 2})
	})
}

// activate creates n Subscriptions, and waits until they and the existing ones are ready.
func (f *fixture) activate(ctx context.Context, n, existing int, generate func(i int) *v1alpha1.Subscription) error {
	if err := parallel(ctx, n, func(ctx context.Context, i int) error { return f.Create(ctx, generate(i)) }); err != nil {
		return fmt.Errorf("cannot create a Subscription: %w", err)
	}
	return f.waitForReady(ctx, n+existing)
}

// checkStates checks the stored objects, because waiting reads only the controller's metrics.
func (f *fixture) checkStates(ctx context.Context, want states) error {
	if err := f.waitForIdle(ctx); err != nil {
		return err
	}
	got, err := f.states(ctx)
	if err != nil {
		return err
	}
	if got != want {
		return fmt.Errorf("the Subscriptions are %+v, want %+v", got, want)
	}
	return nil
}
