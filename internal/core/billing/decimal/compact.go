package decimal

import (
	"encoding/binary"
	"math"
	"math/big"
)

// largeMark starts the compact form of a number that is held as text.
const largeMark = math.MaxUint8

// AppendCompact appends a form for temporary storage, which [ReadCompact] reads. It may
// change between releases.
func (d Decimal) AppendCompact(to []byte) []byte {
	if d.large == nil && d.exponent > -largeMark {
		return binary.AppendVarint(append(to, byte(-d.exponent)), d.small) //nolint:gosec // Checked above.
	}
	to = binary.AppendVarint(append(to, largeMark), int64(d.exponent))
	return append(d.coefficient().Append(to, 10), 0)
}

// ReadCompact returns the number that [Decimal.AppendCompact] wrote at the start of data,
// and the bytes after it. It panics on other data.
func ReadCompact(data []byte) (Decimal, []byte) {
	number, n := binary.Varint(data[1:])
	rest := data[1+n:]
	if data[0] != largeMark {
		return Decimal{small: number, exponent: -int32(data[0])}, rest
	}
	end := 0
	for rest[end] != 0 {
		end++
	}
	coefficient, _ := new(big.Int).SetString(string(rest[:end]), 10)
	return canonical(coefficient, int32(number)), rest[end+1:] //nolint:gosec // It was an int32.
}
