// Package refcount finds the consumers of ComponentVersions and decides when a
// version may be deleted. Counts are always recomputed, so they cannot drift.
package refcount

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// MaxListed is the number of consumers that a status lists.
const MaxListed = 20

// A Consumer is an object that needs a ComponentVersion: another version that depends on
// it, a Release that requests its deployment, or a Target that it is deployed to.
type Consumer struct {
	Kind catalog.Kind
	Ref  catalog.Ref
}

// An Object is a possible consumer.
type Object struct {
	Consumer

	Deleting bool

	// Uses lists the versions that the object names, even without a ReferenceGrant. For a
	// ComponentVersion these are its resolved dependencies (lock entries), whether or not
	// its status confirms them, and the references of its direct dependencies. For a
	// Release it is the version to deploy. For a Target they are the versions in its
	// current and its published deployment plan.
	Uses []catalog.Ref
}

// Consumers are distinct and sorted: Releases, Targets, then ComponentVersions.
type Consumers []Consumer

var kindOrder = []catalog.Kind{catalog.Release, catalog.Target, catalog.ComponentVersion}

// Count returns the consumers of every version in use, given the objects of all
// namespaces. Releases and Targets count until they are gone. A ComponentVersion
// that is being deleted counts only while it is reachable from an object that
// counts, so versions that refer to each other can be deleted together.
func Count(objects []Object) map[catalog.Ref]Consumers {
	var live []Object
	deleting := map[catalog.Ref]Object{}
	for _, o := range objects {
		if o.Kind == catalog.ComponentVersion && o.Deleting {
			deleting[o.Ref] = o
		} else if slices.Contains(kindOrder, o.Kind) {
			live = append(live, o)
		}
	}
	counts := map[catalog.Ref]Consumers{}
	for ; len(live) > 0; live = live[1:] {
		for _, ref := range live[0].Uses {
			if live[0].Consumer != (Consumer{catalog.ComponentVersion, ref}) {
				counts[ref] = append(counts[ref], live[0].Consumer)
			}
			if blocked, ok := deleting[ref]; ok {
				delete(deleting, ref)
				live = append(live, blocked)
			}
		}
	}
	for ref, consumers := range counts {
		slices.SortFunc(consumers, func(a, b Consumer) int {
			return cmp.Or(slices.Index(kindOrder, a.Kind)-slices.Index(kindOrder, b.Kind), a.Ref.Compare(b.Ref))
		})
		counts[ref] = slices.Compact(consumers)
	}
	return counts
}

// A Summary is what the status of a version shows about its consumers.
type Summary struct {
	Count  int
	Listed Consumers // At most MaxListed.
	Hidden int       // Consumers in other namespaces whose names are withheld.
}

// Summarize names only the consumers in the version's namespace unless allNames
// is set, because every tenant can read a public catalog.
func (c Consumers) Summarize(namespace string, allNames bool) Summary {
	s := Summary{Count: len(c)}
	for _, consumer := range c {
		if !allNames && consumer.Ref.Namespace != namespace {
			s.Hidden++
		} else if len(s.Listed) < MaxListed {
			s.Listed = append(s.Listed, consumer)
		}
	}
	return s
}

// String says what blocks a deletion, without the names that are withheld.
func (s Summary) String() string {
	switch {
	case s.Count == 0:
		return "not referenced"
	case len(s.Listed) == 0:
		return fmt.Sprintf("referenced by %d in other namespaces", s.Hidden)
	case s.Count == 1:
		return fmt.Sprintf("referenced by %s %s", s.Listed[0].Kind, s.Listed[0].Ref)
	default:
		return fmt.Sprintf("referenced by %s %s and %d more", s.Listed[0].Kind, s.Listed[0].Ref, s.Count-1)
	}
}
