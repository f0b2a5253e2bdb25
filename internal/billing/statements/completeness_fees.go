package statements

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A rebuiltSubscription is a row of rebuilt_subscriptions.sql.
type rebuiltSubscription struct{ UID, Name, CopyUID string }

// checkRebuilt blocks the close that bills a Subscription's last fee if its copy in a rebuilt
// namespace pays for some of the same time. The audit does not find this, because the two were
// never active at once.
func (d *draft) checkRebuilt(ctx context.Context, snap *store.Snapshot, unbilled []chargeSum) error {
	rebuilt, err := query[rebuiltSubscription](ctx, snap, "the rebuilt namespaces", sqlFile("rebuilt_subscriptions"), nil)
	if err != nil {
		return err
	}
	if len(rebuilt) == 0 {
		return nil
	}
	fees, err := readFees(ctx, snap)
	if err != nil {
		return err
	}
	billed := spansOf(unbilled, func(c chargeSum) bool { return c.Meter == meter.Subscription })
	slices.SortStableFunc(rebuilt, func(a, b rebuiltSubscription) int { return strings.Compare(a.Name, b.Name) })
	for _, r := range rebuilt {
		former, hadFee := fees[r.UID]
		successor, hasFee := fees[r.CopyUID]
		if !hadFee || !hasFee {
			continue
		}
		schedule := former.Apply(former.ActivePeriod)
		due, _ := schedule.Snap()
		if !billed[r.UID].contains(hour.Of(due.Add(-time.Second))) {
			continue
		}
		twice := bill.Period{From: successor.ActivatedAt.UTC(), To: schedule.PaidUntil()}
		if successor.Ended() {
			twice.To = hour.Earlier(twice.To, successor.Apply(successor.ActivePeriod).PaidUntil())
		}
		amount, err := feeWithin(schedule, twice)
		if err != nil {
			return fmt.Errorf("cannot compute the last fee of Subscription %s: %w", r.Name, err)
		}
		if amount > 0 {
			d.blockf(ReasonChargedTwice, r.Name, "The namespace was rebuilt, and both uid %s and its copy %s pay the fee from %s to %s. Credit the former %s with adjust.",
				r.UID, r.CopyUID, twice.From.Format(time.RFC3339), twice.To.Format(time.RFC3339), bill.Micros(amount).Decimal())
		}
	}
	return nil
}

func (s span) contains(h time.Time) bool { return !h.Before(s.first) && !h.After(s.last) }

// feeWithin returns the part of a fee that pays for a period, whenever it is due.
func feeWithin(f tick.Fee, p bill.Period) (money.Micros, error) {
	if !p.From.Before(p.To) {
		return 0, nil
	}
	due, err := f.Amount(p.From, p.To)
	if err != nil {
		return 0, err
	}
	before, _, err := f.Accrued(p.From)
	if err != nil {
		return 0, err
	}
	after, _, err := f.Accrued(p.To)
	if err != nil {
		return 0, err
	}
	return money.Sum(due-before, after)
}
