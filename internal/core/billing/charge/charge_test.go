package charge

import (
	"math/big"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// at parses an RFC 3339 time. Like the other fixture helpers in this file, it
// panics on a malformed literal.
func at(text string) time.Time {
	when, err := time.Parse(time.RFC3339, text)
	if err != nil {
		panic(err)
	}
	return when
}

func fee(alignment tick.Alignment, period string, price money.Micros) *tick.Terms {
	return feeWithMinimum(alignment, period, price, 0)
}

func feeWithMinimum(alignment tick.Alignment, period string, price money.Micros, minPeriods int64) *tick.Terms {
	terms, err := tick.ParseTerms(alignment, period, price, minPeriods)
	if err != nil {
		panic(err)
	}
	return &terms
}

func since(activated string) tick.ActivePeriod { return tick.ActivePeriod{ActivatedAt: at(activated)} }

func between(activated, deactivated string) tick.ActivePeriod {
	return tick.ActivePeriod{ActivatedAt: at(activated), DeactivatedAt: at(deactivated)}
}

// run returns a charge run at the given hour for which all earlier usage is final.
func run(hour string) Run { return Run{Hour: at(hour), FinalBefore: at(hour)} }

// runWithBoundary returns a charge run for which only the usage before
// finalBefore is final.
func runWithBoundary(hour, finalBefore string) Run {
	return Run{Hour: at(hour), FinalBefore: at(finalBefore)}
}

func absolute(micros int64) money.Margin { return money.Margin{AbsoluteMicros: &micros} } //nolint:unparam // Test cases state the margin explicitly.

func factor(milli int64) money.Margin { return money.Margin{FactorMilli: &milli} }

func rat(text string) *big.Rat {
	r, ok := new(big.Rat).SetString(text)
	if !ok {
		panic(text)
	}
	return r
}

// used returns the usage of an allocation that lasts rowSeconds and is billable
// for spanSeconds.
func used(book int64, spanSeconds, rowSeconds int64, values map[meter.Name]string) []Usage {
	divisors := map[meter.Name]int64{
		meter.CPUHour: 3600, meter.GPUHour: 3600, meter.RAMGbHour: 3600 << 30, meter.PVGbHour: rowSeconds << 30, meter.NetworkGb: rowSeconds << 30,
	}
	var all []Usage
	for m, divisor := range divisors {
		quantity := new(big.Rat)
		if text, ok := values[m]; ok {
			quantity.Mul(rat(text), big.NewRat(spanSeconds, divisor))
		}
		all = append(all, Usage{Meter: m, BookID: book, Quantity: quantity})
	}
	return all
}

func TestNewTerms(t *testing.T) {
	if _, err := NewTerms(nil, []Meter{{Name: meter.CPUHour}, {Name: meter.CPUHour}}); err == nil {
		t.Error("NewTerms(duplicate meter) = nil, want an error")
	}
	if _, err := NewTerms(nil, []Meter{{Name: "egressGb"}}); err == nil {
		t.Error("NewTerms(unknown meter) = nil, want an error")
	}
	terms, err := NewTerms(nil, []Meter{{Name: meter.Subscription}})
	if err != nil {
		t.Fatal(err)
	}
	if NewCalculator(terms, since("2026-03-05T10:00:00Z"), true).Metered() {
		t.Error("Metered() = true with only the subscription meter, want false")
	}
}
