package month

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/accrual"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// A Span is the part of a bill whose open months are estimated.
type Span struct {
	First, Last bill.Month // It is empty if Last precedes First.

	// Now limits the accounts' minimums to the months that have begun. Without it, the estimated
	// shortfalls and prepaid credits can be wrong.
	Now time.Time

	// WithAccounts means that the lines of accounts are needed. Those depend on what earlier open
	// months draw on the same credits.
	WithAccounts bool
}

// monthsToEstimate returns the open months that the estimate of a span settles, oldest first.
func (l *Loader) monthsToEstimate(ctx context.Context, span Span) ([]bill.Month, error) {
	firstOpen := l.closes.FirstOpen()
	first := max(span.First, firstOpen)
	if span.Last < first {
		return nil, nil
	}
	if span.WithAccounts && l.hasCredits(firstOpen) {
		first = firstOpen
	}
	if first == span.Last && span.First == span.Last {
		return []bill.Month{first}, nil
	}

	lastBegun := min(span.Last, bill.MonthOf(span.Now))
	open, err := l.openMonths(ctx, first, span.Last.Next(), lastBegun.Next())
	if err != nil {
		return nil, err
	}
	months := slices.Collect(maps.Keys(open))      // A zero fee counts, because more of it can accrue.
	if first == firstOpen && !firstOpen.IsZero() { // It bills the changes of closed months.
		months = append(months, firstOpen)
	}
	if span.First == span.Last {
		months = append(months, span.Last)
	}
	slices.Sort(months)
	return slices.Compact(months), nil
}

// MembersFor returns the Subscriptions that can have amounts of an account in the estimate of a
// span, or in more months.
func (l *Loader) MembersFor(ctx context.Context, accountUID string, span Span, more ...bill.Month) ([]string, error) {
	months, err := l.monthsToEstimate(ctx, span)
	if err != nil {
		return nil, err
	}
	changed, err := l.changedMonths(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range changed.retained {
		months = append(months, c.month)
	}
	return l.Members(ctx, accountUID, slices.Concat(months, more)...)
}

// An Estimate holds the open months up to the end of a bill, and the closed months that the
// next close settles again, as far as the bill depends on them. The zero value has none.
type Estimate struct {
	Open []bill.Month // Oldest first.

	loader *Loader
	subs   Subscriptions
	months []settlement.Month

	// changedEnd is the month before which months has the changed ones. It is zero if it has none.
	changedEnd bill.Month

	// Settle sets these: the idle shares, and the contract lines of the closed months.
	shares, resettled []settlement.Line

	// These are of the last month: the Subscriptions whose charges were read, those charges, and
	// what a forecast expects beyond the final ones.
	charged   bill.Selection
	charges   []store.ChargeSum
	projected []settlement.Line
}

// Estimate loads what closing the open months of a span now would settle.
func (l *Loader) Estimate(ctx context.Context, subs Subscriptions, span Span) (Estimate, error) {
	return l.estimate(ctx, subs, span, l.underContract)
}

// A chargeFilter returns those of the Subscriptions in uids whose charges of a month are read.
// In both, nil selects all.
type chargeFilter func(m *contract.Membership, uids []string) []string

func allCharges(_ *contract.Membership, uids []string) []string { return uids }

// underContract leaves out the Subscriptions whose amounts no contract can change, unless the
// others are so many that a list would be slower than reading all.
func (l *Loader) underContract(m *contract.Membership, uids []string) []string {
	if !l.catalog.Empty() {
		return uids
	}
	needed := m.UnderContract(bill.Select(uids))
	if len(needed) > l.parties.Len()/2 {
		return uids
	}
	return needed
}

func (l *Loader) estimate(ctx context.Context, subs Subscriptions, span Span, filter chargeFilter) (Estimate, error) {
	if span.Last < span.First {
		return Estimate{}, nil
	}
	computes, err := l.Computes(ctx, subs)
	if err != nil {
		return Estimate{}, err
	}
	if !computes {
		return Estimate{}, nil
	}
	e := Estimate{loader: l, subs: subs}
	if e.Open, err = l.monthsToEstimate(ctx, span); err != nil {
		return Estimate{}, err
	}
	for _, month := range e.Open {
		if err := e.add(ctx, month, span.Now, filter); err != nil {
			return Estimate{}, err
		}
	}
	if l.closes.Closed(span.Last) {
		return e, e.addLate(ctx, span.Last.Next())
	}
	return e, nil
}

// addLate loads the changed months before end, if one of them has late charges.
func (e *Estimate) addLate(ctx context.Context, end bill.Month) error {
	l := e.loader
	changed, err := l.changedMonths(ctx)
	if err != nil {
		return err
	}
	if !changed.anyBefore(end, isLate) {
		return nil
	}
	requests, err := l.changedBefore(ctx, end)
	if err != nil {
		return err
	}
	e.changedEnd = end
	e.months, err = l.loadAll(ctx, requests, view{Subscriptions: e.subs})
	return err
}

// add loads an open month.
func (e *Estimate) add(ctx context.Context, month bill.Month, now time.Time, filter chargeFilter) error {
	l := e.loader
	if l.hasContracts {
		membership, err := l.Membership(ctx, month)
		if err != nil {
			return err
		}
		uids := filter(membership, l.parties.Neighbors(e.subs.UIDs))
		e.charged = bill.Select(uids)
		if e.charges, err = l.chargeReader().Month(ctx, month, uids); err != nil {
			return err
		}
	}
	r := request{month: month, idle: true, contract: true, charges: e.charges}
	v := view{Subscriptions: e.subs}
	var (
		months []settlement.Month
		err    error
	)
	if month == l.closes.FirstOpen() {
		e.changedEnd = month
		months, err = l.loadWithChanged(ctx, r, v)
	} else {
		months, err = l.loadAll(ctx, []request{r}, v)
	}
	if err != nil {
		return err
	}
	if c := months[len(months)-1].Contract; c != nil {
		c.Record = c.At(now)
	}
	e.months = append(e.months, months...)
	return nil
}

// Accrue makes the contracts of an open month apply to an accrued view: to the fees that have
// accrued beyond those charged, and with minimums only for the hours that have begun.
func (e *Estimate) Accrue(view accrual.View, month bill.Month, fees []settlement.Line) (err error) {
	for i := range e.months {
		m := &e.months[i]
		if m.Month != month || m.Contract == nil {
			continue
		}
		m.Contract = e.loader.withLines(m.Contract, fees)
		if m.Contract.Accounts, err = view.Minimums(m.Contract.Accounts, month); err != nil {
			return err
		}
	}
	return nil
}

// AccruePools makes the fixed pools of the open months count only for the hours that have begun.
func (e *Estimate) AccruePools(view accrual.View) {
	for _, m := range e.months {
		if m.Contract != nil && slices.Contains(e.Open, m.Month) {
			m.Contract.Platform = m.Contract.Prorated(func(whole bill.Micros) bill.Micros { return view.Begun(whole, m.Month) })
		}
	}
}

// Settle returns the lines that closing the months would book, with their Late parts.
func (e *Estimate) Settle(ctx context.Context) ([]settlement.Line, error) {
	if len(e.months) == 0 {
		return nil, nil
	}
	result, err := settlement.Settle(nil, e.months...)
	if err != nil {
		return nil, err
	}
	e.shares = ofKind(result.Lines, bill.KindIdle)
	lines, err := e.loader.markLate(ctx, result.Lines, e.changedEnd, view{Subscriptions: e.subs})
	if err != nil {
		return nil, err
	}
	for _, l := range lines {
		if l.Kind.Contractual() && e.isClosed(l) {
			e.resettled = append(e.resettled, l)
		}
	}
	return lines, nil
}

func (e *Estimate) isClosed(l settlement.Line) bool { return e.loader.closes.Closed(l.Period) }

func ofKind(lines []settlement.Line, kind bill.Kind) (found []settlement.Line) {
	for _, l := range lines {
		if l.Kind == kind {
			found = append(found, l)
		}
	}
	return found
}

// Expect adds a charge or an idle share that a forecast projects for the last month, beyond
// the final charges. It needs neither a quantity nor a version.
func (e *Estimate) Expect(l settlement.Line) {
	if e.hasContracts() && e.charged.Has(l.UID) {
		e.projected = append(e.projected, l)
	}
}

func (e *Estimate) hasContracts() bool { return len(e.months) > 0 && e.loader.hasContracts }

// Forecast returns the lines that contracts add if the last month ends as expected. It must
// follow Settle. It frees its inputs, so call it only once.
func (e *Estimate) Forecast() ([]settlement.Line, error) {
	if !e.hasContracts() {
		return nil, nil
	}
	projection := e.projection()
	e.charges = nil
	e.projected = nil
	months := slices.Clone(e.months)
	last := &months[len(months)-1]
	if slices.Contains(e.Open, last.Month) {
		expected := *last.Contract
		expected.Platform = expected.Forecast()
		last.Contract = &expected
	}
	lines, err := e.settleContracts(months, last.Month, projection)
	if err != nil {
		return nil, err
	}
	// A projection changes no closed month, and only resettled has the Late parts.
	return append(slices.DeleteFunc(lines, e.isClosed), e.resettled...), nil
}

// projection returns the lines that turn the last month's charges into the expected ones.
func (e *Estimate) projection() []settlement.Line {
	newest := map[string]int64{}
	for id, v := range e.subs.Versions {
		newest[v.UID] = max(newest[v.UID], id)
	}
	for i := range e.projected {
		e.projected[i].VersionID = newest[e.projected[i].UID]
	}
	charges := func(yield func(settlement.Line, bool) bool) {
		for i := range e.charges {
			if !yield(e.charges[i].Line(""), e.charges[i].Final) {
				return
			}
		}
	}
	return settlement.Project(charges, e.projected, bill.Select(e.subs.UIDs))
}
