package chargerun

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/rates"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// FieldManager is the field manager and event source of the collector.
const FieldManager = "finops-charge-collector"

// Dependencies are the external collaborators of a run.
type Dependencies struct {
	// Client must not read from a cache.
	Client client.Client
	Clock  clock.PassiveClock
	Log    logr.Logger

	// OnAllCharged, if set, is called after a run in which no Subscription failed,
	// was parked or was deferred to the next run.
	OnAllCharged func()
}

// Run charges all Subscriptions, publishes their costs and removes the finalizer of deleted
// ones whose charges are final. It records success or failure on its CostJob and
// returns an error if any Subscription failed. A charge that is withheld as implausible
// (parked) is not a failure.
//
// If another run holds the lock for longer than DatabaseInitTimeout, Run returns
// nil without charging or recording anything.
func Run(ctx context.Context, s Settings, d Dependencies) error {
	r := newRun(s, d, scope{kind: scopeAll})
	for _, note := range s.Warnings {
		d.Log.Info(note)
	}

	_, err := r.execute(ctx)
	if errors.Is(err, postgres.ErrLockTaken) {
		d.Log.Info("another charge collection is running; skipping this run", "cluster", s.ClusterID)
		return nil
	}
	err = execution.WrapInterrupted(ctx, err)

	if s.hasCostJob() {
		record := execution.Record{Start: r.now, Duration: d.Clock.Since(r.now), Err: err}
		err = errors.Join(err, execution.Write(ctx, client.WithFieldOwner(d.Client, FieldManager), s.CostJob, record, s.StatusUpdateTimeout))
	}
	return err
}

// A run takes the lock and calls the steps in order.
type run struct {
	settings Settings
	deps     Dependencies
	scope    scope
	now      time.Time // The start of the run, including any --clock-offset.
}

func newRun(s Settings, d Dependencies, sc scope) run {
	return run{settings: s, deps: d, scope: sc, now: d.Clock.Now().UTC()}
}

// execute determines the hour and runs the steps under the lock. On error, the result
// describes the work done so far.
func (r run) execute(ctx context.Context) (result, error) {
	s := r.settings
	log := r.deps.Log
	pinned, source, err := hour.Pin(s.Schedule, r.now)
	if err != nil {
		return result{}, err
	}
	runHour := hour.ClampToNow(pinned, r.now)
	if text := s.Schedule.InvalidSchedule(); text != "" {
		log.Info("ignoring invalid SCHEDULED_TIMESTAMP", "value", text, "pinnedBy", source)
	}
	log.Info("collecting charges", "hour", runHour.Format(time.RFC3339), "pinnedBy", source, "cluster", s.ClusterID)

	db, err := openDatabase(ctx, s, r.now)
	if err != nil {
		return result{}, err
	}
	defer postgres.Close(ctx, db.pool)

	var res result
	key := postgres.ChargeRunLock(s.ClusterID)
	err = postgres.WithLock(ctx, db.pool, key, s.DatabaseInitTimeout, func(ctx context.Context) (err error) {
		res, err = r.runSteps(ctx, db, runHour)
		return err
	})
	return res, err
}

// runSteps loads, writes, publishes and releases. The caller holds the lock.
func (r run) runSteps(ctx context.Context, db database, runHour time.Time) (result, error) {
	s := r.settings
	kube := r.deps.Client
	log := r.deps.Log
	timeout := r.settings.KubernetesOperationTimeout
	events := execution.EventWriter{Client: kube, Clock: r.deps.Clock, Log: log, Component: FieldManager, Timeout: timeout}

	// Record the hour before listing. The controller reads it, and never dates a
	// deactivation into an hour that this run may finalize without having seen it.
	if err := postgres.RecordChargeRun(ctx, db.pool, db.clusterID, runHour, db.now); err != nil {
		return result{}, err
	}

	api := apiReader{client: kube, timeout: timeout, scope: r.scope, costJob: s.CostJob}
	l := loader{db: db, api: api, scope: r.scope, limits: s.Limits, gracePeriod: s.VanishedGracePeriod, events: events, log: log}
	l.rates = rates.Resolver{ClusterID: s.ClusterID, Namespace: s.CostJob.Namespace, ActiveFirst: s.ActiveBookFirst, Log: log}
	p, err := l.load(ctx, runHour)
	res := result{pinned: p.pinned, subs: p.subs}
	if err != nil {
		return res, err
	}
	reporter := eventReporter{events: events, log: log, costJob: p.costJob}

	w := writer{db: db, scope: r.scope, maxAmount: s.MaxAmount, reporter: reporter, log: log}
	closedOut, rows, err := w.write(ctx, p)
	if err != nil {
		return res, err
	}
	res.rows = rows

	pub := publisher{db: db, client: kube, timeout: timeout, scope: r.scope, pinned: p.pinned, reporter: reporter}
	sumsErr := pub.loadSums(ctx, p.subs)
	lastMonthErr := pub.loadLastMonth(ctx, p.subs)
	budgetsErr := pub.checkBudgets(ctx, p.subs)
	if ctx.Err() == nil { // After a shutdown or a lost lock, the next run publishes and releases.
		res.statusesWritten = pub.publish(ctx, p.subs, sumsErr == nil)

		rel := releaser{db: db, client: kube, timeout: timeout, scope: r.scope, reporter: reporter, log: log}
		res.released, err = rel.release(ctx, closedOut)
		if p.inUse.Accounts {
			err = errors.Join(err, pub.publishAccounts(ctx))
		}
		if p.inUse.SharedCosts {
			err = errors.Join(err, pub.publishSharedCosts(ctx))
		}
	}

	err = errors.Join(err, sumsErr, lastMonthErr, budgetsErr, res.report(ctx, log))
	if err != nil {
		return res, err
	}
	if r.deps.OnAllCharged != nil && !slices.ContainsFunc(p.subs, (*subscriptionState).incomplete) {
		r.deps.OnAllCharged()
	}
	return res, nil
}
