package statements_test

import (
	"fmt"
	"path"
	"strconv"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

const unit = 1_000_000

type account = billingtest.Account

// member stores a Subscription of a tenant whose Offering has the given meters.
func (f fixture) member(namespace, tenant, meters string, rows ...charges) subscription {
	f.t.Helper()
	s := f.Subscription(subscription{Namespace: namespace, Name: "app", NamespaceLabels: billingtest.Tenant(tenant), Meters: meters, Offering: "catalogue/" + tenant})
	f.Charge(s, rows...)
	return s
}

func cpu(hour string, cores int64) charges {
	return charges{Hour: at(hour), Meter: "cpuHour", Quantity: strconv.FormatInt(cores, 10), Micros: 10 * cores * unit}
}

// closeAndCompare closes a month, and returns each statement's lines and total. The statements
// must verify, and the close must change no bill. All bills together must equal all statements.
func (f fixture) closeAndCompare(month string) (all []string) {
	f.t.Helper()
	bills := func() (totals []string, sum bill.Sums) {
		for m := bill.MonthNamed("2027-01"); m <= bill.MonthNamed(month); m = m.Next() {
			total := f.bill(store.Scope{}, report.Query{Period: m.Period()}).Total
			totals = append(totals, fmt.Sprint(m, total))
			f.must(sum.AddAll(total))
		}
		return totals, sum
	}
	open, _ := bills()
	for _, s := range f.close(closeRequest(month, statements.Waivable...)).Statements {
		for _, l := range s.Lines {
			all = append(all, strings.Join(strings.Fields(fmt.Sprint(path.Join(l.LineNamespace, l.Name), " ", l.Period, " ", l.Kind, " ", l.Source(), " ", l.TermID, " ", l.Amount)), " "))
		}
		all = append(all, "= "+s.Addressee()+" "+s.Total)
	}
	closed, sum := bills()
	f.want(closed, open...)
	f.want([]string{fmt.Sprint(sum)}, fmt.Sprint(f.issuedTotal()))
	f.want(f.differences())
	return all
}

// issuedTotal returns the exact sum of all statements.
func (f fixture) issuedTotal() (sum bill.Sums) {
	f.t.Helper()
	f.must(f.Store.Read(f.t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		issued, err := statements.List(f.t.Context(), s, statements.Filter{})
		for i := range issued {
			f.must(sum.Add(issued[i].Currency, issued[i].Exact))
		}
		return err
	}))
	return sum
}

func (f fixture) bill(scope store.Scope, q report.Query) (b report.Bill) {
	f.t.Helper()
	f.must(f.Store.Read(f.t.Context(), scope, func(s *store.Snapshot) (err error) {
		b, err = report.ReadBill(f.t.Context(), s, q)
		return err
	}))
	return b
}

func (f fixture) total(scope store.Scope, q report.Query) string {
	f.t.Helper()
	return f.bill(scope, q).Total["EUR"].Decimal()
}

func TestContractSteps(t *testing.T) {
	f := newFixture(t)
	const meters = `[{"name": "cpuHour", "monthly": {"scope": "Account", "included": "10"}}]`
	f.Account(account{Name: "acme", Terms: `"billTo": {"name": "Acme GmbH"}, "discounts": [{"id": "contract", "percent": "10", "meters": ["cpuHour"]}],
		"minimum": {"amount": "150", "currency": "EUR"}, "credits": [{"id": "starter", "amount": "200", "currency": "EUR"}]`})
	a := f.member("acme-a", "acme", meters, cpu("2027-01-10", 15), charges{Hour: at("2027-01-10"), Meter: "storage/ssd", Micros: 20 * unit})
	f.member("acme-b", "acme", meters, cpu("2027-01-10", 5))
	f.member("solo", "solo", meters, cpu("2027-01-10", 15))
	f.adjust(credit("outage", "acme-a/app", "2027-01", -5*unit))

	january, namespace := report.Query{Period: period("2027-01")}, func(name string) store.Scope { return store.Scope{Namespaces: []string{name}} }
	totals := func() []string {
		return []string{f.total(namespace("acme-a"), january), f.total(namespace("solo"), january), f.total(store.Scope{}, report.Query{Period: january.Period, Account: "acme"})}
	}
	f.want(totals(), "165.000000", "50.000000", "-5.000000")
	f.want(f.closeAndCompare("2027-01"),
		"acme-a/app 2027-01 charge cpuHour 150.00", "acme-a/app 2027-01 charge storage/ssd 20.00", "acme-a/app 2027-01 credit -5.00",
		"acme-a/app 2027-01 terms cpuHour -75.00", "acme-b/app 2027-01 charge cpuHour 50.00", "acme-b/app 2027-01 terms cpuHour -25.00",
		"2027-01 discount contract -10.00", "2027-01 shortfall 40.00", "2027-01 prepaid starter -150.00", "= acme -5.00",
		"app 2027-01 charge cpuHour 150.00", "app 2027-01 terms cpuHour -100.00", "= solo 50.00")
	f.want(totals(), "165.000000", "50.000000", "-5.000000")

	f.must(f.Store.Read(t.Context(), namespace("acme-a"), func(s *store.Snapshot) error {
		if list, err := statements.List(t.Context(), s, statements.Filter{}); len(list) > 0 || err != nil {
			t.Errorf("a namespace sees the statements %v, %v", list, err)
		}
		list, err := statements.List(t.Context(), s.Cluster(), statements.Filter{Account: "acme"})
		f.want([]string{strconv.Itoa(len(list)), list[0].BillTo.Name}, "1", "Acme GmbH")
		return err
	}))

	// February has only the minimum, and must still be closed. The credit runs out in it.
	f.Charge(a, cpu("2027-03-10", 40))
	f.want([]string{f.total(store.Scope{}, report.Query{Period: period("2027-03")})}, "270.000000")
	_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-03", statements.Waivable...))
	f.wantRefusal(err, "EarlierMonthOpen 2027-02")
	f.want(f.closeAndCompare("2027-02"), "2027-02 shortfall 150.00", "2027-02 prepaid starter -50.00", "= acme 100.00")
}

func TestClosedMonthKeepsItsTerms(t *testing.T) {
	f := newFixture(t)
	acme := f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "10"}],
		"credits": [{"id": "starter", "amount": "100", "currency": "EUR", "until": "2027-02"}]`})
	s := f.member("acme-a", "acme", `[{"name": "cpuHour", "monthly": {"included": "10"}}]`, cpu("2027-01-10", 8))
	f.want(f.closeAndCompare("2027-01"), "acme-a/app 2027-01 charge cpuHour 80.00", "acme-a/app 2027-01 terms cpuHour -80.00", "= acme 0.00")

	acme.Terms = strings.Replace(acme.Terms, `"10"`, `"50"`, 1)
	f.Account(acme)
	f.Charge(s, cpu("2027-01-20", 7), cpu("2027-02-10", 30))
	f.Correction(s, "2027-01", "2027-02", "EUR", 10*unit)
	f.want(f.closeAndCompare("2027-02"),
		"acme-a/app 2027-01 charge cpuHour 70.00", "acme-a/app 2027-01 correction 10.00", "acme-a/app 2027-01 terms cpuHour -20.00",
		"acme-a/app 2027-02 charge cpuHour 300.00", "acme-a/app 2027-02 terms cpuHour -100.00",
		"2027-01 discount contract -6.00", "2027-02 discount contract -100.00",
		"2027-01 prepaid starter -54.00", "2027-02 prepaid starter -46.00", "= acme 54.00")

	// A namesake has none of the earlier account's statements or draws.
	f.DeleteAccount(acme, at("2027-03-02"))
	f.Account(account{Name: "acme", At: at("2027-03-03"), Terms: `"credits": [{"id": "starter", "amount": "100", "currency": "EUR"}]`})
	f.Charge(s, cpu("2027-03-10", 13))
	f.must(f.Store.Read(t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		all, err := report.AccountSummaries(t.Context(), snap, bill.MonthNamed("2027-03"))
		f.must(err)
		got := []string{strconv.Itoa(len(all))}
		for _, a := range all {
			got = append(got, fmt.Sprint(len(a.MonthToDate), len(a.LastMonth), a.Credits))
		}
		f.want(got, "1", "0 0 [{starter EUR 0 30000000 0 70000000}]")
		return nil
	}))
	f.want(f.differences())

	f.Exec("ALTER TABLE billing_periods DISABLE TRIGGER billing_is_append_only")
	f.Exec(`UPDATE billing_periods SET contracts = replace(contracts::text, '"50"', '"40"')::jsonb`)
	if got := strings.Join(f.differences(), "\n"); !strings.Contains(got, "Discount contract of "+s.UID+", 2027-02 in EUR: 20000000 micros more") {
		t.Errorf("verify did not find the changed discount: %s", got)
	}
}

func TestTwoAccountsBlockTheClose(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme"})
	duplicate := f.Account(account{Name: "duplicate", Tenant: "acme"})
	f.member("acme-a", "acme", "", cpu("2027-01-10", 1))
	_, err := statements.Close(t.Context(), f.Store, closeRequest("2027-01", statements.Waivable...))
	f.wantRefusal(err, "AccountConflict acme-a")
	f.DeleteAccount(duplicate, at("2027-02-02"))
	f.want(f.closeAndCompare("2027-01"), "acme-a/app 2027-01 charge cpuHour 10.00", "= acme 10.00")
}

func TestForecastAppliesContracts(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "10"}], "minimum": {"amount": "1000", "currency": "EUR"}`})
	usage := cpu("2027-01", 1)
	usage.Hours = 48
	s := f.member("acme-a", "acme", `[{"name": "cpuHour", "monthly": {"included": "100"}}]`, usage)
	f.Watermark(s, at("2027-01-02T23"))
	q := report.Query{Period: period("2027-01"), Forecast: true}
	// The month has 744 hours at 10.00, of which 100 are included.
	whole, own := f.bill(store.Scope{}, q), f.bill(store.Scope{Namespaces: []string{"acme-a"}}, q)
	f.want([]string{fmt.Sprint(whole.Total, *whole.Forecast), fmt.Sprint(own.Total, *own.Forecast)},
		"map[EUR:1000000000] map[EUR:5796000000]", "map[] map[EUR:6440000000]")
}

func TestRestoredOfferingKeepsOneAllowance(t *testing.T) {
	f := newFixture(t)
	const meters = `[{"name": "cpuHour", "monthly": {"scope": "Account", "included": "20"}}]`
	f.Account(account{Name: "acme"})
	f.member("acme-a", "acme", meters, cpu("2027-01-10", 20))
	b := f.member("acme-b", "acme", meters, cpu("2027-01-10", 20))
	f.Exec("ALTER TABLE offerings DISABLE TRIGGER USER; ALTER TABLE subscriptions DISABLE TRIGGER USER")
	f.Exec("UPDATE offerings SET uid = $2 WHERE id = $1", b.VersionID, b.UID)
	f.Exec("UPDATE subscriptions SET offering_uid = $2 WHERE id = $1", b.VersionID, b.UID)
	f.want([]string{f.total(store.Scope{}, report.Query{Period: period("2027-01")})}, "200.000000")
}

func TestSkippedMonthGetsTheContract(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "10"}]`})
	s := f.member("acme-a", "acme", "", cpu("2027-02-10", 1))
	f.closeAndCompare("2027-02")
	f.Correction(s, "2027-01", "2027-03", "EUR", 100*unit)
	f.want(f.closeAndCompare("2027-03"), "acme-a/app 2027-01 correction 100.00", "2027-01 discount contract -10.00", "= acme 90.00")
}

// The controller reopens an account, and closes its namesake, once a restore is confirmed.
func TestRestoredAccountOutlivesItsNamesake(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "10"}]`})
	f.DeleteAccount(f.Account(account{Name: "acme", At: at("2027-01-05")}), at("2027-01-06"))
	f.member("acme-a", "acme", "", cpu("2027-01-10", 10))
	f.want([]string{f.total(store.Scope{}, report.Query{Period: period("2027-01"), Account: "acme"})}, "90.000000")
}
