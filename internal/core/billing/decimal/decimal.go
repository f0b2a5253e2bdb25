// Package decimal implements bounded, exact decimal numbers for measured
// quantities.
//
// Quantities are parsed from JSON and stored as NUMERIC without rounding or
// conversion to floating point. The bounds exceed any real usage, but keep a
// malformed number from consuming excessive memory or CPU.
package decimal

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
)

// MaxDigits is the maximum number of digits on each side of the decimal point.
// For scale, a zebibyte stored for a century is 28 digits of byte-hours.
const MaxDigits = 30

var (
	// ErrSyntax is returned for text that is not a JSON number.
	ErrSyntax = errors.New("not a decimal number")

	// ErrRange is returned for a number that exceeds MaxDigits.
	ErrRange = errors.New("out of range")
)

// A Decimal is an exact decimal number. The zero value is 0, and equal numbers
// have the same representation.
//
// A run parses millions of quantities, so the common case of a 64-bit coefficient
// avoids big.Int.
type Decimal struct { //nolint:recvcheck // Only UnmarshalText changes a Decimal.
	small    int64    // The coefficient; not divisible by ten unless the exponent is 0.
	large    *big.Int // Replaces small if the coefficient exceeds 64 bits.
	exponent int32    // Never positive.
}

// An Optional is a Decimal that may be unknown. The zero value is unknown.
type Optional struct {
	Value Decimal
	Known bool
}

// smallDigits is the number of digits that always fit in an int64.
const smallDigits = 18

// Parse parses a JSON number, with or without an exponent. The error wraps
// [ErrSyntax] or [ErrRange].
func Parse(text string) (Decimal, error) {
	negative, digits, exponent, err := scan(text)
	switch {
	case err != nil:
		return Decimal{}, parseError(text, err)
	case digits == "":
		return Decimal{}, nil
	case exponent < -MaxDigits || len(digits)-strings.Count(digits, ".")+exponent > MaxDigits:
		return Decimal{}, parseError(text, ErrRange)
	}

	if len(digits)+max(exponent, 0) > smallDigits {
		return parseLarge(negative, digits, exponent), nil
	}
	coefficient := int64(0)
	for _, c := range []byte(digits) {
		if c != '.' {
			coefficient = coefficient*10 + int64(c-'0')
		}
	}
	for ; exponent > 0; exponent-- {
		coefficient *= 10
	}
	if negative {
		coefficient = -coefficient
	}
	return Decimal{small: coefficient, exponent: int32(exponent)}, nil
}

func parseLarge(negative bool, digits string, exponent int) Decimal {
	whole := strings.Replace(digits, ".", "", 1) + strings.Repeat("0", max(exponent, 0))
	coefficient, _ := new(big.Int).SetString(strings.Clone(whole), 10)
	if negative {
		coefficient.Neg(coefficient)
	}
	return canonical(coefficient, int32(min(exponent, 0))) //nolint:gosec // Within the bounds of MaxDigits.
}

// parseError clones text so that Parse does not retain the caller's buffer.
func parseError(text string, err error) error {
	return fmt.Errorf("cannot read quantity %q: %w", strings.Clone(abbreviate(text)), err)
}

// scan splits a number into sign, significant digits and power of ten. The digits
// have no leading or trailing zeros, may contain the decimal point, and are empty
// for zero.
func scan(text string) (negative bool, digits string, exponent int, err error) {
	number, negative := strings.CutPrefix(text, "-")

	whole, rest := leadingDigits(number)
	if whole == "" || len(whole) > 1 && whole[0] == '0' {
		return false, "", 0, ErrSyntax
	}

	var fraction string
	if after, ok := strings.CutPrefix(rest, "."); ok {
		if fraction, rest = leadingDigits(after); fraction == "" {
			return false, "", 0, ErrSyntax
		}
	}

	shift, err := scanExponent(rest)
	if err != nil {
		return false, "", 0, err
	}

	fraction = strings.TrimRight(fraction, "0")
	if fraction == "" {
		digits = strings.TrimRight(strings.TrimLeft(whole, "0"), "0")
		return negative, digits, shift + len(strings.TrimLeft(whole, "0")) - len(digits), nil
	}
	digits = number[:len(whole)+len(".")+len(fraction)]
	return negative, strings.TrimLeft(digits, "0."), shift - len(fraction), nil
}

// scanExponent parses an optional exponent. Huge values saturate instead of
// overflowing, and fail the range check later.
func scanExponent(text string) (int, error) {
	if text == "" {
		return 0, nil
	}
	if text[0] != 'e' && text[0] != 'E' {
		return 0, ErrSyntax
	}

	text = text[1:]
	sign := 1
	if text != "" && (text[0] == '+' || text[0] == '-') {
		if text[0] == '-' {
			sign = -1
		}
		text = text[1:]
	}

	digits, rest := leadingDigits(text)
	if digits == "" || rest != "" {
		return 0, ErrSyntax
	}

	const maxExponent = 1_000_000_000
	power := 0
	for _, d := range []byte(digits) {
		power = min(power*10+int(d-'0'), maxExponent)
	}
	return sign * power, nil
}

func leadingDigits(s string) (digits, rest string) {
	n := 0
	for n < len(s) && '0' <= s[n] && s[n] <= '9' {
		n++
	}
	return s[:n], s[n:]
}

// FromInt returns n as a Decimal.
func FromInt(n int64) Decimal { return Decimal{small: n} }

// FromBig returns coefficient × 10^exponent. The exponent must not be positive.
func FromBig(coefficient *big.Int, exponent int32) Decimal {
	return canonical(new(big.Int).Set(coefficient), exponent)
}

// FromMicros returns n / 1,000,000 as a Decimal.
func FromMicros(n int64) Decimal { return canonicalSmall(n, -6) }

// Sign returns -1, 0 or +1.
func (d Decimal) Sign() int {
	if d.large != nil {
		return d.large.Sign()
	}
	return cmp.Compare(d.small, 0)
}

// Cmp returns -1, 0 or +1 if d is less than, equal to or greater than e.
func (d Decimal) Cmp(e Decimal) int {
	if d.large == nil && e.large == nil && d.exponent == e.exponent {
		return cmp.Compare(d.small, e.small)
	}
	return d.Sub(e).Sign()
}

// Equal reports whether d and e are the same number.
func (d Decimal) Equal(e Decimal) bool {
	return d.exponent == e.exponent && d.Cmp(e) == 0
}

// Add returns the exact sum d + e, which may exceed MaxDigits.
func (d Decimal) Add(e Decimal) Decimal {
	exponent := min(d.exponent, e.exponent)
	if a, ok := d.smallAt(exponent); ok {
		if b, ok := e.smallAt(exponent); ok {
			return canonicalSmall(a+b, exponent)
		}
	}
	a := new(big.Int).Mul(d.coefficient(), power(d.exponent-exponent))
	b := new(big.Int).Mul(e.coefficient(), power(e.exponent-exponent))
	return canonical(a.Add(a, b), exponent)
}

// smallAt returns the coefficient for an exponent that is at most d's. It returns false
// unless the sum of two such coefficients is certain to fit in an int64.
func (d Decimal) smallAt(exponent int32) (int64, bool) {
	const limit = math.MaxInt64 / 20
	coefficient := d.small
	for e := d.exponent; d.large == nil && -limit <= coefficient && coefficient <= limit; e-- {
		if e == exponent {
			return coefficient, true
		}
		coefficient *= 10
	}
	return 0, false
}

// Mul returns the exact product d × e, which may have up to twice MaxDigits.
func (d Decimal) Mul(e Decimal) Decimal {
	if d.Sign() == 0 || e.Sign() == 0 {
		return Decimal{}
	}
	return canonical(new(big.Int).Mul(d.coefficient(), e.coefficient()), d.exponent+e.exponent)
}

// Float64 returns an approximation, for heuristics only.
func (d Decimal) Float64() float64 {
	if d.large != nil {
		value, _ := d.Rat().Float64()
		return value
	}
	return float64(d.small) / math.Pow10(int(-d.exponent))
}

// IsWhole reports whether d has no fraction.
func (d Decimal) IsWhole() bool { return d.exponent == 0 }

// Rat returns the number as a rational.
func (d Decimal) Rat() *big.Rat {
	return new(big.Rat).SetFrac(d.coefficient(), power(-d.exponent))
}

// AppendDigits appends the digits of the unsigned coefficient and returns the
// extended buffer and the exponent, which is never positive. It appends nothing
// for zero.
func (d Decimal) AppendDigits(to []byte) (digits []byte, exponent int32) {
	switch {
	case d.large != nil:
		return new(big.Int).Abs(d.large).Append(to, 10), d.exponent
	case d.small < 0:
		return strconv.AppendUint(to, -uint64(d.small), 10), d.exponent //nolint:gosec // Unsigned negation gives the magnitude, even for MinInt64.
	case d.small > 0:
		return strconv.AppendInt(to, d.small, 10), d.exponent
	default:
		return to, 0
	}
}

// String returns the number in plain digits, without an exponent.
func (d Decimal) String() string {
	var text [32]byte
	return string(d.Append(text[:0]))
}

// Append appends the result of String.
func (d Decimal) Append(to []byte) []byte {
	if d.Sign() < 0 {
		to = append(to, '-')
	}
	var buffer [20]byte
	digits, exponent := d.AppendDigits(buffer[:0])
	whole := len(digits) + int(exponent)
	if whole > 0 {
		to = append(to, digits[:whole]...)
		digits = digits[whole:]
	} else {
		to = append(to, '0')
	}
	if exponent == 0 {
		return to
	}
	to = append(to, '.')
	for ; whole < 0; whole++ {
		to = append(to, '0')
	}
	return append(to, digits...)
}

// MarshalText implements encoding.TextMarshaler, so that JSON has an exact string.
func (d Decimal) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Decimal) UnmarshalText(text []byte) (err error) {
	*d, err = Parse(string(text))
	return err
}

// Sub returns d - e.
func (d Decimal) Sub(e Decimal) Decimal {
	if e.large == nil && e.small != math.MinInt64 {
		e.small = -e.small
		return d.Add(e)
	}
	return d.Add(e.Mul(FromInt(-1)))
}

func (d Decimal) coefficient() *big.Int {
	if d.large != nil {
		return d.large
	}
	return big.NewInt(d.small)
}

// canonical removes trailing fractional zeros and uses the int64 form if
// possible.
func canonical(coefficient *big.Int, exponent int32) Decimal {
	for exponent < 0 && coefficient.Bit(0) == 0 {
		quotient, remainder := new(big.Int).QuoRem(coefficient, power(1), new(big.Int))
		if remainder.Sign() != 0 {
			break
		}
		coefficient = quotient
		exponent++
	}
	if coefficient.IsInt64() {
		return Decimal{small: coefficient.Int64(), exponent: exponent}
	}
	return Decimal{large: coefficient, exponent: exponent}
}

// canonicalSmall is like canonical for a 64-bit coefficient.
func canonicalSmall(coefficient int64, exponent int32) Decimal {
	for exponent < 0 && coefficient%10 == 0 {
		coefficient /= 10
		exponent++
	}
	return Decimal{small: coefficient, exponent: exponent}
}

var powers = func() (cached [MaxDigits + 1]*big.Int) {
	for n := range cached {
		cached[n] = new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
	}
	return cached
}()

// power returns 10^n, which must not be modified.
func power(n int32) *big.Int {
	if int(n) < len(powers) {
		return powers[n]
	}
	return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
}

// abbreviate truncates untrusted input for an error message.
func abbreviate(text string) string {
	const limit = 40
	if len(text) <= limit {
		return text
	}
	return text[:limit] + "…"
}
