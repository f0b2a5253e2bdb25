package billing

import (
	"io"

	"github.com/provider-finops/provider-finops/internal/cli/plugin"
)

// A table takes the cells of csvWriter.row, and bill.Sums.
type table struct{ *plugin.Table }

func newTable(header ...string) *table {
	return &table{plugin.NewTable(formatCell, cellsOf(header)...)}
}

func (t *table) row(cells ...any)  { t.Row(cells...) }
func (t *table) write(w io.Writer) { t.Print(w) }

func cellsOf[T any](values []T) []any {
	cells := make([]any, len(values))
	for i, v := range values {
		cells[i] = v
	}
	return cells
}
