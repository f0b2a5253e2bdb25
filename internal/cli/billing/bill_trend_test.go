package billing

import (
	"os"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// trendDB is final until testNow, 60 hours into February.
//
//   - acme/plan pays 868.00 a month: 28.00 a day in January, and 31.00 in February.
//   - acme/web uses 2.40 a day from December on, and has a correction of -31.00 in January.
//   - labs/plan has the same fee. It was deleted on February 2, which charged February in advance.
func trendDB(t *testing.T) *billingtest.DB {
	t.Helper()
	const fee = `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": 868000000, "currency": "EUR"}`
	db, lastFinal := billingtest.New(t), billingtest.At("2027-02-03T11")
	january := billingtest.Charge{Hour: billingtest.At("2027-01-31T23"), Micros: 868e6}
	plan := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "plan", Offering: "catalogue/plan", Fee: fee})
	db.Charge(plan, january)
	db.Watermark(plan, lastFinal)

	web := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", ActivatedAt: billingtest.At("2026-11")})
	db.Charge(web, billingtest.Charge{Hour: billingtest.At("2026-12"), Hours: 62*24 + 60, Meter: "cpuHour", Micros: 100_000})
	db.Correction(web, "2027-01", "2027-01", "EUR", -31e6)
	db.Correction(web, "2026-11", "2026-11", "EUR", 5e6)
	db.Watermark(web, lastFinal)

	cancelled := db.Subscription(billingtest.Subscription{
		Namespace: "labs", Name: "plan", Offering: "catalogue/plan", Fee: fee, DeactivatedAt: billingtest.At("2027-02-02"), Released: true,
	})
	db.Charge(cancelled, january, billingtest.Charge{Hour: billingtest.At("2027-02-28T23"), Micros: 868e6})
	db.Watermark(cancelled, billingtest.At("2027-02-02"))
	return db
}

func TestTrend(t *testing.T) {
	db := trendDB(t)
	run := func(args string) string {
		t.Helper()
		return strings.ReplaceAll(runPlugin(t, db.DSN, strings.Fields(args)...).wantCode(t, 0).stdout, "\r", "")
	}
	for args, want := range map[string]string{
		"bill --period 2027-01 --by namespace --accrued":              "acme,EUR,911.400000\nlabs,EUR,868.000000\n",
		"bill --period 2027-01-01..2027-01-30 --by meter --accrued":   "(correction),EUR,-30.000000\ncpuHour,EUR,72.000000\nsubscription,EUR,1680.000000\n",
		"bill --period 2027-01-31..2027-02-28 --by day --accrued":     "2027-01-31,EUR,57.400000\n2027-02-01,EUR,64.400000\n2027-02-02,EUR,64.400000\n2027-02-03,EUR,33.491666\n",
		"bill --period 2027-03 --by day --accrued":                    "",
		"bill --months 2 --by namespace -n acme --accrued":            "2027-01,acme,EUR,911.400000\n2027-02,acme,EUR,83.500000\n",
		"bill --period 2027-01-31..2027-02-01 --by month,day -n labs": "2027-01,2027-01-31,EUR,868.000000\n",
		"diff last-month this-month --same-days --by meter":           "cpuHour,EUR,4.800000,4.800000,0.000000\nsubscription,EUR,112.000000,124.000000,12.000000\n",
	} {
		if _, got, _ := strings.Cut(run(args+" -o csv"), "\n"); got != want {
			t.Errorf("%s:\ngot:\n%swant:\n%s", args, got, want)
		}
	}
	if got := run("bill --accrued"); !strings.Contains(got, "77.50 EUR of the total is provisional") {
		t.Errorf("the fee that is not charged yet is not provisional:\n%s", got)
	}

	db.Exec("DROP TABLE subscription_charges_2026_11") // Its correction remains.
	trend := runPlugin(t, db.DSN, "bill", "--months", "5").wantCode(t, 0)
	wantEqual(t, `Bill for 2026-10-01..2027-02-28 (UTC), cluster default

MONTH     STATE               AMOUNT
2026-10   no charges               -
2026-11   not retained             -
2026-12   open             74.40 EUR
2027-01   open           1779.40 EUR
2027-02   open            874.00 EUR
TOTAL                    2727.80 EUR
`, trend.stdout)
	if !strings.Contains(trend.stderr, "dropped the charges of 2026-11") {
		t.Errorf("no warning names the dropped month: %s", trend.stderr)
	}
	if guide, err := os.ReadFile("../../../docs/guides/reports.md"); err != nil || !strings.Contains(string(guide), trend.stdout) {
		t.Errorf("the guide does not show this table (%v):\n%s", err, trend.stdout)
	}

	for args, want := range map[string]string{
		"bill --months 0":                           "use 1 to 240",
		"bill --months 3 --period 2027-01-05":       "ends with a month",
		"bill --period 1990-01..2027-01 --by month": "at most 240 months",
		"bill --period 2027-01-05..2027-01-04":      "earlier period first",
		"bill --accrued --forecast":                 "leave them out",
		"diff 2027-02 2027-03 --same-days":          "two months that have begun",
		"diff 2026-11 2026-12 --by month":           "retention has dropped",
	} {
		if got := runPlugin(t, db.DSN, strings.Fields(args)...); got.code == 0 || !strings.Contains(got.stderr, want) {
			t.Errorf("%s: exit code %d and %q, want an error with %q", args, got.code, got.stderr, want)
		}
	}
}
