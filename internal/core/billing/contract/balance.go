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

// Add adds other balances to b.
func (b Balances) Add(other Balances) {
	for key, amount := range other {
		b[key] += amount
	}
}

// Unused returns what remains of the credit in a month after used was taken from it. That
// counts as left until the credit's last month is over, and as expired afterwards. For a recurring
// credit, used and the results are those of the month alone. The only error is [money.ErrOverflow].
func (c Credit) Unused(month bill.Month, used money.Micros) (left, expired money.Micros, err error) {
	granted, err := c.Micros()
	if err != nil {
		return 0, 0, err
	}
	unused := max(0, granted-used)
	if c.EndsBefore(month) && c.Recurring {
		return 0, 0, nil
	}
	if c.EndsBefore(month) {
		return 0, unused, nil
	}
	return unused, 0, nil
}

// Usage is what the months have drawn from a credit, as one of them sees it.
type Usage struct {
	Earlier money.Micros // By the months before it.
	Own     money.Micros // By the month itself, as far as it is booked.
	Fixed   money.Micros // By later months that cannot be settled again.
}

// Allow returns the credit with what a month can use of it: its amount in that month, less what
// the earlier months drew unless it is recurring. Later months yield to it unless their draws are
// fixed. The only error is [money.ErrOverflow].
func (c Credit) Allow(u Usage) (Credit, error) {
	granted, err := c.Micros()
	if err != nil {
		return c, err
	}
	if c.Recurring {
		u = Usage{}
	}
	left := granted - u.Earlier
	c.Available = max(0, min(u.Own, left), left-u.Fixed)
	return c, nil
}

// StatementBalances returns the credits that a statement of the account shows, by id: those
// that it uses, and those that can still pay its month or a later one. It shows a recurring
// credit only in its months. drawn includes the statement's own draws. The only error is [money.ErrOverflow].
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
		shown := used || usable
		if c.Recurring {
			shown = c.Contains(s.Period)
		}
		if shown {
			b := statement.Balance{ID: c.ID, Granted: bill.Micros(granted), From: c.From, Until: c.Until, Recurring: c.Recurring}
			all = append(all, b.After(s, bill.Micros(taken)))
		}
	}
	slices.SortFunc(all, func(x, y statement.Balance) int { return cmp.Compare(x.ID, y.ID) })
	return all, nil
}
