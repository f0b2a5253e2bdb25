package report

import (
	"context"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/forecast"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// An estimate is the settlement of the open months up to the end of a bill, and of the closed
// months that the next close settles again.
type estimate struct {
	complete bool // The months also need the charges that no contract can change.

	firstOpen time.Time
	months    []settlement.Month
	result    settlement.Result

	charges   []store.ChargeSum // Of the last month.
	projected []settlement.Line // What a forecast expects of it beyond the final charges.
	bound     map[string]bool   // If not nil, charges and projected have only these uids.
}

// estimatedPeriod returns the part of the bill in which months start.
func (r *entryReader) estimatedPeriod() bill.Period {
	p := r.query.Period
	if first := p.Month(); first.Start().Before(p.From) {
		p.From = first.End()
	}
	if r.query.FinalOnly {
		p.From = p.To
	}
	return p
}

// readEstimates visits the lines that closing the period's open months now would add. Like
// adjustments, they count in the first hour of the month that bills them.
func (r *entryReader) readEstimates(ctx context.Context, visit entryVisitor) error {
	if p := r.estimatedPeriod(); !p.From.Before(p.To) {
		return nil
	}
	settler, err := NewSettler(ctx, r.snapshot, r.uids, r.versions)
	if err != nil || settler == nil && r.contracts == nil {
		return err
	}
	if err := r.readMonths(ctx, settler); err != nil {
		return err
	}
	if err := r.accrueContracts(ctx); err != nil {
		return err
	}
	if r.estimate.result, err = settlement.Settle(nil, r.estimate.months...); err != nil {
		return err
	}
	r.estimate.result.Contracts = nil // They hold a copy of every charge.
	r.shares = map[string]map[forecast.Source]bill.Micros{}
	return r.visitLines(r.estimate.result.Lines, func(e bill.Entry) error {
		if e.Kind == "" && e.Concerns == bill.MonthOf(e.Time) {
			if r.shares[e.Version.UID] == nil {
				r.shares[e.Version.UID] = map[forecast.Source]bill.Micros{}
			}
			r.shares[e.Version.UID][forecast.Source{Meter: e.Meter, Currency: e.Currency}] = e.Amount
		}
		return visit(e, 0)
	})
}

// visitLines visits the selected lines that the period bills.
func (r *entryReader) visitLines(lines []settlement.Line, visit func(bill.Entry) error) error {
	p := r.estimatedPeriod()
	selected := setOf(r.uids)
	for _, l := range lines {
		e := l.Entry(r.versions[l.VersionID])
		e.Estimated = true
		if e.Time.Before(r.estimate.firstOpen) {
			e.Time = r.estimate.firstOpen
		}
		if e.Time.Before(p.From) || !r.withAccounts && (l.AccountUID != "" || !selected[l.UID]) {
			continue
		}
		if err := visit(e); err != nil {
			return err
		}
	}
	return nil
}

// readMonths sets the inputs of the estimate. settler is nil if no idle cost is shared.
func (r *entryReader) readMonths(ctx context.Context, settler *Settler) error {
	all, err := r.snapshot.Closes(ctx)
	if err != nil {
		return err
	}
	open, err := r.monthsToEstimate(ctx, all)
	r.estimate.firstOpen = all.FirstOpen()
	for i := 0; err == nil && i < len(open); i++ {
		var months []settlement.Month
		if months, err = settler.withChanged(ctx, open[i]); err == nil && r.contracts != nil {
			months, err = r.attachContracts(ctx, months, open[i])
		}
		r.estimate.months = append(r.estimate.months, months...)
	}
	return err
}

// withChanged returns an open month, preceded by the closed ones that its close settles again.
// A nil Settler returns none.
func (t *Settler) withChanged(ctx context.Context, month bill.Month) (months []settlement.Month, err error) {
	if t == nil {
		return nil, nil
	}
	if month.Start().Equal(t.closes.FirstOpen()) {
		if months, _, err = t.Changed(ctx); err != nil {
			return nil, err
		}
	}
	m, err := t.Current(ctx, month)
	return append(months, m), err
}

func (r *entryReader) attachContracts(ctx context.Context, months []settlement.Month, month bill.Month) ([]settlement.Month, error) {
	uids := r.contracts.Neighbors(r.uids)
	charged := uids
	if !r.estimate.complete {
		var err error
		if charged, err = r.contracts.bound(ctx, month, uids); err != nil {
			return nil, err
		}
		r.estimate.bound = setOf(charged)
	}
	charges, err := r.contracts.Charges(r.snapshot).Month(ctx, month, charged)
	if err != nil {
		return nil, err
	}
	r.estimate.charges = charges
	months, _, err = r.contracts.Attach(ctx, months, MonthQuery{Period: month, Charges: charges, UIDs: uids})
	if now := r.query.Now; err == nil && !now.IsZero() && month.Start().After(now) {
		future := months[len(months)-1].Contract
		future.Accounts = withoutMinimums(future.Accounts)
	}
	return months, err
}

func withoutMinimums(accounts []contract.Account) []contract.Account {
	accounts = slices.Clone(accounts)
	for i := range accounts {
		accounts[i].Minimum = nil
	}
	return accounts
}

// monthsToEstimate returns the open months of the bill that may have anything to settle, and
// the earlier ones that may draw on the same credits.
func (r *entryReader) monthsToEstimate(ctx context.Context, all store.Closes) ([]bill.Month, error) {
	p := r.estimatedPeriod()
	first := all.FirstOpen()
	if !p.From.Before(p.To) || !first.Before(p.To) {
		return nil, nil
	}
	p.To = p.LastMonth().End()
	span := p
	hasCredits := func(a contract.Account) bool {
		return len(a.Credits) > 0 && (a.DeletedAt.IsZero() || a.DeletedAt.After(first))
	}
	if first.After(p.From) || r.withAccounts && r.contracts != nil && slices.ContainsFunc(r.contracts.accounts, hasCredits) {
		span.From = first
	}
	months, err := bookedMonths(ctx, r.snapshot, span)
	if len(all) > 0 && !first.Before(span.From) {
		months = append(months, bill.MonthOf(first))
	}
	if p.IsMonth() {
		months = append(months, p.Month())
	}
	begun := slices.MinFunc([]time.Time{span.To, bill.MonthOf(r.query.Now).End()}, time.Time.Compare)
	for _, start := range r.contracts.MinimumMonths(begun) {
		if !start.Before(span.From) {
			months = append(months, bill.MonthOf(start))
		}
	}
	slices.Sort(months)
	return slices.Compact(months), err
}

// bookedMonths returns the months from the first to the last charge in p, and those that bill
// an adjustment. A month can be listed twice.
func bookedMonths(ctx context.Context, s *store.Snapshot, p bill.Period) (months []bill.Month, err error) {
	type row struct {
		bill.Period

		Adjusted []time.Time
	}
	span, err := postgres.One[row](ctx, s.Tx, s.Query("the months with charges", sqlFile("booked_months"), pgx.NamedArgs{"from": p.From, "to": p.To}))
	for _, start := range span.Adjusted {
		months = append(months, bill.MonthOf(start))
	}
	for month := bill.MonthOf(span.From); !span.From.IsZero() && !month.Start().After(span.To); month = month.Next() {
		months = append(months, month)
	}
	return months, err
}

// expecting returns the visitor for the entries of a bill that a forecast keeps: the final
// parts, without the estimates of contracts, which forecastContracts replaces.
func expecting(expect func(bill.Entry) error) entryVisitor {
	return func(e bill.Entry, provisional bill.Micros) error {
		e.Amount -= provisional
		if e.Estimated && e.Kind != "" {
			return nil
		}
		return expect(e)
	}
}

// projecting returns the visitor for the projected entries of a forecast. It keeps them for
// forecastContracts.
func (r *entryReader) projecting(ctx context.Context, expect func(bill.Entry) error) func(bill.Entry) error {
	if r.contracts == nil {
		return expect
	}
	period := r.query.Period.Month()
	return func(e bill.Entry) error {
		kind := statement.Charge
		if e.Estimated {
			kind = statement.Idle
		}
		if r.estimate.bound == nil || r.estimate.bound[e.Version.UID] {
			r.estimate.projected = append(r.estimate.projected, settlement.Line{
				Kind: kind, UID: e.Version.UID, Period: period, Meter: meter.Name(e.Meter), Currency: e.Currency, Amount: money.Micros(e.Amount),
			})
		}
		if selected, err := r.address(ctx, &e); !selected {
			return err
		}
		return expect(e)
	}
}

// forecastContracts visits what contracts add if the month ends as projected. It frees its
// inputs, so call it only once.
func (r *entryReader) forecastContracts(ctx context.Context, expect func(bill.Entry) error) error {
	if r.contracts == nil || len(r.estimate.months) == 0 {
		return nil
	}
	months := make([]settlement.Month, len(r.estimate.months))
	for i, m := range r.estimate.months {
		period := m.Period.Month()
		more := slices.DeleteFunc(slices.Clone(r.estimate.result.Lines), func(l settlement.Line) bool { return l.Kind != statement.Idle || l.Period != period })
		if i == len(months)-1 {
			more = append(more, r.projectedLines()...)
		}
		months[i].Contract = r.contracts.Propose(m.Contract, nil, more)
	}
	r.estimate.charges = nil
	r.estimate.projected = nil
	settled, err := settlement.Settle(nil, months...)
	if err != nil {
		return err
	}
	return r.visitLines(settled.Lines, func(e bill.Entry) error {
		if selected, err := r.address(ctx, &e); !selected {
			return err
		}
		return expect(e)
	})
}

// projectedLines replaces the provisional charges of the projected Subscriptions with the
// projection. Its quantities follow from the month's average price so far.
func (r *entryReader) projectedLines() []settlement.Line {
	type source struct {
		uid      string
		meter    meter.Name
		currency string
	}
	type total struct {
		Amount   money.Micros
		Quantity decimal.Decimal
	}
	lines := make([]settlement.Line, 0, len(r.estimate.projected))
	sums := map[source]total{}
	selected := setOf(r.uids)
	newest := map[string]int64{}
	for i := range r.estimate.charges {
		l := r.estimate.charges[i].Line("")
		key := source{l.UID, l.Meter, l.Currency}
		sums[key] = total{Amount: sums[key].Amount + l.Amount, Quantity: sums[key].Quantity.Add(l.Quantity)}
		if !r.estimate.charges[i].Final && (selected == nil || selected[l.UID]) {
			l.Amount = -l.Amount
			l.Quantity = decimal.Decimal{}.Sub(l.Quantity)
			lines = append(lines, l)
		}
	}
	for id, v := range r.versions {
		newest[v.UID] = max(newest[v.UID], id)
	}
	for _, l := range r.estimate.projected {
		if sum := sums[source{l.UID, l.Meter, l.Currency}]; sum.Amount > 0 && sum.Quantity.Sign() > 0 {
			quantity := new(big.Rat).Mul(sum.Quantity.Rat(), big.NewRat(int64(l.Amount), int64(sum.Amount)))
			l.Quantity = decimal.FromBig(charge.DecimalQuantity(quantity), -charge.QuantityDigits)
		}
		l.VersionID = newest[l.UID]
		lines = append(lines, l)
	}
	return lines
}

// setOf returns nil for nil.
func setOf(uids []string) map[string]bool {
	if uids == nil {
		return nil
	}
	set := make(map[string]bool, len(uids))
	for _, uid := range uids {
		set[uid] = true
	}
	return set
}
