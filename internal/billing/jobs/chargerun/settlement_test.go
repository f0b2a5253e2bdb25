package chargerun_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// A lastDay is a cluster in the last 20 hours of January, whose hours count from 0. Each
// tenant has a namespace, a Subscription and an Offering of its name.
type lastDay struct {
	*scenario

	store    *store.Store
	cluster  *syntheticAPI
	tenants  []v1alpha1.Subscription
	warnings []string
	bookings int
}

func lastDayHour(n int) time.Time {
	return at("2027-01-31T04:00:00Z").Add(time.Duration(n) * time.Hour)
}

func newLastDay(t *testing.T) *lastDay {
	d := &lastDay{scenario: &scenario{T: t, db: pgtest.Database(t), cluster: "synthetic"}}
	d.store = &store.Store{Pool: d.db.Pool, ClusterID: "synthetic", Aggregation: aggregation}
	d.cluster = &syntheticAPI{generate: func(n int) v1alpha1.Subscription { return d.tenants[n] }}
	_, err := postgres.EnsureMonths(t.Context(), d.db.Pool, lastDayHour(0), lastDayHour(20))
	d.must(err)
	return d
}

func offeringFile(name, pricing string) string {
	return fmt.Sprintf("{apiVersion: finops.stakater.com/v1alpha1, kind: Offering, metadata: {namespace: catalogue, name: %s}, spec: {pricing: {%s}}}", name, pricing)
}

func bookFile(rates string) string {
	return "{apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, metadata: {name: b}, spec: {currency: EUR, valuationMode: currency, rates: {" + rates + "}}}"
}

func (d *lastDay) prices(file string) whatif.Prices {
	d.Helper()
	p, err := whatif.ParsePrices([]byte(file))
	d.must(err)
	return p
}

func (d *lastDay) tenant(name string, from int, pricing string) {
	d.cluster.addOffering(name, v1alpha1.OfferingSpec{Pricing: d.prices(offeringFile(name, pricing)).Offerings["catalogue/"+name]})
	s := syntheticSubscription(len(d.tenants), name, lastDayHour(from))
	s.Namespace, s.Spec.UsageSources = name, []v1alpha1.UsageSource{{Namespace: name}}
	d.tenants = append(d.tenants, s)
	d.cluster.size++
}

// hours stores the hours [from, to) at a CPU rate and a memory rate in micros. Each has
// idleCores at that rate, and pods in the form "NAMESPACE CORES REQUESTED" with 1 GiB.
func (d *lastDay) hours(from, to int, currency string, cpu, memory, idleCores int64, pods ...string) {
	d.Helper()
	book := d.storeRates(currency, cpu)
	d.exec("ALTER TABLE pricebooks DISABLE TRIGGER USER")
	d.exec("UPDATE pricebooks SET ram_gb_hour_micros = $2 WHERE id = $1", book, memory)
	const hours = "generate_series($1::timestamptz, $2, '1h') AS h"
	first, last := lastDayHour(from), lastDayHour(to-1)
	d.exec(`INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, pod, alloc_start, alloc_end, collected_at, is_finalized,
			cpu_core_usage_avg, cpu_core_request_avg, ram_bytes_usage_avg, pricebook_id, currency)
		SELECT 'synthetic', $3, h, p[1], 'pod', 'pod', h, h + '1h', h, true, p[2]::numeric, p[3]::numeric, 2 ^ 30, $4, $5
		  FROM unnest($6::text[]) AS pod, string_to_array(pod, ' ') AS p, `+hours, first, last, aggregation, book, currency, pods)
	d.exec("INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, updated_at) SELECT 'synthetic', $3, h, 'final', 1, h FROM "+hours,
		first, last, aggregation)
	d.exec(`INSERT INTO idle_hours (cluster_id, hour, updated_at, meter, amount_micros, rate_micros, currency)
		SELECT 'synthetic', h, $1, 'cpuHour', $3, $4, $5 FROM `+hours, first, last, idleCores*cpu, cpu, currency)
}

func (d *lastDay) charge(until int) {
	d.Helper()
	d.must(d.runOn(d.cluster.client(), syntheticSettings(d.db.DSN), lastDayHour(until)))
}

func (d *lastDay) booking() statements.Booking {
	d.bookings++
	d.warnings = nil
	return statements.Booking{
		ID: fmt.Sprint("r", d.bookings), Reason: "Typo", Now: lastDayHour(48), Warn: func(w string) { d.warnings = append(d.warnings, w) },
	}
}

// rerate compares the adjustments, or the error, with want.
func (d *lastDay) rerate(file string, q statements.RerateRequest, want string) {
	d.Helper()
	q.Booking, q.Month, q.Prices, q.MaxAmount = d.booking(), bill.MonthNamed("2027-01"), d.prices(file), 1e15
	result, err := statements.Rerate(d.Context(), d.store, q)
	rows := make([]string, len(result.Adjustments))
	for i, a := range result.Adjustments {
		rows[i] = fmt.Sprint(a.Namespace, " ", a.Kind, " ", a.Meter, " ", float64(a.Amount)/1e6)
	}
	if got := strings.Join(rows, ", "); err == nil && got != want || err != nil && (want == "" || !strings.HasPrefix(err.Error(), want)) {
		d.Errorf("%s: got %q and error %v, want %q", q.ID, got, err, want)
	}
}

func (d *lastDay) reverse(id string) {
	d.Helper()
	_, err := statements.Reverse(d.Context(), d.store, statements.ReverseRequest{Booking: d.booking(), Reverses: id})
	d.must(err)
}

// close compares a month's statements with want, and their totals with the bill before it.
func (d *lastDay) close(name, want string) {
	d.Helper()
	month, billed := billingtest.Period(name), bill.Sums{}
	var before report.Bill
	d.must(d.store.Read(d.Context(), store.Scope{}, func(s *store.Snapshot) (err error) {
		before, err = report.ReadBill(d.Context(), s, report.Query{Period: month})
		return err
	}))
	closed, err := statements.Close(d.Context(), d.store, statements.CloseRequest{
		Month: month.Month(), Now: month.To, Allow: []string{statements.ReasonChargesNotFinal, statements.ReasonHoursMissing},
	})
	d.must(err)
	totals := make([]string, len(closed.Statements))
	for i, s := range closed.Statements {
		totals[i] = s.Namespace + " " + s.Total + " " + s.Currency
		for _, l := range s.Lines {
			if l.Period.String() == name || l.AdjustmentID != "" { // A bill shows late charges in their own month.
				d.must(billed.Add(s.Currency, l.Exact-d.storedLatePart(s, l)))
			}
		}
	}
	maps.DeleteFunc(billed, func(currency string, sum bill.Micros) bool {
		_, inBill := before.Total[currency]
		return sum == 0 && !inBill
	})
	verified, err := statements.Verify(d.Context(), d.store, audit.Request{})
	if got := strings.Join(totals, ", "); got != want || fmt.Sprint(billed) != fmt.Sprint(before.Total) || err != nil || len(verified.Differences) > 0 {
		d.Errorf("%s: got %q, want %q; billed %v after a bill of %v; verify: %v %q", name, got, want, billed, before.Total, err, verified.Differences)
	}
}

// storedLatePart returns the part of an adjustment's line that a bill shows in an earlier month.
func (s *scenario) storedLatePart(issued statement.Statement, l statement.Line) (micros bill.Micros) {
	s.Helper()
	if l.AdjustmentID == "" {
		return 0
	}
	const sql = `SELECT coalesce(sum(late_micros), 0)::bigint FROM adjustments
		WHERE id = $1 AND subscription_uid::text = $2 AND meter = $3 AND period = $4 AND currency = $5`
	row := s.db.Pool.QueryRow(s.Context(), sql, l.AdjustmentID, l.UID, string(l.Meter), l.Period.Start(), issued.Currency)
	s.must(row.Scan(&micros))
	return micros
}

func (d *lastDay) wantWarning(text string) {
	d.Helper()
	if !slices.ContainsFunc(d.warnings, func(w string) bool { return strings.Contains(w, text) }) {
		d.Errorf("no warning %q in %q", text, d.warnings)
	}
}

const (
	sharedCPU    = "shareIdle: true, resourcePricing: [{name: cpuHour}]"
	cpuAndMemory = "resourcePricing: [{name: cpuHour}, {name: ramGbHour}]"
	hourlyOne    = "subscriptionFee: {priceMicros: 1000000, period: 1h, tickAlignment: ActivatedAt, currency: EUR}"
)

var everything statements.RerateRequest

func TestIdleIsSharedOnlyForHoursWithUsage(t *testing.T) {
	d := newLastDay(t)
	d.tenant("early", 0, "resourcePricing: [{name: ramGbHour}]")
	d.tenant("late", 17, sharedCPU)
	d.hours(0, 19, "EUR", 2e6, 0, 4, "early 0 0")
	d.hours(19, 20, "EUR", 2e6, 0, 3, "early 0 0", "late 1 1")
	d.charge(20)
	d.close("2027-01", "late 8.00 EUR") // 2.00 of usage, and three idle cores for an hour.
}

// Of the 7.00, the platform bears the parts of what no Subscription selects, and of what one
// without the meter selects.
func TestIdleIsDividedAmongEverythingThatRan(t *testing.T) {
	d := newLastDay(t)
	d.tenant("max", 19, "shareIdle: true, resourcePricing: [{name: cpuHour, basis: Max}]")
	d.tenant("memory", 19, "resourcePricing: [{name: ramGbHour}]")
	d.hours(19, 20, "EUR", 1e6, 0, 7, "max 1 4", "monitoring 1 1", "memory 2 2")
	d.charge(20)
	d.close("2027-01", "max 8.00 EUR")

	// By usage it has one of four cores: 1.00 + 1.75.
	d.rerate(offeringFile("max", sharedCPU), everything, "max rerate cpuHour -3, max idle cpuHour -2.25")
	d.rerate(offeringFile("memory", sharedCPU), everything, "memory rerate cpuHour 2, memory idle cpuHour 3.5")
	d.close("2027-02", "max -5.25 EUR, memory 5.50 EUR")

	d.rerate(bookFile(`cpuHour: "2"`), statements.RerateRequest{Subscription: "max/" + d.tenants[0].Name}, "max rerate cpuHour 1, max idle cpuHour 1.75")
	_, err := statements.Reverse(t.Context(), d.store, statements.ReverseRequest{Booking: d.booking(), Reverses: "r1"})
	if err == nil || !strings.HasPrefix(err.Error(), "ReratedSince (r1): Re-rating r3") {
		t.Errorf("got the error %v", err)
	}
}

func TestIdleIsInTheCurrencyOfItsHour(t *testing.T) {
	d := newLastDay(t)
	d.tenant("leaver", 0, sharedCPU)
	d.tenant("joiner", 10, sharedCPU)
	d.hours(0, 10, "EUR", 1e6, 0, 1, "leaver 1 1")
	d.hours(10, 20, "JPY", 160e6, 0, 1, "joiner 1 1")
	d.charge(20)
	d.close("2027-01", "joiner 3200 JPY, leaver 20.00 EUR")
}

// Two cores for ten hours and six idle ones cost 4.00 at 0.05, and 400.00 at 5.
func TestIdleFollowsARerating(t *testing.T) {
	mistyped := func(t *testing.T) *lastDay {
		d := newLastDay(t)
		d.tenant("a", 10, sharedCPU)
		d.hours(10, 20, "EUR", 5e6, 0, 6, "a 2 2")
		d.charge(20)
		return d
	}
	right := bookFile(`cpuHour: "0.05"`)
	t.Run("Open", func(t *testing.T) {
		d := mistyped(t)
		d.must(d.store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
			got, err := whatif.Compute(t.Context(), s, whatif.Request{Period: billingtest.Period("2027-01"), Prices: d.prices(right)})
			if got.Before["EUR"] != 400e6 || got.After["EUR"] != 4e6 {
				t.Errorf("what-if: got %+v", got.Change)
			}
			return err
		}))
		d.rerate(right, everything, "a rerate cpuHour -99")
		d.close("2027-01", "a 4.00 EUR")
		d.reverse("r1")
		d.close("2027-02", "a 396.00 EUR")
	})
	t.Run("Closed", func(t *testing.T) {
		d := mistyped(t)
		d.close("2027-01", "a 400.00 EUR")
		d.rerate(right, everything, "a rerate cpuHour -99, a idle cpuHour -297")
		d.close("2027-02", "a -396.00 EUR")
		d.reverse("idle:2027-01")
		d.close("2027-03", "a -3.00 EUR")
		d.reverse("r1") // The shares stay waived.
		d.close("2027-04", "a 99.00 EUR")
	})
	t.Run("EarlierRelease", func(t *testing.T) {
		d := mistyped(t)
		d.rerate(right, everything, "a rerate cpuHour -99")
		d.exec("ALTER TABLE reratings DISABLE TRIGGER USER")
		d.exec("UPDATE reratings SET position = NULL, first_hour = NULL, end_hour = NULL, covered = NULL")
		d.exec("UPDATE idle_hours SET rate_micros = NULL")
		d.rerate(bookFile(`cpuHour: "0.1"`), statements.RerateRequest{Hours: billingtest.Period("2027-01-31T23")}, "a rerate cpuHour 0.1")
		d.close("2027-01", "a 4.40 EUR")
	})
}

func TestLateHoursGetTheirIdleShare(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 10, sharedCPU)
	d.hours(10, 15, "EUR", 1e6, 0, 3, "a 1 1")
	d.exec("UPDATE idle_hours SET amount_micros = NULL, currency = NULL WHERE hour = $1", lastDayHour(10))
	d.charge(15)
	d.close("2027-01", "a 17.00 EUR")
	d.exec("UPDATE idle_hours SET amount_micros = 3000000, currency = 'EUR'")
	d.close("2027-02", "a 3.00 EUR")
	d.hours(15, 20, "EUR", 1e6, 0, 3, "a 1 1")
	d.charge(20)
	d.close("2027-03", "a 20.00 EUR")
	d.close("2027-04", "")
}

// b is recorded after its hours were counted, when its four cores were unbilled.
func TestIdleOfASubscriptionThatIsChargedLate(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 19, sharedCPU)
	d.hours(19, 20, "EUR", 1e6, 0, 8, "a 4 4", "b 4 4")
	d.exec("UPDATE idle_hours SET amount_micros = NULL, currency = NULL")
	d.charge(20)
	d.close("2027-01", "a 4.00 EUR")
	d.exec("UPDATE idle_hours SET amount_micros = 8000000, currency = 'EUR'")
	d.tenant("b", 19, sharedCPU)
	d.charge(21)
	d.close("2027-02", "a 4.00 EUR, b 8.00 EUR")
	d.reverse("idle:2027-01")
	d.close("2027-03", "a -4.00 EUR, b -4.00 EUR")
}

// The CPU rate of ten cores doubles on purpose, and memory is ten times too expensive.
func TestRerateChangesOnlyWhatItIsTold(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 0, cpuAndMemory)
	d.hours(0, 10, "EUR", 40_000, 100_000, 0, "a 10 10")
	d.hours(10, 20, "EUR", 80_000, 100_000, 0, "a 10 10")
	d.charge(20)
	current := bookFile(`cpuHour: "0.08", ramGbHour: "0.01"`)
	d.rerate(current, everything, "a rerate cpuHour 4, a rerate ramGbHour -1.8")
	d.wantWarning("cpuHour had 2 rates in 2027-01")
	d.reverse("r1")

	d.rerate(current, statements.RerateRequest{Meters: []string{"ramGbHour"}}, "a rerate ramGbHour -1.8")
	d.rerate(bookFile(`ramGbHour: "0.01"`), everything, "")
	d.wantWarning("no rate cpuHour, so that rate stays")
	d.rerate(bookFile(`cpuHour: "0.05"`), statements.RerateRequest{Hours: bill.Period{From: lastDayHour(0), To: lastDayHour(2)}}, "a rerate cpuHour 0.2")
	// A margin applies to the rates as they were corrected: 12.20 of CPU.
	d.rerate(offeringFile("a", "resourcePricing: [{name: cpuHour, margins: {factorMilli: 1500}}]"), everything, "a rerate cpuHour 6.1")
	d.rerate(offeringFile("a", hourlyOne), statements.RerateRequest{Meters: []string{"cpuHour"}}, "a rerate cpuHour -18.3")
	d.wantWarning("becomes free")
	d.close("2027-01", "a 0.20 EUR")
}

func TestRerateWithoutUsageData(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 0, hourlyOne+", resourcePricing: [{name: cpuHour}]")
	d.hours(0, 20, "EUR", 500_000, 0, 0, "a 1 1")
	d.charge(20)
	cheaper := bookFile(`cpuHour: "0.05"`)
	d.rerate(cheaper, everything, "a rerate cpuHour -9")
	d.close("2027-01", "a 21.00 EUR")

	d.exec("DELETE FROM provider_allocations WHERE hour = $1", lastDayHour(3))
	d.rerate(cheaper, everything, "UsageChanged (a/")
	d.exec("DROP TABLE provider_allocations_2027_01")
	d.rerate(cheaper, everything, "DataDropped")
	halfFee := offeringFile("a", strings.Replace(hourlyOne, "1000000", "500000", 1)+", resourcePricing: [{name: cpuHour}]")
	d.rerate(halfFee, everything, "a rerate subscription -10")

	// As if a late charge had created the dropped partition again.
	d.exec("ALTER TABLE subscription_charges DISABLE TRIGGER USER")
	d.exec("DELETE FROM subscription_charges WHERE window_start < $1", lastDayHour(19))
	d.rerate(halfFee, everything, "DataDropped")
}

func TestReratedRateAppliesToAMeterThatIsAddedLater(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 19, "resourcePricing: [{name: ramGbHour}]")
	d.hours(19, 20, "EUR", 5e6, 1e6, 0, "a 2 2")
	d.charge(20)
	d.rerate(bookFile(`cpuHour: "0.05", ramGbHour: "0.5"`), everything, "a rerate ramGbHour -0.5")
	d.rerate(offeringFile("a", cpuAndMemory), everything, "a rerate cpuHour 0.1")
}

// 100 core hours at 1.00 with a margin of 20% cost 120.00, whichever is corrected first.
func TestAReratingThatChangesNoAmountIsKept(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 10, "resourcePricing: [{name: cpuHour}]")
	d.hours(10, 20, "EUR", 0, 0, 0, "a 10 10")
	d.charge(20)
	d.rerate(offeringFile("a", "resourcePricing: [{name: cpuHour}]"), everything, "")
	d.rerate(offeringFile("a", "resourcePricing: [{name: cpuHour, margins: {factorMilli: 1200}}]"), everything, "a rerate  0")
	d.rerate(bookFile(`cpuHour: "1.00"`), everything, "a rerate cpuHour 120")
	d.close("2027-01", "a 120.00 EUR")
}

// a and b pay for the same two cores. Whichever is refunded, c has two of four cores.
func TestIdleAfterRefundingUsageThatWasBilledTwice(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 19, "resourcePricing: [{name: cpuHour}]")
	d.tenant("b", 19, "resourcePricing: [{name: cpuHour}]")
	d.tenant("c", 19, sharedCPU)
	d.tenants[1].Spec.UsageSources = d.tenants[0].Spec.UsageSources
	d.hours(19, 20, "EUR", 1e6, 0, 6, "a 2 2", "c 2 2")
	d.charge(20)
	d.rerate(offeringFile("b", hourlyOne), statements.RerateRequest{Meters: []string{"cpuHour"}, Subscription: "b/sub-1"}, "b rerate cpuHour -2")
	d.close("2027-01", "a 2.00 EUR, b 0.00 EUR, c 5.00 EUR")
	d.rerate(offeringFile("a", hourlyOne), statements.RerateRequest{Meters: []string{"cpuHour"}}, "a rerate cpuHour -2")
	d.close("2027-02", "a -2.00 EUR")
}

// b is charged after its hour was counted. It then has the four cores that it requests, of 16.
func TestIdleAfterLateChargesByRequest(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 19, sharedCPU)
	d.hours(19, 20, "EUR", 1e6, 0, 16, "a 4 4", "b 1 4", "monitoring 8 8")
	d.charge(20)
	d.tenant("b", 19, "shareIdle: true, resourcePricing: [{name: cpuHour, basis: Request}]")
	d.charge(21)
	d.close("2027-01", "a 8.00 EUR, b 8.00 EUR")
}

func TestRerateKeepsACorrectedFeeCurrency(t *testing.T) {
	d := newLastDay(t)
	d.tenant("a", 19, hourlyOne)
	d.charge(20)
	d.rerate(offeringFile("a", strings.Replace(hourlyOne, "EUR", "USD", 1)), everything, "a rerate subscription -1, a rerate subscription 1")
	d.rerate(offeringFile("a", "subscriptionFee: {priceMicros: 3000000, period: 1h, tickAlignment: ActivatedAt}"), everything, "a rerate subscription 2")
}

func TestRerateRefusesProvisionalUsage(t *testing.T) {
	d := newLastDay(t)
	d.tenant("app", 19, hourlyOne)
	rates, metered := d.storeRates("EUR", 1e6), offeringFile("app", "resourcePricing: [{name: cpuHour}]")
	d.storeAllocation("2027-01-31T23:00:00Z", "api", "1", rates, false)
	d.charge(20)
	d.rerate(metered, everything, "UsageNotFinal (2027-01-31T23)")
	d.storeAllocation("2027-01-31T23:00:00Z", "api", "2", rates, true)
	d.rerate(metered, everything, "app rerate cpuHour 2")
}
