package lock

import (
	"cmp"
	"fmt"
	"slices"
)

// A Change is a component whose entry differs between two locks, the lists of resolved
// dependency versions. From is nil if it was added, and To is nil if it was removed.
type Change struct {
	Component string
	From, To  *Entry
}

// Diff returns the changes between two locks, sorted by component.
func Diff(from, to Lock) []Change {
	var changes []Change
	old := from.ByComponent()
	for component, entry := range to.ByComponent() {
		if before := old[component]; before == nil || !before.equal(*entry) {
			changes = append(changes, Change{Component: component, From: before, To: entry})
		}
		delete(old, component)
	}
	for component, entry := range old {
		changes = append(changes, Change{Component: component, From: entry})
	}
	slices.SortFunc(changes, func(a, b Change) int { return cmp.Compare(a.Component, b.Component) })
	return changes
}

// String describes the most significant difference, such as "c 1.0.0 -> 1.1.0".
func (c Change) String() string {
	switch {
	case c.From == nil:
		return fmt.Sprintf("%s %s added", c.Component, c.To.Version)
	case c.To == nil:
		return fmt.Sprintf("%s %s removed", c.Component, c.From.Version)
	case c.From.Version != c.To.Version:
		return fmt.Sprintf("%s %s -> %s", c.Component, c.From.Version, c.To.Version)
	case c.From.ManifestDigest != c.To.ManifestDigest:
		return fmt.Sprintf("%s %s changed content", c.Component, c.To.Version)
	case c.From.Ref != c.To.Ref:
		return fmt.Sprintf("%s %s moved to %s", c.Component, c.To.Version, c.To.Ref)
	default:
		return fmt.Sprintf("%s %s changed layer, scope or dependencies", c.Component, c.To.Version)
	}
}
