package database

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/prometheus/client_golang/prometheus/testutil"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestWatcher checks the metrics as of 2026-04-01 10:05 UTC. An hour is closed once it
// has ended, and final once its usage can no longer change. The boundary is the Unix
// time before which all usage is final, and a gap is a closed hour that is not final.
// A doubt is why an hour's usage may be incomplete. Hours older than the backfill
// limit, 72 here, are no longer fetched.
func TestWatcher(t *testing.T) {
	cases := map[string]struct {
		reason  string
		missing postgres.MissingCounts
		sql     string
		periods map[string]tick.ActivePeriod // Nil means unknown.
		want    string
		doubts  doubts
	}{
		"Nothing": {
			reason: "Before the first collection there is no boundary and no gap.",
			want:   gauges("", "0"),
		},
		"UpToDate": {
			reason: "All closed hours are final; the current hour is not a gap.",
			sql:    ledger("8 final", "9 final", "10 open"),
			want:   gauges("1.7750376e+09", "0"), // 10:00.
		},
		"Failed": {
			reason: "A failed hour is a gap and blocks the boundary.",
			sql:    ledger("7 final", "8 failed", "9 final", "10 open"),
			want:   gauges("1.7750304e+09", "1"), // 08:00.
		},
		"LateChanges": {
			reason: "Late changes are summed over all hours.",
			sql:    ledger("7 final", "8 final", "9 final", "10 open") + "UPDATE allocation_hours SET late_changes = 2 WHERE hour < '2026-04-01T09:00:00Z';",
			want:   gaugesAndLate("1.7750376e+09", "0", "4"),
		},
		"CollectorStopped": {
			reason: "Uncollected hours are gaps.",
			sql:    ledger("5 final", "6 final"),
			want:   gauges("1.7750268e+09", "3"), // 07:00: 7, 8 and 9 are missing.
		},
		"Claims": {
			reason: "Only the last counted hour is reported, and unused meters are omitted. Reasons take precedence where they are recorded.",
			sql: ledger("8 final", "9 final", "10 open") + claim(8, "cpuHour", 9, 9, 0) + claim(9, "cpuHour", 8, 2, 1) +
				claim(9, "gpuHour", 0, 0, 0) + claim(9, "pvGbHour", 10, 1, 9) + `UPDATE usage_claims SET unbilled = '[
				{"reason": "NoSubscription", "quantity": "1"}, {"reason": "NoMeter", "quantity": "6.5"},
				{"reason": "NoRate", "quantity": "2.5"}]' WHERE meter = 'pvGbHour';`,
			want: gauges("1.7750376e+09", "0") + `# HELP finops_usage_unclaimed_ratio Share of the last final hour's usage that no Subscription claims, by meter.
# TYPE finops_usage_unclaimed_ratio gauge
finops_usage_unclaimed_ratio{meter="cpuHour"} 0.25
finops_usage_unclaimed_ratio{meter="pvGbHour"} 0.75
# HELP finops_usage_unrated_ratio Share of the last final hour's usage that is claimed but has no rate, by meter.
# TYPE finops_usage_unrated_ratio gauge
finops_usage_unrated_ratio{meter="cpuHour"} 0.125
finops_usage_unrated_ratio{meter="pvGbHour"} 0.25
`,
		},
		"Charges": {
			reason: "A Subscription without a watermark lags from its activation; one that never activated is ignored.",
			sql:    ledger("8 final", "9 final", "10 open") + watermark("blue", "1", 8) + watermark("green", "2", 9),
			periods: map[string]tick.ActivePeriod{
				uid("1"): {ActivatedAt: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)},
				uid("2"): {ActivatedAt: time.Date(2026, 4, 1, 8, 5, 0, 0, time.UTC)},
				uid("3"): {},
			},
			want: gauges("1.7750376e+09", "0") + `# HELP finops_charge_watermark_lag_seconds Age of the oldest charge watermark among the Subscriptions still being charged.
# TYPE finops_charge_watermark_lag_seconds gauge
finops_charge_watermark_lag_seconds 7200
`,
		},
		"Doubts": {
			reason: "A doubtful hour counts as incomplete once it is final.",
			sql: ledger("7 final", "8 final", "9 open", "10 open") +
				"UPDATE allocation_hours SET doubt = 'no_usage', idle_gpu_rows = 1, dropped_gpu_rows = 2, no_cpu_rows = 3, no_memory_rows = 4 WHERE hour < '2026-04-01T10:00:00Z';",
			want:   gauges("1.775034e+09", "1"),
			doubts: doubts{waiting: 1, noUsage: 2, idleGPUs: 3, droppedGPUs: 6, noCPU: 9, noMemory: 12},
		},
		"IdleCost": {
			reason: "Hours without an amount are counted, not their meters.",
			sql: `INSERT INTO idle_hours (cluster_id, hour, updated_at, meter, amount_micros, currency) VALUES
				('blue', '2026-04-01T08:00Z', now(), 'cpuHour', NULL, NULL), ('blue', '2026-04-01T08:00Z', now(), 'gpuHour', NULL, NULL),
				('blue', '2026-04-01T09:00Z', now(), 'cpuHour', 0, 'EUR'), ('green', '2026-04-01T07:00Z', now(), 'cpuHour', NULL, NULL);`,
			want:   gauges("", "0"),
			doubts: doubts{missingIdle: 1},
		},
		"BeyondTheBackfillLimit": {
			reason: "The hour 77 hours ago was given up, and the four after it are overdue.",
			sql:    ledger("5 failed") + "UPDATE allocation_hours SET doubt = 'missed', hour = hour - interval '72 hours';",
			want:   gauges("", "72"),
			doubts: doubts{missed: 1, overdue: 4},
		},
		"Missing": {
			reason:  "Missing Subscriptions are counted by state.",
			sql:     missingSQL,
			missing: postgres.MissingCounts{Vanished: 1, Settling: 2, Settled: 3},
			want:    gauges("", "0"),
		},
		"OtherCluster": {
			reason: "Gaps of other clusters are ignored.",
			sql:    strings.ReplaceAll(ledger("5 failed"), "'blue'", "'green'"),
			want:   gauges("", "0"),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			db := pgtest.Database(t)
			at := clocktesting.NewFakePassiveClock(time.Date(2026, 4, 1, 10, 5, 0, 0, time.UTC))
			connection, err := New(t.Context(), postgres.Config{DSN: db.DSN}, at, logging.NewNopLogger())
			if err != nil {
				t.Fatal(err)
			}
			defer connection.pool.Close()
			w := NewWatcher(connection, "blue", collection.Limits{LookbackHours: 5, BackfillHours: 72}, at, logging.NewNopLogger())
			if tc.sql != "" {
				connection.started() // One test case is enough to wait for startupTimeout.
			}
			if err := w.refresh(t.Context()); err == nil || testutil.CollectAndCount(w) != 0 {
				t.Errorf("refresh() without a connection = %v, want an error and no metrics", err)
			}
			connection.setResult(nil)
			w.SetActivePeriods(func(context.Context) (iter.Seq2[string, tick.ActivePeriod], bool) {
				return maps.All(tc.periods), tc.periods != nil
			})

			if _, err := postgres.EnsureMonths(t.Context(), db.Pool, at.Now(), at.Now()); err != nil {
				t.Fatal(err)
			}
			if _, err := db.Pool.Exec(t.Context(), tc.sql); err != nil {
				t.Fatal(err)
			}
			if err := w.refresh(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := testutil.CollectAndCompare(w, strings.NewReader(missingMetrics(tc.missing)+tc.want+tc.doubts.text())); err != nil {
				t.Errorf("%s\n%v", tc.reason, err)
			}
		})
	}
}

// The Subscription that lags most counts on whichever page it is.
func TestLagOverPages(t *testing.T) {
	t.Parallel()
	const size = 2*lagPageSize + 1
	db, now := pgtest.Database(t), time.Date(2026, 4, 1, 10, 0, 0, 0, time.UTC)
	for _, oldest := range []int{0, lagPageSize - 1, lagPageSize, size - 1} {
		periods := func(yield func(string, tick.ActivePeriod) bool) {
			for n := range size {
				age := time.Hour
				if n == oldest {
					age = 3 * time.Hour
				}
				if !yield(fmt.Sprintf("00000000-0000-4000-8000-%012d", n), tick.ActivePeriod{ActivatedAt: now.Add(-age)}) {
					return
				}
			}
		}
		w := &Watcher{}
		w.SetActivePeriods(func(context.Context) (iter.Seq2[string, tick.ActivePeriod], bool) { return periods, true })
		got, err := w.lag(t.Context(), db.Pool, now)
		if err != nil {
			t.Fatal(err)
		}
		if *got != 3*time.Hour {
			t.Errorf("the lag of Subscription %d is %v, want 3h", oldest, *got)
		}
	}
}

// ledger returns SQL that records the collection state of hours, given as "hour
// state", and an allocation row for each one that did not fail.
func ledger(hours ...string) string {
	var sql strings.Builder
	for _, h := range hours {
		hour, state, _ := strings.Cut(h, " ")
		at := "'2026-04-01T" + ("0" + hour)[len(hour)-1:] + ":00:00Z'"
		sql.WriteString("INSERT INTO allocation_hours (hour, updated_at, row_count, cluster_id, aggregation, state) VALUES (" + at + ", now(), 1, 'blue', 'namespace,pod,container', '" + state + "');")
		if state != "failed" {
			sql.WriteString("INSERT INTO provider_allocations (hour, alloc_start, alloc_end, collected_at, is_finalized, cluster_id, aggregation, namespace, name) VALUES (" +
				at + "," + at + "," + at + ", now(), '" + state + "' = 'final', 'blue', 'namespace,pod,container', 'shop', 'shop/web/app');")
		}
	}
	return sql.String()
}

// uid returns a UUID that ends in the digit n.
func uid(n string) string { return "00000000-0000-0000-0000-00000000000" + n }

// watermark returns SQL that marks a Subscription's charges as final through an
// hour.
func watermark(cluster, id string, hour int) string {
	return fmt.Sprintf(`INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
		VALUES ('%s', '%s', '2026-04-01T%02d:00:00Z', now());`, cluster, uid(id), hour)
}

// claim returns SQL that records how much of an hour's measured usage belongs to no
// Subscription (unclaimed) or has no price (unrated).
func claim(hour int, meter string, measured, unclaimed, unrated int) string {
	return fmt.Sprintf(`INSERT INTO usage_claims (hour, counted_at, cluster_id, aggregation, meter, measured, unclaimed, unrated)
		VALUES ('2026-04-01T%02d:00:00Z', now(), 'blue', 'namespace,pod,container', '%s', %d, %d, %d);`, hour, meter, measured, unclaimed, unrated)
}

func gauges(boundary, gap string) string { return gaugesAndLate(boundary, gap, "0") }

func gaugesAndLate(boundary, gap, late string) string {
	text := `# HELP finops_allocation_gap_hours Closed hours within the backfill limit that are not finalized.
# TYPE finops_allocation_gap_hours gauge
finops_allocation_gap_hours ` + gap + `
# HELP finops_allocation_late_change_total Final rows for which OpenCost later reported different values. The rows are not updated.
# TYPE finops_allocation_late_change_total counter
finops_allocation_late_change_total ` + late + "\n"
	if boundary != "" {
		text = `# HELP finops_allocation_boundary_timestamp_seconds End of the finalized usage. Metered charges before this time are final.
# TYPE finops_allocation_boundary_timestamp_seconds gauge
finops_allocation_boundary_timestamp_seconds ` + boundary + "\n" + text
	}
	return text
}

// doubts holds the expected values of the metrics in doubts.go.
type doubts struct{ waiting, overdue, missed, noUsage, idleGPUs, droppedGPUs, noCPU, noMemory, missingIdle int }

func (d doubts) text() string {
	return fmt.Sprintf(`# HELP finops_allocation_doubtful_hours Closed hours that lack usage or requests and wait for late data.
# TYPE finops_allocation_doubtful_hours gauge
finops_allocation_doubtful_hours %d
# HELP finops_allocation_overdue_hours Uncollected hours beyond the backfill limit that the next allocation run gives up.
# TYPE finops_allocation_overdue_hours gauge
finops_allocation_overdue_hours %d
# HELP finops_allocation_incomplete_hours Hours that were finalized or given up without complete usage.
# TYPE finops_allocation_incomplete_hours gauge
finops_allocation_incomplete_hours{reason="late"} 0
finops_allocation_incomplete_hours{reason="missed"} %d
finops_allocation_incomplete_hours{reason="no_items"} 0
finops_allocation_incomplete_hours{reason="no_requests"} 0
finops_allocation_incomplete_hours{reason="no_usage"} %d
# HELP finops_allocation_unbilled_gpu_rows_total Final allocation rows with a GPU count but no GPU usage, or the reverse.
# TYPE finops_allocation_unbilled_gpu_rows_total counter
finops_allocation_unbilled_gpu_rows_total{reason="no_count"} %d
finops_allocation_unbilled_gpu_rows_total{reason="no_usage"} %d
# HELP finops_allocation_mismeasured_rows_total Final allocation rows with memory but no CPU usage, or the reverse.
# TYPE finops_allocation_mismeasured_rows_total counter
finops_allocation_mismeasured_rows_total{reason="no_cpu"} %d
finops_allocation_mismeasured_rows_total{reason="no_memory"} %d
# HELP finops_idle_missing_hours Final hours whose idle cost was due and is not collected.
# TYPE finops_idle_missing_hours gauge
finops_idle_missing_hours %d
`, d.waiting, d.overdue, d.missed, d.noUsage, d.droppedGPUs, d.idleGPUs, d.noCPU, d.noMemory, d.missingIdle)
}
