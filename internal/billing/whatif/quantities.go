package whatif

import (
	"cmp"
	"context"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// countCluster replaces the quantities with those of the whole cluster under all layers, for
// the meters that the proposal reprices. Whether a workload is unbilled depends on every
// Subscription that selects it, so the change cannot be counted for some of them alone.
func (r *repricer) countCluster(ctx context.Context, month bill.Month, layers []*rerating.Layer) error {
	meters := slices.DeleteFunc(slices.Clone(meter.Requestable()), func(m meter.Name) bool { return !r.proposal.Reprices(m) })
	rerated := func(s *subscription) []meter.Name {
		stack := rerating.StackOf(layers, s.uid)
		return slices.DeleteFunc(slices.Clone(meters), func(m meter.Name) bool { return stack.Newest(m) == nil })
	}
	omitsMeter := func(s *subscription) bool {
		return slices.ContainsFunc(rerated(s), func(m meter.Name) bool { return !slices.Contains(s.sources, m) })
	}
	if !r.countsQuantities || len(meters) == 0 || r.uids == nil && !slices.ContainsFunc(r.subscriptions, omitsMeter) {
		return nil
	}
	cluster := &store.Snapshot{Tx: r.snapshot.Tx, ClusterID: r.snapshot.ClusterID, Aggregation: r.snapshot.Aggregation}
	all, err := newRepricer(ctx, cluster, Request{Period: month.Period()}, r.proposal)
	if err != nil {
		return err
	}
	for _, s := range all.subscriptions {
		s.sources = rerated(s)
	}
	if err := all.run(ctx, month.Period(), layers); err != nil {
		return err
	}
	r.quantities = all.quantities
	return nil
}

// countQuantities records the meters whose quantity in the selected hour the proposal changes.
func (s *subscription) countQuantities(acc *charge.Accumulator) {
	for _, m := range s.sources {
		if !meter.Lookup(m).Requestable {
			continue
		}
		quantity := [sides]*big.Int{{}, {}}
		bookID := int64(0)
		for at := range sides {
			if tariff := s.offering.tariff(at, m); tariff != nil {
				quantity[at] = acc.Quantity(s.tally(at), tariff)
				bookID = s.tally(at).LastBook(tariff)
			}
		}
		if quantity[original].Cmp(quantity[proposed]) == 0 && s.unbilled[m] == nil {
			continue
		}
		s.pending = append(s.pending, postgres.ReratedQuantity{
			IdleCharge: postgres.IdleCharge{
				VersionID: s.version.id, OfferingVersionID: s.offering.id, Start: s.hour, Meter: m, Quantity: quantity[proposed], BookID: bookID,
			},
			UID: s.uid, Billed: new(big.Int).Sub(quantity[proposed], quantity[original]),
			Unbilled: charge.DecimalQuantity(cmp.Or(s.unbilled[m], new(big.Rat))),
		})
	}
}

// countUnbilled records how the proposal changes the part of an allocation that no
// Subscription is charged for. It counts for the first owner that causes the change.
func (r *repricer) countUnbilled(a *charge.Allocation, start time.Time, owners []*subscription) {
	for i := range a.Readings {
		reading := &a.Readings[i]
		cause := slices.IndexFunc(owners, func(s *subscription) bool { return s.metered && s.offering.mayChangeUnbilled(reading, a.BookID) })
		if cause < 0 {
			continue
		}
		s := owners[cause]
		name := reading.Meter.Name
		var unbilled [sides]*big.Rat
		for at := range sides {
			payers := make([]charge.Payer, len(owners))
			for j, owner := range owners {
				tariff := cmp.Or(owner.offering.tariff(at, name), &charge.Tariff{Meter: charge.Meter{Name: name}, Books: r.books})
				payers[j] = charge.Payer{Active: owner.active, Meters: owner.offering.terms[at].Meters, Rated: tariff.Rated(a.BookID)}
			}
			unbilled[at] = r.acc.Unbilled(a, start, name, payers)
		}
		change := unbilled[proposed].Sub(unbilled[proposed], unbilled[original])
		if change.Sign() != 0 {
			if s.unbilled == nil {
				s.unbilled = map[meter.Name]*big.Rat{}
			}
			s.unbilled[name] = change.Add(change, cmp.Or(s.unbilled[name], new(big.Rat)))
		}
	}
}

// mayChangeUnbilled is false for the readings that are charged at both prices, or at neither.
func (o *offering) mayChangeUnbilled(r *charge.Reading, bookID int64) bool {
	before := o.tariff(original, r.Meter.Name)
	after := o.tariff(proposed, r.Meter.Name)
	if !r.Meter.Requestable || before == nil && after == nil {
		return false
	}
	if before == nil || after == nil || before.Rated(bookID) != after.Rated(bookID) {
		return true
	}
	return before.Basis != after.Basis && r.HasRequest && (r.Requested.Int.Sign() == 0 || !after.Rated(bookID))
}
