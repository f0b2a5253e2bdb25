package chargerun_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// errKilled is the injected error that interrupts a run.
var errKilled = errors.New("killed by the test")

// A killer cancels a run at its nth step and fails all later ones. A step is a
// statement, a COPY or an API write.
type killer struct {
	at    int64 // Zero only counts the steps.
	steps atomic.Int64
	kill  context.CancelCauseFunc
}

func (k *killer) step() bool {
	if k.steps.Add(1) >= k.at && k.at > 0 {
		k.kill(errKilled)
		return true
	}
	return false
}

// TraceQueryStart fails a statement before it is sent.
func (k *killer) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	if !k.step() {
		return ctx
	}
	canceled, cancel := context.WithCancelCause(ctx)
	cancel(errKilled)
	return canceled
}

func (*killer) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// TraceCopyFromStart fails a COPY before it is sent.
func (k *killer) TraceCopyFromStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceCopyFromStartData) context.Context {
	return k.TraceQueryStart(ctx, nil, pgx.TraceQueryStartData{})
}

func (*killer) TraceCopyFromEnd(context.Context, *pgx.Conn, pgx.TraceCopyFromEndData) {}

// runWithKiller runs the collector until k cancels it.
func (s *scenario) runWithKiller(k *killer, hourText string) error {
	s.Helper()
	ctx, cancel := context.WithCancelCause(s.Context())
	defer cancel(nil)
	k.kill = cancel

	settings := s.settings
	settings.Schedule = hour.Schedule{Scheduled: hourText}
	settings.Database.Tracer = k
	s.requests.onWrite = func(*http.Request) error {
		if k.step() {
			return errKilled
		}
		return nil
	}
	defer func() { s.requests.onWrite = nil }()
	api, err := client.New(s.requests.config, client.Options{Scheme: apitest.Scheme()})
	s.must(err)
	return chargerun.Run(ctx, settings, chargerun.Dependencies{
		Client: api, Clock: clocktesting.NewFakePassiveClock(at(hourText)), Log: s.logger(),
	})
}

// outcome returns the charges, latest final hours and costs of a fault scenario. It
// omits generated ids, so that scenarios can be compared.
func (s *scenario) outcome() []string {
	s.Helper()
	var costs []string
	for _, name := range []string{"metered", "plain", "deleted", "never-activated"} {
		if s.gone(name) {
			costs = append(costs, name+" is gone")
			continue
		}
		costs = append(costs, fmt.Sprintf("%s %v", name, s.get(name).Status.Costs))
	}
	rows := s.charges()
	slices.Sort(rows) // The uid order differs between scenarios.
	marks := s.queryStrings(`SELECT concat_ws(' ', v.name, w.finalized_through, v.deleted_at IS NOT NULL)
		  FROM (SELECT DISTINCT ON (uid) * FROM subscriptions WHERE cluster_id = $1 ORDER BY uid, id DESC) AS v
		  LEFT JOIN subscription_watermarks AS w ON w.subscription_uid = v.uid
		 ORDER BY v.name`, s.cluster)
	return slices.Concat(rows, marks, costs)
}

// newFaultScenario has four Subscriptions: one with usage, one with only a fee, a
// deleted one whose last fee is due in the future (closeOut), and a deleted one that was
// never activated.
func newFaultScenario(t *testing.T, db pgtest.DB, cluster string) *scenario {
	t.Helper()
	s := newScenarioOn(t, db, cluster)
	s.createActivePriceBook()
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("both", withMeters(fee(v1alpha1.TickAlignmentHourBoundary, "1", 40000000), v1alpha1.MeterCPUHour))
	s.createOffering("monthly", fee(v1alpha1.TickAlignmentMonthBoundary, "1", 500000000))
	s.createSubscription("metered", "both", "2026-04-29T20:20:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.createSubscription("plain", "both", "2026-04-28T09:20:00Z")
	s.createSubscription("deleted", "monthly", "2026-04-30T09:20:00Z")
	s.createSubscription("never-activated", "both", "")
	s.deleteAndDeactivate("deleted", "2026-04-30T10:30:00Z")
	s.deleteAndDeactivate("never-activated", "2026-04-30T10:30:00Z")
	for h := range 14 {
		s.storeAllocation(at("2026-04-29T20:00:00Z").Add(time.Duration(h)*hour.Length).Format(time.RFC3339), "api-1", "1.5", priceBook, h < 13)
	}
	return s
}

// TestKilledAtEveryStep interrupts a run at each step in turn. The next run must reach
// the baseline outcome.
func TestKilledAtEveryStep(t *testing.T) {
	db := pgtest.Database(t)
	baseline := newFaultScenario(t, db, "baseline")
	counter := &killer{}
	if err := baseline.runWithKiller(counter, faultHour); err != nil {
		t.Fatal(err)
	}
	want := baseline.outcome()
	if !slices.Contains(want, "deleted is gone") || !slices.ContainsFunc(want, func(l string) bool { return strings.Contains(l, "closeOut") }) {
		t.Fatalf("baseline outcome = %v, want a release and a closing charge", want)
	}

	steps := counter.steps.Load()
	if steps < 30 {
		t.Errorf("traced %d steps, want at least 30", steps)
	}
	for n := int64(1); n <= steps; n++ {
		t.Run(fmt.Sprintf("Step%d", n), func(t *testing.T) {
			s := newFaultScenario(t, db, fmt.Sprintf("killed-at-%d", n))
			if err := s.runWithKiller(&killer{at: n}, faultHour); err == nil {
				if diff := cmp.Diff(want, s.outcome()); diff != "" {
					t.Errorf("outcome of a run that was killed at step %d of %d but reported success: -want, +got:\n%s", n, steps, diff)
				}
			}
			if released := s.gone("deleted"); released && !slices.ContainsFunc(s.charges(), func(l string) bool { return strings.Contains(l, "closeOut") }) {
				t.Error("Subscription was released before its closing charge was stored")
			}
			before := invariants.Snapshot(t, s.invariantTarget())
			s.mustRun(faultHour)
			if diff := cmp.Diff(want, s.outcome()); diff != "" {
				t.Errorf("outcome of the retry after step %d of %d: -want, +got:\n%s", n, steps, diff)
			}
			s.checkInvariants(before, faultHour)
		})
	}
}
