package statements_test

import "testing"

// January draws 30 of 100. The rest is then moved to another credit, and 70 more become final.
func TestClosedMonthDrawsOnALoweredCredit(t *testing.T) {
	f := newFixture(t)
	const lowered = `"credits": [{"id": "starter", "amount": "30", "currency": "EUR"}, {"id": "rest", "amount": "70", "currency": "EUR"}]`
	a := f.Account(account{Name: "acme", Terms: `"credits": [{"id": "starter", "amount": "100", "currency": "EUR"}]`})
	f.Account(account{Name: "kept", Terms: a.Terms})
	shop := f.member("shop", "acme", "", cpu("2027-01-10", 3))
	lab := f.member("lab", "kept", "", cpu("2027-01-10", 3))
	f.want(f.totals("2027-01"), "= acme 0.00", "= kept 0.00")
	f.Account(account{UID: a.UID, Name: "acme", Terms: lowered, At: at("2027-02-05")})
	f.want(reasons(f.preview("2027-02")))

	f.Charge(shop, cpu("2027-01-20", 7))
	f.Charge(lab, cpu("2027-01-20", 7))
	var got []string
	for _, w := range f.preview("2027-02") {
		got = append(got, w.Reason, w.Subject, w.Message)
	}
	f.want(got, "TermsChanged", "acme", `A closed month has changed, and draws on the credit "starter" as it was then. `+
		`100.000000 EUR are now drawn, but the account grants 30.000000. If that is not intended, bill the difference with adjust.`)

	f.totals("2027-02")
	f.Charge(shop, cpu("2027-03-10", 1))
	f.want(reasons(f.preview("2027-03")))
}
