package export

import (
	"io"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
)

const csvBufferBytes = 64 << 10

// A csvEncoder writes RFC 4180. Most cells equal the one above, so it escapes only
// those that change. encoding/csv scans every cell, and alters line breaks in them.
type csvEncoder struct {
	w             io.Writer
	columns       []focus.Column
	text, escaped []string // The last row.
	buffer        []byte
}

func newCSVEncoder(w io.Writer, columns []focus.Column) *csvEncoder {
	e := &csvEncoder{w: w, columns: columns}
	for i := range columns {
		e.text = append(e.text, columns[i].Name)
		e.escaped = append(e.escaped, columns[i].Name)
	}
	e.appendRow()
	return e
}

func (e *csvEncoder) encode(row *focus.Row) error {
	for i := range e.columns {
		c := &e.columns[i]
		text := c.Value(row)
		if text == e.text[i] {
			continue
		}
		e.text[i] = text
		e.escaped[i] = text
		if c.Type == focus.String {
			e.escaped[i] = quote(bill.SafeCell(text))
		}
	}
	e.appendRow()
	if len(e.buffer) < csvBufferBytes {
		return nil
	}
	return e.flush()
}

// quote also encloses semicolons and tabs, at which some spreadsheets start a new cell.
func quote(text string) string {
	if !strings.ContainsAny(text, "\",\r\n;\t") {
		return text
	}
	return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
}

func (e *csvEncoder) appendRow() {
	for _, cell := range e.escaped {
		e.buffer = append(append(e.buffer, cell...), ',')
	}
	e.buffer = append(e.buffer[:len(e.buffer)-1], "\r\n"...)
}

func (e *csvEncoder) flush() error {
	_, err := e.w.Write(e.buffer)
	e.buffer = e.buffer[:0]
	return err
}

func (e *csvEncoder) finish() error { return e.flush() }
