package month

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// A Breakdown is what one month costs, whichever statements bill it. A closed month is settled
// on its recorded terms, and an open one as if it were closed now.
type Breakdown struct {
	Closed  bool
	Account contract.Account // With the terms of the month. Zero for a Subscription without one.

	Lines    []settlement.Line
	Pools    []settlement.Pool
	Versions map[int64]*bill.Version
	Record   contract.Record // It says which terms apply to a line.

	// Partial means that the other Subscriptions of Account were not read, so that the lines
	// and pools with an AccountUID have wrong figures.
	Partial bool
}

// OfAccount returns the lines and pools of a BillingAccount. It returns the errors of
// [store.Snapshot.Account] and [store.Snapshot.RequireBilled].
func OfAccount(ctx context.Context, s *store.Snapshot, name string, month bill.Month, now time.Time) (Breakdown, error) {
	if !s.Scope.All() {
		return Breakdown{}, bill.Invalidf("an account has all of its namespaces: select no namespaces with it")
	}
	account, err := s.Account(ctx, name)
	if err != nil {
		return Breakdown{}, err
	}
	if err := s.RequireBilled(ctx, month); err != nil {
		return Breakdown{}, err
	}
	l, err := NewLoader(ctx, s, Options{})
	if err != nil {
		return Breakdown{}, err
	}
	span := Span{First: month, Last: month, Now: now, WithAccounts: true}
	uids, err := l.MembersFor(ctx, account.UID, span, month)
	if err != nil {
		return Breakdown{}, err
	}
	b, err := l.breakDown(ctx, span, uids, account.UID)
	if err != nil {
		return Breakdown{}, err
	}
	b.Account.UID = account.UID
	b.Account.Name = account.Name
	return b, nil
}

// OfSubscription returns the lines and pools of a Subscription and of those that may share
// monthly terms with it. They are empty if it has no monthly terms in the month. Otherwise it
// returns the error of [store.Snapshot.RequireBilled].
func OfSubscription(ctx context.Context, s *store.Snapshot, uid string, month bill.Month) (Breakdown, error) {
	l, err := NewLoader(ctx, s, Options{})
	if err != nil {
		return Breakdown{}, err
	}
	if l.catalog.Empty() {
		return Breakdown{}, nil
	}
	membership, err := l.Membership(ctx, month)
	if err != nil {
		return Breakdown{}, err
	}
	accountUID := membership.AccountOf(uid)
	partial := accountUID != "" && (!s.Scope.All() || s.Scope.NoAccounts)
	span := Span{First: month, Last: month} // Monthly terms do not depend on credits.
	uids := []string{uid}
	if accountUID != "" && !partial {
		if uids, err = l.MembersFor(ctx, accountUID, span, month); err != nil {
			return Breakdown{}, err
		}
	}
	b, err := l.breakDown(ctx, span, uids, accountUID)
	if err != nil {
		return Breakdown{}, err
	}
	b.Partial = partial
	b.Pools = slices.DeleteFunc(b.Pools, func(p settlement.Pool) bool { return !slices.Contains(p.UIDs, uid) })
	if len(b.Pools) == 0 {
		return Breakdown{}, nil
	}
	return b, s.RequireBilled(ctx, month)
}

// breakDown settles the only month of a span for some Subscriptions, and keeps what belongs to
// an account or, with "", to none.
func (l *Loader) breakDown(ctx context.Context, span Span, uids []string, accountUID string) (Breakdown, error) {
	s := l.snapshot
	month := span.Last
	versions, err := s.Versions(ctx, nil)
	if err != nil {
		return Breakdown{}, err
	}
	months, err := l.loadThrough(ctx, Subscriptions{UIDs: uids, Versions: versions}, span)
	if err != nil {
		return Breakdown{}, err
	}
	credits, err := l.readAdjustments(ctx, "the fees and credits", sqlFile("month_credits"), month, uids, current)
	if err != nil {
		return Breakdown{}, err
	}
	result, err := settlement.Settle(slices.Concat(months[len(months)-1].Contract.Base, credits), months...)
	if err != nil {
		return Breakdown{}, err
	}

	// The result has only the contract lines that are not booked yet, and Due has all.
	own := result.Contracts[len(result.Contracts)-1]
	lines := slices.DeleteFunc(result.Lines, func(line settlement.Line) bool { return line.Kind.Contractual() || line.Period != month })
	lines = append(lines, own.Due...)

	membership := l.memberships[month]
	b := Breakdown{Closed: l.closes.Closed(month), Versions: versions, Record: own.Record}
	b.Lines = slices.DeleteFunc(lines, func(line settlement.Line) bool {
		if line.UID == "" {
			return line.AccountUID != accountUID
		}
		return membership.AccountOf(line.UID) != accountUID
	})
	b.Pools = slices.DeleteFunc(own.Pools, func(p settlement.Pool) bool { return membership.AccountOf(p.UIDs[0]) != accountUID })
	if i := slices.IndexFunc(own.Record.Accounts, func(a contract.Account) bool { return a.UID == accountUID }); i >= 0 {
		b.Account = own.Record.Accounts[i]
	}
	return b, nil
}

// loadThrough returns the only month of a span with all its charges, after the months that the
// next close settles before it.
func (l *Loader) loadThrough(ctx context.Context, subs Subscriptions, span Span) ([]settlement.Month, error) {
	month := span.Last
	if !l.closes.Closed(month) {
		e, err := l.estimate(ctx, subs, span, allCharges)
		return e.months, err
	}
	changed, err := l.changedMonths(ctx)
	if err != nil {
		return nil, err
	}
	// Unless its idle shares can have changed, the booked ones are all that is due.
	divide := slices.ContainsFunc(changed.retained, func(c changedMonth) bool { return c.month == month && c.idle })
	return l.loadWithChanged(ctx, request{month: month, idle: divide, contract: true}, view{Subscriptions: subs})
}
