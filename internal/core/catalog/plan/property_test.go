package plan

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/Masterminds/semver/v3"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// Few components and versions make conflicts frequent.
const components, minors = 6, 4

func randomID(r *rand.Rand) string {
	return fmt.Sprintf("c%d@1.%d.0", r.IntN(components), r.IntN(minors))
}

func satisfies(tag, requirement string) bool {
	constraint, _ := semver.NewConstraint(requirement)
	return constraint.Check(semver.MustParse(tag))
}

// randomClosure returns a root and a valid lock, and adds new versions to the catalog.
func randomClosure(w *target, r *rand.Rand) []string {
	for {
		chosen := map[string]*snapshot.ComponentVersion{}
		for c := range components {
			text := fmt.Appendf(nil, "c%d@1.%d.0", c, r.IntN(minors))
			for d := range c {
				if r.IntN(3) == 0 {
					text = fmt.Appendf(text, " c%d%s:%s1.%d.0", d, []string{"", "", "", "!"}[r.IntN(4)], []string{"^", "^", "~", "<="}[r.IntN(4)], r.IntN(minors))
				}
			}
			cv := w.version(string(text))
			chosen[cv.Component] = cv
		}
		closure, valid := []string{chosen[fmt.Sprint("c", r.IntN(components))].Ref.Name}, true
		for i := 0; i < len(closure); i++ {
			for _, d := range w.version(closure[i]).Dependencies {
				cv := chosen[d.Component]
				valid = valid && satisfies(cv.Tag, d.Requirement)
				if !slices.Contains(closure, cv.Ref.Name) {
					closure = append(closure, cv.Ref.Name)
				}
			}
		}
		if valid {
			return closure
		}
	}
}

func TestRandomHistories(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(100) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			w, r := newTarget(t), rand.New(rand.NewPCG(seed, 1))
			for range 30 {
				for range 1 + r.IntN(3) {
					release := fmt.Sprintf("n%d/r%d", r.IntN(3), r.IntN(2))
					if r.IntN(4) == 0 {
						w.unbind(release)
						continue
					}
					closure := randomClosure(w, r)
					c := w.bind(release, closure[0], closure[1:]...)
					if c.Priority = r.Int32N(2); r.IntN(8) == 0 {
						c.Hold = &Cause{Reason: "Gated"}
					}
				}
				w.Now = w.Now.Add(time.Duration(r.IntN(10)) * time.Minute)

				// In each step, one version is missing and one cannot be rendered.
				all, before := maps.Clone(w.Versions), w.Published
				delete(w.Versions, ref(randomID(r)))
				want := Build(w.Input)
				r.Shuffle(len(w.Candidates), func(i, j int) { w.Candidates[i], w.Candidates[j] = w.Candidates[j], w.Candidates[i] })
				if got := w.publish(randomID(r)); !slices.Equal(encode(want), encode(got)) {
					w.equal(want, got)
				}
				w.Versions = all
				checkStep(w, before)
				for _, v := range want.Verdicts {
					seen[v.Reason]++
				}
			}
		})
	}
	for _, reason := range []string{"", ClusterWideConflict, NamespaceConflict, DowngradeRequired, NotResolved} {
		if seen[reason] == 0 {
			t.Errorf("no history had the reason %q", reason)
		}
	}
}

func checkStep(w *target, before Plan) {
	old, nodes := before.byID(), w.Published.byID()
	bound, names := map[catalog.Ref]bool{}, map[string]bool{}
	for _, c := range w.Candidates {
		bound[c.Release] = true
		was, incumbent := before.byRelease()[c.Release]
		if is, ok := w.Published.byRelease()[c.Release]; incumbent && (!ok || (is.Root != was.Root && is.Root != c.Root)) {
			w.t.Fatalf("incumbent %s changed from %v to %v", c.Release, was, is)
		}
	}
	for _, r := range w.Published.Releases {
		if !bound[r.Ref] {
			w.t.Fatalf("%s is published but not bound", r.Ref)
		}
	}
	for id, n := range nodes {
		names[n.Name] = true
		if n.Artifact.Repository != n.Ref.Name {
			w.t.Fatalf("%s at %s has the artifact of %q", id, n.Version, n.Artifact.Repository)
		}
		if was := old[id]; was != nil && (n.Instance == "" || n.Instance != was.Instance) && !satisfies(n.Version, ">="+was.Version) {
			w.t.Fatalf("%s was downgraded from %s to %s", id, was.Version, n.Version)
		}
		if len(n.Releases) == 0 {
			continue
		}
		if shared := nodes["cluster/"+n.Component]; shared != nil && shared != n && shared.ClusterWide {
			w.t.Fatalf("%s duplicates a cluster-wide node", id)
		}
		for _, d := range w.Versions[n.Ref].Dependencies {
			if !slices.ContainsFunc(n.DependsOn, func(id string) bool {
				return nodes[id].Component == d.Component && satisfies(nodes[id].Version, d.Requirement) && (!d.ClusterWide || nodes[id].InClusterScope())
			}) {
				w.t.Fatalf("%s lacks %+v", id, d)
			}
		}
	}
	for id := range before.dependencies() {
		if !names[old[id].Name] {
			w.t.Fatalf("%s was pruned while it had a dependant", id)
		}
	}
}
