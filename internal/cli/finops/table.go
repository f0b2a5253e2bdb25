package finops

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A table aligns text to the left and columns with numbers to the right.
type table struct {
	rows    [][]string
	widths  []int
	numeric []bool
}

func newTable(header ...string) *table {
	t := &table{widths: make([]int, len(header)), numeric: make([]bool, len(header))}
	t.row(cellsOf(header)...)
	return t
}

// row adds a row. It takes the cells of csvWriter.row, and bill.Sums.
func (t *table) row(cells ...any) { t.rows = append(t.rows, t.measure(cells)) }

// measure formats a row and widens the columns to fit it.
func (t *table) measure(cells []any) []string {
	row := make([]string, len(cells))
	for i, cell := range cells {
		text, numeric := formatCell(cell)
		row[i] = printable(text)
		t.widths[i] = max(t.widths[i], utf8.RuneCountInString(row[i]))
		t.numeric[i] = t.numeric[i] || numeric
	}
	return row
}

func (t *table) write(w io.Writer) {
	for _, row := range t.rows {
		t.writeRow(w, row)
	}
}

// stream is write for rows that are too many to keep. It calls rows twice: to measure
// the columns, then to print them.
func (t *table) stream(w io.Writer, rows func(row func(cells ...any))) {
	rows(func(cells ...any) { t.measure(cells) })
	t.write(w)
	rows(func(cells ...any) { t.writeRow(w, t.measure(cells)) })
}

func (t *table) writeRow(w io.Writer, row []string) {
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

func cellsOf[T any](values []T) []any {
	cells := make([]any, len(values))
	for i, v := range values {
		cells[i] = v
	}
	return cells
}

// printable escapes control and formatting characters, with which a user's text could
// forge rows or send commands to the terminal.
func printable(text string) string {
	var safe strings.Builder
	safe.Grow(len(text))
	for _, r := range text {
		if unicode.IsGraphic(r) {
			safe.WriteRune(r)
		} else {
			safe.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return safe.String()
}
