package prometheus

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// cutSample splits text after a leading [seconds,"value"]. at is in milliseconds.
func cutSample(text string) (at int64, value, rest string, ok bool) {
	const maxDigits = 15
	if text == "" || text[0] != '[' {
		return 0, "", "", false
	}
	i := 1
	for ; i < len(text) && i < maxDigits && isDigit(text[i]); i++ {
		at = at*10 + int64(text[i]-'0')
	}
	at *= 1000
	if i < len(text) && text[i] == '.' {
		i++
		for weight := int64(100); i < len(text) && isDigit(text[i]); i, weight = i+1, weight/10 {
			at += weight * int64(text[i]-'0')
		}
	}
	if rest, ok = strings.CutPrefix(text[i:], `,"`); !ok {
		return 0, "", "", false
	}
	end := strings.IndexByte(rest, '"')
	if end < 0 || !strings.HasPrefix(rest[end+1:], "]") {
		return 0, "", "", false
	}
	return at, rest[:end], rest[end+2:], true
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// addSample appends a value to the samples, or to the invalid ones. VictoriaMetrics can store
// several values for one time, of which the lowest is kept.
func addSample(s *series.Series, at int64, text string) error {
	value, err := decimal.Parse(text)
	if err != nil {
		float, floatErr := strconv.ParseFloat(text, 64)
		if floatErr != nil && !errors.Is(floatErr, strconv.ErrRange) {
			return fmt.Errorf("the value %.40q is not a number", text)
		}
		// Floating-point arithmetic leaves residues with more places than a Decimal has.
		if 0 <= float && float < 1 {
			digits := strconv.FormatFloat(float, 'f', -1, 64)
			value, err = decimal.Parse(digits[:min(len(digits), len("0.")+decimal.MaxDigits)])
		}
	}
	last := len(s.Samples) - 1
	switch {
	case err != nil || value.Sign() < 0:
		s.Invalid = append(s.Invalid, series.InvalidSample{At: at, Text: text[:min(len(text), 40)]})
	case last < 0 || s.Samples[last].At != at:
		s.Samples = append(s.Samples, series.Sample{At: at, Value: value})
	case value.Cmp(s.Samples[last].Value) < 0:
		s.Samples[last].Value = value
	}
	return nil
}
