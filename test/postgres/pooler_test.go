package postgres

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	storage "github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

const advisoryLocksSQL = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"

// loadPool makes a pooler open the given number of server connections. If busy, their
// clients keep sending queries until the test ends. Otherwise they disconnect.
func loadPool(t *testing.T, dsn string, clients int, busy bool) {
	conns := make([]*pgconn.PgConn, clients)
	for i := range conns {
		var err error
		conns[i], err = pgconn.Connect(t.Context(), dsn)
		must(t, err)
		must(t, conns[i].Exec(t.Context(), "BEGIN").Close())
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, conn := range conns {
		must(t, conn.Exec(t.Context(), "COMMIT").Close())
		running.Go(func() {
			for busy && t.Context().Err() == nil {
				_ = conn.Exec(context.Background(), "SELECT pg_sleep(0.001)").Close()
			}
			_ = conn.Close(context.Background())
		})
	}
}

// TestConformancePoolModes checks that the provider accepts only PgBouncer's session
// mode, because it relies on session state such as advisory locks. The cases cover
// each way in which PgBouncer assigns server connections.
func TestConformancePoolModes(t *testing.T) {
	server, pgbouncer := startPostgres(t), tooltest.Path(t, "pgbouncer")
	for name, tc := range map[string]struct {
		mode, setting string
		clients       int
		busy          bool
	}{
		"SessionIdle":            {"session", "", 0, false},
		"SessionBusy":            {"session", "server_round_robin = 1", 3, true},
		"SessionFull":            {"session", "default_pool_size = 1", 0, false},
		"TransactionIdle":        {"transaction", "", 7, false},
		"TransactionOneServer":   {"transaction", "default_pool_size = 1", 1, true},
		"TransactionAlternating": {"transaction", "server_round_robin = 1", 2, false},
		"TransactionRoundRobin":  {"transaction", "server_round_robin = 1", 7, false},
		"TransactionBusy":        {"transaction", "", 4, true},
		"Statement":              {"statement", "", 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			dsn := startPgBouncer(t, pgbouncer, server, "pool_mode = "+tc.mode, tc.setting)
			loadPool(t, dsn, tc.clients, tc.busy)
			attempts, want := 50, storage.ErrTransactionPooling
			if tc.mode == "session" {
				attempts, want = 3, nil
			}
			for range attempts {
				pool, err := storage.NewPool(t.Context(), storage.Config{DSN: dsn, Schema: "billing"})
				must(t, err)
				err = pool.Ping(t.Context())
				if pool.Close(); !errors.Is(err, want) {
					t.Fatalf("got %v, want %v", err, want)
				}
			}
			if path := query(t, dsn, "SHOW search_path"); strings.Contains(path, "billing") {
				t.Errorf("another client got the search path %s", path)
			}
		})
	}

	// Earlier releases created the schema, but put the tables into public.
	t.Run("SchemaWasIgnored", func(t *testing.T) {
		dsn := startPgBouncer(t, pgbouncer, server, "ignore_startup_parameters = search_path")
		open := func(schema, cluster string) error {
			pool, err := storage.Open(t.Context(), storage.Config{DSN: dsn, Schema: schema, Owner: storage.Owner{ClusterID: cluster, Identity: cluster}})
			if err == nil {
				pool.Close()
			}
			return err
		}
		must(t, open("", "east"))
		query(t, dsn, "CREATE SCHEMA billing")
		if err := open("billing", "east"); err == nil || !strings.Contains(err.Error(), "unset FINOPS_DB_SCHEMA") {
			t.Errorf("the same cluster got a second set of tables: %v", err)
		}
		must(t, open("billing", "west"))
		await(t, dsn, "SELECT cluster_id FROM billing.cluster_ids", "west")
	})
}
