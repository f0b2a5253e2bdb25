package contract

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A Minimum is the least that a month costs after discounts.
type Minimum struct {
	Months
	Sum
}

// HasMinimum reports whether the account, or one of its surcharges, has a minimum for a month.
func (a *Account) HasMinimum(month bill.Month) bool {
	return a.Minimum != nil && a.Minimum.Contains(month) ||
		slices.ContainsFunc(a.Surcharges, func(s Surcharge) bool { return s.HasMinimum() && s.Contains(month) })
}

// MinimumMonths returns the months from first to before end, oldest first, in which an account
// owes a minimum even without charges. A zero first sets no limit.
func MinimumMonths(accounts []History, first, end bill.Month) (months []bill.Month) {
	for _, h := range accounts {
		if !slices.ContainsFunc(h, func(v Version) bool { return v.Minimum != nil || len(v.Surcharges) > 0 }) {
			continue
		}
		for month := max(first, bill.MonthOf(h.createdAt())); month < end; month = month.Next() {
			in := h.In(month)
			if !in.ExistedAtEndOf(month) {
				break
			}
			if in.HasMinimum(month) {
				months = append(months, month)
			}
		}
	}
	slices.Sort(months)
	return slices.Compact(months)
}

// WithoutMinimums returns a copy of the accounts that has no minimums, not even of surcharges.
func WithoutMinimums(accounts []Account) []Account {
	accounts = slices.Clone(accounts)
	for i := range accounts {
		a := &accounts[i]
		a.Minimum = nil
		a.Surcharges = slices.Clone(a.Surcharges)
		for j := range a.Surcharges {
			a.Surcharges[j].Minimum = decimal.Decimal{}
		}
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
