package statements

import (
	"cmp"
	"context"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// checkSettlements settles each month again from the inputs that the close stored. Nothing
// may remain to be booked. billed are the adjustments on the statements.
func (c closeCheck) checkSettlements(ctx context.Context, snap *store.Snapshot, d directory, billed []settlement.Line) error {
	subs := month.Subscriptions{Versions: d.versions}
	if c.uid != "" {
		subs.UIDs = []string{c.uid}
	}
	settled, err := d.loader.Recorded(ctx, subs, billed)
	if err != nil {
		return err
	}
	for _, l := range settled.Lines {
		if l.Kind == bill.KindIdle {
			c.reportShare(l, settled.Idle)
		} else {
			c.reportContractLine(l, d)
		}
	}
	for _, result := range settled.Idle {
		if err := c.checkHours(ctx, snap, result.Record); err != nil {
			return err
		}
	}
	if c.detailed() {
		for _, result := range settled.Contracts {
			c.checkContractDetails(result)
		}
	}
	return nil
}

// reportShare reports an idle share that is due and not booked.
func (c closeCheck) reportShare(l settlement.Line, results []settlement.IdleResult) {
	var booked money.Micros
	for _, result := range results {
		for _, b := range result.Booked {
			if b.Period == l.Period && b.UID == l.UID && b.Meter == l.Meter && b.Currency == l.Currency {
				booked += b.Amount
			}
		}
	}
	c.reportf("idle share of %s, %s of %s in %s: booked %d micros, should be %d", l.UID, l.Meter, l.Period, l.Currency, booked, booked+l.Amount)
}

// reportContractLine reports a line of a contract that is due and not booked. With --subscription,
// the lines of accounts are skipped, because their other Subscriptions were not read.
func (c closeCheck) reportContractLine(l settlement.Line, d directory) {
	if c.uid != "" && (l.UID != c.uid || l.AccountUID != "") {
		return
	}
	payer := cmp.Or(l.UID, contractAdjustment(d.loader, l).AccountName, l.AccountUID)
	c.reportf("%s of %s, %s in %s: %d micros more should be booked", l.Reason(), payer, l.Period, l.Currency, l.Amount)
}

// checkHours compares the stored inputs with their sources. Charges can become final after
// the close, so the billed quantity may have grown.
func (c closeCheck) checkHours(ctx context.Context, snap *store.Snapshot, record settlement.Record) error {
	current, err := idleMonth(snap, record.Period.Month()).Hours(ctx)
	if err != nil {
		return err
	}
	exceeds := func(a, b *big.Int) bool { return a.Cmp(b) > 0 }
	for _, h := range record.Hours {
		start := h.Start.UTC().Format(time.RFC3339)
		i, found := slices.BinarySearchFunc(current, h, func(a, b idle.Hour) int { return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.Meter, b.Meter)) })
		switch {
		case !found || h.Cost != current[i].Cost || h.Currency != current[i].Currency:
			c.reportf("idle cost of %s at %s: %d micros were divided, which is not what is recorded", h.Meter, start, h.Cost)
		case exceeds(h.Measured, current[i].Measured) || exceeds(h.Billed, current[i].Billed):
			c.reportf("idle cost of %s at %s: divided by a larger quantity than is recorded", h.Meter, start)
		}
	}
	return nil
}
