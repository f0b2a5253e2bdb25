package settlement

import (
	"cmp"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A stepKey identifies the lines of a month that one statement line adds up.
type stepKey struct {
	kind     bill.Kind
	payer    string // The uid of the account or, unless the kind is per account, of the Subscription.
	source   meter.Name
	termID   string
	currency string
}

// An Explanation gives the details of the statement lines that follow from one month's contracts.
type Explanation struct {
	platform contract.Platform
	accounts map[string]*contract.Account
	pools    map[stepKey]*Pool
	due      map[stepKey]money.Micros
	bases    map[stepKey]money.Micros // What a discount or a surcharge is a percentage of, or a shortfall adds to.
}

// Explain indexes the result.
func (r ContractResult) Explain() Explanation {
	e := Explanation{platform: r.Record.Platform, accounts: map[string]*contract.Account{}, pools: map[stepKey]*Pool{}, due: map[stepKey]money.Micros{}, bases: map[stepKey]money.Micros{}}
	for i := range r.Pools {
		p := &r.Pools[i]
		for _, uid := range p.UIDs {
			e.pools[stepKey{kind: bill.KindTerms, payer: uid, source: p.Meter, currency: p.Currency}] = p
		}
	}
	for _, l := range r.Due {
		key := stepKey{kind: l.Kind, payer: l.AccountUID, termID: l.TermID, currency: l.Currency}
		if !l.Kind.PerAccount() {
			key.payer = l.UID
			key.source = l.Meter
		}
		e.due[key] += l.Amount
	}
	for i := range r.Record.Accounts {
		a := &r.Record.Accounts[i]
		e.accounts[a.UID] = a
		for _, l := range r.Owed[a.UID] {
			if l.Kind.Step() < bill.KindShortfall.Step() {
				e.bases[stepKey{kind: bill.KindShortfall, payer: a.UID, currency: l.Currency}] += l.Amount
			}
			d := a.Discount(r.Record.Item(l.UID, l.Meter))
			if d != nil && l.Kind.Step() < bill.KindDiscount.Step() {
				e.bases[stepKey{kind: bill.KindDiscount, payer: a.UID, termID: d.ID, currency: l.Currency}] += l.Amount
			}
		}
		e.addSurcharged(r, a)
	}
	return e
}

func (e Explanation) addSurcharged(r ContractResult, a *contract.Account) {
	for i := range a.Surcharges {
		term := &a.Surcharges[i]
		for _, l := range Surcharged(r.Record, term, r.Owed[a.UID]) {
			e.bases[stepKey{kind: bill.KindSurcharge, payer: a.UID, termID: term.ID, currency: l.Currency}] += l.Amount
		}
	}
}

// Details explains a contract line of the month on the statement s. shown reports whether the
// readers of s may see the figures of a pool of several Subscriptions.
func (e Explanation) Details(s *statement.Statement, l *statement.Line, shown func(*Pool) bool) statement.LineDetails {
	key := stepKey{kind: l.Kind, payer: s.AccountUID, termID: l.TermID, currency: s.Currency}
	if !l.Kind.PerAccount() {
		key.payer = l.UID
		key.source = l.Source()
	}
	d := statement.LineDetails{OtherLines: otherLines(s, l)}
	d.Earlier = bill.Micros(e.due[key]) - l.Exact - d.OtherLines
	account := cmp.Or(e.accounts[s.AccountUID], &contract.Account{})
	discount := slices.IndexFunc(account.Discounts, func(d contract.Discount) bool { return d.ID == l.TermID })
	surcharge := slices.IndexFunc(account.Surcharges, func(s contract.Surcharge) bool { return s.ID == l.TermID })
	switch pool := e.pools[key]; {
	case pool != nil && (len(pool.UIDs) == 1 || shown(pool)):
		d.Terms = pool.details()
	case l.Kind == bill.KindShared:
		d.DisplayName = e.platform.DisplayName(l.TermID)
	case l.Kind == bill.KindDiscount && discount >= 0:
		d.Percent = account.Discounts[discount].Percent
		d.Meters = account.Discounts[discount].Meters
		d.Offerings = account.Discounts[discount].Offerings
		d.Base = bill.Micros(e.bases[key])
	case l.Kind == bill.KindSurcharge && surcharge >= 0:
		term := &account.Surcharges[surcharge]
		d.DisplayName = term.DisplayName
		d.Percent = term.Percent
		d.Meters = term.Meters
		d.Offerings = term.Offerings
		d.Base = bill.Micros(e.bases[key])
		if share, err := term.Of(e.bases[key]); err == nil && share < e.due[key] {
			d.Minimum = bill.Micros(e.due[key])
		}
	case l.Kind == bill.KindShortfall && account.Minimum != nil:
		minimum, _ := account.Minimum.Micros() // Settle has checked it.
		d.Minimum = bill.Micros(minimum)
		d.Base = bill.Micros(e.bases[key])
	}
	return d
}

// otherLines adds up the lines of s that differ from l only in their adjustment.
func otherLines(s *statement.Statement, l *statement.Line) (sum bill.Micros) {
	if l.Period == s.Period { // Only the close books the contracts of an open month.
		return 0
	}
	for i := range s.Lines {
		other := &s.Lines[i]
		if other.Kind == l.Kind && other.UID == l.UID && other.Period == l.Period && other.TermID == l.TermID &&
			other.Source() == l.Source() && other.AdjustmentID != l.AdjustmentID {
			sum += other.Exact
		}
	}
	return sum
}

func (p *Pool) details() *statement.MonthlyTerms {
	t := &statement.MonthlyTerms{Quantity: p.Quantity, Charged: bill.Micros(p.Charged), Included: p.Terms.Included, Payable: p.Weighted, MonthHours: p.MonthHours}
	due := new(big.Rat).Quo(p.Weighted.Mul(decimal.FromInt(int64(p.Charged))).Rat(), p.Quantity.Rat())
	if micros, err := money.Floor(due); err == nil {
		t.Due = bill.Micros(micros)
	}
	if len(p.UIDs) > 1 {
		t.Pooled = len(p.UIDs)
	}
	if !p.Rounded.Equal(p.Quantity) {
		t.Rounded = p.Rounded
	}
	t.Tiers = p.Terms.Tiers.Reached(p.Billable)
	return t
}
