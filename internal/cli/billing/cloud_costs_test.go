package billing

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// cloudTenant stores a Subscription that pays the cloud costs of its namespace in EUR, plus 10%.
func cloudTenant(t *testing.T, namespace, since string) *billingtest.DB {
	db := billingtest.New(t)
	db.CustomBook("[]")
	db.Subscription(billingtest.Subscription{
		Namespace: namespace, Name: "app", Source: namespace, ActivatedAt: billingtest.At(since), Pricing: `{"cloudCosts": {"factorMilli": 1100}}`,
	})
	return db
}

type cloudStep struct {
	command string
	code    int
	want    string
}

func runCloudSteps(t *testing.T, dsn, dir string, steps []cloudStep) {
	t.Helper()
	for _, step := range steps {
		got := runPlugin(t, dsn, strings.Fields(strings.ReplaceAll(step.command, "DIR", dir))...)
		if output := strings.Join(strings.Fields(got.stdout+got.stderr), " "); got.code != step.code || !strings.Contains(output, step.want) {
			t.Errorf("%s: exit code %d and %q, want %d and %q", step.command, got.code, output, step.code, step.want)
		}
	}
}

func TestCloudCosts(t *testing.T) {
	dir := t.TempDir()
	const bill = `BillingPeriodStart,ChargePeriodStart,ChargePeriodEnd,ServiceName,ServiceCategory,BillingCurrency,BilledCost,Tags
2027-01-01,2027-01-31,2027-02-01,RDS,Databases,USD,100,"{""namespace"": ""acme""}"
2027-01-01,2027-01-31,2027-02-01,EC2,Compute,USD,999,"{""namespace"": ""acme""}"
2027-01-01,2027-01-31,2027-02-01,Support,Other,USD,0.0000001,NULL
`
	for name, text := range map[string]string{"bill.csv": bill, "bad.csv": strings.Replace(bill, "999", "x", 1), "cut.csv": bill[:strings.LastIndex(bill, "2027-01-01")]} {
		noError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
		noError(t, os.Chtimes(filepath.Join(dir, name), testNow, testNow))
	}
	const (
		load  = "cloud-costs import -f DIR/bill.csv "
		jan   = "close --issuer Platform --period 2027-01 --allow HoursMissing,ChargesNotFinal"
		later = " --clock-offset 672h"
	)
	runCloudSteps(t, "", dir, []cloudStep{
		{load + "--dry-run --exclude ServiceCategory=compute", 0, "2027-01 (no tag) - 1 0.0000001 USD 2027-01 acme - 1 100 USD 2027-01 acme yes 1 999 USD Dry run"},
		{load + "--dry-run -o json", 0, `"namespace": "acme", "excluded": false, "currency": "USD", "rows": 2, "amount": "1099"`},
		{load + "--dry-run --namespace-tag tenant --exclude-tag cluster", 0, `no row of 2027-01 has the tag "tenant"`},
		{load + "--dry-run --exclude Category=Compute", 1, `bill.csv: row 1 (line 2): the file has no column "Category"`},
		{load + "--dry-run --period 2027-02", 1, "is not an export of 2027-02"},
		{load + "--dry-run --exchange-rate USD=0,92", 2, "such as USD=0.92"},
		{load + "--dry-run --cost list", 2, "use Billed or Effective"},
		{load, 2, `invalid --source ""`},
		{load + "--source aws", 2, "add --database"},
	})
	runCloudSteps(t, cloudTenant(t, "acme", "2027-01").DSN, dir, []cloudStep{
		{jan, 3, "CloudBillMissing 2027-01 A Subscription or a SharedCost bills cloud costs, but no source"},
		{load + "-f DIR/bad.csv --source aws", 1, `bad.csv: row 2 (line 3): BilledCost: "x" is not an amount`},
		{"cloud-costs list", 0, "No sources."},
		{load + "--source aws --namespace-tag tenant --exclude ServiceCategory=Compute", 0, "no exchange rate for USD, so those rows cannot be billed; add one with kubectl finops cloud-costs set-rates"},
		{jan, 3, "CloudTagMissing aws"},
		{load + "--source aws --namespace-tag namespace", 0, "2027-01 acme yes 1 999 USD 2027-01: imported."},
		{load + "--source aws", 0, "2027-01: unchanged."},
		{load + "--source copy", 3, "DuplicateBill 2027-01 Source aws has the same rows"},
		{"cloud-costs import -f DIR/cut.csv --source aws", 3, "Nothing was imported: it has 2 rows"},
		{"cloud-costs set-rates --source aws --exchange-rate usd=0.5", 0, "2027-01: changed."},
		{"cloud-costs list", 0, "aws 2027-01 Pending - 3 USD 1099.0000001 USD 0.5 2027-02-03T12:00:00Z"},
		{jan, 3, "CloudBillPending aws The cloud's bill is complete from 2027-02-06T00:00:00Z"},
		{jan + later, 3, "CloudBillMissing aws The cloud's bill is complete from 2027-02-06T00:00:00Z, but was delivered at 2027-02-03T12:00:00Z"},
		{load + "--source aws" + later, 0, "2027-01: unchanged."},
		{jan + later, 0, "55.00"},
		{"cloud-costs remove --source aws --period 2027-01", 0, "2027-01: changed."},
		{"cloud-costs remove --source aws --period 2027-01", 1, "not found"},
		{"cloud-costs retire --source aws", 0, "The source is retired."},
		{"cloud-costs retire --source gcp", 1, `source "gcp" not found`},
		{"close --period 2027-02 --allow HoursMissing,ChargesNotFinal,CloudBillMissing" + later, 0, "-55.00"},
	})
}

// The FinOps Foundation's sample has 1,000 rows of real bills.
func TestConformanceCloudSample(t *testing.T) {
	const name = "focus_sample.csv"
	dir := os.Getenv("CORPUS")
	if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
		dir = filepath.Join(dir, "focus")
	}
	if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
		t.Skip("NOT CHECKED: the sample of a cloud's bill; set CORPUS to a directory with " + name) // make conformance prints this too.
	}
	const load = "cloud-costs import -f DIR/" + name + " --namespace-tag environment "
	type sum struct{ Period, Namespace, Amount, Currency string }
	out := runPlugin(t, "", strings.Fields(strings.ReplaceAll(load, "DIR", dir)+"--dry-run -o json")...).wantCode(t, 0).stdout
	wantEqual(t, []sum{
		{"2024-09", "", "0.27416448666", "USD"},
		{"2024-09", "dev", "17.96324140013", "USD"},
		{"2024-09", "prod", "2.0428208422", "USD"},
		{"2024-10", "dev", "0.24", "USD"},
	}, decodeJSON[struct{ Sums []sum }](t, out).Sums)

	runCloudSteps(t, cloudTenant(t, "dev", "2024-09").DSN, dir, []cloudStep{
		{load + "--source sample --exchange-rate USD=0.92", 0, "2024-09: imported."},
		{"close --issuer Platform --period 2024-09 --allow HoursMissing,ChargesNotFinal", 0, " 18.18 "},
	})
}
