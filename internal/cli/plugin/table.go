package plugin

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// A Table aligns text to the left and columns with numbers to the right.
type Table struct {
	format  func(cell any) (text string, numeric bool)
	rows    [][]string
	widths  []int
	numeric []bool
}

// NewTable returns a table with a header row. format converts each cell to text.
func NewTable(format func(cell any) (text string, numeric bool), header ...any) *Table {
	t := &Table{format: format, widths: make([]int, len(header)), numeric: make([]bool, len(header))}
	t.Row(header...)
	return t
}

// Row adds a row, which must not have more cells than the header.
func (t *Table) Row(cells ...any) { t.rows = append(t.rows, t.measure(cells)) }

// measure formats a row and widens the columns to fit it.
func (t *Table) measure(cells []any) []string {
	row := make([]string, len(cells))
	for i, cell := range cells {
		text, numeric := t.format(cell)
		row[i] = Printable(text)
		t.widths[i] = max(t.widths[i], utf8.RuneCountInString(row[i]))
		t.numeric[i] = t.numeric[i] || numeric
	}
	return row
}

// Print writes the header and the rows.
func (t *Table) Print(w io.Writer) {
	for _, row := range t.rows {
		t.writeRow(w, row)
	}
}

// Stream is Print for rows that are too many to keep. It calls rows twice: to measure
// the columns, then to print them.
func (t *Table) Stream(w io.Writer, rows func(row func(cells ...any))) {
	rows(func(cells ...any) { t.measure(cells) })
	t.Print(w)
	rows(func(cells ...any) { t.writeRow(w, t.measure(cells)) })
}

func (t *Table) writeRow(w io.Writer, row []string) {
	var line strings.Builder
	for i, text := range row {
		width := t.widths[i]
		if !t.numeric[i] {
			width = -width
		}
		fmt.Fprintf(&line, "%*s   ", width, text)
	}
	fmt.Fprintln(w, strings.TrimRight(line.String(), " "))
}
