package contract

import (
	"cmp"
	"slices"
	"time"
)

// keptMonths is how long a deleted namespace stays selected, for edits that apply to ended months.
const keptMonths = 3

// A Namespace is one that exists.
type Namespace struct {
	Name, UID string
	Labels    map[string]string
}

// Select returns the next value of [SharedCost.Selected], ordered by name. A namespace of previous
// that is gone counts as deleted now, unless it already has a time.
func (s Selector) Select(namespaces []Namespace, previous []SelectedNamespace, now time.Time) (next []SelectedNamespace) {
	byName := make(map[string]Namespace, len(namespaces))
	for _, n := range namespaces {
		byName[n.Name] = n
		if s.Matches(n.Labels) {
			next = append(next, SelectedNamespace{Name: n.Name, UID: n.UID})
		}
	}
	oldest := now.AddDate(0, -keptMonths, 0)
	for _, p := range previous {
		if n, exists := byName[p.Name]; exists && (n.UID == p.UID || s.Matches(n.Labels)) {
			continue
		}
		if p.DeletedAt.IsZero() {
			p.DeletedAt = now.UTC().Truncate(time.Second)
		}
		if p.DeletedAt.After(oldest) {
			next = append(next, p)
		}
	}
	slices.SortFunc(next, func(a, b SelectedNamespace) int { return cmp.Compare(a.Name, b.Name) })
	return next
}
