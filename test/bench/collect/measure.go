package collect

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// fixture runs the usage collector against a fake OpenCost and a fake API server.
// pinned is the hour for which each run is scheduled.
type fixture struct {
	*runner.Runner

	url        string // OpenCost's address.
	kubeconfig string
	pinned     time.Time
	hour       *hourResponse
}

func newFixture(ctx context.Context, env *bench.Env) (*fixture, error) {
	r, err := runner.New(ctx, env, "collect")
	if err != nil {
		return nil, err
	}
	return &fixture{Runner: r, pinned: time.Now().UTC().Truncate(time.Hour)}, nil
}

// serve starts the fake OpenCost and API servers.
func (r *fixture) serve(hour *hourResponse) (stop func(), err error) {
	api, err := startAPI()
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.Handle("GET /allocation/compute", hour)
	server := httptest.NewServer(mux)
	r.hour = hour
	r.url = server.URL
	r.kubeconfig, err = r.Kubeconfig(api.URL())
	return func() {
		server.Close()
		api.Close()
	}, err
}

func measure(ctx context.Context, env *bench.Env) (_ *results, err error) {
	r, err := newFixture(ctx, env)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	stop, err := r.serve(newHour(env.Scaled(items)))
	if err != nil {
		return nil, err
	}
	defer stop()

	f := &results{rows: hours * env.Scaled(items), itemBytes: r.hour.bytes / int64(env.Scaled(items))}
	for range 2 { // Machine load can change within a minute.
		if err := r.load(ctx, f); err != nil {
			return nil, err
		}
	}
	return f, nil
}

type results struct {
	rows              int
	itemBytes         int64
	collected, copied runner.Stats
}

// fastest returns the timings of the faster run and the peak memory of both.
func fastest(before, now runner.Stats) runner.Stats {
	if before.Wall == 0 {
		return now
	}
	now.Memory = now.Memory.Max(before.Memory)
	if before.Wall < now.Wall {
		now.Wall = before.Wall
		now.CPU = before.CPU
		now.Usage = before.Usage
	}
	return now
}

// load collects hours that become final, so that they are never fetched again. It
// then times a plain COPY of the same rows as the baseline.
func (r *fixture) load(ctx context.Context, f *results) error {
	pool, drop, err := r.database(ctx, hours)
	if err != nil {
		return err
	}
	defer drop()
	r.Env.Logf("collecting %d hours of %d items", hours, r.Env.Scaled(items))
	collected, err := r.collect(ctx, pool, f.rows)
	if err != nil {
		return err
	}
	f.collected = fastest(f.collected, collected)

	r.Env.Logf("copying the same rows")
	if err := r.dumpRows(ctx, pool); err != nil {
		return err
	}
	copied, err := r.rawCopy(ctx)
	f.copied = fastest(f.copied, copied)
	return err
}

// collect runs the collector with the default lookback plus a backfill, and counts its rows.
func (r *fixture) collect(ctx context.Context, pool *pgxpool.Pool, want int) (runner.Stats, error) {
	if err := runner.Checkpoint(ctx, pool); err != nil {
		return runner.Stats{}, err
	}
	stats, err := r.Run(ctx, []string{"--mode=cronjob"},
		"KUBECONFIG="+r.kubeconfig, "COSTJOB_NAMESPACE="+namespace, "COSTJOB_NAME="+costJob,
		"POSTGRES_CONNECTION_STRING="+pool.Config().ConnString(), "OPENCOST_CONNECTION_STRING="+r.url,
		"SCHEDULED_TIMESTAMP="+r.pinned.Format(time.RFC3339), "OPENCOST_FETCH_TIMEOUT=10m", "HTTP_CLIENT_TIMEOUT=10m",
		"HOURS_LOOKBACK=5", "MAX_BACKFILL_HOURS="+strconv.Itoa(hours-1))
	if err != nil {
		return stats, err
	}
	var rows int
	if err := pool.QueryRow(ctx, "SELECT count(*) FROM provider_allocations").Scan(&rows); err != nil {
		return stats, err
	}
	if rows != want {
		return stats, fmt.Errorf("%d rows were collected, want %d", rows, want)
	}
	return stats, nil
}

// dumpRows writes the rows to a file in primary key order.
func (r *fixture) dumpRows(ctx context.Context, from *pgxpool.Pool) (err error) {
	file, err := os.Create(filepath.Join(r.Dir, "rows"))
	if err != nil {
		return fmt.Errorf("cannot dump the rows: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	return from.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
		_, err := c.Conn().PgConn().CopyTo(ctx, file, "COPY (SELECT * FROM provider_allocations ORDER BY cluster_id, aggregation, hour, namespace, name) TO STDOUT (FORMAT binary)")
		return err
	})
}

// rawCopy times a COPY of the dumped rows into a new database.
func (r *fixture) rawCopy(ctx context.Context) (runner.Stats, error) {
	file, err := os.Open(filepath.Join(r.Dir, "rows"))
	if err != nil {
		return runner.Stats{}, fmt.Errorf("cannot read the rows: %w", err)
	}
	defer file.Close() //nolint:errcheck // Read-only file.

	pool, drop, err := r.database(ctx, 0)
	if err != nil {
		return runner.Stats{}, err
	}
	defer drop()
	if _, err := postgres.EnsureMonths(ctx, pool, r.pinned.Add(-hours*time.Hour), r.pinned); err != nil {
		return runner.Stats{}, err
	}
	if err := execSQL(ctx, pool, `INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash)
		VALUES ('default', 'finops', 'tariff', gen_random_uuid(), 1, 'EUR', 'hash')`); err != nil {
		return runner.Stats{}, err
	}
	if err := runner.Checkpoint(ctx, pool); err != nil {
		return runner.Stats{}, err
	}
	start := time.Now()
	err = pool.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
		_, err := c.Conn().PgConn().CopyFrom(ctx, file, "COPY provider_allocations FROM STDIN (FORMAT binary)")
		return err
	})
	return runner.Stats{Wall: time.Since(start)}, err
}

// database returns a migrated database. If backlogHours is positive, it records
// the last collection as that many hours ago.
func (r *fixture) database(ctx context.Context, backlogHours int) (_ *pgxpool.Pool, drop func(), err error) {
	pool, drop, err := runner.Database(ctx, r.Env, "collect")
	if err != nil {
		return nil, nil, err
	}
	if backlogHours > 0 {
		_, err = pool.Exec(ctx, `INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, updated_at)
			VALUES ('default', 'namespace,pod,container', $1, 'empty', now())`, r.pinned.Add(-time.Duration(backlogHours)*time.Hour))
	}
	return pool, drop, err
}

func execSQL(ctx context.Context, pool *pgxpool.Pool, sql string) error {
	if _, err := pool.Exec(ctx, sql); err != nil {
		return fmt.Errorf("cannot %s: %w", strings.ToLower(strings.Fields(sql)[0]), err)
	}
	return nil
}
