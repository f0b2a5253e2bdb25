package contract

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// Balances hold an amount for each prepaid credit.
type Balances map[CreditKey]money.Micros

// Remaining returns what is left of each of the accounts' credits after what was drawn. It is
// negative if a credit was lowered below that. The only error is [money.ErrOverflow].
func Remaining(accounts []Account, drawn Balances) (Balances, error) {
	left := Balances{}
	for _, a := range accounts {
		for _, c := range a.Credits {
			granted, err := c.Micros()
			if err != nil {
				return nil, err
			}
			key := c.Key(a.UID)
			left[key] = granted - drawn[key]
		}
	}
	return left, nil
}

// Unused returns what remains of the credit in a month after used was taken from it. That
// counts as left until the credit's last month is over, and as expired afterwards. The only
// error is [money.ErrOverflow].
func (c Credit) Unused(month bill.Month, used money.Micros) (left, expired money.Micros, err error) {
	granted, err := c.Micros()
	if err != nil {
		return 0, 0, err
	}
	unused := max(0, granted-used)
	if c.EndsBefore(month) {
		return 0, unused, nil
	}
	return unused, 0, nil
}

// Allow returns the credit with what a month can use of it. booked is what the month has drawn
// so far, and left what no month has drawn. A month that is settled again keeps what it has
// drawn, and gets no more than it could have had at its close.
func (c Credit) Allow(booked, left money.Micros) Credit {
	available := booked + max(0, left)
	if c.Limit == nil {
		c.Limit = &available
	}
	c.Available = max(booked, min(available, *c.Limit))
	return c
}

// StatementBalances returns the credits that a statement of the account shows, by id: those
// that it uses, and those that can still pay its month or a later one. drawn includes the
// statement's own draws. The only error is [money.ErrOverflow].
func (a *Account) StatementBalances(s *statement.Statement, drawn Balances) (all []statement.Balance, _ error) {
	for _, c := range a.Credits {
		granted, err := c.Micros()
		if err != nil {
			return nil, err
		}
		if c.Currency != s.Currency {
			continue
		}
		taken := drawn[c.Key(a.UID)]
		used := slices.ContainsFunc(s.Lines, func(l statement.Line) bool { return l.Kind == bill.KindPrepaid && l.TermID == c.ID })
		usable := taken < granted && !c.EndsBefore(s.Period)
		if used || usable {
			b := statement.Balance{ID: c.ID, Granted: bill.Micros(granted), From: c.From, Until: c.Until}
			all = append(all, b.After(s.Period, bill.Micros(taken)))
		}
	}
	slices.SortFunc(all, func(x, y statement.Balance) int { return cmp.Compare(x.ID, y.ID) })
	return all, nil
}
