package statement

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

func TestChanges(t *testing.T) {
	december := bill.MonthNamed("2026-12")
	draft := func(currency string, cents money.Micros) []Statement {
		return []Statement{{Account: Account{Namespace: "a"}, Currency: currency, Lines: []Line{{LineKey: LineKey{Meter: "cpuHour"}, Rounded: cents * 10_000}}}}
	}
	last := func(month bill.Month, source string, units int64) Subtotal {
		return Subtotal{Payer: Payer{Namespace: "a", Currency: "EUR"}, Period: month, Source: source, Amount: decimal.FromInt(units)}
	}
	cpu := func(units int64) []Subtotal { return []Subtotal{last(december, "cpuHour", units)} }
	const total = "The total of namespace a is "
	for name, tc := range map[string]struct {
		drafts []Statement
		last   []Subtotal
		want   []string
	}{
		"Rise":           {draft("EUR", 150001), cpu(1000), []string{total + "1500.01 EUR, after 1000.00 for 2026-12. Largest changes: cpuHour +500.01."}},
		"Fall":           {draft("EUR", 49999), cpu(1000), []string{total + "499.99 EUR, after 1000.00 for 2026-12. Largest changes: cpuHour -500.01."}},
		"PercentReached": {draft("EUR", 300000), cpu(2000), nil},
		"AmountReached":  {draft("EUR", 60000), cpu(100), nil},
		"New":            {draft("EUR", 60000), nil, []string{total + "600.00 EUR, with no earlier statement. Largest changes: cpuHour +600.00."}},
		"Gone":           {nil, cpu(600), []string{total + "0.00 EUR, after 600.00 for 2026-12. Largest changes: cpuHour -600.00."}},
		"GoneEarlier":    {nil, []Subtotal{last(december.Previous(), "cpuHour", 600)}, nil},
		"Returned":       {draft("EUR", 60000), []Subtotal{last(december.Previous(), "cpuHour", 600)}, nil},
		"AfterARefund":   {draft("EUR", -140000), cpu(-2000), nil},
		"OtherCurrency": {draft("USD", 70000), cpu(700), []string{
			total + "0.00 EUR, after 700.00 for 2026-12. Largest changes: cpuHour -700.00.",
			total + "700.00 USD, with no earlier statement. Largest changes: cpuHour +700.00.",
		}},
		"ThreeLargestSources": {
			draft("EUR", 10000),
			[]Subtotal{last(december, "gpuHour", 900), last(december, "discount", -200), last(december, "storage/ssd", 1)},
			[]string{total + "100.00 EUR, after 701.00 for 2026-12. Largest changes: gpuHour -900.00, discount +200.00, cpuHour +100.00."},
		},
	} {
		var got []string
		for _, c := range (Threshold{Percent: decimal.FromInt(50), Amount: decimal.FromInt(500)}).Changes(tc.drafts, tc.last, december) {
			got = append(got, c.Describe())
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestApprovalCoversOneSetOfTotals(t *testing.T) {
	january := bill.MonthNamed("2027-01")
	held := func(namespace, currency string, units int64) Change {
		return Change{Payer: Payer{Namespace: namespace, Currency: currency}, After: decimal.FromInt(units)}
	}
	approved := Approval(january, []Change{held("a", "EUR", 1)})
	for name, other := range map[string]string{
		"Month":    Approval(january.Next(), []Change{held("a", "EUR", 1)}),
		"Payer":    Approval(january, []Change{held("b", "EUR", 1)}),
		"Currency": Approval(january, []Change{held("a", "USD", 1)}),
		"Total":    Approval(january, []Change{held("a", "EUR", 2)}),
		"Further":  Approval(january, []Change{held("a", "EUR", 1), held("b", "EUR", 1)}),
	} {
		if other == approved {
			t.Errorf("%s: the approval still holds", name)
		}
	}
}
