package chargerun

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A usageTally sums the cluster's usage in newly finalized hours, and the parts that are
// not billed exactly once.
type usageTally struct {
	hours map[time.Time]charge.Claims // The current batch.
	sum   charge.Claims               // All committed batches.
	count int                         // The number of hours in sum.
}

// payerOf returns the index of meters in w.payers, adding it if necessary. The usage query groups
// its totals by this index, so Subscriptions with equal meters and bases share one to keep the
// result small.
func (w *batchWriter) payerOf(meters charge.Meters) int32 {
	same := func(a, b charge.Meter) bool { return a.Name == b.Name && a.Basis == b.Basis }
	var payer int32
	for _, known := range w.payers {
		if slices.EqualFunc(known, meters, same) {
			return payer
		}
		payer++
	}
	w.payers = append(w.payers, meters)
	return payer
}

// countUsage adds a total of one hour to the current batch's tally.
func (w *batchWriter) countUsage(total postgres.Usage) {
	window := total.Hour.UTC()
	if w.totals.tally.hours[window] == nil {
		w.totals.tally.hours[window] = charge.Claims{}
	}
	for s := range total.Selections(func(payer int32) charge.Meters { return w.payers[payer] }) {
		w.totals.tally.hours[window].Add(s, total.SubscriptionIndex == postgres.Claimed, w.plan.priceBooks)
	}
}

// recountUsage replaces the totals of hours that an earlier run counted without a Subscription
// that the batch has now charged, such as a restored one. Its usage would otherwise count
// both as billed and as unbilled when idle cost is divided. Only finalized hours count: the
// others, which may wait for a custom meter, would be recounted as unbilled.
func (w *batchWriter) recountUsage(ctx context.Context, tx pgx.Tx, b batch) error {
	end := hour.Earlier(w.plan.uncounted.First, b.hours.End)
	late := bill.Period{From: end}
	for _, s := range w.metered {
		windows := b.windows(s)
		if through, final := s.calculator.FinalThrough(w.plan.pinned, windows); final && s.chargeable() && windows.First.Before(end) {
			late.From = hour.Earlier(late.From, windows.First)
			late.To = hour.Later(late.To, hour.Earlier(end, through.Add(hour.Length)))
		}
	}
	if !late.From.Before(late.To) {
		return nil
	}
	byHour, err := unbilled.Recount(ctx, &store.Snapshot{Tx: tx, ClusterID: w.db.clusterID, Aggregation: w.db.aggregation}, late)
	if err != nil {
		return err
	}
	return postgres.AddUsageClaims(ctx, tx, w.db.allocationScope(), w.db.now, byHour)
}

// commitBatch adds the current batch to the totals.
func (t *usageTally) commitBatch() {
	for _, counted := range t.hours {
		t.sum.Merge(counted)
		t.count++
	}
	t.hours = nil
}

// logTotals logs the unclaimed and unrated share of each meter.
func (t *usageTally) logTotals(log logr.Logger) {
	if t.count == 0 {
		return
	}
	fields := []any{"hours", t.count}
	for _, m := range slices.SortedFunc(maps.Keys(t.sum), meter.Compare) {
		if c := t.sum[m]; c.Measured.Sign() > 0 {
			unclaimed, unrated := c.Shares()
			fields = append(fields, string(m), fmt.Sprintf("%s measured, %.1f %% unclaimed, %.1f %% without a rate",
				c.Measured.FloatString(5), 100*unclaimed, 100*unrated))
		}
	}
	log.Info("usage in newly finalized hours", fields...)
}
