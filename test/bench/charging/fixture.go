package charging

import (
	"context"
	"fmt"
	"net/http/httptest"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
	"github.com/provider-finops/provider-finops/test/bench/stubapi"
)

// fixture runs the provider in charge mode.
type fixture struct{ *runner.Runner }

func newFixture(ctx context.Context, env *bench.Env) (*fixture, error) {
	r, err := runner.New(ctx, env, "charging")
	if err != nil {
		return nil, err
	}
	return &fixture{r}, nil
}

// run executes the charge run scheduled for the hour pinned, with the clock a few
// seconds past it.
func (r *fixture) run(ctx context.Context, kubeconfig string, pool *pgxpool.Pool, pinned time.Time) (runner.Stats, error) {
	if err := runner.Checkpoint(ctx, pool); err != nil {
		return runner.Stats{}, err
	}
	offset := time.Until(pinned.Add(7 * time.Second)).Round(time.Second)
	return r.Run(ctx, []string{"--mode=collectionjob", "--clock-offset=" + offset.String()},
		"KUBECONFIG="+kubeconfig, "CLUSTER_ID="+tenant, "POSTGRES_CONNECTION_STRING="+pool.Config().ConnString(),
		"SCHEDULED_TIMESTAMP="+pinned.Format(time.RFC3339))
}

// serve starts a stub API server with size Subscriptions.
func (r *fixture) serve(size int) (api *stubapi.Server, kubeconfig string, stop func(), err error) {
	api = &stubapi.Server{Size: size, Subscription: subscription, Offering: offering()}
	server := httptest.NewServer(api.Handler())
	kubeconfig, err = r.Kubeconfig(server.URL)
	return api, kubeconfig, server.Close, err
}

// database returns a migrated database with hourCount hours of allocations from
// activatedAt on. Each hour has items rows spread over size namespaces.
func (r *fixture) database(ctx context.Context, hourCount, items, size int) (_ *pgxpool.Pool, drop func(), err error) {
	pool, drop, err := runner.Database(ctx, r.Env, "charging")
	if err != nil {
		return nil, nil, err
	}
	if err := seedAllocations(ctx, pool, hourCount, items, size); err != nil {
		drop()
		return nil, nil, err
	}
	return pool, drop, nil
}

// seedAllocations stores a PriceBook and usage rows of up to 8 cores and about 3
// GiB each. The values vary so that they are as wide as real ones.
func seedAllocations(ctx context.Context, pool *pgxpool.Pool, hourCount, items, size int) error {
	last := activatedAt.Add(time.Duration(hourCount-1) * time.Hour)
	if _, err := postgres.EnsureMonths(ctx, pool, activatedAt, last.Add(2*time.Hour)); err != nil {
		return err
	}
	_, err := pool.Exec(ctx, `
		INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash, cpu_hour_micros, ram_gb_hour_micros)
		VALUES ('bench', 'finops', 'tariff', gen_random_uuid(), 1, 'EUR', 'seeded', 20000, 4000)`)
	if err != nil {
		return fmt.Errorf("cannot seed a PriceBook: %w", err)
	}
	_, err = pool.Exec(ctx, `
		INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, pod, controller, controller_kind, alloc_start,
		       alloc_end, collected_at, is_finalized, cpu_core_usage_avg, ram_bytes_usage_avg, pricebook_id, currency)
		SELECT 'bench', $1, h, 'ns-' || n % $5::int, 'ns-' || n % $5::int || '/api-' || n || '/main', 'api-' || n, 'api', 'deployment',
		       h, h + interval '1 hour', h, true, (n % 800) / 100.0 + 0.00123, 3221225472 + n, (SELECT id FROM pricebooks), 'EUR'
		  FROM generate_series($2::timestamptz, $3::timestamptz, interval '1 hour') AS h,
		       generate_series(0, $4::int - 1) AS n`, collection.DefaultAggregation, activatedAt, last, items, max(size, 1))
	if err != nil {
		return fmt.Errorf("cannot seed allocations: %w", err)
	}
	if _, err := pool.Exec(ctx, "ANALYZE provider_allocations"); err != nil {
		return fmt.Errorf("cannot analyze the allocations: %w", err)
	}
	return nil
}
