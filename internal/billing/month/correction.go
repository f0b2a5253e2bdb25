package month

import (
	"context"
	"maps"
	"slices"
	"time"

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
