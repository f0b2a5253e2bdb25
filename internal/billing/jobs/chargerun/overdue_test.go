package chargerun_test

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/allocation"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// An outageFixture runs the allocation and charge collectors for a pod that uses one
// core, at 1000 micros an hour, and acts as their OpenCost. Hours are counted from the
// Subscription's activation. An uncollected hour is overdue after 6 hours (the backfill
// limit), and is then given up instead of fetched.
type outageFixture struct {
	*scenario

	now, failing, unmonitored time.Time
}

func outageHour(n int) time.Time {
	return at("2026-04-01T10:00:00Z").Add(time.Duration(n) * time.Hour)
}

func newOutageFixture(t *testing.T) *outageFixture {
	s := newScenario(t)
	s.must(s.api.Create(t.Context(), &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "tariff"},
		Spec:       v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Rates: &v1alpha1.PriceRates{CPUHour: "0.001"}},
	}))
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	s.createOffering("usage", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour))
	s.createSubscription("sub", "usage", outageHour(0).Format(time.RFC3339), v1alpha1.UsageSource{Namespace: "app"})
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}
	s.settings.Limits.BackfillHours = 6
	return &outageFixture{scenario: s}
}

// Allocations returns nothing for an hour that has only just begun.
func (f *outageFixture) Allocations(_ context.Context, q opencost.Query) iter.Seq2[opencost.Allocation, error] {
	return func(yield func(opencost.Allocation, error) bool) {
		a := opencost.Allocation{Name: "app/api/main", Namespace: "app", Pod: "api", Start: q.Start, End: q.End}
		switch {
		case q.Start.Equal(f.failing):
			yield(a, errors.New("unavailable"))
		case q.Start.Equal(f.unmonitored):
			yield(a, nil)
		case q.Start.Before(f.now):
			a.CPUCores = decimal.FromInt(1)
			yield(a, nil)
		}
	}
}

func (f *outageFixture) collectAt(n int) error {
	f.now = outageHour(n)
	env := map[string]string{
		"POSTGRES_CONNECTION_STRING": f.db.DSN, "OPENCOST_CONNECTION_STRING": "unused", "CLUSTER_ID": f.cluster,
		"COSTJOB_NAMESPACE": f.namespace, "COSTJOB_NAME": "allocations", "MAX_BACKFILL_HOURS": strconv.Itoa(f.settings.Limits.BackfillHours),
	}
	settings, err := allocation.FromEnvironment(func(name string) string { return env[name] })
	f.must(err)
	job := &allocation.Job{
		Settings: settings, Clock: clocktesting.NewFakePassiveClock(f.now), Log: f.logger(), Source: f, Kube: f.api,
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) { return postgres.Open(ctx, f.settings.Database) },
	}
	return job.Run(f.Context())
}

// chargeAt runs the charge collector at hour n, then checks the finalized total, the
// number of hours flagged as possibly incomplete and the events about hours.
func (f *outageFixture) chargeAt(n, wantMicros, wantIncompleteHours int, events ...string) {
	f.Helper()
	f.mustRun(outageHour(n).Format(time.RFC3339))
	got := slices.Concat(
		f.queryStrings("SELECT coalesce(sum(amount_micros), 0)::text FROM subscription_charges WHERE finalized"),
		f.queryStrings("SELECT count(doubt)::text FROM allocation_hours"),
		slices.DeleteFunc(f.events(), func(e string) bool { return !strings.Contains(e, " Hour") }),
	)
	if diff := cmp.Diff(append([]string{strconv.Itoa(wantMicros), strconv.Itoa(wantIncompleteHours)}, events...), got); diff != "" {
		f.Errorf("after the charge run of hour %d: -want, +got:\n%s", n, diff)
	}
}

func TestCollectionOutage(t *testing.T) {
	t.Run("AllocationRunFirst", func(t *testing.T) {
		f := newOutageFixture(t)
		f.must(f.collectAt(2))
		f.must(f.collectAt(12)) // Hours 2 to 5 are beyond the backfill limit; the other 8 are billed.
		f.chargeAt(12, 8000, 4, "allocations HourGivenUp")
	})
	t.Run("ChargeRunFirst", func(t *testing.T) {
		f := newOutageFixture(t)
		f.must(f.collectAt(2))
		f.chargeAt(12, 2000, 0, "charges HoursOverdue") // Only hours 0 and 1 were collected.
		f.must(f.collectAt(12))
		f.chargeAt(12, 8000, 4, "allocations HourGivenUp", "charges HoursOverdue")
	})
	t.Run("RaisedLimitBillsEveryHour", func(t *testing.T) {
		f := newOutageFixture(t)
		f.must(f.collectAt(2))
		f.chargeAt(12, 2000, 0, "charges HoursOverdue")
		if !strings.Contains(f.log.String(), "MAX_BACKFILL_HOURS on the controller above 10") {
			t.Error("the warning does not name the required limit")
		}
		f.settings.Limits.BackfillHours = 11
		f.must(f.collectAt(13))
		f.settings.Limits.BackfillHours = 6
		f.chargeAt(13, 13000, 0, "charges HoursOverdue")
	})
	t.Run("ChargeRunSkipsFailedHour", func(t *testing.T) {
		f := newOutageFixture(t)
		f.failing = outageHour(0)
		if f.collectAt(2) == nil {
			t.Fatal("want hour 0 to fail")
		}
		f.chargeAt(6, 0, 0)                           // Hour 0 can still be retried, so nothing is final.
		f.chargeAt(7, 1000, 1, "charges HourGivenUp") // Hour 0 is skipped and hour 1 is billed.
		f.must(f.collectAt(7))
		f.chargeAt(7, 6000, 1, "charges HourGivenUp")
	})
	t.Run("LateUsageIsBilled", func(t *testing.T) {
		f := newOutageFixture(t)
		f.unmonitored = outageHour(1)
		f.must(f.collectAt(2))
		f.chargeAt(2, 1000, 1) // Hour 0 is billed; hour 1 has no usage yet.
		f.unmonitored = time.Time{}
		f.must(f.collectAt(3))
		f.chargeAt(3, 3000, 0)
	})
}
