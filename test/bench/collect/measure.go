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

	"github.com/provider-finops/provider-finops/internal/clients/opencost"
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
	return &fixture{Runner: r, pinned: time.Now().UTC().Truncate(time.Hour)}, err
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
	r.hour, r.url = hour, server.URL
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

	f := &results{nameBytes: r.hour.nameBytes, itemBytes: r.hour.bytes / int64(env.Scaled(items))}
	if f.decoded, f.decodedBytes, err = r.decode(ctx); err != nil {
		return nil, err
	}
	return f, r.measure(ctx, f)
}

func (r *fixture) measure(ctx context.Context, f *results) error {
	pool, drop, err := r.database(ctx, 0)
	if err != nil {
		return err
	}
	f.single, err = r.collect(ctx, pool, "HOURS_LOOKBACK=0", "MAX_BACKFILL_HOURS=0")
	drop()
	if err != nil {
		return err
	}
	// To reduce noise, alternate the runs twice and keep the faster time of each,
	// including the baseline.
	for range 2 {
		if err := r.load(ctx, f); err != nil {
			return err
		}
		if err := r.replay(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// fastest returns the timings of the faster run and the peak memory of both.
func fastest(before, now runStats) runStats {
	if before.Wall == 0 {
		return now
	}
	now.Memory = now.Memory.Max(before.Memory)
	if before.Wall < now.Wall {
		now.Wall, now.CPU, now.Usage = before.Wall, before.CPU, before.Usage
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
	collected, err := r.collect(ctx, pool, finalHoursEnv...)
	if err != nil {
		return err
	}
	f.closed = fastest(f.closed, collected)
	if err := r.measureSize(ctx, pool, f); err != nil {
		return err
	}

	r.Env.Logf("copying the same rows")
	if err := r.dumpRows(ctx, pool); err != nil {
		return err
	}
	copied, err := r.rawCopy(ctx)
	f.raw = fastest(f.raw, copied)
	return err
}

// replay collects the same hours twice. They stay open (not final), so the second
// run fetches them again and should write nothing.
func (r *fixture) replay(ctx context.Context, f *results) error {
	pool, drop, err := r.database(ctx, hours)
	if err != nil {
		return err
	}
	defer drop()
	r.Env.Logf("collecting %d hours that stay open, twice", hours)
	first, err := r.collect(ctx, pool, openHoursEnv...)
	if err != nil {
		return err
	}
	f.first = fastest(f.first, first)
	once := results{}
	if err := r.measureSize(ctx, pool, &once); err != nil {
		return err
	}
	before, err := tuples(ctx, pool)
	if err != nil {
		return err
	}
	again, err := r.collect(ctx, pool, openHoursEnv...)
	if err != nil {
		return err
	}
	f.replay = fastest(f.replay, again)
	after, err := tuples(ctx, pool)
	if err != nil {
		return err
	}
	f.inserted += after[0] - before[0]
	f.updated += after[1] - before[1]
	twice := results{}
	if err := r.measureSize(ctx, pool, &twice); err != nil {
		return err
	}
	f.growth = float64(twice.tableBytes) / float64(once.tableBytes)
	return nil
}

// measureSize records the row count and the table and index sizes.
func (r *fixture) measureSize(ctx context.Context, pool *pgxpool.Pool, f *results) error {
	err := pool.QueryRow(ctx, `SELECT (SELECT count(*) FROM provider_allocations), sum(pg_total_relation_size(inhrelid)), sum(pg_relation_size(inhrelid))
		FROM pg_inherits WHERE inhparent = 'provider_allocations'::regclass AND pg_relation_size(inhrelid) > 0`).Scan(&f.rows, &f.tableBytes, &f.heapBytes)
	if err != nil {
		return fmt.Errorf("cannot read the table size: %w", err)
	}
	if want := int64(hours * r.Env.Scaled(items)); f.rows != want {
		return fmt.Errorf("%d rows were collected, want %d", f.rows, want)
	}
	return nil
}

// Collector settings: the default lookback plus a backfill. A long SETTLE_DELAY
// keeps the hours open, so that the next run fetches them again.
var (
	finalHoursEnv = []string{"HOURS_LOOKBACK=5", "MAX_BACKFILL_HOURS=" + strconv.Itoa(hours-1)}
	openHoursEnv  = append([]string{"SETTLE_DELAY=1000h"}, finalHoursEnv...)
)

// collect runs the collector and records its WAL volume.
func (r *fixture) collect(ctx context.Context, pool *pgxpool.Pool, variables ...string) (runStats, error) {
	if err := runner.Checkpoint(ctx, pool); err != nil {
		return runStats{}, err
	}
	from, err := walPosition(ctx, pool)
	if err != nil {
		return runStats{}, err
	}
	p, err := r.run(ctx, pool, variables...)
	if err != nil {
		return runStats{}, err
	}
	to, err := walPosition(ctx, pool)
	p.wal = to - from
	return p, err
}

func (r *fixture) run(ctx context.Context, pool *pgxpool.Pool, variables ...string) (runStats, error) {
	variables = append([]string{
		"KUBECONFIG=" + r.kubeconfig, "COSTJOB_NAMESPACE=" + namespace, "COSTJOB_NAME=" + costJob,
		"POSTGRES_CONNECTION_STRING=" + pool.Config().ConnString(), "OPENCOST_CONNECTION_STRING=" + r.url,
		"SCHEDULED_TIMESTAMP=" + r.pinned.Format(time.RFC3339), "OPENCOST_FETCH_TIMEOUT=10m", "HTTP_CLIENT_TIMEOUT=10m",
	}, variables...)
	p, err := r.Run(ctx, []string{"--mode=cronjob"}, variables...)
	if err != nil {
		return runStats{}, err
	}
	return runStats{Stats: p}, r.waitForDisconnect(ctx, pool)
}

// waitForDisconnect waits for the collector's sessions to end, which flushes their
// statistics.
func (r *fixture) waitForDisconnect(ctx context.Context, pool *pgxpool.Pool) error {
	for connected := true; connected; {
		err := pool.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_stat_activity
			WHERE datname = current_database() AND application_name = 'provider-finops allocations')`).Scan(&connected)
		if err != nil {
			return fmt.Errorf("cannot wait for the collector to disconnect: %w", err)
		}
	}
	return nil
}

// decode fetches and decodes every hour and discards the items.
func (r *fixture) decode(ctx context.Context) (took time.Duration, read int64, err error) {
	client, err := opencost.New(r.url, opencost.Options{Timeout: 10 * time.Minute})
	if err != nil {
		return 0, 0, err
	}
	start := time.Now()
	for n := range hours {
		h := r.pinned.Add(-time.Duration(n) * time.Hour)
		for _, err := range client.Allocations(ctx, opencost.Query{Start: h, End: h.Add(time.Hour), Aggregate: "namespace,pod,container", Step: "1h"}) {
			if err != nil {
				return 0, 0, err
			}
		}
		read += r.hour.bytes
	}
	return time.Since(start), read, nil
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
func (r *fixture) rawCopy(ctx context.Context) (runStats, error) {
	file, err := os.Open(filepath.Join(r.Dir, "rows"))
	if err != nil {
		return runStats{}, fmt.Errorf("cannot read the rows: %w", err)
	}
	defer file.Close() //nolint:errcheck // Read-only file.

	pool, drop, err := r.database(ctx, 0)
	if err != nil {
		return runStats{}, err
	}
	defer drop()
	if _, err := postgres.EnsureMonths(ctx, pool, r.pinned.Add(-hours*time.Hour), r.pinned); err != nil {
		return runStats{}, err
	}
	if err := execSQL(ctx, pool, `INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash)
		VALUES ('default', 'finops', 'tariff', gen_random_uuid(), 1, 'EUR', 'hash')`); err != nil {
		return runStats{}, err
	}
	if err := runner.Checkpoint(ctx, pool); err != nil {
		return runStats{}, err
	}
	start := time.Now()
	err = pool.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
		_, err := c.Conn().PgConn().CopyFrom(ctx, file, "COPY provider_allocations FROM STDIN (FORMAT binary)")
		return err
	})
	return runStats{Stats: runner.Stats{Wall: time.Since(start)}}, err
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

// tuples returns the number of inserted tuples and of updated or deleted tuples in
// all tables.
func tuples(ctx context.Context, pool *pgxpool.Pool) (n [2]int64, err error) {
	err = pool.QueryRow(ctx, "SELECT sum(n_tup_ins)::bigint, sum(n_tup_upd + n_tup_del)::bigint FROM pg_stat_user_tables").Scan(&n[0], &n[1])
	if err != nil {
		err = fmt.Errorf("cannot read the tuple counters: %w", err)
	}
	return n, err
}

func walPosition(ctx context.Context, pool *pgxpool.Pool) (bytes int64, err error) {
	err = pool.QueryRow(ctx, "SELECT pg_wal_lsn_diff(pg_current_wal_insert_lsn(), '0/0')::bigint").Scan(&bytes)
	if err != nil {
		err = fmt.Errorf("cannot read the WAL position: %w", err)
	}
	return bytes, err
}

func execSQL(ctx context.Context, pool *pgxpool.Pool, sql string) error {
	if _, err := pool.Exec(ctx, sql); err != nil {
		return fmt.Errorf("cannot %s: %w", strings.ToLower(strings.Fields(sql)[0]), err)
	}
	return nil
}
