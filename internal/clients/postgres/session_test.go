package postgres_test

import (
	"context"
	"errors"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// releasedLockSQL takes chargeLock as release d2246c2 does: by the FNV-1a hashes of
// "charge-collection" and "default".
const releasedLockSQL = "SELECT pg_try_advisory_lock(-1606430952, -1824826402)"

// A run must wait for a collector of the previous release even beyond its own
// statement_timeout, and then exclude that collector.
func TestLockOutlastsStatementTimeout(t *testing.T) {
	dsn := pgtest.Empty(t)
	holder, err := pgconn.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: dsn + "&statement_timeout=2s"})
	if err = errors.Join(err, holder.Exec(t.Context(), releasedLockSQL).Close()); err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	group, ctx := errgroup.WithContext(t.Context())
	var stolen bool
	group.Go(func() error {
		return postgres.WithLock(ctx, pool, chargeLock, testTimeout, func(ctx context.Context) error {
			return pool.QueryRow(ctx, releasedLockSQL).Scan(&stolen)
		})
	})
	await(ctx, t, dsn, `SELECT EXISTS (SELECT FROM pg_stat_activity
		WHERE datname = current_database() AND wait_event = 'advisory' AND now() - query_start > '2.5s') FROM pg_sleep(0.1)`)
	if err := errors.Join(holder.Close(ctx), group.Wait()); err != nil || stolen {
		t.Errorf("WithLock() = %v; another session got the lock too: %t", err, stolen)
	}
}

// JSON parameters must work whichever default_query_exec_mode the user sets.
func TestQueryExecModes(t *testing.T) {
	dsn := pgtest.Database(t).DSN
	for _, mode := range []string{"cache_describe", "describe_exec", "exec", "simple_protocol"} {
		pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn + "&default_query_exec_mode=" + mode})
		if err != nil {
			t.Fatal(err)
		}
		if stored, err := postgres.StoreOfferings(t.Context(), pool, mode, aprilNoon, offering(uidA, "base", `{}`)); err != nil || len(stored) != 1 {
			t.Errorf("%s: stored %v, %v", mode, stored, err)
		}
		pool.Close()
	}
}

func TestLocateUsesSearchPathOfConnectionString(t *testing.T) {
	cfg := postgres.Config{DSN: pgtest.Empty(t) + "&search_path=billing", Owner: postgres.Owner{ClusterID: "prod\n", Identity: "a"}}
	execAll(t.Context(), t, cfg.DSN, "CREATE SCHEMA billing")
	pool, err := postgres.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	pool.Close()
	// The newline is kept only if the stored ID is found.
	if got, _, err := postgres.Locate(t.Context(), cfg); err != nil || got.ClusterID != "prod\n" {
		t.Errorf("Locate() = %s, %v", got, err)
	}
}

// Only the summary view's owner, or a role that may insert into allocation_days, may
// refresh the view.
// The cases use a predefined role, and roll back their grants.
func TestRefreshSummaryPrivileges(t *testing.T) {
	pool := pgtest.Database(t).Pool
	for grant, allowed := range map[string]bool{
		"GRANT SELECT ON allocation_days TO pg_monitor": false,
		"GRANT INSERT ON allocation_days TO pg_monitor": true,
		"GRANT SELECT ON allocation_days TO pg_monitor; ALTER MATERIALIZED VIEW mv_provider_allocations_summary OWNER TO pg_monitor": true,
	} {
		tx, err := pool.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := tx.Exec(t.Context(), grant+"; SET LOCAL ROLE pg_monitor"); err != nil {
			t.Error(err)
		}
		if err := postgres.RefreshSummary(t.Context(), tx); (err == nil) != allowed {
			t.Errorf("%s: RefreshSummary() = %v", grant, err)
		}
		_ = tx.Rollback(t.Context())
	}
}
