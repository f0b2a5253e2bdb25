package postgres

import (
	"encoding/binary"
	"math/big"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A numericScanner receives a NUMERIC as an exact fraction.
type numericScanner func(*big.Rat)

func (s numericScanner) ScanNumeric(n pgtype.Numeric) error {
	s(quotient(n, 1))
	return nil
}

// A decimalScanner receives a NUMERIC. NULL is zero.
type decimalScanner struct{ into *decimal.Decimal }

func (s decimalScanner) ScanNumeric(n pgtype.Numeric) error {
	*s.into = decimal.Decimal{}
	if n.Int != nil {
		*s.into = decimal.FromBig(new(big.Int).Mul(n.Int, pow10(max(0, n.Exp))), min(0, n.Exp))
	}
	return nil
}

// quotient returns n / divisor exactly. NULL is zero. Constraints exclude NaN and infinity.
func quotient(n pgtype.Numeric, divisor int64) *big.Rat {
	value := new(big.Rat)
	if n.Int == nil || n.Int.Sign() == 0 {
		return value
	}
	numerator := n.Int
	denominator := pow10(max(0, -n.Exp))
	if n.Exp > 0 {
		numerator = new(big.Int).Mul(numerator, pow10(n.Exp))
	}
	if divisor != 1 {
		denominator = new(big.Int).Mul(denominator, big.NewInt(divisor))
	}
	return value.SetFrac(numerator, denominator)
}

// truncatedNumeric truncates q to the stored precision. Rounding could make the parts of
// a quantity exceed it.
func truncatedNumeric(q *big.Rat) pgtype.Numeric {
	return pgtype.Numeric{Int: charge.DecimalQuantity(q), Exp: -charge.QuantityDigits, Valid: true}
}

// powersOfTen caches the common exponents.
var powersOfTen = func() (powers [32]*big.Int) {
	for n := range powers {
		powers[n] = new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
	}
	return powers
}()

// pow10 returns 10^n. The result is shared and must not be modified.
func pow10(n int32) *big.Int {
	if int(n) < len(powersOfTen) {
		return powersOfTen[n]
	}
	return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
}

func decodeBigint(value []byte) int64 {
	return int64(binary.BigEndian.Uint64(value)) //nolint:gosec // The format is two's complement.
}

func decodeTimestamp(value []byte, ifNull time.Time) time.Time {
	if value == nil {
		return ifNull
	}
	const year2000 = 946_684_800_000_000 // PostgreSQL's epoch, in Unix microseconds.
	return time.UnixMicro(year2000 + decodeBigint(value)).UTC()
}

// decodeNumeric reads NULL as zero. Constraints exclude negative and infinite values.
// The format is 16-bit words: digit count, weight of the first digit, sign, display
// scale, and the digits in base 10,000.
func decodeNumeric(into *charge.Scaled, value []byte) {
	into.Int.SetInt64(0)
	if value == nil {
		return
	}
	digits := value[8:]
	whole := 1 + int(int16(binary.BigEndian.Uint16(value[2:]))) //nolint:gosec // The weight is signed.
	count := max(whole, len(digits)/2)                          // Trailing zeros are not sent.
	into.Digits = 4 * (count - whole)
	for i := 0; i < count; {
		// Four base-10,000 digits fit into an int64.
		chunk := int64(0)
		shift := int64(1)
		for end := min(i+4, count); i < end; i++ {
			chunk *= 10_000
			shift *= 10_000
			if 2*i < len(digits) {
				chunk += int64(binary.BigEndian.Uint16(digits[2*i:]))
			}
		}
		into.Int.Add(into.Int.Mul(&into.Int, big.NewInt(shift)), big.NewInt(chunk))
	}
}
