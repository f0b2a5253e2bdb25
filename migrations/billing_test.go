package migrations_test

import (
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

const november, december = "2026-11-01T00:00:00Z", "2026-12-01T00:00:00Z"

// billingTables hold month-end billing, in the order of their foreign keys. Closing a
// month (a close) issues statements, which are invoices, and records each
// Subscription's last billed hour (its cut-off). Adjustments correct amounts, and a
// re-rating derives adjustments from other prices.
var billingTables = []string{"billing_periods", "billing_cutoffs", "statements", "statement_lines", "adjustments", "reratings", "rerated_quantities", "idle_pools"}

// billingRows holds a valid row of each table, without its cluster_id.
var billingRows = map[string]record{
	"billing_periods": {"period": november, "closed_at": december, "grace": "0", "statement_count": 1, "format_version": 1, "issuer": "Platform"},
	"billing_cutoffs": {"period": november, "subscription_uid": uid, "first_hour": november, "last_hour": "2026-11-30T23:00:00Z"},
	"statements": {
		"serial": 1, "number": "default-000001", "period": november, "namespace": "team-a", "currency": "EUR",
		"exact_micros": 5000, "total_micros": 10000, "minor_digits": 2,
	},
	"statement_lines": {
		"serial": 1, "line": 1, "period": november, "subscription_uid": uid, "subscription_version_id": 1, "name": "web",
		"offering": "catalog/base", "kind": "charge", "meter": "cpuHour", "exact_micros": 5000, "amount_micros": 10000,
	},
	"adjustments": {
		"id": "c2", "reverses": "c1", "kind": "credit", "period": november, "billing_period": december, "created_at": december,
		"subscription_uid": uid, "subscription_version_id": 1, "amount_micros": 1, "currency": "EUR", "reason": "Outage",
	},
	"rerated_quantities": {
		"rerating_id": "r1", "subscription_uid": uid, "subscription_version_id": 1, "offering_version_id": 1, "hour": november,
		"meter": "cpuHour", "quantity": 1, "billed": -1, "unbilled": 1,
	},
	"reratings":  {"id": "r1", "period": november, "created_at": december, "reason": "Typo", "namespaces": []string{}, "prices": record{}},
	"idle_hours": {"hour": november, "updated_at": december, "meter": "cpuHour", "amount_micros": 1, "currency": "EUR"},
	"allocation_costs": {
		"hour": november, "whole": true, "aggregation": "namespace", "kind": "cpuHour", "currency": "EUR", "namespaces": []string{"a"}, "amounts_micros": []int{1},
	},
	"idle_pools":              {"period": november, "meter": "cpuHour", "currency": "EUR", "idle_micros": 1, "measured": 1, "billed": 1},
	"month_close_progress":    {"first_month": november, "queued_until": november, "costjob_uid": uid},
	"deliveries":              {"period": november, "channel": "mail", "number": "default-000001"},
	"subscription_namespaces": {"subscription_uid": uid, "namespace_uid": uid},
	"cloud_deliveries": {
		"source": "aws", "period": november, "delivered_at": december, "imported_at": december, "covered_until": december, "exchange_rates": record{},
	},
	"cloud_costs": {
		"delivery_id": 1, "first_day": november, "end_day": december, "row_count": 1, "excluded": false, "namespace": "team-a", "service": "RDS",
		"currency": "USD", "amount": 1, "usage_amount": 1,
	},
	"cloud_exports": {
		"source": "aws", "period": november, "delivered_at": december, "checked_at": december, "covered_until": december, "row_count": 1,
		"tagged_rows": 1, "stray_rows": 0, "digest": 1, "settings": record{}, "sample": []int{}, "replaced": []int{},
	},
	"controller_rules": {
		"updated_at": november, "enforce_allow_override": true, "detect_parent_cycles": true, "target_same_namespace_only": true,
		"target_kinds": []string{},
	},
}

// billingViolations lists, by constraint name, changes to a valid row that must violate
// that constraint.
var billingViolations = map[string][]violation{
	"cluster_is_named": {
		{"", "billing_periods", record{"cluster_id": ""}},
		{"", "reratings", record{"cluster_id": ""}},
		{"", "subscription_namespaces", record{"cluster_id": ""}},
		{"", "controller_rules", record{"cluster_id": ""}},
		{"", "month_close_progress", record{"cluster_id": ""}},
	},
	"month_is_delivered_once":  {{"", "cloud_deliveries", record{}}},
	"cost_names_its_delivery":  {{"", "cloud_costs", record{"delivery_id": 99}}},
	"export_names_its_source":  {{"", "cloud_exports", record{}}},
	"delivery_names_its_close": {{"", "deliveries", record{"period": december}}},
	"channel_is_known":         {{"", "deliveries", record{"channel": "fax"}}},
	"delivery_state_is_known":  {{"", "deliveries", record{"state": "lost"}}},
	"export_is_not_mailed":     {{"It has every account's charges.", "deliveries", record{"number": ""}}},
	"delivered_has_evidence":   {{"", "deliveries", record{"state": "delivered"}}},
	"period_is_a_month": {
		{"Months are aligned in UTC.", "billing_periods", record{"period": "2026-11-01T00:00:00+01:00"}},
		{"", "adjustments", record{"billing_period": "2026-12-02T00:00:00Z"}},
	},
	"currency_is_a_code": {
		{"", "billing_periods", record{"assumed_currency": "eur"}},
		{"", "statements", record{"currency": "eur"}},
		{"", "adjustments", record{"currency": "eur"}},
	},
	"hours_are_in_order": {
		{"A close bills no hour of a later month.", "billing_cutoffs", record{"last_hour": december}},
		{"", "billing_cutoffs", record{"first_hour": december}},
	},
	"amount_and_currency_go_together":   {{"", "idle_hours", record{"currency": nil}}},
	"namespaces_have_amounts":           {{"", "allocation_costs", record{"amounts_micros": []int{}}}},
	"meter_has_capacity":                {{"", "idle_hours", record{"meter": "pvGbHour"}}},
	"rate_not_negative":                 {{"", "idle_hours", record{"rate_micros": -1}}},
	"quantity_names_its_rerating":       {{"", "rerated_quantities", record{"rerating_id": "r2"}}},
	"pool_names_its_close":              {{"", "idle_pools", record{"period": december}}},
	"issuer_is_named":                   {{"", "billing_periods", record{"issuer": ""}}},
	"cutoff_names_its_close":            {{"", "billing_cutoffs", record{"period": december}}},
	"number_is_issued_once":             {{"", "statements", record{"serial": 2}}},
	"statement_names_its_close":         {{"", "statements", record{"serial": 2, "number": "default-000002", "period": december}}},
	"serial_is_positive":                {{"", "statements", record{"serial": 0}}},
	"minor_unit_is_whole_micros":        {{"", "statements", record{"minor_digits": 7}}},
	"line_names_its_statement":          {{"", "statement_lines", record{"serial": 2}}},
	"line_is_positive":                  {{"", "statement_lines", record{"line": 0}}},
	"line_is_charge_or_adjustment":      {{"", "statement_lines", record{"kind": "credit"}}, {"", "statement_lines", record{"adjustment_id": "c1"}}},
	"amount_not_zero":                   {{"", "statement_lines", record{"exact_micros": 0}}, {"", "adjustments", record{"amount_micros": 0}}},
	"adjustment_is_reversed_once":       {{"", "adjustments", record{"id": "c3"}}},
	"adjustment_names_its_subscription": {{"", "adjustments", record{"id": "c3", "reverses": "c2", "subscription_version_id": 99}}},
	"id_is_valid":                       {{"", "adjustments", record{"id": "C1"}}, {"Only idle shares have this id.", "adjustments", record{"id": "idle:2026-11"}}},
	"kind_is_known":                     {{"", "adjustments", record{"kind": "charge"}}},
	"adjustment_has_a_payer":            {{"", "adjustments", record{"subscription_uid": nil}}},
	"meter_is_known":                    {{"", "adjustments", record{"meter": "CPU"}}},
	"credit_is_negative":                {{"Only the reversal of a credit is positive.", "adjustments", record{"reverses": nil}}},
	"reason_is_given":                   {{"", "adjustments", record{"reason": ""}}},
	"periods_are_in_order":              {{"", "adjustments", record{"period": december, "billing_period": november}}},
}

func billingRow(table string) record { return billingRows[table].with(record{"cluster_id": "default"}) }

func seedBilling(t *testing.T) *pgxpool.Pool {
	t.Helper()
	db := pgtest.Database(t).Pool
	seedVersions(t, db)
	for _, table := range append([]string{"subscription_namespaces", "controller_rules", "cloud_deliveries"}, billingTables...) {
		if err := insert(t, db, table, billingRow(table)); err != nil {
			t.Fatalf("cannot insert into %s: %v", table, err)
		}
	}
	return db
}

func TestBillingConstraints(t *testing.T) {
	db := seedBilling(t)
	for constraint, cases := range billingViolations {
		for _, tc := range cases {
			if err := insert(t, db, tc.table, billingRow(tc.table).with(tc.change)); violatedConstraint(err) != constraint {
				t.Errorf("%s\n%s %v: got %v, want a violation of %s", tc.reason, tc.table, tc.change, err, constraint)
			}
		}
	}
}

// The replica role, in which logical replication applies changes, skips ordinary triggers.
func TestBillingTablesAreImmutable(t *testing.T) {
	db := seedBilling(t)
	for _, role := range []string{"origin", "replica"} {
		for _, table := range billingTables {
			for sql, want := range map[string]string{
				"UPDATE " + table + " SET cluster_id = cluster_id": "billing_is_append_only",
				"DELETE FROM " + table:                             "billing_is_append_only",
				"TRUNCATE " + table + " CASCADE":                   "billing_is_not_truncated",
			} {
				if _, err := db.Exec(t.Context(), "SET LOCAL session_replication_role = "+role+"; "+sql); violatedConstraint(err) != want {
					t.Errorf("%s as %s: got %v, want a violation of %s", sql, role, err, want)
				}
			}
		}
	}
}

func TestDetailsOfStatementsBlockTheDownMigration(t *testing.T) {
	down, err := os.ReadFile("0040_statement_details.down.sql")
	if err != nil {
		t.Fatal(err)
	}
	const closeDecember = `INSERT INTO billing_periods (cluster_id, period, closed_at, grace, statement_count, format_version, issuer)
		VALUES ('default', '2026-12-01Z', '2027-01-02Z', '0', 0, 3, 'Platform');`
	if _, err := seedBilling(t).Exec(t.Context(), closeDecember+string(down)); err == nil || !strings.Contains(err.Error(), "no_statement_has_details") {
		t.Errorf("got %v, want a violation of no_statement_has_details", err)
	}
}
