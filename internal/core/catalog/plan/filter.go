package plan

import (
	"cmp"
	"fmt"
	"slices"
)

// filter returns the entries that a unique name or anti-affinity excludes. A new Release
// that is already rejected excludes nothing.
func filter(entries []*entry) map[*entry]*Cause {
	active := slices.DeleteFunc(slices.Clone(entries), func(e *entry) bool {
		return !e.incumbent() && (e.Hold != nil || e.DryRun)
	})
	slices.SortFunc(active, byPriority)
	excluded := map[*entry]*Cause{}
	for _, rule := range filterRules {
		for i, e := range active {
			for j, other := range active {
				if excluded[e] != nil {
					break
				}
				if i != j && outranks(other, e, j < i) {
					if cause := rule(e, other); cause != nil && excluded[other] == nil {
						excluded[e] = cause
					}
				}
			}
		}
	}
	return excluded
}

func byPriority(a, b *entry) int {
	return cmp.Or(cmp.Compare(b.Priority, a.Priority), a.Binding.Compare(b.Binding), a.Release.Compare(b.Release))
}

// outranks reports whether a may exclude b. Priority never counts against an incumbent
// of another namespace, or one tenant could uninstall another's workload.
func outranks(a, b *entry, higherPriority bool) bool {
	if (a.incumbent() || b.incumbent()) && a.Release.Namespace != b.Release.Namespace {
		return !b.incumbent()
	}
	// An incumbent whose change is on hold has nothing to replace another one with.
	if b.incumbent() && (a.Hold != nil || a.DryRun) {
		return false
	}
	return higherPriority
}

var filterRules = []func(e, winner *entry) *Cause{
	func(e, winner *entry) *Cause {
		if e.UniqueName == "" || e.UniqueName != winner.UniqueName {
			return nil
		}
		return &Cause{DuplicateName, fmt.Sprintf("Release %s has the same unique name %q; set a different spec.uniqueName to deploy both", winner.Release, e.UniqueName)}
	},
	func(e, winner *entry) *Cause {
		if !e.avoids(winner) && !winner.avoids(e) {
			return nil
		}
		return &Cause{AntiAffinity, fmt.Sprintf("anti-affinity with Release %s, which takes precedence", winner.Release)}
	},
}

func (e *entry) avoids(other *entry) bool { return e.Avoids != nil && e.Avoids(other.Labels) }
