package charge

import (
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Tariff is a meter with the PriceBooks that price it. It caches the last unit price.
type Tariff struct {
	Meter

	Books PriceBooks

	cached   bool
	bookID   int64
	price    money.Micros // Zero without a rate.
	currency string
}

func (t *Tariff) selectBook(id int64) (err error) {
	if t.cached && t.bookID == id {
		return nil
	}
	t.bookID = id
	t.price = 0
	t.currency = t.Books[id].Currency
	if rate, rated := t.Books[id].Rates[t.Name]; rated {
		t.price, err = t.Margin.Apply(rate)
	}
	t.cached = err == nil
	return err
}

// Rated reports whether a PriceBook has a rate for the meter.
func (t *Tariff) Rated(bookID int64) bool { return t.Books.rated(Usage{Meter: t.Name, BookID: bookID}) }

// LastBook returns the highest id of the PriceBooks that price the tally's usage, or zero.
func (t *Tally) LastBook(tariff *Tariff) (id int64) {
	for i := range t.parts {
		if p := &t.parts[i]; p.meter == tariff.Name && tariff.Rated(p.bookID) {
			id = max(id, p.bookID)
		}
	}
	return id
}

// Price calls add with the charge that [Calculator.ClosedRows] gives for one meter, split as by
// [Row.EachCurrency]. Usage without a rate costs nothing. It returns [money.ErrOverflow]
// or the error of add.
func (acc *Accumulator) Price(t *Tally, tariff *Tariff, add func(currency string, amount money.Micros) error) error {
	var only *tallyPart
	for i := range t.parts {
		switch p := &t.parts[i]; {
		case p.meter != tariff.Name:
		case only == nil:
			only = p
		default:
			row, _, err := tariff.row(time.Time{}, acc.usage(t, tariff.Name), tariff.Books)
			if err != nil {
				return err
			}
			return row.EachCurrency(add)
		}
	}
	if only == nil {
		return nil
	}
	if err := tariff.selectBook(only.bookID); err != nil {
		return err
	}
	acc.product.Mul(&only.sum.Int, acc.factor.SetInt64(int64(tariff.price)))
	// Two divisions by one machine word are faster than one by their product.
	acc.quotient.QuoRem(&acc.product, acc.pow10(only.sum.Digits), &acc.remainder)
	acc.quotient.QuoRem(&acc.quotient, acc.divisor.SetInt64(only.divisor), &acc.remainder)
	amount, err := money.FromInt(&acc.quotient)
	if err != nil {
		return err
	}
	return add(tariff.currency, amount)
}

// Quantity returns the quantity of the charge for one meter, at the precision of
// [DecimalQuantity]. It omits usage without a rate.
func (acc *Accumulator) Quantity(t *Tally, tariff *Tariff) *big.Int {
	// The running total is the fraction sum/divisor, which is not reduced.
	sum := new(big.Int)
	divisor := big.NewInt(1)
	for i := range t.parts {
		if p := &t.parts[i]; p.meter == tariff.Name && tariff.Rated(p.bookID) {
			denominator := acc.denominator(p)
			sum.Mul(sum, denominator).Add(sum, acc.product.Mul(&p.sum.Int, divisor))
			divisor.Mul(divisor, denominator)
		}
	}
	return sum.Mul(sum, quantityScale).Quo(sum, divisor)
}
