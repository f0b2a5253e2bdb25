// Package money implements monetary amounts and their rounding.
//
// An amount is an integer number of micros: 1,000,000 micros of EUR are 1.00 EUR.
// Amounts carry no currency and are never converted. Intermediate values are
// exact rationals and are rounded once, at the end, by [Floor].
package money

import (
	"errors"
	"fmt"
	"math"
	"math/big"
)

// Micros is an amount of money in millionths of a currency's unit.
type Micros int64

// PerUnit is the number of micros in one currency unit.
const PerUnit = 1_000_000

// Max is the largest amount, about 9.2 × 10^12 currency units.
const Max = Micros(math.MaxInt64)

// ErrOverflow is returned if a result does not fit in Micros. Results never wrap
// around or saturate.
var ErrOverflow = errors.New("amount does not fit 64 bits of micros")

// Floor rounds an exact value down to whole micros, or returns [ErrOverflow].
// Call it once, after summing, so that rounding errors do not accumulate.
func Floor(exact *big.Rat) (Micros, error) {
	// Div is Euclidean, so it rounds down for a Rat's positive denominator.
	return FromInt(new(big.Int).Div(exact.Num(), exact.Denom()))
}

// FloorDiv returns [Floor] of micros/divisor. The divisor must be positive.
func FloorDiv(micros, divisor *big.Int) (Micros, error) {
	return FromInt(new(big.Int).Div(micros, divisor))
}

// FromInt converts micros to an amount, or returns [ErrOverflow].
func FromInt(micros *big.Int) (Micros, error) {
	if !micros.IsInt64() {
		return 0, fmt.Errorf("%s micros: %w", micros, ErrOverflow)
	}
	return Micros(micros.Int64()), nil
}

// Sum returns the total, or [ErrOverflow] if it does not fit. Partial sums may
// exceed the range, so order does not matter.
func Sum(amounts ...Micros) (Micros, error) {
	var sum Micros
	for _, a := range amounts {
		if (sum+a > sum) != (a > 0) {
			return sumExactly(amounts)
		}
		sum += a
	}
	return sum, nil
}

func sumExactly(amounts []Micros) (Micros, error) {
	total := new(big.Int)
	for _, a := range amounts {
		total.Add(total, big.NewInt(int64(a)))
	}
	return FromInt(total)
}

// Times returns the exact product m × n.
func (m Micros) Times(n int64) *big.Int {
	return new(big.Int).Mul(big.NewInt(int64(m)), big.NewInt(n))
}
