package unbilled

import (
	"context"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// pooling is what the pools of namespaces mean for a tally. The tally leaves out all unclaimed
// usage that is measured in those namespaces, and then adds what a closed pool lacks.
type pooling struct {
	platforms  Platforms
	namespaces map[bill.Month][]string

	unclaimed map[int64][]pool.Usage // As it is now, by the Unix time of its hour.
	pooled    []pool.Usage           // What the pools have of the hours whose usage is still stored.
}

// has reports whether a pool with recipients selects a namespace in an hour.
func (p *pooling) has(namespace string, h time.Time) bool {
	_, found := slices.BinarySearch(p.namespaces[bill.MonthOf(h)], namespace)
	return found
}

// readPools must precede all other usage of a period.
func (t *tally) readPools(ctx context.Context, period bill.Period, now time.Time) error {
	platforms, err := ReadPlatforms(ctx, t.snap, period, now)
	if err != nil {
		return err
	}
	t.pools = pooling{platforms: platforms, namespaces: map[bill.Month][]string{}, unclaimed: map[int64][]pool.Usage{}}
	for _, part := range period.Split(false) {
		namespaces := slices.DeleteFunc(platforms.Pooled(part.Month()), func(namespace string) bool { return !t.scope.Contains(namespace) })
		if len(namespaces) == 0 {
			continue
		}
		t.pools.namespaces[part.Month()] = namespaces
		if err := t.readPooled(ctx, part, namespaces, now); err != nil {
			return err
		}
	}
	return nil
}

// readPooled reads the usage of pooled namespaces in a period within one month.
func (t *tally) readPooled(ctx context.Context, p bill.Period, namespaces []string, now time.Time) error {
	closed, err := t.snap.Closed(ctx, p)
	if err != nil {
		return err
	}
	stored, err := postgres.PooledRows{ClusterID: t.snap.ClusterID, Closed: closed}.Hours(ctx, t.snap.Tx, hoursOf(p), namespaces)
	if err != nil {
		return err
	}
	c, err := newPoolCounter(ctx, t.snap, p, namespaces, now)
	if err != nil {
		return err
	}
	current, err := c.current(ctx, stored)
	if err != nil {
		return err
	}
	if !closed {
		stored = current
	}
	for _, h := range c.hours {
		for _, namespace := range namespaces {
			key := postgres.PooledKey{Hour: h.Hour, Namespace: namespace}
			t.pools.unclaimed[h.Hour.Unix()] = append(t.pools.unclaimed[h.Hour.Unix()], current[key].Usage...)
			if !c.dropped(h) {
				t.pools.pooled = append(t.pools.pooled, stored[key].Usage...)
			}
			if stored[key].Digest != current[key].Digest {
				t.addChanges(stored[key].Usage, current[key].Usage)
			}
		}
	}
	return nil
}

// addChanges adds the leaks of an hour that has changed since its pool was closed: usage that has
// arrived, and usage that a Subscription now pays too.
func (t *tally) addChanges(billed, unclaimed []pool.Usage) {
	for _, u := range excess(unclaimed, billed) {
		t.claims.AddLeak(u.Source, leakOf(u))
		t.item(keyOf(u.Namespace, u.Source, u.Reason, nil)).add(leakOf(u), hourOf(u), nil)
	}
	for _, u := range excess(billed, unclaimed) {
		u.Reason = charge.BilledTwice
		t.claims.AddLeak(u.Source, leakOf(u))
		t.item(t.pools.keyOf(u)).add(leakOf(u), hourOf(u), nil)
	}
}

// excess returns the part of one hour's usage that other lacks, whatever the reasons.
func excess(usage, other []pool.Usage) (rest []pool.Usage) {
	type rate struct {
		source meter.Name
		book   int64
	}
	available := map[rate]*big.Rat{}
	for _, u := range slices.Concat(usage, other) {
		available[rate{source: u.Source, book: u.BookID}] = new(big.Rat)
	}
	for _, u := range other {
		sum := available[rate{source: u.Source, book: u.BookID}]
		sum.Add(sum, u.Quantity)
	}
	for _, u := range usage {
		left := available[rate{source: u.Source, book: u.BookID}]
		if u.Quantity.Cmp(left) <= 0 {
			left.Sub(left, u.Quantity)
			continue
		}
		u.Quantity = new(big.Rat).Sub(u.Quantity, left)
		left.SetInt64(0)
		rest = append(rest, u)
	}
	return rest
}

func (p *pooling) keyOf(u pool.Usage) itemKey {
	return itemKey{namespace: u.Namespace, meter: u.Source, reason: u.Reason, sharedCost: p.platforms[bill.MonthOf(u.Hour)].PoolOf(u.Namespace).Name}
}

func leakOf(u pool.Usage) charge.Leak {
	leak := charge.Leak{Reason: u.Reason, BookID: u.BookID, Quantity: u.Quantity}
	if u.Source.Custom() {
		leak.Month, _ = charge.Month.Span(u.Hour)
	}
	return leak
}

func hourOf(u pool.Usage) bill.Period { return bill.Period{From: u.Hour, To: u.Hour.Add(hour.Length)} }

// pooledItems returns the usage that pools recover. Like the other items, it omits the hours in
// which a custom meter had another unit.
func (t *tally) pooledItems(l *ledger) []Item {
	sums := map[itemKey]*itemSum{}
	for _, u := range t.pools.pooled {
		if u.Source.Custom() && l.replaced(u.Source.Meter(), u.Hour) {
			continue
		}
		key := t.pools.keyOf(u)
		if sums[key] == nil {
			sums[key] = &itemSum{}
		}
		sums[key].add(leakOf(u), hourOf(u), nil)
	}
	return t.sorted(sums)
}

// WithoutPooled returns the leaks that a charge run recorded for a meter and hour, less the usage
// of that hour in pools.
func WithoutPooled(leaks charge.Leaks, m meter.Name, pooled []pool.Usage) charge.Leaks {
	pooled = slices.DeleteFunc(slices.Clone(pooled), func(u pool.Usage) bool { return u.Source != m })
	if len(pooled) == 0 || leaks == nil {
		return leaks
	}
	// A charge run does not see the Subscriptions without a built-in meter, so its reasons can
	// differ. Those that match are taken first.
	rest := charge.Leaks{}
	for _, l := range leaks {
		rest = rest.With(l)
	}
	for _, u := range pooled {
		left := new(big.Rat).Set(u.Quantity)
		for _, l := range slices.Concat(rest.Of(u.Reason), rest.Where(charge.LeakReason.Unclaimed)) {
			if l.BookID == u.BookID {
				taken := new(big.Rat).Set(slices.MinFunc([]*big.Rat{left, l.Quantity}, (*big.Rat).Cmp))
				left.Sub(left, taken)
				l.Quantity.Sub(l.Quantity, taken)
			}
		}
	}
	// Each stored quantity is truncated, which leaves less than one last digit of each.
	residue := decimal.FromBig(big.NewInt(int64(len(pooled))), -charge.QuantityDigits).Rat()
	return slices.DeleteFunc(rest, func(l charge.Leak) bool { return l.Reason.Unclaimed() && l.Quantity.Cmp(residue) <= 0 })
}
