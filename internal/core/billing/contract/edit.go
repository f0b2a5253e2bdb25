package contract

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

var appliesFrom = regexp.MustCompile(`^([2-9]\d{3}-(?:0[1-9]|1[0-2]))(?:/[\w.-]{1,55})?$`)

// ParseAppliesFrom returns the month of an annotation such as 2027-01, and whether it is valid.
// A suffix, as in 2027-01/2, makes a new decision for the same month.
func ParseAppliesFrom(value string) (bill.Month, bool) {
	match := appliesFrom.FindStringSubmatch(value)
	if match == nil {
		return 0, false
	}
	return bill.MonthNamed(match[1]), true
}

// NewDecision returns a value of the annotation that names a month and differs from its current one.
func NewDecision(month bill.Month, current string) string {
	if decided, _ := ParseAppliesFrom(current); decided != month {
		return month.String()
	}
	_, suffix, _ := strings.Cut(current, "/")
	n, _ := strconv.Atoi(suffix) // Any other suffix differs from a number.
	return fmt.Sprintf("%s/%d", month, max(n, 1)+1)
}

// A Standing is what the database knows about an account that is being edited.
type Standing struct {
	History History  // Empty if the account is new.
	Drawn   Balances // What is booked against its credits.

	// Ended are the months that are over and not closed, oldest first.
	Ended []bill.Month
}

// with returns the history after an edit.
func (s Standing) with(next Version) History { return append(slices.Clip(s.History), next) }

// Misses returns the oldest of the ended months that an edit concerns and leaves on earlier terms,
// or zero.
func (s Standing) Misses(next Version) bill.Month {
	after := s.with(next)
	for _, month := range s.Ended {
		concerns := len(s.History) == 0 || !next.SameIn(month, s.History.Newest())
		if concerns && after.Outdated(month) {
			return month
		}
	}
	return 0
}

// CheckCredits returns an error that names the field if an edit takes away credit that is drawn,
// or renames credit that an ended month can still draw. A credit that an earlier edit removed
// or lowered is no error, because a month that kept it can have drawn on it since.
func (s Standing) CheckCredits(next Version) error {
	if len(s.History) == 0 {
		return nil
	}
	for _, c := range s.History.Newest().Credits {
		if err := s.checkCredit(next, c); err != nil {
			return err
		}
	}
	return nil
}

// checkCredit checks what an edit makes of the credit c. What is drawn does not limit a recurring
// credit, because each month keeps the amount that it had.
func (s Standing) checkCredit(next Version, c Credit) error {
	granted, err := c.Micros()
	if err != nil {
		return err
	}
	kept, err := next.Grant(c)
	if err != nil {
		return err
	}
	drawn := s.Drawn[c.Key(next.UID)]
	i := indexOf(next.Credits, c.ID)
	stays := i >= 0 && next.Credits[i].Currency == c.Currency
	recurs := stays && next.Credits[i].Recurring
	if c.Recurring && stays && !recurs && kept < drawn {
		return fmt.Errorf("spec.credits[%d].recurring cannot be turned off: the %s %s that all months have drawn would exceed the amount; "+
			"end the credit with until, and add one with a new id", i, bill.Micros(drawn).Decimal(), c.Currency)
	}
	if kept >= granted {
		return nil
	}
	if kept < drawn && !c.Recurring && !recurs {
		return belowDrawn(next.Credits, c, min(drawn, granted))
	}
	return s.checkRename(next, c)
}

// Replacement returns the id of a current credit that was added after the one with a key, and
// may hold its remainder. A credit that ends with month or before has none.
func (h History) Replacement(key CreditKey, month bill.Month) (id string, found bool) {
	added := func(id string) int {
		return slices.IndexFunc(h, func(v Version) bool { return indexOf(v.Credits, id) >= 0 })
	}
	var replaced Credit
	for i := range h {
		if at := indexOf(h[i].Credits, key.ID); at >= 0 {
			replaced = h[i].Credits[at]
		}
	}
	if replaced.EndsBefore(month.Next()) {
		return "", false
	}
	for _, c := range h.Newest().Credits {
		if c.Currency == key.Currency && added(c.ID) > added(key.ID) && !replaced.EndsBefore(c.From) {
			return c.ID, true
		}
	}
	return "", false
}

// Grant returns the amount of the account's credit that has the id and currency of c, or zero.
func (a *Account) Grant(c Credit) (money.Micros, error) {
	i := indexOf(a.Credits, c.ID)
	if i < 0 || a.Credits[i].Currency != c.Currency {
		return 0, nil
	}
	return a.Credits[i].Micros()
}

func belowDrawn(credits []Credit, c Credit, drawn money.Micros) error {
	amount := bill.Micros(drawn).Decimal()
	fix := fmt.Sprintf("%s %s are drawn, so keep at least {id: %s, amount: %q, currency: %s}", amount, c.Currency, c.ID, amount, c.Currency)
	i := indexOf(credits, c.ID)
	if i < 0 {
		return fmt.Errorf("spec.credits: credit %s cannot be removed: %s", c.ID, fix)
	}
	if credits[i].Currency != c.Currency {
		return fmt.Errorf("spec.credits[%d].currency cannot be changed: %s", i, fix)
	}
	return fmt.Errorf("spec.credits[%d].amount is too low: %s", i, fix)
}

// checkRename refuses a new credit in the place of a reduced one that an ended month keeps,
// because both would pay. One whose months follow those of the reduced credit is no rename. A
// recurring credit has no remainder, so both pay only if the ended month gets the new one too.
func (s Standing) checkRename(next Version, reduced Credit) error {
	added := slices.IndexFunc(next.Credits, func(c Credit) bool {
		return indexOf(s.History.Newest().Credits, c.ID) < 0 && c.Currency == reduced.Currency && !reduced.EndsBefore(c.From)
	})
	if added < 0 {
		return nil
	}
	remaining, err := next.Grant(reduced)
	if err != nil {
		return err
	}
	after := s.with(next)
	for _, month := range s.Ended {
		in := after.In(month)
		during := in.During(month)
		kept, err := during.Grant(reduced)
		if err != nil {
			return err
		}
		both := !reduced.Recurring || indexOf(during.Credits, next.Credits[added].ID) >= 0
		if kept > remaining && both {
			return fmt.Errorf("spec.credits[%d]: credit %s cannot replace credit %s, which still pays for %s, because both would be drawn; "+
				"wait until that month is closed, or apply the edit to it with the annotation applies-from: %[4]q",
				added, next.Credits[added].ID, reduced.ID, month.String())
		}
	}
	return nil
}
