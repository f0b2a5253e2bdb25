package contract

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Minimum is the least that a month costs after discounts.
type Minimum struct {
	Months
	Sum
}

// OwesMinimum reports whether the minimum is due for a month in which the account has no charges.
func (a *Account) OwesMinimum(month bill.Month) bool {
	return a.Minimum != nil && a.Minimum.Contains(month) && a.ExistedAtEndOf(month)
}

// MinimumMonths returns the months from first to before end, oldest first, in which an account
// owes its minimum even without charges. A zero first sets no limit.
func MinimumMonths(accounts []History, first, end bill.Month) (months []bill.Month) {
	for _, h := range accounts {
		if !slices.ContainsFunc(h, func(v Version) bool { return v.Minimum != nil }) {
			continue
		}
		for month := max(first, bill.MonthOf(h.createdAt())); month < end; month = month.Next() {
			in := h.In(month)
			if !in.ExistedAtEndOf(month) {
				break
			}
			if in.OwesMinimum(month) {
				months = append(months, month)
			}
		}
	}
	slices.Sort(months)
	return slices.Compact(months)
}

// WithoutMinimums returns a copy of the accounts that has no minimums.
func WithoutMinimums(accounts []Account) []Account {
	accounts = slices.Clone(accounts)
	for i := range accounts {
		accounts[i].Minimum = nil
	}
	return accounts
}

// At returns the record as an estimate at a time applies it. A minimum or a pool counts once its
// month has begun, so that a future month has no bill. A zero now sets no limit.
func (r Record) At(now time.Time) Record {
	if !now.IsZero() && r.Period.From.After(now) {
		r.Accounts = WithoutMinimums(r.Accounts)
		r.Shared = nil
	}
	return r
}
