package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// EnsureMonths creates the monthly partitions that cover [first, last] and returns
// how many it created. If all exist, it costs one query and takes no lock.
//
// It takes a pool so that DDL locks are released immediately. Call it before
// starting the transaction that writes the rows.
func EnsureMonths(ctx context.Context, pool *pgxpool.Pool, first, last time.Time) (int, error) {
	return One[int](ctx, pool, NewQuery(fmt.Sprintf("create partitions from %s to %s", month(first), month(last)), "SELECT finops_ensure_months(@first, @last)",
		pgx.StrictNamedArgs{"first": first, "last": last}))
}

func month(t time.Time) string { return t.UTC().Format("2006-01") }

// A MonthlyTable is the name of a table partitioned by month.
type MonthlyTable string

// The partitioned tables.
const (
	AllocationMonths  MonthlyTable = "provider_allocations"
	CustomUsageMonths MonthlyTable = "custom_usage"
	ChargeMonths      MonthlyTable = "subscription_charges"
)

// DropMonths drops the partitions that ended at least the given number of days
// before at, and returns their names. It keeps partitions that contain provisional
// rows or rows of another cluster.
func DropMonths(ctx context.Context, db DB, table MonthlyTable, clusterID string, days int, at time.Time) ([]string, error) {
	return All[string](ctx, db, NewQuery(fmt.Sprintf("drop expired partitions of table %q", table), "SELECT finops_drop_months(@table, @cluster_id, @at, @days)",
		pgx.StrictNamedArgs{"table": string(table), "cluster_id": clusterID, "at": at, "days": days}))
}
