package resolve

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogtest"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

// smallCatalog returns up to 5 components with up to 4 versions, and often cycles.
// Versions are digits and requirements list them, so bruteForce needs no parser.
func smallCatalog(rng *rand.Rand) []snapshot.ComponentVersion {
	names := []string{"a", "b", "c", "d", "e"}[:3+rng.IntN(3)]
	needs := func(n int) (dependencies []snapshot.Dependency) {
		for range n {
			tags := each(rng.Perm(4)[:1+rng.IntN(4)], strconv.Itoa)
			target := names[rng.IntN(len(names))]
			if rng.IntN(40) == 0 {
				target = "app"
			}
			dependencies = append(dependencies, catalogtest.Needs(target, strings.Join(tags, " || ")))
		}
		return dependencies
	}
	versions := []snapshot.ComponentVersion{catalogtest.Version("app", "1", needs(1+rng.IntN(3))...)}
	for _, name := range names {
		for tag := 3; tag >= 0; tag-- {
			versions = append(versions, catalogtest.Version(name, strconv.Itoa(tag), needs(rng.IntN(3))...))
		}
	}
	return versions
}

type assignment map[string]*snapshot.ComponentVersion

// valid checks the requirements of v and of everything below it.
func (a assignment) valid(v *snapshot.ComponentVersion, depth int) bool {
	return depth < len(a) && !slices.ContainsFunc(v.Dependencies, func(d snapshot.Dependency) bool {
		return !strings.Contains(d.Requirement, a[d.Component].Tag) || !a.valid(a[d.Component], depth+1)
	})
}

// bruteForce enumerates complete assignments in order of preference, without
// pruning, and returns the first valid one in the format of outcome, or "".
func bruteForce(versions []snapshot.ComponentVersion, floors map[string]string) string {
	chosen := assignment{}
	var enumerate func(queue []string) bool
	enumerate = func(queue []string) bool {
		if len(chosen) == len(queue) {
			return chosen.valid(&versions[0], 0)
		}
		component := queue[len(chosen)]
		for i := range versions {
			v := &versions[i]
			if v.Component != component || v.SourceRemoved || v.Tag < floors[component] {
				continue
			}
			next := slices.Clone(queue)
			for _, d := range v.Dependencies {
				if !slices.Contains(next, d.Component) {
					next = append(next, d.Component)
				}
			}
			slices.Sort(next[len(queue):])
			if chosen[component] = v; enumerate(next) {
				return true
			}
			delete(chosen, component)
		}
		return false
	}
	enumerate([]string{"app"})
	delete(chosen, "app")
	return strings.Join(each(slices.Sorted(maps.Keys(chosen)), func(c string) string { return c + " " + chosen[c].Tag }), "; ")
}

// TestAgainstBruteForce compares the resolver with an exhaustive search. It resolves
// each catalog with four random sets of available versions. The chosen versions (the
// lock) carry over to the next round as minimum versions (floors).
func TestAgainstBruteForce(t *testing.T) {
	reasons := map[Reason]int{}
	for seed := range uint64(1000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		versions := smallCatalog(rng)
		versions[0].Hold = seed%4 == 0
		for round := range 4 {
			for i := 1; i < len(versions); i++ {
				versions[i].SourceRemoved = rng.IntN(4) == 0
			}
			reasons[checkProperties(t, rng, versions)]++
			if t.Failed() {
				t.Fatalf("seed %d, round %d: %+v", seed, round, versions)
			}
		}
	}
	for _, reason := range []Reason{Resolved, CyclicDependency, NoMatchingVersion, DependencyConflict, LockedVersionRemoved, DowngradeRequired} {
		if reasons[reason] < 10 {
			t.Errorf("too few catalogs end in %s: %v", reason, reasons)
		}
	}
}

// checkProperties resolves versions[0], the root, and stores its new lock. The result
// must agree with bruteForce, downgrade only with approval, be independent of the
// catalog's order and stay the same when resolved again.
func checkProperties(t *testing.T, rng *rand.Rand, versions []snapshot.ComponentVersion) Reason {
	root, floors := &versions[0], map[string]string{}
	maps.Copy(floors, root.Lock.Floors)
	for _, e := range root.Lock.Entries {
		floors[e.Component] = e.Version
	}
	got, want := run(versions), bruteForce(versions, floors)
	reason := got.Closure.Reason
	wantEqual(t, got.Closure.OK(), want != "")
	wantEqual(t, got.Downgrades != "", want == "" && bruteForce(versions, nil) != "")
	if want != "" && !root.Hold {
		wantEqual(t, outcome(got), want)
	}
	for _, e := range got.Lock.Entries {
		wantEqual(t, e.Version >= floors[e.Component], true)
	}

	shuffled := slices.Clone(versions)
	rng.Shuffle(len(shuffled)-1, func(i, j int) { shuffled[i+1], shuffled[j+1] = shuffled[j+1], shuffled[i+1] })
	wantEqual(t, run(shuffled), got)

	if got.Downgrades != "" {
		root.AllowDowngrade = got.Downgrades
		got = run(versions)
		root.AllowDowngrade = ""
		wantEqual(t, got.Closure.Reason, Resolved)
	}
	if root.Lock = got.Lock; got.Closure.OK() {
		wantEqual(t, run(versions).Lock, got.Lock)
		// More versions never break a lock, whatever the budget.
		for i := range versions {
			versions[i].SourceRemoved = false
		}
		wantEqual(t, runWithin(versions, rng.IntN(10)).Closure.Reason, Resolved)
	}
	return reason
}

// The resolver must agree with libsolv, an independent dependency solver, on which
// random catalogs have a solution.
func TestConformanceLibsolv(t *testing.T) {
	libsolv := catalogtest.Libsolv{Program: tooltest.Path(t, "testsolv"), Dir: t.TempDir()}
	solvable, steps := 0, 0
	for seed := range uint64(1000) {
		versions := catalogtest.Random(seed)
		want, _, err := libsolv.Solve(t.Context(), versions)
		if err != nil {
			t.Fatal(err)
		}
		got := run(versions)
		if got.Closure.OK() != want || got.Closure.Reason == BudgetExceeded {
			t.Errorf("seed %d: got %v, but libsolv reports solvable=%t", seed, got.Closure, want)
		}
		if steps = max(steps, got.Steps); want {
			solvable++
		}
	}
	t.Logf("%d catalogs are solvable; the longest search took %d steps", solvable, steps)
	if solvable < 350 || solvable > 650 {
		t.Error("want about half of the catalogs to be solvable")
	}
}
