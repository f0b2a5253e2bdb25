package billing

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"hash/crc32"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

//go:embed sql/export.sql
var exportSQL string

// A digest summarizes CSV rows regardless of their order and line endings.
type digest struct {
	rows, sum  int64
	inHeader   bool
	currentRow uint32
}

func (d *digest) Write(p []byte) (int, error) {
	for line := range bytes.Lines(p) {
		complete := line[len(line)-1] == '\n'
		if d.inHeader {
			d.inHeader = !complete
			continue
		}
		d.currentRow = crc32.Update(d.currentRow, crc32.IEEETable, bytes.TrimRight(line, "\r\n"))
		if complete {
			d.rows, d.sum, d.currentRow = d.rows+1, d.sum+int64(d.currentRow), 0
		}
	}
	return len(p), nil
}

type copyResult struct {
	digest

	took time.Duration
}

// copyBaseline times PostgreSQL's own COPY of the rows that the export must produce.
func (f *fixture) copyBaseline(ctx context.Context) (copyResult, error) {
	return f.copied.get(func() (r copyResult, err error) {
		if _, err := f.closeMonth(ctx); err != nil {
			return r, err
		}
		if _, err := f.pool.Exec(ctx, "ANALYZE statements, statement_lines, billing_cutoffs"); err != nil {
			return r, err
		}
		r.took, err = f.baseline(ctx, &r.digest, exportSQL)
		return r, err
	})
}

// export exports the closed month and compares the result with the baseline's.
func (f *fixture) export(ctx context.Context, format string) (runner.Stats, error) {
	return f.exports[format].get(func() (runner.Stats, error) {
		want, err := f.copyBaseline(ctx)
		if err != nil {
			return runner.Stats{}, err
		}
		args := []string{"export", "--period", month, "--format", format}
		if format == "csv" {
			got := digest{inHeader: true}
			stats, err := f.run(ctx, &got, args...)
			if err == nil && got != want.digest {
				err = fmt.Errorf("the %d exported rows differ from the %d rows of the baseline", got.rows, want.rows)
			}
			return stats, err
		}
		var out bytes.Buffer
		stats, err := f.run(ctx, &out, args...)
		if err != nil {
			return stats, err
		}
		file, err := parquet.OpenFile(bytes.NewReader(out.Bytes()), int64(out.Len()))
		if err == nil && file.NumRows() != want.rows {
			err = fmt.Errorf("exported %d rows, but the baseline has %d", file.NumRows(), want.rows)
		}
		return stats, err
	})
}

func exportDuration(format string) measure {
	return func(ctx context.Context, f *fixture) (bench.Measurement, error) {
		baseline, err := f.copyBaseline(ctx)
		if err != nil {
			return bench.Measurement{}, err
		}
		stats, err := f.export(ctx, format)
		return duration(stats, baseline.took, fmt.Sprintf("%s in %d rows", f.workload(), baseline.rows)), err
	}
}

func exportMemory(format string, limitMiB float64) measure {
	return func(ctx context.Context, f *fixture) (bench.Measurement, error) {
		stats, err := f.export(ctx, format)
		return bench.Measurement{Value: stats.Memory.MiB(), Baseline: limitMiB, Unit: "MiB"}, err
	}
}

// exportGrowth compares the peak memory of an hourly export with that of a daily one,
// for a twentieth of the namespaces.
func exportGrowth(ctx context.Context, f *fixture) (bench.Measurement, error) {
	namespaces := make([]string, max(1, f.size/10/20)) // A namespace has ten Subscriptions.
	for i := range namespaces {
		namespaces[i] = fmt.Sprint("team-", i)
	}
	m := bench.Measurement{Unit: "MiB"}
	for _, granularity := range []string{"day", "hour"} {
		out := digest{inHeader: true}
		stats, err := f.run(ctx, &out, "export", "--period", month, "-n", strings.Join(namespaces, ","), "--granularity", granularity)
		if err != nil {
			return m, err
		}
		m.Baseline, m.Value = m.Value, stats.Memory.MiB()
		m.Notes = append(m.Notes, fmt.Sprintf("by %s: %d rows in %.1f s, %v", granularity, out.rows, stats.Wall.Seconds(), stats.Memory))
	}
	return m, nil
}
