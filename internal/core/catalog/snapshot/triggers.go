package snapshot

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// Urgency says how soon a change in the catalog requires resolving dependencies again. A
// root is a ComponentVersion whose dependencies are resolved. Its lock, like a package
// manager's lock file, lists the versions chosen.
type Urgency int

// The urgencies, in ascending order. AfterSettling waits for a burst of changes to end;
// see [Delivery].
const (
	Never Urgency = iota
	AfterSettling
	Immediately
)

// Classify returns the urgency of a change for the roots that it affects. Before
// is nil for a creation, and after for a deletion. Fields that only the version's
// own resolution reads, such as its lock, affect no other root.
func Classify(before, after *ComponentVersion) Urgency {
	available := func(v *ComponentVersion) bool { return !v.Deleting && !v.SourceRemoved }
	sameDependency := func(a, b Dependency) bool {
		a.LockedVersion = b.LockedVersion
		return a == b
	}
	switch {
	case before == nil:
		return AfterSettling
	case after == nil, available(before) && !available(after), before.Component != after.Component, before.Tag != after.Tag:
		// A lock that names an unavailable version must not stay deployable.
		return Immediately
	case available(before) != available(after), before.ManifestDigest != after.ManifestDigest, before.Layer != after.Layer,
		before.Hold != after.Hold, !slices.EqualFunc(before.Dependencies, after.Dependencies, sameDependency):
		return AfterSettling
	default:
		return Never
	}
}

// Affected returns the sorted roots that have a changed component in their lock or might
// depend on it, even indirectly. The caller also reconciles the changed object.
func (c *Catalog) Affected(changed Component) []catalog.Ref {
	var roots []catalog.Ref
	for _, item := range c.lockedBy[changed.Key] {
		if c.searches(item.Ref.Namespace, changed.Namespace) {
			roots = append(roots, item.Ref)
		}
	}
	seen := map[string]bool{changed.Key: true}
	for queue := []string{changed.Key}; len(queue) > 0; queue = queue[1:] {
		for _, item := range c.dependents[queue[0]] {
			affected := c.searches(item.Ref.Namespace, changed.Namespace)
			if affected {
				roots = append(roots, item.Ref)
			}
			// A private root can reach a private component through a public one.
			if !seen[item.Component] && (affected || c.searches(changed.Namespace, item.Ref.Namespace)) {
				seen[item.Component] = true
				queue = append(queue, item.Component)
			}
		}
	}
	slices.SortFunc(roots, catalog.Ref.Compare)
	return slices.Compact(roots)
}

// A Delivery is a burst of changes in a namespace. Resolving in the middle of one
// could lock a combination that the complete delivery would not produce.
type Delivery struct {
	FirstChange, LastChange time.Time
	Scanning                bool // A registry scan is running.
	Urgent                  bool // A version was lost, or a user asked not to wait.
}

// Wait returns the time until the delivery has settled: no scan is running and
// nothing has changed for quiet, or limit has passed since the first change.
// The caller asks again when a scan ends.
func (d Delivery) Wait(now time.Time, quiet, limit time.Duration) time.Duration {
	if d.Urgent {
		return 0
	}
	wait := d.FirstChange.Add(limit).Sub(now)
	if !d.Scanning {
		wait = min(wait, d.LastChange.Add(quiet).Sub(now))
	}
	return max(wait, 0)
}
