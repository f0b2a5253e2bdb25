package migrations_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestHistoryIsImmutable tries to modify final charges and the stored versions of
// the objects they were computed from. want names the trigger or constraint that
// must reject the statement.
func TestHistoryIsImmutable(t *testing.T) {
	cases := map[string]struct {
		reason string
		sql    string
		want   string
	}{
		"UpdateFinalized": {
			reason: "A final charge cannot be updated.",
			sql:    "UPDATE subscription_charges SET amount_micros = 2 WHERE finalized",
			want:   "finalized_charge_is_history",
		},
		"Reopen": {
			reason: "A final charge cannot become provisional.",
			sql:    "UPDATE subscription_charges SET finalized = false WHERE finalized",
			want:   "finalized_charge_is_history",
		},
		"TouchFinalized": {
			reason: "An update that changes nothing still rewrites the row.",
			sql:    "UPDATE subscription_charges SET amount_micros = amount_micros WHERE finalized",
			want:   "finalized_charge_is_history",
		},
		"DeleteFinalized": {
			reason: "A final charge cannot be deleted.",
			sql:    "DELETE FROM subscription_charges WHERE finalized",
			want:   "finalized_charge_is_history",
		},
		"UpdatePartition": {
			reason: "Partitions are protected when addressed directly.",
			sql:    "UPDATE subscription_charges_2026_11 SET amount_micros = 2 WHERE finalized",
			want:   "finalized_charge_is_history",
		},
		"MoveToAnotherPartition": {
			reason: "An update across partitions runs as a delete and an insert.",
			sql:    "UPDATE subscription_charges SET window_start = window_start + interval '31 days', window_end = window_end + interval '31 days' WHERE finalized",
			want:   "finalized_charge_is_history",
		},
		"Upsert": {
			reason: "An unconditional upsert cannot overwrite a final charge.",
			sql: `INSERT INTO subscription_charges
				SELECT * FROM subscription_charges WHERE finalized
				ON CONFLICT (cluster_id, subscription_uid, window_start, charge_source) DO UPDATE SET amount_micros = 2`,
			want: "finalized_charge_is_history",
		},
		"Replica": {
			reason: "The trigger also fires in replica mode, which disables ordinary triggers.",
			sql:    "SET LOCAL session_replication_role = replica; UPDATE subscription_charges SET amount_micros = 2 WHERE finalized",
			want:   "finalized_charge_is_history",
		},
		"TruncateAll": {
			reason: "TRUNCATE bypasses row triggers.",
			sql:    "TRUNCATE subscription_charges",
			want:   "charges_are_not_truncated",
		},
		"TruncatePartition": {
			reason: "Truncating a partition bypasses the parent's statement triggers.",
			sql:    "TRUNCATE subscription_charges_2026_11",
			want:   "charges_are_not_truncated",
		},
		"TruncateCascade": {
			reason: "TRUNCATE CASCADE reaches the charges through a foreign key.",
			sql:    "TRUNCATE offerings CASCADE",
			want:   "charges_are_not_truncated",
		},
		"DeleteVersion": {
			reason: "A referenced Offering version cannot be deleted.",
			sql:    "DELETE FROM offerings",
			want:   "charge_names_its_offering",
		},
		"DeleteSubscriptionVersion": {
			reason: "A referenced Subscription version cannot be deleted.",
			sql:    "DELETE FROM subscriptions",
			want:   "charge_names_its_subscription",
		},
		"ChangeRates": {
			reason: "Changed rates require a new row.",
			sql:    "UPDATE pricebooks SET cpu_hour_micros = 1",
			want:   "pricebook_is_append_only",
		},
		"ChangeTerms": {
			reason: "Explaining a charge requires its original terms.",
			sql:    `UPDATE offerings SET spec = '{"price": 0}'`,
			want:   "offering_version_is_history",
		},
		"ChangeTenant": {
			reason: "Charges stay attributed to the tenant at the time of billing.",
			sql:    `UPDATE subscriptions SET namespace_labels = '{"stakater.com/tenant": "other"}'`,
			want:   "subscription_version_is_history",
		},
	}
	db := pgtest.Database(t)
	seedVersions(t, db.Pool)
	if err := insert(t, db.Pool, "subscription_charges", validRows["subscription_charges"]); err != nil {
		t.Fatal(err)
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			conn := connect(t, db.DSN)
			// A multi-statement query runs as one transaction, which SET LOCAL needs.
			_, err := conn.PgConn().Exec(t.Context(), tc.sql).ReadAll()
			if diff := cmp.Diff(tc.want, violatedConstraint(err)); diff != "" {
				t.Errorf("%s\n%s: %v\n-want, +got:\n%s", tc.reason, tc.sql, err, diff)
			}
		})
	}
}

func TestHistoryAllowsRoutineChanges(t *testing.T) {
	db := pgtest.Database(t)
	seedVersions(t, db.Pool)
	final := validRows["subscription_charges"]
	for _, row := range []record{
		final,
		final.with(record{"finalized": false, "charge_source": "ramGbHour"}),
		final.with(record{"finalized": false, "charge_source": "gpuHour"}),
	} {
		if err := insert(t, db.Pool, "subscription_charges", row); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct {
		reason string
		sql    string
		rows   int64
	}{
		{"A provisional charge can be updated.", "UPDATE subscription_charges SET amount_micros = 5 WHERE charge_source = 'ramGbHour'", 1},
		{"A provisional charge can be finalized.", "UPDATE subscription_charges SET finalized = true WHERE charge_source = 'ramGbHour'", 1},
		{"A provisional charge can be deleted.", "DELETE FROM subscription_charges WHERE charge_source = 'gpuHour'", 1},
		{"A version can be marked deleted.", "UPDATE offerings SET deleted_at = '2026-11-11T00:00:00Z'", 1},
		{"DELETE is allowed on unreferenced PriceBooks.", "DELETE FROM pricebooks WHERE id <> 1", 0},
		{"A whole partition can be dropped.", "DROP TABLE subscription_charges_2026_11", 0},
	} {
		tag, err := db.Pool.Exec(t.Context(), step.sql)
		if err != nil || tag.RowsAffected() != step.rows {
			t.Errorf("%s\n%s: want %d rows, got %d, %v", step.reason, step.sql, step.rows, tag.RowsAffected(), err)
		}
	}
}

// The summary view converts daily totals to meter units: 5,400 core-seconds are
// 1.5 CPU hours, 7,200 GPU-seconds are 2 hours, and the byte counts are 3, 10 and
// 2 GiB.
func TestSummary(t *testing.T) {
	db := pgtest.Database(t)
	row := validRows["allocation_days"].with(record{
		"cpu_core_seconds": 5400, "gpu_seconds": 7200, "ram_byte_seconds": 3221225472 * 3600, "pv_byte_hours": 10737418240,
		"network_bytes": 2147483648, "row_count": 24,
	})
	if err := insert(t, db.Pool, "allocation_days", row); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Pool.Exec(t.Context(), "REFRESH MATERIALIZED VIEW CONCURRENTLY mv_provider_allocations_summary"); err != nil {
		t.Fatal(err)
	}
	rows, err := db.Pool.Query(t.Context(), `
		SELECT concat_ws(' ', day, namespace, controller_kind, controller, row_count, trim_scale(cpu_hours),
		                 trim_scale(gpu_hours), trim_scale(ram_gib_hours), trim_scale(pv_gib_hours), trim_scale(network_gib))
		  FROM mv_provider_allocations_summary`)
	if err != nil {
		t.Fatal(err)
	}
	got, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"2026-11-10 team-a deployment web 24 1.5 2 3 10 2"}, got); diff != "" {
		t.Errorf("the view: -want, +got:\n%s", diff)
	}
}
