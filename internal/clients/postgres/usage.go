package postgres

import (
	"context"
	"fmt"
	"iter"
	"math"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

const (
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
	Active      tick.ActivePeriod
	FirstWindow time.Time     // The first hour to read.
	EndWindow   time.Time     // Exclusive.
	Meters      charge.Meters // Their bases select between usage and requests.
	Payer       int32         // Represents it in [Usage.Payers]. Subscriptions that share a value share totals.
}

func (s MeteredSubscription) activeToUnix() int64 {
	if !s.Active.Ended() {
		return math.MaxInt64
	}
	return s.Active.DeactivatedAt.Unix()
}

// StageUsage stores Subscriptions for [ReadUsage] in temporary tables. It changes the
// session's planner settings, so close the connection after use. Usage sources are
// expanded inside PostgreSQL because their number is unbounded.
func StageUsage(ctx context.Context, db DB, clusterID string, subscriptions iter.Seq[MeteredSubscription]) error {
	if _, err := db.Exec(ctx, sqlFile("create_usage_sources")+sqlFile("create_usage_periods")+disableJITSQL); err != nil {
		return fmt.Errorf("cannot create the staging tables for usage sources: %w", err)
	}

	columns := []string{"subscription", "version_id", "payer", "active_from", "active_to", "first_window", "end_window"}
	for _, m := range meter.Requestable() {
		columns = append(columns, basisColumn(m))
	}
	if _, err := copyRows(ctx, db, "usage_periods", columns, activePeriodRows(subscriptions)); err != nil {
		return fmt.Errorf("cannot stage the active periods of metered subscriptions: %w", err)
	}
	if _, err := db.Exec(ctx, sqlFile("stage_usage_sources"), pgx.StrictNamedArgs{"cluster_id": clusterID}); err != nil {
		return fmt.Errorf("cannot stage usage sources: %w", err)
	}
	// Autovacuum does not analyze temporary tables, and the joins need statistics.
	return exec(ctx, db, NewQuery("analyze the staged usage sources", "ANALYZE usage_sources, usage_periods;"+disableNestedLoopsSQL))
}

// basisColumn names the column of usage_periods that holds the basis of a meter.
func basisColumn(m meter.Name) string { return string(m) + "_basis" }

func activePeriodRows(subscriptions iter.Seq[MeteredSubscription]) iter.Seq2[[]any, error] {
	return func(yield func([]any, error) bool) {
		var row []any
		n := int32(0)
		meters := meter.Requestable()
		for s := range subscriptions {
			row = append(row[:0], n, s.VersionID, s.Payer, s.Active.ActivatedAt.Unix(), s.activeToUnix(), s.FirstWindow, s.EndWindow)
			for _, m := range meters {
				row = append(row, string(s.Meters.Basis(m)))
			}
			if !yield(row, nil) {
				return
			}
			n++
		}
	}
}

// A Usage holds one entry per meter for one Subscription, hour and PriceBook.
// SubscriptionIndex is a position in the input of [StageUsage], or [Claimed] or [Unclaimed].
type Usage struct {
	SubscriptionIndex int
	Hour              time.Time
	Meters            []charge.Usage // Valid until the next Usage is read.

	// Only the Claimed and Unclaimed totals have these fields.
	Payers    []int32   // One for each Subscription that selects the usage.
	Namespace string    // Only from [ReadNamespaceTotals].
	LastHour  time.Time // Only from [ReadNamespaceTotals], whose totals span Hour to LastHour.

	Workload charge.Workload // Only from [ReadWorkloadUsage].

	requested map[meter.Name]*big.Rat
}

// Selections yields one Selection for each meter of a total. metersOf returns the meters of an
// entry of Payers.
func (u Usage) Selections(metersOf func(payer int32) charge.Meters) iter.Seq[charge.Selection] {
	payers := make([]charge.Meters, len(u.Payers))
	for i, p := range u.Payers {
		payers[i] = metersOf(p)
	}
	return func(yield func(charge.Selection) bool) {
		for _, m := range u.Meters {
			if !yield(charge.Selection{Usage: m, Requested: u.requested[m.Meter], Payers: payers}) {
				return
			}
		}
	}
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

// ReadUsage streams the usage of all staged Subscriptions from one statement, ordered
// by index and hour, with the cluster totals first. The connection is busy until
// the iteration ends.
func ReadUsage(ctx context.Context, db DB, q UsageQuery) iter.Seq2[Usage, error] {
	args := q.args(false)
	if q.Inline == nil {
		return scanUsage(ctx, db, NewQuery("read usage", sqlFile("usage_matches")+sqlFile("usage_coverage")+sqlFile("usage"), args))
	}
	return scanUsage(ctx, db, NewQuery("read usage", sqlFile("inline_usage"), args))
}

// ReadNamespaceTotals visits, in no order, the totals of each namespace over all hours of
// q, which must have Inline Subscriptions. It leaves the settings of tx as they are.
func ReadNamespaceTotals(ctx context.Context, tx pgx.Tx, q UsageQuery, visit func(Usage)) error {
	q.TotalsFor = Hours{First: q.First, End: q.End}
	return eachUsage(ctx, tx, NewQuery("read usage", sqlFile("namespace_totals"), q.args(true)), visit)
}

func eachUsage(ctx context.Context, tx pgx.Tx, q Query, visit func(Usage)) error {
	return withInlineUsage(ctx, tx, func(db DB) error {
		for u, err := range scanUsage(ctx, db, q) {
			if err != nil {
				return err
			}
			visit(u)
		}
		return nil
	})
}

// withInlineUsage calls read with the settings of [PrepareInlineUsage], and then reverts them.
func withInlineUsage(ctx context.Context, tx pgx.Tx, read func(DB) error) error {
	savepoint, err := tx.Begin(ctx)
	if err != nil {
		return fmt.Errorf("cannot read usage: %w", err)
	}
	defer func() { _ = savepoint.Rollback(ctx) }() // A failure ends tx.
	if err := PrepareInlineUsage(ctx, savepoint); err != nil {
		return err
	}
	return read(savepoint)
}

func scanUsage(ctx context.Context, db DB, q Query) iter.Seq2[Usage, error] {
	type meterColumn struct {
		meter.Definition

		sum, used, requested pgtype.Numeric
	}
	return iterate(func(visit func(*Usage) error) error {
		var row struct {
			Usage

			BookID, ShareSeconds int64
		}
		var columns []*meterColumn
		columnOf := func(name string) *meterColumn { // A meter's own column precedes its others.
			return columns[slices.IndexFunc(columns, func(m *meterColumn) bool { return m.Name == meter.Name(name) })]
		}
		bind := func(c pgconn.FieldDescription) any {
			if name, ok := strings.CutSuffix(c.Name, ".used"); ok {
				return &columnOf(name).used
			}
			if name, ok := strings.CutSuffix(c.Name, ".requested"); ok {
				return &columnOf(name).requested
			}
			if !meter.Known(meter.Name(c.Name)) {
				return target(&row, c)
			}
			columns = append(columns, &meterColumn{Definition: meter.Lookup(meter.Name(c.Name))})
			return &columns[len(columns)-1].sum
		}
		row.requested = map[meter.Name]*big.Rat{}
		return scanRows(ctx, db, q, bind, func() error {
			row.Meters = row.Meters[:0]
			clear(row.requested)
			for _, c := range columns {
				u := charge.Usage{Meter: c.Name, BookID: row.BookID, Quantity: quotient(c.sum, row.ShareSeconds*c.SumPerUnit())}
				if c.used.Valid {
					u.Used = quotient(c.used, row.ShareSeconds*c.SumPerUnit())
				}
				if c.requested.Valid {
					row.requested[c.Name] = quotient(c.requested, row.ShareSeconds*c.SumPerUnit())
				}
				row.Meters = append(row.Meters, u)
			}
			return visit(&row.Usage)
		})
	})
}

func (q UsageQuery) args(byNamespace bool) pgx.StrictNamedArgs {
	args := pgx.StrictNamedArgs{
		"cluster_id": q.ClusterID, "aggregation": q.Aggregation, "first_hour": q.First, "end_hour": q.End,
		"count_first": q.TotalsFor.First, "count_end": q.TotalsFor.End, "by_namespace": byNamespace, "by_hour": !byNamespace,
	}
	if q.Inline == nil {
		return args
	}
	var versions, from, to []int64
	var payers []int32
	var firsts, ends []time.Time
	meters := meter.Requestable()
	bases := make([][]string, len(meters))
	for s := range q.Inline {
		versions = append(versions, s.VersionID)
		from = append(from, s.Active.ActivatedAt.Unix())
		to = append(to, s.activeToUnix())
		firsts = append(firsts, s.FirstWindow)
		ends = append(ends, s.EndWindow)
		payers = append(payers, s.Payer)
		for i, m := range meters {
			bases[i] = append(bases[i], string(s.Meters.Basis(m)))
		}
	}
	for i, m := range meters {
		args[basisColumn(m)] = bases[i]
	}
	args["version_ids"] = versions
	args["active_from"] = from
	args["active_to"] = to
	args["first_windows"] = firsts
	args["end_windows"] = ends
	args["payers"] = payers
	return args
}

// PrepareInlineUsage sets up a session for a [UsageQuery] with Inline Subscriptions.
// These have no statistics, so it tells the planner to use hash joins. Close the
// connection after use.
func PrepareInlineUsage(ctx context.Context, db DB) error {
	return exec(ctx, db, NewQuery("configure the session for reading usage", disableJITSQL+disableNestedLoopsSQL+"SET enable_mergejoin = off"))
}
