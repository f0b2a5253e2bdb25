package charge

import (
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A Shortfall is usage of a custom meter that a namespace's hour may lack.
type Shortfall struct {
	Hour           time.Time
	Class          string   // Empty if the series have none, or if it is unknown.
	Quantity       *big.Rat // In the meter's unit.
	UnknownMinutes int      // For how long the usage is unknown, beyond Quantity.
}

// Peaks are a namespace's largest hourly quantities of a meter, by class.
type Peaks map[string]*big.Rat

// A Stake is an amount that may not have been charged.
type Stake struct {
	Micros    *big.Rat // Nil is zero.
	Unbounded bool     // A part of it cannot be estimated.
}

// IsZero reports whether nothing is at stake.
func (s Stake) IsZero() bool { return !s.Unbounded && s.Exact().Sign() == 0 }

// Exact returns Micros, which the caller must not change.
func (s Stake) Exact() *big.Rat {
	if s.Micros == nil {
		return new(big.Rat)
	}
	return s.Micros
}

// Plus returns the sum of two stakes.
func (s Stake) Plus(other Stake) Stake {
	return Stake{Micros: new(big.Rat).Add(s.Exact(), other.Exact()), Unbounded: s.Unbounded || other.Unbounded}
}

// Max returns the larger of two stakes.
func (s Stake) Max(other Stake) Stake {
	s.Unbounded = s.Unbounded || other.Unbounded
	if other.Exact().Cmp(s.Exact()) > 0 {
		s.Micros = other.Micros
	}
	return s
}

// Material reports whether the stake may exceed 1% of a month's charges, given in micros.
func (s Stake) Material(charged int64) bool {
	const percent = 100
	return s.Unbounded || s.Exact().Cmp(big.NewRat(charged, percent)) > 0
}

// Price returns what a Subscription with the meter m would pay for the shortfall. Unknown
// minutes count like the namespace's largest hour, and are unbounded without one.
func (s Shortfall) Price(m Meter, rates pricing.CustomRates, peaks Peaks) Stake {
	price := s.highestPrice(m, rates)
	stake := Stake{Micros: new(big.Rat).Mul(s.Quantity, price)}
	if s.UnknownMinutes == 0 {
		return stake
	}
	if len(peaks) == 0 {
		stake.Unbounded = price.Sign() > 0
		return stake
	}
	for class, peak := range peaks {
		unitPrice := price // A class without usage is estimated from the others.
		switch {
		case s.Class == "":
			unitPrice = s.classPrice(m, rates, class)
		case peaks[s.Class] != nil && class != s.Class:
			continue
		}
		amount := new(big.Rat).Mul(peak, big.NewRat(int64(s.UnknownMinutes), MinutesPerHour))
		stake.Micros.Add(stake.Micros, amount.Mul(amount, unitPrice))
	}
	return stake
}

// highestPrice returns the price of the shortfall's class or, without one, of the dearest.
func (s Shortfall) highestPrice(m Meter, rates pricing.CustomRates) *big.Rat {
	highest := s.classPrice(m, rates, s.Class)
	if s.Class != "" {
		return highest
	}
	for _, rate := range rates {
		if price := rate.UnitPrice(m.Margin, s.Hour); rate.Meter == m.Name && price.Cmp(highest) > 0 {
			highest = price
		}
	}
	return highest
}

// classPrice returns zero for a class without a rate, which is not charged.
func (s Shortfall) classPrice(m Meter, rates pricing.CustomRates, class string) *big.Rat {
	rate, rated := rates.Lookup(m.Name.WithClass(class))
	if !rated {
		return new(big.Rat)
	}
	return rate.UnitPrice(m.Margin, s.Hour)
}
