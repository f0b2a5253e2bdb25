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
	if err != nil {
		return nil, err
	}
	hours = slices.DeleteFunc(hours, func(h storedHour) bool { return !h.Final || h.Aggregation != snap.Aggregation })
	byHour := map[time.Time]charge.Claims{}
	if len(hours) == 0 {
		return byHour, nil
	}
	spans, err := readFinalSpans(ctx, snap, hours)
	if err != nil {
		return nil, err
	}
	t, err := newTally(ctx, snap, store.Scope{})
	if err != nil {
		return nil, err
	}
	for _, h := range hours {
		q := postgres.UsageQuery{ClusterID: snap.ClusterID, Aggregation: snap.Aggregation, First: h.Hour, End: h.Hour.Add(hour.Length)}
		q.Inline = during(spans, q.First, q.End)
		t.claims = charge.Claims{}
		byHour[q.First] = t.claims
		if err := postgres.ReadNamespaceTotals(ctx, snap.Tx, q, func(total postgres.Usage) { t.add(total, spans) }); err != nil {
			return nil, err
		}
	}
	return byHour, nil
}

// readFinalSpans is readSpans with each span cut to the hours whose charges are final. A span
// without a built-in meter has no hours.
func readFinalSpans(ctx context.Context, snap *store.Snapshot, hours []storedHour) ([]span, error) {
	spans, err := readSpans(ctx, snap, hours)
	if err != nil {
		return nil, err
	}
	watermarks, err := postgres.Watermarks(ctx, snap.Tx, snap.ClusterID, uidsOf(spans))
	if err != nil {
		return nil, err
	}
	for i := range spans {
		s := &spans[i]
		finalEnd := watermarks[s.UID].Add(hour.Length)
		switch {
		case len(s.Meters) == 0:
			s.EndWindow = time.Time{}
		case finalEnd.Before(s.EndWindow):
			s.EndWindow = finalEnd
		}
	}
	return spans, nil
}
