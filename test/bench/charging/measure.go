package charging

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// results describe a first day, which charges 24 hours into a database without charges.
type results struct {
	subscriptions int
	rows          int64
	first         runner.Stats
	statement     time.Duration
}

// measure alternates the baseline and the first day twice, and keeps the faster of each,
// because machine load can change within a minute. Memory is the higher of the two.
func measure(ctx context.Context, env *bench.Env) (*results, error) {
	r, err := newFixture(ctx, env)
	if err != nil {
		return nil, err
	}
	defer r.Close()

	var rounds [2]results
	for i := range rounds {
		f := &rounds[i]
		f.subscriptions = env.Scaled(subscriptions)
		if f.statement, err = r.oneStatement(ctx, f.subscriptions); err != nil {
			return nil, err
		}
		if err := r.firstDay(ctx, f); err != nil {
			return nil, err
		}
	}
	f := &rounds[0]
	other := &rounds[1]
	if other.first.Wall < f.first.Wall {
		f, other = other, f
	}
	f.statement = min(f.statement, other.statement)
	f.first.Memory = f.first.Memory.Max(other.first.Memory)
	return f, nil
}

// firstDay charges a day on a database without charges. Each
// Subscription gets three rows an hour (fee, CPU and memory) and a fee row for the
// hour in progress.
func (r *fixture) firstDay(ctx context.Context, f *results) error {
	pool, drop, err := r.database(ctx, hours, f.subscriptions, f.subscriptions)
	if err != nil {
		return err
	}
	defer drop()
	api, kubeconfig, stop, err := r.serve(f.subscriptions)
	if err != nil {
		return err
	}
	defer stop()
	r.Env.Logf("charging %d Subscriptions for %d hours", f.subscriptions, hours)
	if f.first, err = r.run(ctx, kubeconfig, pool, activatedAt.Add(hours*time.Hour)); err != nil {
		return err
	}
	if err := pool.QueryRow(ctx, "SELECT count(*) FROM subscription_charges").Scan(&f.rows); err != nil {
		return fmt.Errorf("cannot count the rows: %w", err)
	}
	if want := int64(f.subscriptions) * (hours*3 + 1); f.rows != want {
		return fmt.Errorf("%d rows were charged, want %d", f.rows, want)
	}
	if want := int64(f.subscriptions); api.Patched.Load() != want {
		return fmt.Errorf("%d statuses were written, want %d", api.Patched.Load(), want)
	}
	return nil
}

// oneStatement times a single INSERT ... SELECT that writes the charge rows of the
// closed hours.
func (r *fixture) oneStatement(ctx context.Context, size int) (time.Duration, error) {
	pool, drop, err := r.database(ctx, hours, size, size)
	if err != nil {
		return 0, err
	}
	defer drop()
	if err := seedSubscriptions(ctx, pool, size); err != nil {
		return 0, err
	}
	r.Env.Logf("writing the same rows with one statement")
	if err := runner.Checkpoint(ctx, pool); err != nil {
		return 0, err
	}
	start := time.Now()
	tag, err := pool.Exec(ctx, `
		INSERT INTO subscription_charges AS c (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
		       quantity, unit_price_micros, currency, finalized, offering_version_id, subscription_version_id, pricebook_id,
		       created_at, updated_at)
		SELECT 'bench', u.uid, u.hour, u.hour + interval '1 hour', s.source, floor(s.quantity * s.price), s.quantity, s.price, 'EUR',
		       true, (SELECT max(id) FROM offerings), u.id, s.book, u.hour, u.hour
		  FROM (SELECT m.uid, m.id, a.hour, a.pricebook_id, sum(a.cpu_core_usage_avg) AS cores,
		               sum(a.ram_bytes_usage_avg) / 1073741824 AS gib
		          FROM members AS m
		          JOIN provider_allocations AS a USING (namespace)
		         WHERE a.cluster_id = 'bench' AND a.aggregation = $1
		         GROUP BY m.uid, m.id, a.hour, a.pricebook_id) AS u
		  JOIN pricebooks AS p ON p.cluster_id = 'bench' AND p.id = u.pricebook_id,
		       LATERAL (VALUES ('subscription', 1::numeric, 1000::bigint, NULL::bigint),
		                       ('cpuHour', u.cores, p.cpu_hour_micros, p.id),
		                       ('ramGbHour', u.gib, p.ram_gb_hour_micros, p.id)) AS s (source, quantity, price, book)
		ON CONFLICT (cluster_id, subscription_uid, window_start, charge_source) DO UPDATE
		   SET amount_micros = excluded.amount_micros
		 WHERE NOT c.finalized`, collection.DefaultAggregation)
	took := time.Since(start)
	if err != nil {
		return 0, fmt.Errorf("cannot run the baseline statement: %w", err)
	}
	if want := int64(size * hours * 3); tag.RowsAffected() != want {
		return 0, fmt.Errorf("one statement wrote %d rows, want %d", tag.RowsAffected(), want)
	}
	return took, nil
}

// seedSubscriptions stores the Subscriptions and creates a table that maps each to
// its usage namespace.
func seedSubscriptions(ctx context.Context, pool *pgxpool.Pool, size int) error {
	for _, sql := range []string{
		`INSERT INTO offerings (cluster_id, namespace, name, uid, generation, content_hash, valid_from, spec)
		 VALUES ('bench', 'catalogue', 'both', gen_random_uuid(), 1, 'seeded', '2026-03-05T00:00:00Z', '{}')`,
		fmt.Sprintf(`INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, offering_namespace,
		        offering_name, spec)
		 SELECT 'bench', 'bench', 'member-' || n, ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid, 1, 'seeded',
		        '2026-03-05T00:00:00Z', 'catalogue', 'both', '{}'
		   FROM generate_series(0, %d - 1) AS n`, size),
		`CREATE TABLE members AS SELECT id, uid, 'ns-' || substring(name FROM 8) AS namespace FROM subscriptions`,
		`ANALYZE members`,
	} {
		if _, err := pool.Exec(ctx, sql); err != nil {
			return fmt.Errorf("cannot seed Subscriptions: %w", err)
		}
	}
	return nil
}
