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
		if a.Minimum == nil {
			continue
		}
		whole, err := a.Minimum.Micros()
		if err != nil {
			return nil, fmt.Errorf("cannot accrue the minimum of BillingAccount %s: %w", a.Name, err)
		}
		begun := *a.Minimum
		begun.Amount = decimal.FromMicros(int64(v.Begun(bill.Micros(whole), month)))
		a.Minimum = &begun
	}
	return accounts, nil
}
