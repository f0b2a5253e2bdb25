package statements

import (
	"context"
	"encoding/json"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

func (c closeCheck) detailed() bool { return c.FormatVersion >= statement.DetailedFormat }

// checkDetails compares the quantities and prices with their lines and charges, the tenant with the
// Subscriptions and the credit left with the adjustments. charges and dropped are the
// results of readCharges.
func (c closeCheck) checkDetails(ctx context.Context, snap *store.Snapshot, d directory, charges []chargeSum, dropped func(statement.LineKey) bool) error {
	if !c.detailed() {
		return nil
	}
	prices, err := readPrices(ctx, snap, charges, c.AssumedCurrency)
	if err != nil {
		return err
	}
	drawn, err := snap.Drawn(ctx, c.Period)
	if err != nil {
		return err
	}
	for i := range c.stored {
		s := &c.stored[i]
		if want := d.tenant(s); s.Tenant != want {
			c.reportf("%s names the tenant %q; its Subscriptions had %q", s.Number, s.Tenant, want)
		}
		for j := range s.Lines {
			if l := &s.Lines[j]; l.Kind == bill.KindCharge && (c.uid == "" || l.UID == c.uid) {
				c.checkPrices(s, l, prices, dropped(l.LineKey))
			}
		}
		for _, b := range s.Credits {
			c.checkBalance(s, b, bill.Micros(drawn[contract.CreditKey{AccountUID: s.AccountUID, ID: b.ID, Currency: s.Currency}]))
		}
	}
	return nil
}

func (c closeCheck) checkBalance(s *statement.Statement, b statement.Balance, drawn bill.Micros) {
	want := b.After(s, drawn)
	if b.Left != want.Left {
		c.reportf("%s shows %d micros left of credit %s; the adjustments leave %d", s.Number, b.Left, b.ID, want.Left)
	}
	if b.Expired != want.Expired {
		c.reportf("%s shows %d micros of credit %s as expired; the adjustments give %d", s.Number, b.Expired, b.ID, want.Expired)
	}
}

func (c closeCheck) checkPrices(s *statement.Statement, l *statement.Line, list priceList, dropped bool) {
	var sum bill.Micros
	for _, p := range l.Prices {
		sum += p.Exact
		if dropped && !multiplies(p) {
			c.reportf("%s has line %d with %s × %s, which is not %d micros", s.Number, l.Position, p.Quantity, p.UnitPrice, p.Exact)
		}
	}
	if sum != l.Exact {
		c.reportf("%s has line %d of %d micros, but its prices add up to %d", s.Number, l.Position, l.Exact, sum)
	}
	if dropped {
		return
	}
	if l.FeePeriod == "" { // The Offering can be recorded after the close.
		list.fees = nil
	}
	want := list.details(s.Currency, l)
	if l.Ended.At.IsZero() { // A deactivation can also be recorded after the close.
		want.Ended = statement.Ending{}
	}
	if l.Source() == meter.Subscription && len(want.Prices) == len(l.Prices) && list.fees[l.UID].Ended() {
		// A deactivation that was recorded after the close can have an earlier date.
		for i, p := range l.Prices {
			if p.To.After(want.Prices[i].To) && !p.To.After(l.Period.End()) {
				want.Prices[i].To = p.To
			}
		}
	}
	c.compareDetails(s, l, want)
}

// multiplies reports whether quantity times price gives the amount. Each hour's amount was
// rounded down to a micro, and its quantity to 12 places.
func multiplies(p statement.Price) bool {
	if p.UnitPrice == nil {
		return true
	}
	const hours = 31 * 24
	micro := decimal.FromMicros(1)
	tolerance := micro.Add(p.UnitPrice.Mul(micro).Mul(micro)).Mul(decimal.FromInt(2 * hours))
	product := p.Quantity.Mul(*p.UnitPrice)
	amount := decimal.FromMicros(int64(p.Exact))
	return product.Sub(amount).Cmp(tolerance) <= 0 && amount.Sub(product).Cmp(tolerance) <= 0
}

// checkContractDetails compares the details of the contract lines of one month with its settlement.
func (c closeCheck) checkContractDetails(result settlement.ContractResult) {
	explained := result.Explain()
	period := result.Record.Period.Month()
	id := statement.Optional(statement.ContractID(c.Period))
	credits := map[contract.CreditKey]contract.Credit{}
	for _, a := range result.Record.Accounts {
		for _, credit := range a.Credits {
			credits[credit.Key(a.UID)] = credit
		}
	}
	for i := range c.stored {
		s := &c.stored[i]
		for j := range s.Lines {
			// With --subscription, the other Subscriptions of an account were not read.
			if l := &s.Lines[j]; l.AdjustmentID == id && l.Period == period && (c.uid == "" || l.UID == c.uid && s.AccountUID == "") {
				// Whether one namespace had a whole pool depends on uids that can be recorded after the close.
				shown := func(p *settlement.Pool) bool {
					if p.AccountUID == "" {
						return l.Terms != nil
					}
					return p.AccountUID == s.AccountUID
				}
				c.compareDetails(s, l, explained.Details(s, l, shown))
			}
		}
		if period == s.Period {
			c.checkGrants(s, credits)
		}
	}
}

// checkGrants compares the credits that a statement shows with those that its month had.
func (c closeCheck) checkGrants(s *statement.Statement, credits map[contract.CreditKey]contract.Credit) {
	for _, b := range s.Credits {
		credit, recorded := credits[contract.CreditKey{AccountUID: s.AccountUID, ID: b.ID, Currency: s.Currency}]
		if !recorded {
			continue
		}
		want, _ := credit.Micros() // The close has checked it.
		if bill.Micros(want) != b.Granted {
			c.reportf("%s shows %d micros granted as credit %s; the account had %d", s.Number, b.Granted, b.ID, want)
		}
		if credit.Recurring != b.Recurring {
			c.reportf("%s shows credit %s with recurring: %t; the account had %t", s.Number, b.ID, b.Recurring, credit.Recurring)
		}
	}
}

func (c closeCheck) compareDetails(s *statement.Statement, l *statement.Line, want statement.LineDetails) {
	shown, _ := json.Marshal(l.LineDetails) //nolint:errchkjson // They were decoded from JSON.
	recorded, _ := json.Marshal(want)       //nolint:errchkjson // As above.
	if string(shown) != string(recorded) {
		c.reportf("%s has line %d with the details %s; the records give %s", s.Number, l.Position, shown, recorded)
	}
}
