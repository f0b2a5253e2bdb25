package contract

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Selector is a Kubernetes label selector, except that an empty one matches nothing.
type Selector struct {
	MatchLabels      map[string]string `json:"matchLabels,omitempty"`
	MatchExpressions []Requirement     `json:"matchExpressions,omitempty"`
}

// A Requirement is an entry of matchExpressions. One with an unknown operator is never met.
type Requirement struct {
	Key      string   `json:"key"`
	Operator string   `json:"operator"`
	Values   []string `json:"values,omitempty"`
}

// Matches reports whether labels meet the selector.
func (s Selector) Matches(labels map[string]string) bool {
	for key, want := range s.MatchLabels {
		if value, has := labels[key]; !has || value != want {
			return false
		}
	}
	unmet := slices.ContainsFunc(s.MatchExpressions, func(r Requirement) bool { return !r.met(labels) })
	return !unmet && !s.empty()
}

func (s Selector) empty() bool { return len(s.MatchLabels)+len(s.MatchExpressions) == 0 }

func (r Requirement) met(labels map[string]string) bool {
	value, has := labels[r.Key]
	switch r.Operator {
	case "In":
		return has && slices.Contains(r.Values, value)
	case "NotIn":
		return !has || !slices.Contains(r.Values, value)
	case "Exists":
		return has
	}
	return r.Operator == "DoesNotExist" && !has
}

// A Candidate is a Subscription whose account is to be found. Nil labels are unknown.
type Candidate struct {
	InMonth       map[string]string // Its namespace's labels as last recorded with it in the month.
	AtEnd         map[string]string // The same with any Subscription. They differ if this one ended earlier.
	Latest        map[string]string // The same as they are now.
	DeactivatedAt time.Time
}

// offboarding is how long a Subscription may outlive its account and still belong to it.
// The objects of a deleted composite are removed in no particular order.
const offboarding = time.Hour

type label struct{ key, value string }

// An Index finds the accounts that select a namespace without testing all.
type Index struct {
	byLabel map[label][]*Account // By one of their matchLabels.
	others  []*Account
}

// NewIndex indexes accounts, which must not change afterwards.
func NewIndex(accounts []Account) Index {
	x := Index{byLabel: map[label][]*Account{}}
	uses := map[label]int{}
	for i := range accounts {
		a := &accounts[i]
		if len(a.Selector.MatchLabels) == 0 {
			x.others = append(x.others, a)
			continue
		}
		labels := a.Selector.MatchLabels
		key := slices.MinFunc(slices.Collect(maps.Keys(labels)), func(p, q string) int { return uses[label{p, labels[p]}] - uses[label{q, labels[q]}] })
		rarest := label{key, labels[key]}
		x.byLabel[rarest] = append(x.byLabel[rarest], a)
		uses[rarest]++
	}
	return x
}

// selecting returns the accounts that match labels, oldest first.
func (x Index) selecting(labels map[string]string) []*Account {
	if labels == nil {
		return nil
	}
	found := slices.Clone(x.others)
	for key, value := range labels {
		found = append(found, x.byLabel[label{key, value}]...)
	}
	found = slices.DeleteFunc(found, func(a *Account) bool { return !a.Selector.Matches(labels) })
	slices.SortFunc(found, func(a, b *Account) int { return cmp.Or(a.CreatedAt.Compare(b.CreatedAt), cmp.Compare(a.UID, b.UID)) })
	return found
}

// Accounts returns the accounts that a Subscription belongs to in a month, oldest first. More
// than one is a conflict. labelledLater means that they select it only by a label that the
// namespace is known not to have had in the month.
func (x Index) Accounts(c Candidate, month bill.Month) (found []*Account, labelledLater bool) {
	for _, labels := range []map[string]string{c.InMonth, c.AtEnd} {
		if found := x.entitled(labels, c.DeactivatedAt, month); len(found) > 0 {
			return found, false
		}
	}
	found = x.entitled(c.Latest, c.DeactivatedAt, month)
	return found, len(found) > 0 && c.AtEnd != nil
}

// entitled returns the first that exist of these accounts that select the labels:
//
//  1. those that lasted until the month ended, and were created before it or the Subscription did;
//  2. those that lasted until the Subscription ended;
//  3. those that were created later.
//
// Of these, a deleted account counts only if all are deleted and it is the newest. Deleting a
// duplicate thus resolves a conflict.
func (x Index) entitled(labels map[string]string, deactivatedAt time.Time, month bill.Month) []*Account {
	ended := !deactivatedAt.IsZero()
	var current, departed, later []*Account
	for _, a := range x.selecting(labels) {
		before := !ended || a.CreatedAt.Before(deactivatedAt)
		switch {
		case before && a.ExistedAtEndOf(month):
			current = append(current, a)
		case a.DeletedAt.IsZero(), a.ExistedAtEndOf(month):
			later = append(later, a)
		case ended && before && deactivatedAt.Before(a.DeletedAt.Add(offboarding)):
			departed = append(departed, a)
		}
	}
	for _, found := range [][]*Account{current, departed, later} {
		if len(found) == 0 {
			continue
		}
		newest := found[len(found)-1]
		if live := slices.DeleteFunc(found, func(a *Account) bool { return !a.DeletedAt.IsZero() }); len(live) > 0 {
			return live
		}
		return []*Account{newest}
	}
	return nil
}
