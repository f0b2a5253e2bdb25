package billing

import (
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
