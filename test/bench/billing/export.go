package billing

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"hash/crc32"

	"github.com/provider-finops/provider-finops/test/bench"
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
			d.rows++
			d.sum += int64(d.currentRow)
			d.currentRow = 0
		}
	}
	return len(p), nil
}

// exportDuration compares an export of the closed month with PostgreSQL's own COPY of the same rows.
func exportDuration(ctx context.Context, f *fixture) (bench.Measurement, error) {
	if _, err := f.closeMonth(ctx); err != nil {
		return bench.Measurement{}, err
	}
	if _, err := f.pool.Exec(ctx, "ANALYZE statements, statement_lines, billing_cutoffs"); err != nil {
		return bench.Measurement{}, err
	}
	want := digest{}
	got := digest{inHeader: true}
	baseline, err := f.baseline(ctx, &want, exportSQL)
	if err != nil {
		return bench.Measurement{}, err
	}
	stats, err := f.run(ctx, &got, "export", "--period", month, "--format", "csv")
	if err != nil {
		return bench.Measurement{}, err
	}
	if got != want {
		return bench.Measurement{}, fmt.Errorf("the %d exported rows differ from the %d rows of the baseline", got.rows, want.rows)
	}
	return duration(stats, baseline), nil
}
