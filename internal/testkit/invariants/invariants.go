// Package invariants checks the API server and the database after a test. The
// rules are restated here without the provider's indexes, caches and planning:
//
//   - UniqueCharges: one non-negative row per Subscription, hour and source.
//   - ImmutableCharges: final rows never change.
//   - ConsistentAmounts: rows, status.costs and recomputed charges agree to the micro.
//   - BilledPeriod: every hour of the active period is charged, and no other.
//   - StableTimestamps: activation and deactivation are set once, in that order.
//   - Coverage: the parent and requirements of an active Subscription are active.
//   - FinalBeforeRelease: all charges of a removed Subscription are final.
//   - IdempotentReplay: repeating a run writes nothing.
//   - Convergence: the controllers eventually stop writing.
//   - ExecutionHistory: each run is recorded once, in a bounded history.
//   - NoLeakedSessions: no transaction, connection or lock is left open.
package invariants

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Config selects what to check. Checks that need a nil field are skipped.
type Config struct {
	// API must be an uncached client.
	API client.Client

	// DB is the test's own pool, which the jobs under test must not share.
	DB      *pgxpool.Pool
	Cluster string

	// Aggregation is how the stored usage is grouped, such as
	// "namespace,pod,container".
	Aggregation string

	// Before holds rows that must not have changed. See [Snapshot].
	Before FinalRows

	// Replay repeats the last run, for IdempotentReplay.
	Replay func() error

	// QuietPolls is the number of consecutive polls without a change that Convergence
	// requires. Zero skips the check.
	QuietPolls int

	// Records is the expected number of runs per CostJob, for ExecutionHistory.
	Records map[types.NamespacedName]int

	// Sessions is the number of database sessions that the provider may still hold.
	Sessions int

	// Timeout limits each check that polls. The default is three minutes.
	Timeout time.Duration
}

// Check fails the test if any invariant is violated.
func Check(t testing.TB, cfg Config) {
	t.Helper()
	found, err := cfg.Violations(t)
	if err != nil {
		t.Errorf("cannot check the invariants: %v", err)
	}
	if len(found) > 0 {
		t.Errorf("invariants violated:\n%s", strings.Join(found, "\n"))
	}
}

// Violations returns one message per violation, prefixed with the invariant's name
// and a colon.
func (cfg Config) Violations(t testing.TB) ([]string, error) {
	t.Helper()
	checks := []func(context.Context) ([]string, error){}
	if cfg.DB != nil {
		checks = append(checks, cfg.rows, cfg.finalRowsUnchanged, cfg.recomputed)
	}
	if cfg.API != nil {
		checks = append(checks, cfg.activePeriods, cfg.families, cfg.records)
	}
	if cfg.API != nil && cfg.DB != nil {
		checks = append(checks, cfg.buckets, cfg.released)
	}
	if cfg.API != nil && cfg.QuietPolls > 0 {
		checks = append(checks, cfg.converged)
	}
	if cfg.DB != nil {
		checks = append(checks, cfg.sessions)
	}

	var all []string
	for _, check := range checks {
		found, err := check(t.Context())
		all = append(all, found...)
		if err != nil {
			return all, err
		}
	}
	if cfg.DB != nil && cfg.Replay != nil {
		all = append(all, cfg.replay(t)...)
	}
	return all, nil
}

// queryStrings runs a query that returns one text column.
func (cfg Config) queryStrings(ctx context.Context, sql string, args ...any) ([]string, error) {
	rows, err := cfg.DB.Query(ctx, sql, args...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}
