package unbilled

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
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
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// pooledHours are the counted hours of some namespaces.
type pooledHours = map[postgres.PooledKey]postgres.PooledHour

// A poolCounter counts the unclaimed usage of the namespaces that SharedCosts select, by hour.
//
// That usage changes when more of an hour becomes final, and when a Subscription turns out to
// cover the hour, as after a restore. So each counted hour has a digest of both, and is counted
// again if that differs. Retention does not change a digest.
type poolCounter struct {
	snap       *store.Snapshot
	namespaces []string // Sorted.
	hours      []storedHour
	ledger     *ledger

	spans       []span // Those that can select usage of the namespaces.
	index       charge.SourceIndex[*span]
	byNamespace charge.NamespaceIndex[*span]

	// claimants has the sum of the digests of the spans that name a namespace, which is empty for
	// those that can select any.
	claimants map[postgres.PooledKey]uint64
}

// newPoolCounter returns a counter for the hours of a period that have started by now.
func newPoolCounter(ctx context.Context, snap *store.Snapshot, p bill.Period, namespaces []string, now time.Time) (_ *poolCounter, err error) {
	c := &poolCounter{
		snap: snap, namespaces: namespaces, index: charge.SourceIndex[*span]{}, byNamespace: charge.NamespaceIndex[*span]{},
		claimants: map[postgres.PooledKey]uint64{},
	}
	if c.hours, err = readHours(ctx, snap, p, now); err != nil {
		return nil, err
	}
	for i := range c.hours {
		c.hours[i].Hour = c.hours[i].Hour.UTC()
	}
	if c.ledger, err = readLedger(ctx, snap, p); err != nil {
		return nil, err
	}
	if len(c.hours) == 0 {
		return c, nil
	}
	return c, c.readSpans(ctx)
}

func (c *poolCounter) readSpans(ctx context.Context) error {
	all, err := readSpans(ctx, c.snap, c.hours)
	if err != nil {
		return err
	}
	var selecting [][]charge.Source
	err = eachSources(ctx, c.snap, all, func(s *span, sources []charge.Source) {
		sources = slices.DeleteFunc(sources, func(source charge.Source) bool { return source.Namespace != "" && !c.pools(source.Namespace) })
		if len(sources) > 0 {
			c.spans = append(c.spans, *s)
			selecting = append(selecting, sources)
		}
	})
	if err != nil {
		return err
	}
	var payer int32
	for i, sources := range selecting {
		c.spans[i].Payer = payer
		payer++
		c.byNamespace.Add(sources, &c.spans[i])
		for _, source := range sources {
			c.index.Add(source, &c.spans[i])
			c.addClaimant(&c.spans[i], source)
		}
	}
	return nil
}

func (c *poolCounter) pools(namespace string) bool {
	_, found := slices.BinarySearch(c.namespaces, namespace)
	return found
}

// addClaimant adds a usage source to the digests of the hours in which it applies.
func (c *poolCounter) addClaimant(s *span, source charge.Source) {
	parts := []string{s.UID, source.String()}
	for _, m := range slices.Concat(s.Meters, s.custom) {
		parts = append(parts, string(m.Name), string(m.Basis))
	}
	claim := fmt.Sprint(parts)
	whole := digestOf(claim)
	for _, h := range c.hours {
		end := h.Hour.Add(hour.Length)
		from := hour.Later(h.Hour, s.Active.ActivatedAt)
		to := hour.Earlier(end, cmp.Or(s.Active.DeactivatedAt, end))
		key := postgres.PooledKey{Hour: h.Hour, Namespace: source.Namespace}
		switch {
		case h.Hour.Before(s.FirstWindow) || !h.Hour.Before(s.EndWindow) || !from.Before(to):
		case to.Sub(from) == hour.Length:
			c.claimants[key] += whole
		default:
			c.claimants[key] += digestOf(fmt.Sprint(claim, from.Unix(), to.Unix()))
		}
	}
}

func digestOf(text string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(text)) // It cannot fail.
	return h.Sum64()
}

// settledSeries returns the ledger's entries of the custom meters that have final series in an hour.
func (c *poolCounter) settledSeries(h time.Time) (entries []postgres.MeterHour) {
	for _, name := range c.ledger.query.Meters {
		if e := c.ledger.at(name, h); e.Settled() && e.RowCount > 0 {
			entries = append(entries, e)
		}
	}
	return entries
}

// dropped reports whether retention has dropped any usage of an hour.
func (c *poolCounter) dropped(h storedHour) bool {
	return h.dropped() || slices.ContainsFunc(c.settledSeries(h.Hour), func(e postgres.MeterHour) bool { return c.ledger.dropped.Has(e.Meter, h.Hour) })
}

// digests returns an hour of each namespace without its usage, or nil if none of the hour is final.
func (c *poolCounter) digests(h storedHour) (all []postgres.PooledHour) {
	var final []string
	if h.Final || h.dropped() {
		final = append(final, fmt.Sprint(h.Aggregation, h.CollectedRows))
	}
	for _, e := range c.settledSeries(h.Hour) {
		final = append(final, fmt.Sprint(e.Meter, e.RowCount, e.BookID, e.UpdatedAt.Unix()))
	}
	if len(final) == 0 {
		return nil
	}
	common := digestOf(fmt.Sprint(final)) + c.claimants[postgres.PooledKey{Hour: h.Hour}]
	for _, namespace := range c.namespaces {
		key := postgres.PooledKey{Hour: h.Hour, Namespace: namespace}
		all = append(all, postgres.PooledHour{PooledKey: key, Digest: int64((common + c.claimants[key]) >> 1)})
	}
	return all
}

// outdated returns the hours that stored lacks or has with another digest: those that can be
// counted, and those whose usage retention has dropped.
func (c *poolCounter) outdated(stored pooledHours) (due, lost []storedHour) {
	differs := func(current postgres.PooledHour) bool {
		known, found := stored[current.PooledKey]
		return !found || known.Digest != current.Digest
	}
	for _, h := range c.hours {
		switch {
		case !slices.ContainsFunc(c.digests(h), differs):
		case c.dropped(h):
			lost = append(lost, h)
		default:
			due = append(due, h)
		}
	}
	return due, lost
}

// count reads the usage of sorted hours.
func (c *poolCounter) count(ctx context.Context, hours []storedHour) (pooledHours, error) {
	counted := pooledHours{}
	for _, h := range hours {
		for _, each := range c.digests(h) {
			counted[each.PooledKey] = each
		}
	}
	final := slices.DeleteFunc(slices.Clone(hours), func(h storedHour) bool { return !h.Final })
	for q := range allocationBatches(c.snap, c.spans, final) {
		err := postgres.ReadNamespaceHours(ctx, c.snap.Tx, q, c.namespaces, func(total postgres.Usage) {
			for s := range total.Selections(func(payer int32) charge.Meters { return c.spans[payer].Meters }) {
				addUnclaimed(counted, postgres.PooledKey{Hour: total.Hour.UTC(), Namespace: total.Namespace}, s)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	for _, q := range c.seriesBatches(hours) {
		err := postgres.EachSeries(ctx, c.snap.Tx, q, c.namespaces, func(series *charge.Series) error {
			return eachSelection(series, c.index, func(s charge.Selection, _ []Subscription) {
				addUnclaimed(counted, postgres.PooledKey{Hour: series.Hour.UTC(), Namespace: series.Namespace}, s)
			})
		})
		if err != nil {
			return nil, err
		}
	}
	for _, h := range counted {
		for _, u := range h.Usage {
			u.Quantity.Set(parse(charge.FormatQuantity(u.Quantity))) // As it is stored.
		}
	}
	return counted, nil
}

// seriesBatches returns the queries that read the final series of sorted hours.
func (c *poolCounter) seriesBatches(hours []storedHour) (queries []postgres.CustomQuery) {
	last := map[meter.Name]int{} // The index of each meter's latest query.
	for _, h := range hours {
		end := h.Hour.Add(hour.Length)
		for _, e := range c.settledSeries(h.Hour) {
			if i, found := last[e.Meter]; found && queries[i].End.Equal(h.Hour) {
				queries[i].End = end
				continue
			}
			last[e.Meter] = len(queries)
			queries = append(queries, postgres.CustomQuery{ClusterID: c.snap.ClusterID, Meters: []meter.Name{e.Meter}, First: h.Hour, End: end})
		}
	}
	return queries
}

// addUnclaimed adds a selection to its hour if no Subscription pays for it.
func addUnclaimed(counted pooledHours, key postgres.PooledKey, s charge.Selection) {
	leak, _, found := s.Leak(nil)
	if !found || !leak.Reason.Unclaimed() {
		return
	}
	h := counted[key]
	i := slices.IndexFunc(h.Usage, func(u pool.Usage) bool {
		return u.Source == s.Meter && u.Reason == leak.Reason && u.BookID == leak.BookID
	})
	if i < 0 {
		i = len(h.Usage)
		h.Usage = append(h.Usage, pool.Usage{Hour: key.Hour, Namespace: key.Namespace, Source: s.Meter, Reason: leak.Reason, BookID: leak.BookID, Quantity: new(big.Rat)})
	}
	h.Usage[i].Quantity.Add(h.Usage[i].Quantity, leak.Quantity)
	counted[key] = h
}

// current returns a copy of stored in which all hours that can be counted are up to date.
func (c *poolCounter) current(ctx context.Context, stored pooledHours) (pooledHours, error) {
	due, _ := c.outdated(stored)
	counted, err := c.count(ctx, due)
	if err != nil {
		return nil, err
	}
	all := maps.Clone(stored)
	maps.Copy(all, counted)
	return all, nil
}

func sortedHours(hours pooledHours) []postgres.PooledHour {
	return slices.SortedFunc(maps.Values(hours), func(a, b postgres.PooledHour) int {
		return cmp.Or(a.Hour.Compare(b.Hour), cmp.Compare(a.Namespace, b.Namespace))
	})
}

func hoursOf(p bill.Period) postgres.Hours { return postgres.Hours{First: p.From, End: p.To} }

// namespacesOf returns the sorted namespaces of pools.
func namespacesOf(pools []pool.Pool) (namespaces []string) {
	for i := range pools {
		namespaces = append(namespaces, pools[i].Namespaces...)
	}
	slices.Sort(namespaces)
	return namespaces
}
