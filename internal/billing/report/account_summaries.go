package report

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// An AccountSummary holds the figures of a BillingAccount's status.
type AccountSummary struct {
	Account contract.Account

	MonthToDate, Forecast bill.Sums // Of the given month. Forecast is nil if it cannot be computed.
	BudgetCost            bill.Sums // MonthToDate with the fees that have accrued. Set with Forecast.
	LastMonth             bill.Sums
	LastMonthClosed       bool
	Credits               []CreditBalance
}

// A CreditBalance divides the amount of a prepaid credit into four parts. For a recurring credit,
// they are those of the current month.
type CreditBalance struct {
	ID       string `json:"id"`
	Currency string `json:"currency"`

	Drawn     bill.Micros `json:"drawnMicros"`     // Booked by closes and re-ratings.
	Estimated bill.Micros `json:"estimatedMicros"` // What closing the open months now would draw.
	Expired   bill.Micros `json:"expiredMicros"`
	Balance   bill.Micros `json:"balanceMicros"`
}

// AccountSummaries returns the accounts that exist, by uid, as they stand in the current month.
// The Snapshot must have no scope. Without accounts it runs one statement.
func AccountSummaries(ctx context.Context, s *store.Snapshot, month bill.Month) (map[string]*AccountSummary, error) {
	accounts, err := s.Accounts(ctx)
	if err != nil {
		return nil, err
	}
	all := map[string]*AccountSummary{}
	for _, a := range accounts {
		if a.DeletedAt.IsZero() {
			all[a.UID] = &AccountSummary{Account: a}
		}
	}
	if len(all) == 0 {
		return all, nil
	}
	ignore := func(bill.Entry) error { return nil }
	r, err := sumAccounts(ctx, s, month, all, func(a *AccountSummary) *bill.Sums { return &a.MonthToDate }, ignore, true)
	if err != nil {
		return nil, err
	}
	if err := r.setBalances(ctx, month, all); err != nil {
		return nil, err
	}
	last := month.Previous()
	if !r.loader.Closes().Closed(last) {
		_, err = sumAccounts(ctx, s, last, all, func(a *AccountSummary) *bill.Sums { return &a.LastMonth }, ignore, false)
		return all, err
	}
	for _, a := range all {
		a.LastMonthClosed = true
	}
	type total struct {
		AccountUID, Currency string
		Amount               bill.Micros
	}
	err = postgres.Each(ctx, s.Tx, s.Query("the statements", sqlFile("account_statements"), pgx.NamedArgs{"period": last.Start()}), func(t *total) error {
		a := all[t.AccountUID]
		if a == nil {
			return nil
		}
		return a.LastMonth.Add(t.Currency, t.Amount)
	})
	return all, err
}

// sumAccounts adds a month's entries to the field of each account that sums selects. It passes the
// entries of no account in all to others, which may read only their namespace and account.
func sumAccounts(
	ctx context.Context, s *store.Snapshot, month bill.Month, all map[string]*AccountSummary, sums func(*AccountSummary) *bill.Sums, others func(bill.Entry) error, forecast bool,
) (*entryReader, error) {
	r, err := newEntryReader(ctx, s, Query{Period: month.Period(), By: []bill.Key{bill.ByAccount}, Now: month.Start()}, nil)
	if err != nil {
		return nil, err
	}
	r.useCohorts(bill.ByNamespace)
	expected := accountSums{}
	err = r.readAll(ctx, func(e bill.Entry, provisional bill.Micros) error {
		a := all[e.Version.AccountUID]
		if a == nil {
			return others(e)
		}
		if err := sums(a).Add(e.Currency, e.Amount); err != nil {
			return err
		}
		return expecting(expected.add)(e, provisional)
	})
	if err != nil {
		return nil, err
	}
	if !forecast {
		return r, nil
	}
	if err := r.forecastAccounts(ctx, month, all, expected); err != nil {
		return nil, err
	}
	return r, nil
}

// forecastAccounts adds the projected entries to expected, and sets each account's Forecast to its
// sum. The Forecast is nil if one of the account's Subscriptions cannot be projected. It also sets
// the BudgetCost.
func (r *entryReader) forecastAccounts(ctx context.Context, month bill.Month, all map[string]*AccountSummary, expected accountSums) error {
	chargeables, err := r.chargeables(ctx)
	if err != nil {
		return err
	}
	var failed []string // One Subscription whose fee is invalid must not keep all accounts from being summed.
	for _, c := range chargeables {
		if err := c.project(month, false, r.projecting(ctx, expected.add)); err != nil {
			failed = append(failed, c.Version.UID)
		}
	}
	if err := r.forecastContracts(ctx, expected.add); err != nil {
		return err
	}
	accrued, err := r.accruedOfAccounts(ctx, month, chargeables)
	if err != nil {
		return err
	}
	for uid, a := range all {
		if a.BudgetCost, err = budgetCost(a.MonthToDate, accrued[uid]); err != nil {
			return err
		}
		a.Forecast = bill.Sums{}
		if err := a.Forecast.AddAll(expected[uid]); err != nil {
			return err
		}
	}
	for _, uid := range failed {
		account, err := r.loader.Addressee(ctx, uid, month, month)
		if err != nil {
			return err
		}
		if account != nil && all[account.UID] != nil {
			all[account.UID].Forecast = nil
		}
	}
	return nil
}

func (r *entryReader) setBalances(ctx context.Context, month bill.Month, all map[string]*AccountSummary) error {
	drawn, err := r.snapshot.Drawn(ctx, 0)
	if err != nil {
		return err
	}
	// A re-rating can refund a draw that only the next close will book, as after a reversal.
	estimated := contract.Balances{}
	estimated.Add(r.draws)
	for key, amount := range drawn {
		if amount < 0 {
			estimated[key] += amount
			drawn[key] = 0
		}
	}
	for uid, a := range all {
		for _, c := range a.Account.Credits {
			key := c.Key(uid)
			booked := drawn[key]
			expected := estimated[key]
			if c.Recurring { // The current month is open, so nothing is booked for it.
				booked = 0
				expected = r.lastDraws[key]
			}
			left, expired, err := c.Unused(month, booked+expected)
			if err != nil {
				return err
			}
			a.Credits = append(a.Credits, CreditBalance{
				ID: c.ID, Currency: c.Currency, Drawn: bill.Micros(booked), Estimated: bill.Micros(expected),
				Expired: bill.Micros(expired), Balance: bill.Micros(left),
			})
		}
	}
	addRemovedCredits(all, drawn, estimated)
	return nil
}

// addRemovedCredits lists the credits that have draws and are no longer in the spec, so that the
// status shows all that an account has used. The status has one entry per id.
func addRemovedCredits(all map[string]*AccountSummary, drawn, estimated contract.Balances) {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(drawn)), maps.Keys(estimated))
	slices.SortFunc(keys, func(a, b contract.CreditKey) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Currency, b.Currency))
	})
	for _, key := range keys {
		a := all[key.AccountUID]
		if a == nil || drawn[key] == 0 && estimated[key] == 0 || slices.ContainsFunc(a.Credits, func(c CreditBalance) bool { return c.ID == key.ID }) {
			continue
		}
		a.Credits = append(a.Credits, CreditBalance{ID: key.ID, Currency: key.Currency, Drawn: bill.Micros(drawn[key]), Estimated: bill.Micros(estimated[key])})
	}
}
