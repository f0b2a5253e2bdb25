package report

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/forecast"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// estimatedSpan returns the months that start within the bill. Like adjustments, estimates count
// in the first hour of a month.
func (r *entryReader) estimatedSpan() month.Span {
	p := r.query.Period
	span := month.Span{First: p.Month(), Last: p.LastMonth(), Now: r.query.Now, WithAccounts: r.withAccounts}
	if span.First.Start().Before(p.From) {
		span.First = span.First.Next()
	}
	if r.query.FinalOnly {
		span.First = span.Last.Next()
	}
	return span
}

// readEstimates visits the lines that closing the period's open months now would add.
func (r *entryReader) readEstimates(ctx context.Context, visit entryVisitor) (err error) {
	subs := month.Subscriptions{UIDs: r.uids, Versions: r.versions}
	if r.estimate, err = r.loader.Estimate(ctx, subs, r.estimatedSpan()); err != nil {
		return err
	}
	if err := r.accrueContracts(ctx); err != nil {
		return err
	}
	lines, err := r.estimate.Settle(ctx)
	if err != nil {
		return err
	}
	r.draws = settlement.Draws(lines)
	r.lastDraws = settlement.DrawsFor(r.query.Period.LastMonth(), lines)
	r.shares = map[string]map[forecast.Source]bill.Micros{}
	return r.visitLines(lines, func(e bill.Entry) error {
		if e.Kind == bill.KindIdle && e.Concerns == bill.MonthOf(e.Time) {
			if r.shares[e.Version.UID] == nil {
				r.shares[e.Version.UID] = map[forecast.Source]bill.Micros{}
			}
			r.shares[e.Version.UID][forecast.Source{Meter: e.Meter, Currency: e.Currency}] = e.Amount
		}
		return visit(e, 0)
	})
}

// visitLines visits the parts of the selected lines that count in the period. What follows from
// late charges counts in their month, and the rest in the month that bills it.
func (r *entryReader) visitLines(lines []settlement.Line, visit func(bill.Entry) error) error {
	span := r.estimatedSpan()
	visitPart := func(l settlement.Line, amount money.Micros, counted bill.Month) error {
		if amount == 0 || counted < span.First || counted > span.Last {
			return nil
		}
		l.Amount = amount
		e := l.Entry(r.versions[l.VersionID])
		e.Estimated = true
		e.Time = counted.Start()
		return visit(e)
	}
	closes := r.loader.Closes()
	selected := bill.Select(r.uids)
	for _, l := range lines {
		if !r.withAccounts && (l.AccountUID != "" || !selected.Has(l.UID)) {
			continue
		}
		if err := visitPart(l, l.Late, l.Period); err != nil {
			return err
		}
		if err := visitPart(l, l.Amount-l.Late, closes.BillingMonth(l.Period)); err != nil {
			return err
		}
	}
	return nil
}

// expecting returns the visitor for the entries of a bill that a forecast keeps: the final
// parts, without the estimates of contracts, which forecastContracts replaces.
func expecting(expect func(bill.Entry) error) entryVisitor {
	return func(e bill.Entry, provisional bill.Micros) error {
		if e.Estimated && e.Kind.Contractual() {
			return nil
		}
		e.Amount -= provisional
		return expect(e)
	}
}

// projecting returns the visitor for the projected entries of a forecast. It keeps them for
// forecastContracts.
func (r *entryReader) projecting(ctx context.Context, expect func(bill.Entry) error) func(bill.Entry) error {
	if !r.loader.HasContracts() {
		return expect
	}
	period := r.query.Period.Month()
	return func(e bill.Entry) error {
		r.estimate.Expect(settlement.Line{
			Kind: e.Definition().Kind, UID: e.Version.UID, Period: period, Meter: meter.Name(e.Meter), Currency: e.Currency, Amount: money.Micros(e.Amount),
		})
		return r.visitAddressed(ctx, e, expect)
	}
}

// forecastContracts visits what contracts add if the month ends as projected. Call it only once.
func (r *entryReader) forecastContracts(ctx context.Context, expect func(bill.Entry) error) error {
	lines, err := r.estimate.Forecast()
	if err != nil {
		return err
	}
	return r.visitLines(lines, func(e bill.Entry) error { return r.visitAddressed(ctx, e, expect) })
}
