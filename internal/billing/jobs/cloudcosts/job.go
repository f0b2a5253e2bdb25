// Package cloudcosts implements --mode=cloudjob, which imports a cloud's bill from a bucket.
//
// Each month is stored in a transaction of its own, so one that fails does not hold up the others.
// An export that is incomplete or outdated does not fail a run: it has a condition, and an
// immediate retry does not help.
package cloudcosts

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5/pgxpool"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/s3"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Job holds the settings and dependencies of a run.
type Job struct {
	Settings    Settings
	Clock       clock.PassiveClock
	ClockOffset time.Duration // Of Clock from the bucket's.
	Log         logr.Logger
	Connect     func(ctx context.Context) (*pgxpool.Pool, error)

	// Kube must be an uncached client.
	Kube client.Client
}

// Run imports the months that have changed, and adds an execution record to the CostJob. If
// another run of it holds the lock for too long, Run returns nil without a record.
func (j *Job) Run(ctx context.Context) error {
	s := &j.Settings
	cluster := s.Database.Owner.ClusterID
	return (&execution.Collector{
		Subject: "cloud costs", Lock: postgres.LockKey{Work: "cloud-costs " + s.CostJob.String(), Scope: cluster}, CostJob: s.CostJob, Warnings: s.Warnings,
		DatabaseInit: s.DatabaseInit, Kubernetes: s.Kubernetes, StatusUpdate: s.StatusUpdate,
		Clock: j.Clock, Log: j.Log, Kube: j.Kube, Connect: j.Connect,
	}).Run(ctx, func(ctx context.Context, in execution.Inputs) error {
		if !Collects(in.CostJob) {
			return fmt.Errorf("CostJob %q is being deleted or is not of type %s", s.CostJob, v1alpha1.CostJobTypeCloudCostCollection)
		}
		r := &run{Job: j, Inputs: in, db: cloudimport.Store{Pool: in.Pool, ClusterID: cluster}}
		if err := r.importAll(ctx); err != nil {
			r.failures = append(r.failures, err)
		}
		return errors.Join(append(r.failures, r.report(ctx))...)
	})
}

// A run is one execution under the advisory lock.
type run struct {
	*Job
	execution.Inputs

	db       cloudimport.Store
	config   cloudimport.Config
	folder   *folder
	progress cloudimport.Progress

	found               bool // The bucket has an export.
	failures            []error
	incomplete, refused []string
}

func (r *run) importAll(ctx context.Context) (err error) {
	if r.config, err = Config(r.CostJob); err != nil {
		return err
	}
	if _, err := r.db.Configure(ctx, r.config, r.Started); err != nil { // The rates need no bucket.
		return err
	}
	source, err := r.db.Source(ctx, r.config.Name)
	if err != nil {
		return err
	}
	if r.folder, err = r.openFolder(ctx); err != nil {
		return err
	}
	r.progress = source.Progress
	if r.progress.Months == nil {
		r.progress.Months = map[bill.Month]cloudimport.MonthProgress{}
	}
	scan := &cloudimport.Scan{Open: r.folder.open, Options: focusfile.Options{Settings: r.config.Settings, ByMonth: source.Closed}, Progress: &r.progress}
	for found := range scan.Exports(ctx, r.folder.files) {
		r.found = true
		var checked []bill.Month
		if r.handle(ctx, found) {
			checked = append(checked, found.Month)
		}
		if err := r.db.SaveProgress(ctx, r.config.Name, r.progress, checked, r.Started); err != nil {
			return err
		}
	}
	return nil
}

// handle stores a month, and reports whether the database has the bucket's newest version.
func (r *run) handle(ctx context.Context, found cloudimport.Found) bool {
	err := found.Err
	refusal := r.progress.Months[found.Month].Refusal
	if found.Export != nil {
		var storeErr error
		if refusal, storeErr = r.store(ctx, found.Export); storeErr != nil {
			err = storeErr
		}
	}
	_, incomplete := errors.AsType[*cloudimport.IncompleteError](err)
	switch {
	case incomplete || errors.Is(err, s3.ErrChanged):
		r.incomplete = append(r.incomplete, err.Error())
		return false
	case err != nil:
		r.failures = append(r.failures, err)
		return false
	case refusal != "":
		r.refused = append(r.refused, found.Month.String()+": "+refusal)
	}
	r.progress.Months[found.Month] = cloudimport.MonthProgress{Revision: found.Revision, Refusal: refusal}
	return refusal == ""
}

// store returns why the export was refused, or "".
func (r *run) store(ctx context.Context, e *cloudimport.Export) (refusal string, _ error) {
	if err := r.folder.checkUnchanged(ctx, e.Files); err != nil {
		return "", err
	}
	outcomes, err := r.db.Import(ctx, cloudimport.Import{Config: r.config, Exports: []*cloudimport.Export{e}, Now: r.Started})
	if refused, ok := errors.AsType[*bill.RefusalError](err); ok {
		return refused.Blockers[0].Message, nil
	}
	if partial, ok := errors.AsType[*cloudimport.PartialError](err); ok {
		return r.refusal(e.Month, partial.Cause), nil
	}
	if err != nil {
		return "", fmt.Errorf("cannot store %s: %w", e.Month, err)
	}
	outcome := outcomes[0]
	r.Log.Info("Read an export", "month", e.Month, "result", outcome.Result, "files", len(e.Files))
	for _, warning := range append(e.Warnings(), outcome.Warnings...) {
		r.Log.Info(warning)
	}
	if outcome.Result == cloudimport.Ignored {
		return r.refusal(e.Month, outcome.Cause), nil
	}
	return "", nil
}

func (r *run) refusal(month bill.Month, cause string) string {
	return fmt.Sprintf("%s. If the bucket is right, run kubectl finops cloud-costs remove --database --source %s --period %s.", cause, r.config.Name, month)
}
