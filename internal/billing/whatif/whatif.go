// Package whatif computes what final charges would have been at other prices.
//
// It prices the stored allocations twice: at the proposed prices, and at the original
// ones. An hour is repriced only if the original prices reproduce its stored charges.
// Usage that was lost or arrived late therefore never shows as a price difference.
package whatif

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Request selects the charges to reprice.
type Request struct {
	Period       bill.Period
	Prices       Prices
	Subscription string     // The root of a subtree, as a uid or NAMESPACE/NAME. Empty for all.
	By           []bill.Key // Defaults to subscription and meter.
	ChargesOnly  bool       // Leaves out the idle shares of a month.
}

// A Result compares the final charges (before) with their amounts at the proposed
// prices (after). For a whole month, both include idle shares. It ignores other
// adjustments and omits groups that are zero on both sides.
type Result struct {
	bill.Diff

	Warnings []string `json:"-"`
}

// Compute reprices the final charges of a period. It only reads. It returns a
// *bill.InputError for an unknown Offering, and a *bill.RefusalError if the charges
// or the allocations that it needs are no longer stored.
func Compute(ctx context.Context, s *report.Snapshot, q Request) (Result, error) {
	if len(q.By) == 0 {
		q.By = []bill.Key{bill.BySubscription, bill.ByMeter}
	}
	if err := s.RequireRetained(ctx, q.Period); err != nil {
		return Result{}, err
	}
	in, err := loadInputs(ctx, s, q)
	if err != nil {
		return Result{}, err
	}
	r := &repricer{inputs: in, snapshot: s, before: bill.NewGrouping(q.By), after: bill.NewGrouping(q.By), charged: map[meter.Name]bool{}}
	r.withIdle = in.sharesIdle() && q.Period.IsMonth() && !q.ChargesOnly
	if r.usage, err = newUsageMatcher(ctx, s, q.Period, in); err != nil {
		return Result{}, err
	}
	for from := q.Period.From; from.Before(q.Period.To); {
		day := bill.Period{From: from, To: q.Period.To}
		if _, midnight := charge.Day.Span(from); midnight.Before(day.To) {
			day.To = midnight
		}
		if err := r.repriceDay(ctx, day); err != nil {
			return Result{}, err
		}
		from = day.To
	}
	if len(r.charged) > 0 && !r.usage.found {
		return Result{}, bill.Refuse(bill.Blocker{
			Reason: bill.ReasonDataDropped, Subject: q.Period.String(),
			Message: fmt.Sprintf("usage was charged, but no allocation with the aggregation %q is stored; check OPENCOST_AGGREGATE and ALLOCATION_RETENTION_DAYS", s.Aggregation),
		})
	}
	idleWarnings, err := r.shareIdle(ctx, q.Period)
	if err != nil {
		return Result{}, err
	}
	diff, err := bill.NewDiff(r.before, r.after)
	return Result{Diff: diff, Warnings: append(r.warnings(q.Prices), idleWarnings...)}, err
}

func (r *repricer) warnings(p Prices) []string {
	warnings := append(p.review(r.books[original]), r.omissions()...)
	for _, m := range slices.Sorted(maps.Keys(r.charged)) {
		if _, rated := r.books[proposed][0].Rates[m]; p.PriceBook != nil && !rated {
			warnings = append(warnings, fmt.Sprintf("the PriceBook replaces all rates and has none for %s, so that usage becomes free", meter.Lookup(m).Rate))
		}
	}
	if r.keptHours > 0 {
		warnings = append(warnings, fmt.Sprintf("charges that the stored usage does not reproduce keep their amounts (Subscription-hours: %d, first %s); "+
			"run provider-finops verify for details", r.keptHours, r.firstKept))
	}
	return warnings
}
