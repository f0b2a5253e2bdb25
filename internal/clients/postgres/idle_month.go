package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
)

var (
	//go:embed sql/idle_offerings.sql
	idleOfferingsSQL string

	//go:embed sql/idle_quantities.sql
	idleQuantitiesSQL string

	//go:embed sql/idle_month.sql
	idleMonthSQL string

	//go:embed sql/idle_shares.sql
	idleSharesSQL string
)

// An IdleMonth reads the inputs and results of sharing one month's idle cost.
type IdleMonth struct {
	DB        DB
	ClusterID string
	Month     bill.Period
}

func (m IdleMonth) args() pgx.NamedArgs {
	return pgx.NamedArgs{"cluster_id": m.ClusterID, "from": m.Month.From, "to": m.Month.To, "meters": idle.Meters()}
}

func readIdle[T any](ctx context.Context, m IdleMonth, what, sql string, args pgx.NamedArgs, scan pgx.RowToFunc[T]) ([]T, error) {
	rows, _ := m.DB.Query(ctx, sql, args) // CollectRows returns the error.
	all, err := pgx.CollectRows(rows, scan)
	if err != nil {
		return nil, fmt.Errorf("cannot read %s of %s: %w", what, m.Month, err)
	}
	return all, nil
}

// SharingOfferings returns the ids of the Offering versions that set shareIdle. It works
// on every schema and needs no privilege on the idle tables, so call it first.
func (m IdleMonth) SharingOfferings(ctx context.Context) ([]int64, error) {
	return readIdle(ctx, m, "the Offerings that share the idle cost", idleOfferingsSQL, m.args(), pgx.RowTo[int64])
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
	return readIdle(ctx, m, "the billed quantities", idleQuantitiesSQL, args, func(row pgx.CollectableRow) (q idle.Quantity, err error) {
		var units pgtype.Numeric
		err = row.Scan(&q.UID, &q.VersionID, &q.Meter, &units, &q.Sharing)
		q.Units = numericToRat(units)
		return q, err
	})
}

// Pools returns the idle cost that is stored now, ordered by meter and currency, and in
// ascending order the hours with measured usage that lack it.
func (m IdleMonth) Pools(ctx context.Context, quantities []idle.Quantity) (pools []idle.Pool, missing []time.Time, err error) {
	pools, err = readIdle(ctx, m, "the idle cost", idleMonthSQL, m.args(), func(row pgx.CollectableRow) (p idle.Pool, err error) {
		var measured pgtype.Numeric
		var hours []time.Time
		err = row.Scan(&p.Meter, &p.Currency, &p.Idle, &measured, &hours)
		p.Measured, p.Billed, missing = numericToRat(measured), idle.Billed(p.Meter, quantities), append(missing, hours...)
		return p, err
	})
	slices.SortFunc(missing, time.Time.Compare)
	return slices.DeleteFunc(pools, func(p idle.Pool) bool { return p.Currency == "" }), slices.CompactFunc(missing, time.Time.Equal), err
}

// StorePools records the pools of a close, after its row in billing_periods.
func (m IdleMonth) StorePools(ctx context.Context, pools []idle.Pool) error {
	for _, p := range pools {
		_, err := m.DB.Exec(ctx, "INSERT INTO idle_pools (cluster_id, period, meter, currency, idle_micros, measured, billed) VALUES ($1, $2, $3, $4, $5, $6, $7)",
			m.ClusterID, m.Month.From, string(p.Meter), p.Currency, int64(p.Idle), truncatedNumeric(p.Measured), truncatedNumeric(p.Billed))
		if err != nil {
			return fmt.Errorf("cannot write to table idle_pools: %w", err)
		}
	}
	return nil
}

// StoredPools returns what StorePools recorded, ordered by meter and currency.
func (m IdleMonth) StoredPools(ctx context.Context) ([]idle.Pool, error) {
	const sql = "SELECT meter, currency, idle_micros, measured, billed FROM idle_pools WHERE cluster_id = @cluster_id AND period = @from ORDER BY 1, 2"
	return readIdle(ctx, m, "the shared idle cost", sql, m.args(), func(row pgx.CollectableRow) (p idle.Pool, err error) {
		var measured, billed pgtype.Numeric
		err = row.Scan(&p.Meter, &p.Currency, &p.Idle, &measured, &billed)
		p.Measured, p.Billed = numericToRat(measured), numericToRat(billed)
		return p, err
	})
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
	return readIdle(ctx, m, "the idle shares", idleSharesSQL, args, func(row pgx.CollectableRow) (s BookedShare, err error) {
		var units, measured, billed pgtype.Numeric
		err = row.Scan(&s.Meter, &s.Currency, &s.Amount, &units, &s.Pool.Idle, &measured, &billed)
		s.UID, s.Units, s.Sharing = uid, numericToRat(units), true
		s.Pool.Meter, s.Pool.Currency, s.Pool.Measured, s.Pool.Billed = s.Meter, s.Currency, numericToRat(measured), numericToRat(billed)
		return s, err
	})
}
