// Package metering implements --mode=meterjob, which stores the hourly usage of the
// CustomMeters that Prometheus measures.
//
// A run covers its scheduled (pinned) hour and the earlier ones that are not settled. Each
// meter and hour is one transaction, so runs are safe to interrupt, and a run that finds
// nothing new writes nothing. A doubt holds only its namespace: the hour is settled, and later
// runs review the held namespaces.
package metering

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/rates"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

const (
	// lockWork names the advisory lock that serializes the runs of a cluster.
	lockWork = "meter-collection"

	// workers is the number of meters that are measured at once.
	workers = 4
)

// A Job holds the settings and dependencies of a run.
type Job struct {
	Settings    Settings
	Clock       clock.PassiveClock
	ClockOffset time.Duration // How far Clock is ahead of the API server's.
	Log         logr.Logger
	Source      measure.Source

	// Kube must be an uncached client.
	Kube client.Client
}

// Run collects once and adds an execution record to the CostJob. A meter that fails does
// not stop the others, but is returned as an error at the end. If another run holds the
// lock for too long, Run returns nil without a record.
func (j *Job) Run(ctx context.Context) error {
	s := &j.Settings
	return (&execution.Collector{
		Subject: "custom meters", Lock: postgres.LockKey{Work: lockWork, Scope: s.Database.Owner.ClusterID},
		CostJob: s.CostJob, Schedule: s.Schedule, Warnings: s.Warnings,
		DatabaseInit: s.Timeouts.DatabaseInit, Kubernetes: s.Timeouts.Kubernetes, StatusUpdate: s.Timeouts.StatusUpdate,
		Clock: j.Clock, Log: j.Log, Kube: j.Kube,
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) { return postgres.Open(ctx, s.Database) },
	}).Run(ctx, func(ctx context.Context, in execution.Inputs) error {
		return (&run{Job: j, Inputs: in, clusterID: s.Database.Owner.ClusterID}).do(ctx)
	})
}

// A run is one collection under the advisory lock.
type run struct {
	*Job
	execution.Inputs

	clusterID string
	book      rates.Book
	versions  charge.PriceBooks // The rates of book's versions. Nil without a Counter.
}

func (r *run) do(ctx context.Context) error {
	meters, err := r.meters(ctx)
	if err != nil {
		return err
	}
	if len(meters) == 0 {
		return nil
	}
	if err := r.resolvePriceBook(ctx); err != nil {
		return err
	}
	if slices.ContainsFunc(meters, func(m *meterRun) bool { return m.meter.Kind == meter.Counter }) {
		if r.versions, err = postgres.RecordedPriceBooks(ctx, r.Pool, r.clusterID); err != nil {
			return err
		}
	}
	if _, err := postgres.EnsureMonths(ctx, r.Pool, r.Settings.Limits.Oldest(r.Pinned), r.Pinned); err != nil {
		return err
	}
	expired, err := postgres.ExpireHolds(ctx, r.Pool, r.clusterID, r.Settings.Limits.Oldest(r.Pinned))
	if err != nil {
		return err
	}
	for _, m := range meters {
		m.outcome.expired = slices.DeleteFunc(slices.Clone(expired), func(d postgres.MeterDoubt) bool { return d.Meter != m.ledger.Meter })
		if err := m.plan(ctx); err != nil {
			return err
		}
	}

	err = collectInTurns(ctx, meters)
	var failures []error
	for _, m := range meters {
		failures = append(failures, m.report(ctx))
	}
	return errors.Join(err, errors.Join(failures...))
}

func (r *run) resolvePriceBook(ctx context.Context) error {
	books, err := rates.List(ctx, r.Kube, r.Settings.Timeouts.Kubernetes)
	if err != nil {
		return err
	}
	resolver := rates.Resolver{ClusterID: r.clusterID, Namespace: r.CostJob.Namespace, ActiveFirst: r.Settings.ActiveBookFirst, Log: r.Log}
	if r.book, err = resolver.Resolve(ctx, r.Pool, books, r.Started); err != nil {
		return err
	}
	if r.book.NotActive != "" {
		r.emit(ctx, execution.Warning(ReasonPriceBookNotActive, "custom meters are priced with "+r.book.NotActive))
	}
	return nil
}

// collectInTurns gives each meter one hour at a time, so that a backlog or a slow query
// does not hold up the others. Meters that were failing go last.
func collectInTurns(ctx context.Context, meters []*meterRun) error {
	queue := make(chan *meterRun, len(meters))
	for _, m := range slices.SortedStableFunc(slices.Values(meters), func(a, b *meterRun) int { return cmp.Compare(a.failedBefore, b.failedBefore) }) {
		queue <- m
	}
	var finished atomic.Int64
	group, ctx := errgroup.WithContext(ctx)
	for range workers {
		group.Go(func() error {
			for {
				var m *meterRun
				select {
				case <-ctx.Done():
					return context.Cause(ctx)
				case m = <-queue:
				}
				if m == nil {
					return nil
				}
				more, err := m.collectNext(ctx)
				switch {
				case err != nil:
					return fmt.Errorf("cannot collect meter %q: %w", m.ledger.Meter, err)
				case more:
					queue <- m
				case finished.Add(1) == int64(len(meters)):
					close(queue)
				}
			}
		})
	}
	return group.Wait()
}
