package unbilled

import (
	"cmp"
	"context"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A CostOwner says whose workloads a part of OpenCost's cost is for.
type CostOwner struct {
	Kind     meter.Name // One of cost.Kinds.
	Currency string

	VersionID int64 // Of the Subscription that selects the workloads, or zero.
	Metered   bool  // Its Offering has the meter.
	Unknown   bool  // Retention has dropped the allocations that would tell.
	Pooled    bool  // No Subscription pays for the meter, but the recipients of a SharedCost do.
}

// A CostHour says what is known about the cost of an hour.
type CostHour struct {
	Start         time.Time
	Stored, Whole bool
	Unattributed  bool // A part of it has an unknown owner.

	// AssumedCurrency is that of the cost if OpenCost used its own prices, and otherwise empty.
	AssumedCurrency string
}

// Costs divides OpenCost's cost of at most a month among the Subscriptions. It also returns the
// hours that have started by now. pooled is the month's result of [Platforms.Pooled].
//
// A namespace's cost is divided by time if sources select only all of it, which needs no
// allocations. Otherwise each day's cost is divided by the larger of usage and request.
func Costs(ctx context.Context, snap *store.Snapshot, period bill.Period, pooled []string, now time.Time) (map[CostOwner]bill.Micros, []CostHour, error) {
	hours, err := readHours(ctx, snap, period, now)
	if err != nil {
		return nil, nil, err
	}
	if len(hours) == 0 {
		return nil, nil, nil
	}
	d := &costDivider{snap: snap, pooled: pooled, sums: map[CostOwner]bill.Micros{}, owners: map[string][]*span{}}
	if d.spans, err = readSpans(ctx, snap, hours); err != nil {
		return nil, nil, err
	}
	if d.index, err = indexSources(ctx, snap, d.spans); err != nil {
		return nil, nil, err
	}
	d.divided = d.index.Divided()
	var known []CostHour
	for len(hours) > 0 {
		n := min(len(hours), hoursPerDay-hours[0].Hour.Hour())
		day, err := d.addDay(ctx, hours[:n])
		if err != nil {
			return nil, nil, err
		}
		known = append(known, day...)
		hours = hours[n:]
	}
	return d.sums, known, nil
}

const hoursPerDay = 24

type costDivider struct {
	snap    *store.Snapshot
	pooled  []string
	spans   []span
	index   charge.SourceIndex[*span]
	divided map[string]bool    // The namespaces in which sources select single workloads; "" stands for all.
	owners  map[string][]*span // A cache of the spans that select each undivided namespace.

	sums  map[CostOwner]bill.Micros
	bound bill.Sums // The sum of the absolute amounts. If it does not overflow, no sum does.
}

// A dividedCost identifies the cost of a namespace in which sources select single workloads.
// Dividing it requires the namespace's allocations.
type dividedCost struct {
	CostOwner

	namespace string
}

// addDay divides the cost of consecutive hours.
func (d *costDivider) addDay(ctx context.Context, hours []storedHour) ([]CostHour, error) {
	known := make([]CostHour, len(hours))
	for i, h := range hours {
		known[i].Start = h.Hour
	}
	waiting := map[dividedCost]money.Micros{}
	day := postgres.Hours{First: hours[0].Hour, End: hours[len(hours)-1].Hour.Add(hour.Length)}
	err := postgres.EachCost(ctx, d.snap.Tx, d.snap.ClusterID, day, func(c *postgres.StoredCosts) error {
		n := c.Hour.Sub(day.First) / hour.Length
		if c.Aggregation != hours[n].Aggregation {
			return nil
		}
		known[n].Stored = true
		known[n].Whole = c.Whole && hours[n].Doubt == ""
		if c.OwnPrices {
			known[n].AssumedCurrency = c.Currency
		}
		for i, namespace := range c.Namespaces {
			owner := CostOwner{Kind: c.Kind, Currency: c.Currency}
			owner.Pooled = meter.Known(c.Kind) && slices.Contains(d.pooled, namespace)
			amount := money.Micros(c.Amounts[i])
			if err := d.bound.Add(c.Currency, bill.Micros(max(amount, -amount))); err != nil {
				return err
			}
			switch {
			case !d.divided[namespace] && !d.divided[""]:
				d.addByTime(owner, amount, namespace, c.Hour)
			case hours[n].Stored:
				waiting[dividedCost{CostOwner: owner, namespace: namespace}] += amount
			default:
				owner.Unknown = true
				known[n].Unattributed = true
				d.sums[owner] += bill.Micros(amount)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(waiting) == 0 {
		return known, nil
	}
	if err := d.addByUsage(ctx, hours, known, waiting); err != nil {
		return nil, err
	}
	return known, nil
}

// addByTime divides one hour's cost of a namespace among the Subscriptions that select all of
// it, in proportion to the time for which each is active.
func (d *costDivider) addByTime(owner CostOwner, amount money.Micros, namespace string, start time.Time) {
	owners, cached := d.owners[namespace]
	if !cached {
		owners = d.index.Owners(charge.Workload{Namespace: namespace})
		d.owners[namespace] = owners
	}
	end := start.Add(hour.Length)
	cuts := []time.Time{start, end}
	for _, s := range owners {
		for _, t := range [...]time.Time{s.Active.ActivatedAt, s.Active.DeactivatedAt} {
			if t.After(start) && t.Before(end) {
				cuts = append(cuts, t)
			}
		}
	}
	amounts := []money.Micros{amount}
	if len(cuts) > 2 {
		slices.SortFunc(cuts, time.Time.Compare)
		lengths := make([]*big.Int, len(cuts)-1)
		for i := range lengths {
			lengths[i] = big.NewInt(int64(cuts[i+1].Sub(cuts[i])))
		}
		amounts = money.Apportion(amount, lengths)
	}
	for i, part := range amounts {
		d.add(owner, part, slices.DeleteFunc(slices.Clone(owners), func(s *span) bool {
			active := !cuts[i].Before(s.Active.ActivatedAt) && (!s.Active.Ended() || cuts[i].Before(s.Active.DeactivatedAt))
			return !active || start.Before(s.FirstWindow) || !start.Before(s.EndWindow)
		}))
	}
}

// A usageShare is the usage of a namespace that the same Subscriptions select.
type usageShare struct {
	payers     []*span
	quantities map[meter.Name]*big.Int
}

func compareSpans(a, b *span) int { return cmp.Compare(a.VersionID, b.VersionID) }

// addByUsage divides costs by the allocations of those hours that have a stored cost.
func (d *costDivider) addByUsage(ctx context.Context, hours []storedHour, known []CostHour, costs map[dividedCost]money.Micros) error {
	var namespaces []string
	if !d.divided[""] {
		namespaces = slices.Collect(maps.Keys(d.divided))
	}
	var costed []storedHour
	for i, h := range hours {
		if h.Stored && known[i].Stored {
			costed = append(costed, h)
		}
	}
	shares := map[string][]usageShare{}
	for q := range allocationBatches(d.snap, d.spans, costed) {
		err := postgres.ReadNamespaceShares(ctx, d.snap.Tx, q, namespaces, func(u postgres.Usage) { shares[u.Namespace] = d.withUsage(shares[u.Namespace], u) })
		if err != nil {
			return err
		}
	}
	for c, amount := range costs {
		d.addShares(c.CostOwner, amount, shares[c.namespace])
	}
	return nil
}

// withUsage adds u to shares, which it keeps in an order that does not depend on the query plan.
func (d *costDivider) withUsage(shares []usageShare, u postgres.Usage) []usageShare {
	payers := make([]*span, len(u.Payers))
	for i, payer := range u.Payers {
		payers[i] = &d.spans[payer]
	}
	slices.SortFunc(payers, compareSpans)
	i, found := slices.BinarySearchFunc(shares, payers, func(s usageShare, payers []*span) int { return slices.CompareFunc(s.payers, payers, compareSpans) })
	if !found {
		shares = slices.Insert(shares, i, usageShare{payers: payers, quantities: map[meter.Name]*big.Int{}})
	}
	for _, m := range u.Meters {
		quantity := charge.DecimalQuantity(m.Quantity)
		shares[i].quantities[m.Meter] = quantity.Add(quantity, cmp.Or(shares[i].quantities[m.Meter], new(big.Int)))
	}
	return shares
}

// addShares divides a cost among shares, in proportion to their quantities of the cost's meter.
// If those are all zero, it uses the first meter of meter.Ranked that has a quantity.
func (d *costDivider) addShares(owner CostOwner, amount money.Micros, shares []usageShare) {
	weights := make([]*big.Int, len(shares))
	for _, m := range append([]meter.Name{owner.Kind}, meter.Ranked()...) {
		for i, s := range shares {
			weights[i] = cmp.Or(s.quantities[m], new(big.Int))
		}
		if parts := money.Apportion(amount, weights); parts != nil {
			for i, part := range parts {
				d.add(owner, part, slices.Clone(shares[i].payers))
			}
			return
		}
	}
	d.add(owner, amount, nil)
}

// add divides an amount equally among the payers that have its meter, or else among all. It
// changes payers.
func (d *costDivider) add(owner CostOwner, amount money.Micros, payers []*span) {
	if len(payers) == 0 {
		d.sums[owner] += bill.Micros(amount)
		return
	}
	metered := func(s *span) bool {
		return slices.ContainsFunc(s.Meters, func(m charge.Meter) bool { return m.Name == owner.Kind })
	}
	owner.Metered = slices.ContainsFunc(payers, metered)
	if owner.Metered {
		owner.Pooled = false
		payers = slices.DeleteFunc(payers, func(s *span) bool { return !metered(s) })
	}
	slices.SortFunc(payers, compareSpans)
	for i, s := range payers {
		part := amount / money.Micros(len(payers)-i)
		owner.VersionID = s.VersionID
		amount -= part
		d.sums[owner] += bill.Micros(part)
	}
}
