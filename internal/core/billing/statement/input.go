package statement

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// maxText is the length limit of a reason or issuer, in characters.
const maxText = 500

var (
	amountPattern   = regexp.MustCompile(`^([+-]?\d+)(?:\.(\d{1,6}))?$`)
	currencyPattern = regexp.MustCompile(`^[A-Z]{3}$`)
	idPattern       = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,62}$`)
)

// ParseAmount parses a non-zero amount in currency units, such as -1.50, whose
// magnitude is at most limit. Like the checks below, it returns a *bill.InputError.
func ParseAmount(text string, limit money.Micros) (bill.Micros, error) {
	parts := amountPattern.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return 0, bill.Invalidf("invalid --amount %q: use a number with a decimal point and at most six decimals, such as --amount=-1.50", text)
	}
	micros, err := strconv.ParseInt(parts[1]+(parts[2] + "000000")[:6], 10, 64)
	if err != nil || micros == 0 || !Within(bill.Micros(micros), limit) {
		return 0, bill.Invalidf("invalid --amount %q: use a non-zero amount of at most %s (MAX_CHARGE_MICROS), such as --amount=-1.50",
			text, bill.Micros(limit).Decimal())
	}
	return bill.Micros(micros), nil
}

// Within reports whether the magnitude of amount is at most limit.
func Within(amount bill.Micros, limit money.Micros) bool {
	return -limit <= money.Micros(amount) && money.Micros(amount) <= limit
}

// Disproportionate reports whether an adjustment of either sign exceeds ten times a
// month's charges. Up to ten currency units never do, so that goodwill on a new
// Subscription needs no confirmation.
func Disproportionate(amount, monthly bill.Micros) bool {
	const factor = 10
	limit := max(money.Micros(monthly), money.PerUnit)
	return limit <= math.MaxInt64/factor && !Within(amount, limit*factor)
}

// CheckCurrency validates a currency code. flag names it in the error.
func CheckCurrency(flag, code string) error {
	if !currencyPattern.MatchString(code) || code == bill.UnknownCurrency {
		return bill.Invalidf("invalid %s %q: use the ISO 4217 code of a currency, such as EUR", flag, code)
	}
	return nil
}

// CheckID validates the id of an adjustment, in the lowercase form in which it is stored.
func CheckID(flag, id string) error {
	if !idPattern.MatchString(id) {
		return bill.Invalidf("invalid %s %q: use up to 63 letters, digits, dots and hyphens, starting with a letter or digit, such as ticket-4711", flag, id)
	}
	return nil
}

// CheckText validates text that tenants will read.
func CheckText(flag, text, example string) error {
	control := func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) }
	if strings.TrimSpace(text) == "" || !utf8.ValidString(text) || utf8.RuneCountInString(text) > maxText || strings.ContainsFunc(text, control) {
		return bill.Invalidf("invalid %s: use one line of 1 to %d UTF-8 characters without control characters, such as %q", flag, maxText, example)
	}
	return nil
}
