// Package lifecycle measures what the lives of very many Subscriptions cost:
// the product as a process of its own, with the defaults of its flags, on a real
// API server and a real database.
package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench"
)

// Sizes at scale 1, and the sample for the raw rate.
const (
	bulkSize   = 2_000
	familySize = 2_000
	chainSize  = 200
	sampleSize = 1_000

	// subscriptionsPerOffering is how many Subscriptions of the crowd share an Offering.
	subscriptionsPerOffering = 10

	// memoryLimit is for ten thousand Subscriptions, in MiB, whatever the scale.
	memoryLimit = 130
)

// Goals are those of the performance page from P7 to P12, and two that others
// have missed: R4 and R5. Those with one number and several letters are read off
// one measurement, and so are all that are about a crowd.
func Goals() []bench.Goal {
	bulk, family, chain := once(measureBulk), once(measureFamily), once(measureChain)
	goal := func(id, title, ratio string, must float64, results func(context.Context, *bench.Env) (map[string]bench.Measurement, error)) bench.Goal {
		return bench.Goal{ID: id, Title: title, Ratio: ratio, Target: must, AtMost: true, Run: func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
			all, err := results(ctx, env)
			return all[id], err
		}}
	}
	return []bench.Goal{
		goal("P12", "new Subscriptions become ready", "time by that of two raw status writes each", 2, bulk),
		goal("P12w", "writes of a new Subscription", "writes by Subscriptions", 3, bulk),
		goal("P11", "start with settled Subscriptions", "seconds until all were looked at by 20 s", 1, bulk),
		goal("P11w", "writes at that start", "writes by Subscriptions", 0, bulk),
		goal("P10", "memory with Subscriptions", "peak by 130 MiB", 1, bulk),
		goal("P7", "a look at what is settled", "writes and statements by looks", 0, bulk),
		goal("R4", "a newcomer among everybody idle is Ready", "seconds from its creation by 5 s", 1, bulk),
		goal("R5", "connections of a whole pass", "sessions with the database by 10", 1, bulk),
		goal("P8", "a family loses its only provider", "time by that of as many raw status writes", 2, family),
		goal("P8r", "looks in that cascade", "reconciles by members", 3, family),
		goal("P8w", "writes in that cascade", "writes by members", 1.2, family),
		goal("P9r", "looks when a chain ends from its top", "reconciles by members", 3, chain),
		goal("P9w", "writes when a chain ends from its top", "writes by members", 1.2, chain),
	}
}

// once measures at the first asking.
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
			defer func() { err = errors.Join(err, f.stop(ctx)) }()
			if err = f.seed(ctx); err == nil {
				results, err = measure(ctx, f)
			}
		})
		return results, err
	}
}

// measureBulk brings up a crowd, looks at all of it, and starts once more.
func measureBulk(ctx context.Context, f *fixture) (map[string]bench.Measurement, error) {
	n := f.env.Scaled(bulkSize)
	rate, err := f.rawRate(ctx, sampleSize)
	if err != nil {
		return nil, err
	}
	f.env.Logf("%.0f raw status writes a second", rate)
	if err := f.startProvider(ctx); err != nil {
		return nil, err
	}
	plans := max(1, n/subscriptionsPerOffering)
	if err := f.createOfferings(ctx, plans); err != nil {
		return nil, err
	}
	before, err := f.count(ctx)
	if err != nil {
		return nil, err
	}
	start := f.clock.Now()
	err = parallel(ctx, n, func(ctx context.Context, i int) error {
		return f.Create(ctx, subscription(fmt.Sprintf("s-%d", i), "", plan(i%plans)))
	})
	if err != nil {
		return nil, err
	}
	applied := f.clock.Since(start)
	if err := f.waitForStates(ctx, "all Subscriptions to be active", func(s states) bool { return s.ready == n }); err != nil {
		return nil, err
	}
	took := f.clock.Since(start)
	if err := f.waitForIdle(ctx); err != nil {
		return nil, err
	}
	after, err := f.count(ctx)
	if err != nil {
		return nil, err
	}
	delta, size := after.since(before), float64(n)
	results := map[string]bench.Measurement{
		"P12": {Value: took.Seconds(), Baseline: 2 * size / rate, Unit: "s", Notes: []string{
			fmt.Sprintf("%d Subscriptions; applying them took %.1f s of it", n, applied.Seconds()),
			fmt.Sprintf("the server takes %.0f status writes a second from %d hands", rate, workers),
		}},
		"P12w": {Value: delta.writes, Baseline: size, Unit: "writes", Notes: []string{fmt.Sprintf("%.2f looks each", delta.reconciles/size)}},
	}
	if results["P7"], err = f.measureResync(ctx, n); err != nil {
		return nil, err
	}
	if results["R4"], err = f.measureActivation(ctx, n, plan(0)); err != nil {
		return nil, err
	}
	if err := f.stopProvider(); err != nil {
		return nil, err
	}
	if results["R5"], err = f.measureSessions(ctx, n+1); err != nil {
		return nil, err
	}
	return results, f.measureStart(ctx, n+1, results)
}

// measureResync makes the product look at everybody, by an edit that concerns
// nothing it keeps.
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
	writes := delta.writes - float64(n) // Ours.
	queried := 0.0
	if delta.lastStatement > 0 { // Less: what was last has gone with its connection.
		queried = 1
	}
	return bench.Measurement{Value: writes + queried, Baseline: delta.reconciles, Unit: "writes and statements", Notes: []string{
		fmt.Sprintf("%.0f looks, %.0f writes, a statement: %t", delta.reconciles, writes, queried > 0),
	}}, err
}

// measureStart starts the product anew.
func (f *fixture) measureStart(ctx context.Context, n int, results map[string]bench.Measurement) error {
	before, err := f.writes(ctx)
	if err != nil {
		return err
	}
	start := f.clock.Now()
	if err := f.startProvider(ctx); err != nil {
		return err
	}
	err = f.wait(ctx, "a look at everybody", func(ctx context.Context) (bool, error) {
		done, err := f.reconciles(ctx)
		return done >= float64(n), err
	})
	if err != nil {
		return err
	}
	took := f.clock.Since(start)
	if err := f.waitForIdle(ctx); err != nil {
		return err
	}
	after, err := f.writes(ctx)
	if err != nil {
		return err
	}
	peak, err := f.peak()
	results["P11"] = bench.Measurement{Value: took.Seconds(), Baseline: 20, Unit: "s"}
	results["P11w"] = bench.Measurement{Value: after - before, Baseline: float64(n), Unit: "writes"}
	results["P10"] = bench.Measurement{Value: peak, Baseline: memoryLimit, Unit: "MiB", Notes: []string{
		fmt.Sprintf("%d Subscriptions of %d Offerings; VmHWM, the first list included", n, max(1, n/subscriptionsPerOffering)),
	}}
	return err
}

// measureFamily has a root, the only node, and a crowd that requires one.
func measureFamily(ctx context.Context, f *fixture) (map[string]bench.Measurement, error) {
	n := f.env.Scaled(familySize)
	return f.measureCascade(ctx, "P8", n, "node-1", []*v1alpha1.Subscription{subscription("root", "", "suite"), subscription("node-1", "root", "node")},
		func(i int) *v1alpha1.Subscription { return subscription(fmt.Sprintf("s-%d", i), "root", "part") })
}

// measureChain has each below the one before.
func measureChain(ctx context.Context, f *fixture) (map[string]bench.Measurement, error) {
	n := f.env.Scaled(chainSize)
	return f.measureCascade(ctx, "P9", n, "s-0", []*v1alpha1.Subscription{subscription("s-0", "", "plain")},
		func(i int) *v1alpha1.Subscription {
			return subscription(fmt.Sprintf("s-%d", i+1), fmt.Sprintf("s-%d", i), "plain")
		})
}

// measureCascade brings up a family, deletes one of those that hold it up, and waits
// until n have ended for it.
func (f *fixture) measureCascade(ctx context.Context, id string, n int, deleted string, first []*v1alpha1.Subscription, other func(i int) *v1alpha1.Subscription) (map[string]bench.Measurement, error) {
	var took time.Duration
	var delta counters
	rate, err := f.rawRateAround(ctx, func() (err error) {
		took, delta, err = f.runCascade(ctx, n, deleted, first, other)
		return err
	})
	size := float64(n)
	return map[string]bench.Measurement{
		id: {Value: took.Seconds(), Baseline: size / rate, Unit: "s", Notes: []string{
			fmt.Sprintf("%d members; the server takes %.0f status writes a second from %d hands", n, rate, workers),
		}},
		id + "r": {Value: delta.reconciles, Baseline: size, Unit: "reconciles", Notes: []string{fmt.Sprintf("%d members, in %.1f s", n, took.Seconds())}},
		id + "w": {Value: delta.writes, Baseline: size, Unit: "writes"},
	}, err
}

// runCascade returns how long the end of the family took, and what was done for it.
func (f *fixture) runCascade(ctx context.Context, n int, deleted string, first []*v1alpha1.Subscription, other func(i int) *v1alpha1.Subscription) (took time.Duration, delta counters, err error) {
	if err := f.startProvider(ctx); err != nil {
		return 0, counters{}, err
	}
	for _, s := range first {
		if err := f.Create(ctx, s); err != nil {
			return 0, counters{}, err
		}
	}
	if err := parallel(ctx, n, func(ctx context.Context, i int) error { return f.Create(ctx, other(i)) }); err != nil {
		return 0, counters{}, err
	}
	if err := f.waitForStates(ctx, "the family to be active", func(s states) bool { return s.ready == n+len(first) }); err != nil {
		return 0, counters{}, err
	}
	if err := f.waitForIdle(ctx); err != nil {
		return 0, counters{}, err
	}
	before, err := f.count(ctx)
	if err != nil {
		return 0, counters{}, err
	}

	start := f.clock.Now()
	if err := f.Delete(ctx, subscription(deleted, "", "plain")); err != nil {
		return 0, counters{}, err
	}
	if err := f.waitForStates(ctx, "the family to end", func(s states) bool { return s.deactivated >= n }); err != nil {
		return 0, counters{}, err
	}
	took = f.clock.Since(start)
	if err := f.waitForIdle(ctx); err != nil {
		return 0, counters{}, err
	}
	after, err := f.count(ctx)
	if err != nil {
		return 0, counters{}, err
	}
	s, err := f.states(ctx)
	if err == nil && s.deactivated != n+1 {
		err = fmt.Errorf("%d have ended, not %d", s.deactivated, n+1)
	}
	return took, after.since(before), err
}
