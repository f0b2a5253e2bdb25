package chargerun_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

func (s *scenario) billingStore(tracer pgx.QueryTracer) *store.Store {
	s.Helper()
	config, err := pgxpool.ParseConfig(s.db.DSN)
	s.must(err)
	config.ConnConfig.Tracer = tracer
	pool, err := pgxpool.NewWithConfig(s.Context(), config)
	s.must(err)
	s.Cleanup(pool.Close)
	return &store.Store{Pool: pool, ClusterID: s.cluster, Aggregation: aggregation}
}

// closeMonth issues the statements of a month, even if its charges are incomplete.
func (s *scenario) closeMonth(db *store.Store, name string) {
	s.Helper()
	month := billingtest.Period(name)
	_, err := statements.Close(s.Context(), db, statements.CloseRequest{
		Month: month.Month(), Now: month.To, Allow: []string{statements.ReasonChargesNotFinal, statements.ReasonHoursMissing},
	})
	s.must(err)
}

// A whole charge run executes before the nth SQL statement of January's close, which
// also shows that the close does not block it. The run finalizes January's last hours,
// records a Subscription for the first time, and writes a closing fee into February.
func TestConformanceChargeRunRacesMonthClose(t *testing.T) {
	db := pgtest.Database(t)
	for n, raced := 1, true; raced && !t.Failed(); n++ {
		raced = false
		t.Run(fmt.Sprint("statement ", n), func(t *testing.T) {
			s := newScenarioOn(t, db, fmt.Sprint("race-", n))
			s.createActivePriceBook()
			s.createOffering("hourly", withMeters(fee("ActivatedAt", "1h", 100), "cpuHour"))
			s.createOffering("daily", fee("ActivatedAt", "24h", 5000))
			s.createSubscription("web", "hourly", "2027-01-31T21:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
			s.createSubscription("ended", "daily", "2027-01-31T21:00:00Z")
			rates := s.storeRates("EUR", 7)
			s.storeAllocation("2027-01-31T21:00:00Z", "api", "1", rates, true)
			s.storeAllocation("2027-01-31T22:00:00Z", "api", "1", rates, false)
			s.mustRun("2027-01-31T23:00:00Z")

			s.storeAllocation("2027-01-31T22:00:00Z", "api", "2", rates, true)
			s.storeAllocation("2027-01-31T23:00:00Z", "api", "3", rates, true)
			s.createSubscription("late", "hourly", "2027-01-31T23:00:00Z")
			s.deleteAndDeactivate("ended", "2027-01-31T23:30:00Z")
			tracer := &pgtest.FaultTracer{At: n, Inject: func(*pgx.Conn) { s.mustRun("2027-02-01T00:00:00Z") }}
			stored := s.billingStore(tracer)
			s.closeMonth(stored, "2027-01")
			raced = tracer.Count() >= n // Otherwise the run starts before February's close.
			s.closeMonth(stored, "2027-02")

			// web pays three hourly fees, and 1 + 2 + 3 core hours at 7 micros.
			want := []string{"ended 02 subscription 5000", "late 01 subscription 100", "web 01 cpuHour 42", "web 01 subscription 300"}
			got := s.queryStrings(`SELECT concat_ws(' ', name, to_char(period AT TIME ZONE 'UTC', 'MM'), meter, sum(exact_micros))
				FROM statement_lines WHERE cluster_id = $1 GROUP BY name, period, meter ORDER BY 1`, s.cluster)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("billed: -want, +got:\n%s", diff)
			}
		})
	}
}

// Re-rating prices a closed month again and books the difference in an open one. January
// is closed with 100 core hours at 31,000 micros, so a rate of 25,000 credits 600,000
// micros. Each step builds on the earlier ones, and repeating an id books nothing. want
// is whether an adjustment was created, then its amount and month.
func TestRerateChargedMonth(t *testing.T) {
	s := newScenario(t)
	s.createOffering("cpu", withMeters(v1alpha1.OfferingSpec{}, "cpuHour"))
	s.createSubscription("web", "cpu", "2027-01-31T23:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation("2027-01-31T23:00:00Z", "api", "100", s.storeRates("EUR", 31000), true)
	s.mustRun("2027-02-01T00:00:00Z")
	db := s.billingStore(nil)
	s.closeMonth(db, "2027-01")

	for _, step := range []struct {
		id   string
		rate money.Micros
		want string
	}{
		{"r0", 31000, "false"},
		{"r1", 25000, "true -600000 in 2027-02"},
		{"r1", 25000, "false -600000 in 2027-02"},
		{"r2", 30000, "true 500000 in 2027-02"},
		{"r3", 30000, "false"},
		{"r4", 31000, "true 100000 in 2027-02"},
	} {
		result, err := statements.Rerate(t.Context(), db, statements.RerateRequest{
			Booking: statements.Booking{ID: step.id, Reason: "Wrong rate", Now: at("2027-02-03T00:00:00Z")},
			Month:   bill.MonthNamed("2027-01"), MaxAmount: s.settings.MaxAmount,
			Prices: whatif.Prices{PriceBook: &pricing.Prices{Currency: "EUR", Rates: pricing.ParsedRates{pricing.FieldCPUHour: step.rate}}},
		})
		s.must(err)
		got := []string{fmt.Sprint(result.Created)}
		for _, a := range result.Adjustments {
			got = append(got, fmt.Sprintf("%d in %s", a.Amount, a.BillingPeriod))
		}
		if strings.Join(got, " ") != step.want {
			t.Errorf("%s at %d micros: got %q, want %q", step.id, step.rate, got, step.want)
		}
	}
}
