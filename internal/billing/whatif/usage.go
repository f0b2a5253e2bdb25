package whatif

import (
	"context"
	_ "embed"
	"encoding/binary"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

//go:embed sql/allocations.sql
var allocationsSQL string

// maxCachedWorkloads bounds the cache of matches, since pod names keep changing.
const maxCachedWorkloads = 200_000

// A usageReader streams allocations (OpenCost's usage records) and matches them to
// the Subscription versions whose usage sources select them.
type usageReader struct {
	tx      pgx.Tx
	args    pgx.StrictNamedArgs        // Nil if no usage is repriced.
	rules   map[int64]collection.Rules // How each hour was collected, by Unix time.
	sources charge.SourceIndex[*version]
	matches map[string][]*version // By workload.
	found   bool                  // At least one allocation was read.
}

func newUsageReader(ctx context.Context, s *report.Snapshot, p bill.Period, c *catalog) (*usageReader, error) {
	u := &usageReader{tx: s.Tx, rules: map[int64]collection.Rules{}, sources: charge.SourceIndex[*version]{}, matches: map[string][]*version{}}
	namespaces := map[string]bool{}
	for _, sub := range c.subscriptions {
		for _, v := range sub.versions {
			for _, source := range v.sources {
				u.sources.Add(source, v)
				namespaces[source.Namespace] = true
			}
		}
	}
	if len(c.meters) == 0 || len(u.sources) == 0 {
		return u, nil
	}
	if err := s.RequireAllocations(ctx, p); err != nil {
		return nil, err
	}
	if c.uids == nil || namespaces[""] {
		namespaces = nil // Read all.
	}
	u.args = pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation,
		"meters": slices.Sorted(maps.Keys(c.meters)), "namespaces": slices.Sorted(maps.Keys(namespaces)),
		"requested": slices.Sorted(maps.Keys(c.requested)),
	}

	var start time.Time
	var rules collection.Rules
	rows, _ := s.Tx.Query(ctx, `SELECT hour, cpu_average = 'window', name_matching FROM allocation_hours
		WHERE cluster_id = $1 AND aggregation = $2 AND hour >= $3 AND hour < $4`, s.ClusterID, s.Aggregation, p.From, p.To)
	if _, err := pgx.ForEachRow(rows, []any{&start, &rules.CPUOverWindow, &rules.Matching}, func() error {
		u.rules[start.Unix()] = rules
		return nil
	}); err != nil {
		return nil, fmt.Errorf("cannot read the collected hours: %w", err)
	}
	return u, nil
}

// A usageStream returns the allocations of a period, one hour after the other.
type usageStream struct {
	*usageReader

	hours pgx.BatchResults // Nil if no usage is repriced.
}

// open sends the queries for all hours at once, so that PostgreSQL reads the next hour
// while one is being priced. The transaction is busy until close.
func (u *usageReader) open(ctx context.Context, p bill.Period) usageStream {
	if u.args == nil {
		return usageStream{}
	}
	var batch pgx.Batch
	for start := p.From; start.Before(p.To); start = start.Add(hour.Length) {
		u.args["hour"], u.args["end"] = start, start.Add(hour.Length)
		batch.Queue(allocationsSQL, maps.Clone(u.args))
	}
	return usageStream{usageReader: u, hours: u.tx.SendBatch(ctx, &batch)}
}

func (u usageStream) close() error {
	if u.hours == nil {
		return nil
	}
	return u.hours.Close()
}

// next calls add for each allocation of the next hour and each version that selects it.
// Scanning would take longer than pricing, so it decodes the binary format itself, which
// every pool of package postgres uses.
func (u usageStream) next(start time.Time, add func(*version, *charge.Reading)) error {
	if u.hours == nil {
		return nil
	}
	rows, err := u.hours.Query()
	if err != nil {
		return err
	}
	defer rows.Close()
	rules, end := u.rules[start.Unix()], start.Add(hour.Length)
	reading := charge.Reading{CPUOverWindow: rules.CPUOverWindow}
	for rows.Next() {
		u.found = true
		columns := rows.RawValues()
		reading.Start, reading.End, reading.BookID = decodeTimestamp(columns[4], start), decodeTimestamp(columns[5], end), decodeBigint(columns[6])
		values, requests := columns[7:7+len(reading.Values)], columns[7+len(reading.Values):]
		for i, value := range values {
			decodeNumeric(&reading.Values[i], value)
		}
		for i, value := range requests {
			decodeNumeric(&reading.Requests[i], value)
			reading.HasRequest[i] = value != nil
		}
		for _, v := range u.match(columns[:4], rules.Matching) {
			add(v, &reading)
		}
	}
	return rows.Err()
}

// match takes the namespace, controller, controller kind and pod of a workload.
func (u *usageReader) match(names [][]byte, matching collection.NameMatching) []*version {
	key := strconv.AppendInt(make([]byte, 0, 256), int64(matching), 10)
	for _, name := range names {
		key = append(append(key, 0), name...)
	}
	versions, cached := u.matches[string(key)]
	if !cached {
		if len(u.matches) == maxCachedWorkloads {
			clear(u.matches)
		}
		versions = u.sources.Owners(charge.Workload{
			Namespace: string(names[0]), Controller: string(names[1]), ControllerKind: string(names[2]), Pod: string(names[3]), Matching: matching,
		})
		u.matches[string(key)] = versions
	}
	return versions
}

func decodeBigint(value []byte) int64 {
	return int64(binary.BigEndian.Uint64(value)) //nolint:gosec // The format is two's complement.
}

func decodeTimestamp(value []byte, ifNull time.Time) time.Time {
	if value == nil {
		return ifNull
	}
	const year2000 = 946_684_800_000_000 // PostgreSQL's epoch, in Unix microseconds.
	return time.UnixMicro(year2000 + decodeBigint(value))
}

// decodeNumeric reads NULL as zero. Constraints exclude negative and infinite values.
// The format is 16-bit words: digit count, weight of the first digit, sign, display
// scale, and the digits in base 10,000.
func decodeNumeric(into *charge.Scaled, value []byte) {
	into.Int.SetInt64(0)
	if value == nil {
		return
	}
	digits := value[8:]
	whole := 1 + int(int16(binary.BigEndian.Uint16(value[2:]))) //nolint:gosec // The weight is signed.
	count := max(whole, len(digits)/2)                          // Trailing zeros are not sent.
	into.Digits = 4 * (count - whole)
	for i := 0; i < count; {
		var chunk, shift int64 = 0, 1 // Four digits fit into an int64.
		for end := min(i+4, count); i < end; i++ {
			if chunk, shift = chunk*10_000, shift*10_000; 2*i < len(digits) {
				chunk += int64(binary.BigEndian.Uint16(digits[2*i:]))
			}
		}
		into.Int.Add(into.Int.Mul(&into.Int, big.NewInt(shift)), big.NewInt(chunk))
	}
}
