package migrations_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestDropMonths applies retention on 2027-01-01 to monthly partitions from June 2026
// on. Allocations are usage records; a provisional row is one that a later run may
// still change. Closing a month invoices it, and a Subscription's cut-off is its last
// invoiced hour.
func TestDropMonths(t *testing.T) {
	cases := map[string]struct {
		reason  string
		prepare []string
		table   string
		days    int
		want    []string
	}{
		"Expired": {
			reason: "A retention of 150 days drops a month that ended 153 days ago and keeps one that ended 122 days ago.",
			table:  "provider_allocations", days: 150,
			want: []string{"provider_allocations_2026_06", "provider_allocations_2026_07"},
		},
		"OpenRow": {
			reason:  "A provisional row protects only its own partition.",
			prepare: []string{allocation("2026-06-10T10:00:00Z", "default", false)},
			table:   "provider_allocations", days: 150,
			want: []string{"provider_allocations_2026_07"},
		},
		"OtherCluster": {
			reason:  "A row of another cluster protects its partition, whether that ID sorts before or after this one.",
			prepare: []string{allocation("2026-06-10T10:00:00Z", "aaa", true), allocation("2026-07-10T10:00:00Z", "zzz", true)},
			table:   "provider_allocations", days: 150,
		},
		"ChargeIsOpen": {
			reason:  "Allocations are kept while a charge in the same or an earlier month is provisional.",
			prepare: []string{charge("2026-06-30T23:00:00Z", false)},
			table:   "provider_allocations", days: 150,
		},
		"LaterChargeIsOpen": {
			reason:  "A provisional charge does not protect earlier months.",
			prepare: []string{charge("2026-07-01T00:00:00Z", false)},
			table:   "provider_allocations", days: 150,
			want: []string{"provider_allocations_2026_06"},
		},
		"Charges": {
			reason:  "Retention can drop final charges, which are otherwise immutable.",
			prepare: []string{charge("2026-06-30T23:00:00Z", true), charge("2026-07-01T00:00:00Z", false)},
			table:   "subscription_charges", days: 150,
			want: []string{"subscription_charges_2026_06"},
		},
		"Unbilled": {
			reason:  "After the first close, a charge after its Subscription's cut-off protects its partition.",
			prepare: []string{charge("2026-06-30T23:00:00Z", true), charge("2026-07-01T00:00:00Z", true), closeJuly("default"), cutoff("2026-06-30T23:00:00Z")},
			table:   "subscription_charges", days: 150,
			want: []string{"subscription_charges_2026_06"},
		},
		"NeverBilled": {
			reason:  "A Subscription without a cut-off is unbilled, even in a closed month.",
			prepare: []string{charge("2026-06-30T23:00:00Z", true), closeJuly("default")},
			table:   "subscription_charges", days: 150,
			want: []string{"subscription_charges_2026_07"},
		},
		"OtherClusterClosed": {
			reason:  "A cluster that has never closed a month is not affected by one that has.",
			prepare: []string{charge("2026-06-30T23:00:00Z", true), closeJuly("elsewhere")},
			table:   "subscription_charges", days: 150,
			want: []string{"subscription_charges_2026_06", "subscription_charges_2026_07"},
		},
		"None": {reason: "Nothing is old enough.", table: "subscription_charges", days: 365},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			db := pgtest.Database(t)
			seedVersions(t, db.Pool)
			for _, sql := range append([]string{
				"SELECT finops_ensure_months('2026-06-01Z', '2027-01-01Z')",
				allocation("2026-06-01T00:00:00Z", "default", true), allocation("2026-08-01T00:00:00Z", "default", true),
			}, tc.prepare...) {
				if _, err := db.Pool.Exec(t.Context(), sql); err != nil {
					t.Fatalf("%s: %v", sql, err)
				}
			}

			// Ignore the partitions that the migrations created for the current date.
			rows, err := db.Pool.Query(t.Context(), "SELECT month FROM finops_drop_months($1, 'default', '2027-01-01Z', $2) AS month WHERE month LIKE '%\\_2026\\_0%'", tc.table, tc.days)
			if err != nil {
				t.Fatal(err)
			}
			got, err := pgx.CollectRows(rows, pgx.RowTo[string])
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s\ndropped: -want, +got:\n%s", tc.reason, diff)
			}
			var left int
			if err := db.Pool.QueryRow(t.Context(), "SELECT count(*) FROM offerings").Scan(&left); err != nil || left == 0 {
				t.Errorf("%s\ngot %d Offering versions, %v; want them kept", tc.reason, left, err)
			}
		})
	}
}

func TestDropMonthsRejectsInvalidArguments(t *testing.T) {
	db := pgtest.Database(t)
	for name, call := range map[string]string{
		"TooShort":   "finops_drop_months('provider_allocations', 'default', '2027-01-01Z', 30)",
		"OtherTable": "finops_drop_months('offerings', 'default', '2027-01-01Z', 100)",
		"NoTable":    "finops_drop_months(NULL, 'default', '2027-01-01Z', 100)",
		"NoCluster":  "finops_drop_months('provider_allocations', NULL, '2027-01-01Z', 100)",
	} {
		if _, err := db.Pool.Exec(t.Context(), "SELECT "+call); err == nil {
			t.Errorf("%s: %s succeeded, want an error", name, call)
		}
	}
}

func allocation(hour, cluster string, final bool) string {
	return fmt.Sprintf(`INSERT INTO provider_allocations (hour, alloc_start, alloc_end, collected_at, is_finalized, cluster_id, aggregation, namespace, name)
		VALUES ('%[1]s', '%[1]s', '%[1]s', now(), %[3]t, '%[2]s', 'namespace,pod,container', 'shop', 'shop/web-%[1]s/app')`, hour, cluster, final)
}

func charge(window string, final bool) string {
	return fmt.Sprintf(`INSERT INTO subscription_charges (window_start, window_end, created_at, updated_at, amount_micros, offering_version_id, subscription_version_id,
			subscription_uid, finalized, cluster_id, charge_source)
		SELECT '%[1]s', '%[1]s'::timestamptz + interval '1 hour', '%[1]s', now(), 1, o.id, s.id, s.uid, %[2]t, 'default', 'subscription'
		  FROM offerings AS o, subscriptions AS s ORDER BY o.id, s.id LIMIT 1`, window, final)
}

func closeJuly(cluster string) string {
	return fmt.Sprintf(`INSERT INTO billing_periods (cluster_id, period, closed_at, grace, statement_count, format_version, issuer)
		VALUES ('%s', '2026-07-01Z', '2026-08-02Z', '24h', 0, 1, 'Platform')`, cluster)
}

func cutoff(hour string) string {
	return fmt.Sprintf(`INSERT INTO billing_cutoffs (cluster_id, period, subscription_uid, first_hour, last_hour)
		VALUES ('default', '2026-07-01Z', '%s', '2026-06-01Z', '%s')`, uid, hour)
}
