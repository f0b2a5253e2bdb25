// Package billing benchmarks reports, the close and the hourly run on a month of
// charges. Each benchmark also checks its result against SQL.
package billing

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/provider-finops/provider-finops/test/bench"
)

// A measure takes one goal's measurement.
type measure func(context.Context, *fixture) (bench.Measurement, error)

// Goals returns benchmarks that share one database. They must run in this order, because
// the later ones change it.
func Goals() []bench.Goal {
	shared := bench.Shared(newFixture)
	goal := func(id, title, ratio string, target float64, m measure) bench.Goal {
		run := func(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
			f, err := shared(ctx, env)
			if err != nil {
				return bench.Measurement{}, err
			}
			return m(ctx, f)
		}
		return bench.Goal{ID: id, Title: title, Ratio: ratio, Target: target, AtMost: true, Run: run}
	}
	const ofSums = "duration / duration of a bare sum of one month's rows by Subscription version, source and currency"
	return []bench.Goal{
		goal("B1", "a month's bill as a tree", ofSums, 0.1, billDuration(monthAsTree)),
		goal("B1k", "a month by account and meter", ofSums, 0.1, billDuration(monthByAccount)),
		goal("B1d", "a month by namespace and day", ofSums, 0.1, billDuration(monthByDay)),
		goal("B7", "twelve months by account", ofSums, 0.2, billDuration(yearByAccount)),
		goal("B8", "the overview page in Chromium", ofSums, 0.25, pageDuration),
		goal("B9", "a month by namespace, against PromQL", "duration / duration of one PromQL query for the same costs", 0.05, promQLDuration),
		goal("B2", "one namespace's bill through the API", "duration / (2 × duration of a bare sum of its Subscriptions' month + 50 ms)", 1, withoutHistory(apiDuration)),
		goal("B3", "closing a month", ofSums, 0.5, withoutHistory(closeDuration)),
		goal("P14", "CSV export of a month", "duration / duration of COPY TO STDOUT of a query for the same rows and columns", 2, withoutHistory(exportDuration)),
		goal("P19", "hourly run on a month's last day", "duration / duration of a run on the first day of the next month", 1.05, withoutHistory(hourlyDuration)),
	}
}

// withoutHistory first removes the accounts and the earlier months.
func withoutHistory(m measure) measure {
	return func(ctx context.Context, f *fixture) (bench.Measurement, error) {
		if _, err := f.forgotten.get(func() (pgconn.CommandTag, error) { return f.pool.Exec(ctx, reopenSQL+forgetSQL) }); err != nil {
			return bench.Measurement{}, fmt.Errorf("cannot remove the earlier months: %w", err)
		}
		return m(ctx, f)
	}
}
