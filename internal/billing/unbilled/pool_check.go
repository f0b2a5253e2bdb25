package unbilled

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// A PoolCount is the unclaimed usage of all namespaces that SharedCosts select in an open month.
type PoolCount struct {
	store.PooledMonth

	counter *poolCounter
	stored  pooledHours
	books   charge.PriceBooks
	layers  []*rerating.Layer
}

// CountPools takes what charge runs have stored for an open month, and counts the hours that they
// have not reached or that have changed since. It only reads. The result is nil if no SharedCost
// selects a namespace.
func CountPools(ctx context.Context, snap *store.Snapshot, month bill.Month, now time.Time) (*PoolCount, error) {
	costs, err := snap.SharedCosts(ctx)
	if err != nil {
		return nil, err
	}
	pools, err := costs.Pools(month)
	if err != nil {
		return nil, err
	}
	namespaces := namespacesOf(pools)
	if len(namespaces) == 0 {
		return nil, nil //nolint:nilnil // Having no pool is not an error.
	}
	c := &PoolCount{PooledMonth: store.PooledMonth{Month: month}}
	if c.counter, err = newPoolCounter(ctx, snap, month.Period(), namespaces, now); err != nil {
		return nil, err
	}
	if c.stored, err = (postgres.PooledRows{ClusterID: snap.ClusterID}).Hours(ctx, snap.Tx, hoursOf(month.Period()), namespaces); err != nil {
		return nil, err
	}
	current, err := c.counter.current(ctx, c.stored)
	if err != nil {
		return nil, err
	}
	c.Hours = sortedHours(current)
	if c.books, err = postgres.RecordedPriceBooks(ctx, snap.Tx, snap.ClusterID); err != nil {
		return nil, err
	}
	c.layers, err = snap.Layers(ctx, month)
	return c, err
}

// Price returns what the usage of a pool costs.
func (c *PoolCount) Price(p *pool.Pool) (pool.Valuation, error) {
	return pool.Price(c.Usage(p.Namespaces), c.books, c.layers)
}

// Gaps returns the hours that have ended by now and of which a pool lacks usage. Those before the
// first collection count as Empty. It omits the custom meters that never had a rate, and the
// doubts that [PoolCount.Stakes] estimates.
func (c *PoolCount) Gaps(ctx context.Context, p *pool.Pool, now time.Time) ([]Gap, error) {
	snap := c.counter.snap
	ended := slices.DeleteFunc(slices.Clone(c.counter.hours), func(h storedHour) bool { return h.Hour.Add(hour.Length).After(now) })
	own := *c.counter
	own.namespaces = p.Namespaces
	_, lost := own.outdated(c.stored)
	gaps := gapsWith(lost, func(storedHour) GapReason { return Dropped })
	if slices.ContainsFunc(ended, func(h storedHour) bool { return h.State != "" }) { // Otherwise the cluster runs without OpenCost.
		const sql = "SELECT min(hour) FROM allocation_hours WHERE cluster_id = @cluster_id"
		first, err := postgres.One[time.Time](ctx, snap.Tx, snap.Query("the first collection", sql, nil))
		if err != nil {
			return nil, err
		}
		gaps = append(gaps, gapsWith(ended, func(h storedHour) GapReason { return allocationGap(h, first) })...)
	}
	for _, name := range slices.DeleteFunc(c.counter.ledger.measured(), func(m meter.Name) bool { return !c.rated(m) }) {
		for _, gap := range gapsWith(ended, func(h storedHour) GapReason { return c.seriesGap(name, h.Hour) }) {
			gap.Meter = name
			gaps = append(gaps, gap)
		}
	}
	return gaps, nil
}

// allocationGap judges an hour as it was collected. first is the cluster's first collected hour.
func allocationGap(h storedHour, first time.Time) GapReason {
	if h.Hour.Before(first) {
		return Empty
	}
	h.Final = h.Final || h.dropped()
	return gapReason(h.verdict())
}

// seriesGap judges an hour of a custom meter as it was collected.
func (c *PoolCount) seriesGap(name meter.Name, h time.Time) GapReason {
	facts := c.counter.ledger.facts(name, h)
	if facts.Doubted && facts.Doubt != collection.Missed {
		facts.Doubt = ""
	}
	facts.Doubted = false
	return gapReason(facts.Verdict())
}

// rated reports whether any PriceBook or re-rating has a rate for a custom meter.
func (c *PoolCount) rated(name meter.Name) bool {
	for book := range maps.Values(c.books) {
		if (&rerating.Layer{Book: &book}).Rates(name) {
			return true
		}
	}
	return slices.ContainsFunc(c.layers, func(l *rerating.Layer) bool { return l.Rates(name) })
}

// A PoolStake is what the doubts about custom meters may have kept out of a pool, in one currency.
type PoolStake struct {
	charge.Stake

	Meters []string
	Hours  []time.Time
}

// Stakes returns a pool's stakes by currency. A doubt about a whole meter counts only for the
// namespaces that have usage of it in the month.
func (c *PoolCount) Stakes(ctx context.Context, p *pool.Pool) (map[string]PoolStake, error) {
	a := appraisal{hours: hoursOf(c.Month.Period())}
	doubts, err := readDoubts(ctx, c.counter.snap, a.hours)
	if err != nil {
		return nil, err
	}
	doubts = slices.DeleteFunc(doubts, func(d postgres.PricedDoubt) bool {
		return !d.AllNamespaces && !slices.Contains(p.Namespaces, d.Namespace)
	})
	if err := a.readPeaks(ctx, c.counter.snap, doubts); err != nil {
		return nil, err
	}
	a.sumOutages(doubts)
	stakes := map[string]PoolStake{}
	for i := range doubts {
		d := &doubts[i]
		book := c.books[d.BookID]
		for _, namespace := range p.Namespaces {
			if d.Namespace != namespace && (!d.AllNamespaces || a.peaks[d.Meter][namespace] == nil) {
				continue
			}
			stake := a.price(d, namespace, charge.Meter{Name: d.Meter}, book.Custom)
			if !stake.IsZero() && !a.unused(stake, d, &span{}, namespace) {
				stakes[book.Currency] = stakes[book.Currency].with(d, stake)
			}
		}
	}
	return stakes, nil
}

func (s PoolStake) with(d *postgres.PricedDoubt, stake charge.Stake) PoolStake {
	s.Stake = s.Plus(stake)
	if !slices.Contains(s.Meters, string(d.Meter)) {
		s.Meters = append(s.Meters, string(d.Meter))
	}
	if i, found := slices.BinarySearchFunc(s.Hours, d.Hour, time.Time.Compare); !found {
		s.Hours = slices.Insert(s.Hours, i, d.Hour)
	}
	return s
}

// Recharged returns the ids of the re-ratings that may charge a Subscription for usage in a pool,
// because they change the meters of its Offering.
func (c *PoolCount) Recharged(p *pool.Pool) (ids []string) {
	selected := slices.DeleteFunc(c.Usage(p.Namespaces), func(u pool.Usage) bool { return u.Reason == charge.NoSubscription })
	for _, l := range c.layers {
		charges := func(u pool.Usage) bool {
			return !u.Hour.Before(l.From) && slices.ContainsFunc(c.counter.byNamespace.Owners(u.Namespace), func(s *span) bool {
				covered := l.Covered[s.UID]
				return u.Hour.Before(covered.End) && rerating.Covers(covered.Meters, u.Source)
			})
		}
		if len(l.Offerings) > 0 && slices.ContainsFunc(selected, charges) {
			ids = append(ids, l.ID)
		}
	}
	return ids
}
