package postgres_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// Final usage rows never change. If OpenCost later reports other values, the differences
// are only counted, once. "web-1 2" is the pod web-1 using 2 cores.
func TestLateChanges(t *testing.T) {
	pool := allocationDatabase(t)
	if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: true, Finalized: true}, sequence(parseMeasurements("web-1 1", "web-2 1", "db-1 1"), nil)); err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		reason string
		rows   []collection.Measurement
		want   int64 // For this response.
		total  int64
	}{
		{"Identical rows are not counted.", parseMeasurements("web-1 1", "web-2 1", "db-1 1"), 0, 0},
		{"A changed and a missing row are counted, but a new row is not.", parseMeasurements("web-1 2", "db-1 1", "new-1 1"), 2, 2},
		{"A replay does not increase the total.", parseMeasurements("web-1 2", "db-1 1", "new-1 1"), 2, 2},
		{"Fewer differences do not decrease the total.", parseMeasurements("web-1 1", "db-1 1", "new-1 1"), 1, 2},
	} {
		stored, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, PartlyFinal: true}, sequence(step.rows, nil))
		if err != nil {
			t.Fatal(err)
		}
		record := postgres.HourRecord{Hour: allocationHour, State: collection.Open, Late: stored.Late}
		if err := postgres.RecordHour(t.Context(), pool, allocationScope, record, allocationHour); err != nil {
			t.Fatal(err)
		}
		totals, err := postgres.SumLedger(t.Context(), pool, allocationScope)
		total := totals.LateChanges
		if err != nil || stored.Late != step.want || total != step.total {
			t.Errorf("%s\n%d late changes, %d in all (%v), want %d and %d", step.reason, stored.Late, total, err, step.want, step.total)
		}
	}
	got := queryStrings(t, pool, "SELECT name || ' ' || trim_scale(cpu_core_usage_avg) FROM provider_allocations WHERE is_finalized ORDER BY name")
	if diff := cmp.Diff([]string{"db-1 1", "web-1 1", "web-2 1"}, got); diff != "" {
		t.Errorf("final rows: -want, +got:\n%s", diff)
	}
}

// TestRecordHour follows one entry of the ledger, which records the outcome of
// collecting each hour. An entry is shown as state|rows|failures|error|update time.
func TestRecordHour(t *testing.T) {
	pool := allocationDatabase(t)
	record := func(state collection.State, err error, at time.Time) {
		t.Helper()
		if err := postgres.RecordHour(t.Context(), pool, allocationScope, postgres.HourRecord{Hour: allocationHour, State: state, Err: err}, at); err != nil {
			t.Fatal(err)
		}
	}
	stored := func() []string {
		return queryStrings(t, pool, "SELECT concat_ws('|', state, row_count, attempts, coalesce(last_error, '-'), updated_at) FROM allocation_hours")
	}

	for _, step := range []struct {
		reason string
		do     func()
		want   string
	}{
		{"The first record creates the entry.", func() { record(collection.Open, nil, allocationHour) }, "open|0|0|-|2026-04-01 12:00:00+00"},
		{"An unchanged entry is not written.", func() { record(collection.Open, nil, allocationHour.Add(time.Hour)) }, "open|0|0|-|2026-04-01 12:00:00+00"},
		{
			"A failure is counted and its message sanitized.",
			func() { record(collection.Failed, errors.New("cut \x00 off\xff"), allocationHour.Add(time.Hour)) },
			"failed|0|1|cut \uFFFD off\uFFFD|2026-04-01 13:00:00+00",
		},
		{
			"Each further failure is counted.",
			func() { record(collection.Failed, errors.New("cut off"), allocationHour.Add(2*time.Hour)) },
			"failed|0|2|cut off|2026-04-01 14:00:00+00",
		},
		{
			"A success clears the error and keeps the count.",
			func() {
				if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: true}, sequence(parseMeasurements("web-1 1", "web-2 1"), nil)); err != nil {
					t.Fatal(err)
				}
				record(collection.Final, nil, allocationHour.Add(3*time.Hour))
			},
			"final|2|2|-|2026-04-01 15:00:00+00",
		},
	} {
		step.do()
		if diff := cmp.Diff([]string{step.want}, stored()); diff != "" {
			t.Fatalf("%s\n-want, +got:\n%s", step.reason, diff)
		}
	}
}

// The boundary is the hour before which all usage is final. Its input has an entry for
// each requested hour, collected or not. "Open" means provisional.
func TestReadBoundaryInput(t *testing.T) {
	pool := allocationDatabase(t)
	read := func() collection.BoundaryInput {
		t.Helper()
		got, err := postgres.ReadBoundaryInput(t.Context(), pool, allocationScope, allocationHour, allocationHour.Add(3*time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	entry := func(n int) collection.Entry {
		return collection.Entry{Hour: allocationHour.Add(time.Duration(n) * time.Hour)}
	}

	want := collection.BoundaryInput{Ledger: collection.Ledger{Entries: []collection.Entry{entry(0), entry(1), entry(2), entry(3)}}}
	if diff := cmp.Diff(want, read()); diff != "" {
		t.Errorf("nothing collected: -want, +got:\n%s", diff)
	}

	seedHour(t, pool, -48, collection.Empty, "")
	seedHour(t, pool, 0, collection.Final, "final")
	seedHour(t, pool, 1, collection.Open, "open")
	seedHour(t, pool, 3, collection.Failed, "")

	want = collection.BoundaryInput{
		Measured:     true,
		EarliestOpen: allocationHour.Add(time.Hour),
		Ledger: collection.Ledger{
			First:         allocationHour.Add(-48 * time.Hour),
			LastCollected: allocationHour.Add(time.Hour), // The failed hour was not collected.
			Entries: []collection.Entry{
				{Hour: allocationHour, State: collection.Final, HasFinal: true},
				{Hour: allocationHour.Add(time.Hour), State: collection.Open, HasOpen: true},
				entry(2),
				{Hour: allocationHour.Add(3 * time.Hour), State: collection.Failed},
			},
		},
	}
	if diff := cmp.Diff(want, read()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// Hours are relative to allocationHour. The run is at hour 2 and refetches back to hour
// -70.
func TestFinalizeRemaining(t *testing.T) {
	pool := allocationDatabase(t)
	seedHour(t, pool, -80, collection.Failed, "open") // Too old to retry.
	seedHour(t, pool, 0, collection.Open, "open")
	seedHour(t, pool, 1, collection.Failed, "open") // Failed in this run, so excluded.
	seedHour(t, pool, 2, collection.Open, "open")   // In progress.
	if _, err := pool.Exec(t.Context(), `INSERT INTO provider_allocations (cluster_id, aggregation, hour, namespace, name, alloc_start, alloc_end, collected_at, is_finalized)
		SELECT 'default', 'namespace', hour, 'shop', 'shop', hour, hour + interval '1 hour', now(), false
		FROM unnest(ARRAY['2026-03-25T12:00:00Z', '2026-04-01T12:00:00Z']::timestamptz[]) AS hour`); err != nil {
		t.Fatal(err)
	}

	run := func() int64 {
		t.Helper()
		n, err := postgres.FinalizeRemaining(t.Context(), pool, allocationScope, postgres.FinalizeBounds{
			Pinned: allocationHour.Add(2 * time.Hour), Oldest: allocationHour.Add(-70 * time.Hour), Excluded: []time.Time{allocationHour.Add(time.Hour)},
		}, allocationHour.Add(2*time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		return n
	}

	if n := run(); n != 3 {
		t.Errorf("FinalizeRemaining() = %d, want 3: hours -80 and 0, and the old hour of the other aggregation", n)
	}
	want := []string{
		"namespace 2026-03-25 12:00:00+00", "namespace,pod,container 2026-03-29 04:00:00+00", "namespace,pod,container 2026-04-01 12:00:00+00",
	}
	got := queryStrings(t, pool, "SELECT aggregation || ' ' || hour FROM provider_allocations WHERE is_finalized ORDER BY 1")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("final rows: -want, +got:\n%s", diff)
	}
	want = []string{"failed", "final", "failed", "open"}
	if diff := cmp.Diff(want, queryStrings(t, pool, "SELECT state FROM allocation_hours ORDER BY hour")); diff != "" {
		t.Errorf("states: -want, +got:\n%s", diff)
	}
	if n := run(); n != 0 {
		t.Errorf("%d rows were finalized twice", n)
	}
}

// Hours before hour 0 are too old to be fetched again. Each one that was not fully
// collected must be reported as missed exactly once.
func TestRecordMissedHours(t *testing.T) {
	pool := allocationDatabase(t)
	seedHour(t, pool, -80, collection.Open, "")
	seedHour(t, pool, -79, collection.Failed, "")
	seedHour(t, pool, -78, collection.Open, "open")
	seedHour(t, pool, 0, collection.Failed, "") // The oldest that is fetched again.
	seedHour(t, pool, 1, collection.Open, "")

	run := func() []time.Time {
		t.Helper()
		missed, err := postgres.RecordMissedHours(t.Context(), pool, allocationScope, allocationHour, allocationHour.Add(2*time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		return missed
	}

	var missed []time.Time // Three unfinished hours, and 77 without an entry.
	for n := -80; n < 0; n++ {
		missed = append(missed, allocationHour.Add(time.Duration(n)*time.Hour))
	}
	if diff := cmp.Diff(missed, run(), cmp.Comparer(time.Time.Equal)); diff != "" {
		t.Errorf("missed hours: -want, +got:\n%s", diff)
	}
	want := slices.Concat([]string{"empty -", "failed given up: cut off", "open -"},
		slices.Repeat([]string{"failed given up: never fetched"}, 77), []string{"failed cut off", "open -"})
	if diff := cmp.Diff(want, queryStrings(t, pool, "SELECT state || ' ' || coalesce(last_error, '-') FROM allocation_hours ORDER BY hour")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if got := run(); len(got) > 0 {
		t.Errorf("second RecordMissedHours() = %s, want none", got)
	}
}

// seedHour records the hour n hours after allocationHour. If row is "open" or "final",
// it also stores one such allocation.
func seedHour(t *testing.T, pool *pgxpool.Pool, n int, state collection.State, row string) {
	t.Helper()
	hour := allocationHour.Add(time.Duration(n) * time.Hour)
	if row != "" {
		if _, err := storeHour(t, pool, postgres.Batch{Hour: hour, Fresh: true, Finalized: row == "final"}, sequence(parseMeasurements("web-1 1"), nil)); err != nil {
			t.Fatal(err)
		}
	}
	record := postgres.HourRecord{Hour: hour, State: state}
	if state == collection.Failed {
		record.Err = errors.New("cut off")
	}
	if err := postgres.RecordHour(t.Context(), pool, allocationScope, record, hour); err != nil {
		t.Fatal(err)
	}
}
