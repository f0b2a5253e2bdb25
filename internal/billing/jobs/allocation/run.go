package allocation

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/rates"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// progressEvery is the number of hours between progress logs while a run catches up on
// hours that earlier runs missed.
const progressEvery = 12

// A run copies hourly usage from OpenCost to PostgreSQL once, under the advisory lock.
// It covers the most recent hours (the lookback window) and older ones that earlier runs
// missed (catch-up). The rows of an hour are provisional, and replaced by later fetches,
// until the hour is finalized.
type run struct {
	*Job

	pool    *pgxpool.Pool
	scope   postgres.Scope
	costJob *v1alpha1.CostJob
	book    rates.Book
	pinned  time.Time // The scheduled hour, which the run treats as the current one.
	now     time.Time // The start time, used for all decisions.

	idlePrices idle.Prices
	activeBook pricing.PriceBook // The source of idlePrices.

	ledger collection.Ledger // The outcome of each hour in earlier runs.
	stats  runStats

	filterIgnored sync.Once // Logs once that OpenCost ignores the namespace filter.
}

// runStats accumulates the results of committed transactions.
type runStats struct {
	hours, rows, added, removed, finalized, late int64
	corrections                                  collection.Corrections
	failed                                       []failedHour
	open                                         []time.Time // Hours that must stay provisional.
	warnings                                     warnings
}

type failedHour struct {
	hour time.Time
	err  error
}

// do collects the due hours, oldest first, then finalizes older ones. A failed hour
// does not stop the run, but is returned as an error at the end.
func (r *run) do(ctx context.Context) error {
	plan, err := r.plan(ctx)
	if err != nil {
		return err
	}

	fetcher := r.fetch(ctx, slices.Concat(plan.CatchUp, plan.Window))
	defer fetcher.close()
	defer r.emitWarnings(ctx)

	// Commit each catch-up hour separately, so an interrupted run keeps its progress.
	for n := range plan.CatchUp {
		if err := r.collect(ctx, fetcher, 1); err != nil {
			return err
		}
		n++
		if n%progressEvery == 0 {
			r.Log.Info("Catching up", "hours", n, "of", len(plan.CatchUp), "rows", r.stats.rows, "failed", len(r.stats.failed))
		}
	}
	// The lookback window is one transaction with a savepoint per hour.
	if err := r.collect(ctx, fetcher, len(plan.Window)); err != nil {
		return err
	}

	if err := r.finalize(ctx); err != nil {
		return err
	}
	r.report()
	if r.costJob.Spec.CollectIdle {
		r.collectIdle(ctx)
	}
	return r.stats.err()
}

// plan creates missing monthly partitions, loads the ledger and selects the due hours.
func (r *run) plan(ctx context.Context) (collection.Plan, error) {
	oldest := r.Settings.Limits.Oldest(r.pinned)
	if _, err := postgres.EnsureMonths(ctx, r.pool, oldest, r.pinned); err != nil {
		return collection.Plan{}, err
	}
	input, err := postgres.ReadBoundaryInput(ctx, r.pool, r.scope, oldest, r.pinned)
	if err != nil {
		return collection.Plan{}, err
	}

	r.ledger = input.Ledger
	plan := r.Settings.Limits.Plan(r.pinned, r.ledger)
	r.Log.Info("Fetching the hours that are due", "catchUp", len(plan.CatchUp), "window", len(plan.Window))
	return plan, nil
}

// collect waits for the next count hours and then stores them in one transaction.
func (r *run) collect(ctx context.Context, from *fetcher, count int) error {
	hours := make([]*fetchedHour, 0, count)
	defer func() {
		for _, f := range hours {
			f.close()
		}
	}()
	for range count {
		f, err := from.next(ctx)
		if err != nil {
			return fmt.Errorf("cannot fetch all hours: %w", err)
		}
		hours = append(hours, f)
	}
	return r.transact(ctx, hours)
}

// transact stores hours in one transaction.
func (r *run) transact(ctx context.Context, hours []*fetchedHour) error {
	if len(hours) == 0 {
		return nil
	}

	stats := r.stats
	err := pgx.BeginFunc(ctx, r.pool, func(tx pgx.Tx) error {
		for _, f := range hours {
			if err := r.recordHour(ctx, tx, f, &stats); err != nil {
				return err
			}
		}
		return postgres.UpdateDailyRollup(ctx, tx)
	})
	if err != nil {
		return fmt.Errorf("cannot collect the hours from %q to %q: %w",
			hours[0].batch.Hour.Format(time.RFC3339), hours[len(hours)-1].batch.Hour.Format(time.RFC3339), err)
	}
	r.stats = stats
	return nil
}

// recordHour stores an hour and updates its ledger entry. A failed hour gets only the
// entry. An error means that the transaction must be aborted.
func (r *run) recordHour(ctx context.Context, tx pgx.Tx, f *fetchedHour, stats *runStats) error {
	limits := r.Settings.Limits
	h := f.batch.Hour

	var stored postgres.StoreResult
	failure := f.err
	if failure == nil {
		stored, failure = r.storeHour(ctx, tx, f)
		if failure != nil && !postgres.IsDataError(failure) {
			return failure
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx) // Do not record a cancellation as a failed hour.
	}
	failed := failure != nil

	before := r.ledger.At(h)
	result := collection.FetchResult{
		Failed: failed, StartedAt: r.now, NoUsage: f.batch.NoUsage, NoRequests: stored.NoRequests,
		MayBeEmpty: stats.rows == 0 && limits.PredatesCollection(h, r.ledger),
	}
	if !failed {
		result.Items = f.rows().Count
	}
	late := collection.LateRows(before, result, stored.Late)
	record := postgres.HourRecord{
		Hour: h, Late: late, Err: failure,
		State: limits.NextState(before, result, r.pinned, r.now),
		Doubt: collection.DoubtAfter(before, result, r.pinned, r.now),
	}
	if record.State == collection.Final && stored.Rows > 0 {
		record.Corrections = f.corrections
	}
	if failed {
		if err := postgres.RecordHour(ctx, tx, r.scope, record, r.now); err != nil {
			return err
		}
		r.Log.Error(failure, "Cannot collect hour; the next run retries it", "hour", h.Format(time.RFC3339))
		stats.hours++
		stats.failed = append(stats.failed, failedHour{h, failure})
		return nil
	}

	if f.batch.Fresh {
		record.Rows = &stored.Added
	}
	// Rules say how to interpret the rows, such as what CPU is averaged over. They must
	// not change once a row is final, because it may have been billed. Neither may the
	// hour's costs, because OpenCost applies its current prices to past hours.
	if stored.Rows > 0 && !before.HasFinal {
		record.Rules = &f.batch.Rules
		if err := r.storeCosts(ctx, tx, f); err != nil {
			return err
		}
	}
	if err := postgres.RecordHour(ctx, tx, r.scope, record, r.now); err != nil {
		return err
	}

	stats.hours++
	stats.rows += stored.Rows
	stats.added += stored.Added
	stats.removed += stored.Removed
	stats.late += late
	if late > 0 {
		r.Log.Info("OpenCost data changed for a final hour; keeping the final rows", "hour", h.Format(time.RFC3339), "rows", late)
	}
	stats.corrections.Add(f.corrections)
	stats.warnings.add(before, record)
	if record.State == collection.Open {
		stats.open = append(stats.open, h)
	}
	return nil
}

// storeHour writes an hour in a savepoint. The timeout is generous because canceling a
// statement aborts the whole transaction.
func (r *run) storeHour(ctx context.Context, tx pgx.Tx, f *fetchedHour) (stored postgres.StoreResult, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.Settings.Timeouts.OpenCostFetch+r.Settings.Timeouts.DatabaseInsert)
	defer cancel()

	err = pgx.BeginFunc(ctx, tx, func(savepoint pgx.Tx) error {
		stored, err = postgres.StoreHour(ctx, savepoint, f.batch, f.rows())
		return err
	})
	return stored, err
}

// finalize gives up hours beyond the backfill limit, finalizes rows that earlier runs
// left provisional, and refreshes the summary.
func (r *run) finalize(ctx context.Context) error {
	oldest := r.Settings.Limits.Oldest(r.pinned)
	bounds := postgres.FinalizeBounds{Pinned: r.pinned, Oldest: oldest, Excluded: r.Settings.Limits.HoursInSettleDelay(r.pinned, r.now)}
	bounds.Excluded = append(bounds.Excluded, r.stats.open...)
	for _, f := range r.stats.failed {
		bounds.Excluded = append(bounds.Excluded, f.hour)
	}

	bounded, cancel := context.WithTimeout(ctx, r.Settings.Timeouts.DatabaseInsert)
	defer cancel()
	lost, err := postgres.RecordMissedHours(bounded, r.pool, r.scope, oldest, r.now)
	if err != nil {
		return err
	}
	if len(lost) > 0 {
		e := execution.HoursGivenUp(lost)
		r.Log.Info(e.Message, "reason", e.Reason)
		r.warn(ctx, r.costJob, e.Reason, e.Message)
	}

	if err := postgres.RepriceProvisional(bounded, r.pool, r.scope.ClusterID); err != nil {
		return err
	}
	finalized, err := postgres.FinalizeRemaining(bounded, r.pool, r.scope, bounds, r.now)
	if err != nil {
		return err
	}
	r.stats.finalized = finalized

	return r.refresh(ctx)
}

// refresh updates the summary view if this run or an interrupted one changed rows.
func (r *run) refresh(ctx context.Context) error {
	if r.stats.added+r.stats.removed+r.stats.finalized == 0 {
		stale, err := postgres.SummaryIsStale(ctx, r.pool, r.scope, r.Settings.Limits.Oldest(r.pinned), r.pinned)
		if err != nil {
			return err
		}
		if !stale {
			return nil
		}
	}
	return postgres.RefreshSummary(ctx, r.pool)
}

func (r *run) report() {
	c := r.stats.corrections
	r.Log.Info("Collected allocations", "hours", r.stats.hours, "failed", len(r.stats.failed), "rows", r.stats.rows,
		"added", r.stats.added, "removed", r.stats.removed, "stragglers", r.stats.finalized, "late", r.stats.late,
		"negativeQuantities", c.Negative, "clippedIntervals", c.Clipped, "unusedGPUs", c.IdleGPUs)
}

// err returns the number of failed hours and the first cause, or nil.
func (t runStats) err() error {
	if len(t.failed) == 0 {
		return nil
	}
	return fmt.Errorf("cannot collect %d of %d hours, the first of them %q: %w",
		len(t.failed), t.hours, t.failed[0].hour.Format(time.RFC3339), t.failed[0].err)
}
