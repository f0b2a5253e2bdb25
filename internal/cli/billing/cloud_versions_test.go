package billing

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// A cloudCase imports files for the namespace acme, which pays them plus 10%. Its clock is in March.
type cloudCase struct {
	*billingtest.DB

	t       *testing.T
	dir     string
	written time.Time
}

func newCloudCase(t *testing.T) *cloudCase {
	return &cloudCase{DB: cloudTenant(t, "acme", "2027-01"), t: t, dir: t.TempDir(), written: testNow.Add(-time.Hour)}
}

// cloudCSV writes rows of the form "01-31 AMOUNT", optionally followed by pairs such as id=db.
func cloudCSV(rows ...string) string {
	var text strings.Builder
	text.WriteString("BillingPeriodStart,ChargePeriodStart,ChargePeriodEnd,ServiceName,ChargeCategory,BillingCurrency,BilledCost,ResourceId,Tags\n")
	for _, row := range rows {
		fields := strings.Fields(row)
		set := map[string]string{}
		for _, pair := range fields[2:] {
			key, value, _ := strings.Cut(pair, "=")
			set[key] = value
		}
		fmt.Fprintf(&text, `2027-%s,2027-%s,2027-%sT23:00Z,%s,%s,%s,%s,%s,"{""namespace"": ""%s""}"`+"\n",
			cmp.Or(set["billed"], row[:2]+"-01"), fields[0], cmp.Or(set["to"], fields[0]), cmp.Or(set["service"], "RDS"),
			cmp.Or(set["category"], "Usage"), cmp.Or(set["currency"], "EUR"), fields[1], set["id"], cmp.Or(set["namespace"], "acme"))
	}
	return text.String()
}

// daily returns a row for each day from first to last.
func daily(month string, first, last int, rest string) (rows []string) {
	for day := first; day <= last; day++ {
		rows = append(rows, fmt.Sprintf("%s-%02d %s", month, day, rest))
	}
	return rows
}

// resources returns n rows that differ in their resource.
func resources(n int, row string) (rows []string) {
	for i := range n {
		rows = append(rows, fmt.Sprint(row, " id=r", i))
	}
	return rows
}

// write writes a file, a second after the last one.
func (c *cloudCase) write(name, text string) {
	path := filepath.Join(c.dir, name)
	c.written = c.written.Add(time.Second)
	noError(c.t, os.MkdirAll(filepath.Dir(path), 0o700))
	noError(c.t, os.WriteFile(path, []byte(text), 0o600))
	noError(c.t, os.Chtimes(path, c.written, c.written))
}

func (c *cloudCase) run(command string, code int, want string) {
	c.t.Helper()
	runCloudSteps(c.t, c.DSN, c.dir, []cloudStep{{command + " --clock-offset 672h", code, want}})
}

// load imports rows into the source aws, unless flags name another.
func (c *cloudCase) load(rows []string, flags string, code int, want string) {
	c.t.Helper()
	c.write("bill.csv", cloudCSV(rows...))
	c.run("cloud-costs import -f DIR/bill.csv --source aws --complete-after 0s "+flags, code, want)
}

func (c *cloudCase) store(rows ...string) {
	c.t.Helper()
	c.load(rows, "", 0, ": imported.")
}

// loadParts imports files, oldest first. name has a verb for their number.
func (c *cloudCase) loadParts(name, flags string, code int, want string, files ...[]string) {
	c.t.Helper()
	for i, rows := range files {
		c.write("parts/"+fmt.Sprintf(name, i+1), cloudCSV(rows...))
	}
	c.run("cloud-costs import -f DIR/parts --source aws "+flags, code, want)
}

func (c *cloudCase) close(month, flags string, code int, want string) {
	c.t.Helper()
	c.run("close --issuer Platform --period 2027-"+month+" --allow HoursMissing,ChargesNotFinal"+flags, code, want)
}

func (c *cloudCase) wantJanuary(want string) {
	c.t.Helper()
	out := runPlugin(c.t, c.DSN, "bill", "--period", "2027-01", "--clock-offset", "672h", "-o", "json").wantCode(c.t, 0).stdout
	wantEqual(c.t, want, strings.TrimSuffix(decodeJSON[struct{ Total bill.Sums }](c.t, out).Total["EUR"].Decimal(), "0000"))
}

func runCloudCases(t *testing.T, cases map[string]func(*cloudCase)) {
	for name, test := range cases {
		t.Run(name, func(t *testing.T) { test(newCloudCase(t)) })
	}
}

func TestANewVersionOfACloudBill(t *testing.T) {
	three := []string{"01-10 10", "01-20 20", "01-31 40"}
	corrected := []string{"01-10 10", "01-20 50", "01-31 40"}
	runCloudCases(t, map[string]func(*cloudCase){
		"RowRemoved": func(c *cloudCase) {
			c.store(three...)
			c.load([]string{three[0], three[2]}, "", 0, "2027-01 lacks 1 of the rows")
			c.wantJanuary("55.00")
		},
		"Truncated": func(c *cloudCase) {
			c.store(three...)
			c.load(three[:2], "--exchange-rate USD=2", 3, "CloudBillPartial 2027-01")
			c.wantJanuary("77.00")
			c.close("01", " --dry-run", 0, "CloudBillIgnored (aws)")
			c.load(three[:2], "--force", 0, "imported")
			c.wantJanuary("33.00")
		},
		"EarlierOneAgain": func(c *cloudCase) {
			c.store(three...)
			c.store(corrected...)
			c.load(three, "", 0, "2027-01: ignored.")
			c.wantJanuary("110.00")
			c.run("cloud-costs list", 0, "it was imported before")
			c.close("01", " --dry-run", 0, "CloudBillIgnored (aws)")
			c.load(corrected, "", 0, "unchanged")
			out := runPlugin(c.t, c.DSN, strings.Fields("close --period 2027-01 --dry-run --allow HoursMissing,ChargesNotFinal --clock-offset 672h")...)
			wantEqual(c.t, false, strings.Contains(out.wantCode(c.t, 0).stderr, "CloudBillIgnored"))
		},
		"IgnoredAfterTheClose": func(c *cloudCase) {
			c.store(three...)
			c.store(corrected...)
			c.close("01", "", 0, "110.00")
			c.load(three, "", 0, "ignored")
			c.store("02-28 10")
			c.close("02", "", 0, "CloudBillIgnored (aws): An export of 2027-01")
		},
		"SecondHalfAlone": func(c *cloudCase) {
			c.store(daily("01", 1, 15, "10")...)
			c.load(daily("01", 16, 31, "10"), "", 3, "it lacks 15 of the 15 rows")
			c.wantJanuary("165.00")
		},
		"AnotherAccountAlone": func(c *cloudCase) {
			c.store(daily("01", 1, 31, "10 id=a")...)
			c.load(daily("01", 1, 31, "1 id=b"), "", 3, "it has none of the stored export's rows")
			c.wantJanuary("341.00")
		},
		"LateRowInASmallFile": func(c *cloudCase) {
			c.store(three...)
			february := []string{"02-01 100", "01-31 1 id=late"}
			c.load(february, "", 3, "--period")
			c.load(february, "--period 2027-02", 0, "imported")
			c.wantJanuary("78.10")
		},
		// Azure exports calendar months, also if the billing period begins on the 15th.
		"AnniversaryPeriods": func(c *cloudCase) {
			c.store(daily("01", 15, 31, "10 billed=01-15")...)
			february := slices.Concat(daily("02", 1, 14, "10 billed=01-15"), daily("02", 15, 28, "10 billed=02-15"))
			c.load(february, "", 3, "--period")
			c.load(february, "--period 2027-02", 0, "imported")
			c.wantJanuary("341.00")
		},
	})
}

func TestOverlappingCloudBills(t *testing.T) {
	month := daily("01", 1, 31, "10 id=db")
	runCloudCases(t, map[string]func(*cloudCase){
		"FilesShareADay": func(c *cloudCase) {
			c.loadParts("%d.csv", "", 1, "share rows of 2027-01", month[:16], month[15:])
			c.wantJanuary("0.00")
			c.loadParts("%d.csv", "--force", 0, "imported", month[:16], month[15:])
			c.wantJanuary("352.00")
		},
		"FilesShareMostDays": func(c *cloudCase) {
			c.loadParts("%d.csv", "", 1, "keep only one", month[:20], month[7:])
			c.wantJanuary("0.00")
		},
		"RepricedCopyWithoutResources": func(c *cloudCase) {
			c.loadParts("%d.csv", "", 1, "the same days, namespaces and services", daily("01", 1, 31, "10"), daily("01", 1, 31, "9"))
			c.wantJanuary("0.00")
		},
		"NumberedPartsWithEqualRows": func(c *cloudCase) {
			rows := resources(400, "01-31 1")
			c.loadParts("bill-%05d.csv", "", 0, "imported", rows[:201], rows[200:])
			c.wantJanuary("441.10")
		},
		"BeyondTheSample": func(c *cloudCase) {
			rows := resources(140_000, "01-31 1")
			c.store(append(rows, "01-30 100 id=db")...)
			for _, row := range rows[:4] {
				c.load([]string{row}, "--source other", 3, "DuplicateBill")
			}
			c.load([]string{"01-30 100 id=db", "01-29 5"}, "--source other", 3, "DuplicateBill")
			c.wantJanuary("154110.00")
		},
		"SourcesWithAnEqualRow": func(c *cloudCase) {
			c.store("01-31 10", "01-30 20")
			other := []string{"01-31 10", "01-29 40"}
			c.load(other, "--source other", 3, "--force")
			c.load(other, "--source other --force", 0, "shares rows with source aws")
			c.wantJanuary("88.00")
		},
		"PartOfARetiredSource": func(c *cloudCase) {
			c.store(month...)
			c.run("cloud-costs retire --source aws", 0, "retired")
			c.load(month[28:], "--source renamed", 3, "DuplicateBill")
			c.wantJanuary("341.00")
		},
	})
}

func TestLateRowsOfACloudBill(t *testing.T) {
	const own, late, later = "01-31 100 id=db", "01-31 10 id=late", "01-31 20 id=later"
	february := func(strays ...string) []string { return append(daily("02", 20, 28, "10"), strays...) }
	runCloudCases(t, map[string]func(*cloudCase){
		"AlsoInTheirOwnMonth": func(c *cloudCase) {
			c.store(own)
			c.store(february(late, later)...)
			c.wantJanuary("143.00")
			c.store(own, late, later)
			c.wantJanuary("143.00")
			c.close("01", "", 0, "143.00")
			c.loadParts("%d.csv", "--dry-run", 0, "2027-01 acme - 3 130 EUR", []string{own, late, later}, february(late, later))
		},
		"SomeAlsoInTheirOwnMonth": func(c *cloudCase) {
			c.store(own, late)
			c.store(february(late, later)...)
			c.close("01", "", 3, "CloudRowsRepeated aws")
			c.load(february(later), "--force", 0, "")
			c.close("01", "", 0, "143.00")
		},
		"RepricedAfterTheClose": func(c *cloudCase) {
			c.store(own, late)
			c.close("01", "", 0, "121.00")
			c.store(february("01-31 12 id=late")...)
			c.close("02", "", 3, "Late rows of 2027-01 (1, for 12 EUR)")
			c.close("02", ",CloudRowsRepeated", 0, "112.20")
		},
	})
}

func TestCloudCostsOnClosedStatements(t *testing.T) {
	runCloudCases(t, map[string]func(*cloudCase){
		"Export": func(c *cloudCase) {
			c.SharedCost(billingtest.SharedCost{Name: "rest", Spec: `"cloudCosts": {}, "split": "Even"`})
			c.store("01-31 100", "01-31 10 service=S3", "01-31 7 namespace=gone")
			c.close("01", "", 0, "128.00")
			c.store("01-31 120", "01-31 10 service=S3", "01-31 7 namespace=gone")
			c.store("02-28 30")
			c.close("02", "", 0, "55.00")
			c.run("export --period 2027-01", 0, "110.000000")
			c.run("export --period 2027-02", 0, "22.000000")
		},
		"AfterRetention": func(c *cloudCase) {
			s := c.Subscription(billingtest.Subscription{Namespace: "acme", Name: "pods", Offering: "catalogue/pods"})
			c.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: 1e6})
			c.store("01-31 100")
			c.close("01", "", 0, "111.00")
			c.Exec("DROP TABLE subscription_charges_2027_01")
			c.store("01-31 150")
			c.store("02-28 10")
			c.close("02", "", 3, "the difference of 55.000000 EUR cannot be billed")
		},
		"RowOfTwoTenants": func(c *cloudCase) {
			old := billingtest.Subscription{Namespace: "shop", Name: "old", Offering: "catalogue/old", Source: "shop", Pricing: `{"cloudCosts": {}}`}
			old.DeactivatedAt = billingtest.At("2027-01-11")
			c.Subscription(old)
			subscribeToCloud(c.DB, "shop", "2027-01-21", 1000)
			c.store("01-01 31 to=01-31 namespace=shop")
			c.close("01", "", 0, "CloudCostsContested (shop)")
		},
	})
}

// The shop pays 200 USD at 0.5 plus 10%, and half of the 30 EUR that name no tenant.
func testPreviewCloudBill(t *testing.T, server string) {
	const flags = "--exchange-rate USD=0.5 --exclude ServiceName=EC2"
	c := newCloudCase(t)
	subscribeToCloud(c.DB, "shop", "2027-01", 1100)
	c.SharedCost(billingtest.SharedCost{Name: "rest", Spec: `"cloudCosts": {}, "split": "Even", "from": "2027-02"`})
	c.load([]string{
		"02-01 220 namespace=shop currency=USD", "02-02 -20 namespace=shop currency=USD category=Credit",
		"02-02 999 namespace=shop service=EC2", "02-02 30 namespace=gone",
	}, flags, 0, "imported")
	c.close("02", "", 0, "acme 1 15.00 EUR default-000002 2027-02 shop 2 125.00 EUR")

	manifests := diskPrices + finopsObject("Offering", "name: disks, namespace: finops", "pricing: {cloudCosts: {factorMilli: 1100}}") +
		diskSubscription("shop", "") + diskSubscription("acme", "") + finopsObject("SharedCost", "name: rest", "cloudCosts: {}, split: Even")
	args := []string{"-f", tempFile(t, manifests), "--period", "this-month", "--cloud-bill", filepath.Join(c.dir, "bill.csv"), "--by", "namespace", "-o", "csv"}
	out := runPreview(t, server, append(args, strings.Fields(flags)...)...).wantCode(t, 0)
	wantParts(t, out.stdout+out.stderr, "acme,EUR,15.000000", "shop,EUR,125.000000")
}
