package export

import (
	"encoding/binary"
	"fmt"
	"io"
	"math/bits"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
)

const (
	// A decimal of 38 digits fits in 16 bytes.
	decimalDigits = 38
	decimalBytes  = 16

	// The writer keeps one row group in memory, and one uncompressed page per column.
	// It also keeps an index entry per page until the end, so small pages cost memory too.
	rowGroupRows = 1 << 17
	pageBytes    = 128 << 10

	// batchRows spreads the writer's cost per call and column over several rows.
	batchRows = 64
)

// A parquetEncoder writes export rows as a Parquet file.
type parquetEncoder struct {
	writer  *parquet.GenericWriter[any]
	columns []focus.Column
	batch   []parquet.Row
	pending int // Rows of batch in use.

	// Most cells equal the one above, which saves their conversion.
	lastText []string
	lastRow  parquet.Row
}

func newParquetEncoder(w io.Writer, columns []focus.Column) *parquetEncoder {
	e := &parquetEncoder{columns: columns, batch: make([]parquet.Row, batchRows), lastText: make([]string, len(columns))}
	group := parquet.Group{} // Ordered by name, like the columns.
	for i := range columns {
		group[columns[i].Name] = parquet.Optional(parquetNode(&columns[i]))
		e.lastRow = append(e.lastRow, parquet.NullValue().Level(0, 0, i))
	}
	e.writer = parquet.NewGenericWriter[any](w, parquet.NewSchema("focus", group),
		parquet.Compression(&parquet.Snappy), parquet.MaxRowsPerRowGroup(rowGroupRows), parquet.PageBufferSize(pageBytes))
	return e
}

func parquetNode(c *focus.Column) parquet.Node {
	switch c.Type {
	case focus.Decimal:
		return parquet.Decimal(c.Scale, decimalDigits, parquet.FixedLenByteArrayType(decimalBytes))
	case focus.Timestamp:
		return parquet.Encoded(parquet.Timestamp(parquet.Microsecond), &parquet.RLEDictionary)
	case focus.String:
	}
	return parquet.Encoded(parquet.String(), &parquet.RLEDictionary)
}

func (e *parquetEncoder) encode(row *focus.Row) error {
	for i := range e.columns {
		c := &e.columns[i]
		text := c.Value(row)
		if text == e.lastText[i] {
			continue
		}
		e.lastText[i] = text
		if text == "" {
			e.lastRow[i] = parquet.NullValue().Level(0, 0, i)
			continue
		}
		value, err := parquetValue(c.Type, text)
		if err != nil {
			return fmt.Errorf("column %s: %w", c.Name, err)
		}
		e.lastRow[i] = value.Level(0, 1, i)
	}
	e.batch[e.pending] = append(e.batch[e.pending][:0], e.lastRow...)
	e.pending++
	if e.pending < batchRows {
		return nil
	}
	return e.flush()
}

func (e *parquetEncoder) flush() error {
	_, err := e.writer.WriteRows(e.batch[:e.pending])
	e.pending = 0
	return err
}

func (e *parquetEncoder) finish() error {
	if err := e.flush(); err != nil {
		return err
	}
	return e.writer.Close()
}

func parquetValue(t focus.Type, text string) (parquet.Value, error) {
	switch t {
	case focus.Decimal:
		unscaled, err := decimal128(text)
		if err != nil {
			return parquet.Value{}, err
		}
		return parquet.FixedLenByteArrayValue(unscaled), nil
	case focus.Timestamp:
		at, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return parquet.Value{}, err
		}
		return parquet.Int64Value(at.UnixMicro()), nil
	case focus.String:
	}
	return parquet.ByteArrayValue([]byte(text)), nil
}

// decimal128 returns the digits of a [focus.Decimal] as a big-endian two's
// complement integer.
func decimal128(text string) ([]byte, error) {
	digits, negative := strings.CutPrefix(text, "-")
	if len(digits)-len(".") > decimalDigits {
		return nil, fmt.Errorf("%s has more than %d digits; export as CSV instead", text, decimalDigits)
	}
	var high, low, carry uint64
	for _, digit := range []byte(digits) {
		if digit == '.' {
			continue
		}
		overflow, product := bits.Mul64(low, 10)
		low, carry = bits.Add64(product, uint64(digit-'0'), 0)
		high = high*10 + overflow + carry
	}
	if negative {
		low, carry = bits.Add64(^low, 1, 0)
		high = ^high + carry
	}
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(make([]byte, 0, decimalBytes), high), low), nil
}
