package statement

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// The total is rounded half away from zero, and the lines so that they add up to it.
// Inputs are millionths of the currency: three lines of 0.005 total 0.02.
func TestRoundingExamples(t *testing.T) {
	for _, tc := range []struct {
		currency string
		lines    []money.Micros
		want     string
	}{
		{"EUR", []money.Micros{5000, 5000, 5000}, "0.01 0.01 0.00 = 0.02"},
		{"EUR", []money.Micros{1004000, -2009000}, "1.00 -2.01 = -1.01"},
		{"JPY", []money.Micros{100400000, 200400000}, "101 200 = 301"},
		{"KWD", []money.Micros{1234500}, "1.235 = 1.235"},
		{"CLF", []money.Micros{1234549}, "1.2345 = 1.2345"},
		{"EUR", []money.Micros{-4999}, "0.00 = 0.00"},
		{"ZZZ", []money.Micros{1000, 4000}, "0.00 0.01 = 0.01"}, // An unknown currency has two decimals.
	} {
		digits := MinorDigits(tc.currency)
		rounded, err := Round(tc.lines, digits)
		var amounts []string
		for _, amount := range rounded.Amounts {
			amounts = append(amounts, Format(amount, digits))
		}
		if got := strings.Join(amounts, " ") + " = " + Format(rounded.Total, digits); err != nil || got != tc.want {
			t.Errorf("%s %v: got %q, %v; want %q", tc.currency, tc.lines, got, err, tc.want)
		}
	}
}

// Random lines must add up to the rounded total, and each may move by less than one
// minor unit.
func TestRoundedLinesAddUp(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		digits := random.IntN(5)
		unit := money.Micros(math.Pow10(6 - digits))
		lines := make([]money.Micros, random.IntN(30))
		var exact, sum money.Micros
		for i := range lines {
			lines[i] = money.Micros(random.IntN(200)-100) * unit / 10 // Tenths of a unit make ties common.
			exact += lines[i]
		}
		got, err := Round(lines, digits)
		if err != nil {
			t.Fatal(err)
		}
		for i, amount := range got.Amounts {
			sum += amount
			if amount%unit != 0 || max(amount-lines[i], lines[i]-amount) >= unit {
				t.Fatalf("%v to %d decimals: line %d became %d", lines, digits, i, amount)
			}
		}
		if want := money.Micros(math.Round(float64(exact)/float64(unit))) * unit; sum != want || got.Total != want || got.Exact != exact {
			t.Fatalf("%v to %d decimals: got %+v, want a total of %d", lines, digits, got, want)
		}
	}
}

func TestRoundReportsOverflow(t *testing.T) {
	for _, lines := range [][]money.Micros{{money.Max, 1}, {money.Max}, {-money.Max}} {
		if _, err := Round(lines, 2); !errors.Is(err, money.ErrOverflow) {
			t.Errorf("%v: got %v, want an overflow", lines, err)
		}
	}
}

// Build returns one statement (invoice) per namespace, namespace uid and currency, and
// none for zero amounts. The amounts are powers of two, so each sum identifies its
// entries. "1.3" is line 3 of statement 1.
func TestBuildGroupsAndOrders(t *testing.T) {
	entry := func(account Account, currency, name, period string, version int64, amount money.Micros) Entry {
		return Entry{Account: account, Currency: currency, LineKey: LineKey{Name: name, Period: bill.MonthNamed(period), Kind: bill.KindCharge}, VersionID: version, Amount: amount}
	}
	a, recreated, b := Account{Namespace: "a"}, Account{Namespace: "a", NamespaceUID: "uid"}, Account{Namespace: "b"}
	built, err := Build([]Entry{
		entry(b, "EUR", "free", "2027-02", 1, 0),
		entry(recreated, "EUR", "web", "2027-02", 2, 1),
		entry(a, "USD", "db", "2027-02", 3, 2),
		entry(a, "EUR", "web", "2027-02", 5, 0),
		entry(a, "EUR", "web", "2027-02", 4, 4),
		entry(a, "EUR", "web", "2027-02", 4, 8),
		entry(a, "EUR", "web", "2027-01", 4, 16),
		entry(a, "EUR", "db", "2027-02", 3, 32),
	})
	var got []string
	for i, s := range built {
		for _, l := range s.Lines {
			got = append(got, fmt.Sprintf("%d.%d %s/%s %s %s v%d %d %s", i+1, l.Position, s.Namespace, s.NamespaceUID, l.Name, l.Period, l.VersionID, l.Exact, s.Currency))
		}
	}
	want := []string{
		"1.1 a/ db 2027-02 v3 32 EUR", "1.2 a/ web 2027-01 v4 16 EUR", "1.3 a/ web 2027-02 v5 12 EUR",
		"2.1 a/ db 2027-02 v3 2 USD", "3.1 a/uid web 2027-02 v2 1 EUR",
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" || len(built) != 3 {
		t.Errorf("%d statements, %v; -want, +got:\n%s", len(built), err, diff)
	}
}

func TestParseAmount(t *testing.T) {
	const limit, invalid = 100 * money.PerUnit, 0
	for text, want := range map[string]bill.Micros{
		"-1.50": -1500000, "+2": 2000000, "-0.000001": -1, " 010 ": 10000000, "-100": -limit,
		"100.000001": invalid, "-100.000001": invalid, "99999999999999999999": invalid, "0.0000001": invalid, "-0.00": invalid,
		"": invalid, "1,50": invalid, "1e1": invalid, "NaN": invalid, "1.5 EUR": invalid, "−1": invalid,
	} {
		if got, err := ParseAmount(text, limit); got != want || (err != nil) != (want == invalid) {
			t.Errorf("%q: got %d, %v; want %d", text, got, err, want)
		}
	}
}
