package audit_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// The docs quote the golden files, so update both together.
var update = flag.Bool("update", false, "update the golden files")

const orders = "30000000-0000-4000-8000-000000000001"

// newFixture returns a database loaded with testdata/world.sql. It has one Subscription,
// team-a/orders, with three final (immutable) charges on 2026-04-01: fees of 30 EUR (45
// minutes of hour 09) and 40 EUR, and 37,438 micros (millionths of a euro) of CPU. That
// is 70,037,438 micros. Its watermark, the latest final hour, is 10:00.
func newFixture(t *testing.T) (pgtest.DB, audit.Settings) {
	t.Helper()
	db := pgtest.Database(t)
	text, err := os.ReadFile("testdata/world.sql")
	if err != nil {
		t.Fatal(err)
	}
	db.Run(t, string(text))
	return db, audit.Settings{
		Database: postgres.Config{DSN: db.DSN}, ClusterID: "test", Aggregation: collection.DefaultAggregation,
	}
}

// TestVerify corrupts correct charges and checks the reported differences. A closing tick
// is the last fee of a deactivated Subscription. If it is written in advance, its row is
// marked closeOut.
func TestVerify(t *testing.T) {
	const allowEdits = `ALTER TABLE subscription_charges DISABLE TRIGGER finalized_charge_is_history;`
	cases := map[string]struct {
		reason  string
		change  string
		request audit.Request
		want    []string
		rows    int64
		amount  string
	}{
		"AsCharged": {
			reason: "The unmodified fixture has no differences.",
			rows:   3, amount: "70037438",
		},
		"Amount": {
			reason: "Rounding each row down would give a micro less.",
			change: allowEdits + `UPDATE subscription_charges SET amount_micros = 37437 WHERE charge_source = 'cpuHour'`,
			want:   []string{"2026-04-01T10:00:00Z cpuHour: amount is 37437, should be 37438"},
			rows:   3, amount: "70037438",
		},
		"Missing": {
			reason: "An hour covered by the watermark must have its fee row.",
			change: allowEdits + `DELETE FROM subscription_charges WHERE charge_source = 'subscription' AND amount_micros = 40000000`,
			want:   []string{"2026-04-01T10:00:00Z subscription: has no final row, should be 40000000 micros"},
			rows:   2, amount: "70037438",
		},
		"LastHours": {
			reason: "The watermark reveals that the latest rows are missing, as after a restore.",
			change: allowEdits + `DELETE FROM subscription_charges WHERE window_start = '2026-04-01T10:00:00Z'`,
			want: []string{
				"2026-04-01T10:00:00Z subscription: has no final row, should be 40000000 micros",
				"2026-04-01T10:00:00Z cpuHour: has no final row, should be 37438 micros",
			},
			rows: 1, amount: "70037438",
		},
		"TooMany": {
			reason: "The Offering does not price this meter.",
			change: `INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
			          quantity, currency, finalized, offering_version_id, subscription_version_id, created_at, updated_at)
			        SELECT cluster_id, subscription_uid, window_start, window_end, 'gpuHour', 7, 1, currency, true, offering_version_id,
			               subscription_version_id, created_at, updated_at
			          FROM subscription_charges WHERE charge_source = 'cpuHour'`,
			want: []string{"2026-04-01T10:00:00Z gpuHour: has a row of 7 micros, should have none"},
			rows: 4, amount: "70037438",
		},
		"BeyondTheWatermark": {
			reason: "A final usage row cannot be later than the watermark.",
			change: `INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
			          quantity, currency, finalized, offering_version_id, subscription_version_id, created_at, updated_at)
			        SELECT cluster_id, subscription_uid, window_start + interval '3 days', window_end + interval '3 days', charge_source, 7, 1,
			               currency, true, offering_version_id, subscription_version_id, created_at, updated_at
			          FROM subscription_charges WHERE charge_source = 'cpuHour'`,
			want: []string{"2026-04-04T10:00:00Z cpuHour: has a row of 7 micros, should have none"},
			rows: 4, amount: "70037438",
		},
		"UnrecordedUID": {
			reason: "A row with an unrecorded UID is reported, and the others are still compared.",
			change: allowEdits + `
			        INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
			          quantity, currency, finalized, offering_version_id, subscription_version_id, created_at, updated_at)
			        SELECT cluster_id, '2fffffff-0000-4000-8000-000000000001', window_start, window_end, charge_source, 7, 1, currency, true,
			               offering_version_id, subscription_version_id, created_at, updated_at
			          FROM subscription_charges WHERE charge_source = 'cpuHour';
			        UPDATE subscription_charges SET amount_micros = 37437 WHERE amount_micros = 37438`,
			want: []string{
				"unrecorded (2fffffff-0000-4000-8000-000000000001) 2026-04-01T10:00:00Z cpuHour: has a row of 7 micros, and no version of such a Subscription is recorded",
				"2026-04-01T10:00:00Z cpuHour: amount is 37437, should be 37438",
			},
			rows: 4, amount: "70037438",
		},
		"UnrecordedUIDSelected": {
			reason: "Selecting an unrecorded UID that has charges reports them as differences.",
			change: `INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
			          quantity, currency, finalized, offering_version_id, subscription_version_id, created_at, updated_at)
			        SELECT cluster_id, '2fffffff-0000-4000-8000-000000000001', window_start, window_end, charge_source, 7, 1, currency, true,
			               offering_version_id, subscription_version_id, created_at, updated_at
			          FROM subscription_charges WHERE charge_source = 'cpuHour'`,
			request: audit.Request{UID: "2fffffff-0000-4000-8000-000000000001"},
			want: []string{
				"unrecorded (2fffffff-0000-4000-8000-000000000001) 2026-04-01T10:00:00Z cpuHour: has a row of 7 micros, and no version of such a Subscription is recorded",
			},
			rows: 1, amount: "0",
		},
		"Measurement": {
			reason: "An allocation was modified after it was charged.",
			change: `UPDATE provider_allocations SET cpu_core_usage_avg = 2 WHERE pod = 'orders-1' AND namespace = 'team-a'`,
			want: []string{
				"2026-04-01T10:00:00Z cpuHour: amount is 37438, should be 62992",
				"2026-04-01T10:00:00Z cpuHour: quantity is 1, should be 1.666666666666",
				`2026-04-01T10:00:00Z cpuHour: details is {"books":[{"currency":"EUR","quantity":"0.333333333333","pricebookId":1,"unitPriceMicros":35650},` +
					`{"currency":"EUR","quantity":"0.666666666666","pricebookId":2,"unitPriceMicros":38332}]}, should be ` +
					`{"books":[{"pricebookId":1,"currency":"EUR","unitPriceMicros":35650,"quantity":"0.333333333333"},` +
					`{"pricebookId":2,"currency":"EUR","unitPriceMicros":38332,"quantity":"1.333333333333"}]}`,
			},
			rows: 3, amount: "70062992",
		},
		"ClosedOut": {
			reason: "The closing tick of a deactivated Subscription may be later than the watermark.",
			change: `INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, activated_at, deactivated_at,
			          offering_namespace, offering_name, offering_uid, spec)
			        SELECT cluster_id, namespace, name, uid, 2, 'b', valid_from + interval '2 hours', activated_at, '2026-04-01T11:20:00Z',
			               offering_namespace, offering_name, offering_uid, spec FROM subscriptions;
			        INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
			          quantity, unit_price_micros, currency, finalized, offering_version_id, subscription_version_id, details, created_at, updated_at)
			        SELECT cluster_id, subscription_uid, '2026-04-01T11:00:00Z', '2026-04-01T12:00:00Z', charge_source, amount_micros,
			               quantity, unit_price_micros, currency, true, offering_version_id, 2, '{"closeOut": true}', created_at, updated_at
			          FROM subscription_charges WHERE amount_micros = 40000000`,
			rows: 4, amount: "110037438",
		},
		"OutsideRange": {
			reason:  "Rows outside the requested range are ignored.",
			change:  allowEdits + `UPDATE subscription_charges SET amount_micros = 1 WHERE charge_source = 'cpuHour'`,
			request: audit.Request{To: period(t, "2026-04-01T10").Start},
			rows:    1, amount: "30000000",
		},
		"NoCharges": {
			reason: "A database without charges has no differences.",
			change: allowEdits + `DELETE FROM subscription_charges; DELETE FROM subscription_watermarks`,
			amount: "0",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			db, settings := newFixture(t)
			if tc.change != "" {
				db.Run(t, tc.change)
			}
			var out bytes.Buffer
			got, err := audit.Verify(t.Context(), settings, tc.request, &out)
			if err != nil {
				t.Fatal(err)
			}
			var lines []string
			for line := range strings.Lines(out.String()) {
				lines = append(lines, strings.TrimPrefix(strings.TrimSpace(line), "team-a/orders ("+orders+") "))
			}
			if diff := cmp.Diff(tc.want, lines); diff != "" {
				t.Errorf("%s\nDifferences: -want, +got:\n%s", tc.reason, diff)
			}
			if got.Rows != tc.rows || got.Amount.String() != tc.amount || got.Differences != int64(len(tc.want)) {
				t.Errorf("%s\nWant %d rows, %s micros and %d differences, got %+v", tc.reason, tc.rows, tc.amount, len(tc.want), got)
			}
		})
	}
}

// TestVerifyFarAhead checks that a closing tick fifty years ahead is compared without
// scanning the hours in between.
func TestVerifyFarAhead(t *testing.T) {
	db, settings := newFixture(t)
	db.Run(t, `
		SELECT finops_ensure_months('2076-04-01', '2076-04-01');
		INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
		       quantity, unit_price_micros, currency, finalized, offering_version_id, subscription_version_id, details, created_at, updated_at)
		SELECT cluster_id, subscription_uid, '2076-04-01T11:00:00Z', '2076-04-01T12:00:00Z', charge_source, amount_micros - 1,
		       quantity, unit_price_micros, currency, true, offering_version_id, subscription_version_id, '{"closeOut": true}', created_at, updated_at
		  FROM subscription_charges WHERE amount_micros = 40000000`)
	var sent pgtest.FaultTracer
	settings.Database.Tracer = &sent
	var out bytes.Buffer
	got, err := audit.Verify(t.Context(), settings, audit.Request{}, &out)
	if err != nil {
		t.Fatal(err)
	}
	if got.Rows != 4 || !strings.Contains(out.String(), "2076-04-01T11:00:00Z subscription: amount is 39999999, should be 40000000") {
		t.Errorf("Verify() = %+v, want a difference in 2076:\n%s", got, &out)
	}
	if n := sent.Count(); n == 0 || n > 40 {
		t.Errorf("Verify sent %d statements for two days with rows", n)
	}
}

// usageQueryHook calls do once when Verify prepares the usage query, after it has
// read the versions and watermarks.
type usageQueryHook struct {
	once sync.Once
	do   func()
}

func (m *usageQueryHook) TraceQueryStart(ctx context.Context, _ *pgx.Conn, q pgx.TraceQueryStartData) context.Context {
	if strings.Contains(q.SQL, "SET enable_nestloop") {
		m.once.Do(m.do)
	}
	return ctx
}

func (*usageQueryHook) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// TestVerifyDuringARun finalizes rows of a lagging and a new Subscription while Verify
// runs. It must skip those rows, and the next Verify must include them.
func TestVerifyDuringARun(t *testing.T) {
	const fees = `INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, activated_at,
		       offering_namespace, offering_name, offering_uid, spec)
		SELECT cluster_id, namespace, '%[1]s', '30000000-0000-4000-8000-00000000000%[2]d', 1, 'a', valid_from, activated_at,
		       offering_namespace, offering_name, offering_uid, '{}' FROM subscriptions WHERE name = 'orders';
		INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
		       quantity, unit_price_micros, currency, finalized, offering_version_id, subscription_version_id, details, created_at, updated_at)
		SELECT cluster_id, '30000000-0000-4000-8000-00000000000%[2]d', window_start, window_end, charge_source, amount_micros,
		       quantity, unit_price_micros, currency, true, offering_version_id, (SELECT id FROM subscriptions WHERE name = '%[1]s'), details,
		       created_at, updated_at FROM subscription_charges WHERE subscription_uid = '` + orders + `' AND charge_source = 'subscription';
		INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
		VALUES ('test', '30000000-0000-4000-8000-00000000000%[2]d', '2026-04-01T10:00:00Z', '2026-04-01T12:00:00Z');`
	db, settings := newFixture(t)
	db.Run(t, fmt.Sprintf(fees, "other", 2)+`
		ALTER TABLE subscription_charges DISABLE TRIGGER finalized_charge_is_history;
		UPDATE subscription_charges SET finalized = false WHERE subscription_uid = '`+orders+`' AND window_start = '2026-04-01T10:00:00Z';
		UPDATE subscription_watermarks SET finalized_through = '2026-04-01T09:00:00Z' WHERE subscription_uid = '`+orders+`'`)
	verify := func(settings audit.Settings) audit.Result {
		t.Helper()
		var out bytes.Buffer
		got, err := audit.Verify(t.Context(), settings, audit.Request{}, &out)
		if err != nil {
			t.Fatal(err)
		}
		if got.Differences != 0 {
			t.Errorf("unexpected differences:\n%s", &out)
		}
		return got
	}

	ran := settings
	ran.Database.Tracer = &usageQueryHook{do: func() {
		db.Run(t, fmt.Sprintf(fees, "new", 0)+`
			UPDATE subscription_charges SET finalized = true;
			UPDATE subscription_watermarks SET finalized_through = '2026-04-01T10:00:00Z'`)
	}}
	if got := verify(ran); got.Rows != 3 {
		t.Errorf("Want the 3 rows that were final before, got %+v", got)
	}
	if got := verify(settings); got.Rows != 7 || got.Amount.String() != "210037438" {
		t.Errorf("Want 7 rows of 210037438 micros afterwards, got %+v", got)
	}
}

// TestVerifyUnknownUID checks that an unknown UID is an error, not an empty success.
func TestVerifyUnknownUID(t *testing.T) {
	_, settings := newFixture(t)
	for _, uid := range []string{"30000000-0000-4000-8000-00000000000f", "orders"} {
		_, err := audit.Verify(t.Context(), settings, audit.Request{UID: uid}, &bytes.Buffer{})
		if want := fmt.Sprintf("cannot find subscription uid %q", uid); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Verify(%q): want an error with %q, got %v", uid, want, err)
		}
	}
}

// TestVerifyUnknownCluster covers a wrong or missing CLUSTER_ID.
func TestVerifyUnknownCluster(t *testing.T) {
	db, settings := newFixture(t)
	if err := postgres.ClaimCluster(t.Context(), db.Pool, postgres.Owner{ClusterID: "blue", Identity: "a"}); err != nil {
		t.Fatal(err)
	}
	settings.ClusterID = "elsewhere"
	_, err := audit.Verify(t.Context(), settings, audit.Request{}, &bytes.Buffer{})
	if want := `cluster "elsewhere" not found; known clusters: ["blue"]`; err == nil || err.Error() != want {
		t.Errorf("Verify: want the error %s, got %v", want, err)
	}

	settings.ClusterID = "blue"
	if got, err := audit.Verify(t.Context(), settings, audit.Request{}, &bytes.Buffer{}); err != nil || got.Rows != 0 {
		t.Errorf("Verify() of a cluster without Subscriptions = %+v, %v, want no rows and no error", got, err)
	}
}

// TestExplain compares the output with the golden files.
func TestExplain(t *testing.T) {
	_, settings := newFixture(t)
	cases := map[string]struct {
		subscription, period string
		source               meter.Name
	}{
		"month":      {"team-a/orders", "2026-04", ""},
		"usage-hour": {"team-a/orders", "2026-04-01T10", meter.CPUHour},
		"fee-hour":   {orders, "2026-04-01T09:00:00Z", meter.Subscription},
		"nothing":    {orders, "2026-04-02", ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var out bytes.Buffer
			q := audit.ExplainRequest{Subscription: tc.subscription, Period: period(t, tc.period), Source: tc.source}
			if err := audit.Explain(t.Context(), settings, q, &out); err != nil {
				t.Fatal(err)
			}
			file := filepath.Join("testdata", "explain-"+name+".txt")
			if *update {
				if err := os.WriteFile(file, out.Bytes(), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(want), out.String()); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", file, diff)
			}
		})
	}
}

func TestExplainUnknownName(t *testing.T) {
	_, settings := newFixture(t)
	err := audit.Explain(t.Context(), settings, audit.ExplainRequest{Subscription: "team-a/none", Period: period(t, "2026-04")}, &bytes.Buffer{})
	if err == nil || !strings.Contains(err.Error(), `cannot find subscription "team-a/none"`) {
		t.Errorf("Explain() = %v, want a not-found error", err)
	}
}

func TestParsePeriod(t *testing.T) {
	cases := map[string]struct {
		reason, text, start, end string
	}{
		"Month":      {"A leap year's February has 29 days.", "2028-02", "2028-02-01T00:00:00Z", "2028-03-01T00:00:00Z"},
		"Day":        {"The last day of a month.", "2026-04-30", "2026-04-30T00:00:00Z", "2026-05-01T00:00:00Z"},
		"Hour":       {"The short form.", "2026-04-01T10", "2026-04-01T10:00:00Z", "2026-04-01T11:00:00Z"},
		"Instant":    {"RFC 3339, as in a status.", "2026-04-01T10:00:00Z", "2026-04-01T10:00:00Z", "2026-04-01T11:00:00Z"},
		"OtherZone":  {"An offset is converted to UTC.", "2026-04-01T12:00:00+02:00", "2026-04-01T10:00:00Z", "2026-04-01T11:00:00Z"},
		"Psql":       {"As psql prints it.", "2027-01-10 10:00:00+00", "2027-01-10T10:00:00Z", "2027-01-10T11:00:00Z"},
		"PsqlIndia":  {"An offset with minutes.", "2027-01-10 15:30:00+05:30", "2027-01-10T10:00:00Z", "2027-01-10T11:00:00Z"},
		"NoOffset":   {"UTC is assumed.", "2027-01-10T10:00", "2027-01-10T10:00:00Z", "2027-01-10T11:00:00Z"},
		"Go":         {"As Go prints it.", "2027-01-10 10:00:00 +0000 UTC", "2027-01-10T10:00:00Z", "2027-01-10T11:00:00Z"},
		"HalfAnHour": {"The time must be a whole hour.", "2026-04-01T10:30:00Z", "", ""},
		"Year":       {"A year is not a supported period.", "2026", "", ""},
		"YearBefore": {"In UTC, this is in the year -1.", "0000-01-01 0+01", "", ""},
		"YearAfter":  {"In UTC, this is in the year 10000.", "9999-12-31T23-01", "", ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			p, err := audit.ParsePeriod(tc.text)
			got := []string{"", ""}
			if err == nil {
				got = []string{p.Start.Format("2006-01-02T15:04:05Z"), p.End.Format("2006-01-02T15:04:05Z")}
			}
			if diff := cmp.Diff([]string{tc.start, tc.end}, got); diff != "" {
				t.Errorf("%s\nParsePeriod(%q): -want, +got:\n%s", tc.reason, tc.text, diff)
			}
		})
	}
}

func TestFromEnvironment(t *testing.T) {
	cases := map[string]struct {
		reason string
		env    map[string]string
		want   string
	}{
		"Complete":  {"Only the connection string is required.", map[string]string{"POSTGRES_CONNECTION_STRING": "postgres://x"}, ""},
		"Missing":   {"The error names the missing variable.", nil, "environment variable POSTGRES_CONNECTION_STRING must be set"},
		"Aggregate": {"The error names the invalid variable.", map[string]string{"POSTGRES_CONNECTION_STRING": "x", "OPENCOST_AGGREGATE": "no such"}, "environment variable OPENCOST_AGGREGATE"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			_, err := audit.FromEnvironment(func(name string) string { return tc.env[name] })
			if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("%s\nFromEnvironment(...): want %q, got %v", tc.reason, tc.want, err)
			}
		})
	}
}

func period(t *testing.T, text string) audit.Period {
	t.Helper()
	p, err := audit.ParsePeriod(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}
