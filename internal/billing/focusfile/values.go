package focusfile

import (
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

const (
	maxNumberLength = 100
	maxWholeDigits  = 12 // Larger amounts overflow as micros.
	maxNameLength   = 100
	maxCacheBytes   = 8 << 20

	unnamedService = "Other"
)

// A cache holds the results of a function for texts that recur in many rows.
type cache[T any] struct {
	compute func(string) (T, error)
	results map[string]T
	bytes   int
}

func newCache[T any](compute func(string) (T, error)) *cache[T] {
	return &cache[T]{compute: compute, results: map[string]T{}}
}

func (c *cache[T]) get(text string) (T, error) {
	if result, ok := c.results[text]; ok {
		return result, nil
	}
	text = strings.Clone(text) // It is part of a whole row.
	result, err := c.compute(text)
	if err != nil {
		return result, err
	}
	const entryBytes = 96
	c.bytes += len(text) + entryBytes
	if c.bytes > maxCacheBytes {
		clear(c.results)
		c.bytes = 0
	}
	c.results[text] = result
	return result, nil
}

// cell returns a trimmed value, or "" for a null or a column that the file lacks.
func cell(record []string, column int) string {
	if column < 0 {
		return ""
	}
	text := strings.TrimSpace(record[column])
	if len(text) == len("null") && strings.EqualFold(text, "null") {
		return ""
	}
	return text
}

var timePattern = regexp.MustCompile(`(?i)^(\d{4})[-/](\d\d)[-/](\d\d)(?:[T ](\d\d?:\d\d)(:\d\d)?(?:[.,]\d+)?)? ?(?:Z|UTC|([-+]\d\d):?(\d\d)?)?$`)

// parseTime returns seconds since 1970. A time without a zone is in UTC.
func parseTime(text string) (int64, error) {
	const firstYear, lastYear = 2000, 2199
	if m := timePattern.FindStringSubmatch(text); m != nil {
		for i, absent := range map[int]string{4: "00:00", 5: ":00", 6: "+00", 7: "00"} {
			if m[i] == "" {
				m[i] = absent
			}
		}
		t, err := time.Parse(time.RFC3339, fmt.Sprintf("%s-%s-%sT%s%s%s:%s", m[1], m[2], m[3], m[4], m[5], m[6], m[7]))
		if err == nil && t.Year() >= firstYear && t.Year() <= lastYear {
			return t.Unix(), nil
		}
	}
	return 0, fmt.Errorf("%.40q is not a time from %d to %d in the form 2027-01-31T23:00:00Z", text, firstYear, lastYear)
}

func parseCurrency(text string) (string, error) {
	code := strings.ToUpper(text)
	if len(code) != 3 || strings.ContainsFunc(code, func(r rune) bool { return r < 'A' || r > 'Z' }) {
		return "", fmt.Errorf("%.40q is not a currency code such as USD", text)
	}
	return code, nil
}

// serviceName returns text that fits on a statement's line.
func serviceName(text string) (string, error) {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) })
	if len(words) == 0 {
		return unnamedService, nil
	}
	return shorten(strings.Join(words, " ")), nil
}

// namespaceName never turns an invalid name into a valid one, apart from case.
func namespaceName(text string) string {
	return shorten(strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return unicode.ReplacementChar
		}
		return unicode.ToLower(r)
	}, text))
}

func shorten(text string) string {
	runes := []rune(text) // Also replaces invalid UTF-8.
	if len(runes) > maxNameLength {
		return string(runes[:maxNameLength-1]) + "…"
	}
	return string(runes)
}

var (
	numberPattern = regexp.MustCompile(`^[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d{1,3})?$`)
	groupedNumber = regexp.MustCompile(`^[-+]?[1-9]\d{0,2},\d{3}$`)

	amountLimit  = decimal.FromInt(1e12)
	smallestUnit = new(big.Int).Exp(big.NewInt(10), big.NewInt(decimal.MaxDigits), nil)
)

// amounts parses the amounts of one file, which must agree in their decimal separator.
type amounts struct {
	point, comma bool
	doubt        error // The first amount whose comma may separate thousands.
}

// parse calls locate to describe an error that only the end of the file confirms.
func (a *amounts) parse(text string, locate func(error) error) (decimal.Decimal, error) {
	number := text
	switch {
	case strings.IndexByte(text, ',') < 0:
		a.point = a.point || strings.IndexByte(text, '.') >= 0
	case !groupedNumber.MatchString(text):
		a.comma = true
		number = strings.Replace(text, ",", ".", 1)
	default:
		if a.doubt == nil {
			a.doubt = locate(fmt.Errorf("the comma in %q can separate decimals or thousands: save amounts as in 1234.5", text))
		}
		number = strings.Replace(text, ",", ".", 1)
	}
	amount, err := decimal.Parse(number)
	if err != nil {
		amount, err = parseLoosely(number)
	}
	switch {
	case err != nil:
		return amount, fmt.Errorf("%.40q %w", text, err)
	case a.point && a.comma:
		return amount, fmt.Errorf("%.40q has another decimal separator than earlier rows: save amounts as in 1234.5", text)
	case isLong(number) && (amount.Cmp(amountLimit) >= 0 || amount.Add(amountLimit).Sign() <= 0):
		return amount, fmt.Errorf("%.40q has more than %d digits before the decimal point", text, maxWholeDigits)
	}
	return amount, nil
}

// isLong spares most amounts the slow comparison with the limit.
func isLong(number string) bool {
	whole, _, _ := strings.Cut(number, ".")
	exponent := max(strings.IndexByte(number, 'e'), strings.IndexByte(number, 'E'))
	return len(whole) > maxWholeDigits || exponent >= 0 && number[exponent+1] != '-'
}

// finish returns an error unless the file has shown what its commas mean.
func (a *amounts) finish() error {
	if a.comma {
		return nil
	}
	return a.doubt
}

// parseLoosely accepts what JSON does not, such as +1 and .5. It drops the decimals that a
// Decimal cannot hold, which only the residues of floating-point arithmetic have.
func parseLoosely(text string) (decimal.Decimal, error) {
	if len(text) <= maxNumberLength && numberPattern.MatchString(text) {
		if r, ok := new(big.Rat).SetString(text); ok {
			units := new(big.Int).Mul(r.Num(), smallestUnit)
			return decimal.FromBig(units.Quo(units, r.Denom()), -decimal.MaxDigits), nil
		}
	}
	return decimal.Decimal{}, errors.New("is not an amount such as 1234.5 or 1.2E-7")
}
