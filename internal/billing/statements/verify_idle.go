package statements

import (
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// checkMonthlyIdle recomputes the idle shares of format 1 from the pools that the close
// stored and from the charges within its cut-offs. dropped is the result of readCharges.
func (c closeCheck) checkMonthlyIdle(ctx context.Context, snap *store.Snapshot, cutoffs spans, adjustments []statement.Adjustment, dropped func(statement.LineKey) bool) error {
	m := idleMonth(snap, c.Period)
	booked := slices.DeleteFunc(slices.Clone(adjustments), func(a statement.Adjustment) bool { return a.ID != idle.ID(c.Period) })
	quantities, err := monthlyQuantities(ctx, m)
	if err != nil {
		return err
	}
	if len(quantities) == 0 && len(booked) == 0 {
		return nil
	}
	pools, err := m.StoredPools(ctx)
	if err != nil {
		return err
	}
	// With --subscription, dropped knows only that Subscription.
	incomplete := func(uid string) bool {
		return c.uid != "" && uid != c.uid || dropped(statement.LineKey{UID: uid, Period: c.Period, Kind: bill.KindCharge})
	}
	complete := !slices.ContainsFunc(cutoffs.columns().UIDs, func(uid string) bool { return !cutoffs[uid].last.Before(c.Period.Start()) && incomplete(uid) })
	if err := c.checkPools(ctx, m, pools, quantities, complete); err != nil {
		return err
	}
	shares, err := idle.MonthlyShares(pools, quantities)
	if err != nil {
		c.reportf("cannot recompute the idle shares: %v", err)
		return nil
	}

	type key struct{ uid, meter, currency string }
	type comparison struct{ booked, recomputed bill.Micros }
	amounts := map[key]comparison{}
	for _, a := range booked {
		k := key{a.UID, string(a.Meter), a.Currency}
		sums := amounts[k]
		sums.booked += a.Amount
		amounts[k] = sums
	}
	for _, s := range shares {
		k := key{s.UID, string(s.Meter), s.Currency}
		sums := amounts[k]
		sums.recomputed += bill.Micros(s.Amount)
		amounts[k] = sums
	}
	for k, a := range amounts {
		if a.booked != a.recomputed && !incomplete(k.uid) {
			c.reportf("idle share of %s, %s in %s: booked %d micros, should be %d", k.uid, k.meter, k.currency, a.booked, a.recomputed)
		}
	}
	return nil
}

// monthlyQuantities returns the billed quantities of the month. If no Offering shares idle cost, it
// returns none without reading the charges.
func monthlyQuantities(ctx context.Context, m postgres.IdleMonth) ([]idle.Quantity, error) {
	sharing, err := m.SharingOfferings(ctx)
	if err != nil {
		return nil, err
	}
	if len(sharing) == 0 {
		return nil, nil
	}
	return m.MonthlyQuantities(ctx, sharing)
}

// checkPools compares the stored pools with their sources. Idle cost and usage can be
// collected after the close, so those may have grown. complete is true if all billed
// charges are still stored.
func (c closeCheck) checkPools(ctx context.Context, m postgres.IdleMonth, stored []idle.Pool, quantities []idle.Quantity, complete bool) error {
	if len(stored) == 0 {
		return nil
	}
	current, err := m.MonthlyPools(ctx)
	if err != nil {
		return err
	}
	for _, p := range stored {
		switch i := slices.IndexFunc(current, func(now idle.Pool) bool { return now.Meter == p.Meter && now.Currency == p.Currency }); {
		case i < 0 || p.Idle > current[i].Idle:
			c.reportf("idle cost of %s in %s: %d micros were divided, but less is recorded", p.Meter, p.Currency, p.Idle)
		case p.Measured.Cmp(current[i].Measured) > 0:
			c.reportf("idle cost of %s: divided by a measured usage of %s, but less is recorded", p.Meter, charge.FormatQuantity(p.Measured))
		case complete && p.Billed.Cmp(idle.Billed(p.Meter, quantities)) != 0:
			c.reportf("idle cost of %s: divided by a billed quantity of %s, but the charges have %s",
				p.Meter, charge.FormatQuantity(p.Billed), charge.FormatQuantity(idle.Billed(p.Meter, quantities)))
		}
	}
	return nil
}
