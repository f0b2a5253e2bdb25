package report_test

import (
	"maps"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// wantAccrued compares the nonzero amounts of an accrued view, by "NAMESPACE CURRENCY" or "ACCOUNT CURRENCY".
func wantAccrued(t *testing.T, db *billingtest.DB, q report.Query, want map[string]bill.Micros) {
	t.Helper()
	got := map[string]bill.Micros{}
	q.Accrued = true
	err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		return report.Entries(t.Context(), s, q, func(e bill.Entry, _ bill.Micros) error {
			name := e.Version.Account
			if name == "" {
				name = e.Version.Namespace
			}
			got[name+" "+e.Currency] += e.Amount
			return nil
		})
	})
	maps.DeleteFunc(got, func(_ string, amount bill.Micros) bool { return amount == 0 })
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%s at %s: %v, -want, +got:\n%s", q.Period, q.Now, err, diff)
	}
}

// Each account pays 900.00 a month, of which 450.00 has accrued after 372 of January's 744 hours.
func TestContractsApplyToAccruedFees(t *testing.T) {
	const (
		fee      = `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": 900000000, "currency": "EUR"}`
		minimum  = `"minimum": {"amount": "1000", "currency": "EUR"}`
		discount = `"discounts": [{"id": "deal", "percent": "10"}]`
		credit   = `"credits": [{"id": "starter", "amount": "600", "currency": "EUR"}]`
	)
	db, january, lastHour := billingtest.New(t), billingtest.Period("2027-01"), billingtest.At("2027-01-31T23")
	running := map[string]billingtest.Subscription{}
	for name, terms := range map[string]string{"minimum": minimum, "discount": discount, "credit": credit, "all": minimum + "," + discount + "," + credit} {
		db.Account(billingtest.Account{Name: name, Terms: terms})
		s := db.Subscription(billingtest.Subscription{Namespace: name, Name: "plan", Fee: fee, NamespaceLabels: billingtest.Tenant(name)})
		db.Charge(s, billingtest.Charge{Hour: january.From, Hours: 372, Quantity: "0"})
		db.Watermark(s, billingtest.At("2027-01-16T11"))
		running[name] = s
	}
	// Its closing fee is charged in advance, and the credit must cover only the accrued half.
	db.Account(billingtest.Account{Name: "cancelled", Terms: credit})
	cancelled := db.Subscription(billingtest.Subscription{
		Namespace: "cancelled", Name: "plan", Fee: fee, NamespaceLabels: billingtest.Tenant("cancelled"), DeactivatedAt: billingtest.At("2027-01-05"), Released: true,
	})
	db.Charge(cancelled, billingtest.Charge{Hour: lastHour, Micros: 900e6})
	db.Watermark(cancelled, billingtest.At("2027-01-05"))

	q := report.Query{Period: january, By: []bill.Key{bill.ByAccount}, Now: billingtest.At("2027-01-16T11").Add(time.Minute)}
	// So has half of the minimum, which the credit covers.
	wantAccrued(t, db, q, map[string]bill.Micros{"minimum EUR": 500e6, "discount EUR": 405e6})
	wantAccrued(t, db, report.Query{Period: january, Account: "minimum", Now: q.Now}, map[string]bill.Micros{"minimum EUR": 500e6})
	// 31 hours are a twelfth of those that have begun.
	part := report.Query{Period: bill.Period{From: january.From, To: january.From.Add(31 * time.Hour)}, Account: "discount", Now: q.Now}
	wantAccrued(t, db, part, map[string]bill.Micros{"discount EUR": 33_750_000})

	// A Subscription's budget has accrued fees but no contract, and an account's amount the reverse.
	err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		uid := running["minimum"].UID
		checks, err := report.CheckBudgets(t.Context(), s, january.Month(), map[string]bill.Budget{uid: {Amount: 1000e6, Currency: "EUR"}})
		if got := checks[uid].Actual; got != 450e6 || err != nil {
			t.Errorf("the budget counts %d (%v), want 450.00", got, err)
		}
		month, err := report.Spending(t.Context(), s, january.Month())
		got := map[string]bill.Micros{}
		for _, a := range month.Accounts {
			got[a.Name] = a.Cost["EUR"]
		}
		if diff := cmp.Diff(map[string]bill.Micros{"minimum": 1000e6, "all": 400e6, "cancelled": 300e6}, got); diff != "" {
			t.Errorf("amounts of the accounts: -want, +got:\n%s", diff)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	for _, s := range running {
		db.Charge(s, billingtest.Charge{Hour: lastHour, Micros: 900e6})
		db.Watermark(s, lastHour)
	}
	q.Now = january.To
	wantAccrued(t, db, q, map[string]bill.Micros{"minimum EUR": 1000e6, "discount EUR": 810e6, "credit EUR": 300e6, "all EUR": 400e6, "cancelled EUR": 300e6})
}

// The PriceBook is in USD until January 15, in EUR until January 31, and then in CHF.
func TestFeeAccruesInTheCurrencyOfItsCharge(t *testing.T) {
	db, at := billingtest.New(t), billingtest.At
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "plan", Fee: `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": 310000000}`})
	db.Charge(s,
		billingtest.Charge{Hour: at("2027-01"), Hours: 15 * 24, Quantity: "0", Currency: "USD"},
		billingtest.Charge{Hour: at("2027-01-16"), Hours: 16*24 - 1, Quantity: "0"},
		billingtest.Charge{Hour: at("2027-01-31T23"), Micros: 310e6},
		billingtest.Charge{Hour: at("2027-02"), Hours: 7 * 24, Quantity: "0", Currency: "CHF"})
	db.Watermark(s, at("2027-02-07T23"))
	for period, want := range map[bill.Period]map[string]bill.Micros{
		{From: at("2027-01-01"), To: at("2027-01-11")}: {"acme EUR": 100e6},
		{From: at("2027-01-11"), To: at("2027-02-01")}: {"acme EUR": 210e6},
		{From: at("2027-01-31"), To: at("2027-02-08")}: {"acme EUR": 10e6, "acme CHF": 77_500_000},
	} {
		wantAccrued(t, db, report.Query{Period: period, Now: at("2027-02-08")}, want)
	}
}

// A daily fee of 24.00 accrues 1.00 for each hour that the last charge run had completed.
func TestFeeAccruesAsFarAsItIsCharged(t *testing.T) {
	const fee = `{"tickAlignment": "DayBoundary", "period": "1", "priceMicros": 24000000, "currency": "EUR"}`
	db, at := billingtest.New(t), billingtest.At
	idle := func(from string, hours int) billingtest.Charge {
		return billingtest.Charge{Hour: at(from), Hours: hours, Quantity: "0", UnitPrice: 24e6, Provisional: true}
	}
	tick := billingtest.Charge{Hour: at("2027-01-01T23"), Micros: 24e6, Provisional: true}
	for name, charges := range map[string][]billingtest.Charge{
		"no-tick":      {idle("2027-01", 6)},
		"last-ticks":   {idle("2027-01", 23), tick},
		"earlier-tick": {idle("2027-01", 23), tick, idle("2027-01-02", 3)},
	} {
		db.Charge(db.Subscription(billingtest.Subscription{Namespace: name, Name: "plan", Fee: fee}), charges...)
	}
	released := db.Subscription(billingtest.Subscription{
		Namespace: "released", Name: "plan", Fee: fee, ActivatedAt: at("2026-12-01"), DeactivatedAt: at("2026-12-02"), Released: true,
	})
	db.Charge(released, billingtest.Charge{Hour: at("2026-12-01T23"), Micros: 24e6})
	q := report.Query{Period: billingtest.Period("2027-01"), Now: at("2027-01-02T02")}
	wantAccrued(t, db, q, map[string]bill.Micros{"no-tick EUR": 5e6, "last-ticks EUR": 24e6, "earlier-tick EUR": 26e6})
	q.Period = billingtest.Period("2026-12-01T05")
	wantAccrued(t, db, q, map[string]bill.Micros{"released EUR": 1e6})
}
