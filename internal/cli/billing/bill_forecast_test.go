package billing

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// forecastDB is final through February 2, so 624 of the month's 672 hours are left.
//
//   - acme/platform pays 0.50 an hour: 48 final hours, 336.00 in the month. It has a credit of 6.00.
//   - Its child acme/web used 0.20 an hour in January and 0.10 in February, and 9.00 in a
//     provisional hour. The last 168 hours cost 120 × 0.20 + 48 × 0.10 = 28.80, so the
//     forecast is 4.80 + 28.80 × 624 ÷ 168 = 111.771428.
//   - Its child labs/support has a monthly fee of 300.00 and no charges yet.
func forecastDB(t *testing.T) *billingtest.DB {
	t.Helper()
	db := billingtest.New(t)
	february, lastFinal := billingtest.At("2027-02"), billingtest.At("2027-02-02T23")
	platform := db.Subscription(billingtest.Subscription{
		Namespace: "acme", Name: "platform", Offering: "catalogue/platform", BudgetMicros: 400e6,
		Fee: `{"tickAlignment": "HourBoundary", "period": "1", "priceMicros": 500000}`,
	})
	db.Charge(platform, billingtest.Charge{Hour: february, Hours: 48, Micros: 500_000})
	db.Correction(platform, "2027-01", "2027-02", "EUR", -6e6)
	db.Watermark(platform, lastFinal)

	web := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", Offering: "catalogue/web", ParentUID: platform.UID})
	db.Charge(web,
		billingtest.Charge{Hour: billingtest.At("2027-01-20"), Hours: 12 * 24, Meter: "cpuHour", Micros: 200_000},
		billingtest.Charge{Hour: february, Hours: 48, Meter: "cpuHour", Micros: 100_000},
		billingtest.Charge{Hour: lastFinal.Add(time.Hour), Meter: "cpuHour", Micros: 9e6, Provisional: true})
	db.Watermark(web, lastFinal)

	db.Subscription(billingtest.Subscription{
		Namespace: "labs", Name: "support", Offering: "catalogue/support", ParentUID: platform.UID,
		Fee: `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": 300000000, "currency": "EUR"}`,
	})
	return db
}

func TestBillForecast(t *testing.T) {
	db := forecastDB(t)
	run := func(args string) string {
		return strings.ReplaceAll(runPlugin(t, db.DSN, strings.Fields("bill --forecast "+args)...).wantCode(t, 0).stdout, "\r", "")
	}
	table := run("")
	//nolint:dupword // Two column names.
	wantEqual(t, `Bill for 2027-02 (UTC), cluster default

SUBSCRIPTION            OWN     FORECAST     SUBTREE   SUBTREE FORECAST
acme/platform     18.00 EUR   330.00 EUR   31.80 EUR         741.77 EUR
├─ acme/web       13.80 EUR   111.77 EUR   13.80 EUR         111.77 EUR
└─ labs/support           -   300.00 EUR           -         300.00 EUR
TOTAL                                      31.80 EUR         741.77 EUR

BUDGET OF           AMOUNT        COST     FORECAST   STATE
acme/platform   400.00 EUR   31.80 EUR   441.77 EUR   ForecastExceeded

-6.00 EUR of the total corrects earlier months.

9.00 EUR of the total is provisional and may change.
`, table)
	if guide, err := os.ReadFile("../../../docs/guides/budgets.md"); err != nil || !strings.Contains(string(guide), table) {
		t.Errorf("the guide does not show this table (%v):\n%s", err, table)
	}
	wantEqual(t, "meter,currency,total,forecast\n(correction),EUR,-6.000000,-6.000000\ncpuHour,EUR,13.800000,111.771428\nsubscription,EUR,24.000000,336.000000\n",
		run("-n acme --by meter -o csv"))
	wantText(t, ",0,active,EUR,18.000000,31.800000,330.000000,441.771428,400.000000,ForecastExceeded\n", run("-n acme -o csv"))
	wantText(t, "2027-02-28,EUR,0.000000,316.114286\n", run("--by day -o csv")) // 300 + 12 + 28.80 ÷ 7.
	for _, by := range []string{"day", "subscription,meter,day", "label:none"} {
		wantEqual(t, &bill.Sums{"EUR": 741_771_428}, decodeJSON[report.Summary](t, run("-o json --by "+by)).Forecast)
	}
	if plain := runPlugin(t, db.DSN, "bill", "-o", "json").stdout; strings.Contains(plain, "orecast") || strings.Contains(plain, "budget") {
		t.Errorf("a bill without --forecast has its fields:\n%s", plain)
	}
}

func TestBillForecastThroughAPI(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	db := forecastDB(t)
	server := serveHandler(t, db.DSN, "--database")
	for _, selection := range []string{"-A", "-n acme", "-n labs --by meter", "-n acme,empty", "-n labs,empty --by day", "-A --subscription acme/web"} {
		for _, format := range []string{outputTable, outputJSON, outputCSV} {
			args := append(strings.Fields(selection), "bill", "--forecast", "-o", format, "--server", server)
			wantEqual(t, runPlugin(t, db.DSN, args...).wantCode(t, 0).stdout, runPlugin(t, "", args...).wantCode(t, 0).stdout)
		}
	}
}

// The closing fee is stored just before the release, and must not count twice in between.
func TestForecastCountsClosingFeeOnce(t *testing.T) {
	db := billingtest.New(t)
	s := db.Subscription(billingtest.Subscription{
		Namespace: "a", Name: "web", DeactivatedAt: billingtest.At("2027-02-02"),
		Fee: `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": 300}`,
	})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-02-02"), Currency: "CHF"})
	db.Watermark(s, billingtest.At("2027-02-02"))
	wantEqual(t, &bill.Sums{"CHF": 300}, readBill(t, db, "--forecast").Forecast)
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-02-28T23"), Micros: 300, Currency: "CHF"})
	wantEqual(t, &bill.Sums{"CHF": 300}, readBill(t, db, "--forecast").Forecast)
}

// Each of the 24 final hours has 2 micros in EUR, and one of them 5 more in USD. 27 days are left.
func TestForecastKeepsCurrenciesApart(t *testing.T) {
	db := billingtest.New(t)
	february := billingtest.At("2027-02")
	s := db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web", ActivatedAt: february})
	db.Charge(s, billingtest.Charge{Hour: february.Add(time.Hour), Hours: 23, Meter: "cpuHour", Micros: 2},
		billingtest.Charge{Hour: february, Meter: "cpuHour", Micros: 7, Currency: bill.UnknownCurrency, Details: `{"books": [
			{"currency": "EUR", "quantity": "1", "unitPriceMicros": 2}, {"currency": "USD", "quantity": "1", "unitPriceMicros": 5}]}`})
	db.Watermark(s, billingtest.At("2027-02-01T23"))
	wantEqual(t, &bill.Sums{"EUR": 28 * 48, "USD": 28 * 5}, readBill(t, db, "--forecast").Forecast)
}

func TestForecastErrors(t *testing.T) {
	db := billingtest.New(t)
	db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web", Fee: `{"tickAlignment": "HourBoundary", "period": "1", "priceMicros": 9000000000000000000}`})
	wantText(t, "only the current month, 2027-02,", runPlugin(t, db.DSN, "bill", "--forecast", "--period=last-month").wantCode(t, exitUsage).stderr)
	wantText(t, "leave out final-only", runPlugin(t, db.DSN, "bill", "--forecast", "--final-only").wantCode(t, exitUsage).stderr)
	wantText(t, "cannot forecast Subscription a/web", runPlugin(t, db.DSN, "bill", "--forecast").wantCode(t, exitFailed).stderr)
}
