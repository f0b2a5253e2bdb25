// Package resolver benchmarks dependency resolution on in-memory catalogs of
// component versions. A resolution chooses (locks) one version of every dependency of
// a root component. libsolv, an independent solver, serves as a baseline.
package resolver

import (
	"fmt"
	"math"
	"runtime"
	"syscall"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogtest"
	"github.com/provider-finops/provider-finops/test/bench"
)

const repetitions = 7

// Goals returns the benchmark of dependency resolution.
func Goals() []bench.Goal {
	return []bench.Goal{
		{ID: "S1", Title: "index a catalog and resolve its root", Ratio: "CPU time / CPU time of libsolv", Target: 0.2, AtMost: true, Run: load},
	}
}

// A fixture is an indexed catalog whose root depends on all other components.
type fixture struct {
	versions []snapshot.ComponentVersion
	catalog  *snapshot.Catalog
	result   resolve.Result
}

func newFixture(env *bench.Env) *fixture {
	f := &fixture{versions: catalogtest.Large(max(env.Scaled(500), 2), true)}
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
		start := cpuTime()
		runs := 0.0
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
