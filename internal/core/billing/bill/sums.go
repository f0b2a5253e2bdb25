// Package bill defines the values that all billing output shares: amounts per
// currency, periods, grouping keys and refusals. It also arranges amounts into
// trees, groups and differences.
package bill

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// UnknownCurrency is the ISO 4217 code for "no currency". It marks fees that were
// charged while no PriceBook was active.
const UnknownCurrency = "XXX"

// Micros is an amount in millionths of a currency unit. Its JSON form is a string,
// because JavaScript numbers cannot hold every 64-bit integer.
type Micros int64 //nolint:recvcheck // UnmarshalText needs a pointer.

// MarshalText returns the amount as an integer.
func (m Micros) MarshalText() ([]byte, error) { return strconv.AppendInt(nil, int64(m), 10), nil }

// UnmarshalText parses an integer.
func (m *Micros) UnmarshalText(text []byte) error {
	n, err := strconv.ParseInt(string(text), 10, 64)
	*m = Micros(n)
	return err
}

// Decimal returns the amount in currency units with six decimals, such as -1.500000.
func (m Micros) Decimal() string {
	units := m / money.PerUnit
	fraction := m % money.PerUnit
	if m < 0 {
		return fmt.Sprintf("-%d.%06d", -units, -fraction)
	}
	return fmt.Sprintf("%d.%06d", units, fraction)
}

// Sums maps currency codes to non-zero amounts. The zero value is ready to use.
type Sums map[string]Micros //nolint:recvcheck // Add allocates the map, and MarshalJSON must work on values.

// Add adds an amount, or returns money.ErrOverflow and leaves s unchanged.
func (s *Sums) Add(currency string, amount Micros) error {
	before := (*s)[currency]
	sum := before + amount
	switch {
	case (sum > before) != (amount > 0) || sum == math.MinInt64: // Every sum can be negated.
		return fmt.Errorf("cannot add up the amounts in %s: %w", currency, money.ErrOverflow)
	case sum == 0:
		delete(*s, currency)
	case *s == nil:
		*s = Sums{currency: sum}
	default:
		(*s)[currency] = sum
	}
	return nil
}

// AddAll adds every amount of other, or returns money.ErrOverflow.
func (s *Sums) AddAll(other Sums) error {
	for currency, amount := range other {
		if err := s.Add(currency, amount); err != nil {
			return err
		}
	}
	return nil
}

// Minus returns s - other, or money.ErrOverflow.
func (s Sums) Minus(other Sums) (Sums, error) {
	delta := maps.Clone(s)
	for currency, amount := range other {
		if err := delta.Add(currency, -amount); err != nil {
			return nil, err
		}
	}
	return delta, nil
}

// MarshalJSON writes nil as an empty object.
func (s Sums) MarshalJSON() ([]byte, error) {
	if len(s) == 0 {
		return []byte("{}"), nil
	}
	// One currency code is the usual case, and needs neither sorting nor escaping.
	for currency, amount := range s {
		if len(s) == 1 && !strings.ContainsFunc(currency, func(r rune) bool { return r < 'A' || r > 'Z' }) {
			return []byte(`{"` + currency + `":"` + strconv.FormatInt(int64(amount), 10) + `"}`), nil
		}
	}
	return json.Marshal(map[string]Micros(s))
}

// Currencies returns the sorted currencies that occur in any of sums.
func Currencies(sums ...Sums) []string {
	var all []string
	for _, s := range sums {
		all = slices.AppendSeq(all, maps.Keys(s))
	}
	slices.Sort(all)
	return slices.Compact(all)
}
