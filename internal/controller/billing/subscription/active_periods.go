package subscription

import (
	"context"
	"iter"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// activePeriods returns a function that lists the activation and deactivation times
// of all activated Subscriptions, for the metric of how far charging lags behind.
// The key is the uid in the database; an object restored from a backup is stored
// under its old uid. The function returns false until the informer has synced.
func activePeriods(subscriptions informerStore, originalUID func(string) string) func(context.Context) (iter.Seq2[string, tick.ActivePeriod], bool) {
	return func(context.Context) (iter.Seq2[string, tick.ActivePeriod], bool) {
		if !subscriptions.HasSynced() {
			return nil, false
		}
		return func(yield func(string, tick.ActivePeriod) bool) {
			for _, o := range subscriptions.GetStore().List() {
				s, ok := o.(*v1alpha1.Subscription) // Shared with the cache; do not modify.
				if ok && s.Status.ActivatedAt != nil && !yield(originalUID(string(s.UID)), activePeriodOf(s)) {
					return
				}
			}
		}, true
	}
}

// activePeriodOf requires an activated Subscription.
func activePeriodOf(s *v1alpha1.Subscription) tick.ActivePeriod {
	period := tick.ActivePeriod{ActivatedAt: s.Status.ActivatedAt.Time}
	if at := s.Status.DeactivatedAt; at != nil {
		period.DeactivatedAt = at.Time
	}
	return period
}
