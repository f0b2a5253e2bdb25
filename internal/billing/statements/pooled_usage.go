package statements

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// withPooled returns the Snapshot that has the counted usage, which may be nil, in its pools.
func withPooled(snap *store.Snapshot, pooled *unbilled.PoolCount) *store.Snapshot {
	if pooled == nil {
		return snap
	}
	return snap.WithPooled(pooled.PooledMonth)
}

// billedPools returns the month's pools of namespaces that have recipients.
func (d *draft) billedPools() (pools []*pool.Pool) {
	for i := range d.contracted.records {
		r := &d.contracted.records[i]
		for j := range r.Shared {
			if p := &r.Shared[j]; r.Period.Month() == d.Month && len(p.Namespaces) > 0 && len(p.Recipients) > 0 {
				pools = append(pools, p)
			}
		}
	}
	return pools
}

// checkPooled keeps a pool of namespaces from being billed in part, twice or at example prices.
func (d *draft) checkPooled(ctx context.Context, snap *store.Snapshot) error {
	for _, p := range d.billedPools() {
		if err := d.checkPoolGaps(ctx, p); err != nil {
			return err
		}
		if err := d.checkPoolStakes(ctx, p); err != nil {
			return err
		}
		if err := d.checkPoolRates(ctx, snap, p); err != nil {
			return err
		}
		for _, id := range d.pooled.Recharged(p) {
			d.blockf(ReasonChargedTwice, poolSubject(p),
				"Re-rating %s changes the meters of a Subscription that selects usage in the pool, so both may bill it. Reverse it, or credit the excess with adjust.", id)
		}
	}
	return nil
}

func poolSubject(p *pool.Pool) string { return "SharedCost " + p.Name }

// poolGapCauses complete the sentence "The pool lacks usage of these hours:".
var poolGapCauses = map[unbilled.GapReason]string{
	unbilled.NotCollected: "it was not collected. Check the CostJob that collects it.",
	unbilled.Provisional:  "it is not final yet. Check the CostJob that collects it.",
	unbilled.Partial:      "its collection was incomplete or given up.",
	unbilled.Dropped:      "retention has dropped it, and it was not counted before or its Subscriptions have changed since.",
	unbilled.Empty:        "monitoring reported no workloads, or had not started.",
}

// checkPoolGaps reports the first gap of each meter and cause, and counts the others.
func (d *draft) checkPoolGaps(ctx context.Context, p *pool.Pool) error {
	gaps, err := d.pooled.Gaps(ctx, p, d.Now)
	if err != nil {
		return err
	}
	for len(gaps) > 0 {
		first := gaps[0]
		before := len(gaps)
		gaps = slices.DeleteFunc(gaps, func(g unbilled.Gap) bool { return g.Meter == first.Meter && g.Reason == first.Reason })
		hours := first.String()
		if more := before - len(gaps) - 1; more > 0 {
			hours += fmt.Sprintf(" and %d more periods", more)
		}
		message := fmt.Sprintf("The pool lacks %s usage of %s: %s", cmp.Or(string(first.Meter), "some"), hours, poolGapCauses[first.Reason])
		if first.Reason == unbilled.Empty {
			d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonNoUsage, Subject: poolSubject(p), Message: message})
			continue
		}
		reason := ReasonHoursMissing
		if first.Reason == unbilled.Dropped {
			reason = bill.ReasonDataDropped
		}
		d.blockf(reason, poolSubject(p), "%s", message)
	}
	return nil
}

// checkPoolStakes is checkStakes for a pool.
func (d *draft) checkPoolStakes(ctx context.Context, p *pool.Pool) error {
	stakes, err := d.pooled.Stakes(ctx, p)
	if err != nil {
		return err
	}
	for _, currency := range slices.Sorted(maps.Keys(stakes)) {
		s := stakes[currency]
		message := fmt.Sprintf("The pool of %s %s may lack usage of %s worth %s in %s.",
			p.Total[currency].Decimal(), currency, strings.Join(s.Meters, ", "), describeStake(s.Stake, currency), collection.DescribeHours(s.Hours))
		if s.Material(int64(p.Total[currency])) {
			d.blockf(ReasonHoursMissing, poolSubject(p), "%s That may exceed 1%%.", message)
			continue
		}
		d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonUsageDoubtful, Subject: poolSubject(p), Message: message})
	}
	return nil
}

func (d *draft) checkPoolRates(ctx context.Context, snap *store.Snapshot, p *pool.Pool) error {
	v, err := d.pooled.Price(p)
	if err != nil {
		return err
	}
	if len(v.Unrated) > 0 {
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: ReasonUsageUnbilled, Subject: poolSubject(p),
			Message: fmt.Sprintf(`Usage of the meters %v has no rate, so it adds nothing to the pool. Give them a rate in the PriceBook, or "0" if that is intended. `+
				"Before the close, rerate applies it to this month.", v.Unrated),
		})
	}
	if len(v.Examples) == 0 {
		return nil
	}
	return d.blockExamples(ctx, snap, d.Month, &exampleUsage{hours: v.ExampleHours, sources: v.Examples, pool: p.Name})
}

// storePooled records the usage that the pools have billed, so that any other is known to be unbilled.
func (d *draft) storePooled(ctx context.Context, snap *store.Snapshot) error {
	for _, p := range d.billedPools() {
		if err := (postgres.PooledRows{ClusterID: snap.ClusterID, Closed: true}).Store(ctx, snap.Tx, d.pooled.Of(p.Namespaces)); err != nil {
			return err
		}
	}
	return nil
}
