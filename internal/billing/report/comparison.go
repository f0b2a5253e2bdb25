package report

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Comparison selects the bills of two periods.
type Comparison struct {
	Before, After bill.Period
	By            []bill.Key

	Accrued bool // As in Query.

	// SameDays compares the accrued charges of the days that have passed in both months. The
	// amounts of a whole month are left out, because those of a running one are not known yet.
	SameDays bool

	Now time.Time
}

// Check returns a *bill.InputError if the comparison is undefined.
func (c Comparison) Check() error {
	if c.SameDays && (!c.Before.IsMonth() || !c.After.IsMonth() || c.Before.From.After(c.Now) || c.After.From.After(c.Now)) {
		return bill.Invalidf("the same days are those of two months that have begun, such as last-month and this-month")
	}
	return nil
}

// Diff returns the difference between the bills that read returns for both periods. A refusal
// has the blockers of both.
func (c Comparison) Diff(read func(Query) (GroupedBill, error)) (bill.Diff, error) {
	if c.SameDays {
		c.Before, c.After = bill.SameDays(c.Before, c.After, c.Now)
	}
	diff, err := Compare(c.Before, c.After, func(p bill.Period) (GroupedBill, error) {
		b, err := read(Query{Period: p, By: c.By, Accrued: c.Accrued || c.SameDays, ChargesOnly: c.SameDays, Now: c.Now})
		if err != nil {
			return GroupedBill{}, err
		}
		var blockers []bill.Blocker
		for _, month := range b.Months.Dropped() { // A missing month would read as a change.
			blockers = append(blockers, store.DroppedBlocker(month, "charges"))
		}
		return b, bill.Refuse(blockers...)
	})
	if c.SameDays {
		diff.Periods = &bill.DiffPeriods{Before: c.Before, After: c.After}
	}
	return diff, err
}
