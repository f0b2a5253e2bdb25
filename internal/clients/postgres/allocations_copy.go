package postgres

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// The binary COPY header is a signature, zero flags and an empty extension area.
// The trailer is a column count of -1.
var (
	copyHeader  = []byte("PGCOPY\n\xff\r\n\x00\x00\x00\x00\x00\x00\x00\x00\x00")
	copyTrailer = []byte{0xff, 0xff}
)

// appendAllocation writes allocationColumns columns in the order of
// sql/copy_allocations.sql. The first batchColumns are constant within a batch.
const (
	allocationColumns = 25
	batchColumns      = 4
)

// appendAllocation appends one row in binary COPY format.
func appendAllocation(to []byte, b *Batch, m *collection.Measurement) []byte {
	to = binary.BigEndian.AppendUint16(to, allocationColumns)
	to = appendTimestamp(to, b.CollectedAt)
	to = appendText(to, b.ClusterID)
	to = appendText(to, b.Aggregation)
	to = appendTimestamp(to, b.Hour)
	to = appendText(to, m.Namespace)
	to = appendText(to, m.Name)
	to = appendTimestamp(to, m.Start)
	to = appendTimestamp(to, m.End)
	if b.PriceBook == nil {
		to = appendNull(to)
	} else {
		to = appendInt(to, b.PriceBook.ID)
	}
	to = appendBool(to, b.Finalized)
	to = appendText(to, m.Pod)
	to = appendText(to, m.Container)
	to = appendText(to, m.Controller)
	to = appendText(to, m.ControllerKind)
	if b.PriceBook == nil {
		to = appendNull(to)
	} else {
		to = appendText(to, b.PriceBook.Currency)
	}
	for _, quantity := range [...]decimal.Decimal{
		m.Minutes, m.CPUCores, m.RAMBytes, m.GPUs, m.GPUsUsed, m.PVByteHours, m.SentBytes, m.RecvBytes,
	} {
		to = appendNumeric(to, quantity)
	}
	for _, request := range [...]decimal.Optional{m.CPURequest, m.RAMRequest} {
		if request.Known {
			to = appendNumeric(to, request.Value)
		} else {
			to = appendNull(to)
		}
	}
	return to
}

// copyInto streams rows to a COPY statement. A read error takes precedence over
// the less specific error that PostgreSQL returns for the aborted COPY.
func copyInto(ctx context.Context, tx pgx.Tx, sql string, rows io.Reader) (int64, error) {
	from := &errorRecorder{from: rows}
	framed := io.MultiReader(bytes.NewReader(copyHeader), from, bytes.NewReader(copyTrailer))

	tag, err := tx.Conn().PgConn().CopyFrom(ctx, framed, sql)
	if from.err != nil {
		return 0, from.err
	}
	if err != nil {
		return 0, err
	}
	return tag.RowsAffected(), nil
}

// An errorRecorder is a reader that records its last error other than io.EOF.
type errorRecorder struct {
	from io.Reader
	err  error
}

// Read implements io.Reader.
func (r *errorRecorder) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	if err != nil && err != io.EOF {
		r.err = err
	}
	return n, err
}

// The functions below append length-prefixed values in PostgreSQL's binary format.

const nullLength = 0xffffffff

func appendNull(to []byte) []byte { return binary.BigEndian.AppendUint32(to, nullLength) }

func appendText(to []byte, s string) []byte {
	to = binary.BigEndian.AppendUint32(to, uint32(len(s))) //nolint:gosec // The OpenCost client limits the length of names.
	return append(to, s...)
}

func appendInt(to []byte, n int64) []byte {
	to = binary.BigEndian.AppendUint32(to, 8)
	return binary.BigEndian.AppendUint64(to, uint64(n)) //nolint:gosec // The wire format is two's complement.
}

func appendBool(to []byte, b bool) []byte {
	to = binary.BigEndian.AppendUint32(to, 1)
	if b {
		return append(to, 1)
	}
	return append(to, 0)
}

// postgresEpoch is 2000-01-01T00:00:00Z in Unix microseconds.
const postgresEpoch = 946_684_800_000_000

func appendTimestamp(to []byte, t time.Time) []byte {
	return appendInt(to, t.UnixMicro()-postgresEpoch)
}

// appendDate appends the UTC day of t, which must not precede 1970.
func appendDate(to []byte, t time.Time) []byte {
	const day = int64(24 * time.Hour / time.Microsecond)
	to = binary.BigEndian.AppendUint32(to, 4)
	return binary.BigEndian.AppendUint32(to, uint32(t.UnixMicro()/day-postgresEpoch/day)) //nolint:gosec // The wire format is two's complement.
}

// appendNumeric appends a NUMERIC: the digit count, the weight of the first digit, the
// sign, the display scale and the base-10000 digits.
func appendNumeric(to []byte, d decimal.Decimal) []byte {
	const (
		positive, negative = 0x0000, 0x4000
		places             = 4
	)
	var text, digits [96]byte
	decimals, exponent := d.AppendDigits(text[:0])
	scale := int(-exponent)

	// Pad the fraction with zeros to a whole base-10000 digit.
	padding := (places - scale%places) % places
	groups := digits[:0]
	for end, width := len(decimals), places-padding; end > 0; end, width = end-width, places {
		value := uint16(0)
		for _, c := range decimals[max(0, end-width):end] {
			value = value*10 + uint16(c-'0')
		}
		if len(groups) == 0 {
			for range padding {
				value *= 10
			}
		}
		groups = binary.LittleEndian.AppendUint16(groups, value) // Reversed below.
	}
	count := len(groups) / 2
	weight := count - (scale+padding)/places - 1
	trailingZeros := 0 // Omitted from the encoding.
	for trailingZeros < count && groups[2*trailingZeros] == 0 && groups[2*trailingZeros+1] == 0 {
		trailingZeros++
	}
	if trailingZeros == count {
		weight = 0
	}

	sign := uint16(positive)
	if d.Sign() < 0 {
		sign = negative
	}
	to = binary.BigEndian.AppendUint32(to, uint32(8+2*(count-trailingZeros))) //nolint:gosec // A few dozen digits at most.
	to = binary.BigEndian.AppendUint16(to, uint16(count-trailingZeros))       //nolint:gosec // As above.
	to = binary.BigEndian.AppendUint16(to, uint16(weight))
	to = binary.BigEndian.AppendUint16(to, sign)
	to = binary.BigEndian.AppendUint16(to, uint16(scale)) //nolint:gosec // As above.
	for n := count - 1; n >= trailingZeros; n-- {
		to = append(to, groups[2*n+1], groups[2*n])
	}
	return to
}
