package unbilled

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// recentMonths is the number of open months that every UpdatePools checks. Older ones take turns.
const recentMonths = 2

// UpdatePools stores the unclaimed usage of the namespaces that SharedCosts select in open months.
// It counts the hours that are new or have changed, newest first, until those have maxRows
// allocations and series. The caller must exclude concurrent calls.
func UpdatePools(ctx context.Context, snap *store.Snapshot, now time.Time, maxRows int64) error {
	firstOpen, err := snap.LastClosed(ctx)
	if err != nil {
		return err
	}
	if !firstOpen.IsZero() {
		firstOpen = firstOpen.Next()
		if err := postgres.DeleteOpenPooledHours(ctx, snap.Tx, snap.ClusterID, firstOpen.Start()); err != nil {
			return err
		}
	}
	months, err := monthsToCount(ctx, snap, firstOpen, now)
	if err != nil {
		return err
	}
	for _, m := range months {
		if maxRows <= 0 {
			break
		}
		rows, err := m.update(ctx, snap, now, maxRows)
		if err != nil {
			return err
		}
		maxRows -= rows
	}
	return nil
}

// A pooledMonth names the namespaces that SharedCosts select in a month.
type pooledMonth struct {
	month      bill.Month
	namespaces []string
}

// monthsToCount returns open months that have pools of namespaces, newest first.
func monthsToCount(ctx context.Context, snap *store.Snapshot, firstOpen bill.Month, now time.Time) ([]pooledMonth, error) {
	first, err := postgres.One[time.Time](ctx, snap.Tx, snap.Query("the first usage", sqlFile("first_usage"), nil))
	if err != nil || first.IsZero() {
		return nil, err
	}
	costs, err := snap.SharedCosts(ctx)
	if err != nil {
		return nil, err
	}
	var months []pooledMonth
	for month := max(firstOpen, bill.MonthOf(first)); month <= bill.MonthOf(now); month = month.Next() {
		pools, err := costs.Pools(month)
		if err != nil {
			return nil, err
		}
		if namespaces := namespacesOf(pools); len(namespaces) > 0 {
			months = append(months, pooledMonth{month: month, namespaces: namespaces})
		}
	}
	slices.Reverse(months)
	if len(months) <= recentMonths {
		return months, nil
	}
	// A hash gives each month its turn whatever the interval of the runs.
	turn := int(digestOf(now.String())>>33) % (len(months) - recentMonths)
	return append(months[:recentMonths:recentMonths], months[recentMonths+turn]), nil
}

// update returns the number of allocations and series in the hours that it counted.
func (m pooledMonth) update(ctx context.Context, snap *store.Snapshot, now time.Time, maxRows int64) (rows int64, _ error) {
	c, err := newPoolCounter(ctx, snap, m.month.Period(), m.namespaces, now)
	if err != nil {
		return 0, err
	}
	table := postgres.PooledRows{ClusterID: snap.ClusterID}
	stored, err := table.Digests(ctx, snap.Tx, hoursOf(m.month.Period()), m.namespaces)
	if err != nil {
		return 0, err
	}
	due, _ := c.outdated(stored)
	first := len(due)
	for first > 0 && rows < maxRows {
		first--
		rows += due[first].CollectedRows
		for _, e := range c.settledSeries(due[first].Hour) {
			rows += e.RowCount
		}
	}
	counted, err := c.count(ctx, due[first:])
	if err != nil {
		return 0, err
	}
	return rows, table.Store(ctx, snap.Tx, sortedHours(counted))
}
