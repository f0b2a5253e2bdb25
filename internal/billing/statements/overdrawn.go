package statements

import (
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// checkOverdrawn reports each credit on which this close draws more than its account now grants,
// because a month keeps the amount that a credit had. If a newer credit may hold the remainder, that
// would be paid twice, so the close is blocked. drawn includes the draws of this close.
func (d *draft) checkOverdrawn(drawn contract.Balances) error {
	for i := range d.statements {
		s := &d.statements[i]
		again := d.creditsDrawn(s, d.Month)
		for _, id := range d.creditsDrawn(s, d.Month.Next()) {
			history := d.loader.History(s.AccountUID)
			c := contract.Credit{ID: id, Sum: contract.Sum{Currency: s.Currency}}
			granted, err := history.Newest().Grant(c)
			if err != nil {
				return err
			}
			total := drawn[c.Key(s.AccountUID)]
			if total <= granted {
				continue
			}
			amounts := fmt.Sprintf("%s %s are now drawn, but the account grants %s.", bill.Micros(total).Decimal(), s.Currency, bill.Micros(granted).Decimal())
			if replacement, found := history.Replacement(c.Key(s.AccountUID), d.Month); found {
				d.blockf(ReasonAccountChanged, s.AccountName, "The credit %q was lowered or removed, and %q was added. %s "+
					"If the new credit replaces it, raise the old one to what is drawn and lower the new one as much.", id, replacement, amounts)
			} else if slices.Contains(again, id) {
				d.warnings = append(d.warnings, bill.Blocker{
					Reason: ReasonTermsChanged, Subject: s.AccountName,
					Message: fmt.Sprintf("A closed month has changed, and draws on the credit %q as it was then. %s If that is not intended, bill the difference with adjust.", id, amounts),
				})
			}
		}
	}
	return nil
}

// creditsDrawn returns the sorted ids of the credits from which a statement takes more than it
// returns, for the months before one. The draws of recurring credits do not count.
func (d *draft) creditsDrawn(s *statement.Statement, before bill.Month) (ids []string) {
	taken := map[string]bill.Micros{}
	for i := range s.Lines {
		if l := &s.Lines[i]; l.Kind == bill.KindPrepaid && l.Period < before && !d.recurs(s.AccountUID, l) {
			taken[l.TermID] -= l.Exact
		}
	}
	for id, amount := range taken {
		if amount > 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// recurs reports whether the credit of a prepaid line was recurring in the line's month.
func (d *draft) recurs(accountUID string, l *statement.Line) bool {
	for _, record := range d.contracted.records {
		i := slices.IndexFunc(record.Accounts, func(a contract.Account) bool { return a.UID == accountUID })
		if i >= 0 && record.Period.Month() == l.Period {
			return slices.ContainsFunc(record.Accounts[i].Credits, func(c contract.Credit) bool { return c.ID == l.TermID && c.Recurring })
		}
	}
	return false
}
