package statements_test

import (
	"fmt"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// reversalChange reverses an adjustment, and returns what the statements change by.
func (f fixture) reversalChange(id string) string {
	f.t.Helper()
	result, err := f.reverse("undo", id)
	f.must(err)
	return fmt.Sprint(result.StatementChange)
}

// A fee of 50 is re-rated to 300. Its account pays 10% more, and has a credit of 150 each month.
func TestAReversalSaysWhatTheStatementsChangeBy(t *testing.T) {
	rerated := func(t *testing.T, closed bool) (_ fixture, id string) {
		t.Helper()
		f := newFixture(t)
		f.Account(account{Name: "acme", Terms: `"surcharges": [{"id": "support", "displayName": "Business support", "percent": "10"}],
			"credits": [{"id": "free", "amount": "150", "currency": "EUR", "recurring": true}]`})
		s := f.Subscription(subscription{
			Namespace: "shop", Name: "app", NamespaceLabels: billingtest.Tenant("acme"), Offering: "catalogue/plan", ActivatedAt: at("2026-12"),
			Pricing: fmt.Sprintf("{"+monthlyFee+"}", 50*unit),
		})
		f.Charge(s, fee("2027-01", 50*unit))
		if closed {
			f.want(f.totals("2027-01"), "= acme 0.00")
		}
		_, result := f.rerateFee(s, "2027-01", 300*unit, false)
		return f, result.Adjustments[0].ID
	}
	t.Run("Open", func(t *testing.T) {
		f, id := rerated(t, false)
		f.want([]string{f.reversalChange(id)}, "map[EUR:-180000000]")
		f.want(f.totals("2027-01"), "= acme 0.00")
	})
	t.Run("Closed", func(t *testing.T) {
		f, id := rerated(t, true)
		f.want(f.totals("2027-02"), "= acme 180.00")
		f.want(f.described("2027-02", bill.KindSurcharge), "Surcharge: Business support. Outage (reference "+id+")")
		f.want([]string{f.reversalChange(id)}, "map[EUR:-180000000]")
		f.want(f.totals("2027-03"), "= acme -180.00")
	})
}
