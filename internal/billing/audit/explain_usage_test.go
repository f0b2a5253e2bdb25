package audit_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
)

// TestExplainUsage changes the fixture by SQL and checks one text that the output must
// contain and one that it must not. Unchanged, hour 10 has 37,438 micros (millionths of a
// euro) of CPU, and the day totals 70,037,438 with its two fees.
//
// windowHour marks that hour's CPU as averaged over the whole hour, not over each pod's
// run time. typo adds a misspelled namespace to spec.usageSources at 11:30.
func TestExplainUsage(t *testing.T) {
	const (
		day        = "2026-04-01"
		allowEdits = "ALTER TABLE subscription_charges DISABLE TRIGGER finalized_charge_is_history;"
		windowHour = `INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, updated_at, cpu_average, name_matching)
			VALUES ('test', 'namespace,pod,container', '2026-04-01T10:00:00Z', 'final', 3, now(), 'window', 1);`
		typo = `INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, activated_at,
			       offering_namespace, offering_name, offering_uid, spec)
			SELECT cluster_id, namespace, name, uid, 2, 'b', '2026-04-01T11:30:00Z', activated_at, offering_namespace, offering_name, offering_uid,
			       '{"usageSources": [{"namespace": "team-b"}, {"namespace": "shopp"}]}' FROM subscriptions;`
		unmatched = `Usage source {namespace: "shopp"} matched no workload in this day.`
	)
	cases := map[string]struct{ change, period, want, not string }{
		"UnmatchedSource":         {typo, day, unmatched, "team-b"},
		"UnmatchedWithoutCharges": {typo + allowEdits + "DELETE FROM subscription_charges", day, unmatched + "\n\nNo charges.", "StatefulSet"},
		"BeforeTheEdit":           {typo, day + "T10", "37438 micros, as recorded", "shopp"},
		"AfterRetention":          {typo + "DELETE FROM provider_allocations", day, "day total", "Usage source"},
		// Two pods count as one core-hour each, however long they ran. At their two prices,
		// that is 35650 + 38332 micros.
		"WindowAverage": {windowHour, day + "T10", "Exact       73982 micros", "Usage source"},
		"SchemaWithoutRules": {
			"ALTER TABLE allocation_hours DROP COLUMN cpu_average, DROP COLUMN name_matching",
			day + "T10", "37438 micros, as recorded", "whole hour",
		},
		"SchemaWithoutRequests": {
			"ALTER TABLE provider_allocations DROP COLUMN cpu_core_request_avg, DROP COLUMN ram_bytes_request_avg",
			day + "T10", "37438 micros, as recorded", "request",
		},
		"ChargedByOlderCollector": {
			windowHour + `DELETE FROM usage_claims;
			INSERT INTO usage_claims (hour, counted_at, cluster_id, aggregation, meter, measured, unclaimed, unrated)
			VALUES ('2026-04-01T10:00:00Z', now(), 'test', 'namespace,pod,container', 'cpuHour', 8, 7, 0)`,
			day + "T10", "37438 micros, as recorded", "DIFFERENT",
		},
		"TwoCurrencies": {
			allowEdits + "UPDATE subscription_charges SET currency = 'JPY' WHERE amount_micros = 40000000",
			day, "40000000 micros  JPY\n", "day total",
		},
		"TwoCurrenciesInOneRow": {
			allowEdits + `DELETE FROM subscription_charges WHERE charge_source <> 'cpuHour'; UPDATE subscription_charges SET currency = NULL`,
			day, "No total", "day total",
		},
		"FeeWithoutPriceBook": {
			allowEdits + "UPDATE subscription_charges SET currency = NULL WHERE amount_micros = 40000000",
			day, "70037438 micros", "No total",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			db, settings := newFixture(t)
			db.Run(t, tc.change)
			var out strings.Builder
			if err := audit.Explain(t.Context(), settings, audit.ExplainRequest{Subscription: orders, Period: period(t, tc.period)}, &out); err != nil {
				t.Fatal(err)
			}
			if got := out.String(); !strings.Contains(got, tc.want) || strings.Contains(got, tc.not) {
				t.Errorf("want %q and no %q in:\n%s", tc.want, tc.not, got)
			}
		})
	}
}
