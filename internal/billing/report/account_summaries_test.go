package report_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// January draws all 120.00 of the credit starter, which is then renamed.
func TestBalancesKeepARemovedCredit(t *testing.T) {
	t.Parallel()
	db := billingtest.New(t)
	acme := db.Contract(billingtest.Account{})
	january := statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Now: billingtest.At("2027-02-02"), Allow: statements.Waivable}
	if _, err := statements.Close(t.Context(), db.Store, january); err != nil {
		t.Fatal(err)
	}
	acme.At = billingtest.At("2027-02-03")
	acme.Terms = `"credits": [{"id": "starter-2027", "amount": "120", "currency": "EUR"}]`
	db.Account(acme)

	var summaries map[string]*report.AccountSummary
	err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) (err error) {
		summaries, err = report.AccountSummaries(t.Context(), s, bill.MonthNamed("2027-02"))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	want := []report.CreditBalance{{ID: "starter-2027", Currency: "EUR", Balance: 120e6}, {ID: "starter", Currency: "EUR", Drawn: 120e6}}
	if diff := cmp.Diff(want, summaries[acme.UID].Credits); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// January's five hours at 10.00 are re-rated to 1.00, so its close draws 5.00. Reversing that leaves
// a draw of 45.00 to the next close, but a re-rating to 4.00 refunds 30.00 at once.
func TestDrawnIsNeverNegative(t *testing.T) {
	t.Parallel()
	db := billingtest.New(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	start := billingtest.At("2027-01-31T19")
	s := db.Subscription(billingtest.Subscription{
		Namespace: "acme", Name: "app", NamespaceLabels: billingtest.Tenant("acme"), ActivatedAt: start,
		Fee: `{"tickAlignment": "HourBoundary", "period": "1h", "priceMicros": 10000000}`,
	})
	acme := db.Account(billingtest.Account{Name: "acme", Terms: `"credits": [{"id": "starter", "amount": "120", "currency": "EUR"}]`})
	db.Charge(s, billingtest.Charge{Hour: start, Hours: 5, Micros: 10e6})
	db.Watermark(s, billingtest.At("2027-01-31T23"))
	january := bill.MonthNamed("2027-01")
	now := billingtest.At("2027-02-02")
	booking := func(id string) statements.Booking { return statements.Booking{ID: id, Reason: "Wrong fee", Now: now} }
	rerate := func(id, micros string) {
		prices, err := whatif.ParsePrices([]byte(`{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "Offering", "metadata": {"name": "standard", "namespace": "catalogue"},
			"spec": {"pricing": {"subscriptionFee": {"tickAlignment": "HourBoundary", "period": "1h", "priceMicros": ` + micros + `}}}}`))
		must(err)
		_, err = statements.Rerate(t.Context(), db.Store, statements.RerateRequest{Booking: booking(id), Month: january, Prices: prices, MaxAmount: 1000e6})
		must(err)
	}
	rerate("cheap", "1000000")
	_, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: january, Now: now, Allow: statements.Waivable})
	must(err)
	_, err = statements.Reverse(t.Context(), db.Store, statements.ReverseRequest{Booking: booking("undo"), Reverses: "cheap"})
	must(err)
	rerate("fair", "4000000")

	must(db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		summaries, err := report.AccountSummaries(t.Context(), s, january.Next())
		must(err)
		want := []report.CreditBalance{{ID: "starter", Currency: "EUR", Estimated: 20e6, Balance: 100e6}}
		if diff := cmp.Diff(want, summaries[acme.UID].Credits); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
		return nil
	}))
}
