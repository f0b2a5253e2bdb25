package subscription

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"sync"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// sourceIndex finds Subscriptions of one family (a tree linked by spec.parent) that
// bill the same workload. It holds the sorted usage sources of the active ones.
// Unlike an informer index it has a stable order, which keeps condition messages
// stable.
type sourceIndex struct {
	mu       sync.RWMutex
	families map[string][]indexedSource // By the uid of the root.
}

// An indexedSource points into an object of the informer cache. It is read-only.
type indexedSource struct {
	owner  *v1alpha1.Subscription
	source *v1alpha1.UsageSource
}

func compareSources(a, b indexedSource) int {
	return cmp.Or(
		cmp.Compare(a.source.Namespace, b.source.Namespace),
		cmp.Compare(a.source.Name, b.source.Name),
		cmp.Compare(a.source.ResourceType, b.source.ResourceType),
		a.owner.CreationTimestamp.Compare(b.owner.CreationTimestamp.Time),
		cmp.Compare(a.owner.UID, b.owner.UID),
	)
}

// activeSources returns the sources of an active family member, and otherwise nil.
func activeSources(s *v1alpha1.Subscription) []v1alpha1.UsageSource {
	if s == nil || s.Status.CompatibilityRoot == "" || s.Status.ActivatedAt == nil || s.Status.DeactivatedAt != nil {
		return nil
	}
	return s.Spec.UsageSources
}

// replace applies a watch event. Either argument may be nil.
func (x *sourceIndex) replace(before, after *v1alpha1.Subscription) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.families == nil {
		x.families = map[string][]indexedSource{}
	}
	for i := range activeSources(before) {
		root := before.Status.CompatibilityRoot
		entry := indexedSource{before, &before.Spec.UsageSources[i]}
		if at, ok := slices.BinarySearchFunc(x.families[root], entry, compareSources); ok {
			x.families[root] = slices.Delete(x.families[root], at, at+1)
		}
		if len(x.families[root]) == 0 {
			delete(x.families, root)
		}
	}
	for i := range activeSources(after) {
		root := after.Status.CompatibilityRoot
		entry := indexedSource{after, &after.Spec.UsageSources[i]}
		if at, ok := slices.BinarySearchFunc(x.families[root], entry, compareSources); !ok {
			x.families[root] = slices.Insert(x.families[root], at, entry)
		}
	}
}

// overlapping yields the other members of s's family that have a source which
// overlaps u. If only one of two sources has a namespace, only that one finds the
// other. The loop body must not use the index.
func (x *sourceIndex) overlapping(s *v1alpha1.Subscription, u v1alpha1.UsageSource) iter.Seq[*v1alpha1.Subscription] {
	return func(yield func(*v1alpha1.Subscription) bool) {
		x.mu.RLock()
		defer x.mu.RUnlock()
		for _, candidates := range candidateRanges(x.families[s.Status.CompatibilityRoot], u) {
			for _, c := range candidates {
				if c.owner.UID != s.UID && !objects.Consecutive(s, c.owner) && warning.Source(u).Overlaps(warning.Source(*c.source)) && !yield(c.owner) {
					return
				}
			}
		}
	}
}

// candidateRanges returns the entries whose namespace and name are compatible with u.
func candidateRanges(sorted []indexedSource, u v1alpha1.UsageSource) [][]indexedSource {
	namespace := func(e indexedSource) string { return e.source.Namespace }
	name := func(e indexedSource) string { return e.source.Name }
	var ranges [][]indexedSource
	for _, ns := range slices.Compact([]string{u.Namespace, ""}) {
		in := equalRange(sorted, namespace, ns)
		if u.Name == "" {
			ranges = append(ranges, in)
		} else {
			ranges = append(ranges, equalRange(in, name, u.Name), equalRange(in, name, ""))
		}
	}
	return ranges
}

func equalRange(sorted []indexedSource, field func(indexedSource) string, value string) []indexedSource {
	from := sort.Search(len(sorted), func(i int) bool { return field(sorted[i]) >= value })
	to := sort.Search(len(sorted), func(i int) bool { return field(sorted[i]) > value })
	return sorted[from:to]
}
