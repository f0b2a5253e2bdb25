package charge

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Row is the charge of one Subscription for one hour and one source. The fee is
// counted in ticks: fee periods that end within the hour.
type Row struct {
	Window    time.Time // The start of the hour.
	Source    meter.Name
	Amount    money.Micros
	Quantity  *big.Rat      // Ticks for the fee, units for usage.
	UnitPrice *money.Micros // Per tick or unit; nil if several prices apply.
	BookID    int64         // Zero for the fee, or if several PriceBooks apply.
	Currency  string        // Empty if unknown, or if several currencies apply.
	Finalized bool
	Details   Details

	// ExactPrice is a custom meter's unit price in micros. UnitPrice is then nil.
	ExactPrice *big.Rat
}

// Details explain an amount that quantity and unit price alone do not.
type Details struct {
	// ProratedSeconds is the length of the Subscription's first tick if the row
	// contains it and it is prorated.
	ProratedSeconds int64 `json:"proratedSeconds,omitempty"`

	// ClosingSeconds is the time paid for in the last tick, if the row contains it and it is
	// prorated. PeriodSeconds is the real length of a period with exact proration.
	ClosingSeconds int64 `json:"closingSeconds,omitempty"`
	PeriodSeconds  int64 `json:"periodSeconds,omitempty"`

	// CloseOut marks a row that was written in advance by [Calculator.CloseOut].
	CloseOut bool `json:"closeOut,omitempty"`

	// Used is the measured usage, if the row is charged on another basis and its quantity differs.
	// If Books is set, each of them has its own Used instead. Earlier releases did not record it.
	Used json.Number `json:"used,omitempty"`

	// Books is the breakdown of a row that was priced by several PriceBooks.
	Books []BookShare `json:"books,omitempty"`
}

// IsZero reports whether no detail is set.
func (d Details) IsZero() bool {
	return d.ProratedSeconds == 0 && d.PeriodSeconds == 0 && !d.CloseOut && d.Used == "" && len(d.Books) == 0
}

// A BookShare is the part of a usage row that one PriceBook priced.
type BookShare struct {
	BookID          int64  `json:"pricebookId"`
	Currency        string `json:"currency"`
	UnitPriceMicros int64  `json:"unitPriceMicros"`
	Quantity        string `json:"quantity"`

	Used json.Number `json:"used,omitempty"` // See [Details].
}

// QuantityDigits is the number of decimal places of a stored quantity. Stored
// quantities are informational; amounts are computed from exact ones.
const QuantityDigits = 12

// DecimalQuantity returns q × 10^[QuantityDigits], truncated to an integer.
func DecimalQuantity(q *big.Rat) *big.Int {
	scaled := new(big.Int).Mul(q.Num(), quantityScale)
	return scaled.Quo(scaled, q.Denom())
}

var quantityScale = new(big.Int).Exp(big.NewInt(10), big.NewInt(QuantityDigits), nil)

// ClosedRows returns the rows of an hour that has ended: one for the fee, even if
// its amount is zero, and one per meter, or class of a custom meter, that has usage and a rate. feeCurrency is
// the active PriceBook's currency, which applies unless the terms set one.
func (c Calculator) ClosedRows(run Run, window time.Time, usage []Usage, books PriceBooks, feeCurrency string) ([]Row, error) {
	return c.rows(window, window.Add(hour.Length), usage, books, feeCurrency, c.Final(run, window))
}

// CurrentRows returns the provisional rows of the hour in progress. The fee is
// zero until the hour closes.
func (c Calculator) CurrentRows(run Run, usage []Usage, books PriceBooks, feeCurrency string) ([]Row, error) {
	return c.rows(run.Hour, run.Hour, usage, books, feeCurrency, false)
}

func (c Calculator) rows(window, feeEnd time.Time, usage []Usage, books PriceBooks, feeCurrency string, final bool) ([]Row, error) {
	rows := make([]Row, 0, 1+len(c.terms.Meters))
	if c.fee != nil {
		row, err := c.feeRow(window, feeEnd, feeCurrency)
		if err != nil {
			return nil, fmt.Errorf("cannot charge %s of hour %s: %w", meter.Subscription, window.Format(time.RFC3339), err)
		}
		rows = append(rows, row)
	}
	for _, m := range c.builtIn() {
		row, used, err := m.row(window, usage, books)
		if err != nil {
			return nil, fmt.Errorf("cannot charge %s of hour %s: %w", m.Name, window.Format(time.RFC3339), err)
		}
		if used {
			rows = append(rows, row)
		}
	}
	if len(c.terms.Custom) > 0 {
		custom, err := c.terms.Custom.CustomRows(window, usage, books)
		if err != nil {
			return nil, err
		}
		rows = append(rows, custom...)
	}
	for i := range rows {
		rows[i].Finalized = final
	}
	return rows, nil
}

// builtIn returns the built-in meters that are charged.
func (c Calculator) builtIn() Meters {
	if !c.metered {
		return nil
	}
	return c.terms.Meters
}

func (c Calculator) feeRow(window, end time.Time, currency string) (Row, error) {
	due, err := c.fee.Due(window, end)
	if err != nil {
		return Row{}, err
	}
	if c.terms.FeeCurrency != "" {
		currency = c.terms.FeeCurrency
	}
	price := c.terms.Fee.PriceMicros
	return Row{
		Window:    window,
		Source:    meter.Subscription,
		Amount:    due.Amount,
		Quantity:  new(big.Rat).SetInt64(due.Ticks),
		UnitPrice: &price,
		Currency:  currency,
		Details:   Details{ProratedSeconds: due.ProratedSeconds, ClosingSeconds: due.ClosingSeconds, PeriodSeconds: due.PeriodSeconds},
	}, nil
}

// row prices one hour of usage. Usage without a PriceBook or a rate is skipped,
// so the margin alone is never billed. It returns false if no rated usage
// remains, which is distinct from a row with a zero amount.
func (m Meter) row(window time.Time, usage []Usage, books PriceBooks) (Row, bool, error) {
	amount := new(big.Rat)
	quantity := new(big.Rat)
	var parts []part
	for _, u := range usage {
		if u.Meter != m.Name {
			continue
		}
		book, known := books[u.BookID]
		rate, rated := book.Rates[m.Name]
		if !known || !rated {
			continue
		}
		price, err := m.Margin.Apply(rate)
		if err != nil {
			return Row{}, false, fmt.Errorf("rate %d of pricebook %d: %w", rate, u.BookID, err)
		}
		quantity.Add(quantity, u.Quantity)
		amount.Add(amount, new(big.Rat).Mul(u.Quantity, new(big.Rat).SetInt64(int64(price))))
		parts = mergePart(parts, part{book: book, price: price, quantity: u.Quantity, used: cmp.Or(u.Used, u.Quantity)})
	}
	if len(parts) == 0 {
		return Row{}, false, nil
	}

	micros, err := money.Floor(amount)
	if err != nil {
		return Row{}, false, err
	}
	row := Row{Window: window, Source: m.Name, Amount: micros, Quantity: quantity}
	row.attribute(parts)
	return row, true, nil
}

// A part is the usage of a row that one PriceBook priced.
type part struct {
	book     PriceBook
	price    money.Micros
	quantity *big.Rat
	used     *big.Rat
}

// usedDetail returns the value of Details.Used for the part.
func (p part) usedDetail() json.Number {
	if p.used == p.quantity || p.used.Cmp(p.quantity) == 0 {
		return ""
	}
	return json.Number(FormatQuantity(p.used))
}

// mergePart adds p to the part with the same PriceBook, or appends it.
func mergePart(parts []part, p part) []part {
	for i := range parts {
		if parts[i].book.ID == p.book.ID {
			parts[i].quantity = new(big.Rat).Add(parts[i].quantity, p.quantity)
			parts[i].used = new(big.Rat).Add(parts[i].used, p.used)
			return parts
		}
	}
	return append(parts, p)
}

// attribute sets the PriceBook, unit price and currency where all parts agree,
// and adds a breakdown if there are several PriceBooks.
func (r *Row) attribute(parts []part) {
	slices.SortFunc(parts, func(a, b part) int { return cmp.Compare(a.book.ID, b.book.ID) })
	first := parts[0]
	r.BookID = first.book.ID
	r.Currency = first.book.Currency
	r.UnitPrice = &first.price
	if len(parts) == 1 {
		r.Details.Used = first.usedDetail()
		return
	}

	r.BookID = 0
	for _, p := range parts {
		if p.book.Currency != first.book.Currency {
			r.Currency = ""
		}
		if p.price != first.price {
			r.UnitPrice = nil
		}
		r.Details.Books = append(r.Details.Books, BookShare{
			BookID:          p.book.ID,
			Currency:        p.book.Currency,
			UnitPriceMicros: int64(p.price),
			Quantity:        FormatQuantity(p.quantity),
			Used:            p.usedDetail(),
		})
	}
}

// FormatQuantity formats a quantity at the stored precision, without an exponent.
func FormatQuantity(q *big.Rat) string {
	recorded := new(big.Rat).SetFrac(DecimalQuantity(q), quantityScale)
	if digits, exact := recorded.FloatPrec(); exact {
		return recorded.FloatString(digits)
	}
	return recorded.FloatString(QuantityDigits)
}
