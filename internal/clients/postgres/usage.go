package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"iter"
	"math"
	"math/big"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

var (
	//go:embed sql/create_usage_sources.sql
	createUsageSourcesSQL string

	//go:embed sql/create_usage_periods.sql
	createUsagePeriodsSQL string

	//go:embed sql/expand_usage_sources.sql
	expandUsageSourcesSQL string

	//go:embed sql/usage_matches.sql
	usageMatchesSQL string

	//go:embed sql/usage.sql
	usageSQL string
)

const (
	// usageSourceColumns names the result of expandUsageSourcesSQL.
	usageSourceColumns = "(subscription, ordinal, uid, source_hash, first_window, end_window, namespace, kind, controller, pod)"

	// disableJITSQL turns off JIT compilation, which takes longer than executing
	// the large statements of a run.
	disableJITSQL = "SET jit = off;"

	// disableNestedLoopsSQL prevents quadratic joins. Recent hours have no
	// statistics yet, so the planner estimates them as almost empty.
	disableNestedLoopsSQL = "SET enable_nestloop = off;"
)

// A MeteredSubscription is a Subscription to read usage for. Results refer to it by its
// index in the staged sequence.
type MeteredSubscription struct {
	VersionID   int64 // The stored Subscription version that supplies the usage sources.
	ActiveFrom  time.Time
	ActiveTo    time.Time // Zero while the Subscription is active.
	FirstWindow time.Time // The first hour to read.
	EndWindow   time.Time // Exclusive.
	Bases       pricing.Bases
}

func (s MeteredSubscription) activeToUnix() int64 {
	if s.ActiveTo.IsZero() {
		return math.MaxInt64
	}
	return s.ActiveTo.Unix()
}

// StageUsage stores Subscriptions for [ReadUsage] in temporary tables. It changes the
// session's planner settings, so close the connection after use. Usage sources are
// expanded inside PostgreSQL because their number is unbounded.
func StageUsage(ctx context.Context, db DB, clusterID string, subscriptions iter.Seq[MeteredSubscription]) error {
	if _, err := db.Exec(ctx, createUsageSourcesSQL+createUsagePeriodsSQL+disableJITSQL); err != nil {
		return fmt.Errorf("cannot create the staging tables for usage sources: %w", err)
	}

	columns := []string{"subscription", "version_id", "active_from", "active_to", "first_window", "end_window", "cpu_basis", "gpu_basis", "ram_basis"}
	if _, err := copyRows(ctx, db, "usage_periods", columns, activePeriodRows(subscriptions)); err != nil {
		return fmt.Errorf("cannot stage the active periods of metered subscriptions: %w", err)
	}
	if _, err := db.Exec(ctx, "INSERT INTO usage_sources "+usageSourceColumns+expandUsageSourcesSQL, pgx.StrictNamedArgs{"cluster_id": clusterID}); err != nil {
		return fmt.Errorf("cannot stage usage sources: %w", err)
	}
	// Autovacuum does not analyze temporary tables, and the joins need statistics.
	if _, err := db.Exec(ctx, "ANALYZE usage_sources, usage_periods;"+disableNestedLoopsSQL); err != nil {
		return fmt.Errorf("cannot analyze the staged usage sources: %w", err)
	}
	return nil
}

func activePeriodRows(subscriptions iter.Seq[MeteredSubscription]) iter.Seq2[[]any, error] {
	return func(yield func([]any, error) bool) {
		n := int32(0)
		for s := range subscriptions {
			row := []any{
				n, s.VersionID, s.ActiveFrom.Unix(), s.activeToUnix(), s.FirstWindow, s.EndWindow,
				string(s.Bases.CPU), string(s.Bases.GPU), string(s.Bases.RAM),
			}
			if !yield(row, nil) {
				return
			}
			n++
		}
	}
}

// A Usage is an exact sum of allocations (OpenCost's rows of usage per workload) for
// one Subscription, hour and PriceBook, on the Subscription's bases.
// SubscriptionIndex is a position in the input of [StageUsage], or [Claimed] or
// [Unclaimed]. PricebookID is zero for rows without a PriceBook.
//
// Only the time in which the Subscription was active is billable. CoreSeconds,
// GPUSeconds and ByteSeconds are already prorated. PVByteHours and NetworkBytes must
// still be divided by ShareSeconds, because dividing in SQL would round. For example,
// if 600 of a row's 3600 seconds are billable, its values are multiplied by 600 and
// ShareSeconds is 3600. Fully billable rows are not scaled, and their ShareSeconds is 1.
type Usage struct {
	SubscriptionIndex int
	Hour              time.Time
	PricebookID       int64
	ShareSeconds      int64

	CoreSeconds  *big.Rat
	GPUSeconds   *big.Rat
	ByteSeconds  *big.Rat
	PVByteHours  *big.Rat
	NetworkBytes *big.Rat
}

// Values of SubscriptionIndex for cluster totals. Claimed sums the rows that are at
// least partly billable to a Subscription, and Unclaimed sums the rest.
const (
	Unclaimed = -2
	Claimed   = -1
)

// A UsageQuery selects the hours in [First, End). Those that are also in TotalsFor get
// [Claimed] and [Unclaimed] totals.
type UsageQuery struct {
	ClusterID   string
	Aggregation string
	First, End  time.Time
	TotalsFor   Hours

	// Inline, if set, replaces the staged Subscriptions. See [PrepareInlineUsage].
	Inline iter.Seq[MeteredSubscription]
}

type usageRow struct {
	Subscription int32
	Hour         time.Time
	PricebookID  int64
	ShareSeconds int64
	CoreSeconds  pgtype.Numeric
	GPUSeconds   pgtype.Numeric
	ByteSeconds  pgtype.Numeric
	PVByteHours  pgtype.Numeric
	NetworkBytes pgtype.Numeric
}

// columns returns the scan targets, in the order of sql/usage.sql.
func (r *usageRow) columns() []any {
	return []any{&r.Subscription, &r.Hour, &r.PricebookID, &r.ShareSeconds, &r.CoreSeconds, &r.GPUSeconds, &r.ByteSeconds, &r.PVByteHours, &r.NetworkBytes}
}

// ReadUsage streams the usage of all staged Subscriptions from one statement, ordered
// by index and hour, with the cluster totals first. The connection is busy until
// the iteration ends.
func ReadUsage(ctx context.Context, db DB, q UsageQuery) iter.Seq2[Usage, error] {
	return func(yield func(Usage, error) bool) {
		sql, args := q.statement()
		rows, err := db.Query(ctx, sql, args)
		if err != nil {
			yield(Usage{}, fmt.Errorf("cannot read usage: %w", err))
			return
		}
		defer rows.Close()

		var row usageRow
		columns := row.columns()
		for rows.Next() {
			if err := rows.Scan(columns...); err != nil {
				yield(Usage{}, fmt.Errorf("cannot read usage: %w", err))
				return
			}
			if !yield(row.usage(), nil) {
				return
			}
		}
		if err := rows.Err(); err != nil {
			yield(Usage{}, fmt.Errorf("cannot read usage: %w", err))
		}
	}
}

func (r *usageRow) usage() Usage {
	coreSeconds := numericToRat(r.CoreSeconds)
	if r.ShareSeconds != 1 { // NUMERIC division would round.
		coreSeconds.Quo(coreSeconds, new(big.Rat).SetInt64(r.ShareSeconds))
	}
	return Usage{
		SubscriptionIndex: int(r.Subscription),
		Hour:              r.Hour,
		PricebookID:       r.PricebookID,
		ShareSeconds:      r.ShareSeconds,
		CoreSeconds:       coreSeconds,
		GPUSeconds:        numericToRat(r.GPUSeconds),
		ByteSeconds:       numericToRat(r.ByteSeconds),
		PVByteHours:       numericToRat(r.PVByteHours),
		NetworkBytes:      numericToRat(r.NetworkBytes),
	}
}

// numericToRat converts a finite NUMERIC exactly. Constraints exclude NaN and infinity.
func numericToRat(n pgtype.Numeric) *big.Rat {
	value := new(big.Rat)
	if n.Int == nil || n.Int.Sign() == 0 {
		return value
	}
	power := pow10(max(n.Exp, -n.Exp))
	if n.Exp >= 0 {
		return value.SetInt(new(big.Int).Mul(power, n.Int))
	}
	return value.SetFrac(n.Int, power)
}

// optionalRat is numericToRat, but returns nil for NULL.
func optionalRat(n pgtype.Numeric) *big.Rat {
	if !n.Valid {
		return nil
	}
	return numericToRat(n)
}

// powersOfTen caches the common exponents.
var powersOfTen = func() (powers [32]*big.Int) {
	for n := range powers {
		powers[n] = new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
	}
	return powers
}()

// pow10 returns 10^n. The result is shared and must not be modified.
func pow10(n int32) *big.Int {
	if int(n) < len(powersOfTen) {
		return powersOfTen[n]
	}
	return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
}

// copyRows copies rows into table and aborts at the first error they yield.
func copyRows(ctx context.Context, db DB, table string, columns []string, rows iter.Seq2[[]any, error]) (int64, error) {
	next, stop := iter.Pull2(rows)
	defer stop()
	return db.CopyFrom(ctx, pgx.Identifier{table}, columns, pgx.CopyFromFunc(func() ([]any, error) {
		row, err, _ := next()
		return row, err
	}))
}
