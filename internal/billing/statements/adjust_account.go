package statements

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// usualFee stands in for the charges of a month when the size of a fee is judged. A setup fee is
// booked before there are any.
const usualFee bill.Micros = 1000 * money.PerUnit

// An accountAdjustment is the operation of an AdjustRequest that names a BillingAccount.
type accountAdjustment struct{ AdjustRequest }

func (q accountAdjustment) repeats(_ context.Context, _ *store.Snapshot, stored []statement.Adjustment) (bool, error) {
	a := &stored[0]
	return a.UID == "" && a.AccountName == q.Account && q.books(a), nil
}

func (q accountAdjustment) prepare(ctx context.Context, snap *store.Snapshot) ([]statement.Adjustment, error) {
	account, err := snap.Account(ctx, q.Account)
	if err != nil {
		return nil, err
	}
	loader, err := month.NewLoader(ctx, snap, month.Options{})
	if err != nil {
		return nil, err
	}
	largest, err := q.largestMonths(ctx, snap, loader, account.UID)
	if err != nil {
		return nil, err
	}
	currency, err := q.accountCurrency(slices.Sorted(maps.Keys(largest)))
	if err != nil {
		return nil, err
	}
	if err := q.confirm(q.accountDoubts(loader.AccountIn(account.UID, q.Month), largest, currency)); err != nil {
		return nil, err
	}
	a := statement.Adjustment{Kind: q.Kind, AccountName: account.Name, AccountUID: account.UID, Period: q.Month, Currency: currency, Amount: q.Amount}
	if q.Kind == bill.KindCredit {
		if err := q.warnOfPrepaid(ctx, snap, a); err != nil {
			return nil, err
		}
	}
	return []statement.Adjustment{a}, nil
}

// largestMonths returns the most that an account was billed in a month, in each of its currencies.
func (q accountAdjustment) largestMonths(ctx context.Context, snap *store.Snapshot, loader *month.Loader, accountUID string) (map[string]bill.Micros, error) {
	uids, err := loader.Members(ctx, accountUID, q.Month, bill.MonthOf(q.Now))
	if err != nil {
		return nil, err
	}
	type row struct {
		Currency string
		Amount   bill.Micros
	}
	rows, err := query[row](ctx, snap, "the account's months", sqlFile("account_months"), pgx.NamedArgs{"account": accountUID, "uids": uids})
	if err != nil {
		return nil, err
	}
	largest := map[string]bill.Micros{}
	for _, r := range rows {
		largest[r.Currency] = r.Amount
	}
	return largest, nil
}

// accountCurrency returns the currency to book in. An account that was never billed takes any.
func (q accountAdjustment) accountCurrency(billed []string) (string, error) {
	if q.Currency == "" && len(billed) == 1 {
		return billed[0], nil
	}
	if q.Currency != "" && (len(billed) == 0 || slices.Contains(billed, q.Currency)) {
		return q.Currency, nil
	}
	message := "The account was never billed in " + q.Currency + "."
	if q.Currency == "" {
		message = "--currency is required unless the account was billed in exactly one."
	}
	message += " Its currencies: " + cmp.Or(strings.Join(billed, ", "), "none yet") + "."
	return "", bill.Refuse(bill.Blocker{Reason: ReasonCurrencyMismatch, Subject: q.Account, Message: message})
}

// accountDoubts returns the signs of a mistyped month or amount.
func (q accountAdjustment) accountDoubts(account *contract.Account, largest map[string]bill.Micros, currency string) (found []bill.Blocker) {
	if account.CreatedLater {
		found = append(found, bill.Blocker{Reason: ReasonBeforeActivation, Subject: q.Account, Message: fmt.Sprintf(
			"--period %s is before the account was created, in %s.", q.Month, bill.MonthOf(account.CreatedAt))})
	}
	usual := largest[currency]
	if q.Kind == bill.KindFee {
		usual = max(usual, usualFee)
	}
	if statement.Disproportionate(q.Amount, usual) {
		found = append(found, bill.Blocker{Reason: ReasonLargeAmount, Subject: q.Account, Message: fmt.Sprintf(
			"%s %s is more than ten times the most that the account was billed in a month, %s %[2]s. --amount is in currency units, not micros.",
			q.Amount.Decimal(), currency, largest[currency].Decimal())})
	}
	return found
}
