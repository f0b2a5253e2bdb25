package postgres

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// An AllocationQuery selects stored allocations and what to read of them.
type AllocationQuery struct {
	Scope

	Meters     []meter.Name
	Requested  []meter.Name // Those of Meters whose requests are needed.
	Namespaces []string     // Nil selects all.
	Named      bool         // Read the names, and order by namespace and name.
}

// An AllocationReader returns stored allocations, one hour after the other.
type AllocationReader struct {
	results pgx.BatchResults
	meters  []meter.Name
	hour    time.Time                  // The next one.
	rules   map[int64]collection.Rules // By Unix time.
}

// OpenAllocations sends the queries for all hours at once, so that PostgreSQL reads the
// next hour while one is processed. db is busy until Close.
func OpenAllocations(ctx context.Context, db DB, q AllocationQuery, hours Hours) (*AllocationReader, error) {
	type hourRules struct {
		collection.Rules

		Hour time.Time
	}
	r := &AllocationReader{meters: q.Meters, hour: hours.First, rules: map[int64]collection.Rules{}}
	err := Each(ctx, db, NewQuery("read the collected hours", sqlFile("hour_rules"), q.during(hours)), func(row *hourRules) error {
		r.rules[row.Hour.Unix()] = row.Rules
		return nil
	})
	if err != nil {
		return nil, err
	}
	sql := sqlFile("allocations")
	if q.Named {
		sql += "ORDER BY namespace, name"
	}
	var batch pgx.Batch
	for h := hours.First; h.Before(hours.End); h = h.Add(hour.Length) {
		batch.Queue(sql, pgx.StrictNamedArgs{
			"cluster_id": q.ClusterID, "aggregation": q.Aggregation, "hour": h, "end": h.Add(hour.Length),
			"meters": q.Meters, "requested": q.Requested, "namespaces": q.Namespaces, "named": q.Named,
		})
	}
	r.results = db.SendBatch(ctx, &batch)
	return r, nil
}

// Close discards the remaining hours.
func (r *AllocationReader) Close() error { return r.results.Close() }

// Next yields the allocations of the next hour. A row is valid until the next one.
// Scanning would take longer than pricing, so it decodes the binary format itself, which
// every pool of this package uses.
func (r *AllocationReader) Next(yield func(*AllocationRow, error) bool) {
	start := r.hour
	end := r.hour.Add(hour.Length)
	r.hour = end
	rows, err := r.results.Query()
	if err != nil {
		yield(nil, err)
		return
	}
	defer rows.Close()

	row := newAllocationRow(rows.FieldDescriptions(), r.meters, r.rules[start.Unix()])
	for rows.Next() {
		row.decode(rows.RawValues(), start, end)
		if !yield(row, nil) {
			return
		}
	}
	if err := rows.Err(); err != nil {
		yield(nil, err)
	}
}

// An AllocationRow is a stored allocation. Its names are decoded on demand.
type AllocationRow struct {
	charge.Allocation

	matching collection.NameMatching
	values   [][]byte

	// Positions in values. A meter without requests has -1.
	workload                 [4]int
	name, start, end, bookID int
	used, requested          []int
}

func newAllocationRow(columns []pgconn.FieldDescription, meters []meter.Name, rules collection.Rules) *AllocationRow {
	at := func(name string) int {
		return slices.IndexFunc(columns, func(c pgconn.FieldDescription) bool { return c.Name == name })
	}
	r := &AllocationRow{
		Allocation: charge.Allocation{OverWindow: rules.CPUOverWindow}, matching: rules.Matching,
		workload: [4]int{at("namespace"), at("controller"), at("controller_kind"), at("pod")},
		name:     at("allocation"), start: at("alloc_start"), end: at("alloc_end"), bookID: at("pricebook_id"),
	}
	for _, m := range meters {
		r.Readings = append(r.Readings, charge.Reading{Meter: new(meter.Lookup(m))})
		r.used = append(r.used, at(string(m)))
		r.requested = append(r.requested, at(string(m)+"_request"))
	}
	return r
}

func (r *AllocationRow) decode(values [][]byte, start, end time.Time) {
	r.values = values
	r.Start = decodeTimestamp(values[r.start], start)
	r.End = decodeTimestamp(values[r.end], end)
	r.BookID = decodeBigint(values[r.bookID])
	for i := range r.Readings {
		reading := &r.Readings[i]
		decodeNumeric(&reading.Used, values[r.used[i]])
		if reading.HasRequest = r.requested[i] >= 0 && values[r.requested[i]] != nil; reading.HasRequest {
			decodeNumeric(&reading.Requested, values[r.requested[i]])
		}
	}
}

// Name returns OpenCost's name of the allocation, if the query was Named.
func (r *AllocationRow) Name() string { return string(r.values[r.name]) }

// Workload returns what usage sources are matched against.
func (r *AllocationRow) Workload() charge.Workload {
	text := func(i int) string { return string(r.values[r.workload[i]]) }
	return charge.Workload{Namespace: text(0), Controller: text(1), ControllerKind: text(2), Pod: text(3), Matching: r.matching}
}

// AppendWorkloadKey appends bytes that identify the Workload, without allocating it.
func (r *AllocationRow) AppendWorkloadKey(key []byte) []byte {
	key = strconv.AppendInt(key, int64(r.matching), 10)
	for _, i := range r.workload {
		key = append(append(key, 0), r.values[i]...)
	}
	return key
}
