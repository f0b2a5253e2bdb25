package statements_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

const (
	tenPercent = `"discounts": [{"id": "contract", "percent": "10"}]`
	minimum80  = `"minimum": {"amount": "80", "currency": "EUR"}`
)

// afterJanuary is within January's grace period.
var afterJanuary = at("2027-02-01T09")

// totals closes a month like closeAndCompare, and returns only the totals.
func (f fixture) totals(month string) []string {
	f.t.Helper()
	return slices.DeleteFunc(f.closeAndCompare(month), func(line string) bool { return !strings.HasPrefix(line, "=") })
}

// preview returns the warnings about accounts of a close, or else its blockers.
func (f fixture) preview(month string) []bill.Blocker {
	f.t.Helper()
	q := closeRequest(month, statements.Waivable...)
	q.DryRun = true
	return slices.DeleteFunc(f.close(q).Warnings, func(b bill.Blocker) bool {
		return b.Reason != statements.ReasonAccountChanged && b.Reason != statements.ReasonTermsChanged
	})
}

func (f fixture) relabel(s subscription, tenant string, when time.Time) subscription {
	f.t.Helper()
	s.NamespaceLabels = billingtest.Tenant(tenant)
	s.ValidFrom = when
	return f.Subscription(s)
}

// Each account is edited on 1 February. Its namespace used 100.00 in January.
func TestEditsAfterMonthEnd(t *testing.T) {
	const minimum150 = `"minimum": {"amount": "150", "currency": "EUR"}`
	f := newFixture(t)
	var want, listed []string
	for _, tc := range []struct {
		name, before, after, appliesFrom, want string
		listed                                 bool
	}{
		{"added", "", `"credits": [{"id": "gift", "amount": "500", "currency": "EUR"}]`, "", "100.00", true},
		{"added-dated", "", `"credits": [{"id": "gift", "amount": "30", "currency": "EUR", "from": "2027-01"}]`, "", "70.00", false},
		{"annotated", tenPercent, `"discounts": [{"id": "contract", "percent": "25"}]`, "2027-01", "75.00", false},
		{"changed", tenPercent, `"discounts": [{"id": "contract", "percent": "25"}]`, "", "90.00", true},
		{"created", "none", `"minimum": {"amount": "800", "currency": "EUR"}`, "", "100.00", true},
		{"minimum-moved", minimum150, `"minimum": {"amount": "400", "currency": "EUR", "from": "2027-02"}`, "", "150.00", true},
		{"minimum-raised", minimum150, `"minimum": {"amount": "400", "currency": "EUR"}`, "", "150.00", true},
		{"minimum-removed", minimum150, "", "", "150.00", true},
		{"tidied-credit", `"credits": [{"id": "starter", "amount": "60", "currency": "EUR", "until": "2027-01"}]`, "", "", "40.00", true},
		{"tidied-discount", `"discounts": [{"id": "contract", "percent": "10", "until": "2027-01"}]`, "", "", "90.00", true},
	} {
		a := account{Name: tc.name, Terms: tc.before}
		if tc.before != "none" {
			a = f.Account(a)
		}
		f.member(tc.name, tc.name, "", cpu("2027-01-10", 10))
		f.Account(account{UID: a.UID, Name: tc.name, Terms: tc.after, At: afterJanuary, AppliesFrom: tc.appliesFrom})
		want = append(want, "= "+tc.name+" "+tc.want)
		if tc.listed {
			listed = append(listed, "TermsChanged "+tc.name)
		}
	}
	f.want(reasons(f.preview("2027-01")), listed...)
	f.want(f.totals("2027-01"), want...)
}

func TestMergerAfterMonthEnd(t *testing.T) {
	f := newFixture(t)
	a := f.Account(account{Name: "a", Terms: minimum80 + "," + tenPercent})
	b := f.Account(account{Name: "b"})
	f.member("of-a", "a", "", cpu("2027-01-10", 10))
	moved := f.member("of-b", "b", "", cpu("2027-01-10", 10))
	f.DeleteAccount(a, afterJanuary)
	b.Tenant = "a"
	b.At = afterJanuary
	f.Account(b)
	f.relabel(moved, "a", afterJanuary)
	f.want(reasons(f.preview("2027-01")), "TermsChanged b")
	f.want(f.totals("2027-01"), "= a 90.00", "= b 100.00")
}

func TestAccountChanged(t *testing.T) {
	const prepaid = `"credits": [{"id": "starter", "amount": "500", "currency": "EUR"}]`
	lastHour := afterJanuary.Add(-9*time.Hour - 30*time.Minute)
	f := newFixture(t)
	for name, terms := range map[string]string{"a": minimum80, "b": prepaid, "c": tenPercent, "d": tenPercent, "e": prepaid, "f": minimum80} {
		f.Account(account{Name: name, Terms: terms})
	}
	f.relabel(f.member("moved", "a", "", cpu("2027-01-10", 10)), "b", lastHour)
	f.relabel(f.member("same-discount", "c", "", cpu("2027-01-10", 10)), "d", lastHour)
	f.relabel(f.member("late", "none", "", cpu("2027-01-10", 10)), "e", afterJanuary)
	f.relabel(f.member("onboarded", "none", "", cpu("2027-01-10", 10)), "c", lastHour)
	f.relabel(f.member("offboarded", "f", "", cpu("2027-01-10", 10)), "none", lastHour)

	_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-01", statements.ReasonHoursMissing, statements.ReasonChargesNotFinal))
	f.wantRefusal(err, "AccountChanged late", "AccountChanged moved", "AccountChanged offboarded")
	var messages []string
	for _, b := range f.preview("2027-01") {
		message, _, _ := strings.Cut(b.Message, " Change the month's")
		messages = append(messages, message)
	}
	f.want(messages,
		"The namespace had no account in the month, and a label that was set since gives all of it to account e: prepaid credit of e -100.000000 instead of 0.000000 EUR.",
		"The namespace moved from account a to account b, which gets all of the month: "+
			"shortfall to the monthly minimum of a 80.000000 instead of 0.000000 EUR; prepaid credit of b -100.000000 instead of 0.000000 EUR.",
		"The namespace moved from account f to no account, which gets all of the month: shortfall to the monthly minimum of f 80.000000 instead of 0.000000 EUR.")
}

func TestAnAccountOfTheNextMonthPoolsNoAllowance(t *testing.T) {
	const meters = `[{"name": "cpuHour", "monthly": {"scope": "Account", "included": "5"}}]`
	f := newFixture(t)
	f.member("acme-a", "acme", meters, cpu("2027-01-10", 10))
	f.member("acme-b", "acme", meters, cpu("2027-01-10", 10))
	f.Account(account{Name: "acme", At: afterJanuary})
	f.want(f.totals("2027-01"), "= acme 100.00")
}

func TestSubscribingAgainGrantsNoSecondAllowance(t *testing.T) {
	f := newFixture(t)
	subscribe := func(name, from, until string) {
		s := subscription{Namespace: "shop", Name: name, Meters: `[{"name": "cpuHour", "monthly": {"included": "5"}}]`, ActivatedAt: at(from)}
		if until != "" {
			s.DeactivatedAt = at(until)
		}
		f.Charge(f.Subscription(s), cpu(from, 5))
	}
	subscribe("first", "2027-01-01", "2027-01-15")
	subscribe("second", "2027-01-15", "")
	subscribe("beside", "2027-01-02", "")
	f.want(f.totals("2027-01"), "= shop 50.00")
}

const monthlyFee = `"subscriptionFee": {"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": %d}`

// feePrices returns the Offering catalogue/plan with a monthly fee.
func (f fixture) feePrices(micros int64) whatif.Prices {
	f.t.Helper()
	prices, err := whatif.ParsePrices(fmt.Appendf(nil, `{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "Offering",
		"metadata": {"namespace": "catalogue", "name": "plan"}, "spec": {"pricing": {`+monthlyFee+`}}}`, micros))
	f.must(err)
	return prices
}

func fee(month string, micros int64) charges {
	return charges{Hour: period(month).To.Add(-time.Hour), UnitPrice: micros, Micros: micros}
}

// rerateFee re-rates the fee of a Subscription, and returns the rows as "MONTH KIND AMOUNT".
func (f fixture) rerateFee(s subscription, month string, micros int64, dryRun bool) (rows []string, _ statements.BookingResult) {
	f.t.Helper()
	b := booking(fmt.Sprint("fix-", s.Namespace, "-", month, "-", micros))
	b.DryRun = dryRun
	result, err := statements.Rerate(f.t.Context(), f.Store, statements.RerateRequest{
		Booking: b, Month: bill.MonthNamed(month), Prices: f.feePrices(micros), Meters: []string{"subscription"}, Subscription: s.UID, MaxAmount: 1000 * unit,
	})
	f.must(err)
	for _, a := range result.Adjustments {
		rows = append(rows, fmt.Sprint(a.Period, " ", a.Kind, " ", a.Amount.Decimal()))
	}
	return rows, result
}

// whatIfFee returns a month's total without and with another fee.
func (f fixture) whatIfFee(month string, micros int64) (totals []string) {
	f.t.Helper()
	f.must(f.Store.Read(f.t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		result, err := whatif.Compute(f.t.Context(), s, whatif.Request{Period: period(month), Prices: f.feePrices(micros), By: []bill.Key{bill.ByAccount}})
		totals = []string{result.Before["EUR"].Decimal(), result.After["EUR"].Decimal()}
		return err
	}))
	return totals
}

// linkedMonths has a credit of 150 through February, and a fee of 100 in January and February.
func linkedMonths(t *testing.T) (fixture, subscription) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"credits": [{"id": "starter", "amount": "150", "currency": "EUR", "until": "2027-02"}]`})
	s := f.Subscription(subscription{
		Namespace: "shop", Name: "app", NamespaceLabels: billingtest.Tenant("acme"), Offering: "catalogue/plan", ActivatedAt: at("2026-12"),
		Pricing: fmt.Sprintf("{"+monthlyFee+"}", 100*unit),
	})
	f.Charge(s, fee("2027-01", 100*unit), fee("2027-02", 100*unit))
	return f, s
}

func TestCreditsLinkMonths(t *testing.T) {
	f, s := linkedMonths(t)
	f.want(f.whatIfFee("2027-02", 50*unit), "50.000000", "0.000000")
	_, preview := f.rerateFee(s, "2027-02", 50*unit, true)
	f.want([]string{fmt.Sprint(preview.ContractChange)}, "map[]")

	f.want(f.totals("2027-01"), "= acme 0.00")
	f.want(f.totals("2027-02"), "= acme 50.00")
	f.want(f.whatIfFee("2027-01", 60*unit), "0.000000", "-40.000000")
	rows, _ := f.rerateFee(s, "2027-01", 60*unit, false)
	f.want(rows, "2027-01 rerate -40.000000", "2027-01 prepaid 40.000000", "2027-02 prepaid -40.000000")
	f.want(f.totals("2027-03"), "= acme -40.00")

	// A correction uses the credit first, so February pays for more of its own charges.
	f.Correction(s, "2027-01", "2027-04", "EUR", 30*unit)
	f.want(f.closeAndCompare("2027-04"), "shop/app 2027-01 correction 30.00", "2027-01 prepaid starter -30.00", "2027-02 prepaid starter 30.00", "= acme 30.00")
}

func TestOffsetsCountWithTheirCharges(t *testing.T) {
	for name, tc := range map[string]struct {
		correction        int64 // Of January, booked in February.
		january, february string
	}{
		"LateCharge":     {0, "150.000000", "200.000000"},
		"WithCorrection": {-20, "150.000000", "200.000000"},
		"CancellingOut":  {-60, "150.000000", "200.000000"},
		"AboveMinimum":   {90, "210.000000", "200.000000"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.Account(account{Name: "acme", Terms: `"minimum": {"amount": "150", "currency": "EUR"}`})
			s := f.member("shop", "acme", "", cpu("2027-01-10", 6))
			f.want(f.totals("2027-01"), "= acme 150.00")
			f.Charge(s, cpu("2027-01-20", 6), cpu("2027-02-10", 20))
			if tc.correction != 0 {
				f.Correction(s, "2027-01", "2027-02", "EUR", tc.correction*unit)
			}
			f.closeAndCompare("2027-02")
			ofMonth := func(month string) string {
				return f.total(store.Scope{}, report.Query{Period: period(month), Account: "acme"})
			}
			f.want([]string{ofMonth("2027-01"), ofMonth("2027-02")}, tc.january, tc.february)
			f.wantExport("2027-02")
		})
	}
}
