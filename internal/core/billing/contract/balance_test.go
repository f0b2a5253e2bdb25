package contract

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

func TestAllow(t *testing.T) {
	for name, tc := range map[string]struct {
		reason       string
		limit        *money.Micros
		booked, left money.Micros
		want         []money.Micros // Available and Limit.
	}{
		"Open":        {"An open month can use all that is left.", nil, 0, 150, []money.Micros{150, 150}},
		"Overdrawn":   {"A credit that was lowered pays nothing more.", nil, 0, -20, []money.Micros{0, 0}},
		"Again":       {"A closed month keeps its draw and can use the rest.", new(money.Micros(150)), 100, 30, []money.Micros{130, 150}},
		"Raised":      {"A later top-up does not pay a closed month.", new(money.Micros(150)), 100, 900, []money.Micros{150, 150}},
		"Lowered":     {"A draw is not taken back.", new(money.Micros(150)), 100, -60, []money.Micros{100, 150}},
		"BeyondLimit": {"Neither is one above the limit.", new(money.Micros(80)), 100, 50, []money.Micros{100, 80}},
	} {
		c := Credit{Limit: tc.limit}.Allow(tc.booked, tc.left)
		if diff := cmp.Diff(tc.want, []money.Micros{c.Available, *c.Limit}); diff != "" {
			t.Errorf("%s: %s -want, +got:\n%s", name, tc.reason, diff)
		}
	}
}

func TestUnused(t *testing.T) {
	c := decode[Credit](t, `{"id": "launch", "amount": "150", "currency": "EUR", "until": "2027-01"}`)
	for name, tc := range map[string]struct {
		month bill.Month
		used  money.Micros
		want  []money.Micros // Left and expired.
	}{
		"LastMonth": {january, 100e6, []money.Micros{50e6, 0}},
		"Expired":   {february, 100e6, []money.Micros{0, 50e6}},
		"Overdrawn": {january, 170e6, []money.Micros{0, 0}},
	} {
		left, expired, err := c.Unused(tc.month, tc.used)
		if diff := cmp.Diff(tc.want, []money.Micros{left, expired}); err != nil || diff != "" {
			t.Errorf("%s: error %v; -want, +got:\n%s", name, err, diff)
		}
	}
}

func TestBalancesOfAnAccount(t *testing.T) {
	a := decode[Account](t, `{"uid": "acme", "credits": [
		{"id": "used-up-now", "amount": "100", "currency": "EUR"},
		{"id": "used-up-before", "amount": "100", "currency": "EUR"},
		{"id": "ends", "amount": "100", "currency": "EUR", "until": "2027-02"},
		{"id": "ended", "amount": "100", "currency": "EUR", "until": "2027-01"},
		{"id": "dollars", "amount": "100", "currency": "USD"}]}`)
	key := func(id, currency string) CreditKey { return CreditKey{AccountUID: "acme", ID: id, Currency: currency} }
	drawn := Balances{key("used-up-now", "EUR"): 100e6, key("used-up-before", "EUR"): 120e6, key("ends", "EUR"): 30e6, key("dollars", "EUR"): 5e6}

	left, err := Remaining([]Account{a}, drawn)
	wantLeft := Balances{key("used-up-now", "EUR"): 0, key("used-up-before", "EUR"): -20e6, key("ends", "EUR"): 70e6, key("ended", "EUR"): 100e6, key("dollars", "USD"): 100e6}
	if diff := cmp.Diff(wantLeft, left); err != nil || diff != "" {
		t.Errorf("remaining: error %v; -want, +got:\n%s", err, diff)
	}

	s := &statement.Statement{Period: february, Currency: "EUR", Lines: []statement.Line{{LineKey: statement.LineKey{Kind: bill.KindPrepaid, TermID: "used-up-now"}}}}
	shown, err := a.StatementBalances(s, drawn)
	wantShown := []statement.Balance{{ID: "ends", Granted: 100e6, Expired: 70e6, Until: february}, {ID: "used-up-now", Granted: 100e6}}
	if diff := cmp.Diff(wantShown, shown); err != nil || diff != "" {
		t.Errorf("on a statement: error %v; -want, +got:\n%s", err, diff)
	}
}
