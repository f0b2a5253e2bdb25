package settlement

import (
	"cmp"
	"errors"
	"maps"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Contract holds the inputs for a month's monthly terms, discounts, minimums and credits.
type Contract struct {
	contract.Record

	// Base are the month's charges, corrections, re-ratings and booked idle shares, and Booked
	// the lines of earlier settlements of the Contract.
	Base, Booked []Line

	// Terms returns a Subscription's monthly terms for a source.
	Terms func(uid string, source meter.Name) Terms

	// Balances are what is left of each credit after all that is booked. If nil, the credits'
	// Available amounts apply, as when a close is verified.
	Balances map[contract.CreditKey]money.Micros
}

// Terms are monthly terms, or none if Monthly is nil. Terms for a whole account add up the
// Subscriptions that have the same Offering and an equal Monthly pointer, and the same
// account or, without one, the same Namespace.
type Terms struct {
	Monthly             *contract.Monthly
	Offering, Namespace string
}

// A ContractResult is the settlement of a Contract.
type ContractResult struct {
	Record contract.Record // With what was available of each credit.
	Due    []Line          // Including what is booked already.
	Pools  []Pool
	Owed   map[string][]Line // By account uid: the amounts before discounts.
}

// A Pool is the usage to which monthly terms were applied together.
type Pool struct {
	contract.Weighing

	UIDs       []string
	AccountUID string // Set if the pool is that of a BillingAccount.
	Meter      meter.Name
	Currency   string
	Terms      *contract.Monthly
	Charged    money.Micros // Before the terms.
}

// settle applies the steps in order. It adds to drawn what the month takes from each credit
// beyond what is booked.
func (c *Contract) settle(idle []Line, drawn map[contract.CreditKey]money.Micros) (ContractResult, error) {
	r := ContractResult{Record: c.Record}
	var err error
	if r.Due, r.Pools, err = c.applyTerms(); err != nil {
		return r, err
	}
	owed := map[string][]Line{} // By account uid.
	for _, lines := range [][]Line{c.Base, r.Due, idle} {
		for _, l := range lines {
			if account := c.Members[l.UID]; account != "" {
				owed[account] = append(owed[account], l)
			}
		}
	}
	r.Owed = owed
	booked := map[contract.CreditKey]money.Micros{}
	for _, l := range c.Booked {
		if l.Kind == statement.Prepaid {
			booked[l.Credit()] -= l.Amount
		}
	}
	r.Record.Accounts = slices.Clone(c.Accounts)
	for i := range r.Record.Accounts {
		a := accountMonth{Account: &r.Record.Accounts[i], contract: c}
		a.setAvailable(booked, drawn)
		lines, err := a.settle(owed[a.UID])
		if err != nil {
			return r, err
		}
		r.Due = append(r.Due, lines...)
	}
	for key, amount := range booked {
		drawn[key] -= amount
	}
	for _, l := range r.Due {
		if l.Kind == statement.Prepaid {
			drawn[l.Credit()] -= l.Amount
		}
	}
	return r, nil
}

// Credit returns the credit that a line of kind Prepaid draws on.
func (l Line) Credit() contract.CreditKey {
	return contract.CreditKey{AccountUID: l.AccountUID, ID: l.TermID, Currency: l.Currency}
}

// applyTerms returns what monthly terms add to the charges. A pool with the quantity Q, the
// weighted quantity W and the charges A costs A × W ÷ Q.
func (c *Contract) applyTerms() (due []Line, pools []Pool, err error) {
	type poolKey struct {
		terms                  *contract.Monthly
		uid, account, currency string
		offering, namespace    string
		source                 meter.Name
	}
	var keys []poolKey
	members := map[poolKey][]Line{}
	for _, l := range c.Base {
		if l.Kind != statement.Charge && l.Kind != statement.Rerate {
			continue
		}
		t := c.Terms(l.UID, l.Meter)
		key := poolKey{terms: t.Monthly, source: l.Meter, currency: l.Currency}
		switch {
		case t.Monthly == nil:
			continue
		case !t.Monthly.PerAccount():
			key.uid = l.UID
		case c.Members[l.UID] != "":
			key.offering = t.Offering
			key.account = c.Members[l.UID]
		default:
			key.offering = t.Offering
			key.namespace = t.Namespace
		}
		if members[key] == nil {
			keys = append(keys, key)
		}
		members[key] = append(members[key], l)
	}
	for _, key := range keys {
		pool := Pool{AccountUID: key.account, Meter: key.source, Currency: key.currency, Terms: key.terms}
		lines := members[key]
		for _, l := range lines {
			pool.Quantity = pool.Quantity.Add(l.Quantity)
			if pool.Charged, err = money.Sum(pool.Charged, l.Amount); err != nil {
				return nil, nil, err
			}
			pool.UIDs = append(pool.UIDs, l.UID)
		}
		if pool.Quantity.Sign() <= 0 {
			continue
		}
		pool.Weighing = key.terms.Weigh(pool.Quantity)
		pool.UIDs = slices.Compact(slices.Sorted(slices.Values(pool.UIDs)))
		factor := new(big.Rat).Quo(pool.Weighted.Sub(pool.Quantity).Rat(), pool.Quantity.Rat())
		if lines, err = apportion(lines, Line{Kind: statement.Terms, AccountUID: key.account}, factor); err != nil {
			return nil, nil, err
		}
		due = append(due, lines...)
		pools = append(pools, pool)
	}
	return due, pools, nil
}

// apportion returns factor times the amount of each Subscription and source in lines, which
// have one month and currency, with the kind and term of like. It rounds running totals down,
// meter by meter, so neither the sum nor a meter's part depends on how Subscriptions split the amount.
func apportion(lines []Line, like Line, factor *big.Rat) ([]Line, error) {
	for i, l := range lines {
		like.UID = l.UID
		like.VersionID = l.VersionID
		like.Period = l.Period
		like.Meter = l.Meter
		like.Currency = l.Currency
		like.Amount = l.Amount
		lines[i] = like
	}
	parts, err := Difference(lines, nil)
	slices.SortStableFunc(parts, func(a, b Line) int { return cmp.Compare(a.Meter.Meter(), b.Meter.Meter()) })
	var (
		total, scaled big.Int
		before        money.Micros
	)
	for i := range parts {
		total.Add(&total, big.NewInt(int64(parts[i].Amount)))
		after, overflow := money.FloorDiv(scaled.Mul(&total, factor.Num()), factor.Denom())
		parts[i].Amount = after - before
		before = after
		err = errors.Join(err, overflow)
	}
	return slices.DeleteFunc(parts, func(l Line) bool { return l.Amount == 0 }), err
}

// An accountMonth settles one account.
type accountMonth struct {
	*contract.Account

	contract *Contract
}

// setAvailable decides how much of each credit the month can use. A month that is settled
// again keeps what it has drawn, and gets no more than it could have had at its close.
func (a accountMonth) setAvailable(booked, drawn map[contract.CreditKey]money.Micros) {
	if a.contract.Balances == nil {
		return
	}
	a.Credits = slices.Clone(a.Credits)
	for i := range a.Credits {
		c := &a.Credits[i]
		key := contract.CreditKey{AccountUID: a.UID, ID: c.ID, Currency: c.Currency}
		c.Available = booked[key] + max(0, a.contract.Balances[key]-drawn[key])
		if c.Limit == nil {
			c.Limit = new(c.Available)
		}
		c.Available = max(booked[key], min(c.Available, *c.Limit))
	}
}

// settle returns the discounts, the shortfall and the draws for the account's lines.
func (a accountMonth) settle(owed []Line) ([]Line, error) {
	byCurrency := map[string][]Line{}
	for _, l := range owed {
		byCurrency[l.Currency] = append(byCurrency[l.Currency], l)
	}
	// A closing fee can be due in a month after the account's deletion.
	active := (a.DeletedAt.IsZero() || a.DeletedAt.After(a.contract.Period.From)) &&
		slices.ContainsFunc(owed, func(l Line) bool { return l.Kind == statement.Charge })
	minimum := a.Minimum
	if !active && !a.OwesMinimum(a.contract.Period.Month()) {
		minimum = nil
	}
	if minimum != nil && byCurrency[minimum.Currency] == nil {
		byCurrency[minimum.Currency] = []Line{}
	}
	var due []Line
	for _, currency := range slices.Sorted(maps.Keys(byCurrency)) {
		discounts, err := a.discounts(byCurrency[currency])
		if err != nil {
			return nil, err
		}
		rest, err := a.finish(slices.Concat(byCurrency[currency], discounts), currency, minimum)
		if err != nil {
			return nil, err
		}
		due = append(append(due, discounts...), rest...)
	}
	return due, nil
}

func (a accountMonth) discounts(owed []Line) (due []Line, err error) {
	reduced := map[*contract.Discount][]Line{}
	for _, l := range owed {
		if d := a.Discount(l.Meter); d != nil {
			reduced[d] = append(reduced[d], l)
		}
	}
	for i := range a.Discounts {
		d := &a.Discounts[i]
		factor := new(big.Rat).Quo(d.Percent.Rat(), big.NewRat(-100, 1))
		lines, overflow := apportion(reduced[d], Line{Kind: statement.Discount, AccountUID: a.UID, TermID: d.ID}, factor)
		due = append(due, lines...)
		err = cmp.Or(err, overflow)
	}
	return due, err
}

// finish returns the shortfall and the draws for the discounted lines of one currency.
func (a accountMonth) finish(owed []Line, currency string, minimum *contract.Minimum) (due []Line, err error) {
	add := func(kind statement.Kind, termID string, amount money.Micros) {
		if amount != 0 {
			due = append(due, Line{Kind: kind, Period: a.contract.Period.Month(), Currency: currency, Amount: amount, AccountUID: a.UID, TermID: termID})
		}
	}
	var total money.Micros
	byMeter := map[meter.Name]money.Micros{}
	for _, l := range owed {
		if total, err = money.Sum(total, l.Amount); err != nil {
			return nil, err
		}
		byMeter[l.Meter.Meter()] += l.Amount
	}
	if minimum != nil && minimum.Currency == currency {
		least, err := minimum.Micros()
		if err != nil {
			return nil, err
		}
		if total < least {
			add(statement.Shortfall, "", least-total)
			byMeter[""] = byMeter[""] + least - total
			total = least
		}
	}
	credits := slices.DeleteFunc(slices.Clone(a.Credits), func(c contract.Credit) bool { return c.Currency != currency })
	for i, amount := range contract.Draw(credits, byMeter, total) {
		add(statement.Prepaid, credits[i].ID, -amount)
	}
	return due, nil
}
