package chargerun_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestConcurrentRuns checks that simultaneous runs all succeed and produce the result
// of a single run.
func TestConcurrentRuns(t *testing.T) {
	db := pgtest.Database(t)
	baseline := newFaultScenario(t, db, "baseline")
	baseline.mustRun("2026-04-30T11:00:00Z")
	want := baseline.outcome()

	s := newFaultScenario(t, db, "concurrent")
	var group errgroup.Group
	for range 6 {
		group.Go(func() error { return s.run("2026-04-30T11:00:00Z") })
	}
	if err := group.Wait(); err != nil {
		t.Errorf("concurrent Run(): %v", err)
	}
	if diff := cmp.Diff(want, s.outcome()); diff != "" {
		t.Errorf("outcome of six concurrent runs: -want, +got:\n%s", diff)
	}
	s.checkInvariants(nil, "2026-04-30T11:00:00Z")
}

// TestLockTaken checks that a run is skipped while another one holds the lock.
func TestLockTaken(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("sub", "hourly", "2026-04-01T09:00:00Z")
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}
	s.settings.DatabaseInitTimeout = 15 * time.Second // Also limits connecting.

	key := postgres.LockKey{Work: "charge-collection", Scope: s.cluster}
	s.must(postgres.WithLock(t.Context(), s.db.Pool, key, time.Minute, func(context.Context) error {
		return s.run("2026-04-01T10:00:00Z")
	}))
	if rows := s.charges(); len(rows) != 0 || !strings.Contains(s.log.String(), "skipping this run") {
		t.Errorf("charges = %v, want none and a log message about the skipped run", rows)
	}
	if history := s.history("charges"); len(history) != 0 {
		t.Errorf("execution history = %v, want empty", history)
	}
}

// TestExecutionHistory checks the records of successful, failed and premature runs.
func TestExecutionHistory(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("sub", "hourly", "2026-04-01T09:00:00Z")
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}

	s.mustRun("2026-04-01T10:00:00Z")
	lost := s.createSubscription("lost", "never-existed", "2026-04-01T09:00:00Z")
	if err := s.run("2026-04-01T11:00:00Z"); err == nil {
		t.Error("Run() = nil, want an error for the unknown Offering")
	}

	ahead := s.settings
	ahead.Schedule = hour.Schedule{Scheduled: "2026-04-01T12:00:00Z"}
	err := chargerun.Run(t.Context(), ahead, chargerun.Dependencies{
		Client: s.api, Clock: clocktesting.NewFakePassiveClock(at("2026-04-01T11:50:00Z")), Log: s.logger(),
	})
	if !errors.Is(err, hour.ErrFutureHour) {
		t.Errorf("Run() for a future hour: want %v, got %v", hour.ErrFutureHour, err)
	}

	unreachable := s.settings
	unreachable.Database.DSN = "postgres://user:secret-word@127.0.0.1:1/none"
	unreachable.DatabaseInitTimeout = time.Second
	if err := s.runWith(unreachable, "2026-04-01T12:00:00Z"); err == nil || strings.Contains(err.Error(), "secret-word") {
		t.Errorf("Run() without a database = %v, want an error without the password", err)
	}

	s.clearFinalizer("lost")
	s.must(s.api.Delete(t.Context(), lost))
	for h := 13; h < 22; h++ {
		s.mustRun(fmt.Sprintf("2026-04-01T%02d:00:00Z", h))
	}
	history := s.history("charges")
	if len(history) != v1alpha1.MaxExecutionHistory {
		t.Errorf("len(history) = %d, want 10", len(history))
	}
	got := s.costJob("charges").Status
	if got.LastExecutionStatus != v1alpha1.ExecutionStatusSuccess || !got.LastSuccessfulExecutionTime.Time.Equal(at("2026-04-01T21:00:07Z")) {
		t.Errorf("CostJob status = %+v, want a success at 21:00:07", got)
	}
	if first := history[0]; !strings.HasPrefix(first, "21:00:07 Success") {
		t.Errorf("history = %v, want the latest run first", history)
	}
	if last := history[9]; !strings.HasPrefix(last, "12:00:07 Failed") {
		t.Errorf("history = %v, want the failure at 12:00:07 last", history)
	}
}

func (s *scenario) costJob(name string) *v1alpha1.CostJob {
	s.Helper()
	job := &v1alpha1.CostJob{}
	s.must(s.api.Get(s.Context(), types.NamespacedName{Namespace: s.namespace, Name: name}, job))
	return job
}

// history returns the execution records of a CostJob, newest first.
func (s *scenario) history(name string) []string {
	s.Helper()
	lines := make([]string, 0, v1alpha1.MaxExecutionHistory)
	for _, r := range s.costJob(name).Status.ExecutionHistory {
		lines = append(lines, fmt.Sprintf("%s %s %s", r.ExecutionTime.UTC().Format("15:04:05"), r.Status, r.Error))
	}
	return lines
}

// clearFinalizer forcibly removes the finalizers of a Subscription.
func (s *scenario) clearFinalizer(name string) {
	s.Helper()
	sub := s.get(name)
	sub.Finalizers = nil
	s.must(s.api.Update(s.Context(), sub))
}
