package statements_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Each namespace uses 100.00 in January. The credit of the account unused pays only for storage.
func TestAdjustWarnsOfContracts(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "promo", Terms: `"credits": [{"id": "starter", "amount": "60", "currency": "EUR"}]`})
	f.Account(account{Name: "unused", Terms: `"credits": [{"id": "disks", "amount": "60", "currency": "EUR", "meters": ["pvGbHour"]}]`})
	f.Account(account{Name: "deal", Terms: `"discounts": [{"id": "contract", "percent": "20"}]`})
	f.Account(account{Name: "plain"})
	for _, name := range []string{"promo", "unused", "deal", "plain", "solo"} {
		f.Watermark(f.member(name, name, "", cpu("2027-01-10", 10)), at("2027-02"))
	}
	check := func(namespace string, kind bill.Kind, want ...string) {
		t.Helper()
		var got []string
		q := credit("refund", namespace+"/app", "2027-01", -40*unit)
		q.Kind = kind
		q.DryRun = true
		q.Scope = store.Scope{Namespaces: []string{namespace}}
		q.Warn = func(warning string) { got = append(got, warning) }
		f.adjust(q)
		if len(got) != min(len(want), 1) {
			t.Fatalf("%s of %s: got the warnings %q, want one with %q", kind, namespace, got, want)
		}
		for _, part := range want {
			if !strings.Contains(got[0], part) {
				t.Errorf("%s of %s: got %q, want %q in it", kind, namespace, got[0], part)
			}
		}
	}
	retained := func() {
		t.Helper()
		check("promo", bill.KindCredit, "BillingAccount promo pays 60.000000 EUR of 2027-01", "use --kind correction")
		check("promo", bill.KindCorrection)
		check("unused", bill.KindCredit)
		check("deal", bill.KindCredit)
		check("deal", bill.KindCorrection)
		check("solo", bill.KindCredit)
	}
	retained()
	f.close(closeRequest("2027-01", statements.Waivable...))
	retained()

	f.Exec("DROP TABLE subscription_charges_2027_01")
	check("promo", bill.KindCredit, "pays 60.000000 EUR", "raise its amount")
	check("promo", bill.KindCorrection, "retention has dropped the charges of 2027-01", "prepaid credit starter")
	check("deal", bill.KindCorrection, "BillingAccount deal", "discount contract (20%)")
	check("deal", bill.KindCredit)
	check("plain", bill.KindCorrection)
	check("solo", bill.KindCorrection)
}
