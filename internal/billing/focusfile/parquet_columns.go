package focusfile

import (
	"errors"
	"fmt"
	"io"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// A field reads a top-level column as the text that a CSV file would have.
type field struct {
	name   string
	leaves []*leaf // The column itself, or the keys and the values of a map.
	buffer []byte
}

func newField(c *parquet.Column) (*field, error) {
	f := &field{name: c.Name()}
	if c.Leaf() && !c.Repeated() {
		f.leaves = []*leaf{newLeaf(c)}
		return f, nil
	}
	for len(c.Columns()) == 1 { // Maps and lists wrap their entries in groups.
		c = c.Columns()[0]
	}
	for _, name := range []string{"key", "value"} {
		for _, child := range c.Columns() {
			if child.Leaf() && strings.EqualFold(child.Name(), name) {
				f.leaves = append(f.leaves, newLeaf(child))
			}
		}
	}
	if len(f.leaves) != 2 {
		return nil, errors.New("it is neither a plain value nor a map")
	}
	return f, nil
}

func (f *field) next() (string, error) {
	if len(f.leaves) == 1 {
		return f.leaves[0].next()
	}
	b := f.buffer[:0]
	b = append(b, '{')
	for more := true; more; b = append(b, ',') {
		for i, l := range f.leaves {
			text, err := l.next()
			if err != nil {
				return "", err
			}
			if i > 0 {
				b = append(b, ':')
			}
			b, _ = jsontext.AppendQuote(b, text) // It replaces invalid UTF-8.
		}
		if len(b) > maxRowBytes {
			return "", fmt.Errorf("the value is longer than %d MiB", maxRowBytes>>20)
		}
		var err error
		if more, err = f.leaves[0].continues(); err != nil {
			return "", err
		}
	}
	b[len(b)-1] = '}'
	f.buffer = b
	return string(b), nil
}

// A leaf reads the values of a column, one row group at a time.
type leaf struct {
	column  *parquet.Column
	text    func(parquet.Value) string
	reader  parquet.ColumnChunkValueReader
	buffer  [256]parquet.Value
	pending []parquet.Value
}

func newLeaf(c *parquet.Column) *leaf {
	l := &leaf{column: c, text: plainText}
	if logical := c.Type().LogicalType(); logical != nil {
		switch t := logical.Value.(type) {
		case *format.DecimalType:
			l.text = func(v parquet.Value) string { return unscaled(v) + "e" + strconv.Itoa(-int(t.Scale)) }
		case *format.TimestampType:
			perSecond := int64(time.Second / t.Unit.Value.Duration())
			l.text = func(v parquet.Value) string { return timeText(v.Int64() / perSecond) }
		case *format.DateType:
			l.text = func(v parquet.Value) string { return timeText(int64(v.Int32()) * secondsPerDay) }
		}
	}
	return l
}

func (l *leaf) open(chunk parquet.ColumnChunk) { l.reader = parquet.NewColumnChunkValueReader(chunk) }

// close fails if the chunk has more values than its row group has rows.
func (l *leaf) close() error {
	if err := l.fill(); !errors.Is(err, io.EOF) {
		return errors.Join(fmt.Errorf("the Parquet file is damaged: column %s does not end with its rows", l.column.Name()), err)
	}
	return l.reader.Close()
}

func (l *leaf) fill() error {
	if len(l.pending) > 0 {
		return nil
	}
	n, err := l.reader.ReadValues(l.buffer[:])
	l.pending = l.buffer[:n]
	return err
}

func (l *leaf) next() (string, error) {
	if err := l.fill(); err != nil {
		return "", fmt.Errorf("cannot read the value: %w", err)
	}
	v := l.pending[0]
	l.pending = l.pending[1:]
	if v.IsNull() {
		return "", nil
	}
	if v.Kind() == parquet.ByteArray && len(v.ByteArray()) > maxRowBytes {
		return "", fmt.Errorf("the value is longer than %d MiB", maxRowBytes>>20)
	}
	return l.text(v), nil
}

// continues reports whether the next value belongs to the same row.
func (l *leaf) continues() (bool, error) {
	err := l.fill()
	if errors.Is(err, io.EOF) {
		return false, nil
	}
	return err == nil && l.pending[0].RepetitionLevel() > 0, err
}

// plainText gives a float the shortest digits that identify it, as the vendors' CSV files do.
func plainText(v parquet.Value) string {
	if v.Kind() == parquet.Double {
		return strconv.FormatFloat(v.Double(), 'g', -1, 64)
	}
	if v.Kind() == parquet.Int96 { // Nanoseconds and a Julian day.
		const julian1970 = 2440588
		t := v.Int96()
		return timeText((int64(t[2])-julian1970)*secondsPerDay + (int64(t[1])<<32|int64(t[0]))/int64(time.Second))
	}
	return v.String()
}

func timeText(seconds int64) string { return time.Unix(seconds, 0).UTC().Format(time.RFC3339) }

// unscaled returns the digits of a decimal, which is an integer or big-endian two's complement.
func unscaled(v parquet.Value) string {
	if v.Kind() == parquet.Int32 || v.Kind() == parquet.Int64 {
		return v.String()
	}
	b := v.ByteArray()
	if len(b) > maxNumberLength {
		return "(too long)"
	}
	n := new(big.Int).SetBytes(b)
	if len(b) > 0 && b[0] >= 0x80 {
		n.Sub(n, new(big.Int).Lsh(big.NewInt(1), 8*uint(len(b))))
	}
	return n.String()
}
