package statement

import (
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// The methods here and in describe.go use only the fields that JSON carries, so they give the
// same text for a statement from the billing API.

// decimals returns the number of decimal places of the currency's minor unit.
func (s *Statement) decimals() int {
	_, fraction, _ := strings.Cut(s.Total, ".")
	return len(fraction)
}

// Grouped separates the thousands of a decimal number with commas.
func Grouped(number string) string {
	end := len(number)
	if point := strings.IndexByte(number, '.'); point >= 0 {
		end = point
	}
	for end -= 3; end > 0 && number[end-1] != '-'; end -= 3 {
		number = number[:end] + "," + number[end:]
	}
	return number
}

// Money returns an amount rounded to the statement's minor unit, such as 1,234.50.
func (s *Statement) Money(amount bill.Micros) string {
	return Grouped(s.format(big.NewRat(int64(amount), money.PerUnit)))
}

func (s *Statement) format(amount *big.Rat) string {
	text := amount.FloatString(s.decimals())
	if strings.Trim(text, "-0.") == "" {
		return strings.TrimPrefix(text, "-")
	}
	return text
}

func parseAmount(text string) *big.Rat {
	amount, _ := decimal.Parse(text) // Format wrote it.
	return amount.Rat()
}

// A Row is a [Price] as it is printed.
type Row struct{ Dates, Quantity, UnitPrice, Amount string }

// Rows returns one row per price, whose amounts add up to the line's. A line without prices
// has one row with its month and amount.
func (s *Statement) Rows(l *Line) []Row {
	if len(l.Prices) == 0 {
		return []Row{{Dates: l.Period.Start().Format("Jan 2006"), Amount: Grouped(l.Amount)}}
	}
	rows := make([]Row, len(l.Prices))
	rest := parseAmount(l.Amount)
	largest := 0
	for i, p := range l.Prices {
		if p.UnitPrice != nil {
			p.UnitPrice = new(s.shorten(*p.UnitPrice, p.Quantity, l.monthlyPrice(i) != nil))
			rows[i].UnitPrice = s.price(*p.UnitPrice)
		}
		rows[i].Dates = Dates(p.From, p.To)
		rows[i].Quantity = s.quantity(p.Quantity, p.UnitPrice)
		if p.Exact > l.Prices[largest].Exact {
			largest = i
		}
	}
	for i, p := range l.Prices {
		if i != largest {
			amount := s.format(big.NewRat(int64(p.Exact), money.PerUnit))
			rows[i].Amount = Grouped(amount)
			rest.Sub(rest, parseAmount(amount))
		}
	}
	rows[largest].Amount = Grouped(s.format(rest))
	return rows
}

func (l *Line) monthlyPrice(i int) *decimal.Decimal {
	if i >= len(l.MonthlyPrices) {
		return nil
	}
	return l.MonthlyPrices[i]
}

// price returns all digits of a price, and at least those of the minor unit.
func (s *Statement) price(price decimal.Decimal) string {
	exact, _ := price.Rat().FloatPrec()
	return Grouped(price.Rat().FloatString(max(exact, s.decimals())))
}

// maxDecimals limits a quantity, and a unit price that is printed in full.
const maxDecimals = 12

// shorten rounds a unit price that is very long, or derived from a monthly one, to four significant
// digits, or as many as a reader needs to multiply it by q and arrive at the amount.
func (s *Statement) shorten(price, q decimal.Decimal, derived bool) decimal.Decimal {
	exact, _ := price.Rat().FloatPrec()
	if !derived && exact <= maxDecimals {
		return price
	}
	for decimals := s.decimals(); decimals < exact; decimals++ {
		text := price.Rat().FloatString(decimals)
		shown, _ := decimal.Parse(text)
		if len(strings.TrimLeft(strings.Replace(text, ".", "", 1), "0")) >= 4 && s.sameAmount(shown.Mul(q), price.Mul(q)) {
			return shown
		}
	}
	return price
}

// quantity returns a whole number as it is. Any other gets two decimals, or as many as a
// reader needs to multiply it by price, which may be nil, and arrive at the amount.
func (s *Statement) quantity(q decimal.Decimal, price *decimal.Decimal) string {
	exact := q.Rat()
	if exact.IsInt() {
		return Grouped(q.String())
	}
	for decimals := 2; ; decimals++ {
		text := exact.FloatString(decimals)
		shown, _ := decimal.Parse(text)
		if decimals == maxDecimals || shown.Sign() != 0 && (price == nil || s.sameAmount(shown.Mul(*price), q.Mul(*price))) {
			return Grouped(text)
		}
	}
}

// sameAmount reports whether two amounts round alike, or differ by less than a twentieth of the minor unit.
func (s *Statement) sameAmount(a, b decimal.Decimal) bool {
	difference := a.Sub(b).Rat()
	negligible := big.NewRat(int64(minorUnit(s.decimals())), 20*money.PerUnit)
	return s.format(a.Rat()) == s.format(b.Rat()) || new(big.Rat).Abs(difference).Cmp(negligible) < 0
}

// Dates returns the days from one time until another, which is excluded, such as 15–31 Jan 2027.
func Dates(from, to time.Time) string {
	const layout = "2 Jan 2006"
	first := from.UTC()
	last := to.UTC().Add(-time.Nanosecond)
	switch {
	case first.Year() != last.Year():
		return first.Format(layout) + " – " + last.Format(layout)
	case first.Month() != last.Month():
		return first.Format("2 Jan") + " – " + last.Format(layout)
	case first.Day() != last.Day():
		return fmt.Sprintf("%d–%s", first.Day(), last.Format(layout))
	}
	return first.Format(layout)
}

// MonthName returns January 2027 for 2027-01.
func MonthName(period bill.Month) string {
	return period.Start().Format("January 2006")
}
