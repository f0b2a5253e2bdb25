// Package cascade predicts which Subscriptions a deletion deactivates. It has no rules
// of its own: it feeds each change back into gate.Decide, the controller's activation
// and deactivation logic, until nothing changes.
package cascade

import (
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Cluster is the state before the deletion.
type Cluster struct {
	// Subscriptions has the input of every Subscription. Parent, Family and Target are
	// derived from the others and need not be set.
	Subscriptions []gate.Input

	// Removed maps Subscriptions that no longer exist to their parents.
	Removed map[ref.Key]ref.Key
}

// An Outcome is the state after the deleted objects are gone. It identifies
// Subscriptions by their index in the Cluster.
type Outcome struct {
	Ends    map[int]gate.Decision
	Orphans []int // They stay active although their parent ends.
}

// Delete returns the consequences of deleting the Subscriptions with the given indexes.
// It leaves out what follows only from deletions that are already in progress.
func (c Cluster) Delete(deleted []int) Outcome {
	links := newLinks(c)
	out := Outcome{Ends: simulate(links, deleted)}

	var inProgress []int
	for i := range c.Subscriptions {
		if c.Subscriptions[i].Self.Deleting && !slices.Contains(deleted, i) {
			inProgress = append(inProgress, i)
		}
	}
	if len(inProgress) > 0 {
		anyway := simulate(links, inProgress)
		together := simulate(links, append(inProgress, deleted...))
		for i := range anyway {
			delete(together, i)
		}
		maps.Copy(together, out.Ends)
		out.Ends = together
	}

	for parent := range out.Ends {
		for _, child := range links.children[c.Subscriptions[parent].Self.Key] {
			if _, ends := out.Ends[child]; !ends && c.Subscriptions[child].Self.Active() && !c.Subscriptions[child].Self.Deleting {
				out.Orphans = append(out.Orphans, child)
			}
		}
	}
	slices.Sort(out.Orphans)
	return out
}
