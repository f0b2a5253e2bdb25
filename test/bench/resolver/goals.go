// Package resolver benchmarks dependency resolution on in-memory catalogs of
// component versions. A resolution chooses (locks) one version of every dependency of
// a root component. libsolv, an independent solver, serves as a baseline.
package resolver

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"syscall"
	"time"

	"github.com/Masterminds/semver/v3"

	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogtest"
	"github.com/provider-finops/provider-finops/test/bench"
)

const repetitions = 7

// Goals returns the benchmarks of dependency resolution. Each has an ID for "make bench
// ONLY=" and a target for its ratio.
func Goals() []bench.Goal {
	return []bench.Goal{
		{ID: "S1", Title: "index a catalog and resolve its root", Ratio: "CPU time / CPU time of libsolv", Target: 0.2, AtMost: true, Run: load},
		{ID: "S2", Title: "resolve in an indexed catalog", Ratio: "CPU time / CPU time of one range check per chosen dependency and candidate", Target: 5, AtMost: true, Run: againstChecks},
		{ID: "S2t", Title: "time for that resolution", Ratio: "CPU time / 100 ms", Target: 1, AtMost: true, Run: latency},
		{ID: "S3", Title: "growth of a resolution", Ratio: "CPU time per component / the same in a catalog a tenth the size", Target: 2, AtMost: true, Run: growth},
		{ID: "S4", Title: "agreement with libsolv", Ratio: "random catalogs with the same verdict, within the step budget / all", Target: 1, Run: agreement},
	}
}

// A fixture is an indexed catalog whose root depends on all other components.
type fixture struct {
	versions []snapshot.ComponentVersion
	catalog  *snapshot.Catalog
	result   resolve.Result
}

func newFixture(env *bench.Env, components int, conflicts bool) *fixture {
	f := &fixture{versions: catalogtest.Large(max(env.Scaled(components), 2), conflicts)}
	f.index()
	return f
}

func (f *fixture) index() { f.catalog = snapshot.New(snapshot.Objects{Versions: f.versions}) }

func (f *fixture) resolve() {
	f.result = resolve.Resolve(f.catalog, f.catalog.Get(f.versions[0].Ref), resolve.DefaultBudget)
}

// measure times run, and fails unless it produces a lock.
func (f *fixture) measure(run func()) (bench.Measurement, error) {
	m := bench.Measurement{Value: fastest(run), Unit: "ms"}
	if !f.result.Closure.OK() {
		return m, fmt.Errorf("cannot resolve the catalog: %s", f.result.Closure.Message)
	}
	m.Notes = []string{fmt.Sprintf("%d versions, %d locked in %d steps; the best of %d samples", len(f.versions), len(f.result.Lock.Entries), f.result.Steps, repetitions)}
	return m, nil
}

// fastest returns the lowest CPU time of run, in milliseconds. Each sample repeats
// run for 50 ms, so that short runs also pay for garbage collection.
func fastest(run func()) float64 {
	best := math.Inf(1)
	for range repetitions {
		runtime.GC()
		start, runs := cpuTime(), 0.0
		for ; runs == 0 || cpuTime()-start < 50*time.Millisecond; runs++ {
			run()
		}
		best = min(best, (cpuTime()-start).Seconds()*1000/runs)
	}
	return best
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // Fails only for invalid arguments.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func latency(_ context.Context, env *bench.Env) (bench.Measurement, error) {
	f := newFixture(env, 500, true)
	m, err := f.measure(f.resolve)
	m.Baseline = 100
	return m, err
}

// againstChecks compares a resolution with checking each chosen version's ranges against
// all candidates once.
func againstChecks(_ context.Context, env *bench.Env) (bench.Measurement, error) {
	f := newFixture(env, 500, true)
	m, err := f.measure(f.resolve)
	if err != nil {
		return m, err
	}
	locked := f.result.Lock.ByComponent()
	ranges, candidates := map[*semver.Constraints]string{}, map[string][]*semver.Version{}
	for i, v := range f.versions {
		candidates[v.Component] = append(candidates[v.Component], semver.MustParse(v.Tag))
		if e := locked[v.Component]; i > 0 && (e == nil || e.Ref != v.Ref) {
			continue
		}
		for _, d := range v.Dependencies {
			r, err := semver.NewConstraint(d.Requirement)
			if err != nil {
				return m, err
			}
			ranges[r] = d.Component
		}
	}
	m.Baseline = fastest(func() {
		for r, component := range ranges {
			for _, v := range candidates[component] {
				r.Check(v)
			}
		}
	})
	return m, nil
}

func growth(_ context.Context, env *bench.Env) (bench.Measurement, error) {
	m := bench.Measurement{Unit: "µs"}
	for _, components := range []int{200, 2000} {
		f := newFixture(env, components, false)
		total, err := f.measure(f.resolve)
		if err != nil {
			return m, err
		}
		m.Baseline, m.Value = m.Value, total.Value*1000/float64(len(f.result.Lock.Entries))
		m.Notes = append(m.Notes, total.Notes...)
	}
	return m, nil
}
