package collect

import (
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/memtest"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const memoryLimit = 64 << 20

// results are shared by the collector's benchmarks. A final hour is fetched once;
// an open hour is fetched again by every run.
type results struct {
	rows   int64
	closed runStats // Load of final hours.
	first  runStats // First load of open hours.
	replay runStats // Second load of the same open hours.
	raw    runStats // Plain COPY of the final hours' rows.
	single runStats // Load of one hour.

	updated                 int64 // Tuples updated or deleted by the replay, in all tables.
	inserted                int64 // Tuples inserted by the replay.
	tableBytes, heapBytes   int64
	nameBytes, growth       float64
	decoded                 time.Duration // Time to fetch and decode the responses without storing them.
	decodedBytes, itemBytes int64
}

// runStats adds the WAL volume to the resource usage of a run.
type runStats struct {
	runner.Stats

	wal int64 // Bytes.
}

func (f *results) rate(p runStats) float64 { return float64(f.rows) / p.Wall.Seconds() }
func (f *results) copyRate() float64       { return f.rate(f.raw) }

func (f *results) speedNotes() []string {
	rows := float64(f.rows)
	perRow := func(d time.Duration) float64 { return float64(d.Microseconds()) / rows }
	return []string{
		fmt.Sprintf("%d rows in %d hours, %d bytes of JSON per row", f.rows, hours, f.itemBytes),
		fmt.Sprintf("collection took %.1f s and %.1f s of collector CPU (%.1f µs per row); a plain COPY took %.1f s",
			f.closed.Wall.Seconds(), f.closed.CPU.Seconds(), perRow(f.closed.CPU), f.raw.Wall.Seconds()),
		f.closed.Usage.String(),
		fmt.Sprintf("fetching and decoding alone took %.1f s (%.1f µs per item, %.0f MB/s)",
			f.decoded.Seconds(), perRow(f.decoded), float64(f.decodedBytes)/1e6/f.decoded.Seconds()),
	}
}

func mib(bytes int64) float64 { return float64(bytes) / (1 << 20) }

// memory returns the peak over the multi-hour runs.
func (f *results) memory() memtest.Peak {
	return f.closed.Memory.Max(f.first.Memory).Max(f.replay.Memory)
}

func (f *results) memoryNotes() []string {
	return []string{fmt.Sprintf("one hour: %v; %d hours: %v; replay: %v",
		f.single.Memory, hours, f.closed.Memory, f.replay.Memory)}
}
