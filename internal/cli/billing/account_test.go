package billing

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/margin"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// The amounts are derived in the comment on billingtest.DB.Contract.
func TestAccountReports(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	db := billingtest.New(t)
	acme := db.Contract(billingtest.Account{})
	server, padding := serveHandler(t, "", "--server", serveHandler(t, db.DSN, "--database")), regexp.MustCompile(" +")
	// check runs a command on the database and through the API. A text with "!" must be absent.
	check := func(code int, command string, texts ...string) {
		t.Helper()
		args := append(strings.Fields(command), "--server", server)
		direct := runPlugin(t, db.DSN, args...).wantCode(t, code)
		if !strings.Contains(command, " -A") { // The proxy would apply the context's namespace.
			wantEqual(t, direct.stdout, runPlugin(t, "", args...).wantCode(t, code).stdout)
		}
		got := padding.ReplaceAllString(strings.ReplaceAll(direct.stdout+direct.stderr, "\r", ""), " ")
		for _, text := range texts {
			if absent, negated := strings.CutPrefix(text, "!"); strings.Contains(got, absent) == negated {
				t.Errorf("%s: want %q in:\n%s", command, text, got)
			}
		}
	}
	const steps = `charge cpuHour 200.000000 EUR 200.000000 EUR
charge storage/ssd 20.000000 EUR 220.000000 EUR
terms cpuHour -100.000000 EUR 120.000000 EUR
discount contract -10.000000 EUR 110.000000 EUR 10% of 100.000000
shortfall 40.000000 EUR 150.000000 EUR minimum of 150.000000
prepaid starter -120.000000 EUR 30.000000 EUR 120.000000 available, 0.000000 left
`
	checkJanuary := func(basis string) {
		t.Helper()
		const january = "bill --account acme --period 2027-01"
		check(0, january, "account acme\n", "!globex", `acme-a/app catalogue/acme active 170.00 EUR 170.00 EUR
acme-b/app catalogue/acme active 50.00 EUR 50.00 EUR
(account acme) terms - - -100.00 EUR -100.00 EUR
(account acme) discount contract - - -10.00 EUR -10.00 EUR
(account acme) shortfall - - 40.00 EUR 40.00 EUR
(account acme) prepaid starter - - -120.00 EUR -120.00 EUR
TOTAL 30.00 EUR`)
		check(0, january+" -ocsv", "\n,(account acme),shortfall,,,0,,EUR,40.000000,40.000000\n")
		check(0, january+" -ojson", `"termId": "starter"`, `"parentUid":null`, `!"depth":1`)
		check(0, january+" --by subscription,meter", "(account acme) (prepaid) -120.00 EUR\n(account acme) (shortfall) 40.00 EUR\n")
		check(0, "bill -A --period 2027-01 --by namespace -ocsv", "(account acme),EUR,-80.000000\nacme-a,EUR,87.500000\nacme-b,EUR,22.500000\nglobex,EUR,50.000000\n")
		check(0, january+" --accrued --by day", "2027-01-01 -6.13 EUR\n", "2027-01-10 213.87 EUR\n", "TOTAL 30.00 EUR") // The contract's -190.00 over 31 days.
		check(0, "bill -A --period 2027-01 --months 12 --by account --accrued -ocsv", "total\n2027-01,acme,EUR,30.000000\n2027-01,globex,EUR,50.000000\n")
		check(0, "bill -n acme-a,acme-b --period 2027-01", "TOTAL 220.00 EUR", "!(account")
		check(0, "diff --account acme 2026-12 2027-01 --by subscription", "(account acme) - -80.00 EUR", "!globex")

		check(0, "explain --account acme 2027-01", basis, steps+"TOTAL 30.000000 EUR", "for 2 Subscriptions", "200.000000 × 10 ÷ 20", "!globex", "!The bill for")
		check(0, "explain --account acme 2027-01 -ocsv", "discount,,,contract,EUR,-10.000000,110.000000,10,100.000000,,,\n")
		check(0, "explain -A acme-a/app 2027-01", "quantity 20\n", "own share -75.000000 EUR for charges of 150.000000")
		check(0, "explain -n acme-a acme-a/app 2027-01", "apply to the whole BillingAccount", "!RESULT")
		check(0, "explain -n acme-a,acme-b acme-a/app 2027-01 -ojson", `"pool": null`, `!"own"`)
		check(0, "explain -n globex globex/app 2027-01", "quantity 12\nrounded 15 up to a multiple of 5\nbillable 5 10 included\n",
			"cost 50.000000 EUR 120.000000 × 5 ÷ 12\nterms -70.000000 EUR")
	}
	checkJanuary("estimated")
	// February has no charges, and January has used up the credit.
	check(0, "bill --account acme --forecast", "(account acme) shortfall 150.00 EUR 150.00 EUR", "!globex")
	// A minimum counts once its month has begun, whichever period contains the month.
	checkMinimums := func() {
		t.Helper()
		check(0, "bill --account acme --period 2026-12..9000-12", "TOTAL 180.00 EUR")
		check(0, "bill -A --period 2027-02..2027-04 --by month", "2027-02 open 150.00 EUR\n2027-03 no charges -\n2027-04 no charges -\n")
		check(0, "bill --account acme --period 2027-03", "!shortfall")
		check(0, "explain --account acme 2027-03", "!shortfall", "!The bill for")
		check(0, "diff --account acme 2027-02 2027-03 --by account", "acme 150.00 EUR - -150.00 EUR")
	}
	checkMinimums()

	runPlugin(t, db.DSN, "close", "--period=2027-01", "--allow=HoursMissing,ChargesNotFinal").wantCode(t, 0)
	acme.Terms = strings.Replace(acme.Terms, `"10"`, `"50"`, 1)
	db.Account(acme)
	checkJanuary("that its close stored")
	checkMinimums()
	check(0, "bill --account acme --months 2", "2027-01 closed 30.00 EUR\n2027-02 open 150.00 EUR\n", "!The period is closed")
	check(0, "bill --account acme --period 2027-01", "The period is closed")
	check(0, "statements --account acme", "account acme 8 30.00 EUR", "!globex")
	check(exitFailed, "statements --account acme default-000002", "not found")
	check(0, "export --account acme --period 2027-01", "acme-b", "!globex/app")

	runPlugin(t, db.DSN, strings.Fields("adjust --id outage --subscription acme-a/app --period 2027-01 --kind credit --amount=-5 --currency EUR --reason test")...).wantCode(t, 0)
	check(0, "explain --account acme 2027-01", steps+"credit -5.000000 EUR 25.000000 EUR\n", "The bill for 2027-01 is 30.000000 EUR")

	check(exitFailed, "bill --account absent", `BillingAccount "absent" not found`)
	for _, command := range []string{"bill --account=", "bill --account ../x", "bill --account acme -n acme-a", "bill --account acme --subscription globex/app", "explain --account acme 2027-01-10"} {
		check(exitUsage, command)
	}
	wantText(t, "acme\nglobex\n", runPlugin(t, db.DSN, "__complete", "bill", "--database", "--account", "").stdout)
}

// One of four core-hours pays a quarter of 8.00 of idle cost, and the discount applies to that too.
func TestExplainAccountSettlesAgain(t *testing.T) {
	db, hour := billingtest.New(t), billingtest.At("2027-01-10")
	db.Account(billingtest.Account{Name: "acme", Terms: `"discounts": [{"id": "deal", "percent": "10"}]`})
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", ShareIdle: true, NamespaceLabels: billingtest.Tenant("acme")})
	db.Charge(s, billingtest.Charge{Hour: hour, Meter: "cpuHour", Micros: 1e6})
	db.Measured(hour, "cpuHour", "4")
	db.Idle(hour, "cpuHour", 8e6, "EUR")
	wantSteps := func(want string) {
		t.Helper()
		got := runPlugin(t, db.DSN, "explain", "--account=acme", "2027-01", "-ocsv").wantCode(t, 0).stdout
		wantText(t, want, strings.ReplaceAll(got, "\r", ""))
	}
	const steps = "idle,cpuHour,,,EUR,2.000000,3.000000,,,,,\ndiscount,,,deal,EUR,-0.300000,2.700000,10,3.000000,,,\n"
	wantSteps(steps)
	runPlugin(t, db.DSN, "close", "--period=2027-01", "--allow=HoursMissing,ChargesNotFinal").wantCode(t, 0)
	wantSteps(steps)
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-20"), Micros: 7e6})
	wantSteps("idle,cpuHour,,,EUR,2.000000,10.000000,,,,,\ndiscount,,,deal,EUR,-1.000000,9.000000,10,10.000000,,,\n")
}

// January draws 9.00 of the credit. February's correction is 45.00 after the discount, and draws the other 21.00.
func TestBillSettlesMonthWithOnlyACorrection(t *testing.T) {
	db := billingtest.New(t)
	db.Account(billingtest.Account{Name: "acme", Terms: `"discounts": [{"id": "deal", "percent": "10"}], "credits": [{"id": "trial", "amount": "30", "currency": "EUR"}]`})
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", NamespaceLabels: billingtest.Tenant("acme")})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 10e6})
	runPlugin(t, db.DSN, strings.Fields("adjust --id x --subscription acme/web --period 2027-02 --kind correction --amount=50 --currency EUR --reason test")...).wantCode(t, 0)
	for _, period := range []string{"2027-02", "2027-01..2027-04"} {
		wantText(t, "2027-02,EUR,24.000000", runPlugin(t, db.DSN, "bill", "--account=acme", "--by=month", "-ocsv", "--period", period).wantCode(t, 0).stdout)
	}
}

func TestCustomersAndExpiringCredit(t *testing.T) {
	db := billingtest.New(t)
	db.Account(billingtest.Account{Name: "acme", Terms: `"billTo": {"name": "Acme GmbH"}, "budget": {"amount": "5", "currency": "EUR"},
		"credits": [{"id": "trial", "amount": "30", "currency": "EUR", "until": "2027-01"}]`})
	db.Account(billingtest.Account{Name: "globex", Terms: `"billTo": {"name": "Globex Ltd"}, "budget": {"amount": "9", "currency": "EUR"}`})
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", NamespaceLabels: billingtest.Tenant("acme")})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Meter: "cpuHour", Micros: 10e6}, billingtest.Charge{Hour: billingtest.At("2027-02"), Meter: "cpuHour", Micros: 7e6})
	run := func(command string) string {
		t.Helper()
		return runPlugin(t, db.DSN, strings.Fields(command)...).wantCode(t, 0).stdout
	}
	type groups struct {
		report.Summary

		Items []any `json:"items"`
	}
	for scope, want := range map[string]string{
		"-A": "Acme GmbH 7.000000 ActualExceeded;Globex Ltd 0.000000 WithinBudget;", "--account acme": "Acme GmbH 7.000000 ActualExceeded;", "-n acme": "",
	} {
		var got strings.Builder
		for _, c := range decodeJSON[groups](t, run("bill --by account --forecast -ojson "+scope)).Customers {
			fmt.Fprintf(&got, "%s %s %s;", c.Name, c.Budget.Actual.Decimal(), c.Budget.State)
		}
		wantEqual(t, want, got.String())
	}
	for _, flags := range []string{"--account acme", "-A", "--account acme --by meter"} {
		text := squeezed(run("bill --forecast " + flags))
		wantText(t, "account acme 5.00 EUR 7.00 EUR", text)
		wantEqual(t, flags == "-A", strings.Contains(text, "account globex 9.00 EUR"))
	}
	wantEqual(t, false, strings.Contains(run("bill --forecast -n acme"), "BUDGET"))
	wantText(t, "30.000000 available, 20.000000 expired", run("explain --account acme 2027-01"))

	r := decodeJSON[margin.Report](t, run("margin --period 2027-01 -ojson"))
	wantEqual(t, []bill.Sums{{"EUR": 10e6}, {"EUR": 10e6}}, []bill.Sums{r.Total.Revenue, r.Prepaid})
	wantText(t, "10.00 EUR of the revenue is paid from prepaid credit", run("margin --period 2027-01"))
}

func TestIdleReportRoundsQuantities(t *testing.T) {
	r := decodeJSON[statements.IdleReport](t, `{"meters": [{"meter": "cpuHour", "measured": "1234.567890123456", "billed": "0.001"}]}`)
	var out strings.Builder
	writeIdleReport(&out, &r)
	wantText(t, "cpuHour 1234.57 0.001 ", squeezed(out.String()))
}
