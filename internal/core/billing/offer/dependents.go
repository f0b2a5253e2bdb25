package offer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// maxListed is the maximum number of dependents named in a message.
const maxListed = 5

// A Subscriber holds the fields of a Subscription that affect Offering deletion.
type Subscriber struct {
	Key      ref.Key
	Offering ref.Key
	Ready    bool
}

// A Guard selects which dependents block the deletion of an Offering.
type Guard int

const (
	// GuardAll counts every dependent.
	GuardAll Guard = iota

	// GuardReady counts only ready dependents.
	GuardReady
)

// Deletable is like the function [Deletable], restricted to the dependents that g
// counts.
func (g Guard) Deletable(self ref.Key, subscribers []Subscriber, offerings []Offering) Verdict {
	if g == GuardReady {
		subscribers = slices.DeleteFunc(slices.Clone(subscribers), func(s Subscriber) bool { return !s.Ready })
		offerings = slices.DeleteFunc(slices.Clone(offerings), func(o Offering) bool { return !o.Ready })
	}
	return Deletable(self, subscribers, offerings)
}

// Deletable fails while an Offering has dependents: Subscriptions that reference
// it, in any state, or Offerings that require it and are not being deleted.
// Subscriptions are reported first. It is called at admission and again before
// the finalizer is removed.
func Deletable(self ref.Key, subscribers []Subscriber, offerings []Offering) Verdict {
	var bound, requiring []ref.Key
	for _, s := range subscribers {
		if s.Offering == self {
			bound = append(bound, s.Key)
		}
	}
	for _, o := range offerings {
		if o.Key != self && !o.Deleting && slices.Contains(o.Requires, self) {
			requiring = append(requiring, o.Key)
		}
	}
	switch {
	case len(bound) > 0:
		return Verdict{DependentSubscriptionsExist, fmt.Sprintf("offering %s is still referenced by subscriptions %s", self, list(bound))}
	case len(requiring) > 0:
		return Verdict{DependentOfferingsExist, fmt.Sprintf("offering %s is still required by dependent resources %s", self, list(requiring))}
	}
	return Verdict{}
}

// list sorts keys and formats the first maxListed, with a count of the rest.
func list(keys []ref.Key) string {
	slices.SortFunc(keys, ref.Compare)
	names := make([]string, 0, maxListed)
	for _, k := range keys[:min(len(keys), maxListed)] {
		names = append(names, k.String())
	}
	text := strings.Join(names, ", ")
	if more := len(keys) - maxListed; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
