package postgres

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// An IdleMonth reads the inputs and results of sharing one month's idle cost.
type IdleMonth struct {
	DB        DB
	ClusterID string
	Month     bill.Period
}

func (m IdleMonth) args() pgx.NamedArgs {
	return pgx.NamedArgs{"cluster_id": m.ClusterID, "from": m.Month.From, "to": m.Month.To, "meters": meter.Requestable()}
}

func (m IdleMonth) query(what, sql string, args pgx.NamedArgs) Query {
	return NewQuery(fmt.Sprintf("read %s of %s", what, m.Month), sql, args)
}

// SharingOfferings returns the ids of the Offering versions that set shareIdle. It works
// on every schema and needs no privilege on the idle tables, so call it first.
func (m IdleMonth) SharingOfferings(ctx context.Context) ([]int64, error) {
	return All[int64](ctx, m.DB, m.query("the Offerings that share the idle cost", sqlFile("idle_offerings"), m.args()))
}

// Quantities returns the final quantities of all Subscriptions through their cut-offs,
// the last hours to count by uid. Nil cut-offs select all final hours. sharing is the
// result of SharingOfferings.
func (m IdleMonth) Quantities(ctx context.Context, sharing []int64, cutoffs map[string]time.Time) ([]idle.Quantity, error) {
	uids, last := make([]string, 0, len(cutoffs)), make([]time.Time, 0, len(cutoffs))
	for uid, hour := range cutoffs {
		uids, last = append(uids, uid), append(last, hour)
	}
	args := m.args()
	args["sharing"], args["uids"], args["last"], args["all_hours"] = append([]int64{}, sharing...), uids, last, cutoffs == nil
	return All[idle.Quantity](ctx, m.DB, m.query("the billed quantities", sqlFile("idle_quantities"), args))
}

// Pools returns the idle cost that is stored now, ordered by meter and currency, and in
// ascending order the hours with measured usage that lack it.
func (m IdleMonth) Pools(ctx context.Context, quantities []idle.Quantity) (pools []idle.Pool, missing []time.Time, err error) {
	type row struct {
		idle.Pool

		Missing []time.Time
	}
	err = Each(ctx, m.DB, m.query("the idle cost", sqlFile("idle_month"), m.args()), func(r *row) error {
		if missing = append(missing, r.Missing...); r.Currency != "" {
			r.Billed = idle.Billed(r.Meter, quantities)
			pools = append(pools, r.Pool)
		}
		return nil
	})
	slices.SortFunc(missing, time.Time.Compare)
	return pools, slices.CompactFunc(missing, time.Time.Equal), err
}

// StorePools records the pools of a close, after its row in billing_periods.
func (m IdleMonth) StorePools(ctx context.Context, pools []idle.Pool) error {
	for _, p := range pools {
		_, err := m.DB.Exec(ctx, sqlFile("add_idle_pool"), pgx.StrictNamedArgs{
			"cluster_id": m.ClusterID, "period": m.Month.From, "meter": string(p.Meter), "currency": p.Currency,
			"idle_micros": int64(p.Idle), "measured": truncatedNumeric(p.Measured), "billed": truncatedNumeric(p.Billed),
		})
		if err != nil {
			return fmt.Errorf("cannot write to table idle_pools: %w", err)
		}
	}
	return nil
}

// StoredPools returns what StorePools recorded, ordered by meter and currency.
func (m IdleMonth) StoredPools(ctx context.Context) ([]idle.Pool, error) {
	const sql = "SELECT meter, currency, idle_micros AS idle, measured, billed FROM idle_pools WHERE cluster_id = @cluster_id AND period = @from ORDER BY 1, 2"
	return All[idle.Pool](ctx, m.DB, m.query("the shared idle cost", sql, m.args()))
}

// A BookedShare is an idle share on a statement, and the pool that it was taken from.
type BookedShare struct {
	idle.Share

	Pool idle.Pool
}

// BookedShares returns the idle shares of one Subscription. There are none until the
// month is closed.
func (m IdleMonth) BookedShares(ctx context.Context, uid string) ([]BookedShare, error) {
	if sharing, err := m.SharingOfferings(ctx); err != nil || len(sharing) == 0 {
		return nil, err
	}
	args := m.args()
	args["id"], args["uid"] = idle.ID(m.Month), uid
	return All[BookedShare](ctx, m.DB, m.query("the idle shares", sqlFile("idle_shares"), args))
}
