package accrual

import (
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// Minimums returns a copy of the accounts whose minimums count only for the hours of the month
// that have begun.
func (v View) Minimums(accounts []contract.Account, month bill.Month) ([]contract.Account, error) {
	accounts = slices.Clone(accounts)
	for i := range accounts {
		a := &accounts[i]
		if err := v.prorateMinimums(a, month); err != nil {
			return nil, fmt.Errorf("cannot accrue the minimum of BillingAccount %s: %w", a.Name, err)
		}
	}
	return accounts, nil
}

// prorateMinimums replaces the account's minimum and surcharges with prorated copies.
func (v View) prorateMinimums(a *contract.Account, month bill.Month) (err error) {
	prorate := func(amount decimal.Decimal) (decimal.Decimal, error) {
		whole, err := contract.Sum{Amount: amount}.Micros()
		if err != nil {
			return amount, err
		}
		return decimal.FromMicros(int64(v.Begun(bill.Micros(whole), month))), nil
	}
	a.Surcharges = slices.Clone(a.Surcharges)
	for i, s := range a.Surcharges {
		if a.Surcharges[i].Minimum, err = prorate(s.Minimum); err != nil {
			return err
		}
	}
	if a.Minimum == nil {
		return nil
	}
	a.Minimum = new(*a.Minimum)
	a.Minimum.Amount, err = prorate(a.Minimum.Amount)
	return err
}
