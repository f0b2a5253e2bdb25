package audit_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// restoredCopy is the new UID that team-a/orders gets when it is restored from a backup.
const restoredCopy = "30000000-0000-4000-8000-000000000002"

// april returns an hour counted from 2026-04-01T00.
func april(hours int) time.Time { return time.Date(2026, 4, 1, hours, 0, 0, 0, time.UTC) }

// collected returns SQL that sets the usage collection state of the hours from first to
// last, both included. An "open" hour may still change; a "final" one cannot.
func collected(first, last int, state string) string {
	return fmt.Sprintf(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, updated_at)
		SELECT 'test', 'namespace,pod,container', h, '%s', h + interval '1 hour' FROM generate_series('%s'::timestamptz, '%s', '1 hour') AS h
		ON CONFLICT (cluster_id, aggregation, hour) DO UPDATE SET state = excluded.state;`,
		state, april(first).Format(time.RFC3339), april(last).Format(time.RFC3339))
}

// version returns SQL that stores another version of team-a/orders. times holds the
// values of activated_at, deactivated_at and deleted_at.
func version(uid, times string) string {
	return `INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from,
			offering_namespace, offering_name, offering_uid, spec, activated_at, deactivated_at, deleted_at)
		SELECT cluster_id, namespace, name, '` + uid + `', 2, 'b', valid_from, offering_namespace, offering_name, offering_uid, spec, ` + times + `
		FROM subscriptions WHERE id = 1;`
}

func feeRow(uid string, h int, final bool) string {
	return fmt.Sprintf(`INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
			finalized, offering_version_id, subscription_version_id, created_at, updated_at)
		VALUES ('test', '%s', '%s', '%s', 'subscription', 1, %t, 1, 1, '%[2]s', '%[2]s');`,
		uid, april(h).Format(time.RFC3339), april(h+1).Format(time.RFC3339), final)
}

// TestCompleteness changes a healthy database by SQL and expects the billing gaps as
// ranges of hours, end excluded. Unchanged, team-a/orders is active since 09:15, its
// charges are final until 11:00, and the collectors last ran at 12:00.
func TestCompleteness(t *testing.T) {
	// With a daily fee, the last fee (the closing tick) belongs to hour 23.
	const daily = `ALTER TABLE offerings DISABLE TRIGGER offering_version_is_history;
		UPDATE offerings SET spec = jsonb_set(spec, '{pricing,subscriptionFee,tickAlignment}', '"DayBoundary"');`
	// Deactivated at 10:30; the provider removed its finalizer at 12:00.
	released := version(orders, "activated_at, '2026-04-01 10:30Z', '2026-04-01 12:00Z'")
	copyCharged := feeRow(restoredCopy, 10, true) + `INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
		VALUES ('test', '` + restoredCopy + `', '2026-04-01 10:00Z', '2026-04-01 12:00Z');`
	doubled := version(restoredCopy, "activated_at, NULL, NULL") + feeRow(restoredCopy, 9, true) + copyCharged
	// The object disappeared before its billing ended.
	missing := "INSERT INTO missing_subscriptions (cluster_id, uid, missing_since) VALUES ('test', '" + orders + "', '2026-04-01 12:00Z');"
	cluster := func(k audit.Kind, first, end int) audit.Finding {
		return audit.Finding{Kind: k, Hours: postgres.Hours{First: april(first), End: april(end)}}
	}
	own := func(k audit.Kind, first, end int) audit.Finding {
		f := cluster(k, first, end)
		f.UID = orders
		f.Name = "team-a/orders"
		if k == audit.Overlap {
			f.OtherUID = restoredCopy
		}
		return f
	}
	type findings = []audit.Finding
	type query = audit.CompletenessQuery

	db, settings := newFixture(t)
	db.Run(t, collected(6, 10, "final")+collected(11, 11, "open"))
	for name, tc := range map[string]struct {
		change string
		query  query
		want   findings
	}{
		"Healthy":               {change: feeRow(orders, 11, false)},
		"DailyCollectors":       {change: feeRow(orders, 11, false), query: query{Now: april(36)}},
		"EmptyBeforeActivation": {change: collected(6, 8, "empty")},
		"Released":              {change: released, query: query{Now: april(36)}},
		"ClosedOut":             {change: daily + released + feeRow(orders, 23, true)},
		"Recreated":             {change: released + version(restoredCopy, "'2026-04-01 10:40Z', NULL, NULL") + copyCharged},
		"DroppedByRetention": {
			change: daily + released + "DROP TABLE subscription_charges_2026_04, provider_allocations_2026_04;" + collected(11, 11, "final"),
			query:  query{Now: april(2400)},
		},
		"AggregationChanged": {change: "UPDATE allocation_hours SET aggregation = 'namespace' WHERE hour < '2026-04-01 10:00Z';" + collected(11, 20, "final")},

		"Gap":                {change: collected(1, 2, "final"), want: findings{cluster(audit.HourNotCollected, 3, 6)}},
		"GapClipped":         {change: collected(1, 2, "final"), query: query{Request: audit.Request{From: april(4), To: april(5)}}, want: findings{cluster(audit.HourNotCollected, 4, 5)}},
		"GapOfAnother":       {change: collected(1, 2, "final"), query: query{Request: audit.Request{UID: orders}}},
		"CollectorAddedLate": {change: "DELETE FROM allocation_hours;" + collected(12, 20, "final"), want: findings{cluster(audit.HourNotCollected, 9, 12)}},
		"GivenUp": {
			change: collected(7, 9, "failed") + "UPDATE allocation_hours SET last_error = 'given up: 503' WHERE state = 'failed' AND hour < '2026-04-01 09:00Z'",
			want:   findings{cluster(audit.HourGivenUp, 7, 9), cluster(audit.HourNotCollected, 9, 10)},
		},
		"NoUsage": {
			change: collected(9, 9, "empty") + "UPDATE provider_allocations SET cpu_core_usage_avg = 0",
			want:   findings{cluster(audit.HourWithoutUsage, 9, 11)},
		},
		"FetchedEarly":     {change: "UPDATE provider_allocations SET collected_at = '2026-04-01 10:01Z'", want: findings{cluster(audit.HourPartial, 10, 11)}},
		"StaleAllocations": {change: collected(7, 8, "open"), want: findings{cluster(audit.StaleAllocations, 7, 8)}},
		"Hole": {
			change: "UPDATE subscription_watermarks SET finalized_through = '2026-04-01 13:00Z';" + feeRow(orders, 13, true),
			want:   findings{own(audit.ChargesMissing, 11, 13)},
		},
		"NoClosingTick": {change: daily + released, want: findings{own(audit.Unsettled, 23, 24)}},
		"ChargeRunsStopped": {
			change: collected(11, 71, "final") + feeRow(orders, 11, false), // Due until hour 20: hour 72 minus a day for each collector and 4 hours of grace.
			want:   findings{own(audit.StaleCharges, 11, 12), own(audit.Unsettled, 11, 20)},
		},
		"RestoredAndChargedAgain": {change: doubled, want: findings{own(audit.Overlap, 9, 11)}},
		"OverlapOfTheCopy":        {change: doubled, query: query{Request: audit.Request{UID: restoredCopy}}, want: findings{own(audit.Overlap, 9, 11)}},
		"Doubted":                 {change: "UPDATE allocation_hours SET doubt = 'late' WHERE hour = '2026-04-01 10:00Z'", want: findings{cluster(audit.HourPartial, 10, 11)}},
		"Vanished":                {change: missing + feeRow(orders, 11, false), want: findings{own(audit.StaleCharges, 11, 12), own(audit.Unsettled, 11, 13)}},
		"FinalizerRemoved": {
			change: daily + missing + version(orders, "activated_at, '2026-04-01 11:30Z', NULL"),
			want:   findings{own(audit.Unsettled, 11, 12), own(audit.Unsettled, 23, 24)},
		},
		"Superseded": {change: daily + missing + released + "UPDATE missing_subscriptions SET superseded_by = '" + restoredCopy + "'"},
		"SelectedByRestoredUID": {
			change: collected(9, 9, "empty") + `INSERT INTO subscription_restores (cluster_id, uid, original_uid, restored_at)
				VALUES ('test', '` + restoredCopy + "', '" + orders + "', '2026-04-01 12:00Z')",
			query: query{Request: audit.Request{UID: restoredCopy}},
			want:  findings{cluster(audit.HourWithoutUsage, 9, 10)},
		},
		"RequireFinal": {
			query: query{Request: audit.Request{To: april(13)}, RequireFinal: true},
			want:  findings{cluster(audit.HourNotCollected, 12, 13), cluster(audit.StaleAllocations, 11, 12), own(audit.Unsettled, 11, 13)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			tx, err := db.Pool.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = tx.Rollback(t.Context()) }()
			if _, err := tx.Exec(t.Context(), tc.change+"; SET TRANSACTION READ ONLY"); err != nil {
				t.Fatal(err)
			}
			tc.query.ClusterID = settings.ClusterID
			tc.query.Aggregation = settings.Aggregation
			got, err := audit.Completeness(t.Context(), tx, tc.query)
			if diff := cmp.Diff(tc.want, got); err != nil || diff != "" {
				t.Errorf("-want, +got:\n%s%v", diff, err)
			}
		})
	}
}

func TestWriteFindingsLimitsEachKind(t *testing.T) {
	findings := make([]audit.Finding, 103)
	for i := range findings {
		findings[i] = audit.Finding{Kind: audit.HourGivenUp, Hours: postgres.Hours{First: april(1), End: april(4)}}
	}
	findings[102].Kind = audit.Unsettled
	findings[102].Name = "a/b"
	findings[102].UID = "u"
	var out strings.Builder
	if err := audit.WriteFindings(&out, findings); err != nil {
		t.Fatal(err)
	}
	want := strings.Repeat("missing hours, given up: 2026-04-01T01:00:00Z to 2026-04-01T04:00:00Z (3 h)\n", 100) +
		"missing hours, given up: 2 more; narrow the check with --from, --to or --subscription\n  " + audit.HourGivenUp.Remedy() + "\n" +
		"unsettled Subscription: 2026-04-01T01:00:00Z to 2026-04-01T04:00:00Z (3 h), a/b (u)\n  " + audit.Unsettled.Remedy() + "\n"
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
