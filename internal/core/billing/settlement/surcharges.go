package settlement

import (
	"cmp"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// addSurcharges returns a line for each account, surcharge and currency. It records the currency
// of each minimum that is due, so that late charges cannot change it.
func (s *settling) addSurcharges() (due []Line, _ error) {
	for i := range s.contractResult.Record.Accounts {
		a := &s.contractResult.Record.Accounts[i]
		a.Surcharges = slices.Clone(a.Surcharges)
		for j := range a.Surcharges {
			amounts, err := s.surcharge(a, &a.Surcharges[j])
			if err != nil {
				return nil, err
			}
			for _, currency := range slices.Sorted(maps.Keys(amounts)) {
				if amount := amounts[currency]; amount != 0 {
					due = append(due, Line{Kind: bill.KindSurcharge, Period: s.month, Currency: currency, Amount: amount, AccountUID: a.UID, TermID: a.Surcharges[j].ID})
				}
			}
		}
	}
	return due, nil
}

// surcharge returns the amounts of one surcharge by currency, and sets its Currency if needed.
func (s *settling) surcharge(a *contract.Account, term *contract.Surcharge) (map[string]money.Micros, error) {
	owed := s.contractResult.Owed[a.UID]
	covered := Surcharged(s.contract.Record, term, owed)
	amounts := map[string]money.Micros{}
	for _, currency := range currenciesOf(covered) {
		base, err := sum(covered, currency)
		if err != nil {
			return nil, err
		}
		if amounts[currency], err = term.Of(base); err != nil {
			return nil, err
		}
	}
	if !term.HasMinimum() || !minimumsApply(a, s.month, owed) {
		return amounts, nil
	}
	least, err := term.Least()
	if err != nil {
		return nil, err
	}
	term.Currency = cmp.Or(term.Currency, s.minimumCurrency(covered, owed))
	amounts[term.Currency] = max(amounts[term.Currency], least)
	return amounts, nil
}

// Surcharged returns those of an account's lines that a surcharge is a percentage of.
func Surcharged(r contract.Record, term *contract.Surcharge, lines []Line) (covered []Line) {
	for _, l := range lines {
		if l.Kind.Step() < bill.KindSurcharge.Step() && term.Cover(r.Item(l.UID, l.Meter)) {
			covered = append(covered, l)
		}
	}
	return covered
}

// minimumCurrency returns the only currency of the covered lines or, without any, of all that are
// owed. Otherwise it returns that of the Contract.
func (s *settling) minimumCurrency(covered, owed []Line) string {
	currencies := currenciesOf(covered)
	if len(currencies) == 0 {
		currencies = currenciesOf(owed)
	}
	if len(currencies) == 1 {
		return currencies[0]
	}
	return cmp.Or(s.contract.Currency, bill.UnknownCurrency)
}

// currenciesOf returns those of the lines that have an amount.
func currenciesOf(lines []Line) (currencies []string) {
	for _, l := range lines {
		if l.Amount != 0 && !slices.Contains(currencies, l.Currency) {
			currencies = append(currencies, l.Currency)
		}
	}
	return currencies
}
