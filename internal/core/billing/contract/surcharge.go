package contract

import (
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Surcharge adds a percentage of amounts after discounts.
type Surcharge struct {
	Months
	Limits

	ID          string          `json:"id"`
	DisplayName string          `json:"displayName,omitempty"`
	Percent     decimal.Decimal `json:"percent"`
	Minimum     decimal.Decimal `json:"minimum,omitzero"` // In currency units. Zero is none.

	// Currency is that of Minimum. If the spec omits it, the settlement sets it in the [Record].
	Currency string `json:"currency,omitempty"`
}

// Of returns the percentage of a base, rounded down. The only error is [money.ErrOverflow].
func (s Surcharge) Of(base money.Micros) (money.Micros, error) {
	exact := s.Percent.Rat()
	return money.Floor(exact.Mul(exact, big.NewRat(int64(base), 100)))
}

// HasMinimum reports whether the surcharge has a minimum above zero.
func (s Surcharge) HasMinimum() bool { return s.Minimum.Sign() > 0 }

// Least returns the minimum, rounded down. The only error is [money.ErrOverflow].
func (s Surcharge) Least() (money.Micros, error) { return Sum{Amount: s.Minimum}.Micros() }

// NeedsCurrency reports whether the surcharge has a minimum without a currency.
func (s Surcharge) NeedsCurrency() bool { return s.HasMinimum() && s.Currency == "" }
