package pricing

import (
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

// TestParseRate converts PriceBook rates to micros, millionths of a currency unit.
// The largest rate is 2^63 - 1 micros.
func TestParseRate(t *testing.T) {
	type want struct {
		Rate Rate
		Err  string
	}

	const tooLarge = "larger than 9223372036854.775807"
	const notDecimal = "not a decimal number"

	cases := map[string]struct {
		reason string
		text   string
		want   want
	}{
		"Thousandths":    {reason: "There is no floating-point error.", text: "0.031", want: want{Rate: Rate{Micros: new(money.Micros(31000))}}},
		"HundredMicros":  {reason: "Leading fractional zeros are kept.", text: "0.00012", want: want{Rate: Rate{Micros: new(money.Micros(120))}}},
		"OneDecimal":     {reason: "A short fraction is padded.", text: "1.8", want: want{Rate: Rate{Micros: new(money.Micros(1800000))}}},
		"TrailingZero":   {reason: "Trailing zeros do not change the value.", text: "1.80", want: want{Rate: Rate{Micros: new(money.Micros(1800000))}}},
		"Unset":          {reason: "Empty text is an unset rate.", text: "", want: want{}},
		"Zero":           {reason: "Zero is an explicit rate.", text: "0", want: want{Rate: Rate{Micros: new(money.Micros(0))}}},
		"Largest":        {reason: "The maximum rate is accepted.", text: "9223372036854.775807", want: want{Rate: Rate{Micros: new(money.Max)}}},
		"Overflow":       {reason: "One micro more does not fit.", text: "9223372036854.775808", want: want{Err: tooLarge}},
		"RoundedOverTop": {reason: "Rounding up must not wrap around.", text: "9223372036854.7758075", want: want{Err: tooLarge}},
		"RoundedAtTop":   {reason: "Rounding down at the top still fits.", text: "9223372036854.7758074", want: want{Rate: Rate{Micros: new(money.Max), Rounded: true}}},
		"BelowAMicro":    {reason: "Less than half a micro is rounded down.", text: "0.0000004", want: want{Rate: Rate{Micros: new(money.Micros(0)), Rounded: true}}},
		"HalfAMicro":     {reason: "Half a micro is rounded up.", text: "0.0000005", want: want{Rate: Rate{Micros: new(money.Micros(1)), Rounded: true}}},
		"SevenZeros":     {reason: "Extra zeros do not count as rounding.", text: "1.0000000", want: want{Rate: Rate{Micros: new(money.Micros(1000000))}}},
		"LeadingZeros":   {reason: "The CRD pattern allows leading zeros.", text: "000000000000000000000.5", want: want{Rate: Rate{Micros: new(money.Micros(500000))}}},

		// Stored objects may contain values that the CRD would reject.
		"ThirtyDigits":  {reason: "Far too large.", text: strings.Repeat("9", 30), want: want{Err: tooLarge}},
		"Exponent":      {reason: "No exponents.", text: "1e3", want: want{Err: notDecimal}},
		"Sign":          {reason: "No signs.", text: "-1", want: want{Err: notDecimal}},
		"Plus":          {reason: "No signs.", text: "+1", want: want{Err: notDecimal}},
		"Comma":         {reason: "No decimal comma.", text: "1,5", want: want{Err: notDecimal}},
		"NaN":           {reason: "Not a number.", text: "NaN", want: want{Err: notDecimal}},
		"LeadingDot":    {reason: "A dot needs a digit before it.", text: ".5", want: want{Err: notDecimal}},
		"TrailingDot":   {reason: "A dot needs a digit after it.", text: "5.", want: want{Err: notDecimal}},
		"TwoDots":       {reason: "One dot at most.", text: "1.2.3", want: want{Err: notDecimal}},
		"Blank":         {reason: "A blank is not a digit.", text: " ", want: want{Err: notDecimal}},
		"Underscore":    {reason: "Go's digit separator is rejected.", text: "1_000", want: want{Err: notDecimal}},
		"UnicodeDigits": {reason: "Only ASCII digits count.", text: "١٢", want: want{Err: notDecimal}},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got want
			var err error
			if got.Rate, err = ParseRate(tc.text); err != nil {
				got.Err = err.Error()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nParseRate(%q): -want +got:\n%s", tc.reason, tc.text, diff)
			}
		})
	}
}

var ratePattern = regexp.MustCompile(`^([0-9]+(\.[0-9]+)?)?$`)

// FuzzParseRate compares ParseRate with math/big. It must accept exactly the
// values that match the CRD pattern and fit in Micros, and round them half up.
func FuzzParseRate(f *testing.F) {
	for _, seed := range []string{"", "0", "0.031", "1.80", "9223372036854.775807", "9223372036854.7758075", "0.0000005", ".", "00", "1e9", "0.99999999"} {
		fuzztest.Add(f, seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, err := ParseRate(text)

		if !ratePattern.MatchString(text) || strings.Contains(text, "\n") {
			if err == nil {
				t.Fatalf("ParseRate(%q) accepted a value that the CRD pattern rejects", text)
			}
			return
		}
		if text == "" {
			if err != nil || got.Micros != nil {
				t.Fatalf("ParseRate(empty) = %v, %v, want an unset rate", got, err)
			}
			return
		}

		exact, ok := new(big.Rat).SetString(text)
		if !ok {
			t.Fatalf("cannot read %q as a rational", text)
		}
		exact.Mul(exact, big.NewRat(money.PerUnit, 1))
		half := new(big.Rat).Add(exact, big.NewRat(1, 2))
		want := new(big.Int).Div(half.Num(), half.Denom())

		if !want.IsInt64() {
			if err == nil {
				t.Fatalf("ParseRate(%q) = %d, but %s does not fit", text, *got.Micros, want)
			}
			return
		}
		if err != nil {
			t.Fatalf("ParseRate(%q): %v", text, err)
		}
		if int64(*got.Micros) != want.Int64() || got.Rounded == exact.IsInt() {
			t.Fatalf("ParseRate(%q) = %d, rounded %t; want %s, rounded %t", text, *got.Micros, got.Rounded, want, !exact.IsInt())
		}
	})
}

func TestValidate(t *testing.T) {
	type want struct {
		Note string
		Err  string
	}

	long := strings.Repeat("9", 1000)
	cases := map[string]struct {
		reason string
		book   PriceBook
		want   want
	}{
		"Valid": {
			reason: "Valid rates produce no note.",
			book:   PriceBook{Mode: Currency, Rates: Rates{FieldCPUHour: "0.025", FieldGPUHour: "1.80"}},
		},
		"EmptyBlock": {
			reason: "An empty rates block is valid.",
			book:   PriceBook{Mode: Currency, Rates: Rates{}},
		},
		"NoBlock": {
			reason: "The rates block is required in currency mode.",
			book:   PriceBook{Mode: Currency},
			want:   want{Err: "rates must be set when valuationMode is currency"},
		},
		"PercentWithoutBlock": {
			reason: "The rates block is optional in percent mode.",
			book:   PriceBook{Mode: "percent"},
		},
		"PercentWithInvalidRate": {
			reason: "Rates are not parsed in percent mode.",
			book:   PriceBook{Mode: "percent", Rates: Rates{FieldCPUHour: strings.Repeat("9", 30)}},
		},
		"TooLarge": {
			reason: "The error names the field and the value.",
			book:   PriceBook{Mode: Currency, Rates: Rates{FieldPVGbHour: "9223372036855"}},
			want:   want{Err: `rate "pvGbHour" ("9223372036855"): larger than 9223372036854.775807`},
		},
		"FirstFailureWins": {
			reason: "ramGbHour is checked before gpuHour.",
			book:   PriceBook{Mode: Currency, Rates: Rates{FieldGPUHour: "x", FieldRAMGbHour: "y"}},
			want:   want{Err: `rate "ramGbHour" ("y"): not a decimal number`},
		},
		"Rounded": {
			reason: "Rounded rates are listed in field order.",
			book:   PriceBook{Mode: Currency, Rates: Rates{FieldNetworkGiB: "0.0000019", FieldPVGbHour: "0.0000004"}},
			want:   want{Note: `rate "pvGbHour" ("0.0000004") rounded to 0 micros; rate "networkGiB" ("0.0000019") rounded to 2 micros`},
		},
		"LongValue": {
			reason: "A long value is truncated to fit in a condition.",
			book:   PriceBook{Mode: Currency, Rates: Rates{FieldCPUHour: long}},
			want:   want{Err: fmt.Sprintf("rate \"cpuHour\" (\"%s…\"): larger than 9223372036854.775807", long[:64])},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got want
			var err error
			if got.Note, err = tc.book.Validate(); err != nil {
				got.Err = err.Error()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nValidate(): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestParseKeepsUnsetApartFromZero(t *testing.T) {
	got, _, err := Parse(Rates{FieldCPUHour: "0", FieldRAMGbHour: "0.0035"})
	if err != nil {
		t.Fatal(err)
	}
	want := ParsedRates{FieldCPUHour: 0, FieldRAMGbHour: 3500}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("Parse(...): -want +got:\n%s", diff)
	}
	zero, zeroIsSet := got[FieldCPUHour]
	if _, unsetIsSet := got[FieldGPUHour]; zero != 0 || !zeroIsSet || unsetIsSet {
		t.Errorf("got %v, want a rate of zero for cpuHour and none for gpuHour", got)
	}
}
