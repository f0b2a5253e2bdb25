package pricing

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

const (
	// fractionDigits is the number of decimal places of a micro.
	fractionDigits = 6

	// maxText limits a quoted value, in bytes, so that the message fits in a
	// condition.
	maxText = 64

	// largestRate is money.Max in currency units.
	largestRate = "9223372036854.775807"
)

// A RateError reports an invalid PriceBook rate.
type RateError struct {
	Field  Field
	Value  string
	Detail string
}

// Error returns a message of the form: rate "<field>" ("<value>"): <detail>.
func (e *RateError) Error() string {
	return fmt.Sprintf("rate %q (%q): %s", e.Field, clip(e.Value), e.Detail)
}

// A Rate is a parsed PriceBook rate.
type Rate struct {
	// Micros per unit, nil if the rate is not set.
	Micros *money.Micros

	// Rounded is true if non-zero digits beyond the sixth decimal place were lost.
	Rounded bool
}

// ParseRate converts a rate in currency units to micros without using floating
// point, so "0.031" is exactly 31000. Fractions of a micro are rounded half up.
// Empty text is an unset rate. The error does not name the field.
func ParseRate(text string) (Rate, error) {
	if text == "" {
		return Rate{}, nil
	}
	whole, fraction, dotted := strings.Cut(text, ".")
	if !isDigits(whole) || dotted && !isDigits(fraction) {
		return Rate{}, fmt.Errorf("not a decimal number")
	}

	var rest string
	if len(fraction) > fractionDigits {
		rest = fraction[fractionDigits:]
		fraction = fraction[:fractionDigits]
	}
	digits := strings.TrimLeft(whole+fraction+strings.Repeat("0", fractionDigits-len(fraction)), "0")

	var micros uint64
	if digits != "" {
		var err error
		// The digits are validated, so only a range error is possible.
		if micros, err = strconv.ParseUint(digits, 10, 63); err != nil {
			return Rate{}, fmt.Errorf("larger than %s", largestRate)
		}
	}
	if rest != "" && rest[0] >= '5' {
		micros++
	}
	if micros > uint64(money.Max) {
		return Rate{}, fmt.Errorf("larger than %s", largestRate)
	}

	m := money.Micros(micros)
	return Rate{Micros: &m, Rounded: strings.Trim(rest, "0") != ""}, nil
}

// isDigits reports whether s is one or more ASCII digits, as in the CRD pattern.
func isDigits(s string) bool {
	if s == "" {
		return false
	}
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return true
}

// clip truncates s to maxText bytes for use in a message.
func clip(s string) string {
	if len(s) <= maxText {
		return s
	}
	return strings.ToValidUTF8(s[:maxText], "") + "…"
}
