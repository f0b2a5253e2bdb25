// Package focusfile adds up a cloud's bill in the FOCUS format, from CSV or Parquet. It streams,
// so its memory depends on the number of sums and not on that of rows.
package focusfile

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// MaxSums is the most sums in a Bill.
const MaxSums = 500_000

const (
	maxMonths     = 120
	secondsPerDay = 24 * 60 * 60
)

var errTooManySums = fmt.Errorf("the bill has more than %d combinations of day, namespace and service: check that the namespace tag names namespaces, or import fewer months at once", MaxSums)

// A Key is what the rows of a Sum have in common.
type Key struct {
	Namespace, Service, Currency string

	FirstDay, EndDay int32 // Days since 1970. EndDay is excluded.
	Excluded         bool
}

// Period returns the days of the key.
func (k Key) Period() bill.Period {
	return bill.Period{From: time.Unix(int64(k.FirstDay)*secondsPerDay, 0).UTC(), To: time.Unix(int64(k.EndDay)*secondsPerDay, 0).UTC()}
}

// A Sum is the exact sum of rows.
type Sum struct {
	Rows          int64
	Amount, Usage decimal.Decimal // Usage is the part in that charge category.
	Digest        int64           // Of the rows, in any order.
}

func (s *Sum) add(other *Sum) {
	s.Rows += other.Rows
	s.Amount = s.Amount.Add(other.Amount)
	s.Usage = s.Usage.Add(other.Usage)
	s.Digest += other.Digest
}

// Repeats reports whether two sums with the same Key have the same rows. other may be nil.
func (s *Sum) Repeats(other *Sum) bool {
	return other != nil && s.Rows == other.Rows && s.Digest == other.Digest && s.Amount.Equal(other.Amount)
}

// A Month holds the rows of one billing month.
type Month struct {
	Sums   map[Key]*Sum
	Rows   int64
	Tagged int64 // The rows that have the namespace tag.
	Named  int64 // The rows that name a resource.
	Sample Sample

	// Ends is the sum of the hashes of each file's last row. It changes if a file is cut or missing.
	Ends int64

	unsampled []int64 // Hashes that are not merged into Sample yet.

	// The ends of the latest usage of at most a day, and of any length, in seconds since 1970.
	shortUsageEnd, usageEnd int64
}

// sample merges hashes in batches, because inserting each would move half of the sample.
func (m *Month) sample(row int64) {
	if row >= m.Sample.limit() {
		return
	}
	m.unsampled = append(m.unsampled, row)
	if len(m.unsampled) == sampleSize/2 {
		m.flushSample()
	}
}

func (m *Month) flushSample() {
	slices.Sort(m.unsampled)
	m.Sample = m.Sample.Union(m.unsampled)
	m.unsampled = nil
}

// CoveredUntil returns the end of the latest usage, within the month. Rows of more than a day
// count only if there are no others, because clouds write them in advance.
func (m *Month) CoveredUntil(month bill.Month) time.Time {
	end := cmp.Or(m.shortUsageEnd, m.usageEnd)
	return time.Unix(min(max(end, month.Start().Unix()), month.End().Unix()), 0).UTC()
}

// Costs returns the sums, ordered by namespace, service and day.
func (m *Month) Costs() []cloudbill.Cost {
	costs := make([]cloudbill.Cost, 0, len(m.Sums))
	for k, s := range m.Sums {
		costs = append(costs, cloudbill.Cost{
			Period: k.Period(), Namespace: k.Namespace, Service: k.Service, Currency: k.Currency, Excluded: k.Excluded,
			Rows: s.Rows, Amount: s.Amount, Usage: s.Usage,
		})
	}
	slices.SortFunc(costs, func(a, b cloudbill.Cost) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Service, b.Service), a.From.Compare(b.From), a.To.Compare(b.To),
			cmp.Compare(a.Currency, b.Currency), cmp.Compare(rank(a.Excluded), rank(b.Excluded)))
	})
	return costs
}

func rank(b bool) int {
	if b {
		return 1
	}
	return 0
}

// A Bill holds rows by billing month.
type Bill map[bill.Month]*Month

// Month returns the rows of a month, which may be none.
func (b Bill) Month(month bill.Month) *Month {
	if m := b[month]; m != nil {
		return m
	}
	return &Month{}
}

// Size returns the number of sums.
func (b Bill) Size() (sums int) {
	for _, m := range b {
		sums += len(m.Sums)
	}
	return sums
}

// Add adds the rows of another Bill, which must not be used afterwards. It fails beyond MaxSums.
func (b Bill) Add(other Bill) error {
	for month, from := range other {
		to := b[month]
		if to == nil {
			b[month] = from
			continue
		}
		to.Rows += from.Rows
		to.Tagged += from.Tagged
		to.shortUsageEnd = max(to.shortUsageEnd, from.shortUsageEnd)
		to.usageEnd = max(to.usageEnd, from.usageEnd)
		to.Named += from.Named
		to.Ends += from.Ends
		to.Sample = to.Sample.Union(from.Sample)
		for key, sum := range from.Sums {
			if held := to.Sums[key]; held != nil {
				sum.add(held)
			}
			to.Sums[key] = sum
		}
	}
	if b.Size() > MaxSums {
		return errTooManySums
	}
	return nil
}

// Digest identifies the rows and their sums, whatever their order and format.
func (b Bill) Digest() (digest int64) {
	for month, m := range b {
		for key, sum := range m.Sums {
			h := fnv.New64a()
			fmt.Fprintln(h, month, key, sum.Rows, sum.Amount, sum.Usage, sum.Digest)
			digest += int64(mix(h.Sum64())) //nolint:gosec // A hash.
		}
	}
	return digest
}
