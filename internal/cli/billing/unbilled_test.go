package billing

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// leakyCluster stores the first hours of 20 January, in which each namespace uses 2 cores
// and 10 GiB of storage. A core-hour costs 0.05 EUR in hours 0 and 1, and 8 JPY in hour 2.
// A GiB-hour costs 0.01 EUR, and has no rate in JPY. Hour 2 is aggregated by controller.
func leakyCluster(t *testing.T) *billingtest.DB {
	t.Helper()
	db, day := billingtest.New(t), billingtest.At("2027-01-20")
	_, err := postgres.EnsureMonths(t.Context(), db.Pool, day, day)
	noError(t, err)
	db.Exec(`INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, content_hash, currency, cpu_hour_micros, pv_gb_hour_micros)
		VALUES ('default', 'a', 'b', gen_random_uuid(), 1, '1', 'EUR', 50000, 10000), ('default', 'a', 'b', gen_random_uuid(), 1, '2', 'JPY', 8000000, NULL)`)
	db.Exec(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, doubt, row_count, updated_at)
		SELECT 'default', CASE n WHEN 2 THEN 'namespace,controller' ELSE 'namespace,pod,container' END, $1::timestamptz + n * interval '1h', state, doubt, rows, $1
		  FROM (VALUES (0, 'final', NULL, 6), (1, 'final', 'no_requests', 6), (2, 'final', NULL, 6), (3, 'final', NULL, 6),
		               (4, 'empty', NULL, 0), (5, 'open', NULL, 0), (6, 'failed', NULL, 0)) AS h (n, state, doubt, rows)`, day)
	db.Exec(`INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, alloc_start, alloc_end, collected_at, is_finalized,
			cpu_core_usage_avg, cpu_core_request_avg, pv_byte_hours, pricebook_id, currency)
		SELECT 'default', aggregation, hour, ns, ns || '/web', hour, hour + '1h', hour + '1h', true, 2, 0, 10.0 * 2 ^ 30, b.id, b.currency
		  FROM allocation_hours, unnest('{system,ml,payments,late,typo,__idle__}'::text[]) AS ns, pricebooks AS b
		 WHERE hour < $1::timestamptz + '3h' AND (b.currency = 'JPY') = (hour = $1::timestamptz + '2h')`, day)

	const cpu, both = `[{"name": "cpuHour"}]`, `[{"name": "cpuHour"}, {"name": "pvGbHour"}]`
	subscribe := func(namespace, source, meters string, activated time.Time) billingtest.Subscription {
		s := db.Subscription(billingtest.Subscription{Namespace: namespace, Name: "plan", Offering: namespace + "/o", ActivatedAt: activated, Meters: meters, Source: source})
		db.Watermark(s, billingtest.At("2027-01-31T23"))
		return s
	}
	subscribe("ml", "ml", `[{"name": "cpuHour", "basis": "Request"}]`, day)
	subscribe("acme", "payments", both, day)
	subscribe("umbrella", "payments", cpu, day.Add(90*time.Minute))
	subscribe("late", "late", both, day.Add(15*time.Minute))

	// The source is corrected after hour 0 was charged, in time for hour 1.
	s := subscribe("typo", "tpyo", both, day)
	s.Source, s.ValidFrom = "typo", day.Add(150*time.Minute)
	db.Charge(db.Subscription(s), billingtest.Charge{Hour: day.Add(time.Hour), Meter: "cpuHour", Micros: 100_000})
	return db
}

func TestUnbilled(t *testing.T) {
	db := leakyCluster(t)
	out := runPlugin(t, db.DSN, "unbilled", "--period", "2027-01-20", "-ocsv").wantCode(t, 0)
	wantEqual(t, `namespace,meter,reason,from,to,quantity,currency,cost,subscriptions
late,cpuHour,NoSubscription,00,01,0.5,EUR,0.025000,
late,pvGbHour,NoRate,02,03,10,,,late/plan
late,pvGbHour,NoSubscription,00,01,2.5,EUR,0.025000,
ml,cpuHour,NoRequest,00,03,6,EUR,0.200000,ml/plan
ml,cpuHour,NoRequest,00,03,,JPY,16.000000,ml/plan
ml,pvGbHour,NoMeter,00,03,30,EUR,0.200000,ml/plan
payments,cpuHour,BilledTwice,01,03,3,EUR,0.050000,"acme/plan, umbrella/plan"
payments,cpuHour,BilledTwice,01,03,,JPY,16.000000,"acme/plan, umbrella/plan"
payments,pvGbHour,NoRate,02,03,10,,,acme/plan
system,cpuHour,NoSubscription,00,03,6,EUR,0.200000,
system,cpuHour,NoSubscription,00,03,,JPY,16.000000,
system,pvGbHour,NoSubscription,00,03,30,EUR,0.200000,
typo,cpuHour,NoSubscription,00,01,2,EUR,0.100000,
typo,pvGbHour,NoRate,02,03,10,,,typo/plan
typo,pvGbHour,NoSubscription,00,01,10,EUR,0.100000,
,,Partial,01,02,,,,
,,DataDropped,03,04,,,,
,,NoUsage,04,05,,,,
,,Provisional,05,06,,,,
,,NotCollected,06,2027-01-21T00,,,,
`, strings.NewReplacer("2027-01-20T", "", ":00:00Z", "", "\r", "").Replace(out.stdout))
	wantEqual(t, 5, strings.Count(out.stderr, "Warning:"))

	out = runPlugin(t, db.DSN, "unbilled", "--period", "last-month", "-n", "payments,acmee", "-ojson").wantCode(t, 0)
	r := decodeJSON[unbilled.Report](t, out.stdout)
	wantEqual(t, "3 [{cpuHour   6 {0 map[]} {0 map[]} {3 map[EUR:50000 JPY:16000000]}} {pvGbHour   30 {0 map[]} {10 map[]} {0 map[]}}]", fmt.Sprint(r.Hours, r.Meters))
	wantTexts(t, out.stderr, `namespace "acmee" has no workload`)

	wantTexts(t, runPlugin(t, db.DSN, "unbilled", "--period", "2027-01").wantCode(t, 0).stdout, "acme/plan, umbrella/plan", "Checked 3 of the 744 hours")
	wantEqual(t, "No hour of 2027-02 can be checked.\n", runPlugin(t, db.DSN, "unbilled").wantCode(t, 0).stdout)
	runPlugin(t, db.DSN, "unbilled", "--period", "2028-01").wantCode(t, exitUsage)
	runPlugin(t, "", "unbilled").wantCode(t, exitUsage)
}

// Hour 3 has lost its allocations to retention, but its totals were recorded.
func TestCloseWarnsAboutLeaks(t *testing.T) {
	db := leakyCluster(t)
	db.Measured(billingtest.At("2027-01-20T03"), "cpuHour", "10")
	db.Exec(`UPDATE usage_claims SET unbilled = '[{"reason": "NoMeter", "pricebookId": 1, "quantity": "5.5"}]'`)
	out := runPlugin(t, db.DSN, "close", "--period", "2027-01", "--issuer", "Platform", "--allow", "HoursMissing").wantCode(t, 0)
	wantTexts(t, out.stderr,
		"UsageUnbilled (cpuHour): cpuHour is billed to no Subscription: 50%, 20.00 core-hours, 0.80 EUR, 32.00 JPY, such as in ml (NoRequest: ml/plan), system (NoSubscription)",
		"UsageUnbilled (pvGbHour): pvGbHour has no rate: 30.00 GiB-hours",
		"UsageBilledTwice (cpuHour): cpuHour is billed twice: 3.00 core-hours, 0.05 EUR, 16.00 JPY, such as in payments (BilledTwice: acme/plan, umbrella/plan)")
	stored, err := postgres.One[string](t.Context(), db.Pool, postgres.NewQuery("", "SELECT waived::text FROM billing_periods"))
	noError(t, err)
	wantTexts(t, stored, "UsageUnbilled", "UsageBilledTwice")
}

// Hour 2 is the last with allocations, which replace its totals and supply the examples.
func TestCloseUsesRecordedTotals(t *testing.T) {
	db, day := leakyCluster(t), billingtest.At("2027-01-20")
	for n := range 3 {
		db.Measured(day.Add(time.Duration(n)*time.Hour), "cpuHour", "1000")
	}
	db.Exec(`UPDATE usage_claims AS c SET aggregation = h.aggregation, counted_at = c.hour + '1h',
		unbilled = '[{"reason": "NoSubscription", "pricebookId": 1, "quantity": "1000"}]' FROM allocation_hours AS h WHERE h.hour = c.hour`)
	db.Exec("DELETE FROM provider_allocations WHERE hour < '2027-01-20 02:00Z'")
	out := runPlugin(t, db.DSN, "close", "--period", "2027-01", "--allow", "HoursMissing,ChargesNotFinal", "--dry-run").wantCode(t, 0)
	wantTexts(t, out.stderr, "2004.00 core-hours, 100.00 EUR, 32.00 JPY")
	if strings.Contains(out.stderr, "UsageNotChecked") {
		t.Errorf("the recorded totals cover all hours, but close warns:\n%s", out.stderr)
	}
}

func TestCloseWithoutCheckingAllUsage(t *testing.T) {
	for name, tc := range map[string]struct{ sql, want string }{
		"TooManyRows": {"UPDATE allocation_hours SET row_count = 600000 WHERE row_count > 0", "1 of 3 hours were not checked"},
		"QueryFails":  {"ALTER TABLE provider_allocations RENAME pv_byte_hours TO renamed", "No hour was checked for unbilled usage: "},
	} {
		t.Run(name, func(t *testing.T) {
			db := leakyCluster(t)
			db.Exec(tc.sql)
			out := runPlugin(t, db.DSN, "close", "--period", "2027-01", "--issuer", "Platform", "--allow", "HoursMissing").wantCode(t, 0)
			wantTexts(t, out.stderr, "UsageNotChecked (2027-01): "+tc.want)
			stored, err := postgres.One[string](t.Context(), db.Pool, postgres.NewQuery("", "SELECT waived::text FROM billing_periods"))
			noError(t, err)
			wantTexts(t, stored, tc.want)
		})
	}
}

func wantTexts(t *testing.T, got string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		wantText(t, text, got)
	}
}
