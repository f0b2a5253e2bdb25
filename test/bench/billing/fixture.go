package billing

import (
	"context"
	_ "embed"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// The workload at scale 1. The SQL files use the same month.
const (
	subscriptions = 10_000
	hours         = 744
	chargesEach   = hours * 3 // A fee and two meters.
	feeMicros     = 400_000   // Per hour.
	month         = "2026-01"
)

var (
	monthStart = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	afterMonth = monthStart.AddDate(0, 1, 2)
)

var (
	//go:embed sql/objects.sql
	objectsSQL string

	//go:embed sql/repeat.sql
	repeatSQL string

	//go:embed sql/month.sql
	monthSQL string

	//go:embed sql/history.sql
	historySQL string

	//go:embed sql/forget.sql
	forgetSQL string
)

// A fixture is the plugin and a database with one month of charges.
type fixture struct {
	*runner.Runner

	pool  *pgxpool.Pool
	size  int   // Subscriptions.
	total int64 // The month's charges in micros.

	// Measurements that several goals report.
	sums      lazy[time.Duration]
	closed    lazy[runner.Stats]
	forgotten lazy[pgconn.CommandTag]
}

// A lazy holds a result that is computed on first use.
type lazy[T any] struct {
	done  bool
	value T
	err   error
}

func (l *lazy[T]) get(compute func() (T, error)) (T, error) {
	if !l.done {
		l.value, l.err = compute()
		l.done = true
	}
	return l.value, l.err
}

// newFixture loads the month. The database is dropped after the last goal.
func newFixture(ctx context.Context, env *bench.Env) (*fixture, error) {
	plugin, err := runner.NewPlugin(ctx, env, "billing")
	if err != nil {
		return nil, err
	}
	env.Cleanup(plugin.Close)
	pool, drop, err := runner.Database(ctx, env, "billing")
	if err != nil {
		return nil, err
	}
	env.Cleanup(drop)
	f := &fixture{Runner: plugin, pool: pool, size: env.Scaled(subscriptions)}
	start := time.Now()
	if err := f.load(ctx); err != nil {
		return nil, fmt.Errorf("cannot load the month: %w", err)
	}
	f.Env.Logf("loaded %s in %s", f.workload(), time.Since(start).Round(time.Second))
	return f, nil
}

func (f *fixture) load(ctx context.Context) error {
	if _, err := postgres.EnsureMonths(ctx, f.pool, monthStart, monthStart.AddDate(0, 1, 0)); err != nil {
		return err
	}
	settings := fmt.Sprintf("SET LOCAL bench.subscriptions = %d; SET LOCAL statement_timeout = 0;", f.size)
	for _, sql := range []string{settings + objectsSQL + repeatSQL + monthSQL, "VACUUM ANALYZE"} {
		if _, err := f.pool.Exec(ctx, sql); err != nil {
			return err
		}
	}
	start := time.Now()
	if _, err := postgres.FillSums(ctx, f.pool); err != nil {
		return err
	}
	f.Env.Logf("filled the sums of the month in %.1f s", time.Since(start).Seconds())
	for _, sql := range []string{historySQL, "VACUUM ANALYZE stored_charge_sums, pending_charge_sums, billing_accounts, billing_periods, statements, statement_lines, billing_cutoffs", "CHECKPOINT"} {
		if _, err := f.pool.Exec(ctx, sql); err != nil {
			return err
		}
	}
	return f.pool.QueryRow(ctx, "SELECT 31 * sum(amount) FROM day_charges").Scan(&f.total)
}

// namespaces returns the number of namespaces, each of which has an account.
func (f *fixture) namespaces() int { return (f.size + 9) / 10 }

func (f *fixture) workload() string {
	return fmt.Sprintf("%d Subscriptions with %d charges", f.size, f.size*chargesEach)
}

// run runs the plugin against the database, with its clock two days after the month.
func (f *fixture) run(ctx context.Context, stdout io.Writer, args ...string) (runner.Stats, error) {
	return f.runAt(ctx, afterMonth, stdout, args...)
}

func (f *fixture) runAt(ctx context.Context, now time.Time, stdout io.Writer, args ...string) (runner.Stats, error) {
	offset := time.Until(now).Round(time.Second)
	return f.Stream(ctx, stdout, append(args, "--database", "--clock-offset="+offset.String()),
		"CLUSTER_ID=bench", "POSTGRES_CONNECTION_STRING="+f.pool.Config().ConnString())
}

// baseline times a query whose rows are sent to the client as CSV. It has
// enough memory to aggregate by hashing and no JIT compilation, so that the
// plugin does not gain from tuning that its baseline lacks.
func (f *fixture) baseline(ctx context.Context, w io.Writer, query string) (took time.Duration, err error) {
	err = pgx.BeginFunc(ctx, f.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "SET LOCAL jit = off; SET LOCAL timezone = 'UTC'; SET LOCAL work_mem = '256MB'; SET LOCAL statement_timeout = 0"); err != nil {
			return err
		}
		start := time.Now()
		_, err := tx.Conn().PgConn().CopyTo(ctx, w, "COPY ("+query+") TO STDOUT (FORMAT csv)")
		took = time.Since(start)
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("cannot run the baseline: %w", err)
	}
	return took, nil
}

// bestBaseline returns the faster of two runs of a query.
func (f *fixture) bestBaseline(ctx context.Context, query string) (time.Duration, error) {
	first, err := f.baseline(ctx, io.Discard, query)
	if err != nil {
		return 0, err
	}
	second, err := f.baseline(ctx, io.Discard, query)
	if err != nil {
		return 0, err
	}
	return min(first, second), nil
}

// duration compares a run of the plugin with its baseline.
func duration(run runner.Stats, baseline time.Duration) bench.Measurement {
	return bench.Measurement{
		Value: run.Wall.Seconds(), Baseline: baseline.Seconds(), Unit: "s",
		Notes: []string{fmt.Sprintf("the plugin used %.2f s of CPU and %v", run.CPU.Seconds(), run.Memory)},
	}
}
