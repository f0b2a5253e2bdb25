// Package monthclose implements --mode=closejob, which closes the months that are due and
// delivers their statements. Before that, it mails their drafts for review.
//
// Each step finds its work in the database or the status, so a run can be interrupted at any point.
// A delivery is recorded after it is made: a crash in between repeats it. Blockers and failed
// deliveries do not fail a run, because they have their own conditions and an immediate retry does
// not help.
package monthclose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/deliveries"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// lockWork names the advisory lock that serializes the runs of a cluster.
const lockWork = "month-close"

// A Job holds the settings and dependencies of a run.
type Job struct {
	Settings Settings
	Clock    clock.PassiveClock
	Log      logr.Logger
	Connect  func(ctx context.Context) (*pgxpool.Pool, error)

	// Kube must be an uncached client.
	Kube client.Client
}

// Run closes and delivers once, and adds an execution record to the CostJob. If another run
// holds the lock for too long, Run returns nil without a record.
func (j *Job) Run(ctx context.Context) error {
	s := &j.Settings
	cluster := s.Database.Owner.ClusterID
	return (&execution.Collector{
		Subject: "statements", Lock: postgres.LockKey{Work: lockWork, Scope: cluster}, CostJob: s.CostJob, Warnings: s.Warnings,
		DatabaseInit: s.DatabaseInit, Kubernetes: s.Kubernetes, StatusUpdate: s.StatusUpdate,
		Clock: j.Clock, Log: j.Log, Kube: j.Kube, Connect: j.Connect,
	}).Run(ctx, func(ctx context.Context, in execution.Inputs) error {
		return (&run{
			Job: j, Inputs: in, spec: in.CostJob.Spec.MonthClose,
			billing: &store.Store{Pool: in.Pool, ClusterID: cluster, Aggregation: s.Aggregation},
			queue:   deliveries.Store{DB: in.Pool, ClusterID: cluster},
		}).do(ctx)
	})
}

// A run is one execution under the advisory lock.
type run struct {
	*Job
	execution.Inputs

	spec    *v1alpha1.MonthClose
	billing *store.Store
	queue   deliveries.Store
}

func (r *run) do(ctx context.Context) error {
	if err := r.checkCostJob(ctx); err != nil {
		return err
	}
	p, err := r.start(ctx)
	if err != nil {
		return err
	}
	// Neither a failed close nor an unavailable API server holds up the deliveries.
	p.err = r.closeDue(ctx, p)
	return errors.Join(p.err, r.reportClose(ctx, p), r.deliver(ctx), r.mailDrafts(ctx, p))
}

// checkCostJob returns an error unless this CostJob may close months.
func (r *run) checkCostJob(ctx context.Context) error {
	if r.CostJob.Spec.Type != v1alpha1.CostJobTypeMonthClose || r.CostJob.DeletionTimestamp != nil {
		return fmt.Errorf("CostJob %q is being deleted or is not of type %s", r.Settings.CostJob, v1alpha1.CostJobTypeMonthClose)
	}
	if err := Validate(r.spec); err != nil {
		return err
	}
	listCtx, cancel := context.WithTimeout(ctx, r.Settings.Kubernetes)
	defer cancel()
	var all v1alpha1.CostJobList
	if err := r.Kube.List(listCtx, &all); err != nil {
		return fmt.Errorf("cannot list the CostJobs: %w", err)
	}
	if active := Active(all.Items); active != nil && active.UID != r.CostJob.UID {
		err := fmt.Errorf("the older CostJob %q closes this cluster's months; delete one of the two", client.ObjectKeyFromObject(active))
		return errors.Join(err, r.reportDuplicate(ctx, err))
	}
	return nil
}

// Active returns the CostJob that closes the cluster's months, or nil. It is the oldest of type
// MonthClose, so that adding another cannot change the issuer or redirect statements.
func Active(jobs []v1alpha1.CostJob) *v1alpha1.CostJob {
	jobs = slices.DeleteFunc(slices.Clone(jobs), func(j v1alpha1.CostJob) bool {
		return j.Spec.Type != v1alpha1.CostJobTypeMonthClose || j.Spec.MonthClose == nil || j.DeletionTimestamp != nil
	})
	if len(jobs) == 0 {
		return nil
	}
	return new(slices.MinFunc(jobs, func(a, b v1alpha1.CostJob) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	}))
}
