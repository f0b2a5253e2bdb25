package postgres_test

import (
	"embed"
	"fmt"
	"iter"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Hours written since the last ANALYZE are estimated as almost empty, which must not
// lead to quadratic joins. The test checks the plan of the usage query and counts the
// rows that the charge statements scan.
func TestPlansWithStaleStatistics(t *testing.T) {
	const size = 1_500
	db := pgtest.Database(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	analyzed, unanalyzed := chargeHour, chargeHour.Add(5*time.Hour)
	hours := postgres.Hours{First: unanalyzed, End: unanalyzed.Add(time.Hour)}
	_, err := postgres.EnsureMonths(t.Context(), db.Pool, analyzed, hours.End)
	must(err)
	offering, _ := seedVersions(t, db.Pool)
	_, err = db.Pool.Exec(t.Context(), `
		INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, offering_namespace, offering_name, spec)
		SELECT $1, 'red', 'member', ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid, 1, 'seeded', $2, 'red', 'offering',
		       jsonb_build_object('usageSources', jsonb_build_array(jsonb_build_object('namespace', 'ns-' || n)))
		  FROM generate_series(0, $3 - 1) AS n`, billingCluster, chargeHour, size)
	must(err)
	versions, err := pgx.CollectRows(mustQuery(t, db, "SELECT id FROM subscriptions ORDER BY uid"), pgx.RowTo[int64])
	must(err)
	charges := func(hour time.Time) iter.Seq2[postgres.Charge, error] {
		return func(yield func(postgres.Charge, error) bool) {
			for n, version := range versions {
				c := postgres.Charge{
					UID: fmt.Sprintf("00000000-0000-4000-8000-%012d", n), OfferingVersionID: offering, SubscriptionVersionID: version,
					Row: charge.Row{Window: hour, Source: "cpuHour", Amount: 1, Quantity: big.NewRat(1, 1), Currency: "EUR"},
				}
				if !yield(c, nil) {
					return
				}
			}
		}
	}
	for _, hour := range []time.Time{analyzed, unanalyzed} {
		_, err := db.Pool.Exec(t.Context(), `
			INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, pod, controller, controller_kind,
			       alloc_start, alloc_end, collected_at, is_finalized, cpu_core_usage_avg)
			SELECT $1, $2, $3, 'ns-' || n, 'row-' || n, 'pod', 'api', 'deployment', $3, $3::timestamptz + interval '1 hour', $3, false, 1
			  FROM generate_series(0, $4 - 1) AS n`, billingCluster, aggregation, hour, size)
		must(err)
		_, err = postgres.AddCharges(t.Context(), db.Pool, billingCluster, chargeHour, charges(hour))
		must(err)
		if hour.Equal(analyzed) {
			_, err = db.Pool.Exec(t.Context(), "ANALYZE provider_allocations, subscription_charges, subscriptions")
			must(err)
		}
	}

	conn, err := db.Pool.Acquire(t.Context())
	must(err)
	defer conn.Release()
	scannedRows := func(tx pgx.Tx, tables ...string) int64 {
		t.Helper()
		rows, err := tx.Query(t.Context(), "SELECT coalesce(sum(seq_tup_read), 0)::bigint FROM pg_stat_xact_user_tables WHERE relname = ANY ($1)", tables)
		must(err)
		n, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[int64])
		must(err)
		return n
	}

	metered := func(yield func(postgres.MeteredSubscription) bool) {
		for _, version := range versions {
			if !yield(postgres.MeteredSubscription{VersionID: version, Active: tick.ActivePeriod{ActivatedAt: chargeHour}, FirstWindow: hours.First, EndWindow: hours.End}) {
				return
			}
		}
	}
	must(postgres.StageUsage(t.Context(), conn, billingCluster, metered))
	must(pgx.BeginFunc(t.Context(), conn, func(tx pgx.Tx) error {
		sql := postgres.LoadSQL(embed.FS{}) // It falls back to the files of the package.
		rows, err := tx.Query(t.Context(), "EXPLAIN "+sql("usage_matches")+sql("usage_coverage")+sql("usage"), pgx.StrictNamedArgs{
			"cluster_id": billingCluster, "aggregation": aggregation, "first_hour": hours.First, "end_hour": hours.End,
			"count_first": hours.First, "count_end": hours.End, "by_namespace": false, "by_hour": true,
		})
		must(err)
		plan, err := pgx.CollectRows(rows, pgx.RowTo[string])
		must(err)
		if all := strings.Join(plan, "\n"); strings.Contains(all, "Nested Loop") {
			t.Errorf("the usage plan contains a nested loop:\n%s", all)
		}

		found := 0
		query := postgres.UsageQuery{ClusterID: billingCluster, Aggregation: aggregation, First: hours.First, End: hours.End, TotalsFor: hours}
		for u, err := range postgres.ReadUsage(t.Context(), tx, query) {
			must(err)
			if u.SubscriptionIndex >= 0 {
				found++
			}
		}
		if found != size {
			t.Errorf("want usage for %d Subscriptions, got %d", size, found)
		}
		return nil
	}))

	must(postgres.PrepareCharges(t.Context(), conn))
	must(pgx.BeginFunc(t.Context(), conn, func(tx pgx.Tx) error {
		_, err := postgres.StageCharges(t.Context(), tx, charges(unanalyzed))
		must(err)
		must(postgres.StageWindows(t.Context(), tx, func(yield func(postgres.ChargedWindow) bool) {
			for c := range charges(unanalyzed) {
				if !yield(postgres.ChargedWindow{SubscriptionUID: c.UID, First: unanalyzed, FinalizedThrough: unanalyzed}) {
					return
				}
			}
		}))
		must(postgres.DisableNestedLoops(t.Context(), tx))
		before := scannedRows(tx, "staged_charges", "staged_windows")
		deleted, err := postgres.DeleteVanishedCharges(t.Context(), tx, billingCluster, hours)
		must(err)
		written, err := postgres.MergeCharges(t.Context(), tx, billingCluster, hours, chargeHour)
		must(err)
		must(postgres.AdvanceWatermarks(t.Context(), tx, billingCluster, chargeHour))
		if n := scannedRows(tx, "staged_charges", "staged_windows") - before; deleted != 0 || written != 0 || n > 20*size {
			t.Errorf("replay for %d Subscriptions deleted %d, wrote %d and scanned %d rows; want no writes and at most 20 scanned rows each", size, deleted, written, n)
		}
		return nil
	}))
}

func mustQuery(t *testing.T, db pgtest.DB, sql string) pgx.Rows {
	t.Helper()
	rows, err := db.Pool.Query(t.Context(), sql)
	if err != nil {
		t.Fatal(err)
	}
	return rows
}
