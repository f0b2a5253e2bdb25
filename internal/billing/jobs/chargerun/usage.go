package chargerun

import (
	"context"
	"iter"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// openUsage opens the usage stream of a batch of hours. It skips the query if no
// Subscription in the batch is metered, that is, pays for usage.
func (w *batchWriter) openUsage(ctx context.Context, b batch) *objects.UsageStream {
	for _, s := range w.metered {
		if s.chargeable() && b.windows(s).Count() > 0 {
			return objects.OpenUsage(ctx, w.readConn, postgres.UsageQuery{
				ClusterID: w.db.clusterID, Aggregation: w.db.aggregation, First: b.hours.First, End: b.hours.End, TotalsFor: w.plan.uncounted,
			}, w.countUsage)
		}
	}
	return objects.NoUsage()
}

// meteredSubscriptions yields the version, active period, hours and bases of each metered
// Subscription.
func (w *batchWriter) meteredSubscriptions() iter.Seq[postgres.MeteredSubscription] {
	return func(yield func(postgres.MeteredSubscription) bool) {
		for _, s := range w.metered {
			u := postgres.MeteredSubscription{
				VersionID:   s.versionID,
				Active:      s.calculator.Active(),
				FirstWindow: s.windows.First,
				EndWindow:   s.windows.End,
				Meters:      s.calculator.Meters(),
				Payer:       w.payerOf(s.calculator.Meters()),
			}
			if s.windows.Current {
				u.EndWindow = w.plan.pinned.Hour.Add(hour.Length)
			}
			if !yield(u) {
				return
			}
		}
	}
}
