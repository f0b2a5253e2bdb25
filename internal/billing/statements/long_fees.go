package statements

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// warnOfLongFees warns of each account that is billed a shortfall for the month while it pays a
// fee for a longer period. A fee counts toward the minimum only in the month in which it is due.
func (d *draft) warnOfLongFees(ctx context.Context, snap *store.Snapshot, lines []settlement.Line) error {
	isShortfall := func(l settlement.Line) bool {
		return l.Kind == bill.KindShortfall && l.Period == d.Month && l.Amount > 0
	}
	if !slices.ContainsFunc(lines, isShortfall) {
		return nil
	}
	fees, err := readFees(ctx, snap)
	if err != nil {
		return err
	}
	membership, err := d.loader.Membership(ctx, d.Month)
	if err != nil {
		return err
	}
	members := membership.Record().Members // A fee has a row in every hour, so its Subscription is listed.
	long := map[string]*bill.Version{}     // By account uid: the first by name.
	for _, v := range d.versions {
		account := members[v.UID]
		if f, has := fees[v.UID]; has && f.outlasts(d.Month) && (long[account] == nil || precedes(v, long[account])) {
			long[account] = v
		}
	}
	for _, l := range lines {
		if v := long[l.AccountUID]; v != nil && isShortfall(l) {
			d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonContractNotApplied, Subject: d.loader.Account(l.AccountUID).Name, Message: fmt.Sprintf(
				"The account is billed a shortfall of %s %s, although %s/%s has a fee per %s. A fee counts toward the minimum only in the month in which it is due. "+
					"If the fee is meant to cover the minimum, credit the shortfall with adjust, and lower the minimum or use a monthly fee.",
				bill.Micros(l.Amount).Decimal(), l.Currency, v.Namespace, v.Name, fees[v.UID].Period)})
		}
	}
	return nil
}

func precedes(a, b *bill.Version) bool {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.UID, b.UID)) < 0
}

// outlasts reports whether the fee pays for some of a month, in periods that are longer than it.
func (f fee) outlasts(m bill.Month) bool {
	length := m.End().Sub(m.Start())
	if f.Period.Alignment() == tick.MonthBoundary { // Its nominal month is longer than some real ones.
		length = 31 * 24 * time.Hour
	}
	if f.Period.Seconds() <= int64(length/time.Second) || !f.ActivatedAt.Before(m.End()) {
		return false
	}
	return !f.Ended() || f.Apply(f.ActivePeriod).PaidUntil().After(m.Start())
}
