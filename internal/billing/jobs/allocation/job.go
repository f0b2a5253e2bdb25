// Package allocation implements --mode=cronjob, which fetches hourly allocations from
// OpenCost and stores them in PostgreSQL.
//
// A run covers its scheduled (pinned) hour and earlier hours that are not final.
// Package collection selects the hours and their next state; this package does the
// I/O. Runs are idempotent and safe to interrupt.
package allocation

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/rates"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// lockWork names the advisory lock that serializes the runs of a cluster.
const lockWork = "allocation-collection"

// A Source streams allocations. It is implemented by opencost.Client.
type Source interface {
	Allocations(ctx context.Context, q opencost.Query) iter.Seq2[opencost.Allocation, error]
}

// A Job holds the settings and dependencies of a run.
type Job struct {
	Settings Settings
	Clock    clock.PassiveClock
	Log      logr.Logger
	Source   Source

	// Kube must be an uncached client.
	Kube client.Client

	// Connect opens the database and upgrades its schema. The run closes it.
	Connect func(ctx context.Context) (*pgxpool.Pool, error)
}

// Run collects once and adds an execution record to the CostJob. Hours committed
// before an error are kept. If another run holds the lock for too long, Run returns
// nil without a record.
func (j *Job) Run(ctx context.Context) error {
	started := j.Clock.Now()

	err := j.collect(ctx, started)
	if errors.Is(err, postgres.ErrLockTaken) {
		j.Log.Info("Skipping this run because another one holds the collection lock", "cluster", j.Settings.ClusterID)
		return nil
	}
	err = execution.WrapInterrupted(ctx, err)

	record := execution.Record{Start: started, Duration: j.Clock.Since(started), Err: err}
	return errors.Join(err, execution.Write(ctx, j.Kube, j.Settings.CostJob, record, j.Settings.Timeouts.StatusUpdate))
}

// collect determines the pinned hour and runs the collection under the advisory lock.
func (j *Job) collect(ctx context.Context, started time.Time) error {
	for _, note := range j.Settings.Warnings {
		j.Log.Info(note)
	}

	pinned, source, err := hour.Pin(j.Settings.Schedule, started)
	if err != nil {
		return err
	}
	if text := j.Settings.Schedule.InvalidSchedule(); text != "" {
		j.Log.Info("Ignoring invalid SCHEDULED_TIMESTAMP", "value", text, "pinnedBy", source)
	}
	j.Log.Info("Collecting allocations", "hour", pinned.Format(time.RFC3339), "pinnedBy", source, "cluster", j.Settings.ClusterID)

	pool, err := j.connect(ctx)
	if err != nil {
		return err
	}
	defer postgres.Close(ctx, pool)

	key := postgres.LockKey{Work: lockWork, Scope: j.Settings.ClusterID}
	return postgres.WithLock(ctx, pool, key, j.Settings.Timeouts.DatabaseInit, func(ctx context.Context) error {
		costJob, err := j.costJob(ctx)
		if err != nil {
			return err
		}
		if s := costJob.Spec.Sharding; s != nil {
			j.Log.Info("Sharding OpenCost queries by namespace", "namespacesPerShard", s.NamespacesPerShard, "concurrency", s.Concurrency)
		}
		books, err := rates.List(ctx, j.Kube, j.Settings.Timeouts.Kubernetes)
		if err != nil {
			return err
		}
		book, err := j.resolvePriceBook(ctx, pool, costJob, books, started)
		if err != nil {
			return err
		}

		r := &run{
			Job:     j,
			pool:    pool,
			scope:   postgres.Scope{ClusterID: j.Settings.ClusterID, Aggregation: j.Settings.Aggregation},
			costJob: costJob,
			book:    book,
			pinned:  pinned,
			now:     started,
		}
		r.idlePrices, r.activeBook = idlePrices(books, book.At(started))
		return r.do(ctx)
	})
}

func (j *Job) connect(ctx context.Context) (*pgxpool.Pool, error) {
	ctx, cancel := context.WithTimeout(ctx, j.Settings.Timeouts.DatabaseInit)
	defer cancel()
	return j.Connect(ctx)
}

func (j *Job) costJob(ctx context.Context) (*v1alpha1.CostJob, error) {
	ctx, cancel := context.WithTimeout(ctx, j.Settings.Timeouts.Kubernetes)
	defer cancel()

	costJob := &v1alpha1.CostJob{}
	if err := j.Kube.Get(ctx, j.Settings.CostJob, costJob); err != nil {
		return nil, fmt.Errorf("cannot read CostJob %q: %w", j.Settings.CostJob, err)
	}
	return costJob, nil
}
