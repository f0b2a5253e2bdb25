// Package lifecycle benchmarks the activation and deactivation of many
// Subscriptions. The controller runs as a separate process with default flags,
// against a real API server and database.
package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
)

// Workload sizes at scale 1. sampleSize, for the raw write rate, is not scaled.
const (
	bulkSize   = 2_000
	familySize = 2_000
	chainSize  = 200
	sampleSize = 1_000

	subscriptionsPerOffering = 10

	// memoryLimit is the budget for 10,000 Subscriptions, in MiB. It is not scaled.
	memoryLimit = 130
)

// Goals returns the controller's benchmarks; docs/performance.md explains each ID.
// They share three measurements: unrelated Subscriptions (bulk), siblings that all
// require one Subscription (family), and a chain of parents. A cascade is the wave
// of deactivations after a deletion.
func Goals() []bench.Goal {
	bulk, family, chain := once(measureBulk), once(measureFamily), once(measureChain)
	goal := func(id, title, ratio string, target float64, results func(context.Context, *bench.Env) (map[string]bench.Measurement, error)) bench.Goal {
		return bench.Goal{ID: id, Title: title, Ratio: ratio, Target: target, AtMost: true, Run: func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
			all, err := results(ctx, env)
			return all[id], err
		}}
	}
	return []bench.Goal{
		goal("P12", "time to activate new Subscriptions", "duration / duration of two raw status writes per Subscription", 1.3, bulk),
		goal("P12w", "writes per new Subscription", "writes / Subscriptions", 3, bulk),
		goal("P11", "cold start with up-to-date Subscriptions", "time until all are reconciled / 20 s", 1, bulk),
		goal("P11w", "writes during a cold start", "writes / Subscriptions", 0, bulk),
		goal("P10", "controller memory", "peak anonymous memory / 130 MiB", 1, bulk),
		goal("P7", "cost of reconciling up-to-date Subscriptions", "API writes and SQL statements / reconciles", 0, bulk),
		goal("R4", "activation latency among idle Subscriptions", "time from creation to Ready / 5 s", 1, bulk),
		goal("R5", "database sessions opened by the controller", "sessions / 10", 1, bulk),
		goal("P8", "cascade after a family loses its only provider", "duration / duration of one raw status write per member", 1.3, family),
		goal("P8r", "reconciles in a family cascade", "reconciles / members", 3, family),
		goal("P8w", "writes in a family cascade", "writes / members", 1.2, family),
		goal("P9r", "reconciles in a chain cascade", "reconciles / members", 3, chain),
		goal("P9w", "writes in a chain cascade", "writes / members", 1.2, chain),
	}
}

// once runs measure on first use and caches its results.
func once(measure func(context.Context, *fixture) (map[string]bench.Measurement, error)) func(context.Context, *bench.Env) (map[string]bench.Measurement, error) {
	var (
		first   sync.Once
		results map[string]bench.Measurement
		err     error
	)
	return func(ctx context.Context, env *bench.Env) (map[string]bench.Measurement, error) {
		first.Do(func() {
			var f *fixture
			if f, err = newFixture(ctx, env); err != nil {
				return
			}
			defer func() { err = errors.Join(err, f.stop()) }()
			if err = f.seed(ctx); err == nil {
				results, err = measure(ctx, f)
			}
		})
		return results, err
	}
}

// measureBulk creates many Subscriptions, reconciles them again and restarts the
// controller.
func measureBulk(ctx context.Context, f *fixture) (results map[string]bench.Measurement, err error) {
	n := f.env.Scaled(bulkSize)
	rate, err := f.rawRateAround(ctx, func() (err error) {
		results, err = f.runBulk(ctx, n)
		return err
	})
	if err != nil {
		return nil, err
	}
	activation := results["P12"]
	activation.Baseline = 2 * float64(n) / rate
	activation.Notes = slices.Insert(activation.Notes, 1, fmt.Sprintf("the API server sustains %.0f status writes/s from %d workers", rate, workers))
	results["P12"] = activation
	return results, nil
}

// runBulk is measureBulk without the baseline of P12.
func (f *fixture) runBulk(ctx context.Context, n int) (map[string]bench.Measurement, error) {
	if err := f.startController(ctx); err != nil {
		return nil, err
	}
	plans := max(1, n/subscriptionsPerOffering)
	if err := f.createOfferings(ctx, plans, func(*v1alpha1.Offering) {}); err != nil {
		return nil, err
	}
	before, err := f.count(ctx)
	if err != nil {
		return nil, err
	}
	f.controller.StopSampling()
	var applied time.Duration
	activation, err := f.time(ctx, func() error {
		start := f.clock.Now()
		err := parallel(ctx, n, func(ctx context.Context, i int) error {
			return f.Create(ctx, subscription(fmt.Sprintf("s-%d", i), "", plan(i%plans)))
		})
		if err != nil {
			return err
		}
		applied = f.clock.Since(start)
		return f.waitForReady(ctx, n)
	})
	if err != nil {
		return nil, err
	}
	if err := f.waitForIdle(ctx); err != nil {
		return nil, err
	}
	after, err := f.count(ctx)
	if err != nil {
		return nil, err
	}
	delta, size := after.since(before), float64(n)
	results := map[string]bench.Measurement{
		"P12": {Value: activation.wall.Seconds(), Unit: "s", Notes: []string{
			fmt.Sprintf("%d Subscriptions; creating them took %.1f s", n, applied.Seconds()),
			activation.cpu.String(), activation.requests,
		}},
		"P12w": {Value: delta.writes, Baseline: size, Unit: "writes", Notes: []string{fmt.Sprintf("%.2f reconciles per Subscription", delta.reconciles/size)}},
	}
	if results["P7"], err = f.measureResync(ctx, n); err != nil {
		return nil, err
	}
	if results["R4"], err = f.measureActivation(ctx, n, plan(0)); err != nil {
		return nil, err
	}
	if err := f.stopController(); err != nil {
		return nil, err
	}
	if results["R5"], err = f.measureSessions(ctx, n+1); err != nil {
		return nil, err
	}
	return results, f.measureStart(ctx, n+1, results)
}

// measureResync triggers a reconcile of every Subscription by changing an
// irrelevant annotation.
func (f *fixture) measureResync(ctx context.Context, n int) (bench.Measurement, error) {
	before, err := f.count(ctx)
	if err != nil {
		return bench.Measurement{}, err
	}
	err = parallel(ctx, n, func(ctx context.Context, i int) error {
		patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"seen":"once"}}}`))
		return f.Patch(ctx, subscription(fmt.Sprintf("s-%d", i), "", "plain"), patch)
	})
	if err != nil {
		return bench.Measurement{}, err
	}
	if err := f.waitForIdle(ctx); err != nil {
		return bench.Measurement{}, err
	}
	after, err := f.count(ctx)
	delta := after.since(before)
	writes := delta.writes - float64(n) // Exclude the patches above.
	queried := 0.0
	if delta.lastStatement > 0 { // Negative if the connection that ran the last statement has closed.
		queried = 1
	}
	return bench.Measurement{Value: writes + queried, Baseline: delta.reconciles, Unit: "writes and statements", Notes: []string{
		fmt.Sprintf("%.0f reconciles, %.0f writes, SQL sent: %t", delta.reconciles, writes, queried > 0),
	}}, err
}

// measureStart measures a cold start with n existing Subscriptions.
func (f *fixture) measureStart(ctx context.Context, n int, results map[string]bench.Measurement) error {
	before, err := f.writes(ctx)
	if err != nil {
		return err
	}
	took, err := f.reload(ctx, n)
	if err != nil {
		return err
	}
	if err := f.waitForIdle(ctx); err != nil {
		return err
	}
	after, err := f.writes(ctx)
	if err != nil {
		return err
	}
	peak, err := f.controller.PeakMemory()
	results["P11"] = bench.Measurement{Value: took.Seconds(), Baseline: 20, Unit: "s"}
	results["P11w"] = bench.Measurement{Value: after - before, Baseline: float64(n), Unit: "writes"}
	results["P10"] = bench.Measurement{Value: peak.MiB(), Baseline: memoryLimit, Unit: "MiB", Notes: []string{
		fmt.Sprintf("%d Subscriptions of %d Offerings, including the initial list: %v", n, max(1, n/subscriptionsPerOffering), peak),
	}}
	return err
}

// measureFamily deletes the only Subscription that covers the other members'
// requirement.
func measureFamily(ctx context.Context, f *fixture) (map[string]bench.Measurement, error) {
	n := f.env.Scaled(familySize)
	return f.measureCascade(ctx, "P8", n, "node-1", []*v1alpha1.Subscription{subscription("root", "", "suite"), subscription("node-1", "root", "node")},
		func(i int) *v1alpha1.Subscription { return subscription(fmt.Sprintf("s-%d", i), "root", "part") })
}

// measureChain deletes the root of a chain of parents.
func measureChain(ctx context.Context, f *fixture) (map[string]bench.Measurement, error) {
	n := f.env.Scaled(chainSize)
	return f.measureCascade(ctx, "P9", n, "s-0", []*v1alpha1.Subscription{subscription("s-0", "", "plain")},
		func(i int) *v1alpha1.Subscription {
			return subscription(fmt.Sprintf("s-%d", i+1), fmt.Sprintf("s-%d", i), "plain")
		})
}

// measureCascade compares runCascade with the raw write rate.
func (f *fixture) measureCascade(ctx context.Context, id string, n int, deleted string, first []*v1alpha1.Subscription, other func(i int) *v1alpha1.Subscription) (map[string]bench.Measurement, error) {
	var took timing
	var delta counters
	rate, err := f.rawRateAround(ctx, func() (err error) {
		took, delta, err = f.runCascade(ctx, n, deleted, first, other)
		return err
	})
	size := float64(n)
	return map[string]bench.Measurement{
		id: {Value: took.wall.Seconds(), Baseline: size / rate, Unit: "s", Notes: []string{
			fmt.Sprintf("%d members; the API server sustains %.0f status writes/s from %d workers", n, rate, workers),
			took.cpu.String(), took.requests,
		}},
		id + "r": {Value: delta.reconciles, Baseline: size, Unit: "reconciles", Notes: []string{fmt.Sprintf("%d members, in %.1f s", n, took.wall.Seconds())}},
		id + "w": {Value: delta.writes, Baseline: size, Unit: "writes"},
	}, err
}

// runCascade activates a family, deletes one member and measures the deactivation
// of its n dependents.
func (f *fixture) runCascade(ctx context.Context, n int, deleted string, first []*v1alpha1.Subscription, other func(i int) *v1alpha1.Subscription) (took timing, delta counters, err error) {
	if err := f.startController(ctx); err != nil {
		return timing{}, counters{}, err
	}
	for _, s := range first {
		if err := f.Create(ctx, s); err != nil {
			return timing{}, counters{}, err
		}
	}
	if err := parallel(ctx, n, func(ctx context.Context, i int) error { return f.Create(ctx, other(i)) }); err != nil {
		return timing{}, counters{}, err
	}
	if err := f.waitForReady(ctx, n+len(first)); err != nil {
		return timing{}, counters{}, err
	}
	if err := f.waitForIdle(ctx); err != nil {
		return timing{}, counters{}, err
	}
	before, err := f.count(ctx)
	if err != nil {
		return timing{}, counters{}, err
	}

	f.controller.StopSampling()
	took, err = f.time(ctx, func() error {
		if err := f.Delete(ctx, subscription(deleted, "", "plain")); err != nil {
			return err
		}
		return f.waitForDeactivated(ctx, n+1)
	})
	if err != nil {
		return timing{}, counters{}, err
	}
	if err := f.waitForIdle(ctx); err != nil {
		return timing{}, counters{}, err
	}
	after, err := f.count(ctx)
	if err != nil {
		return timing{}, counters{}, err
	}
	s, err := f.states(ctx)
	if err == nil && s.deactivated != n+1 {
		err = fmt.Errorf("%d Subscriptions are deactivated, want %d", s.deactivated, n+1)
	}
	return took, after.since(before), err
}
