package statements_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

const (
	supportPlan = `"surcharges": [{"id": "support", "displayName": "Business support", "percent": "15", "meters": ["subscription"], "minimum": "800"}]`
	freeTier    = `"credits": [{"id": "free", "amount": "74.40", "currency": "EUR", "recurring": true}]`
)

func planFee(hour string, euros int64) charges {
	return charges{Hour: at(hour), Meter: "subscription", Micros: euros * unit}
}

func accountFee(id, month string, micros bill.Micros) statements.AdjustRequest {
	return statements.AdjustRequest{Booking: booking(id), Account: "acme", Month: bill.MonthNamed(month), Kind: bill.KindFee, Amount: micros, Currency: "EUR"}
}

// described returns the description and notes of a month's lines of one kind or, for prepaid
// credits, their balances.
func (f fixture) described(month string, kind bill.Kind) (all []string) {
	f.t.Helper()
	f.must(f.Store.Read(f.t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		issued, err := statements.List(f.t.Context(), snap, statements.Filter{Month: bill.MonthNamed(month)})
		for _, s := range issued {
			for _, l := range s.Lines {
				if l.Kind == kind && kind != bill.KindPrepaid {
					all = append(all, l.Description+". "+strings.Join(l.Notes, " "))
				}
			}
			for _, b := range s.Credits {
				if kind == bill.KindPrepaid {
					all = append(all, fmt.Sprintf("%s, %s: %s granted, %s expired, %s left", b.ID, b.Validity(), s.Money(b.Granted), s.Money(b.Expired), s.Money(b.Left)))
				}
			}
		}
		return err
	}))
	return all
}

// explained returns the steps of acme's month.
func (f fixture) explained(month string) (all []string) {
	f.t.Helper()
	f.must(f.Store.Read(f.t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		a, err := explain.BuildAccount(f.t.Context(), s, "acme", bill.MonthNamed(month), at("2027-06"))
		for _, step := range a.Steps {
			text := fmt.Sprint(step.Kind, " ", step.Amount/unit)
			if step.Base != nil {
				text += fmt.Sprint(" of ", *step.Base/unit)
			}
			if step.Minimum != nil {
				text += fmt.Sprint(" at least ", *step.Minimum/unit)
			}
			all = append(all, text)
		}
		return err
	}))
	return all
}

func TestSupportPlan(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: supportPlan})
	f.member("shop", "acme", "", planFee("2027-01-10", 4000), cpu("2027-01-10", 1), planFee("2027-02-10", 7500))
	f.want(f.closeAndCompare("2027-01"),
		"shop/app 2027-01 charge cpuHour 10.00", "shop/app 2027-01 charge subscription 4000.00", "2027-01 surcharge support 800.00", "= acme 4810.00")
	f.want(f.described("2027-01", bill.KindSurcharge), "Surcharge: Business support. 15% of 4,000.00 for Subscription fee, after any discounts. The minimum of 800.00 applies.")
	f.want(f.explained("2027-01"), "charge 10", "charge 4000", "surcharge 800 of 4000 at least 800")
	f.want(f.closeAndCompare("2027-02"), "shop/app 2027-02 charge subscription 7500.00", "2027-02 surcharge support 1125.00", "= acme 8625.00")
	f.wantExport("2027-02")

	// March has only the minimum, in the currency of the PriceBook, and must be closed first.
	f.CustomBook(`[{"meter": "storage", "price": "1"}]`)
	_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-04", statements.Waivable...))
	f.wantRefusal(err, "EarlierMonthOpen 2027-03")
	q := credit("more", "shop/app", "2027-01", 2000*unit)
	q.Kind = bill.KindCorrection
	q.Meter = "subscription"
	f.want([]string{fmt.Sprint(f.adjust(q).Effect)}, "{map[EUR:2100000000] [{surcharge support 2027-01 EUR 100000000}]}")
	f.want(f.closeAndCompare("2027-03"),
		"shop/app 2027-01 correction subscription 2000.00", "2027-01 surcharge support 100.00", "2027-03 surcharge support 800.00", "= acme 2900.00")
}

func TestSurchargeMinimumWithoutACurrencyBlocks(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: supportPlan})
	q := closeRequest("2027-01", statements.Waivable...)
	_, err := statements.Close(t.Context(), f.Store, q)
	f.wantRefusal(err, "CurrencyUnknown acme")
	q.AssumeCurrency = "CHF"
	s := f.close(q).Statements[0]
	f.want([]string{s.Total, s.Currency}, "800.00", "CHF")
	f.want(f.differences())
}

func TestSurchargeMinimumAccrues(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"surcharges": [{"id": "support", "percent": "15", "minimum": "744", "currency": "EUR"}]`})
	now := at("2027-01-02").Add(-1)
	f.want([]string{
		f.total(store.Scope{}, report.Query{Period: period("2027-01"), Now: now}),
		f.total(store.Scope{}, report.Query{Period: period("2027-01"), Now: now, Accrued: true}),
		f.total(store.Scope{}, report.Query{Period: period("2027-02"), Now: now}),
	}, "744.000000", "24.000000", "0.000000")
}

func TestRecurringCredit(t *testing.T) {
	f := newFixture(t)
	acme := f.Account(account{Name: "acme", Terms: freeTier})
	s := f.member("shop", "acme", "", planFee("2027-01-10", 72), planFee("2027-02-10", 72), planFee("2027-03-10", 80))
	f.want(f.totals("2027-01"), "= acme 0.00")
	f.want(f.totals("2027-02"), "= acme 0.00")
	f.want(f.described("2027-02", bill.KindPrepaid), "free, each month: 74.40 granted, 2.40 expired, 0.00 left")

	// January has 2.40 left for a correction, and March has its own 74.40.
	f.Correction(s, "2027-01", "2027-03", "EUR", 10*unit)
	f.want(reasons(f.preview("2027-03")))
	f.must(f.Store.Read(t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		all, err := report.AccountSummaries(t.Context(), snap, bill.MonthNamed("2027-03"))
		f.must(err)
		f.want([]string{fmt.Sprint(all[acme.UID].Credits)}, "[{free EUR 0 74400000 0 0}]")
		return nil
	}))
	f.want(f.closeAndCompare("2027-03"), "shop/app 2027-01 correction 10.00", "shop/app 2027-03 charge subscription 80.00",
		"2027-01 prepaid free -2.40", "2027-03 prepaid free -74.40", "= acme 13.20")

	// Once it no longer recurs, the 220.80 that were drawn count.
	acme.Terms = `"credits": [{"id": "free", "amount": "250", "currency": "EUR"}]`
	acme.At = at("2027-04-05")
	f.Account(acme)
	f.Charge(s, planFee("2027-04-10", 72), planFee("2027-05-10", 72))
	f.want(f.totals("2027-04"), "= acme 42.80")
	acme.Terms = freeTier
	acme.At = at("2027-05-05")
	f.Account(acme)
	f.want(reasons(f.preview("2027-05")))
	f.want(f.totals("2027-05"), "= acme 0.00")
}

func TestTermsByClassAndOffering(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "all", "percent": "10"}, {"id": "ssd", "percent": "50", "meters": ["storage/ssd"], "offerings": ["catalogue/business"]}],
		"credits": [{"id": "trial", "amount": "1000", "currency": "EUR", "offerings": ["catalogue/basic"]}]`})
	for _, plan := range []string{"basic", "business"} {
		s := f.Subscription(subscription{Namespace: "shop", Name: plan, NamespaceLabels: billingtest.Tenant("acme"), Offering: "catalogue/" + plan})
		f.Charge(s, charges{Hour: at("2027-01-10"), Meter: "storage/ssd", Micros: 100 * unit}, charges{Hour: at("2027-01-10"), Meter: "storage/hdd", Micros: 20 * unit})
	}
	got := f.closeAndCompare("2027-01")
	f.want(got[4:], "2027-01 discount all -14.00", "2027-01 discount ssd -50.00", "2027-01 prepaid trial -108.00", "= acme 68.00")
	f.want(f.described("2027-01", bill.KindDiscount), "Discount: all. 10% of 140.00.", "Discount: ssd. 50% of 100.00 for storage (ssd) in the plan business.")
	f.want(f.explained("2027-01"), "charge 40", "charge 200", "discount -14 of 140", "discount -50 of 100", "prepaid -108")
	f.wantExport("2027-01")
}

// 10 GiB are stored in January, and 11 in April. A GiB-hour costs 0.01.
func TestAllowancePerMonth(t *testing.T) {
	f := newFixture(t)
	stored := func(hour string, quantity int64) charges {
		return charges{Hour: at(hour), Meter: "pvGbHour", Quantity: fmt.Sprint(quantity), UnitPrice: unit / 100, Micros: quantity * unit / 100}
	}
	f.member("shop", "shop", `[{"name": "pvGbHour", "monthly": {"per": "Month", "included": "10"}}]`, stored("2027-01-10", 7440), stored("2027-04-10", 7920))
	f.want(f.totals("2027-01"), "= shop 0.00")
	f.want(f.totals("2027-04"), "= shop 7.20")
	f.want(f.described("2027-04", bill.KindTerms), "Allowances and volume pricing: Storage. 7,920 GiB-hours used, 7,200 included (10 × 720 hours). "+
		"That equals 720 at the full price: 7.20 instead of 79.20.")

	f.rerateJanuary("less", `{"resourcePricing": [{"name": "pvGbHour", "monthly": {"per": "Month", "included": "9"}}]}`)
	f.want(f.totals("2027-05"), "= shop 7.44")
}

func TestOneTimeFee(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "12"}], "surcharges": [{"id": "support", "percent": "10"}],
		"minimum": {"amount": "200", "currency": "EUR"}, "credits": [{"id": "starter", "amount": "1000", "currency": "EUR"}]`})
	f.member("shop", "acme", "", cpu("2027-01-10", 10))
	setup := accountFee("setup", "2027-01", 500*unit)
	f.want([]string{fmt.Sprint(f.adjust(setup).Effect), fmt.Sprint(f.adjust(setup).Created)}, "{map[EUR:500000000] []}", "false")
	f.want(f.closeAndCompare("2027-01"), "shop/app 2027-01 charge cpuHour 100.00", "2027-01 discount contract -12.00", "2027-01 surcharge support 8.80",
		"2027-01 shortfall 103.20", "2027-01 prepaid starter -200.00", "2027-01 fee 500.00", "= acme 500.00")
	f.want(f.described("2027-01", bill.KindFee), "One-time fee. Outage (reference setup)")
	f.want(f.explained("2027-01")[5:], "fee 500")
	f.wantExport("2027-01")

	_, err := statements.Reverse(t.Context(), f.Store, statements.ReverseRequest{
		Booking: statements.Booking{ID: "undo", Reason: "Waived", Now: at("2027-06"), Scope: store.Scope{Namespaces: []string{"shop"}}}, Reverses: "setup",
	})
	if !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a reversal within a namespace returned %v", err)
	}
	f.booked(f.reverse("undo", "setup"))
	goodwill := accountFee("goodwill", "2027-02", -30*unit)
	goodwill.Kind = bill.KindCredit
	goodwill.Currency = ""
	f.adjust(goodwill)
	f.want(f.closeAndCompare("2027-02"), "2027-02 shortfall 200.00", "2027-02 prepaid starter -200.00", "2027-01 fee -500.00", "2027-02 credit -30.00", "= acme -530.00")
	f.wantExport("2027-02")
}

// A bill skips the accounts of a cluster that has no terms, unless one has an amount of its own.
func TestFeeOfAnAccountWithoutTermsOrCharges(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme"})
	f.Account(account{Name: "other"})
	refused := func(want string, edit func(*statements.AdjustRequest)) {
		t.Helper()
		q := accountFee("setup", "2027-01", 500*unit)
		edit(&q)
		_, err := statements.Adjust(t.Context(), f.Store, q)
		f.wantRefusal(err, want)
	}
	refused("CurrencyMismatch acme", func(q *statements.AdjustRequest) { q.Currency = "" })
	refused("LargeAmount acme", func(q *statements.AdjustRequest) { q.Amount *= unit })
	refused("BeforeActivation acme", func(q *statements.AdjustRequest) { q.Month = bill.MonthNamed("2026-12") })
	f.adjust(accountFee("setup", "2027-01", 500*unit))
	refused("IdConflict setup", func(q *statements.AdjustRequest) { q.Account = "other" })
	refused("CurrencyMismatch acme", func(q *statements.AdjustRequest) {
		q.ID = "dollars"
		q.Currency = "USD"
	})
	f.want(f.closeAndCompare("2027-01"), "2027-01 fee 500.00", "= acme 500.00")
	f.wantExport("2027-01")
}

// The credit of 150 has paid January's 100, and would pay 50 of February's.
func TestAdjustSaysWhatTheStatementChangesBy(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"credits": [{"id": "starter", "amount": "150", "currency": "EUR"}]`})
	f.Account(account{Name: "deal", Terms: `"discounts": [{"id": "contract", "percent": "12"}]`})
	for _, name := range []string{"acme", "deal", "solo"} {
		f.member(name, name, "", cpu("2027-01-10", 10), cpu("2027-02-10", 10))
	}
	effect := func(namespace string, euros bill.Micros) string {
		q := credit("try", namespace+"/app", "2027-01", euros*unit)
		q.Kind = bill.KindCorrection
		q.DryRun = true
		return fmt.Sprint(f.adjust(q).Effect)
	}
	f.want([]string{effect("deal", 500), effect("solo", 500), effect("acme", -40)},
		"{map[EUR:440000000] [{discount contract 2027-01 EUR -60000000}]}", "{map[EUR:500000000] []}", "{map[] [{prepaid starter 2027-01 EUR 40000000}]}")
	f.totals("2027-01")
	f.want([]string{effect("deal", -100), effect("acme", -40)}, "{map[EUR:-88000000] [{discount contract 2027-01 EUR 12000000}]}",
		"{map[EUR:-40000000] [{prepaid starter 2027-01 EUR 40000000} {prepaid starter 2027-02 EUR -40000000}]}")
}
