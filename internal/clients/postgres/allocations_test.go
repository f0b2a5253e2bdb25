package postgres_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// allocationHour is the default hour of the allocation tests.
var allocationHour = time.Date(2026, 4, 1, 12, 0, 0, 0, time.UTC)

var allocationScope = postgres.Scope{ClusterID: cluster, Aggregation: collection.DefaultAggregation}

// TestStoreHour stores one hour repeatedly and checks its rows and the daily rollup.
// "web-1 0.5" is a pod that used 0.5 cores for the hour, or 1800 core-seconds.
func TestStoreHour(t *testing.T) {
	type step struct {
		rows      []collection.Measurement
		finalized bool
	}

	type want struct {
		stored postgres.StoreResult // Of the last step.
		rows   []string             // Name, cores, whether final.
		days   []string             // Controller, rows, core-seconds.
	}

	cases := map[string]struct {
		reason string
		steps  []step
		want   want
	}{
		"Fresh": {
			reason: "A new hour is inserted and added to the daily rollup.",
			steps:  []step{{rows: parseMeasurements("web-1 0.5", "web-2 0.25", "db-1 2")}},
			want: want{
				stored: postgres.StoreResult{Rows: 3, Added: 3},
				rows:   []string{"db-1 2 open", "web-1 0.5 open", "web-2 0.25 open"},
				days:   []string{"db 1 7200", "web 2 2700"},
			},
		},
		"Replay": {
			reason: "Equal rows are not written again.",
			steps:  []step{{rows: parseMeasurements("web-1 0.5", "db-1 2")}, {rows: parseMeasurements("web-1 0.5", "db-1 2")}},
			want: want{
				stored: postgres.StoreResult{Rows: 2},
				rows:   []string{"db-1 2 open", "web-1 0.5 open"},
				days:   []string{"db 1 7200", "web 1 1800"},
			},
		},
		"Vanished": {
			reason: "Unreported rows are deleted, changed rows replaced and new rows added.",
			steps:  []step{{rows: parseMeasurements("web-1 0.5", "web-2 1", "db-1 2")}, {rows: parseMeasurements("web-1 0.75", "web-2 1", "cache-1 3")}},
			want: want{
				stored: postgres.StoreResult{Rows: 3, Added: 2, Removed: 2},
				rows:   []string{"cache-1 3 open", "web-1 0.75 open", "web-2 1 open"},
				days:   []string{"cache 1 10800", "web 2 6300"},
			},
		},
		"Finalizing": {
			reason: "Finalizing rewrites unchanged rows too and leaves the rollup unchanged.",
			steps:  []step{{rows: parseMeasurements("web-1 0.5")}, {rows: parseMeasurements("web-1 0.5"), finalized: true}},
			want: want{
				stored: postgres.StoreResult{Rows: 1, Added: 1, Removed: 1},
				rows:   []string{"web-1 0.5 final"},
				days:   []string{"web 1 1800"},
			},
		},
		"Final": {
			reason: "Final rows are neither updated nor deleted.",
			steps:  []step{{rows: parseMeasurements("web-1 0.5", "web-2 1"), finalized: true}, {rows: parseMeasurements("web-1 9")}},
			want: want{
				stored: postgres.StoreResult{Rows: 1},
				rows:   []string{"web-1 0.5 final", "web-2 1 final"},
				days:   []string{"web 2 5400"},
			},
		},
		"EmptyResponse": {
			reason: "An empty response deletes nothing, because OpenCost may have lost its data.",
			steps:  []step{{rows: parseMeasurements("web-1 0.5")}, {}},
			want: want{
				rows: []string{"web-1 0.5 open"},
				days: []string{"web 1 1800"},
			},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			pool := allocationDatabase(t)
			got := want{}
			for n, step := range tc.steps {
				var err error
				if got.stored, err = storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: n == 0, Finalized: step.finalized}, sequence(step.rows, nil)); err != nil {
					t.Fatal(err)
				}
			}
			got.rows = queryStrings(t, pool, "SELECT name || ' ' || trim_scale(cpu_core_usage_avg) || CASE WHEN is_finalized THEN ' final' ELSE ' open' END FROM provider_allocations ORDER BY name")
			got.days = queryStrings(t, pool, "SELECT controller || ' ' || row_count || ' ' || cpu_core_seconds FROM allocation_days ORDER BY controller")
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestStoreHourWritesEveryColumn reads back one row in full.
func TestStoreHourWritesEveryColumn(t *testing.T) {
	pool := allocationDatabase(t)
	book, err := postgres.StorePriceBook(t.Context(), pool, cluster, postgres.PriceBook{Namespace: "finops", Name: "tariff", UID: uidA, Generation: 1, Prices: pricing.Prices{Currency: "EUR"}}, allocationHour)
	if err != nil {
		t.Fatal(err)
	}

	_, err = storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: true, Finalized: true, PriceBook: &book}, sequence([]collection.Measurement{{
		Workload: collection.Workload{Name: "ml/train-1/train", Namespace: "ml", Pod: "train-1", Container: "train", Controller: "train", ControllerKind: "job"},
		Start:    allocationHour.Add(5 * time.Minute), End: allocationHour.Add(45 * time.Minute), Minutes: quantity("40"),
		CPUCores: quantity("1.90126"), RAMBytes: quantity("7417507450.98333"), GPUs: quantity("8"), GPUsUsed: quantity("2.00001"),
		PVByteHours: quantity("1e+21"), SentBytes: quantity("0.00007"), RecvBytes: quantity("3"),
	}}, nil))
	if err != nil {
		t.Fatal(err)
	}

	got := queryStrings(t, pool, `SELECT concat_ws('|', cluster_id, aggregation, hour, namespace, name, alloc_start, alloc_end, collected_at,
		pricebook_id, is_finalized, pod, container, controller, controller_kind, currency, minutes, cpu_core_usage_avg, ram_bytes_usage_avg,
		gpu_count, gpu_usage_avg, pv_byte_hours, network_transfer_bytes, network_receive_bytes) FROM provider_allocations`)
	want := []string{"default|namespace,pod,container|2026-04-01 12:00:00+00|ml|ml/train-1/train|2026-04-01 12:05:00+00|2026-04-01 12:45:00+00|" +
		"2026-04-01 13:00:00+00|1|t|train-1|train|train|job|EUR|40|1.90126|7417507450.98333|8|2.00001|1000000000000000000000|0.00007|3"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// A failed hour is rolled back without affecting the other hours of its transaction.
func TestStoreHourRollsBack(t *testing.T) {
	errTruncated := errors.New("truncated response")

	cases := map[string]struct {
		reason string
		fresh  bool
		rows   iter.Seq2[collection.Measurement, error]
		want   error
	}{
		"FreshHourTruncated":  {reason: "A read error aborts the direct COPY.", fresh: true, rows: sequence(parseMeasurements("a-1 1", "b-1 2"), errTruncated), want: errTruncated},
		"StoredHourTruncated": {reason: "A read error aborts the COPY into the staging table.", rows: sequence(parseMeasurements("a-1 1", "b-1 2"), errTruncated), want: errTruncated},
		"ErrorBeforeFirstRow": {
			reason: "A read error is returned even if no row precedes it.", fresh: true, rows: sequence(nil, errTruncated), want: errTruncated,
		},
		"DuplicateName": {
			reason: "PostgreSQL rejects two rows with the same name.", fresh: true, rows: sequence(parseMeasurements("a-1 1", "a-1 2"), nil), want: errUniqueViolation,
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			pool := allocationDatabase(t)
			if !tc.fresh {
				if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: true}, sequence(parseMeasurements("a-1 7"), nil)); err != nil {
					t.Fatal(err)
				}
			}
			before := queryStrings(t, pool, "SELECT a::text FROM provider_allocations AS a")

			// The hour before and the one after it are stored in the same transaction.
			err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
				if _, err := inSavepoint(t.Context(), tx, postgres.Batch{Hour: allocationHour.Add(-time.Hour), Fresh: true}, sequence(parseMeasurements("early-1 1"), nil)); err != nil {
					return err
				}
				if _, err := inSavepoint(t.Context(), tx, postgres.Batch{Hour: allocationHour, Fresh: tc.fresh}, tc.rows); !matchesError(err, tc.want) {
					return fmt.Errorf("got %w, want %w", err, tc.want)
				}
				if _, err := inSavepoint(t.Context(), tx, postgres.Batch{Hour: allocationHour.Add(time.Hour), Fresh: true}, sequence(parseMeasurements("late-1 1"), nil)); err != nil {
					return err
				}
				return postgres.UpdateDailyRollup(t.Context(), tx)
			})
			if err != nil {
				t.Fatalf("%s\n%v", tc.reason, err)
			}

			after := queryStrings(t, pool, "SELECT a::text FROM provider_allocations AS a WHERE hour = '2026-04-01T12:00:00Z'")
			if diff := cmp.Diff(before, after); diff != "" {
				t.Errorf("%s\nrows of the failed hour: -before, +after:\n%s", tc.reason, diff)
			}
			others := queryStrings(t, pool, "SELECT name FROM provider_allocations WHERE hour <> '2026-04-01T12:00:00Z' ORDER BY name")
			if diff := cmp.Diff([]string{"early-1", "late-1"}, others); diff != "" {
				t.Errorf("%s\nrows of the other hours: -want, +got:\n%s", tc.reason, diff)
			}
			checkRollup(t, pool)
		})
	}
}

// errUniqueViolation makes matchesError expect SQLSTATE 23505.
var errUniqueViolation = errors.New("unique_violation")

func matchesError(err, want error) bool {
	var pgErr *pgconn.PgError
	return errors.Is(err, want) || errors.Is(want, errUniqueViolation) && errors.As(err, &pgErr) && pgErr.Code == "23505"
}

func TestReplayWritesNothing(t *testing.T) {
	pool := allocationDatabase(t)
	rows := parseMeasurements("web-1 0.5", "web-2 1", "db-1 2")
	store := func(fresh bool) {
		if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: fresh}, sequence(rows, nil)); err != nil {
			t.Fatal(err)
		}
		for hour, state := range map[time.Time]collection.State{allocationHour: collection.Open, allocationHour.Add(time.Hour): collection.Open} {
			if err := postgres.RecordHour(t.Context(), pool, allocationScope, postgres.HourRecord{Hour: hour, State: state}, allocationHour.Add(time.Hour)); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := postgres.StorePriceBook(t.Context(), pool, cluster, postgres.PriceBook{Namespace: "finops", Name: "tariff", UID: uidA, Prices: pricing.Prices{Currency: "EUR"}}, allocationHour); err != nil {
			t.Fatal(err)
		}
	}

	store(true)
	before := pgtest.Changes(t, pool)
	store(false)
	if diff := cmp.Diff(before, pgtest.Changes(t, pool)); diff != "" {
		t.Errorf("-before, +after the replay:\n%s", diff)
	}
}

// The checksum fast path must detect a change in any column, and only the changed row
// may be replaced.
func TestStoreHourComparesEveryColumn(t *testing.T) {
	pool := allocationDatabase(t)
	store := func(fresh bool, rows []collection.Measurement) postgres.StoreResult {
		t.Helper()
		stored, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: fresh}, sequence(rows, nil))
		if err != nil {
			t.Fatal(err)
		}
		return stored
	}
	rows := parseMeasurements("web-1 0.5", "db-1 2", "cache-1 0.00007")
	store(true, rows)

	again := slices.Clone(rows)
	slices.Reverse(again)
	if diff := cmp.Diff(postgres.StoreResult{Rows: 3}, store(false, again)); diff != "" {
		t.Errorf("reordered rows: -want, +got:\n%s", diff)
	}

	one, replaced := quantity("1"), postgres.StoreResult{Rows: 3, Added: 1, Removed: 1}
	for column, change := range map[string]func(*collection.Measurement){
		"name":            func(m *collection.Measurement) { m.Name = "x" },
		"namespace":       func(m *collection.Measurement) { m.Namespace = "x" },
		"pod":             func(m *collection.Measurement) { m.Pod = "x" },
		"container":       func(m *collection.Measurement) { m.Container = "x" },
		"controller":      func(m *collection.Measurement) { m.Controller = "x" },
		"controller_kind": func(m *collection.Measurement) { m.ControllerKind = "x" },
		"alloc_start": func(m *collection.Measurement) {
			m.Start, m.End = allocationHour.Add(time.Second), allocationHour.Add(time.Hour)
		},
		"alloc_end":              func(m *collection.Measurement) { m.Start, m.End = allocationHour, allocationHour.Add(time.Minute) },
		"minutes":                func(m *collection.Measurement) { m.Minutes = one },
		"cpu_core_usage_avg":     func(m *collection.Measurement) { m.CPUCores = quantity("0.50001") },
		"ram_bytes_usage_avg":    func(m *collection.Measurement) { m.RAMBytes = one },
		"gpu_count":              func(m *collection.Measurement) { m.GPUs = one },
		"gpu_usage_avg":          func(m *collection.Measurement) { m.GPUsUsed = one },
		"pv_byte_hours":          func(m *collection.Measurement) { m.PVByteHours = one },
		"network_transfer_bytes": func(m *collection.Measurement) { m.SentBytes = one },
		"network_receive_bytes":  func(m *collection.Measurement) { m.RecvBytes = one },
		"cpu_core_request_avg":   func(m *collection.Measurement) { m.CPURequest = request("0") },
		"ram_bytes_request_avg":  func(m *collection.Measurement) { m.RAMRequest = request("0") },
	} {
		changed := slices.Clone(rows)
		change(&changed[0])
		if diff := cmp.Diff(replaced, store(false, changed)); diff != "" {
			t.Errorf("after changing %s: -want, +got:\n%s", column, diff)
		}
		if diff := cmp.Diff(replaced, store(false, rows)); diff != "" {
			t.Errorf("after reverting %s: -want, +got:\n%s", column, diff)
		}
	}
	checkRollup(t, pool)
}

// The rollup must stay consistent under random inserts, replacements and
// finalizations.
func TestRollupEqualsSumOfHours(t *testing.T) {
	pool := allocationDatabase(t)
	random := rand.New(rand.NewPCG(2026, 11))
	stored := map[time.Time]bool{}

	for range 60 {
		count := random.IntN(6)
		rows := make([]collection.Measurement, 0, count)
		for n := range count {
			rows = append(rows, parseMeasurements(fmt.Sprintf("w%d-%d %d.%05d", n%3, n, random.IntN(4), random.IntN(100_000)))...)
		}
		hour := allocationHour.Add(time.Duration(random.IntN(30)) * time.Hour)
		for n := range rows { // Mix equal and different durations.
			rows[n].Start, rows[n].End = hour, hour.Add(time.Duration(random.IntN(4)*20)*time.Minute)
		}
		result, err := storeHour(t, pool, postgres.Batch{Hour: hour, Fresh: !stored[hour], Finalized: random.IntN(8) == 0}, sequence(rows, nil))
		if err != nil {
			t.Fatal(err)
		}
		stored[hour] = stored[hour] || result.Rows > 0
	}
	checkRollup(t, pool)
}

// The collector sums a fresh hour, and PostgreSQL subtracts it when its rows are replaced.
// Both must be exact for any magnitude, duration and row order.
func TestRollupOfFreshHours(t *testing.T) {
	pool := allocationDatabase(t)
	random := rand.New(rand.NewPCG(2026, 12))
	number := func() decimal.Decimal {
		return quantity(fmt.Sprintf("%de%d", random.Int64N(math.MaxInt64)>>random.IntN(64), random.IntN(41)-30))
	}
	randomRows := func(hour time.Time) []collection.Measurement {
		rows := make([]collection.Measurement, 200)
		for n := range rows {
			m := collection.Measurement{Start: hour, End: hour.Add(time.Hour)}
			if n > 0 && random.IntN(3) > 0 { // Continue the previous row's controller and duration.
				m = rows[n-1]
			} else if random.IntN(2) == 0 { // PostgreSQL stores microseconds.
				m.Start = hour.Add(time.Duration(random.Int64N(int64(time.Hour))))
				m.End = m.Start.Add(time.Duration(random.Int64N(int64(m.End.Sub(m.Start)))) * time.Duration(random.IntN(2)))
			}
			if m.Controller == "" || random.IntN(8) == 0 {
				id := random.IntN(8)
				m.Namespace, m.ControllerKind, m.Controller = fmt.Sprint("ns-", id&1), fmt.Sprint("kind-", id&2), fmt.Sprint("controller-", id&4)
			}
			m.Name = fmt.Sprint("row-", n)
			m.CPUCores, m.RAMBytes, m.GPUs, m.GPUsUsed = number(), number(), number(), number().Mul(number())
			m.PVByteHours, m.SentBytes, m.RecvBytes = number(), number(), number()
			rows[n] = m
		}
		return rows
	}

	for _, fresh := range []bool{true, false} {
		for n := range 4 {
			hour := allocationHour.Add(time.Duration(n) * 11 * time.Hour)
			if _, err := storeHour(t, pool, postgres.Batch{Hour: hour, Fresh: fresh}, sequence(randomRows(hour), nil)); err != nil {
				t.Fatal(err)
			}
		}
		checkRollup(t, pool)
	}
}

// A final row whose CPU is averaged over the hour counts for 3,600 seconds, unless it has no
// duration: 2 cores give 7,200 core-seconds although the pod ran for 20 minutes.
func TestRollupOfCPUOverWindow(t *testing.T) {
	for _, fresh := range []bool{true, false} {
		pool := allocationDatabase(t)
		rows := parseMeasurements("a-1 2", "a-2 5")
		rows[0].Start, rows[0].End = allocationHour, allocationHour.Add(20*time.Minute)
		rows[1].Start, rows[1].End = allocationHour, allocationHour
		b := postgres.Batch{Hour: allocationHour, Fresh: fresh, Finalized: true, Rules: collection.Rules{CPUOverWindow: true}}
		if _, err := storeHour(t, pool, b, sequence(rows, nil)); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{"7200"}, queryStrings(t, pool, "SELECT sum(cpu_core_seconds)::text FROM allocation_days")); diff != "" {
			t.Errorf("core-seconds with Fresh = %t: -want, +got:\n%s", fresh, diff)
		}
	}
}

// checkRollup compares allocation_days with the sum of the hourly rows. It compares
// text so that differences in scale are detected too.
func checkRollup(t *testing.T, pool *pgxpool.Pool) {
	t.Helper()

	const columns = "day, namespace, controller_kind, controller, row_count, cpu_core_seconds, gpu_seconds, ram_byte_seconds, pv_byte_hours, network_bytes"
	got := queryStrings(t, pool, "SELECT concat_ws('|', "+columns+") FROM allocation_days ORDER BY day, namespace, controller_kind, controller")
	want := queryStrings(t, pool, `SELECT concat_ws('|', `+columns+`) FROM (
		SELECT (hour AT TIME ZONE 'UTC')::date AS day, namespace, controller_kind, controller, count(*) AS row_count,
		       trim_scale(sum(cpu_core_usage_avg * extract(epoch FROM alloc_end - alloc_start))) AS cpu_core_seconds,
		       trim_scale(sum(gpu_usage_avg * extract(epoch FROM alloc_end - alloc_start))) AS gpu_seconds,
		       trim_scale(sum(ram_bytes_usage_avg * extract(epoch FROM alloc_end - alloc_start))) AS ram_byte_seconds,
		       trim_scale(sum(pv_byte_hours)) AS pv_byte_hours,
		       trim_scale(sum(network_transfer_bytes + network_receive_bytes)) AS network_bytes
		  FROM provider_allocations GROUP BY 1, 2, 3, 4) AS sums ORDER BY day, namespace, controller_kind, controller`)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("daily rollup: -want, +got:\n%s", diff)
	}
}

func TestSummary(t *testing.T) {
	pool := allocationDatabase(t)
	stale := func() bool {
		t.Helper()
		is, err := postgres.SummaryIsStale(t.Context(), pool, allocationScope, allocationHour, allocationHour)
		if err != nil {
			t.Fatal(err)
		}
		return is
	}

	if stale() {
		t.Error("empty database: SummaryIsStale() = true, want false")
	}
	if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: true}, sequence(parseMeasurements("web-1 0.5", "db-1 2"), nil)); err != nil {
		t.Fatal(err)
	}
	if !stale() {
		t.Error("after adding rows: SummaryIsStale() = false, want true")
	}
	if err := postgres.RefreshSummary(t.Context(), pool); err != nil {
		t.Fatal(err)
	}
	if stale() {
		t.Error("after a refresh: SummaryIsStale() = true, want false")
	}
	if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour}, sequence(parseMeasurements("web-1 0.5"), nil)); err != nil {
		t.Fatal(err)
	}
	if !stale() {
		t.Error("after deleting a row: SummaryIsStale() = false, want true")
	}
}

// parseMeasurements builds one-hour measurements from strings such as "web-1 0.5": pod
// web-1 of controller web used 0.5 cores.
func parseMeasurements(texts ...string) []collection.Measurement {
	all := make([]collection.Measurement, 0, len(texts))
	for _, text := range texts {
		name, cores, _ := strings.Cut(text, " ")
		controller, _, _ := strings.Cut(name, "-")
		all = append(all, collection.Measurement{
			Workload: collection.Workload{Name: name, Namespace: "shop", Pod: name, Controller: controller, ControllerKind: "deployment"},
			CPUCores: quantity(cores), Minutes: quantity("60"), SentBytes: quantity("3"),
		})
	}
	return all
}

func sequence(rows []collection.Measurement, err error) iter.Seq2[collection.Measurement, error] {
	return func(yield func(collection.Measurement, error) bool) {
		for _, row := range rows {
			if !yield(row, nil) {
				return
			}
		}
		if err != nil {
			yield(collection.Measurement{}, err)
		}
	}
}

// allocationDatabase returns a database with partitions around allocationHour.
func allocationDatabase(t *testing.T) *pgxpool.Pool {
	t.Helper()
	pool := pgtest.Database(t).Pool
	if _, err := postgres.EnsureMonths(t.Context(), pool, allocationHour.AddDate(0, -1, 0), allocationHour.AddDate(0, 1, 0)); err != nil {
		t.Fatal(err)
	}
	return pool
}

// storeHour stores a batch and updates the rollup in one transaction.
func storeHour(t *testing.T, pool *pgxpool.Pool, b postgres.Batch, rows iter.Seq2[collection.Measurement, error]) (stored postgres.StoreResult, err error) {
	t.Helper()
	err = pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
		if stored, err = inSavepoint(t.Context(), tx, b, rows); err != nil {
			return err
		}
		return postgres.UpdateDailyRollup(t.Context(), tx)
	})
	return stored, err
}

func inSavepoint(ctx context.Context, tx pgx.Tx, b postgres.Batch, rows iter.Seq2[collection.Measurement, error]) (stored postgres.StoreResult, err error) {
	b.Scope = allocationScope
	b.CollectedAt = allocationHour.Add(time.Hour)
	var encoded, deltas bytes.Buffer
	encoder, failure := postgres.NewAllocationEncoder(b, &encoded, &deltas), io.EOF
	count := int64(0)
	for m, err := range rows {
		if count++; err != nil {
			failure = err
			break
		}
		if m.Start.IsZero() {
			m.Start, m.End = b.Hour, b.Hour.Add(time.Hour)
		}
		if err := encoder.Encode(&m); err != nil {
			return stored, err
		}
	}
	if err := encoder.Flush(); err != nil {
		return stored, err
	}
	err = pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) error {
		stored, err = postgres.StoreHour(ctx, tx, b, postgres.AllocationRows{
			Count:  count,
			From:   func() io.Reader { return io.MultiReader(bytes.NewReader(encoded.Bytes()), iotest.ErrReader(failure)) },
			Deltas: func() io.Reader { return bytes.NewReader(deltas.Bytes()) },
		})
		return err
	})
	return stored, err
}

// queryStrings runs a query that returns one text column.
func queryStrings(t *testing.T, pool *pgxpool.Pool, sql string) []string {
	t.Helper()
	rows, err := pool.Query(t.Context(), sql)
	if err != nil {
		t.Fatal(err)
	}
	texts, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	if len(texts) == 0 {
		return nil
	}
	return texts
}

func quantity(text string) decimal.Decimal {
	d, err := decimal.Parse(text)
	if err != nil {
		panic(err)
	}
	return d
}

func request(text string) decimal.Optional {
	return decimal.Optional{Value: quantity(text), Known: true}
}

// A final row that an earlier release stored has no request, which is not a late change.
func TestLateChangesOfRequests(t *testing.T) {
	pool := allocationDatabase(t)
	rows := parseMeasurements("old-1 0.5", "same-1 0.5", "changed-1 0.5")
	rows[1].CPURequest, rows[2].CPURequest = request("1"), request("2")
	if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: true, Finalized: true}, sequence(rows, nil)); err != nil {
		t.Fatal(err)
	}
	rows[0].CPURequest, rows[0].RAMRequest, rows[2].CPURequest = request("1"), request("1"), request("3")
	got, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, PartlyFinal: true}, sequence(rows, nil))
	if want := (postgres.StoreResult{Rows: 3, Late: 1}); err != nil || got != want {
		t.Errorf("got %+v and %v, want %+v", got, err, want)
	}
}

// TestNumericEncodingIsExact checks the binary NUMERIC encoder against PostgreSQL's
// text parser for many lengths and scales.
func TestNumericEncodingIsExact(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 11))
	texts := []string{
		"0", "1", "9999", "10000", "10001", "100000000", "0.1", "0.0001", "0.00001", "0.99999", "1.00001", "9999.9999", "10000.0001",
		"9223372036854775807", "9223372036854775808", "123456789012345678901234567890", "0.000000000000000000000000000001",
		"123456789012345678901234567890.123456789012345678901234567891", "7e-05", "1.5E+3",
	}
	for range 2000 {
		text := fmt.Sprint(random.Uint64() >> random.IntN(64))
		if random.IntN(2) == 0 {
			text += fmt.Sprintf(".%0*d", 1+random.IntN(18), random.Uint64()>>(10+random.IntN(50))%100)
		}
		texts = append(texts, text)
	}

	pool := allocationDatabase(t)
	rows := make([]collection.Measurement, 0, len(texts))
	for n, text := range texts {
		q := quantity(text)
		rows = append(rows, collection.Measurement{
			Workload: collection.Workload{Name: fmt.Sprintf("%05d %s", n, text), Namespace: "shop"},
			CPUCores: q, PVByteHours: q.Mul(quantity("0.5")), SentBytes: q.Mul(quantity("1000")),
		})
	}
	if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: true}, sequence(rows, nil)); err != nil {
		t.Fatal(err)
	}
	wrong := queryStrings(t, pool, `SELECT name || ' is ' || cpu_core_usage_avg FROM provider_allocations
		WHERE (cpu_core_usage_avg, pv_byte_hours, network_transfer_bytes)
		      <> (split_part(name, ' ', 2)::numeric, split_part(name, ' ', 2)::numeric * 0.5, split_part(name, ' ', 2)::numeric * 1000) ORDER BY name`)
	if len(wrong) > 0 {
		t.Errorf("%d of %d quantities were stored incorrectly; first: %s", len(wrong), len(texts), wrong[0])
	}
}
