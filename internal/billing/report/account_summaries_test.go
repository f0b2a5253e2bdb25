package report_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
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
