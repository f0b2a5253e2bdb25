package billing

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// auditedCluster stores the hours 0 and 1 of 20 January, and their final charges:
//
//	acme, from 00:15  storage/ssd  7.5 and 10 at 7.44 a month ÷ 744 × 1.1   82500, 110000
//	                  storage/hdd  3 and 4 without a rate
//	                  calls        1001 at 1.5 micros in hour 1             1501
//	                  calls/bulk   600 at 0.5 micros in hour 1              300
//	                  seats/basic  4, and 10 from 01:30: 3 and 7 at 0.50    1500000, 3500000
//	                  seats/pro    0.75 and 1 without a rate
//	beta              cpuHour      2 and 2 at 0.05                          100000, 100000
//
// Each hour, storage/ssd is also used by beta (3), by system (1) and without a namespace (2).
func auditedCluster(t *testing.T) *billingtest.DB {
	t.Helper()
	db, day := billingtest.New(t), billingtest.At("2027-01-20")
	data := billingtest.MeterData{T: t, Pool: db.Pool, Cluster: billingtest.Cluster}
	for name, kind := range map[string]meter.Kind{"storage": meter.Gauge, "calls": meter.Counter, "seats": meter.Declared} {
		data.Meter(name, kind, day)
	}
	db.Exec(`INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, content_hash, currency, cpu_hour_micros, custom_rates)
		VALUES ('default', 'a', 'b', gen_random_uuid(), 1, '1', 'EUR', 50000, '[{"meter": "storage", "class": "ssd", "price": "7.44", "perMonth": true},
		        {"meter": "calls", "price": "0.0000015"}, {"meter": "calls", "class": "bulk", "price": "0.0000005"},
		        {"meter": "seats", "class": "basic", "price": "0.5"}]')`)
	type series = billingtest.GaugeSeries
	for _, h := range []time.Time{day, day.Add(time.Hour)} {
		data.Hour("seats", h, collection.Final, 1)
		data.Hour("storage", h, collection.Final, 1,
			series{Namespace: "acme", Pod: "db-0", Class: "ssd", Minutes: "20*60"}, series{Namespace: "acme", Class: "hdd", Minutes: "8*60"},
			series{Namespace: "beta", Class: "ssd", Minutes: "6*60"}, series{Namespace: "system", Class: "ssd", Minutes: "2*60"}, series{Class: "ssd", Minutes: "4*60"})
	}
	data.Hour("calls", day, collection.Empty, 1)
	data.Hour("calls", day.Add(time.Hour), collection.Final, 1,
		series{Namespace: "acme", Minutes: "0*59 1001"}, series{Namespace: "acme", Class: "bulk", Minutes: "10*60"})
	db.Exec(`UPDATE custom_meter_hours SET sum_per_unit = CASE meter WHEN 'storage' THEN 120 ELSE 1 END`)

	db.Exec(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, updated_at)
		SELECT 'default', 'namespace,pod,container', hour, 'final', 1, hour + '1h' FROM custom_meter_hours WHERE meter = 'seats'`)
	db.Exec(`INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, alloc_start, alloc_end, collected_at, is_finalized,
			cpu_core_usage_avg, pricebook_id, currency)
		SELECT 'default', aggregation, hour, 'beta', 'beta/web', hour, hour + '1h', hour + '1h', true, 2, 1, 'EUR' FROM allocation_hours`)
	beta := db.Subscription(billingtest.Subscription{
		Namespace: "beta", Name: "plan", Offering: "catalogue/cpu", ActivatedAt: day, Meters: `[{"name": "cpuHour"}]`, Source: "beta",
	})

	acme := billingtest.Subscription{UID: "00000000-0000-4000-8000-000000000100", ActivatedAt: day.Add(15 * time.Minute)}
	db.Exec(`INSERT INTO offerings (cluster_id, id, generation, valid_from, uid, namespace, name, content_hash, spec) OVERRIDING SYSTEM VALUE
		VALUES ('default', 100, 1, $1, $2, 'catalogue', 'plan', '100',
		        '{"pricing": {"customMeters": [{"name": "storage", "margins": {"factorMilli": 1100}}, {"name": "calls"}, {"name": "seats"}]}}')`, day, acme.UID)
	db.Exec(`INSERT INTO subscriptions (cluster_id, id, generation, valid_from, activated_at, offering_uid, offering_namespace, offering_name,
			uid, namespace, name, content_hash, spec) OVERRIDING SYSTEM VALUE
		SELECT 'default', id, 1, $1::timestamptz + after::interval, $1, $2, 'catalogue', 'plan', $2, 'acme', 'plan', id, format('{"usageSources": [{"namespace": "acme"}],
		       "quantities": [{"meter": "seats", "class": "basic", "value": "%s"}, {"meter": "seats", "class": "pro", "value": "1"}]}', seats)::jsonb
		  FROM (VALUES (100, '0', 4), (101, '75 minutes', 10)) AS v (id, after, seats)`, acme.ActivatedAt, acme.UID)
	db.Exec(`INSERT INTO subscription_charges (cluster_id, subscription_uid, subscription_version_id, offering_version_id, window_start, window_end,
			created_at, updated_at, charge_source, quantity, unit_price_micros, exact_unit_price_micros, amount_micros, currency, pricebook_id, finalized)
		SELECT 'default', s.uid, s.id, least(s.id, 100), h, h + '1h', h, h::timestamptz, source, quantity, price, exact, amount, 'EUR', 1, true
		  FROM (VALUES (100, 0, 'storage/ssd', 7.5, NULL, 11000, 82500), (101, 1, 'storage/ssd', 10, NULL, 11000, 110000),
		               (101, 1, 'calls', 1001, NULL, 1.5, 1501), (101, 1, 'calls/bulk', 600, NULL, 0.5, 300),
		               (100, 0, 'seats/basic', 3, NULL, 500000, 1500000), (101, 1, 'seats/basic', 7, NULL, 500000, 3500000),
		               (1, 0, 'cpuHour', 2, 50000, NULL, 100000), (1, 1, 'cpuHour', 2, 50000, NULL, 100000)
		       ) AS c (id, n, source, quantity, price, exact, amount)
		  JOIN subscriptions AS s USING (id), LATERAL (SELECT $1::timestamptz + n * interval '1h') AS w (h)`, day)
	db.Watermark(acme, day.Add(time.Hour))
	db.Watermark(beta, day.Add(time.Hour))
	return db
}

func auditOutput(t *testing.T, db *billingtest.DB, code int, command string, more ...string) string {
	t.Helper()
	out := runPlugin(t, db.DSN, append(strings.Fields(command), more...)...).wantCode(t, code)
	return strings.ReplaceAll(out.stdout+out.stderr, "\r", "")
}

// replaceCharges changes final charges as the owner of the tables could.
func replaceCharges(db *billingtest.DB, sql string) {
	db.Exec("ALTER TABLE subscription_charges DISABLE TRIGGER finalized_charge_is_history; " + sql)
}

func TestVerifyCustomMeters(t *testing.T) {
	db := auditedCluster(t)
	const verify = "verify --from 2027-01-20 --to 2027-01-20T02"
	wantEqual(t, "8 final rows of 2 Subscriptions, 5394301 micros in all: 0 differences\n", auditOutput(t, db, 0, verify+" --strict"))

	db.Exec(`UPDATE custom_meter_hours SET doubt = 'no_items' WHERE meter = 'calls' AND state = 'empty'`)
	db.Exec(`INSERT INTO custom_meter_hours (cluster_id, meter, hour, updated_at, meter_version_id, state, doubt, last_error)
		SELECT 'default', name, hour::timestamptz, now(), id, state, doubt, error
		  FROM custom_meters, (VALUES ('2027-01-20 02:00Z', 'failed', 'missed', NULL), ('2027-01-20 03:00Z', 'failed', NULL, 'a value is NaN'),
		                              ('2027-01-20 04:00Z', 'open', NULL, NULL)) AS h (hour, state, doubt, error)
		 WHERE name = 'storage' OR name = 'seats' AND doubt = 'missed'`)
	wantTexts(t, strings.NewReplacer("2027-01-20T", "", ":00:00Z", "").Replace(auditOutput(t, db, exitFailed, "verify --to 2027-01-20T06 --strict")),
		"doubtful meter hours: 00 to 01 (1 h), meter calls\n", "missing meter hours, given up: 02 to 03 (1 h), meter storage\n",
		`missing meter hours, failed: 03 to 04 (1 h), meter storage: "a value is NaN"`, "stale provisional meter hours: 04 to 05 (1 h), meter storage\n",
		"given up: 02 to 03 (1 h), meter seats\n", "not collected: 05 to 06 (1 h), meter storage\n", "not collected: 02 to 06 (4 h), meter calls\n", "0 differences")
	if out := auditOutput(t, db, 0, "verify --to 2027-01-20T06 --subscription beta/plan"); strings.Contains(out, "meter hours") {
		t.Errorf("beta pays for no custom meter:\n%s", out)
	}
	out := auditOutput(t, db, 0, "explain acme/plan 2027-01-20 storage -n acme")
	if wantTexts(t, out, "collection was given up, so usage is not fully charged (meter storage)"); strings.Contains(out, "NaN") || strings.Contains(out, "calls") {
		t.Errorf("explain shows an error or another meter:\n%s", out)
	}

	db.Exec(`ALTER TABLE custom_usage DISABLE TRIGGER USER;
		UPDATE custom_usage SET total = 2400, minutes = '40*60' WHERE pod = 'db-0' AND hour = '2027-01-20 01:00Z';
		UPDATE custom_usage SET minutes = '3*60' WHERE namespace = 'system' AND hour = '2027-01-20 01:00Z';
		UPDATE custom_usage SET minutes = '4*61' WHERE namespace = 'beta' AND hour = '2027-01-20 01:00Z';
		DELETE FROM custom_usage WHERE class = 'bulk'`)
	replaceCharges(db, `UPDATE subscription_charges SET exact_unit_price_micros = 2, amount_micros = 2002, pricebook_id = NULL WHERE charge_source = 'calls';
		DELETE FROM subscription_charges WHERE amount_micros = 1500000`)
	wantTexts(t, auditOutput(t, db, exitFailed, verify),
		"storage/ssd: amount is 110000, should be 220000", "storage/ssd: quantity is 10, should be 20",
		`series "system" 2027-01-20T01:00:00Z storage/ssd: its minutes add up to 180, but its total is 120`, `invalid entry "4*61"`,
		"calls/bulk: has a row of 300 micros, should have none", "seats/basic: has no final row, should be 1500000 micros",
		"calls: amount is 2002, should be 1501", "calls: exact unit price is 2, should be 1.5", "calls: price book is 0, should be 1", ": 9 differences")
	wantTexts(t, auditOutput(t, db, exitFailed, verify+" --subscription acme/plan"), ": 7 differences")
}

func TestDroppedCustomUsage(t *testing.T) {
	db := auditedCluster(t)
	db.Exec("DROP TABLE custom_usage_2027_01")
	const verify = "verify --from 2027-01-20 --to 2027-01-20T02"
	wantTexts(t, auditOutput(t, db, 0, verify), "Retention has dropped the usage of 4 rows", "5394301 micros in all: 0 differences")
	wantTexts(t, auditOutput(t, db, exitRefused, "explain acme/plan 2027-01-20T01 storage"), "DataDropped")
	wantTexts(t, auditOutput(t, db, 0, "explain acme/plan 2027-01-20T01 seats"), "3.500000 EUR")
	wantTexts(t, auditOutput(t, db, 0, "unbilled --period 2027-01-20T01"), "DataDropped (storage, 2027-01-20T01)")
	wantTexts(t, auditOutput(t, db, exitRefused, "what-if --period 2027-01 -f", auditBook(t, `customRates: [{meter: calls, price: "1"}]`)), "DataDropped")
	wantTexts(t, auditOutput(t, db, 0, "rerate --id a --reason b --period 2027-01 -f", auditBook(t, `rates: {cpuHour: "0.04"}`)), "cpuHour")

	replaceCharges(db, "UPDATE subscription_charges SET amount_micros = 1502 WHERE charge_source = 'calls'")
	wantTexts(t, auditOutput(t, db, exitFailed, verify), "calls: amount is 1502, should be 1501", ": 1 differences")
}

func TestExplainCustomMeters(t *testing.T) {
	db := auditedCluster(t)
	words := func(command string) string { return strings.Join(strings.Fields(auditOutput(t, db, 0, command)), " ") }
	wantTexts(t, words("explain acme/plan 2027-01-20T00 storage"), "storage/ssd of catalogue/plan: 0.082500 EUR", "acme/db-0 00:15:00 2700 900 7.5 0.082500 EUR",
		"Quantity: 7.5 Units, the sum of 45 active minutes / 60 / 2. Rate: 7.44 EUR. Margin: the rate times 1.100.", "its 744 hours", "Unit price: 0.011 EUR")
	wantTexts(t, words("explain acme/plan 2027-01-20T01"), "the increase in 60 active minutes / 1", "The exact amount of 0.0015015 is rounded down once",
		"spec.quantities 01:00:00 1800 4 2 1.000000 EUR spec.quantities 01:30:00 1800 10 5 2.500000 EUR", "Total: 3.611801 EUR")
	wantEqual(t, "hour,meter,currency,amount,final,class\n2027-01-20T01:00:00Z,calls,EUR,0.000300,true,bulk\n",
		runPlugin(t, db.DSN, "explain", "acme/plan", "2027-01-20T01", "calls/bulk", "-ocsv").wantCode(t, 0).withoutReturns())
	wantTexts(t, auditOutput(t, db, exitUsage, "explain acme/plan 2027-01 storge"), `invalid meter "storge"`)

	r := decodeJSON[explain.Report](t, runPlugin(t, db.DSN, "explain", "acme/plan", "2027-01-20T01", "-n", "acme", "-ojson").wantCode(t, 0).stdout)
	wantEqual(t, "map[calls:map[EUR:1801] seats:map[EUR:3500000] storage:map[EUR:110000]] []", fmt.Sprint(r.Meters, r.UnmatchedSources))
	for _, c := range r.Charges {
		if u := c.Steps.Usage; !c.Steps.Reproduced || u.Margin != nil || u.Custom.Rate != "" || c.ExactPrice == "" {
			t.Errorf("%s in namespace scope: %+v, %+v", c.Source(), u, u.Custom)
		}
	}

	var text strings.Builder
	period, err := audit.ParsePeriod("2027-01-20T00")
	noError(t, err)
	settings, err := audit.FromEnvironment(func(name string) string {
		return map[string]string{"POSTGRES_CONNECTION_STRING": db.DSN, "CLUSTER_ID": billingtest.Cluster}[name]
	})
	noError(t, err)
	noError(t, audit.Explain(t.Context(), settings, audit.ExplainRequest{Subscription: "acme/plan", Period: period}, &text))
	wantTexts(t, text.String(), "2027-01-20T00:15:00Z to 2027-01-20T01:00:00Z: 4 x 2700 / 3600 seconds = 3\n", `storage/ssd: 82500 micros = 0.0825 EUR
  Offering    catalogue/plan, version 100
  Meter       storage, Gauge, in Units
  Minutes     45 of 60 count, from minute 15
  Measured    "acme/db-0": sum 900 / 60 / divisor 2 = 7.5
  Quantity    7.5
  Rate        7.44 EUR per month (price book 1, storage/ssd)
  Margin      the rate times 1100 / 1000
  Month       divided by its 744 hours
  Unit price  11000 micros
  Exact       82500 micros, rounded down once
  Amount      82500 micros, as recorded
`)
}

func (o outcome) withoutReturns() string { return strings.ReplaceAll(o.stdout, "\r", "") }

func TestUnbilledCustomMeters(t *testing.T) {
	db := auditedCluster(t)
	csv := func(flags ...string) string {
		out := runPlugin(t, db.DSN, append([]string{"unbilled", "-ocsv"}, flags...)...).wantCode(t, 0)
		return strings.NewReplacer("2027-01-20T", "", ":00:00Z", "").Replace(out.withoutReturns())
	}
	wantEqual(t, `namespace,meter,reason,from,to,quantity,currency,cost,subscriptions,class
,storage,NoNamespace,00,02,4,EUR,0.040000,,ssd
acme,seats,NoRate,00,02,1.75,,,acme/plan,pro
acme,storage,NoRate,00,02,7,,,acme/plan,hdd
acme,storage,NoSubscription,00,01,1,,,,hdd
acme,storage,NoSubscription,00,01,2.5,EUR,0.025000,,ssd
beta,storage,NoMeter,00,02,6,EUR,0.060000,beta/plan,ssd
system,storage,NoSubscription,00,02,2,EUR,0.020000,,ssd
,,NotCollected,02,2027-01-21T00,,,,,
,calls,NotCollected,02,2027-01-21T00,,,,,
,storage,NotCollected,02,2027-01-21T00,,,,,
`, csv("--period", "2027-01-20"))

	// A second Subscription selects acme from 01:40.
	db.Exec(`INSERT INTO subscriptions (cluster_id, id, generation, valid_from, activated_at, offering_uid, offering_namespace, offering_name,
			uid, namespace, name, content_hash, spec) OVERRIDING SYSTEM VALUE
		SELECT 'default', 102, 1, valid_from, '2027-01-20 01:40Z', offering_uid, 'catalogue', 'plan', gen_random_uuid(), 'acme', 'copy', '102', spec - 'quantities'
		  FROM subscriptions WHERE id = 101`)
	wantTexts(t, csv("--period", "2027-01-20T01", "-n", "acme"), `acme,calls,BilledTwice,01,02,200,EUR,0.000100,"acme/copy, acme/plan",bulk`)

	wantTexts(t, auditOutput(t, db, 0, "close --period 2027-01 --issuer Platform --dry-run --allow HoursMissing,ChargesNotFinal"),
		"UsageUnbilled (storage/ssd): storage/ssd is billed to no Subscription: 45.3%, 14.50 Units, 0.15 EUR, such as in beta (NoMeter: beta/plan), <none> (NoNamespace)",
		"storage/hdd has no rate: 7.00 Units", "seats/pro has no rate: 1.75 Units", "calls/bulk is billed twice: 200.00 Units")
}

func auditFile(t *testing.T, kind, metadata, spec string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "prices.yaml")
	noError(t, os.WriteFile(path, fmt.Appendf(nil, "apiVersion: finops.stakater.com/v1alpha1\nkind: %s\nmetadata: {%s}\nspec: {%s}\n", kind, metadata, spec), 0o600))
	return path
}

func auditBook(t *testing.T, fields string) string {
	t.Helper()
	return auditFile(t, "PriceBook", "name: p", "currency: EUR, valuationMode: currency, "+fields)
}

func auditOffering(t *testing.T, name, pricing string) string {
	t.Helper()
	return auditFile(t, "Offering", "namespace: catalogue, name: "+name, "pricing: {"+pricing+"}")
}

func TestWhatIfCustomMeters(t *testing.T) {
	db := auditedCluster(t)
	const same = `rates: {cpuHour: "0.05"}, customRates: [{meter: storage, class: ssd, price: "7.44", per: Month}, {meter: calls, price: "0.0000015"},
    {meter: calls, class: bulk, price: "0.0000005"}, {meter: seats, class: basic, price: "0.5"}]`
	for name, tc := range map[string]struct{ file, want, warning string }{
		"Unchanged": {file: auditBook(t, same), want: "calls 1801, cpuHour 200000, seats 5000000, storage 192500"},
		// In hour 1: 2 × 0.06, 10 × 0.02 × 1.1, and 4 of hdd × 0.005 × 1.1.
		"Scheduled": {
			file: auditBook(t, same+`, scheduled: [{from: "2027-01-20T01:00:00Z", rates: {cpuHour: "0.06"},
    customRates: [{meter: storage, class: ssd, price: "0.02"}, {meter: storage, price: "0.005"}]}]`),
			want: "calls 1801, cpuHour 220000, seats 5000000, storage 324500",
		},
		"OnlyOtherClasses": {
			file: auditBook(t, `customRates: [{meter: calls, price: "0.000002"}]`), want: "calls 3202, cpuHour 0, seats 0, storage 0",
			warning: "has none for storage/ssd, so that usage becomes free",
		},
		"AddedMeter": {
			file: auditOffering(t, "cpu", `resourcePricing: [{name: cpuHour}], customMeters: [{name: storage}, {name: storge}]`),
			want: "calls 1801, cpuHour 200000, seats 5000000, storage 252500", warning: "names the meter storge, but no such CustomMeter is recorded",
		},
		"RemovedMargin": {
			file: auditOffering(t, "plan", `customMeters: [{name: storage}, {name: calls}]`), want: "calls 1801, cpuHour 200000, seats 0, storage 175000",
			warning: "has no meter seats, so that usage becomes free",
		},
	} {
		out := runPlugin(t, db.DSN, "what-if", "--period", "2027-01", "--by", "meter", "-ojson", "-f", tc.file).wantCode(t, 0)
		after := map[string]int{}
		for _, item := range decodeJSON[whatif.Result](t, out.stdout).Items {
			after[string(meter.Name(item.Keys["meter"]).Meter())] += int(item.After["EUR"])
		}
		if got := fmt.Sprintf("calls %d, cpuHour %d, seats %d, storage %d", after["calls"], after["cpuHour"], after["seats"], after["storage"]); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
		if !strings.Contains(out.stderr, tc.warning) || tc.warning == "" && out.stderr != "" {
			t.Errorf("%s: got the warnings %q, want %q", name, out.stderr, tc.warning)
		}
	}

	// Changed usage keeps the amounts of its meter and hour, and of no other.
	db.Exec(`ALTER TABLE custom_usage DISABLE TRIGGER USER;
		UPDATE custom_usage SET total = 2000, minutes = '0*59 2000' WHERE meter = 'calls' AND class = ''`)
	file := auditBook(t, `customRates: [{meter: calls, price: "1"}, {meter: seats, price: "1"}]`)
	wantTexts(t, auditOutput(t, db, 0, "what-if --period 2027-01 --by namespace -ocsv -f", file), "acme,EUR,5.194301,11.751801", "Subscription-hours: 1")
	wantTexts(t, auditOutput(t, db, exitRefused, "rerate --id a --reason b --period 2027-01 -f", file), "UsageChanged")
}

// Each step builds on the earlier ones.
func TestRerateCustomMeters(t *testing.T) {
	db := auditedCluster(t)
	for i, step := range []struct{ reason, file, flags, want, warning string }{
		{"a missing rate bills 7 × 0.002 × 1.1", auditBook(t, `customRates: [{meter: storage, class: hdd, price: "0.002"}]`), "", "storage/hdd 15400", "no rate storage/ssd"},
		{"a class keeps its own rate", auditBook(t, `customRates: [{meter: calls, price: "0.000002"}]`), "", "calls 501", "no rate calls/bulk, so that rate stays"},
		{"unless it is named", auditBook(t, `customRates: [{meter: calls, price: "0.000003"}]`), "--meter calls/bulk", "calls/bulk 1500", ""},
		{"one class loses its margin", auditOffering(t, "plan", `customMeters: [{name: storage}]`), "--meter storage/hdd", "storage/hdd -1400", ""},
		{
			"both get another", auditOffering(t, "plan", `customMeters: [{name: storage, margins: {factorMilli: 2000}}]`), "--meter storage",
			"storage/hdd 14000, storage/ssd 157500", "replaces the prices of re-rating r3",
		},
		{
			"dated rates apply from their hour", auditBook(t, `scheduled: [{from: "2027-01-20T01:00:00Z", rates: {cpuHour: "0.04"}, customRates: [{meter: seats, class: pro, price: "2"}]}]`),
			"", "cpuHour -20000, seats/pro 2000000", "no rate cpuHour before 2027-01-20T01:00:00Z",
		},
		{"and are kept", auditBook(t, `rates: {cpuHour: "0.06"}, customRates: [{meter: seats, class: pro, price: "4"}]`), "--to 2027-01-20T01", "cpuHour 20000, seats/pro 3000000", ""},
		{"a named meter is refunded", auditOffering(t, "plan", ""), "--meter storage", "storage/hdd -28000, storage/ssd -350000", "becomes free"},
		{"a meter is added", auditOffering(t, "cpu", `customMeters: [{name: storage}]`), "", "storage/ssd 60000", ""},
	} {
		id := fmt.Sprint("r", i)
		out := auditOutput(t, db, 0, "rerate --period 2027-01 --reason test --id "+id+" "+step.flags+" -f", step.file)
		got, err := postgres.One[string](t.Context(), db.Pool, postgres.NewQuery("",
			"SELECT coalesce(string_agg(meter || ' ' || amount_micros, ', ' ORDER BY meter), '') FROM adjustments WHERE id = $1", id))
		if err != nil || got != step.want || !strings.Contains(out, step.warning) {
			t.Errorf("%s: booked %q, %v; want %q and a warning with %q:\n%s", step.reason, got, err, step.want, step.warning, out)
		}
	}

	const rerate = "rerate --period 2027-01 --reason test --id bad "
	wantTexts(t, auditOutput(t, db, exitUsage, rerate+"--meter storge -f", auditOffering(t, "plan", "")), `invalid --meter "storge"`)
	wantTexts(t, auditOutput(t, db, exitUsage, rerate+"--meter storage/ssd -f", auditBook(t, `customRates: [{meter: storage, class: hdd, price: "1"}]`)), "neither a rate")
	db.Exec(`UPDATE custom_meter_hours SET state = 'open' WHERE meter = 'calls' AND hour = '2027-01-20 01:00Z'`)
	wantTexts(t, auditOutput(t, db, exitRefused, rerate+"-f", auditOffering(t, "cpu", `customMeters: [{name: calls}]`)), "UsageNotFinal", "--to 2027-01-20T01")
}

// Earlier releases stored no dated or custom rates, and the first no coverage.
//
//nolint:dupword // The SQL repeats values.
func TestRerateOnStoredReratings(t *testing.T) {
	db := auditedCluster(t)
	const beta = "00000000-0000-4000-8000-000000000001"
	db.Exec(`INSERT INTO reratings (cluster_id, id, period, namespaces, reason, created_at, prices, position, first_hour, end_hour, covered)
		VALUES ('default', 'first', '2027-01-01 00:00Z', '{}', 'test', '2027-02-01 00:00Z',
		        '{"priceBook": {"currency": "EUR", "rateMicros": {"cpuHour": 40000}}, "offerings": {}}', NULL, NULL, NULL, NULL),
		       ('default', 'second', '2027-01-01 00:00Z', '{}', 'test', '2027-02-02 00:00Z',
		        '{"priceBook": null, "offerings": {"catalogue/cpu": {"resourcePricing": [{"name": "cpuHour", "margins": {"factorMilli": 2000}}]}}}',
		        2, '2027-01-01 00:00Z', '2027-02-01 00:00Z', '{"` + beta + `": {"end": "2027-01-20T02:00:00Z", "meters": ["cpuHour"]}}')`)
	db.Exec(`INSERT INTO adjustments (cluster_id, id, subscription_uid, subscription_version_id, period, billing_period, created_at, currency,
			amount_micros, kind, meter, reason)
		SELECT cluster_id, id, $1, 1, period, period, created_at, 'EUR', CASE id WHEN 'first' THEN -40000 ELSE 160000 END, 'rerate', 'cpuHour', reason
		  FROM reratings`, beta)

	// Hour 0 stays at 0.04, and hour 1 gets 2 cores × 0.03 more × the margin of 2.
	file := auditBook(t, `scheduled: [{from: "2027-01-20T01:00:00Z", rates: {cpuHour: "0.07"}}]`)
	wantTexts(t, auditOutput(t, db, 0, "rerate --id third --reason test --period 2027-01 -ocsv -f", file), "0.120000")
}

// beta has 4 core-hours at 0.05, a discount of 10% and a credit of 0.05.
func TestRerateSettlesContracts(t *testing.T) {
	db := auditedCluster(t)
	db.Account(billingtest.Account{Name: "beta", Terms: `"discounts": [{"id": "deal", "percent": "10"}], "credits": [{"id": "start", "amount": "0.05", "currency": "EUR"}]`})
	db.Exec(`INSERT INTO subscriptions (cluster_id, id, generation, valid_from, activated_at, offering_uid, offering_namespace, offering_name,
			uid, namespace, name, content_hash, spec, namespace_labels) OVERRIDING SYSTEM VALUE
		SELECT cluster_id, 200, 1, '2027-01-25', activated_at, offering_uid, offering_namespace, offering_name, uid, namespace, name, '200', spec, $1
		  FROM subscriptions WHERE id = 1`, billingtest.Tenant("beta"))
	halved := auditBook(t, `rates: {cpuHour: "0.025"}`)
	allowance := auditOffering(t, "cpu", `resourcePricing: [{name: cpuHour, monthly: {included: "3"}}]`)
	wantTexts(t, auditOutput(t, db, 0, "what-if --period 2027-01 --by account -ocsv -f", halved), "beta,EUR,0.130000,0.040000")
	wantTexts(t, auditOutput(t, db, 0, "what-if --period 2027-01 --by namespace -n beta -ocsv -f", allowance), "beta,EUR,0.200000,0.050000")
	wantTexts(t, auditOutput(t, db, 0, "rerate --period 2027-01 --reason test --id open --dry-run -f", halved), "contracts change by 0.01 EUR")

	closeMonth := func(month string) {
		p := billingtest.Period(month)
		_, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: p.Month(), Now: p.To, Allow: statements.Waivable})
		noError(t, err)
	}
	wantBooked := func(id, want string) {
		t.Helper()
		got, err := postgres.One[string](t.Context(), db.Pool, postgres.NewQuery("",
			"SELECT coalesce(string_agg(concat_ws(' ', kind, amount_micros, quantity::float), ', ' ORDER BY kind), '') FROM adjustments WHERE id = $1", id))
		noError(t, err)
		wantEqual(t, want, got)
	}
	closeMonth("2027-01")
	const rerate = "rerate --period 2027-01 --reason test --id "
	auditOutput(t, db, 0, rerate+"halved -n beta -f", halved)
	wantBooked("halved", "discount 10000, rerate -100000")
	auditOutput(t, db, 0, rerate+"allowance -f", allowance)
	wantBooked("allowance", "discount 7500, prepaid 27500, terms -75000")
	auditOutput(t, db, 0, rerate+"rated -f", auditBook(t, `customRates: [{meter: storage, class: hdd, price: "1"}]`))
	wantBooked("rated", "rerate 7700000 7")
	auditOutput(t, db, 0, "adjust --reason test --id undo --reverse allowance")
	wantBooked("undo", "discount -7500, terms 75000")
	closeMonth("2027-02")
	wantBooked("contract:2027-02", "prepaid -27500")
	verified, err := statements.Verify(t.Context(), db.Store, audit.Request{})
	noError(t, err)
	wantEqual(t, "", strings.Join(verified.Differences, "\n"))
}

// The first hour of beta became final without rows, because its usage source had a typo.
func TestVerifyAfterCorrectedSources(t *testing.T) {
	db := auditedCluster(t)
	replaceCharges(db, `DELETE FROM subscription_charges WHERE charge_source = 'cpuHour' AND window_start = '2027-01-20 00:00Z'`)
	const verify = "verify --from 2027-01-20 --to 2027-01-20T02 --subscription beta/plan"
	wantTexts(t, auditOutput(t, db, exitFailed, verify), "cpuHour: has no final row")
	db.Exec(`ALTER TABLE subscriptions DISABLE TRIGGER USER;
		INSERT INTO subscriptions (cluster_id, id, generation, valid_from, activated_at, offering_uid, offering_namespace, offering_name,
			uid, namespace, name, content_hash, spec) OVERRIDING SYSTEM VALUE
		SELECT cluster_id, 200, 2, '2027-01-20 01:30Z', activated_at, offering_uid, offering_namespace, offering_name, uid, namespace, name, '200', spec
		  FROM subscriptions WHERE id = 1;
		UPDATE subscriptions SET spec = '{"usageSources": [{"namespace": "bta"}]}' WHERE id = 1;
		UPDATE subscription_charges SET subscription_version_id = 200 WHERE subscription_version_id = 1`)
	wantTexts(t, auditOutput(t, db, 0, verify), ": 0 differences")
}
