package postgres_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// The cost of storing a version must not grow with the table. A single connection
// ensures that the plan cached for the empty table is reused.
func TestStoreAvoidsSequentialScans(t *testing.T) {
	dsn := pgtest.Database(t).DSN
	config, err := pgxpool.ParseConfig(dsn)
	if err != nil {
		t.Fatal(err)
	}
	config.MaxConns = 1
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)

	subscriptions := make([]postgres.Subscription, 20)
	offerings := make([]postgres.Offering, 20)
	for round := range 60 {
		for i := range subscriptions {
			subscriptions[i] = subscription(uuid.NewString(), fmt.Sprintf("s-%d-%d", round, i))
			offerings[i] = postgres.Offering{Object: subscriptions[i].Object}
		}
		for range 2 { // Insert, then replay.
			if _, err := postgres.StoreSubscriptions(t.Context(), pool, cluster, aprilNoon, subscriptions...); err != nil {
				t.Fatal(err)
			}
			if _, err := postgres.StoreOfferings(t.Context(), pool, cluster, aprilNoon, offerings...); err != nil {
				t.Fatal(err)
			}
		}
	}

	rows, err := pool.Query(t.Context(), "SELECT count(*) FROM subscriptions UNION ALL SELECT count(*) FROM offerings")
	if err != nil {
		t.Fatal(err)
	}
	counts, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil || len(counts) != 2 || counts[0] != 1200 || counts[1] != 1200 {
		t.Fatalf("row counts = %v, %v, want [1200 1200]", counts, err)
	}
	if read := seqScanRows(t.Context(), t, pool); read > counts[0]+counts[1] { // count(*) above scanned each table once.
		t.Errorf("sequential scans read %d rows, want 0", read-counts[0]-counts[1])
	}
}

// seqScanRows returns the number of Subscription and Offering versions read by
// sequential scans.
func seqScanRows(ctx context.Context, t *testing.T, pool *pgxpool.Pool) (read int64) {
	t.Helper()
	for _, sql := range []string{"SELECT pg_stat_force_next_flush()", "SELECT 1"} { // The second statement waits for the flush.
		if _, err := pool.Exec(ctx, sql); err != nil {
			t.Fatal(err)
		}
	}
	const sql = "SELECT sum(seq_tup_read)::bigint FROM pg_stat_user_tables WHERE relname IN ('subscriptions', 'offerings')"
	if err := pool.QueryRow(ctx, sql).Scan(&read); err != nil {
		t.Fatal(err)
	}
	return read
}
