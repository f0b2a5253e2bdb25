package month

import (
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// hasCredits reports whether an account that was not deleted before a month has ever had a credit.
func (l *Loader) hasCredits(month bill.Month) bool {
	return slices.ContainsFunc(l.histories, func(h contract.History) bool {
		deleted := h.Newest().DeletedAt
		lasts := deleted.IsZero() || deleted.After(month.Start())
		return lasts && slices.ContainsFunc(h, func(v contract.Version) bool { return len(v.Credits) > 0 })
	})
}

// otherDraws returns what is booked against the credits for other months than one.
func (l *Loader) otherDraws(ctx context.Context, month bill.Month) (_ *settlement.OtherDraws, err error) {
	if l.draws == nil {
		if l.draws, err = l.snapshot.DrawnByMonth(ctx, 0); err != nil {
			return nil, err
		}
	}
	others := &settlement.OtherDraws{Earlier: contract.Balances{}, Fixed: contract.Balances{}}
	for other, drawn := range l.draws {
		if other < month {
			others.Earlier.Add(drawn)
		}
		if other <= month {
			continue
		}
		dropped, err := l.isDropped(ctx, other)
		if err != nil {
			return nil, err
		}
		if dropped {
			others.Fixed.Add(drawn)
		}
	}
	return others, nil
}

// linkedMonths returns the other closed months whose draws can change with those of the given
// ones, oldest first: the later ones in which one of the same accounts has a credit that
// carries over.
func (l *Loader) linkedMonths(ctx context.Context, changed []bill.Month) (linked []bill.Month, _ error) {
	if len(changed) == 0 || slices.Min(changed) >= l.closes.Last() || !l.hasCredits(0) {
		return nil, nil
	}
	affected := map[string]bool{}
	for month := slices.Min(changed); month <= l.closes.Last(); month = month.Next() {
		record, err := l.Record(ctx, month)
		if err != nil {
			return nil, err
		}
		isChanged := slices.Contains(changed, month)
		isLinked := false
		for i := range record.Accounts {
			a := &record.Accounts[i]
			if len(a.Credits) == 0 {
				continue
			}
			carriesOver := slices.ContainsFunc(a.Credits, func(c contract.Credit) bool { return !c.Recurring })
			isLinked = isLinked || affected[a.UID] && carriesOver
			affected[a.UID] = affected[a.UID] || isChanged
		}
		if isLinked && !isChanged {
			linked = append(linked, month)
		}
	}
	return linked, nil
}

// pendingDraws returns what the closes will add to the draws of the months before one.
func (l *Loader) pendingDraws(ctx context.Context, month bill.Month, subs Subscriptions) (contract.Balances, error) {
	requests, err := l.changedBefore(ctx, month)
	if err != nil {
		return nil, err
	}
	open, err := l.openMonths(ctx, l.closes.FirstOpen(), month, month)
	if err != nil {
		return nil, err
	}
	for _, earlier := range slices.Sorted(maps.Keys(open)) {
		requests = append(requests, request{month: earlier, idle: true, contract: true})
	}
	months, err := l.loadAll(ctx, requests, view{Subscriptions: subs})
	if err != nil {
		return nil, err
	}
	result, err := settlement.Settle(nil, months...)
	if err != nil {
		return nil, err
	}
	return settlement.Draws(result.Lines), nil
}

// withCreditsOfOthers returns a loaded month followed by the retained ones that are linked to it,
// all with the balances that the bill has. Without credits, or for only some Subscriptions, which
// have no prepaid lines, it returns the month alone.
func (l *Loader) withCreditsOfOthers(ctx context.Context, m settlement.Month, v view) ([]settlement.Month, error) {
	months := []settlement.Month{m}
	if m.Contract == nil || v.UIDs != nil || !l.hasCredits(0) {
		return months, nil
	}
	linked, err := l.linkedMonths(ctx, []bill.Month{m.Month})
	if err != nil {
		return nil, err
	}
	v.history = current
	for _, month := range linked {
		dropped, err := l.isDropped(ctx, month)
		if err != nil {
			return nil, err
		}
		if dropped {
			continue
		}
		later, err := l.load(ctx, request{month: month, contract: true}, v)
		if err != nil {
			return nil, err
		}
		months = append(months, later)
	}
	pending, err := l.pendingDraws(ctx, m.Month, v.Subscriptions)
	if err != nil {
		return nil, err
	}
	for _, each := range months {
		each.Contract.Credits.Earlier.Add(pending)
	}
	return months, nil
}
