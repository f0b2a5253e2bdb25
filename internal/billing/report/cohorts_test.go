package report_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// A grouped bill adds up cohorts first, and Entries does not. The Subscriptions share keys in
// different ways: some have an account, a second version with another label, or no currency.
func TestGroupsEqualTheirEntries(t *testing.T) {
	const fee = `{"tickAlignment": "DayBoundary", "period": "1", "priceMicros": 2400}`
	db, first := billingtest.New(t), billingtest.At("2027-01-29")
	db.Account(billingtest.Account{Name: "tenant-0", Terms: `"discounts": [{"id": "deal", "percent": "10"}]`})
	db.Account(billingtest.Account{Name: "tenant-1"})
	for n := range 12 {
		s := db.Subscription(billingtest.Subscription{
			Namespace: fmt.Sprint("team-", n%6), Name: fmt.Sprint("plan-", n), Fee: fee, ActivatedAt: first,
			Labels: map[string]string{"center": fmt.Sprint(n % 2)}, NamespaceLabels: billingtest.Tenant(fmt.Sprint("tenant-", n%3)),
		})
		currency := map[bool]string{false: "EUR", true: bill.UnknownCurrency}[n%5 == 4]
		for day := range 5 {
			start := first.AddDate(0, 0, day)
			if day == 2 && n%4 == 1 { // It is valid from the next day, and is charged for this one.
				s.Labels, s.ValidFrom = map[string]string{"center": "0"}, start.AddDate(0, 0, 1)
				s = db.Subscription(s)
			}
			db.Charge(s,
				billingtest.Charge{Hour: start.Add(23 * time.Hour), Micros: 2400, Currency: currency, Provisional: day == 4},
				billingtest.Charge{Hour: start, Hours: 24, Meter: "cpuHour", Micros: int64(1 + n + day), Provisional: day == 4})
		}
		db.Watermark(s, first.Add(95*time.Hour))
	}
	months := bill.Period{From: billingtest.At("2027-01"), To: billingtest.At("2027-03")}
	for _, period := range []bill.Period{months, {From: first.Add(7 * time.Hour), To: first.Add(60 * time.Hour)}} {
		for _, by := range []string{"month", "meter,day", "namespace,day", "label:center,day", "account,month", "tenant,meter"} {
			keys, _ := bill.ParseKeys(by)
			for _, q := range []report.Query{{}, {Accrued: true}, {Account: "tenant-0"}, {FinalOnly: true}} {
				q.Period, q.By, q.Now = period, keys, first.AddDate(0, 0, 5)
				wantGroupsOfEntries(t, db, q)
			}
		}
	}
}

func wantGroupsOfEntries(t *testing.T, db *billingtest.DB, q report.Query) {
	t.Helper()
	var got report.GroupedBill
	want, provisional := bill.NewGrouping(q.By), bill.Sums{}
	err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) (err error) {
		if got, err = report.ReadGroupedBill(t.Context(), s, q); err != nil {
			return err
		}
		return report.Entries(t.Context(), s, q, func(e bill.Entry, part bill.Micros) error {
			_ = provisional.Add(e.Currency, part)
			return want.Add(e)
		})
	})
	if err != nil {
		t.Fatalf("%+v: %v", q, err)
	}
	groups := slices.Collect(want.Groups())
	if diff := cmp.Diff(groups, slices.Collect(got.Items.Groups())); diff != "" || len(groups) == 0 || got.Provisional["EUR"] != provisional["EUR"] {
		t.Errorf("%+v: provisional %v, want %v; groups: -want, +got:\n%s", q, got.Provisional, provisional, diff)
	}
}
