package statements_test

import (
	"slices"
	"strings"
	"testing"
)

const starterCredit = `"credits": [{"id": "starter", "amount": "100", "currency": "EUR"}]`

// January draws 30 of 100. The credit is then lowered, and 70 more become final.
func TestClosedMonthDrawsOnALoweredCredit(t *testing.T) {
	const lowered = `"credits": [{"id": "starter", "amount": "30", "currency": "EUR"}`
	const amounts = `100.000000 EUR are now drawn, but the account grants 30.000000. `
	for terms, want := range map[string][]string{
		lowered + "]": {"TermsChanged", "acme", `A closed month has changed, and draws on the credit "starter" as it was then. ` + amounts +
			"If that is not intended, bill the difference with adjust."},
		lowered + `, {"id": "rest", "amount": "70", "currency": "EUR"}]`: {"AccountChanged", "acme", `The credit "starter" was lowered or removed, and "rest" was added. ` + amounts +
			"If the new credit replaces it, raise the old one to what is drawn and lower the new one as much."},
	} {
		f := newFixture(t)
		a := f.Account(account{Name: "acme", Terms: starterCredit})
		f.Account(account{Name: "kept", Terms: a.Terms})
		shop := f.member("shop", "acme", "", cpu("2027-01-10", 3))
		lab := f.member("lab", "kept", "", cpu("2027-01-10", 3))
		f.want(f.totals("2027-01"), "= acme 0.00", "= kept 0.00")
		f.Account(account{UID: a.UID, Name: "acme", Terms: terms, At: at("2027-02-05")})
		f.want(reasons(f.preview("2027-02")))

		f.Charge(shop, cpu("2027-01-20", 7))
		f.Charge(lab, cpu("2027-01-20", 7))
		var got []string
		for _, w := range f.preview("2027-02") {
			got = append(got, w.Reason, w.Subject, w.Message)
		}
		f.want(got, want...)

		f.Account(account{UID: a.UID, Name: "acme", Terms: starterCredit, At: at("2027-02-06")})
		f.want(reasons(f.preview("2027-02")))
	}
}

// January keeps the removed credit, and February would get the new one in full.
func TestCreditRenamedInTwoEditsBlocks(t *testing.T) {
	f := newFixture(t)
	a := f.Account(account{Name: "acme", Terms: starterCredit})
	f.member("shop", "acme", "", cpu("2027-01-10", 10))
	f.Account(account{UID: a.UID, Name: "acme", At: at("2027-02-01T01")})
	if got := reasons(f.preview("2027-01")); slices.ContainsFunc(got, isAccountChanged) {
		t.Errorf("a removal alone blocks: %q", got)
	}
	f.Account(account{UID: a.UID, Name: "acme", Terms: strings.Replace(starterCredit, "starter", "welcome", 1), At: at("2027-02-01T02")})
	if got := reasons(f.preview("2027-01")); !slices.ContainsFunc(got, isAccountChanged) {
		t.Errorf("got %q, want AccountChanged", got)
	}
}

func isAccountChanged(reason string) bool { return strings.HasPrefix(reason, "AccountChanged") }
