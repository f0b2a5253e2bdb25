package money

import (
	"fmt"
	"math/big"
)

// A Margin is an Offering's adjustment to a PriceBook rate. At most one field may
// be set. The zero Margin leaves the rate unchanged, whereas an explicit factor
// of zero makes the meter free.
type Margin struct {
	AbsoluteMicros *int64 // Added to the rate.
	FactorMilli    *int64 // Multiplies the rate, in thousandths.
}

// factorUnit is a factor of 1.0 in thousandths.
const factorUnit = 1000

// Apply returns the unit price for a rate: rate + absolute, or rate × factor /
// 1000 rounded down. Negative prices are clamped to zero. It returns
// [ErrOverflow] if the price is too large.
func (m Margin) Apply(rate Micros) (Micros, error) {
	price := big.NewInt(int64(rate))
	switch {
	case m.AbsoluteMicros != nil && m.FactorMilli != nil:
		return 0, fmt.Errorf("cannot apply a margin of both absoluteMicros %d and factorMilli %d: only one may be set", *m.AbsoluteMicros, *m.FactorMilli)
	case m.AbsoluteMicros != nil:
		price.Add(price, big.NewInt(*m.AbsoluteMicros))
	case m.FactorMilli != nil:
		price.Mul(price, big.NewInt(*m.FactorMilli))
		price.Div(price, big.NewInt(factorUnit))
	}
	if price.Sign() < 0 {
		return 0, nil
	}
	return FromInt(price)
}

// ApplyExact is like [Margin.Apply] for a rate in fractional micros, and does not round.
func (m Margin) ApplyExact(rate *big.Rat) *big.Rat {
	price := new(big.Rat).Set(rate)
	switch {
	case m.AbsoluteMicros != nil:
		price.Add(price, big.NewRat(*m.AbsoluteMicros, 1))
	case m.FactorMilli != nil:
		price.Mul(price, big.NewRat(*m.FactorMilli, factorUnit))
	}
	if price.Sign() < 0 {
		return new(big.Rat)
	}
	return price
}
