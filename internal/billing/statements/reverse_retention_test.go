package statements_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// reversalWarnings returns the warnings of a dry run.
func (f fixture) reversalWarnings(id string) (warnings []string) {
	f.t.Helper()
	q := statements.ReverseRequest{Booking: booking("preview"), Reverses: id}
	q.DryRun = true
	q.Warn = func(warning string) { warnings = append(warnings, warning) }
	_, err := statements.Reverse(f.t.Context(), f.Store, q)
	f.must(err)
	return warnings
}

func TestReversalWarnsOfDroppedContracts(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "deal", Terms: `"discounts": [{"id": "contract", "percent": "20"}]`})
	f.Watermark(f.member("deal", "deal", "", cpu("2027-01-10", 10)), at("2027-02"))
	correction := credit("correction", "deal/app", "2027-01", -50*unit)
	correction.Kind = bill.KindCorrection
	f.adjust(correction)
	f.adjust(credit("goodwill", "deal/app", "2027-01", -5*unit))
	f.close(closeRequest("2027-01", statements.Waivable...))
	f.want(f.reversalWarnings("correction"))

	f.Exec("DROP TABLE subscription_charges_2027_01")
	f.want(f.reversalWarnings("goodwill"))
	if got := f.reversalWarnings("correction"); len(got) != 1 || !strings.Contains(got[0], "discount contract (20%)") {
		t.Errorf("got %q, want one warning about the discount", got)
	}
}

// A re-rating refunds the share of 3.00 of a/web, and the other shares are waived afterwards.
func TestReversalWarnsOfWaivedIdle(t *testing.T) {
	f := idleFixture(t)
	f.close(closeRequest("2027-01"))
	prices, err := whatif.ParsePrices([]byte(`{apiVersion: finops.stakater.com/v1alpha1, kind: Offering,
  metadata: {namespace: catalogue, name: a}, spec: {pricing: {shareIdle: false}}}`))
	f.must(err)
	_, err = statements.Rerate(t.Context(), f.Store, statements.RerateRequest{
		Booking: booking("no-idle"), Month: bill.MonthNamed("2027-01"), Prices: prices, MaxAmount: 100 * unit,
	})
	f.must(err)
	_, err = statements.Reverse(t.Context(), f.Store, statements.ReverseRequest{Booking: booking("waiver"), Reverses: "idle:2027-01"})
	f.must(err)
	f.want(f.reversalWarnings("no-idle"))

	f.Watermark(f.useCPU("d", false, "1"), at("2027-01-31T23"))
	f.Exec("DROP TABLE subscription_charges_2027_01")
	f.want(f.reversalWarnings("waiver"))
	if got := f.reversalWarnings("no-idle"); len(got) != 1 || !strings.Contains(got[0], "were waived, but this books 3.000000 EUR of them for a/web") {
		t.Errorf("got %q, want one warning about the share of a/web", got)
	}

	_, err = statements.Reverse(t.Context(), f.Store, statements.ReverseRequest{Booking: booking("unwaive"), Reverses: "waiver"})
	f.must(err)
	f.want(f.reversalWarnings("no-idle"))
}
