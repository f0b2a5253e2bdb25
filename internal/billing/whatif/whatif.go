// Package whatif computes what final charges would have been at other prices.
//
// It prices the stored usage twice: at the proposed prices, and at the original
// ones. An hour is repriced only if the original prices reproduce its stored charges.
// Usage that was lost or arrived late therefore never shows as a price difference.
package whatif

import (
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// A Request selects the charges to reprice.
type Request struct {
	Period       bill.Period
	Prices       Prices
	Subscription string     // The root of a subtree, as a uid or NAMESPACE/NAME. Empty for all.
	By           []bill.Key // Defaults to subscription and meter.
}

// A Result compares the final charges (before) with their amounts at the proposed
// prices (after). For a whole month, both include idle shares and contracts. It ignores other
// adjustments and omits groups that are zero on both sides.
type Result struct {
	bill.Diff

	Warnings []string `json:"-"`
}

// Compute reprices the final charges of a period. It only reads. It returns a
// *bill.InputError for an unknown Offering, and a *bill.RefusalError if the charges
// or the usage that it needs are no longer stored.
func Compute(ctx context.Context, s *store.Snapshot, q Request) (Result, error) {
	if err := s.RequireRetained(ctx, q.Period); err != nil {
		return Result{}, err
	}
	proposal, err := q.Prices.layer()
	if err != nil {
		return Result{}, err
	}
	proposal.Complete = true
	for name, o := range proposal.Offerings {
		o.ShareIdle = new(o.Terms.ShareIdle)
		proposal.Offerings[name] = o
	}
	r, err := newRepricer(ctx, s, q, proposal)
	if err != nil {
		return Result{}, err
	}
	sources := r.catalog.Names()
	for _, sub := range r.subscriptions {
		sub.sources = sources
	}
	warnings, err := r.compare(ctx, q)
	if err != nil {
		return Result{}, err
	}
	diff, err := bill.NewDiff(r.before, r.after)
	if err != nil {
		return Result{}, err
	}
	return Result{Diff: diff, Warnings: slices.Concat(q.Prices.review(r.books, r.catalog), r.omissions(), r.keptWarning(), warnings)}, nil
}

// compare sums the period at both prices, with all steps of the settlement if it is a month.
func (r *repricer) compare(ctx context.Context, q Request) (warnings []string, err error) {
	if slices.Contains(q.By, bill.ByAccount) {
		if err := r.nameAccounts(ctx, q.Period.LastMonth()); err != nil {
			return nil, err
		}
	}
	if q.Period.IsMonth() {
		if err := r.run(ctx, q.Period, []*rerating.Layer{r.proposal}); err != nil {
			return nil, err
		}
		return r.addSettlement(ctx, q.Period.Month())
	}
	if r.sharesIdle {
		r.countsQuantities = false
		warnings = append(warnings, "idle shares are not included; only what-if for a whole month shows how they would change")
	}
	if r.loader.HasPlatform() {
		warnings = append(warnings, "cloud costs and shared costs are not included; only what-if for a whole month has them")
	}
	if r.loader.HasContracts() {
		warnings = append(warnings, "monthly terms and contracts are not included; only what-if for a whole month applies them")
	}
	return warnings, r.run(ctx, q.Period, []*rerating.Layer{r.proposal})
}
