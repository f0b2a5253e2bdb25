package month

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// Platform returns a month's cloud costs and pools as they stand, for the whole cluster. They
// must not reach tenants. The caller must not change them.
func (l *Loader) Platform(ctx context.Context, month bill.Month) (contract.Platform, error) {
	recorded, err := l.Record(ctx, month)
	if err != nil {
		return contract.Platform{}, err
	}
	reratings, err := l.readReratings(ctx, month, current)
	if err != nil {
		return contract.Platform{}, err
	}
	layers, _ := reratings.inEffect(nil)
	return l.loadPlatform(ctx, platformRequest{month: month, recorded: recorded.Platform, layers: layers, allCloud: true}, view{})
}

// PooledBefore returns the open months before end that have a SharedCost, oldest first. It leaves
// out those before the first SharedCost and the first activation.
func (l *Loader) PooledBefore(ctx context.Context, end bill.Month) (months []bill.Month, _ error) {
	if len(l.sharedCosts) == 0 {
		return nil, nil
	}
	parties, err := l.clusterParties(ctx)
	if err != nil {
		return nil, err
	}
	first := cmp.Or(parties.FirstMonth(), end)
	for _, h := range l.sharedCosts {
		first = min(first, bill.MonthOf(h[0].CreatedAt))
	}
	for month := max(first, l.closes.FirstOpen()); month < end; month = month.Next() {
		if len(l.sharedCosts.In(month)) > 0 {
			months = append(months, month)
		}
	}
	return months, nil
}

// HasPlatform reports whether the cluster has ever had a SharedCost or a Subscription with cloud costs.
func (l *Loader) HasPlatform() bool { return len(l.sharedCosts)+len(l.cloudPayers) > 0 }

// SharedCosts returns the histories of the cluster's SharedCosts.
func (l *Loader) SharedCosts() contract.SharedCosts { return l.sharedCosts }

// A platformRequest names a month whose cloud costs and pools are loaded.
type platformRequest struct {
	month    bill.Month
	recorded contract.Platform // What the month's close stored.
	layers   []*rerating.Layer

	// allCloud requests the cloud costs even if no Subscription or pool can take any.
	allCloud bool

	// With closing, charges are those of the whole cluster. Otherwise they are read. proposed is added to them.
	closing  bool
	charges  []store.ChargeSum
	proposed []settlement.Line

	// proposedCloud applies the proposal's Offerings to the cloud costs.
	proposedCloud bool
}

// loadPlatform returns a month's cloud costs and pools. A closed month keeps its weights and
// pools, except that it follows a cloud's later deliveries.
func (l *Loader) loadPlatform(ctx context.Context, r platformRequest, v view) (p contract.Platform, err error) {
	if v.history == asClosed {
		return r.recorded, nil
	}
	switch {
	case !l.closes.Closed(r.month):
		p.Shared, err = l.openPools(ctx, r, v)
	case l.closes.Covering(r.month).Period != r.month: // A close has skipped it, so its pools have no recipients.
		p.Shared, err = l.sharedCosts.Pools(r.month)
	default:
		p.Shared = slices.Clone(r.recorded.Shared)
	}
	if err != nil {
		return p, err
	}
	payers := l.cloudPayers
	if r.proposedCloud {
		if payers, err = l.snapshot.CloudSubscriptions(ctx, l.options.ProposedCloud); err != nil {
			return p, err
		}
	}
	if !r.allCloud && len(payers) == 0 && p.CloudPool() == nil {
		return p, nil
	}
	cloud, err := l.loadCloud(ctx, r, v, payers)
	if err != nil {
		return p, err
	}
	return p.WithCloud(cloud)
}

// loadCloud returns nil if the month has no delivery.
func (l *Loader) loadCloud(ctx context.Context, r platformRequest, v view, payers []cloudbill.Version) (_ *cloudbill.Record, err error) {
	deliveries, read := l.deliveries[r.month]
	if !read {
		if deliveries, err = l.snapshot.CloudDeliveries(ctx, r.month); err != nil {
			return nil, err
		}
		l.deliveries[r.month] = deliveries
	}
	if len(deliveries) == 0 {
		return nil, nil //nolint:nilnil // Having no cloud bill is not an error.
	}
	currency := cmp.Or(r.recorded.Cloud, &cloudbill.Record{}).Currency
	if currency == "" {
		if currency, err = l.snapshot.BillingCurrency(ctx, r.month); err != nil {
			return nil, err
		}
	}
	if currency == bill.UnknownCurrency {
		currency = cmp.Or(l.assumedCurrency(r.month, v), currency)
	}
	record, err := cloudbill.Attribute(r.month, deliveries, payers, currency)
	return &record, err
}

func (l *Loader) assumedCurrency(month bill.Month, v view) string {
	return cmp.Or(l.closes.Covering(month).AssumedCurrency, v.assumedCurrency)
}

// openPools returns the pools of an open month, without the totals of cloud costs. Whatever the
// view selects, they have the recipients of the whole cluster.
func (l *Loader) openPools(ctx context.Context, r platformRequest, v view) ([]pool.Pool, error) {
	pools, err := l.sharedCosts.Pools(r.month)
	if err != nil || len(pools) == 0 {
		return nil, err
	}
	parties, err := l.clusterParties(ctx)
	if err != nil {
		return nil, err
	}
	lines, err := l.weighingLines(ctx, r, v, pools)
	if err != nil {
		return nil, err
	}
	for i := range pools {
		p := &pools[i]
		if len(p.Namespaces) == 0 {
			continue
		}
		usage, err := l.snapshot.PooledUsage(ctx, r.month, p.Namespaces, r.layers)
		if err != nil {
			return nil, err
		}
		p.HasExamples = usage.HasExamples
		if err := p.SetUsage(usage.Cost, bill.Period{From: usage.From, To: usage.Through}, r.month); err != nil {
			return nil, err
		}
	}
	return l.sharedCosts.Weigh(pools, r.month, parties, settlement.Weights(lines)), nil
}

// weighingLines returns the cluster's charges and re-ratings of a month, as far as the pools need
// them. An estimate also has the fees that have accrued.
func (l *Loader) weighingLines(ctx context.Context, r platformRequest, v view, pools []pool.Pool) (_ []settlement.Line, err error) {
	if !slices.ContainsFunc(pools, func(p pool.Pool) bool { return p.Split != pool.Evenly }) {
		return nil, nil
	}
	charges := r.charges
	if !r.closing {
		divides := func(source meter.Name) bool {
			return slices.ContainsFunc(pools, func(p pool.Pool) bool { return p.Meter == source })
		}
		reader := store.ChargeReader{Snapshot: l.snapshot, Unweighed: slices.DeleteFunc(meter.Sources(), divides)}
		if charges, err = reader.Month(ctx, r.month, nil); err != nil {
			return nil, err
		}
	}
	if v.history == asCharged {
		final := slices.DeleteFunc(slices.Clone(charges), func(c store.ChargeSum) bool { return !c.Final })
		return append(store.Lines(final, v.assumedCurrency), r.proposed...), nil
	}
	adjustments, err := l.readAdjustments(ctx, "the adjustments", sqlFile("month_adjustments"), r.month, nil, current)
	if err != nil {
		return nil, err
	}
	lines := slices.Concat(store.Lines(charges, v.assumedCurrency), adjustments, r.proposed)
	if r.closing || !slices.ContainsFunc(pools, func(p pool.Pool) bool { return p.Split == pool.ByCost }) {
		return lines, nil
	}
	fees, err := l.runningFees(ctx, r.month, charges)
	return append(lines, fees...), err
}

// clusterParties is readParties without the Snapshot's scope.
func (l *Loader) clusterParties(ctx context.Context) (_ *contract.Parties, err error) {
	if l.snapshot.Scope.All() {
		return l.readParties(ctx)
	}
	if l.allParties == nil {
		l.allParties, err = l.queryParties(ctx, l.snapshot.Cluster())
	}
	return l.allParties, err
}

// A CloudChange is what later deliveries add to the cloud costs and shares that were booked for a month.
type CloudChange struct {
	Month      bill.Month
	Difference bill.Sums
}

// droppedCloudChanges returns those of the changed months that cannot be settled again.
func (l *Loader) droppedCloudChanges(ctx context.Context) (changes []CloudChange, _ error) {
	for _, dropped := range l.changed.dropped {
		if !dropped.cloud {
			continue
		}
		m, err := l.load(ctx, request{month: dropped.month, contract: true, charges: []store.ChargeSum{}}, view{})
		if err != nil {
			return nil, err
		}
		result, err := settlement.Settle(nil, m)
		if err != nil {
			return nil, err
		}
		change := CloudChange{Month: dropped.month}
		for _, line := range slices.Concat(ofKind(result.Lines, bill.KindCloud), ofKind(result.Lines, bill.KindShared)) {
			if err := change.Difference.Add(line.Currency, bill.Micros(line.Amount)); err != nil {
				return nil, err
			}
		}
		if len(change.Difference) > 0 {
			changes = append(changes, change)
		}
	}
	return changes, nil
}
