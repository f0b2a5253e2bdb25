package statements

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A chargeSum adds up charge rows of one month that agree in the first five fields.
type chargeSum struct {
	UID       string
	VersionID int64
	Meter     meter.Name
	Currency  string // Empty if unknown.
	Final     bool

	Amount      money.Micros
	First, Last time.Time
	Rows        int
}

func isFinal(c chargeSum) bool       { return c.Final }
func isProvisional(c chargeSum) bool { return !c.Final }

// sumMonth returns a month's charges, both final and provisional (still changeable).
func sumMonth(ctx context.Context, snap *report.Snapshot, month bill.Period) ([]chargeSum, error) {
	sums, err := query[chargeSum](ctx, snap, "the charges", sqlFile("sum_month"), pgx.NamedArgs{"from": month.From, "to": month.To})
	if err != nil {
		return nil, err
	}
	// Usage has no currency only if PriceBooks of several currencies priced it.
	mixed := func(c chargeSum) bool { return c.Currency == "" && c.Meter != meter.Subscription }
	split, err := sumHours(ctx, snap, spansOf(sums, mixed), true)
	return append(slices.DeleteFunc(sums, mixed), split...), err
}

// sumHours returns the charges in one range of hours per Subscription, split by currency.
// onlySplit selects only those with several currencies. Per row it is much slower than
// sumMonth.
func sumHours(ctx context.Context, snap *report.Snapshot, within spans, onlySplit bool) ([]chargeSum, error) {
	if len(within) == 0 {
		return nil, nil
	}
	h := within.columns()
	args := pgx.NamedArgs{"uids": h.UIDs, "first": h.First, "last": h.Last, "only_split": onlySplit}
	return query[chargeSum](ctx, snap, "the charges", sqlFile("sum_hours"), args)
}

// sumLate returns the charges of earlier months that are on no invoice yet.
func sumLate(ctx context.Context, snap *report.Snapshot, month bill.Period) ([]chargeSum, error) {
	late, err := lateSpans(ctx, snap, month)
	if err != nil {
		return nil, err
	}
	return sumHours(ctx, snap, late, false)
}

func lateSpans(ctx context.Context, snap *report.Snapshot, month bill.Period) (spans, error) {
	late, err := snap.LateHours(ctx, month.From)
	all := make(spans, len(late))
	for _, c := range late {
		all[c.UID] = span{first: c.FirstHour, last: c.LastHour}
	}
	return all, err
}

// billable returns the final charges that precede their Subscription's first provisional
// hour. The next invoice starts after the last hour billed, so billing a later hour would
// skip the provisional one permanently.
func billable(ctx context.Context, snap *report.Snapshot, sums []chargeSum) ([]chargeSum, error) {
	final, shortened := spansOf(sums, isFinal), spans{}
	for uid, provisional := range spansOf(sums, isProvisional) {
		if f, ok := final[uid]; ok && !f.last.Before(provisional.first) {
			shortened[uid] = span{first: f.first, last: provisional.first.Add(-hour.Length)}
		}
	}
	result, err := sumHours(ctx, snap, shortened, false)
	for _, c := range sums {
		if _, replaced := shortened[c.UID]; c.Final && !replaced {
			result = append(result, c)
		}
	}
	return result, err
}

// LateHours returns the hours of earlier months whose unbilled charges, final or not, go
// on this month's invoices. There are none if the month is already invoiced, or if an
// earlier month must be invoiced first.
func LateHours(ctx context.Context, snap *report.Snapshot, month bill.Period) (Hours, error) {
	history, err := readClosings(ctx, snap)
	if err != nil || history.closed(month) {
		return Hours{}, err
	}
	if earlier, err := earlierOpenMonths(ctx, snap, history, month); err != nil || len(earlier) > 0 {
		return Hours{}, err
	}
	late, err := lateSpans(ctx, snap, month)
	return late.columns(), err
}
