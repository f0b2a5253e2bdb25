package statements_test

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func zeroFee(hour string) charges { return charges{Hour: at(hour), Currency: bill.UnknownCurrency} }

// The account is younger than February, so only its zero fee makes the minimum of that month due.
func TestAMonthWithOnlyAZeroFee(t *testing.T) {
	for name, tc := range map[string]struct {
		tenant   string // Of the Subscription with the zero fee.
		march    string
		blockers []string
	}{
		// January and February draw 50 and 20 of the credit, so nothing is left for March.
		"OfTheAccount": {"acme", "50.000000", []string{"EarlierMonthOpen 2027-02"}},
		"OfAnother":    {"solo", "30.000000", nil},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.Account(account{Name: "acme", At: at("2027-03-05"), Terms: `"minimum": {"amount": "50", "currency": "EUR", "from": "2027-01"},
				"credits": [{"id": "starter", "amount": "70", "currency": "EUR", "from": "2027-01"}]`})
			f.member("acme-a", "acme", "", cpu("2027-01-10", 1), cpu("2027-03-10", 1))
			f.member("free", tc.tenant, "", zeroFee("2027-02-02"))
			f.want([]string{f.total(store.Scope{}, report.Query{Period: period("2027-03"), Now: at("2027-03-20")})}, tc.march)

			f.close(closeRequest("2027-01", statements.Waivable...))
			_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-03", statements.Waivable...))
			if tc.blockers == nil {
				f.must(err)
				return
			}
			f.wantRefusal(err, tc.blockers...)
		})
	}
}

// Half of May has accrued of a fee of 100 that is charged at the month's end.
func TestARangeDiscountsAFeeThatHasOnlyAccrued(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "10"}]`})
	s := f.Subscription(subscription{
		Namespace: "acme-a", Name: "app", NamespaceLabels: billingtest.Tenant("acme"), ActivatedAt: at("2027-05"),
		Fee: `{"period": "1", "priceMicros": 100000000, "tickAlignment": "MonthBoundary"}`,
	})
	hours := zeroFee("2027-05")
	hours.Hours = 31 * 12
	hours.Quantity = "0"
	f.Charge(s, hours)
	f.Watermark(s, at("2027-05-16T11"))

	for _, p := range []bill.Period{period("2027-05"), {From: at("2027-04"), To: at("2027-06")}} {
		total := f.bill(store.Scope{}, report.Query{Period: p, Accrued: true, Now: at("2027-05-16T12")}).Total
		f.want([]string{total[bill.UnknownCurrency].Decimal()}, "45.000000")
	}
}
