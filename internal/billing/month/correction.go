package month

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// CorrectionChange returns what a correction that is not stored yet adds to the contract lines of
// its account, on the statement that bills it. That is nothing if retention has dropped its month.
// The Snapshot must have no scope.
func (l *Loader) CorrectionChange(ctx context.Context, accountUID string, correction settlement.Line, now time.Time) ([]settlement.Line, error) {
	requests, err := l.requestsThrough(ctx, correction.Period, now)
	if err != nil {
		return nil, err
	}
	if _, retained := requests[correction.Period]; !retained {
		return nil, nil
	}
	names := slices.Sorted(maps.Keys(requests))
	var v view
	if v.UIDs, err = l.Members(ctx, accountUID, names...); err != nil {
		return nil, err
	}
	if v.Versions, err = l.snapshot.Versions(ctx, nil); err != nil {
		return nil, err
	}
	months := make([]settlement.Month, len(names))
	for i, month := range names {
		if months[i], err = l.load(ctx, requests[month], v); err != nil {
			return nil, err
		}
	}
	before, err := settlement.Settle(nil, months...)
	if err != nil {
		return nil, err
	}
	corrected := &months[slices.Index(names, correction.Period)]
	corrected.Contract = l.withLines(corrected.Contract, []settlement.Line{correction})
	after, err := settlement.Settle(nil, months...)
	if err != nil {
		return nil, err
	}
	return settlement.Difference(after.Lines, before.Lines)
}

// A Reversal undoes a re-rating or waives idle shares, and is not stored yet.
type Reversal struct {
	ID, Reverses string
	Lines        []settlement.Line // Its rows, which are of one month.
}

// ReversalChange returns what a reversal adds to the statements that bill it, besides its own
// lines. That is nothing if retention has dropped its month. The Snapshot must have no scope.
func ReversalChange(ctx context.Context, s *store.Snapshot, r Reversal, now time.Time) ([]settlement.Line, error) {
	month := r.Lines[0].Period
	before, err := unbookedThrough(ctx, s, Options{TermsOnly: true}, month, now)
	if err != nil {
		return nil, err
	}
	after, err := unbookedThrough(ctx, s, Options{TermsOnly: true, reversal: r}, month, now)
	if err != nil {
		return nil, err
	}
	return settlement.Difference(after, before)
}

// unbookedThrough returns the lines that the closes compute, up to the one that bills a change of a month.
func unbookedThrough(ctx context.Context, s *store.Snapshot, o Options, changed bill.Month, now time.Time) ([]settlement.Line, error) {
	l, err := NewLoader(ctx, s, o)
	if err != nil {
		return nil, err
	}
	byMonth, err := l.requestsThrough(ctx, changed, now)
	if err != nil {
		return nil, err
	}
	if _, retained := byMonth[changed]; !retained {
		return nil, nil
	}
	byMonth[changed] = request{month: changed, idle: true, contract: true}
	var v view
	if v.Versions, err = s.Versions(ctx, nil); err != nil {
		return nil, err
	}
	months, err := l.loadAll(ctx, slices.SortedFunc(maps.Values(byMonth), func(a, b request) int { return cmp.Compare(a.month, b.month) }), v)
	if err != nil {
		return nil, err
	}
	result, err := settlement.Settle(nil, months...)
	return result.Lines, err
}

// requestsThrough returns the retained months that are settled up to the close that bills a
// change of a month.
func (l *Loader) requestsThrough(ctx context.Context, changed bill.Month, now time.Time) (map[bill.Month]request, error) {
	billed := l.closes.BillingMonth(changed)
	requests := map[bill.Month]request{}
	linked, err := l.linkedMonths(ctx, []bill.Month{changed})
	if err != nil {
		return nil, err
	}
	for _, month := range append(linked, changed) {
		dropped, err := l.isDropped(ctx, month)
		if err != nil {
			return nil, err
		}
		if !dropped {
			requests[month] = request{month: month, contract: true}
		}
	}
	pending, err := l.changedBefore(ctx, billed)
	if err != nil {
		return nil, err
	}
	for _, r := range pending {
		requests[r.month] = r
	}
	open, err := l.monthsToEstimate(ctx, Span{First: billed, Last: billed, Now: now, WithAccounts: true})
	if err != nil {
		return nil, err
	}
	for _, month := range open {
		requests[month] = request{month: month, idle: true, contract: true}
	}
	return requests, nil
}
