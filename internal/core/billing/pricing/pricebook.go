package pricing

import (
	"errors"
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// Currency is the only valuation mode that produces prices. The API also accepts
// percent, which pricing ignores.
const Currency = "currency"

// Rates are a PriceBook's unparsed rates. An absent or empty one is unset.
type Rates map[Field]string

// A PriceBook holds the fields that affect pricing.
type PriceBook struct {
	Key        ref.Key
	Generation int64
	Active     bool
	Mode       string
	Currency   string
	Example    bool // The rates are placeholders.

	// Rates is nil if the block is absent, which is an error in currency mode unless
	// Custom or Scheduled is set. An empty block is valid and leaves all rates unset.
	Rates     Rates
	Custom    []ListedRate
	Scheduled []Change // In the order of the spec.
}

// errNoRates appears in a condition, so it uses API field names.
var errNoRates = errors.New("rates must be set when valuationMode is currency")

// ParsedRates holds a PriceBook's rates in micros. Unset rates have no entry; zero
// is an explicit rate.
type ParsedRates map[Field]money.Micros

// Prices are the currency and the parsed rates of a PriceBook. Re-ratings store their JSON.
type Prices struct {
	Currency string      `json:"currency"`
	Rates    ParsedRates `json:"rateMicros"`
	Custom   CustomRates `json:"customRates,omitempty"`
}

// Prices returns the PriceBook's prices before any scheduled change. Their Rates are nil
// unless it is in currency mode and passes [PriceBook.Validate].
func (b PriceBook) Prices() Prices {
	p := Prices{Currency: b.Currency}
	if b.Mode == Currency {
		p.Rates, _, _ = b.parsedRates()
	}
	if p.Rates != nil {
		p.Custom, _ = parseCustom("", b.Custom)
	}
	return p
}

// Parse parses rates in the order of [Fields] and returns a [*RateError] for the
// first invalid one. The notes describe rates that were rounded.
func Parse(r Rates) (t ParsedRates, notes []string, err error) {
	t = ParsedRates{}
	for _, f := range Fields() {
		rate, err := ParseRate(r[f])
		if err != nil {
			return nil, nil, &RateError{Field: f, Value: r[f], Detail: err.Error()}
		}
		if rate.Micros == nil {
			continue
		}
		t[f] = *rate.Micros
		if rate.Rounded {
			notes = append(notes, fmt.Sprintf("rate %q (%q) rounded to %d micros", f, clip(r[f]), *rate.Micros))
		}
	}
	return t, notes, nil
}

// Validate checks the rates of a currency-mode PriceBook; other modes always
// pass. The error is the Ready message for reason PricebookParseFailed. The note
// lists rounded rates, if any.
func (b PriceBook) Validate() (note string, err error) {
	if b.Mode != Currency {
		return "", nil
	}
	_, notes, err := b.parsedRates()
	if err != nil {
		return "", err
	}
	return strings.Join(notes, "; "), nil
}

// parsedRates validates a currency-mode PriceBook and returns its built-in rates.
func (b PriceBook) parsedRates() (ParsedRates, []string, error) {
	if b.Rates == nil && len(b.Custom) == 0 && len(b.Scheduled) == 0 {
		return nil, nil, errNoRates
	}
	rates, notes, err := Parse(b.Rates)
	if err != nil {
		return nil, nil, err
	}
	if _, err := parseCustom("customRates", b.Custom); err != nil {
		return nil, nil, err
	}
	later, err := b.checkSchedule()
	if err != nil {
		return nil, nil, err
	}
	return rates, append(notes, later...), nil
}
