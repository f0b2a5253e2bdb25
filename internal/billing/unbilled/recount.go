package unbilled

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// Recount returns the totals of a period's hours as a charge run records them. Only metered
// Subscriptions whose charges for an hour are final count as its payers. It omits hours
// without final allocations of the snapshot's aggregation.
func Recount(ctx context.Context, snap *store.Snapshot, period bill.Period) (map[time.Time]charge.Claims, error) {
	hours, err := readHours(ctx, snap, period, period.To)
	hours = slices.DeleteFunc(hours, func(h storedHour) bool { return !h.Final || h.Aggregation != snap.Aggregation })
	if err != nil || len(hours) == 0 {
		return nil, err
	}
	spans, err := readFinalSpans(ctx, snap, hours)
	if err != nil {
		return nil, err
	}
	t, err := newTally(ctx, snap, store.Scope{})
	byHour := map[time.Time]charge.Claims{}
	for i := 0; err == nil && i < len(hours); i++ {
		q := postgres.UsageQuery{ClusterID: snap.ClusterID, Aggregation: snap.Aggregation, First: hours[i].Hour, End: hours[i].Hour.Add(hour.Length)}
		q.Inline = during(spans, q.First, q.End)
		t.claims = charge.Claims{}
		byHour[q.First] = t.claims
		err = postgres.ReadNamespaceTotals(ctx, snap.Tx, q, func(total postgres.Usage) { t.add(total, spans) })
	}
	return byHour, err
}

// readFinalSpans is readSpans with each span cut to its final, metered hours.
func readFinalSpans(ctx context.Context, snap *store.Snapshot, hours []storedHour) ([]span, error) {
	spans, err := readSpans(ctx, snap, hours)
	if err != nil {
		return nil, err
	}
	watermarks, err := postgres.Watermarks(ctx, snap.Tx, snap.ClusterID, uidsOf(spans))
	for i := range spans {
		s := &spans[i]
		if end := watermarks[s.UID].Add(hour.Length); len(s.Meters) == 0 {
			s.EndWindow = time.Time{}
		} else if end.Before(s.EndWindow) {
			s.EndWindow = end
		}
	}
	return spans, err
}
