package export

import (
	"bufio"
	"encoding/csv"
	"io"

	"github.com/provider-finops/provider-finops/internal/finops/bill"
	"github.com/provider-finops/provider-finops/internal/finops/focus"
)

const csvBufferBytes = 64 << 10

type csvEncoder struct {
	writer  *csv.Writer
	columns []focus.Column
	record  []string
}

func newCSVEncoder(w io.Writer, columns []focus.Column) *csvEncoder {
	// The csv.Writer adopts the buffer, so its Flush reaches w.
	e := &csvEncoder{writer: csv.NewWriter(bufio.NewWriterSize(w, csvBufferBytes)), columns: columns}
	e.writer.UseCRLF = true
	for i := range columns {
		e.record = append(e.record, columns[i].Name)
	}
	_ = e.writer.Write(e.record) // The header fits in the buffer.
	return e
}

func (e *csvEncoder) encode(row *focus.Row) error {
	for i := range e.columns {
		c := &e.columns[i]
		e.record[i] = c.Value(row)
		if c.Type == focus.String {
			e.record[i] = bill.SafeCell(e.record[i])
		}
	}
	return e.writer.Write(e.record)
}

func (e *csvEncoder) finish() error {
	e.writer.Flush()
	return e.writer.Error()
}
