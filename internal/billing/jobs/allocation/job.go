// Package allocation implements --mode=cronjob, which fetches hourly allocations from
// OpenCost and stores them in PostgreSQL.
//
// A run covers its scheduled (pinned) hour and earlier hours that are not final.
// Package collection selects the hours and their next state; this package does the
// I/O. Runs are idempotent and safe to interrupt.
package allocation

import (
	"context"
	"iter"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/rates"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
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
	s := &j.Settings
	return (&execution.Collector{
		Subject: "allocations", Lock: postgres.LockKey{Work: lockWork, Scope: s.ClusterID},
		CostJob: s.CostJob, Schedule: s.Schedule, Warnings: s.Warnings,
		DatabaseInit: s.Timeouts.DatabaseInit, Kubernetes: s.Timeouts.Kubernetes, StatusUpdate: s.Timeouts.StatusUpdate,
		Clock: j.Clock, Log: j.Log, Kube: j.Kube, Connect: j.Connect,
	}).Run(ctx, j.collect)
}

func (j *Job) collect(ctx context.Context, in execution.Inputs) error {
	if s := in.CostJob.Spec.Sharding; s != nil {
		j.Log.Info("Sharding OpenCost queries by namespace", "namespacesPerShard", s.NamespacesPerShard, "concurrency", s.Concurrency)
	}
	books, err := rates.List(ctx, j.Kube, j.Settings.Timeouts.Kubernetes)
	if err != nil {
		return err
	}
	book, err := j.resolvePriceBook(ctx, in.Pool, in.CostJob, books, in.Started)
	if err != nil {
		return err
	}

	r := &run{
		Job:     j,
		pool:    in.Pool,
		scope:   postgres.Scope{ClusterID: j.Settings.ClusterID, Aggregation: j.Settings.Aggregation},
		costJob: in.CostJob,
		book:    book,
		pinned:  in.Pinned,
		now:     in.Started,
	}
	r.idlePrices, r.activeBook = idlePrices(books, book.At(in.Started))
	return r.do(ctx)
}
