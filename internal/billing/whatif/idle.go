package whatif

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// quantityChanges holds the proposed minus the original quantity of each meter that has
// idle cost, at the precision of charge.DecimalQuantity.
type quantityChanges map[meter.Name]*big.Int

func (c *quantityChanges) add(name meter.Name, change *big.Int) {
	if *c == nil {
		*c = quantityChanges{}
	}
	(*c)[name] = new(big.Int).Add(cmp.Or((*c)[name], new(big.Int)), change)
}

// countQuantities records how the proposal changes the quantities of the selected hour.
func (s *subscription) countQuantities(acc *charge.Accumulator) {
	for at, tariffs := range s.offering.tariffs {
		for _, tariff := range tariffs {
			if !meter.Lookup(tariff.Name).Requestable {
				continue
			}
			quantity := acc.Quantity(s.tally(side(at)), tariff)
			if side(at) == original {
				quantity.Neg(quantity)
			}
			s.pendingChanges.add(tariff.Name, quantity)
		}
	}
}

// sharesIdle reports whether any Offering shares idle cost, now or as proposed.
func (in *inputs) sharesIdle() bool {
	for _, o := range in.offerings {
		if o.terms[original].ShareIdle || o.terms[proposed].ShareIdle {
			return true
		}
	}
	return false
}

// shareIdle adds the idle shares to the result if it includes them, and returns warnings.
func (r *repricer) shareIdle(ctx context.Context, p bill.Period) (warnings []string, err error) {
	if !r.withIdle {
		if r.sharesIdle() {
			warnings = []string{"idle shares are not included; only what-if for a whole month shows how they would change"}
		}
		return warnings, nil
	}
	missing, err := r.addIdleShares(ctx, p)
	if missing > 0 {
		warnings = []string{fmt.Sprintf("the idle cost of %d hours is not stored and counts as 0; check that the CostJob sets collectIdle", missing)}
	}
	return warnings, err
}

// addIdleShares adds the shares that closing the month now would book, at the original and
// at the proposed terms. The idle cost itself is OpenCost's and is not repriced. It returns
// the number of hours that lack it.
func (r *repricer) addIdleShares(ctx context.Context, month bill.Period) (missingHours int, err error) {
	m := postgres.IdleMonth{DB: r.snapshot.Tx, ClusterID: r.snapshot.ClusterID, Month: month}
	sharing, err := m.SharingOfferings(ctx)
	if err != nil {
		return 0, err
	}
	stored, err := m.Quantities(ctx, sharing, nil)
	if err != nil {
		return 0, err
	}
	pools, missing, err := m.Pools(ctx, stored)
	if err != nil {
		return 0, err
	}
	changed := r.proposedQuantities(stored)
	if !idle.AnySharing(stored) && !idle.AnySharing(changed) {
		return 0, nil
	}
	if err := r.addShares(r.before, month, pools, stored); err != nil {
		return 0, err
	}
	for i, p := range pools {
		pools[i].Billed = idle.Billed(p.Meter, changed)
	}
	return len(missing), r.addShares(r.after, month, pools, changed)
}

func (r *repricer) addShares(to *bill.Grouping, month bill.Period, pools []idle.Pool, quantities []idle.Quantity) error {
	shares, err := idle.Shares(pools, quantities)
	if err != nil {
		return fmt.Errorf("cannot divide the idle cost: %w", err)
	}
	for _, s := range shares {
		if v := r.versions[s.VersionID]; v != nil { // Otherwise it is not selected.
			err = cmp.Or(err, to.Add(bill.Entry{Version: v.properties, Meter: string(s.Meter), Time: month.From, Currency: s.Currency, Amount: bill.Micros(s.Amount)}))
		}
	}
	return err
}

// proposedQuantities applies the proposal to the quantities of the selected Subscriptions.
func (r *repricer) proposedQuantities(stored []idle.Quantity) []idle.Quantity {
	type key struct {
		uid   string
		meter meter.Name
	}
	all, index := slices.Clone(stored), make(map[key]int, len(stored))
	for i, q := range all {
		index[key{q.UID, q.Meter}] = i
	}
	scale := new(big.Int).Exp(big.NewInt(10), big.NewInt(charge.QuantityDigits), nil)
	for _, s := range r.subscriptions {
		for name, change := range s.changes {
			i, charged := index[key{s.uid, name}]
			if !charged {
				i, all = len(all), append(all, idle.Quantity{UID: s.uid, VersionID: s.history[len(s.history)-1].Version.id, Meter: name, Units: new(big.Rat)})
			}
			all[i].Units = new(big.Rat).Add(all[i].Units, new(big.Rat).SetFrac(change, scale))
		}
	}
	for i, q := range all {
		if v := r.versions[q.VersionID]; v != nil && v.offering != nil {
			all[i].Sharing = v.offering.terms[proposed].ShareIdle
		}
	}
	return all
}
