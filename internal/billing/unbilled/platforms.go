package unbilled

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// NoExchangeRate is the reason for cloud costs whose currency cannot be converted.
const NoExchangeRate charge.LeakReason = "NoExchangeRate"

// Platforms hold the cloud costs and pools of some months, for the whole cluster.
type Platforms map[bill.Month]contract.Platform

// ReadPlatforms returns the months of a period that have begun by now. It runs one statement in a
// cluster that has never had a SharedCost or a cloud's bill.
func ReadPlatforms(ctx context.Context, snap *store.Snapshot, p bill.Period, now time.Time) (Platforms, error) {
	inUse, err := postgres.ReadKindsInUse(ctx, snap.Tx, snap.ClusterID)
	if err != nil {
		return nil, err
	}
	all := Platforms{}
	if !inUse.SharedCosts && !inUse.CloudCosts {
		return all, nil
	}
	loader, err := month.NewLoader(ctx, snap.Cluster(), month.Options{})
	if err != nil {
		return nil, err
	}
	for m := p.Month(); m <= min(p.LastMonth(), bill.MonthOf(now)); m = m.Next() {
		if all[m], err = loader.Platform(ctx, m); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Months returns the months in their order.
func (ps Platforms) Months() []bill.Month { return slices.Sorted(maps.Keys(ps)) }

// Pooled returns the sorted namespaces whose unclaimed usage the recipients of a pool pay in a month.
func (ps Platforms) Pooled(m bill.Month) []string {
	return namespacesOf(slices.DeleteFunc(slices.Clone(ps[m].Shared), func(p pool.Pool) bool { return len(p.Recipients) == 0 }))
}

// A CloudItem is the part of a month's cloud bill that has one namespace, service and currency, and
// that no Subscription pays.
type CloudItem struct {
	Month     bill.Month        `json:"month"`
	Namespace string            `json:"namespace"` // The value of the tag, or empty.
	Service   string            `json:"service"`
	Reason    charge.LeakReason `json:"reason"`
	Rows      int64             `json:"rows"`
	Currency  string            `json:"currency"` // With NoExchangeRate, that of the bill.
	Cost      bill.Micros       `json:"costMicros"`

	SharedCost string `json:"sharedCost,omitempty"` // The one that pools it.
}

// Cloud returns the unbilled cloud costs of a month, and those that a pool recovers.
func (ps Platforms) Cloud(m bill.Month) (unpaid, pooled []CloudItem) {
	rest := ps[m].CloudPool()
	for _, i := range slices.Concat(ps[m].Cloud.Of(cloudbill.Unclaimed), ps[m].Cloud.Of(cloudbill.Unconverted)) {
		item := CloudItem{Month: m, Namespace: i.Namespace, Service: i.Service, Reason: cloudReason(&i), Rows: i.Rows, Currency: i.Currency, Cost: i.Cost}
		if i.Fate == cloudbill.Unconverted || rest == nil || len(rest.Recipients) == 0 {
			unpaid = append(unpaid, item)
			continue
		}
		item.SharedCost = rest.Name
		pooled = append(pooled, item)
	}
	return unpaid, pooled
}

func cloudReason(i *cloudbill.Item) charge.LeakReason {
	switch {
	case i.Fate == cloudbill.Unconverted:
		return NoExchangeRate
	case i.Namespace == "":
		return charge.NoNamespace
	}
	return charge.NoSubscription
}

// An UnrecoveredPool is a month of a SharedCost that has no recipient. Unless its content is a fixed
// amount, the same cost is also listed as unbilled usage or cloud costs.
type UnrecoveredPool struct {
	Month      bill.Month   `json:"month"`
	SharedCost string       `json:"sharedCost"`
	Content    pool.Content `json:"content"`
	Cost       bill.Sums    `json:"cost"`
}

// Unrecovered returns the pools of a month that have no recipient.
func (ps Platforms) Unrecovered(m bill.Month) (found []UnrecoveredPool) {
	for i := range ps[m].Shared {
		if p := &ps[m].Shared[i]; p.Unrecovered() {
			found = append(found, UnrecoveredPool{Month: m, SharedCost: p.Name, Content: p.Content, Cost: p.Total})
		}
	}
	return found
}

// Monthly holds the amounts of whole months. As on a bill, they count in a month's first hour.
type Monthly struct {
	Cloud       []CloudItem       `json:"cloud,omitempty"`       // These are unbilled.
	PooledCloud []CloudItem       `json:"pooledCloud,omitempty"` // The recipients of a SharedCost pay these.
	Unrecovered []UnrecoveredPool `json:"unrecovered,omitempty"`
}

// monthly returns the amounts of the months that start in a period. A scope selects no pools.
func (ps Platforms) monthly(p bill.Period, scope store.Scope) (all Monthly) {
	outside := func(i CloudItem) bool { return !scope.Contains(i.Namespace) }
	for _, m := range ps.Months() {
		if m.Start().Before(p.From) {
			continue
		}
		unpaid, pooled := ps.Cloud(m)
		all.Cloud = append(all.Cloud, slices.DeleteFunc(unpaid, outside)...)
		all.PooledCloud = append(all.PooledCloud, slices.DeleteFunc(pooled, outside)...)
		if scope.All() {
			all.Unrecovered = append(all.Unrecovered, ps.Unrecovered(m)...)
		}
	}
	return all
}
