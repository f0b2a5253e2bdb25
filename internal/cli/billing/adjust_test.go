package billing

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestAdjustAnAccount(t *testing.T) {
	db := billingtest.New(t)
	db.Account(billingtest.Account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "12"}]`})
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "shop", Name: "web", NamespaceLabels: billingtest.Tenant("acme")}),
		billingtest.Charge{Hour: billingtest.At("2027-01-10"), Meter: "cpuHour", Micros: 100_000_000})
	const adjust = "adjust --id setup --reason Onboarding --period 2027-01 "
	for _, tc := range []struct {
		command string
		code    int
		want    string
	}{
		{adjust + "--subscription shop/web --kind correction --amount=500 --dry-run", 0, "changes by 440.000000 EUR, after the account's terms"},
		{adjust + "--subscription shop/web --kind correction --amount=500 --dry-run", 0, "discount contract 2027-01 -60.000000 EUR"},
		{adjust + "--subscription shop/web --kind correction --amount=500 --dry-run -o json", 0, `"statementChange": { "EUR": "440000000" }`},
		{adjust + "--subscription shop/web --kind fee --amount=500", exitUsage, "use --account NAME"},
		{adjust + "--kind fee --amount=500", exitUsage, "missing --account"},
		{adjust + "--account acme --kind correction --amount=500", exitUsage, "use fee or credit"},
		{adjust + "--account acme --kind fee --amount=-500", exitUsage, "a fee is positive"},
		{adjust + "--account acme --kind fee --amount=500 --meter cpuHour", exitUsage, "leave out"},
		{adjust + "--account acne --kind fee --amount=500", exitFailed, `"acne"`},
		{adjust + "--account acme --kind fee --amount=500", 0, "The statement for 2027-01 changes by 500.000000 EUR. Booked setup."},
		{adjust + "--account acme --kind fee --amount=500", 0, "already booked"},
		{"bill --period 2027-01 --by meter", 0, "(fee) 500.00"},
		{"export --period 2027-01 --account acme", 0, "Purchase"},
		{"close --period 2027-01 --allow HoursMissing,ChargesNotFinal", 0, "588.00"},
		{"statements --period 2027-01 -o pdf --file " + t.TempDir() + "/acme.pdf", 0, ""},
		{"adjust --id undo --reason Waived --reverse setup", 0, "The statement for 2027-02 changes by -500.000000 EUR."},
	} {
		got := runPlugin(t, db.DSN, strings.Fields(tc.command)...).wantCode(t, tc.code)
		if !strings.Contains(strings.Join(strings.Fields(got.stdout+got.stderr), " "), tc.want) {
			t.Errorf("%s: want %q in:\n%s%s", tc.command, tc.want, got.stdout, got.stderr)
		}
	}
}

// A fee of 100 is re-rated to 300, under a discount of 12%.
func TestReverseARerating(t *testing.T) {
	const fee = `{"tickAlignment": "MonthBoundary", "period": "1", "priceMicros": %d}`
	db := billingtest.New(t)
	db.Account(billingtest.Account{Name: "acme", Terms: `"discounts": [{"id": "contract", "percent": "12"}]`})
	s := db.Subscription(billingtest.Subscription{
		Namespace: "shop", Name: "web", NamespaceLabels: billingtest.Tenant("acme"), ActivatedAt: billingtest.At("2026-12"), Fee: fmt.Sprintf(fee, 100_000_000),
	})
	db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-31T23"), Micros: 100_000_000})
	prices := filepath.Join(t.TempDir(), "prices.json")
	offering := fmt.Appendf(nil, `{"apiVersion": "finops.stakater.com/v1alpha1", "kind": "Offering", "metadata": {"namespace": "catalogue", "name": "standard"},
		"spec": {"pricing": {"subscriptionFee": `+fee+`}}}`, 300_000_000)
	if err := os.WriteFile(prices, offering, 0o600); err != nil {
		t.Fatal(err)
	}
	runPlugin(t, db.DSN, "rerate", "--id", "fix", "--reason", "Mispriced", "--period", "2027-01", "-f", prices).wantCode(t, 0)
	got := runPlugin(t, db.DSN, "adjust", "--id", "undo", "--reason", "Mistake", "--reverse", "fix", "--dry-run").wantCode(t, 0)
	for _, want := range []string{"Together, the statements for 2027-01 change by -176.00 EUR", "discount contract 2027-01 24.000000 EUR"} {
		if !strings.Contains(strings.Join(strings.Fields(got.stdout), " "), want) {
			t.Errorf("want %q in:\n%s", want, got.stdout)
		}
	}
}
