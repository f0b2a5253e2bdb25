package statements_test

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// rerateJanuary re-rates the Offering catalogue/shop with a spec.pricing.
func (f fixture) rerateJanuary(id, pricing string) []string {
	f.t.Helper()
	prices, err := whatif.ParsePrices([]byte(`{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "Offering",
		"metadata": {"namespace": "catalogue", "name": "shop"}, "spec": {"pricing": ` + pricing + `}}`))
	f.must(err)
	return f.booked(statements.Rerate(f.t.Context(), f.Store, statements.RerateRequest{
		Booking: booking(id), Month: bill.MonthNamed("2027-01"), Prices: prices, MaxAmount: 1000 * unit,
	}))
}

// The allowance is raised from 5 to 8 while 3 are used. 7 more then become final, at 10.00 each.
func TestReratedAllowanceAppliesToLaterCharges(t *testing.T) {
	const (
		five  = `[{"name": "cpuHour", "monthly": {"included": "5"}}]`
		eight = `{"resourcePricing": [{"name": "cpuHour", "monthly": {"included": "8"}}]}`
	)
	t.Run("Closed", func(t *testing.T) {
		f := newFixture(t)
		s := f.member("shop", "shop", five, cpu("2027-01-10", 3))
		f.want(f.totals("2027-01"), "= shop 0.00")
		f.want(f.rerateJanuary("same", `{"resourcePricing": `+five+`}`), "created false")
		f.want(f.rerateJanuary("more", eight), "created true", "rerate 2027-01 in 2027-02 0")
		f.want(f.rerateJanuary("again", eight), "created false")
		f.Charge(s, cpu("2027-01-20", 7))
		f.want(f.totals("2027-02"), "= shop 20.00")
		f.booked(f.reverse("undo", "more"))
		f.want(f.totals("2027-03"), "= shop 30.00")
	})
	t.Run("Open", func(t *testing.T) {
		f := newFixture(t)
		s := f.member("shop", "shop", five, cpu("2027-01-10", 3))
		f.rerateJanuary("more", eight)
		f.Charge(s, cpu("2027-01-20", 7))
		f.want(f.totals("2027-01"), "= shop 20.00")
	})
}
