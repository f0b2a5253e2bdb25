package offer

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// TestGuard checks which dependents block the deletion of an Offering: all of them
// by default, or only ready ones with GuardReady.
func TestGuard(t *testing.T) {
	self := ref.Key{Namespace: "catalogue", Name: "base"}
	subscriber := func(ready bool) []Subscriber {
		return []Subscriber{{Key: ref.Key{Namespace: "acme", Name: "s"}, Offering: self, Ready: ready}}
	}
	requiring := func(ready bool) []Offering {
		return []Offering{{Key: ref.Key{Namespace: "catalogue", Name: "top"}, Requires: []ref.Key{self}, Ready: ready}}
	}
	cases := map[string]struct {
		reason      string
		guard       Guard
		subscribers []Subscriber
		offerings   []Offering
		want        Reason
	}{
		"AllUnreadySubscriber": {reason: "GuardAll counts unready Subscriptions, which may have charges to finalize.", subscribers: subscriber(false), want: DependentSubscriptionsExist},
		"AllUnreadyOffering":   {reason: "GuardAll counts unready Offerings.", offerings: requiring(false), want: DependentOfferingsExist},
		"ReadyIgnoresUnready":  {reason: "GuardReady ignores unready dependents.", guard: GuardReady, subscribers: subscriber(false), offerings: requiring(false)},
		"ReadySubscriber":      {reason: "GuardReady counts ready Subscriptions.", guard: GuardReady, subscribers: subscriber(true), want: DependentSubscriptionsExist},
		"ReadyOffering":        {reason: "GuardReady counts ready Offerings.", guard: GuardReady, offerings: requiring(true), want: DependentOfferingsExist},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.guard.Deletable(self, tc.subscribers, tc.offerings).Reason); diff != "" {
				t.Errorf("%s\nDeletable(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
