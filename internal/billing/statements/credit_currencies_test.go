package statements_test

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
)

func TestCloseWarnsOfACreditInAnotherCurrency(t *testing.T) {
	f := newFixture(t)
	f.Account(account{Name: "acme", Terms: `"credits": [{"id": "euros", "amount": "5", "currency": "EUR"}, {"id": "dollars", "amount": "5", "currency": "USD"},
		{"id": "expired", "amount": "5", "currency": "USD", "until": "2026-12"}, {"id": "future", "amount": "5", "currency": "USD", "from": "2027-02"}]`})
	f.Account(account{Name: "unused", Terms: `"credits": [{"id": "dollars", "amount": "5", "currency": "USD"}]`})
	f.member("acme", "acme", "", cpu("2027-01-10", 1))
	f.member("solo", "solo", "", cpu("2027-01-10", 1))

	var got []string
	for _, w := range f.close(closeRequest("2027-01", statements.ReasonHoursMissing, statements.ReasonChargesNotFinal)).Warnings {
		if w.Reason == statements.ReasonTermCurrencyNotBilled {
			got = append(got, w.Subject+": "+w.Message)
		}
	}
	f.want(got, `acme: The credit "dollars" is in USD, but the account is billed in EUR, so it pays nothing. Correct its currency, or end it with until.`)
}
