package report

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A MonthSettlement is what one month costs, whichever statements bill it. A closed month is
// settled on its recorded terms, and an open one as if it were closed now.
type MonthSettlement struct {
	Closed  bool
	Account contract.Account // With the terms of the month. Zero for a Subscription without one.

	Lines    []settlement.Line
	Pools    []settlement.Pool
	Versions map[int64]*bill.Version

	// Partial means that the other Subscriptions of Account were not read, so that the lines
	// and pools with an AccountUID have wrong figures.
	Partial bool
}

// SettleAccount returns the lines and pools of a BillingAccount. It returns the errors of
// Account and RequireBilled.
func SettleAccount(ctx context.Context, s *store.Snapshot, name string, month bill.Month, now time.Time) (MonthSettlement, error) {
	if !s.Scope.All() {
		return MonthSettlement{}, bill.Invalidf("an account has all of its namespaces: select no namespaces with it")
	}
	account, err := s.Account(ctx, name)
	if err == nil {
		err = s.RequireBilled(ctx, month)
	}
	if err != nil {
		return MonthSettlement{}, err
	}
	r, err := newEntryReader(ctx, s, Query{Period: month.Period(), By: []bill.Key{bill.ByAccount}, Now: now}, nil)
	if err == nil {
		err = r.selectMembers(ctx, account.UID, month)
	}
	if err != nil {
		return MonthSettlement{}, err
	}
	settled, err := r.settleMonth(ctx, account.UID)
	settled.Account.UID = account.UID
	settled.Account.Name = account.Name
	return settled, err
}

// SettleSubscription returns the lines and pools of a Subscription and of those that may share
// monthly terms with it. They are empty if it has no monthly terms in the month.
func SettleSubscription(ctx context.Context, s *store.Snapshot, uid string, month bill.Month) (MonthSettlement, error) {
	contracts, err := NewContracts(ctx, s, nil)
	if contracts == nil || err != nil || len(contracts.distinct) == 0 {
		return MonthSettlement{}, err
	}
	m, err := contracts.membership(ctx, month)
	if err != nil {
		return MonthSettlement{}, err
	}
	r := &entryReader{snapshot: s, query: Query{Period: month.Period()}, uids: []string{uid}, contracts: contracts}
	if r.versions, err = s.Versions(ctx, nil); err != nil {
		return MonthSettlement{}, err
	}
	accountUID := contracts.accountOf(m, uid)
	partial := !s.Scope.All() || s.Scope.NoAccounts
	if accountUID != "" && !partial {
		if err := r.selectMembers(ctx, accountUID, month); err != nil {
			return MonthSettlement{}, err
		}
	}
	settled, err := r.settleMonth(ctx, accountUID)
	settled.Partial = partial && accountUID != ""
	if settled.Pools = slices.DeleteFunc(settled.Pools, func(p settlement.Pool) bool { return !slices.Contains(p.UIDs, uid) }); err != nil || len(settled.Pools) == 0 {
		return MonthSettlement{}, err
	}
	return settled, s.RequireBilled(ctx, month)
}

// settleMonth settles the query's month, and keeps what belongs to an account or, with "", to none.
func (r *entryReader) settleMonth(ctx context.Context, accountUID string) (MonthSettlement, error) {
	month := r.query.Period.Month()
	s := MonthSettlement{Closed: month.Start().Before(r.contracts.closes.FirstOpen()), Versions: r.versions}
	months, err := r.monthsThrough(ctx, s.Closed)
	if err != nil {
		return s, err
	}
	credits, err := postgres.All[settlement.Line](ctx, r.snapshot.Tx, r.snapshot.Query("the credits", sqlFile("month_credits"), pgx.NamedArgs{"from": month.Start(), "uids": r.uids}))
	if err != nil {
		return s, err
	}
	result, err := settlement.Settle(slices.Concat(months[len(months)-1].Contract.Base, credits), months...)
	if err != nil {
		return s, err
	}
	// The result has only the contract lines that are not booked yet, and Due has all.
	own := result.Contracts[len(result.Contracts)-1]
	members := r.contracts.months[month.String()]
	s.Lines = slices.DeleteFunc(result.Lines, func(l settlement.Line) bool { return l.Kind.Contractual() || l.Period != month })
	s.Lines = slices.DeleteFunc(append(s.Lines, own.Due...), func(l settlement.Line) bool {
		if l.Kind == statement.Shortfall || l.Kind == statement.Prepaid {
			return l.AccountUID != accountUID
		}
		return r.contracts.accountOf(members, l.UID) != accountUID
	})
	s.Pools = slices.DeleteFunc(own.Pools, func(p settlement.Pool) bool { return r.contracts.accountOf(members, p.UIDs[0]) != accountUID })
	if i := slices.IndexFunc(own.Record.Accounts, func(a contract.Account) bool { return a.UID == accountUID }); i >= 0 {
		s.Account = own.Record.Accounts[i]
	}
	return s, nil
}

// monthsThrough returns the query's month, after those that the next close settles before it.
func (r *entryReader) monthsThrough(ctx context.Context, closed bool) (months []settlement.Month, err error) {
	settler, err := NewSettler(ctx, r.snapshot, r.uids, r.versions)
	if err != nil {
		return nil, err
	}
	if !closed {
		r.estimate.complete = true
		err := r.readMonths(ctx, settler)
		return r.estimate.months, err
	}
	var shared []settlement.Month
	if settler != nil {
		if shared, _, err = settler.Changed(ctx); err != nil {
			return nil, err
		}
	}
	changed, _, err := changedMonths(ctx, r.snapshot, r.contracts.closes, true)
	if err != nil {
		return nil, err
	}
	last := r.query.Period
	for _, period := range append(slices.DeleteFunc(changed, func(p bill.Month) bool { return p >= last.Month() }), last.Month()) {
		var m settlement.Month
		if i := slices.IndexFunc(shared, func(m settlement.Month) bool { return m.Period.From.Equal(period.Start()) }); i >= 0 {
			m = shared[i]
		}
		if m.Contract, err = r.contracts.Month(ctx, MonthQuery{Period: period, UIDs: r.contracts.Neighbors(r.uids)}); err != nil {
			return nil, err
		}
		months = append(months, m)
	}
	return months, nil
}
