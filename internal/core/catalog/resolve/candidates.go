package resolve

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// A mode says how the previous lock restricts the candidates of a search. A floor is the
// lowest version allowed for a component, normally the locked one.
type mode int

const (
	advance    mode = iota // Only by its floors.
	holdLocked             // A usable locked version is its component's only candidate.
	onlyLocked             // Nothing but locked versions.
)

// candidates returns the versions to try for a component, in order. An empty
// floor allows all versions.
func (r *resolver) candidates(component string, m mode, floor string) []*snapshot.Item {
	all := r.list(component).Candidates
	locked := r.lockedItem(component)
	switch {
	case m != advance && locked != nil:
		return []*snapshot.Item{locked}
	case m == onlyLocked:
		return nil
	case locked != nil:
		// The locked version goes first among those of equal precedence.
		first := slices.IndexFunc(all, func(c *snapshot.Item) bool { return c.Version.Compare(locked.Version) == 0 })
		if at := slices.Index(all, locked); at != first {
			all = slices.Concat(all[:first], all[at:at+1], all[first:at], all[at+1:])
		}
	}
	if floor == "" {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), below(floor))
}

// below returns a test for downgrades from floor. If a hand-edited floor does not
// parse, every version counts as one.
func below(floor string) func(*snapshot.Item) bool {
	from, err := version.Parse(floor)
	return func(c *snapshot.Item) bool { return err != nil || !version.Forward(from, c.Version) }
}

// lockedItem returns the candidate with a component's locked version, or nil. Of
// several objects with that version it prefers the one in the lock.
func (r *resolver) lockedItem(component string) *snapshot.Item {
	entry := r.locked[component]
	if entry == nil {
		return nil
	}
	var found *snapshot.Item
	for _, c := range r.list(component).Candidates {
		if c.Tag == entry.Version && (found == nil || c.Ref == entry.Ref) {
			found = c
		}
	}
	return found
}

// removed reports whether a component's floor is no longer a candidate.
func (r *resolver) removed(component string) bool {
	return !r.available(component, r.floors[component])
}

func (r *resolver) available(component, tag string) bool {
	return slices.ContainsFunc(r.list(component).Candidates, func(c *snapshot.Item) bool { return c.Tag == tag })
}

// pinsLiterally reports whether e pins c's tag in the same spelling. Such a
// candidate is preferred when both 1.2.3 and v1.2.3 exist.
func pinsLiterally(e *snapshot.Edge, c *snapshot.Item) bool {
	pin, ok := e.Parsed.Exact()
	return ok && pin.String() == c.Tag
}
