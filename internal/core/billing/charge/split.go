package charge

import (
	"fmt"
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// EachCurrency splits an hourly charge so that it can be totaled by currency. It calls
// add with the whole amount, or with each PriceBook's part if several priced the hour.
// A part is its quantity times its price, rounded down. The last part takes the rest,
// so that the parts add up to the amount.
func (r *Row) EachCurrency(add func(currency string, amount money.Micros) error) error {
	if len(r.Details.Books) == 0 {
		return add(r.Currency, r.Amount)
	}
	rest := r.Amount
	last := len(r.Details.Books) - 1
	for _, book := range r.Details.Books[:last] {
		quantity, ok := new(big.Rat).SetString(book.Quantity)
		if !ok {
			return fmt.Errorf("quantity %q of pricebook %d is not a number", book.Quantity, book.BookID)
		}
		amount, err := money.Floor(quantity.Mul(quantity, big.NewRat(book.UnitPriceMicros, 1)))
		if err != nil {
			return err
		}
		if err := add(book.Currency, amount); err != nil {
			return err
		}
		rest -= amount
	}
	return add(r.Details.Books[last].Currency, rest)
}
