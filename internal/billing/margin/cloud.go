package margin

import (
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/accrual"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
)

// addCloud adds the cloud's bill of a period within one month, except for the excluded rows.
func (b *builder) addCloud(ctx context.Context, p bill.Period) error {
	month := p.Month()
	record := b.platforms[month].Cloud
	if record == nil || !b.query.Accrued && p.From.After(month.Start()) {
		return nil
	}
	b.noteCloud(month)
	for _, item := range record.Of(cloudbill.Billed) {
		version, err := b.version(ctx, item.VersionID, month)
		if err != nil {
			return err
		}
		if err := b.addCloudCost(p, bill.Entry{Kind: bill.KindCloud, Version: version, Currency: item.Currency, Amount: item.Cost}, "", cloudColumn); err != nil {
			return err
		}
	}
	unpaid, pooled := b.platforms.Cloud(month)
	for _, item := range slices.Concat(unpaid, pooled) {
		e := bill.Entry{Kind: bill.KindCloud, Currency: item.Currency, Amount: item.Cost}
		customer := noSubscription
		columns := []column{cloudColumn, func(r *row) *bill.Sums { return &r.cloudUnbilled }}
		if item.SharedCost != "" { // By meter, it is in the row of the shares that recover it.
			e.Kind = bill.KindShared
			customer = sharedCosts
			columns = columns[:1]
		}
		if err := b.addCloudCost(p, e, customer, columns...); err != nil {
			return err
		}
	}
	return nil
}

func cloudColumn(r *row) *bill.Sums { return &r.cloud }

// addClusterBill adds the excluded rows of a period within one month. They are the cluster's cost
// only if OpenCost has none, which addClusterBill then reports.
func (b *builder) addClusterBill(p bill.Period, hasOpenCost bool) (counted bool, _ error) {
	month := p.Month()
	excluded := b.platforms[month].Cloud.Of(cloudbill.Excluded)
	if len(excluded) == 0 || !b.query.Accrued && p.From.After(month.Start()) {
		return false, nil
	}
	cluster := ClusterBill{Month: month, Counted: !hasOpenCost}
	for _, item := range excluded {
		e := bill.Entry{Meter: ownCluster, Currency: item.Currency, Amount: item.Cost}
		if err := b.spread(p, e, func(part bill.Entry) error { return cluster.Cost.Add(part.Currency, part.Amount) }); err != nil {
			return false, err
		}
		if !cluster.Counted {
			continue
		}
		if err := b.addCloudCost(p, e, ownCluster, cloudColumn); err != nil {
			return false, err
		}
	}
	b.clusterBills = append(b.clusterBills, cluster)
	return cluster.Counted, nil
}

func (b *builder) addCloudCost(p bill.Period, e bill.Entry, customer string, columns ...column) error {
	return b.spread(p, e, func(part bill.Entry) error {
		for _, c := range columns {
			if err := b.add(p.Month(), part, customer, c); err != nil {
				return err
			}
		}
		return nil
	})
}

// spread visits the part of a month's amount that counts in a period, as for the revenue.
func (b *builder) spread(p bill.Period, e bill.Entry, visit func(bill.Entry) error) error {
	if !b.query.Accrued {
		return visit(e)
	}
	view := accrual.NewView(p, false, b.now)
	if !view.From.Before(view.To) {
		return nil
	}
	e.Time = p.From
	return view.Spread(e, visit)
}
