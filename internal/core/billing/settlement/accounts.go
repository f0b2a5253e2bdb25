package settlement

import (
	"maps"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// applyDiscounts returns a line for each Subscription and source that a discount reduces.
func (s *settling) applyDiscounts() (due []Line, _ error) {
	type key struct {
		discount *contract.Discount
		currency string
	}
	for i := range s.contract.Accounts {
		a := &s.contract.Accounts[i]
		var keys []key
		reduced := map[key][]Line{}
		for _, l := range s.contractResult.Owed[a.UID] {
			k := key{discount: a.Discount(s.contract.Item(l.UID, l.Meter)), currency: l.Currency}
			if k.discount == nil {
				continue
			}
			if reduced[k] == nil {
				keys = append(keys, k)
			}
			reduced[k] = append(reduced[k], l)
		}
		order := byMeterName
		if a.SplitsMeters() {
			order = func(x, y Line) int { return s.contract.Item(x.UID, x.Meter).Compare(s.contract.Item(y.UID, y.Meter)) }
		}
		for _, k := range keys {
			factor := new(big.Rat).Quo(k.discount.Percent.Rat(), big.NewRat(-100, 1))
			lines, err := apportion(reduced[k], Line{Kind: bill.KindDiscount, AccountUID: a.UID, TermID: k.discount.ID}, factor, order)
			if err != nil {
				return nil, err
			}
			due = append(due, lines...)
		}
	}
	return due, nil
}

// addShortfalls returns a line for each account that owes less than its minimum.
func (s *settling) addShortfalls() (due []Line, _ error) {
	for i := range s.contract.Accounts {
		a := &s.contract.Accounts[i]
		owed := s.contractResult.Owed[a.UID]
		if a.Minimum == nil || !minimumsApply(a, s.month, owed) {
			continue
		}
		least, err := a.Minimum.Micros()
		if err != nil {
			return nil, err
		}
		total, err := sum(owed, a.Minimum.Currency)
		if err != nil {
			return nil, err
		}
		if total < least {
			due = append(due, Line{Kind: bill.KindShortfall, Period: s.month, Currency: a.Minimum.Currency, Amount: least - total, AccountUID: a.UID})
		}
	}
	return due, nil
}

// minimumsApply reports whether the account either existed at the end of the month or has charges
// in it. A closing fee in a month after the account's deletion does not count.
func minimumsApply(a *contract.Account, month bill.Month, owed []Line) bool {
	if a.ExistedAtEndOf(month) {
		return true
	}
	deletedBefore := !a.DeletedAt.IsZero() && !a.DeletedAt.After(month.Start())
	return !deletedBefore && slices.ContainsFunc(owed, func(l Line) bool { return l.Kind == bill.KindCharge })
}

// drawCredits returns what prepaid credits pay, and records what was available of each.
func (s *settling) drawCredits() (due []Line, _ error) {
	booked := Draws(s.contract.Booked)
	accounts := s.contractResult.Record.Accounts
	for i := range accounts {
		a := &accounts[i]
		if err := s.allowCredits(a, booked); err != nil {
			return nil, err
		}
		lines, err := s.draw(a)
		if err != nil {
			return nil, err
		}
		due = append(due, lines...)
	}
	for key, amount := range booked {
		s.drawn[key] -= amount
	}
	for key, amount := range Draws(due) {
		s.drawn[key] += amount
	}
	return due, nil
}

// allowCredits replaces the account's credits with copies that have what is available to the month.
func (s *settling) allowCredits(a *contract.Account, booked contract.Balances) (err error) {
	others := s.contract.Credits
	if others == nil {
		return nil
	}
	a.Credits = slices.Clone(a.Credits)
	for i, c := range a.Credits {
		key := c.Key(a.UID)
		usage := contract.Usage{Earlier: others.Earlier[key] + s.drawn[key], Own: booked[key], Fixed: others.Fixed[key]}
		if a.Credits[i], err = c.Allow(usage); err != nil {
			return err
		}
	}
	return nil
}

// draw returns the draws of one account. A credit pays only amounts in its currency.
func (s *settling) draw(a *contract.Account) (due []Line, _ error) {
	owed := s.contractResult.Owed[a.UID]
	byCurrency := map[string][]contract.Credit{}
	for _, c := range a.Credits {
		byCurrency[c.Currency] = append(byCurrency[c.Currency], c)
	}
	for _, currency := range slices.Sorted(maps.Keys(byCurrency)) {
		total, err := sum(owed, currency)
		if err != nil {
			return nil, err
		}
		byItem := map[contract.Item]money.Micros{}
		for _, l := range owed {
			if l.Currency == currency {
				byItem[s.contract.Item(l.UID, l.Meter)] += l.Amount
			}
		}
		credits := byCurrency[currency]
		for i, amount := range contract.Draw(credits, byItem, total) {
			if amount != 0 {
				due = append(due, Line{Kind: bill.KindPrepaid, Period: s.month, Currency: currency, Amount: -amount, AccountUID: a.UID, TermID: credits[i].ID})
			}
		}
	}
	return due, nil
}

// sum adds up the lines in one currency.
func sum(lines []Line, currency string) (total money.Micros, err error) {
	for _, l := range lines {
		if l.Currency != currency {
			continue
		}
		if total, err = money.Sum(total, l.Amount); err != nil {
			return 0, err
		}
	}
	return total, nil
}

// Draws returns what the lines take from each prepaid credit.
func Draws(lines []Line) contract.Balances {
	drawn := contract.Balances{}
	for _, l := range lines {
		if l.Kind == bill.KindPrepaid {
			drawn[l.Credit()] -= l.Amount
		}
	}
	return drawn
}

// DrawsFor is like Draws, for the lines of one month.
func DrawsFor(month bill.Month, lines []Line) contract.Balances {
	var own []Line
	for _, l := range lines {
		if l.Kind == bill.KindPrepaid && l.Period == month {
			own = append(own, l)
		}
	}
	return Draws(own)
}

// LimitDraws returns the lines that a re-rating of a closed month books, with each new draw
// limited to what its month still owes in unbooked. The difference that the re-rating makes can
// exceed that while other changes of the month await the next close, and would overdraw the credit.
func LimitDraws(difference, unbooked []Line) (limited []Line) {
	type monthlyDraw struct {
		month  bill.Month
		credit contract.CreditKey
	}
	due := map[monthlyDraw]money.Micros{}
	for _, l := range unbooked {
		if l.Kind == bill.KindPrepaid {
			due[monthlyDraw{l.Period, l.Credit()}] -= l.Amount
		}
	}
	for _, l := range difference {
		if l.Kind == bill.KindPrepaid && l.Amount < 0 {
			draw := min(-l.Amount, due[monthlyDraw{l.Period, l.Credit()}])
			l.Amount = -max(0, draw)
		}
		if l.Amount != 0 {
			limited = append(limited, l)
		}
	}
	return limited
}
