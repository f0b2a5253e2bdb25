package charge

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// MinutesPerHour is the number of values in [Minutes].
const MinutesPerHour = 60

// Minutes are a custom meter's values for the minutes of one hour: a gauge at the end of
// each, or a counter's increases within it. They are stored as text, in which a run of
// equal values is VALUE*COUNT: "0*15 2.5 3*44".
type Minutes string

// EncodeMinutes returns the text of the values.
func EncodeMinutes(values *[MinutesPerHour]decimal.Decimal) Minutes {
	text := make([]byte, 0, 1024)
	for i := 0; i < len(values); {
		run := 1
		for i+run < len(values) && values[i+run].Equal(values[i]) {
			run++
		}
		if i > 0 {
			text = append(text, ' ')
		}
		text = values[i].Append(text)
		if run > 1 {
			text = strconv.AppendInt(append(text, '*'), int64(run), 10)
		}
		i += run
	}
	return Minutes(text)
}

// Sum adds the values of the minutes [first, end). It fails if the text is malformed.
func (m Minutes) Sum(first, end int) (decimal.Decimal, error) {
	var sum decimal.Decimal
	at := 0
	for field := range strings.FieldsSeq(string(m)) {
		value, run, ok := parseRun(field)
		if !ok {
			return decimal.Decimal{}, fmt.Errorf("stored minutes have the invalid entry %.40q", field)
		}
		if n := min(end, at+run) - max(first, at); n > 0 {
			sum = sum.Add(value.Mul(decimal.FromInt(int64(n))))
		}
		at += run
	}
	if at != MinutesPerHour {
		return decimal.Decimal{}, fmt.Errorf("stored minutes have %d values instead of %d", at, MinutesPerHour)
	}
	return sum, nil
}

// parseRun parses VALUE or VALUE*COUNT: a value that is not negative, and its number of minutes.
func parseRun(field string) (value decimal.Decimal, count int, ok bool) {
	text, countText, repeated := strings.Cut(field, "*")
	value, err := decimal.Parse(text)
	if err != nil || value.Sign() < 0 {
		return decimal.Decimal{}, 0, false
	}
	if !repeated {
		return value, 1, true
	}
	count, err = strconv.Atoi(countText)
	if err != nil || count < 1 || count > MinutesPerHour {
		return decimal.Decimal{}, 0, false
	}
	return value, count, true
}

// ActiveMinutes returns the minutes [first, end) of an hour that count for a Subscription:
// those that end after its activation, and no later than its deactivation. If one
// Subscription starts when another ends, each minute therefore counts for exactly one.
func ActiveMinutes(active tick.ActivePeriod, window time.Time) (first, end int) {
	elapsed := func(t time.Time) int { return int(min(max(t.Sub(window), 0), hour.Length) / time.Minute) }
	first = elapsed(active.ActivatedAt)
	end = MinutesPerHour
	if active.Ended() {
		end = elapsed(active.DeactivatedAt)
	}
	return first, max(first, end)
}
