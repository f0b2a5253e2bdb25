package decimal

import (
	"encoding/json"
	"math/big"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

func TestParse(t *testing.T) {
	type want struct {
		text string
		err  error
	}

	cases := map[string]struct {
		reason string
		text   string
		want   want
	}{
		"Zero":                 {reason: "Most quantities are zero.", text: "0", want: want{text: "0"}},
		"NegativeZero":         {reason: "Negative zero is normalized.", text: "-0.00", want: want{text: "0"}},
		"ZeroToAnyPower":       {reason: "Zero is in range with any exponent.", text: "0e999999999999", want: want{text: "0"}},
		"EighteenDigits":       {reason: "18 digits always fit in an int64.", text: "0.999999999999999999", want: want{text: "0.999999999999999999"}},
		"NineteenDigits":       {reason: "MaxInt64 is exact.", text: "9223372036854775807", want: want{text: "9223372036854775807"}},
		"BeyondSixtyFour":      {reason: "A coefficient beyond int64 is exact.", text: "-9223372036854775809e-5", want: want{text: "-92233720368547.75809"}},
		"Whole":                {reason: "Byte counts can exceed 32 bits.", text: "2147483648", want: want{text: "2147483648"}},
		"FivePlaces":           {reason: "OpenCost sends five decimal places.", text: "2.75833", want: want{text: "2.75833"}},
		"SmallExponent":        {reason: "Negative exponents are supported.", text: "7e-05", want: want{text: "0.00007"}},
		"LargeExponent":        {reason: "Positive exponents are supported.", text: "1e+21", want: want{text: "1000000000000000000000"}},
		"MixedExponent":        {reason: "The point moves by the exponent.", text: "12.5E1", want: want{text: "125"}},
		"TrailingZeros":        {reason: "Equal numbers have one form, so a replay changes nothing.", text: "1.50000", want: want{text: "1.5"}},
		"LeadingFraction":      {reason: "Leading fractional zeros are kept.", text: "0.00012", want: want{text: "0.00012"}},
		"Negative":             {reason: "The sign is kept; callers clamp negative values.", text: "-2.45", want: want{text: "-2.45"}},
		"Largest":              {reason: "Thirty digits are in range.", text: strings.Repeat("9", 30), want: want{text: strings.Repeat("9", 30)}},
		"Smallest":             {reason: "Thirty places are in range.", text: "1e-30", want: want{text: "0." + strings.Repeat("0", 29) + "1"}},
		"TooLarge":             {reason: "31 digits are out of range.", text: "1e30", want: want{err: ErrRange}},
		"TooSmall":             {reason: "31 decimal places are out of range.", text: "1e-31", want: want{err: ErrRange}},
		"HugeFloat":            {reason: "A huge float64 is out of range.", text: "1e300", want: want{err: ErrRange}},
		"HugeExponent":         {reason: "A huge exponent is rejected without expanding it.", text: "1e99999999999999999999", want: want{err: ErrRange}},
		"HugeNegativeExponent": {reason: "A huge negative exponent is rejected without expanding it.", text: "1e-99999999999999999999", want: want{err: ErrRange}},
		"Empty":                {reason: "Empty input is invalid.", text: "", want: want{err: ErrSyntax}},
		"NaN":                  {reason: "JSON has no NaN.", text: "NaN", want: want{err: ErrSyntax}},
		"Infinity":             {reason: "JSON has no infinity.", text: "-Infinity", want: want{err: ErrSyntax}},
		"Plus":                 {reason: "JSON has no leading plus.", text: "+1", want: want{err: ErrSyntax}},
		"Octal":                {reason: "JSON has no leading zero.", text: "01", want: want{err: ErrSyntax}},
		"NoWhole":              {reason: "A digit must precede the point.", text: ".5", want: want{err: ErrSyntax}},
		"NoFraction":           {reason: "A digit must follow the point.", text: "1.", want: want{err: ErrSyntax}},
		"NoExponent":           {reason: "The exponent needs a digit.", text: "1e+", want: want{err: ErrSyntax}},
		"Comma":                {reason: "A decimal comma is invalid.", text: "1,5", want: want{err: ErrSyntax}},
		"Space":                {reason: "Whitespace is invalid.", text: " 1", want: want{err: ErrSyntax}},
		"Hexadecimal":          {reason: "Only base 10 is supported.", text: "0x10", want: want{err: ErrSyntax}},
		"TrailingAfterExp":     {reason: "Trailing characters are invalid.", text: "1e5x", want: want{err: ErrSyntax}},
		"OtherDigits":          {reason: "Only ASCII digits are valid.", text: "١", want: want{err: ErrSyntax}},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := Parse(tc.text)
			text := ""
			if err == nil {
				text = got.String()
			}
			if diff := cmp.Diff(tc.want, want{text, err}, cmp.AllowUnexported(want{}), cmpopts.EquateErrors()); diff != "" {
				t.Errorf("%s\nParse(%q): -want, +got:\n%s", tc.reason, tc.text, diff)
			}
		})
	}
}

func TestMul(t *testing.T) {
	cases := map[string]struct {
		reason string
		a, b   string
		want   string
	}{
		"Exact":    {reason: "The product is exact.", a: "0.12345", b: "8", want: "0.9876"},
		"Zero":     {reason: "A zero factor gives zero.", a: "0", b: "8", want: "0"},
		"Negative": {reason: "Signs multiply.", a: "-0.5", b: "0.5", want: "-0.25"},
		"Widest":   {reason: "A product may be wider than its factors.", a: "1e-30", b: "1e-30", want: "0." + strings.Repeat("0", 59) + "1"},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := parsed(t, tc.a).Mul(parsed(t, tc.b)).String()
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n%s × %s: -want, +got:\n%s", tc.reason, tc.a, tc.b, diff)
			}
		})
	}
}

// TestAdd compares Add with math/big, around the limits of the 64-bit form.
func TestAdd(t *testing.T) {
	numbers := []string{
		"0", "1", "-1", "0.5", "0.25", "0.75", "-0.75", "1e-30", "1e29", "0.000000000000000001", "950000000.63636",
		"461168601842738790", "461168601842738791", "46116860184273879.1", "-461168601842738790",
		"9223372036854775807", "-9223372036854775808", "9223372036854775808", "0.9223372036854775807",
	}
	for _, a := range numbers {
		for _, b := range numbers {
			want, _ := new(big.Rat).SetString(a)
			other, _ := new(big.Rat).SetString(b)
			text := strings.TrimSuffix(strings.TrimRight(want.Add(want, other).FloatString(MaxDigits), "0"), ".")
			if got := parsed(t, a).Add(parsed(t, b)).String(); got != text {
				t.Errorf("%s + %s = %s, want %s", a, b, got, text)
			}
		}
	}
}

func TestFromMicros(t *testing.T) {
	for micros, want := range map[int64]string{0: "0", 1: "0.000001", -1_500_000: "-1.5", 3_600_000_000: "3600"} {
		if got := FromMicros(micros).String(); got != want {
			t.Errorf("FromMicros(%d) = %s, want %s", micros, got, want)
		}
	}
}

// FuzzParse compares Parse with encoding/json and math/big. A JSON number must
// parse exactly or be out of range; all other input must be rejected.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{"0", "-0", "1e5", "7e-05", "1e+21", "0.1", "123456789.987654321", "1e31", "-1E-30", "01", "1.", "e5", "--1", "1e", "NaN", "00.1", "100e-2"} {
		fuzztest.Add(f, seed)
	}

	f.Fuzz(func(t *testing.T, text string) {
		isNumber := json.Valid([]byte(text)) && text != "" && strings.Trim(text, "0123456789+-.eE") == "" && (text[0] == '-' || '0' <= text[0] && text[0] <= '9')

		got, err := Parse(text)
		switch {
		case err == nil && !isNumber:
			t.Fatalf("Parse(%q) = %s, want an error for an invalid JSON number", text, got)
		case err != nil && isNumber:
			if !strings.Contains(err.Error(), ErrRange.Error()) {
				t.Fatalf("Parse(%q) rejected a valid JSON number: %v", text, err)
			}
		case err == nil:
			want, ok := new(big.Rat).SetString(text)
			if !ok && got.Sign() != 0 {
				t.Fatalf("Parse(%q) = %s, which math/big cannot read", text, got)
			}
			if ok && want.Cmp(got.Rat()) != 0 {
				t.Fatalf("Parse(%q) = %s, want %s", text, got, want)
			}
			if again := parsed(t, got.String()); !cmp.Equal(again, got, cmp.AllowUnexported(Decimal{}), cmp.Comparer(sameInt)) {
				t.Fatalf("Parse(%q) and Parse(%q) have different representations", text, got)
			}
		}
	})
}

func sameInt(a, b *big.Int) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Cmp(b) == 0
}

func parsed(t *testing.T, text string) Decimal {
	t.Helper()
	d, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return d
}
