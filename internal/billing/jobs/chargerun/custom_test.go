package chargerun_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// aprilHour returns the nth hour of April 2026, which has 720.
func aprilHour(n int) string {
	return at("2026-04-01T00:00:00Z").Add(time.Duration(n) * time.Hour).Format(time.RFC3339)
}

func withCustom(spec v1alpha1.OfferingSpec, name v1alpha1.CustomMeterName, margins *v1alpha1.Margins) v1alpha1.OfferingSpec {
	spec.Pricing.CustomMeters = append(spec.Pricing.CustomMeters, v1alpha1.CustomMeterPricing{Name: name, Margins: margins})
	return spec
}

// newMeterScenario returns a scenario whose runs belong to the CostJob "charges".
func newMeterScenario(t *testing.T) (*scenario, billingtest.MeterData) {
	t.Helper()
	s := newScenario(t)
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}
	return s, billingtest.MeterData{T: t, Pool: s.db.Pool, Cluster: s.cluster}
}

func (s *scenario) expectLines(what string, got []string, want ...string) {
	s.Helper()
	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(want, got); diff != "" && len(want)+len(got) > 0 {
		s.Errorf("%s: -want, +got:\n%s", what, diff)
	}
}

func (s *scenario) expectLogged(times int, text string) {
	s.Helper()
	if n := strings.Count(s.log.String(), text); n != times {
		s.Errorf("%q was logged %d times, want %d", text, n, times)
	}
}

func (s *scenario) unbilledQuantities() []string {
	return s.queryStrings(`SELECT concat_ws(' ', meter, to_char(hour AT TIME ZONE 'UTC', 'HH24'), reason, trim_scale(quantity))
		FROM custom_unbilled WHERE quantity > 0`)
}

// TestMeasuredMeter bills two classes across a plan change at 13:20:30. OpenCost has
// collected nothing, which must not delay these Subscriptions.
func TestMeasuredMeter(t *testing.T) {
	s, data := newMeterScenario(t)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createCostJob("meters", v1alpha1.CostJobTypeCustomMeterCollection)
	data.Meter("gpu", meter.Gauge, at("2026-04-01T12:10:00Z"))
	book := data.Rates(`[{"meter": "gpu", "class": "a100", "price": "2"}, {"meter": "gpu", "class": "t4", "price": "0.5"}]`)
	s.createOffering("small", withCustom(v1alpha1.OfferingSpec{}, "gpu", &v1alpha1.Margins{FactorMilli: new(int64(1100))}))
	s.createOffering("large", withCustom(v1alpha1.OfferingSpec{}, "gpu", nil))
	app := v1alpha1.UsageSource{Namespace: "app"}
	old := s.createSubscription("old", "small", aprilHour(11), app)
	old.Spec.Budget = &v1alpha1.Budget{AmountMicros: 2_500_000, Currency: "EUR"}
	s.must(s.api.Update(t.Context(), old))

	type series = billingtest.GaugeSeries
	data.Hour("gpu", at(aprilHour(12)), collection.Final, book,
		series{Namespace: "app", Class: "a100", Minutes: "1*60"}, series{Namespace: "app", Class: "t4", Minutes: "2*30 0*30"},
		series{Namespace: "app", Class: "h100", Minutes: "2*60"}, series{Class: "t4", Minutes: "3*60"}, series{Namespace: "system", Class: "t4", Minutes: "4*60"})
	data.Hour("gpu", at(aprilHour(13)), collection.Open, book, series{Namespace: "app", Class: "t4", Minutes: "1*30 0*30"})
	s.mustRun(aprilHour(13))
	noon := []string{"old 01 12 gpu/a100 2200000 EUR", "old 01 12 gpu/t4 550000 EUR"}
	s.expectLines("charges", s.charges(), append(noon, "old 01 13 gpu/t4 275000 EUR ~")...)
	status := s.get("old").Status
	if diff := cmp.Diff([]v1alpha1.CostMetric{{Name: "gpu", Current: 3_025_000}}, status.Costs[2].Breakdown); diff != "" {
		t.Errorf("breakdown of the month: -want, +got:\n%s", diff)
	}
	if c := meta.FindStatusCondition(status.Conditions, v1alpha1.TypeBudgetExceeded); c == nil || c.Reason != v1alpha1.ReasonActualExceeded {
		t.Errorf("budget condition = %+v, want ActualExceeded", c)
	}

	const change = "2026-04-01T13:20:30Z"
	s.deleteAndDeactivate("old", change)
	s.createSubscription("new", "large", change, app)
	s.mustRun(aprilHour(14))
	s.expectLines("charges", s.charges(), append(noon, "old 01 13 gpu/t4 183333 EUR ~", "new 01 13 gpu/t4 83333 EUR ~")...)
	if s.gone("old") {
		t.Fatal("the Subscription was released before its last hour was settled")
	}

	// Late data replaces the class: 20 minutes of one GPU for 2.20, and 40 of two for 2.00.
	data.Hour("gpu", at(aprilHour(13)), collection.Final, book, series{Namespace: "app", Class: "a100", Minutes: "1*20 2*40"})
	data.Hour("gpu", at(aprilHour(14)), collection.Empty, book)
	s.mustRun(aprilHour(15))
	s.expectLines("charges", s.charges(), append(noon, "old 01 13 gpu/a100 733333 EUR", "new 01 13 gpu/a100 2666666 EUR")...)
	if !s.gone("old") {
		t.Error("the Subscription was not released")
	}
	s.checkInvariants(nil, aprilHour(15))
	s.expectLines("unbilled", s.unbilledQuantities(), "gpu 12 NoRate 2", "gpu 12 NoNamespace 3", "gpu 12 NoSubscription 4")
	s.expectLines("events", s.events(),
		"charges SeriesNotSelected", "charges SeriesWithoutNamespace", "charges UsageWithoutRate", "old ActualExceeded", "old Released")
}

// TestFailingMeter checks that a meter delays only the Subscriptions that use it, until its
// hours are given up, and that their built-in usage still counts as claimed.
func TestFailingMeter(t *testing.T) {
	s, data := newMeterScenario(t)
	s.settings.Limits.BackfillHours = 3
	data.Meter("lb", meter.Gauge, at(aprilHour(0)))
	book, cpu := data.Rates(`[{"meter": "lb", "price": "0.025"}]`), s.storeRates("EUR", 20000)
	s.createOffering("both", withCustom(withMeters(fee(v1alpha1.TickAlignmentHourBoundary, "1", 7), v1alpha1.MeterCPUHour), "lb", nil))
	s.createSubscription("user", "both", aprilHour(12), v1alpha1.UsageSource{Namespace: "app"})
	s.createSubscription("sourceless", "both", aprilHour(12))
	s.storeAllocation(aprilHour(12), "api-1", "1", cpu, true)
	data.Hour("lb", at(aprilHour(12)), collection.Failed, book, billingtest.GaugeSeries{Namespace: "app", Minutes: "2*30 0*30"})
	progress := func() []string {
		return s.queryStrings(`SELECT DISTINCT name || to_char(finalized_through AT TIME ZONE 'UTC', ' HH24')
			FROM subscription_watermarks JOIN subscriptions ON uid = subscription_uid`)
	}

	s.mustRun(aprilHour(13))
	s.expectLogged(1, "CustomMeter lb stay provisional from 2026-04-01T12:00:00Z on: create a CostJob of type CustomMeterCollection")
	s.createCostJob("meters", v1alpha1.CostJobTypeCustomMeterCollection)
	s.mustRun(aprilHour(15))
	s.expectLogged(1, "on: the collection failed")
	s.expectLines("watermarks", progress(), "sourceless 14")
	s.expectLines("unclaimed CPU", s.queryStrings("SELECT trim_scale(unclaimed)::text FROM usage_claims WHERE meter = 'cpuHour'"), "0")

	s.mustRun(aprilHour(17))
	s.expectLogged(1, "CustomMeter lb: 2 hours (2026-04-01T12:00:00Z to 2026-04-01T13:00:00Z) were not collected")
	s.expectLines("watermarks", progress(), "sourceless 16", "user 13")
	s.expectLines("charges", slices.DeleteFunc(s.charges(), func(c string) bool { return !strings.HasPrefix(c, "user 01 12") }),
		`user 01 12 subscription 7 {"proratedSeconds": 3600}`, "user 01 12 cpuHour 20000 EUR", "user 01 12 lb 25000 EUR")
	s.checkInvariants(nil, aprilHour(17))

	s.createOffering("unknown", withCustom(v1alpha1.OfferingSpec{}, "absent", nil))
	s.createSubscription("lost", "unknown", aprilHour(12))
	if err := s.run(aprilHour(17)); err == nil || !strings.Contains(err.Error(), `cannot process 1 of 3`) || !strings.Contains(err.Error(), `CustomMeter "absent"`) {
		t.Errorf("run with an unrecorded meter: %v", err)
	}
}

// TestDeclaredMeter bills 72.00 a month, which is 0.10 an hour in April, and 144.00 from 14:00 on.
func TestDeclaredMeter(t *testing.T) {
	s, data := newMeterScenario(t)
	data.Meter("disk", meter.Declared, at(aprilHour(0)))
	s.createOffering("db", withCustom(v1alpha1.OfferingSpec{}, "disk", nil))
	s.createSubscription("db", "db", "2026-04-01T12:30:00Z")
	declare := func(quantities ...v1alpha1.Quantity) {
		sub := s.get("db")
		sub.Spec.Quantities = quantities
		s.must(s.api.Update(t.Context(), sub))
	}
	runAt := func(text string) { s.must(s.runOn(s.api, s.settings, at(text))) }
	declare(v1alpha1.Quantity{Meter: "disk", Class: "ssd", Value: "10"}, v1alpha1.Quantity{Meter: "typo", Value: "4"})

	runAt(aprilHour(13))
	s.expectLogged(1, "CustomMeter disk stay provisional from 2026-04-01T12:00:00Z on: no PriceBook can be used")
	s.expectLines("watermarks without a PriceBook", s.watermarks())

	rate := func(price v1alpha1.Decimal) []v1alpha1.CustomRate {
		return []v1alpha1.CustomRate{{Meter: "disk", Price: price, Per: "Month"}}
	}
	s.must(s.api.Create(t.Context(), &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "tariff"},
		Spec: v1alpha1.PriceBookSpec{
			Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, CustomRates: rate("72"),
			Scheduled: []v1alpha1.ScheduledRates{{From: metav1.NewTime(at(aprilHour(14))), CustomRates: rate("144")}},
		},
	}))
	// No controller runs, so a run records each edit. Then an older one stores the spec without quantities.
	declare(v1alpha1.Quantity{Meter: "disk", Class: "ssd", Value: "30"})
	runAt("2026-04-01T13:15:00Z")
	s.exec(`INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name,
			offering_uid, activated_at, valid_from)
		SELECT cluster_id, uid, namespace, name, generation, 'older', spec - 'quantities', offering_namespace, offering_name, offering_uid,
			activated_at, '2026-04-01T13:20:00Z' FROM subscriptions ORDER BY id DESC LIMIT 1`)
	declare()
	runAt("2026-04-01T14:45:00Z")
	s.mustRun(aprilHour(16))
	s.expectLines("charges", s.charges(),
		"db 01 12 disk/ssd 500000 EUR",  // 10 for half an hour.
		"db 01 13 disk/ssd 2500000 EUR", // 10 for 15 minutes and 30 for 45.
		"db 01 14 disk/ssd 4500000 EUR") // 30 for 45 minutes.
	s.expectLines("unit prices", s.queryStrings("SELECT concat(unit_price_micros, trim_scale(exact_unit_price_micros)) FROM subscription_charges"),
		"100000", "100000", "200000")
	s.expectLines("unbilled", s.unbilledQuantities(), "typo 12 NoMeter 2", "typo 13 NoMeter 1")
	if events := s.events(); !slices.Contains(events, "db QuantitiesRecordedLate") || !slices.Contains(events, "charges QuantityNotCharged") {
		t.Errorf("events = %q", events)
	}
	s.expectLogged(2, "had not recorded an edit")
	s.checkInvariants(nil, aprilHour(16))

	s.mustRun(aprilHour(720))
	if diff := cmp.Diff(&v1alpha1.MonthTotal{Period: "2026-04", TotalMicros: map[string]int64{"EUR": 7_500_000}}, s.get("db").Status.LastMonth); diff != "" {
		t.Errorf("status.lastMonth: -want, +got:\n%s", diff)
	}
}

// TestDeclarationsOutliveTheObject charges a restored and a missing Subscription by the
// quantities under their original uid.
func TestDeclarationsOutliveTheObject(t *testing.T) {
	s, data := newMeterScenario(t)
	data.Meter("disk", meter.Declared, at(aprilHour(0)))
	s.must(s.api.Create(t.Context(), &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "tariff"},
		Spec: v1alpha1.PriceBookSpec{
			Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, CustomRates: []v1alpha1.CustomRate{{Meter: "disk", Price: "0.000001"}},
		},
	}))
	s.createOffering("db", withCustom(v1alpha1.OfferingSpec{}, "disk", nil))
	create := func(name string) {
		sub := s.createSubscription(name, "db", aprilHour(12))
		sub.Spec.Quantities = []v1alpha1.Quantity{{Meter: "disk", Value: "10"}}
		s.must(s.api.Update(t.Context(), sub))
	}
	create("restored")
	create("missing")
	s.deactivate("missing", "2026-04-01T13:30:00Z")
	s.mustRun(aprilHour(13))
	for _, name := range []string{"restored", "missing"} {
		sub := s.get(name)
		sub.Finalizers = nil
		s.must(s.api.Update(t.Context(), sub))
		s.must(s.api.Delete(t.Context(), sub))
	}
	create("restored")
	s.mustRun(aprilHour(14))
	s.expectLines("charges", s.charges(), "missing 01 12 disk 10 EUR", "missing 01 13 disk 5 EUR",
		"restored 01 12 disk 10 EUR", "restored 01 13 disk 10 EUR", "restored 01 14 disk 10 EUR ~")
	s.expectLines("records", s.queryStrings("SELECT count(DISTINCT uid) || ' of which released ' || count(deleted_at) FROM subscriptions"), "2 of which released 1")
	s.checkInvariants(nil, aprilHour(14))
}

// A source that selects only series, such as a namespace with nothing but volumes, is not unmatched.
func TestSourceOfCustomSeriesIsMatched(t *testing.T) {
	s, data := newMeterScenario(t)
	data.Meter("lb", meter.Gauge, at(aprilHour(0)))
	data.Hour("lb", at(aprilHour(1)), collection.Final, 0, billingtest.GaugeSeries{Namespace: "edge", Minutes: "1*60"})
	s.createOffering("both", withCustom(withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour), "lb", nil))
	s.createSubscription("sub", "both", aprilHour(0), v1alpha1.UsageSource{Namespace: "edge"}, v1alpha1.UsageSource{Namespace: "typo"})
	s.exec(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, updated_at)
		SELECT $1, $2, h, 'final', 1, h FROM generate_series($3::timestamptz, $4, '1h') AS h`, s.cluster, aggregation, at(aprilHour(0)), at(aprilHour(24)))
	s.mustRun(aprilHour(25))
	c := meta.FindStatusCondition(s.get("sub").Status.Conditions, v1alpha1.TypeUsageUnmatched)
	if c == nil || !strings.HasPrefix(c.Message, "spec.usageSources[1] matched") {
		t.Errorf("condition = %+v, want only the second source", c)
	}
}

func TestCustomStatementsDoNotGrow(t *testing.T) {
	counts := map[int]int{}
	for _, size := range []int{3, 300} {
		db := pgtest.Database(t)
		c := &syntheticAPI{size: size, generate: func(n int) v1alpha1.Subscription {
			sub := syntheticSubscription(n, "both", at(aprilHour(0)), v1alpha1.UsageSource{Namespace: fmt.Sprint("ns-", n)})
			sub.Spec.Quantities = []v1alpha1.Quantity{{Meter: "disk", Value: "1"}}
			return sub
		}}
		c.addOffering("both", withCustom(withCustom(v1alpha1.OfferingSpec{}, "lb", nil), "disk", nil))
		c.books = []v1alpha1.PriceBook{{
			ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "tariff", UID: "00000000-0000-4000-8000-000000000000"},
			Spec:       v1alpha1.PriceBookSpec{Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, CustomRates: []v1alpha1.CustomRate{{Meter: "disk", Price: "1"}}},
			Status:     v1alpha1.PriceBookStatus{Active: true},
		}}
		data := billingtest.MeterData{T: t, Pool: db.Pool, Cluster: "synthetic"}
		data.Meter("lb", meter.Gauge, at(aprilHour(0)))
		data.Meter("disk", meter.Declared, at(aprilHour(0)))
		series := make([]billingtest.GaugeSeries, size)
		for n := range series {
			series[n] = billingtest.GaugeSeries{Namespace: fmt.Sprint("ns-", n), Minutes: "2*60"}
		}
		data.Hour("lb", at(aprilHour(0)), collection.Final, data.Rates(`[{"meter": "lb", "price": "5"}]`), series...)

		settings, counter, s := syntheticSettings(db.DSN), &pgtest.FaultTracer{}, &scenario{T: t, db: db}
		settings.Database.Tracer = counter
		s.must(s.runOn(c.client(), settings, at(aprilHour(1))))
		counts[size] = counter.Count()
		s.expectLines("final micros", s.queryStrings("SELECT sum(amount_micros)::text FROM subscription_charges WHERE finalized"), fmt.Sprint(size*11_000_000))
	}
	if counts[3] != counts[300] {
		t.Errorf("statements by number of Subscriptions: %v", counts)
	}
}

// Nothing collects a deleted meter, so the fee of an ended Subscription must not wait for it.
func TestDeletedMeterDelaysNothing(t *testing.T) {
	s, data := newMeterScenario(t)
	data.Meter("lb", meter.Gauge, at(aprilHour(12)))
	data.Hour("lb", at(aprilHour(12)), collection.Empty, data.Rates(`[{"meter": "lb", "price": "1"}]`))
	s.queryStrings("UPDATE custom_meters SET deleted_at = '2026-04-01 12:30Z' RETURNING name")
	s.createOffering("plan", withCustom(fee(v1alpha1.TickAlignmentHourBoundary, "1", 7), "lb", nil))
	s.createSubscription("user", "plan", aprilHour(12), v1alpha1.UsageSource{Namespace: "app"})
	s.mustRun(aprilHour(16))
	s.expectLines("watermarks", s.queryStrings("SELECT to_char(finalized_through AT TIME ZONE 'UTC', 'HH24') FROM subscription_watermarks"), "15")
}
