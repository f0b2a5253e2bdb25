package statements

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

type chargeSum = store.ChargeSum

func isFinal(c chargeSum) bool       { return c.Final }
func isProvisional(c chargeSum) bool { return !c.Final }

// sumLate returns the charges of earlier months that are on no invoice yet.
func sumLate(ctx context.Context, r store.ChargeReader, month bill.Month) ([]chargeSum, error) {
	late, err := r.Snapshot.LateHours(ctx, month.Start())
	if err != nil {
		return nil, err
	}
	return r.Hours(ctx, late)
}

func lateSpans(ctx context.Context, snap *store.Snapshot, month bill.Month) (spans, error) {
	late, err := snap.LateHours(ctx, month.Start())
	if err != nil {
		return nil, err
	}
	all := make(spans, len(late))
	for _, c := range late {
		all[c.UID] = span{first: c.FirstHour, last: c.LastHour}
	}
	return all, nil
}

// billable returns the final charges that precede their Subscription's first provisional
// hour. The next invoice starts after the last hour billed, so billing a later hour would
// skip the provisional one permanently.
func billable(ctx context.Context, r store.ChargeReader, sums []chargeSum) ([]chargeSum, error) {
	final := spansOf(sums, isFinal)
	shortened := spans{}
	for uid, provisional := range spansOf(sums, isProvisional) {
		if f, ok := final[uid]; ok && !f.last.Before(provisional.first) {
			shortened[uid] = span{first: f.first, last: provisional.first.Add(-hour.Length)}
		}
	}
	result, err := r.Hours(ctx, shortened.list())
	if err != nil {
		return nil, err
	}
	for _, c := range sums {
		if _, replaced := shortened[c.UID]; c.Final && !replaced {
			result = append(result, c)
		}
	}
	return result, nil
}

// LateHours returns the hours of earlier months whose unbilled charges, final or not, go
// on this month's invoices. There are none if the month is already invoiced, or if an
// earlier month must be invoiced first.
func LateHours(ctx context.Context, snap *store.Snapshot, period bill.Month) (Hours, error) {
	loader, err := month.NewLoader(ctx, snap, month.Options{TermsOnly: true})
	if err != nil {
		return Hours{}, err
	}
	if loader.Closes().Closed(period) {
		return Hours{}, nil
	}
	earlier, err := loader.DueBefore(ctx, period)
	if err != nil {
		return Hours{}, err
	}
	if len(earlier) > 0 {
		return Hours{}, nil
	}
	late, err := lateSpans(ctx, snap, period)
	if err != nil {
		return Hours{}, err
	}
	return late.columns(), nil
}
