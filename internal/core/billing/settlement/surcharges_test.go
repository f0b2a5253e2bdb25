package settlement

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

func fee(euros int64) Line {
	l := cpu("a", euros)
	l.Meter = meter.Subscription
	return l
}

func TestSurcharges(t *testing.T) {
	const (
		support = `, "surcharges": [{"id": "support", "percent": "15", "meters": ["subscription"], "minimum": "800", "currency": "EUR"}]`
		two     = `, "surcharges": [{"id": "one", "percent": "10"}, {"id": "two", "percent": "20"}]`
	)
	for name, tc := range map[string]struct {
		reason, terms string
		base          []Line
		want          []string
	}{
		"Minimum":    {"15% of 4,000 is less, and usage does not count.", support, []Line{fee(4000), cpu("a", 9000)}, []string{"2027-01 surcharge support 800.000000"}},
		"Percentage": {"15% of 7,500 is more.", support, []Line{fee(7500)}, []string{"2027-01 surcharge support 1125.000000"}},
		"NoCharges":  {"The minimum is due all the same.", support, nil, []string{"2027-01 surcharge support 800.000000"}},
		"Deleted":    {"Without charges, no minimum is due for the month of the deletion.", support + `, "deletedAt": "2027-01-20T00:00:00Z"`, nil, nil},
		"AfterDiscounts": {
			"Both are of the discounted 90, count toward the minimum, and are paid by the credit.", two + tenPercent + minimum100 + credit150,
			[]Line{cpu("a", 100)},
			[]string{"2027-01 discount a ten -10.000000", "2027-01 surcharge one 9.000000", "2027-01 surcharge two 18.000000", "2027-01 prepaid launch -117.000000"},
		},
		"LimitedCredit": {
			"A credit for an Offering pays no amount of the whole account.",
			two + `, "credits": [{"id": "web", "amount": "500", "currency": "EUR", "offerings": ["plans/web"]}]`,
			[]Line{cpu("a", 100)},
			[]string{"2027-01 surcharge one 10.000000", "2027-01 surcharge two 20.000000", "2027-01 prepaid web -100.000000"},
		},
		"OtherOffering": {"It has no base.", `, "surcharges": [{"id": "db", "percent": "10", "offerings": ["plans/db"]}]`, []Line{cpu("a", 100)}, nil},
	} {
		month := Month{Month: january, Contract: contractOf(t, january, tc.terms, "", tc.base...)}
		result, err := Settle(nil, month)
		if diff := cmp.Diff(tc.want, describe(result.Lines)); err != nil || diff != "" {
			t.Errorf("%s: %s Error %v; -want, +got:\n%s", name, tc.reason, err, diff)
		}
	}
}

func TestTheCurrencyOfASurchargeMinimum(t *testing.T) {
	in := func(currency string, l Line) Line {
		l.Currency = currency
		return l
	}
	for name, tc := range map[string]struct {
		base     []Line
		ofPrices string
		want     string
	}{
		"OfItsBase":    {[]Line{in("CHF", fee(10)), cpu("a", 10)}, "EUR", "CHF"},
		"OfTheAccount": {[]Line{in("CHF", cpu("a", 10))}, "EUR", "CHF"},
		"Several":      {[]Line{in("CHF", fee(10)), in("USD", fee(10))}, "USD", "USD"},
		"NoCharges":    {nil, "EUR", "EUR"},
		"Unknown":      {nil, "", bill.UnknownCurrency},
	} {
		c := contractOf(t, january, `, "surcharges": [{"id": "support", "percent": "0", "meters": ["subscription"], "minimum": "800"}]`, "", tc.base...)
		c.Currency = tc.ofPrices
		result, err := Settle(nil, Month{Month: january, Contract: c})
		if err != nil {
			t.Fatal(err)
		}
		got := []string{result.Lines[0].Currency, result.Contracts[0].Record.Accounts[0].Surcharges[0].Currency, c.Accounts[0].Surcharges[0].Currency}
		if diff := cmp.Diff([]string{tc.want, tc.want, ""}, got); diff != "" {
			t.Errorf("%s: line, record and input: -want, +got:\n%s", name, diff)
		}
	}
}

// The recurring credit is drawn first, because it expires first. February has all of it again.
func TestARecurringCreditDoesNotCarryOver(t *testing.T) {
	const credits = `, "credits": [{"id": "a-launch", "amount": "150", "currency": "EUR"}, {"id": "free", "amount": "74.40", "currency": "EUR", "recurring": true}]`
	february := january.Next()
	result, err := Settle(nil,
		Month{Month: january, Contract: contractOf(t, january, credits, "", fee(72))},
		Month{Month: february, Contract: contractOf(t, february, credits, "", fee(80))})
	want := []string{"2027-01 prepaid free -72.000000", "2027-02 prepaid a-launch -5.600000", "2027-02 prepaid free -74.400000"}
	if diff := cmp.Diff(want, describe(result.Lines)); err != nil || diff != "" {
		t.Errorf("error %v; -want, +got:\n%s", err, diff)
	}
}

func TestASurchargeMakesAMoveCostly(t *testing.T) {
	for percent, want := range map[string]string{"10": "[]", "20": "[surcharge 10000000 20000000]"} {
		c := contractOf(t, january, `, "surcharges": [{"id": "support", "percent": "10"}]`, "", cpu("a", 100))
		c.Accounts = append(c.Accounts, decode[contract.Account](t, `{"uid": "earlier", "surcharges": [{"id": "care", "percent": "`+percent+`"}]}`))
		month := Month{Month: january, Contract: c}
		settled, err := Settle(nil, month)
		if err != nil {
			t.Fatal(err)
		}
		costly, err := CostlyMoves(month, settled, []contract.Move{{From: "earlier", To: "acme", UIDs: []string{"a"}}})
		var got []any
		for _, move := range costly {
			got = append(got, move.Effects[0].Kind, int64(move.Effects[0].Billed), int64(move.Effects[0].Unmoved))
		}
		if err != nil || fmt.Sprint(got) != want {
			t.Errorf("from %s%%: got %v and error %v, want %s", percent, got, err, want)
		}
	}
}
