package charging

import (
	"context"
	"fmt"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/test/bench"
)

// baselineSize is the Subscription count that the large run is compared with.
const baselineSize = 10

// statements counts the SQL statements of an hourly charge run. The budget is 30
// plus 5 for each of its two hours, the last one and the one in progress. It fails
// if the count depends on the number of Subscriptions.
func statements(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
	size := env.Scaled(subscriptions)
	small, err := countStatements(ctx, env, baselineSize)
	if err != nil {
		return bench.Measurement{}, err
	}
	large, err := countStatements(ctx, env, size)
	if err != nil {
		return bench.Measurement{}, err
	}
	if small != large {
		return bench.Measurement{}, fmt.Errorf("%d statements for %d Subscriptions, %d for %d", small, baselineSize, large, size)
	}
	const allowed = 30 + 5*2
	return bench.Measurement{
		Value: float64(large), Baseline: allowed, Unit: "statements",
		Notes: []string{fmt.Sprintf("the same for %d and for %d Subscriptions", baselineSize, size)},
	}, nil
}

// A tracer counts statements.
type tracer struct{ n atomic.Int64 }

func (t *tracer) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	t.n.Add(1)
	return ctx
}

func (*tracer) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func (t *tracer) TraceCopyFromStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceCopyFromStartData) context.Context {
	t.n.Add(1)
	return ctx
}

func (*tracer) TraceCopyFromEnd(context.Context, *pgx.Conn, pgx.TraceCopyFromEndData) {}

// countStatements charges the first hour and then counts the statements of the
// run for the next one.
func countStatements(ctx context.Context, env *bench.Env, size int) (int64, error) {
	pool, drop, err := database(ctx, env, 3, size, size)
	if err != nil {
		return 0, err
	}
	defer drop()
	server := httptest.NewServer((&stubAPI{size: size}).handler())
	defer server.Close()
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return 0, fmt.Errorf("cannot register the API types: %w", err)
	}
	kube, err := client.New(&rest.Config{Host: server.URL, QPS: -1}, client.Options{Scheme: scheme})
	if err != nil {
		return 0, fmt.Errorf("cannot create a client: %w", err)
	}

	counter := &tracer{}
	var before int64
	for _, pinned := range []time.Time{activatedAt.Add(time.Hour), activatedAt.Add(2 * time.Hour)} {
		settings, err := chargerun.FromEnvironment(func(name string) string {
			return map[string]string{
				"POSTGRES_CONNECTION_STRING": pool.Config().ConnString(),
				"CLUSTER_ID":                 tenant, "SCHEDULED_TIMESTAMP": pinned.Format(time.RFC3339),
			}[name]
		})
		if err != nil {
			return 0, err
		}
		settings.Database.Tracer = counter
		before = counter.n.Load()
		err = chargerun.Run(ctx, settings, chargerun.Dependencies{
			Client: kube, Clock: clocktesting.NewFakePassiveClock(pinned), Log: logr.Discard(),
		})
		if err != nil {
			return 0, err
		}
	}
	return counter.n.Load() - before, nil
}
