package meters

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

type result struct {
	run         runner.Stats
	fetch, copy time.Duration // The baseline.
	rowBytes    int64
}

// compare records the collector's queries, and then alternates it with the baseline. It
// keeps the faster time of each, and the higher memory.
func (f *fixture) compare(ctx context.Context, kind meter.Kind) (*result, error) {
	requests, err := record(f.prometheus.URL, func(proxy string) error {
		_, err := f.collect(ctx, kind, proxy)
		return err
	})
	if err != nil {
		return nil, err
	}
	var best *result
	for range 2 {
		r, err := f.collect(ctx, kind, f.prometheus.URL)
		if err != nil {
			return nil, err
		}
		if r.fetch, err = download(ctx, f.prometheus.URL, requests, 1); err != nil {
			return nil, err
		}
		if best != nil {
			r.run.Wall = min(r.run.Wall, best.run.Wall)
			r.run.CPU = min(r.run.CPU, best.run.CPU)
			r.run.Memory = r.run.Memory.Max(best.run.Memory)
			r.fetch = min(r.fetch, best.fetch)
			r.copy = min(r.copy, best.copy)
		}
		best = r
	}
	return best, nil
}

// collect runs the collector on a new database, and then copies its rows.
func (f *fixture) collect(ctx context.Context, kind meter.Kind, prometheus string) (*result, error) {
	pool, drop, err := f.database(ctx)
	if err != nil {
		return nil, err
	}
	defer drop()
	// The meter was deleted in the hour of its creation, so the run has exactly one to collect.
	_, err = pool.Exec(ctx, `INSERT INTO custom_meters (cluster_id, name, uid, generation, created_at, valid_from, deleted_at, spec)
		VALUES ('default', 'cpu', gen_random_uuid(), 1, $1, $1, $1,
		        jsonb_build_object('unit', 'Units', 'prometheus', jsonb_build_object('type', $2::text, 'query', $3::text)))`, f.hour, kind, metric+`{job="kubelet"}`)
	if err != nil {
		return nil, fmt.Errorf("cannot store the meter: %w", err)
	}

	f.Env.Logf("collecting a %s of %d series", kind, f.pods)
	r := &result{}
	r.run, err = f.Run(ctx, []string{"--mode=meterjob"}, "KUBECONFIG="+f.kubeconfig, "COSTJOB_NAMESPACE=finops", "COSTJOB_NAME=meters",
		"POSTGRES_CONNECTION_STRING="+pool.Config().ConnString(), "PROMETHEUS_URL="+prometheus, "HTTP_CLIENT_TIMEOUT=10m")
	if err != nil {
		return nil, err
	}
	var rows int64
	err = pool.QueryRow(ctx, `SELECT (SELECT count(*) FROM custom_usage JOIN custom_meter_hours USING (cluster_id, meter, hour) WHERE state = 'final'),
		sum(pg_total_relation_size(inhrelid)) FROM pg_inherits WHERE inhparent = 'custom_usage'::regclass`).Scan(&rows, &r.rowBytes)
	if err != nil {
		return nil, fmt.Errorf("cannot count the rows: %w", err)
	}
	if rows != int64(f.pods) {
		return nil, fmt.Errorf("%d final rows were collected, want %d", rows, f.pods)
	}
	r.rowBytes /= rows
	r.copy, err = f.copyRows(ctx, pool)
	return r, err
}

func (f *fixture) database(ctx context.Context) (_ *pgxpool.Pool, drop func(), err error) {
	pool, drop, err := runner.Database(ctx, f.Env, "meters")
	if err != nil {
		return nil, nil, err
	}
	_, err = postgres.EnsureMonths(ctx, pool, f.hour, f.hour)
	if err := errors.Join(err, runner.Checkpoint(ctx, pool)); err != nil {
		drop()
		return nil, nil, err
	}
	return pool, drop, nil
}

// copyRows times a COPY of the collected rows, in the order of their key, into a new database.
func (f *fixture) copyRows(ctx context.Context, from *pgxpool.Pool) (time.Duration, error) {
	var rows bytes.Buffer
	err := from.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
		_, err := c.Conn().PgConn().CopyTo(ctx, &rows, "COPY (SELECT * FROM custom_usage ORDER BY namespace, pod) TO STDOUT (FORMAT binary)")
		return err
	})
	if err != nil {
		return 0, err
	}
	pool, drop, err := f.database(ctx)
	if err != nil {
		return 0, err
	}
	defer drop()
	start := time.Now()
	err = pool.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
		_, err := c.Conn().PgConn().CopyFrom(ctx, &rows, "COPY custom_usage FROM STDIN (FORMAT binary)")
		return err
	})
	return time.Since(start), err
}
