package statements

import (
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// checkOverdrawn warns of each credit on which closed months draw more than its account now
// grants. They keep the amount that it had, so a remainder that was moved to another credit would
// be paid twice. drawn includes the draws of this close.
func (d *draft) checkOverdrawn(drawn contract.Balances) error {
	for i := range d.statements {
		s := &d.statements[i]
		for _, id := range d.drawnAgain(s) {
			c := contract.Credit{ID: id, Sum: contract.Sum{Currency: s.Currency}}
			granted, err := d.loader.Account(s.AccountUID).Grant(c)
			if err != nil {
				return err
			}
			total := drawn[c.Key(s.AccountUID)]
			if total <= granted {
				continue
			}
			d.warnings = append(d.warnings, bill.Blocker{
				Reason: ReasonTermsChanged, Subject: s.AccountName,
				Message: fmt.Sprintf("A closed month has changed, and draws on the credit %q as it was then. "+
					"%s %s are now drawn, but the account grants %s. If that is not intended, bill the difference with adjust.",
					id, bill.Micros(total).Decimal(), s.Currency, bill.Micros(granted).Decimal()),
			})
		}
	}
	return nil
}

// drawnAgain returns the sorted ids of the credits from which a statement takes more for closed
// months than it returns.
func (d *draft) drawnAgain(s *statement.Statement) (ids []string) {
	taken := map[string]bill.Micros{}
	for i := range s.Lines {
		if l := &s.Lines[i]; l.Kind == bill.KindPrepaid && l.Period < d.Month {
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
