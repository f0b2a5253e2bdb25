// Package resolve chooses one version of each component in a root's closure.
//
// A locked version is a floor: without approval, the next lock has the same version or a
// higher one. See docs/design/catalog.md#lock-resolver.
package resolve

import (
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// DefaultBudget is the default number of candidates that one search may try.
const DefaultBudget = 50_000

// A resolver holds the state of one call of Resolve.
type resolver struct {
	catalog *snapshot.Catalog
	root    *snapshot.Item
	budget  int
	locked  map[string]*lock.Entry
	floors  map[string]string // Versions by component.
	steps   int
}

// Resolve computes the next lock of root, an item of c, or explains why there is
// none. Each search tries at most budget candidates. The result is deterministic.
func Resolve(c *snapshot.Catalog, root *snapshot.Item, budget int) Result {
	r := &resolver{catalog: c, root: root, budget: budget, locked: root.Lock.ByComponent(), floors: map[string]string{}}
	maps.Copy(r.floors, root.Lock.Floors)
	for component, entry := range r.locked {
		r.floors[component] = entry.Version
	}
	result := r.resolveClosure()
	if !result.Closure.OK() {
		result.Lock = root.Lock
		r.resolveDirect(&result)
	}
	result.Confirm = r.unconfirmed(result)
	result.Steps = r.steps
	return result
}

func (r *resolver) resolveClosure() Result {
	if r.root.VersionErr != nil && (len(r.root.Edges) > 0 || r.catalog.HasDependents(r.root)) {
		return Result{Closure: verdictf(InvalidVersion, "%v", r.root.VersionErr)}
	}
	if cycle := r.root.DeclaredCycle(); cycle != nil {
		return Result{Closure: cycleVerdict(cycle), DeclaredCycle: true}
	}
	for _, e := range r.root.Edges {
		if v := edgeVerdict(e); !v.OK() {
			return Result{Closure: v}
		}
	}
	result := r.resolveForward()
	if reason := result.Closure.Reason; reason == BudgetExceeded || reason == LockTooLarge {
		// New versions in the catalog must not invalidate a lock that still holds.
		if s := r.search(onlyLocked, r.floors); s.solved() {
			return r.accept(s, "; search for newer versions gave up: "+result.Closure.Message)
		}
	}
	return result
}

// resolveForward searches with all floors. If that fails, it looks for a downgrade
// to propose: first of the removed versions alone, then of any component.
func (r *resolver) resolveForward() Result {
	s := r.searchByPolicy(r.floors)
	if s.solved() {
		return r.accept(s, "")
	}
	remaining := maps.Clone(r.floors)
	maps.DeleteFunc(remaining, func(component, _ string) bool { return r.removed(component) })
	for _, floors := range []map[string]string{remaining, nil} {
		if s.unsolvable() && len(floors) < len(s.floors) {
			s = r.searchByPolicy(floors)
		}
	}
	switch {
	case s.solved():
		return r.downgrade(s)
	case s.unsolvable():
		return Result{Closure: r.explain(s.failure.cause)}
	default:
		return Result{Closure: verdictf(BudgetExceeded, "no result within the budget of %d steps or their equivalent in work; narrow the requirements or raise the budget", r.budget)}
	}
}

// searchByPolicy prefers the highest versions. If the root's updatePolicy is Hold, it
// first tries to keep the locked ones.
func (r *resolver) searchByPolicy(floors map[string]string) *search {
	if r.root.Hold && len(r.locked) > 0 {
		if s := r.search(holdLocked, floors); !s.unsolvable() {
			return s
		}
	}
	return r.search(advance, floors)
}

// accept turns a solved search into a result, with note added to its message.
func (r *resolver) accept(s *search, note string) Result {
	entries := make([]lock.Entry, 0, len(s.queue))
	for _, n := range s.queue[1:] {
		entries = append(entries, n.entry())
	}
	floors := map[string]string{}
	for component, floor := range r.floors {
		if n := s.nodes[component]; n != nil && n.chosen == nil {
			floors[component] = floor
		}
	}
	next, err := r.root.Lock.Next(entries, floors)
	if err != nil {
		return Result{Closure: verdictf(LockTooLarge, "%v", err)}
	}
	result := Result{Lock: next}
	var held []string
	for _, e := range r.root.Edges {
		chosen := s.nodes[e.Component].chosen
		d := Dependency{Name: e.Name, Ref: chosen.Ref, LockedVersion: chosen.Tag, HeldBack: s.heldBack(e)}
		if d.HeldBack != nil {
			held = append(held, fmt.Sprintf("%s %s (%s)", d.Name, d.HeldBack.Version, d.HeldBack.Because))
		}
		result.Dependencies = append(result.Dependencies, d)
	}
	if len(held) > 0 {
		note += "; held back: " + join(held, ", ", longList)
	}
	switch len(entries) {
	case 0:
		result.Closure = verdictf(NoDependencies, "no dependencies")
	case 1:
		result.Closure = verdictf(Resolved, "locked 1 component (revision %d)%s", next.Revision, note)
	default:
		result.Closure = verdictf(Resolved, "locked %d components (revision %d)%s", len(entries), next.Revision, note)
	}
	result.Direct = result.Closure
	return result
}

// unconfirmed returns the chosen versions that the caller must check still exist. It
// omits those of the previous lock if that is committed: its digest is in the root's
// status. After a crash between writing the spec and the status, nothing is omitted,
// although the lock is unchanged.
func (r *resolver) unconfirmed(result Result) []catalog.Ref {
	refs := map[catalog.Ref]bool{}
	if result.Closure.OK() {
		for _, e := range result.Lock.Entries {
			refs[e.Ref] = true
		}
	} else if result.Direct.OK() {
		for _, d := range result.Dependencies {
			refs[d.Ref] = true
		}
	}
	if r.root.Lock.Committed(r.root.CommittedDigest) {
		for _, e := range r.root.Lock.Entries {
			delete(refs, e.Ref)
		}
	}
	return slices.SortedFunc(maps.Keys(refs), catalog.Ref.Compare)
}

func (r *resolver) list(component string) snapshot.Listing {
	return r.catalog.List(r.root.Ref.Namespace, component)
}
