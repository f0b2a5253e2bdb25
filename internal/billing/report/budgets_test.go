package report_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// After 10 of April's 30 days, 100.00 of a monthly fee of 300.00 has accrued and nothing is charged.
func TestAccountBudgetCountsAccruedFees(t *testing.T) {
	t.Parallel()
	type figures struct{ Billed, Status, Metric, Bill bill.Micros }
	cases := map[string]struct {
		terms        string
		billed, cost bill.Micros
	}{
		"plain":        {"", 0, 100e6},
		"discount":     {`"discounts": [{"id": "deal", "percent": "10"}],`, 0, 90e6},
		"credit":       {`"credits": [{"id": "starter", "amount": "30", "currency": "EUR"}],`, 0, 70e6},
		"low-minimum":  {`"minimum": {"amount": "80", "currency": "EUR"},`, 80e6, 100e6},
		"high-minimum": {`"minimum": {"amount": "150", "currency": "EUR"},`, 150e6, 150e6},
	}
	db := billingtest.New(t)
	april := bill.MonthNamed("2027-04")
	want := map[string]*figures{}
	got := map[string]*figures{}
	for name, tc := range cases {
		db.Account(billingtest.Account{Name: name, At: april.Start(), Terms: tc.terms + `"budget": {"amount": "100", "currency": "EUR"}`})
		s := db.Subscription(billingtest.Subscription{
			Namespace: name, Name: "plan", NamespaceLabels: billingtest.Tenant(name), ActivatedAt: april.Start(),
			Fee: `{"priceMicros": 300000000, "currency": "EUR", "period": "1", "tickAlignment": "MonthBoundary", "proration": "Exact"}`,
		})
		db.Charge(s, billingtest.Charge{Hour: april.Start(), Hours: 240})
		db.Watermark(s, billingtest.At("2027-04-10T23"))
		want[name] = &figures{tc.billed, tc.cost, tc.cost, tc.cost}
		got[name] = &figures{}
	}
	err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		summaries, err := report.AccountSummaries(t.Context(), s, april)
		if err != nil {
			return err
		}
		for _, a := range summaries {
			got[a.Account.Name].Billed = a.MonthToDate["EUR"]
			got[a.Account.Name].Status = a.BudgetCost["EUR"]
		}
		spent, err := report.Spending(t.Context(), s, april)
		if err != nil {
			return err
		}
		for _, a := range spent.Accounts {
			got[a.Name].Metric = a.BudgetCost["EUR"]
		}
		b, err := report.ReadBill(t.Context(), s, report.Query{Period: april.Period(), Forecast: true, Now: billingtest.At("2027-04-11")})
		for _, c := range b.Customers {
			got[c.Account].Bill = c.Budget.Actual
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
