package contract

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

func TestAllow(t *testing.T) {
	credit := decode[Credit](t, `{"id": "launch", "amount": "150", "currency": "EUR"}`)
	for name, tc := range map[string]struct {
		reason string
		usage  Usage
		want   money.Micros
	}{
		"Unused":    {"The first month can use all of it.", Usage{}, 150e6},
		"Rest":      {"A month gets what the earlier ones leave.", Usage{Earlier: 100e6}, 50e6},
		"Overdrawn": {"A credit that was lowered pays nothing more.", Usage{Earlier: 170e6}, 0},
		"Yields":    {"A month returns what an earlier one now needs.", Usage{Earlier: 140e6, Own: 50e6}, 10e6},
		"Fixed":     {"What a dropped later month drew is gone.", Usage{Own: 100e6, Fixed: 30e6}, 120e6},
		"ToppedUp":  {"A dropped month that drew on a top-up takes nothing back.", Usage{Own: 100e6, Fixed: 400e6}, 100e6},
	} {
		got, err := credit.Allow(tc.usage)
		if err != nil || got.Available != tc.want {
			t.Errorf("%s: got %d and error %v, want %d. %s", name, got.Available, err, tc.want, tc.reason)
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

	s := &statement.Statement{Period: february, Currency: "EUR", Lines: []statement.Line{{LineKey: statement.LineKey{Kind: bill.KindPrepaid, TermID: "used-up-now"}}}}
	shown, err := a.StatementBalances(s, drawn)
	wantShown := []statement.Balance{{ID: "ends", Granted: 100e6, Expired: 70e6, Until: february}, {ID: "used-up-now", Granted: 100e6}}
	if diff := cmp.Diff(wantShown, shown); err != nil || diff != "" {
		t.Errorf("on a statement: error %v; -want, +got:\n%s", err, diff)
	}
}
