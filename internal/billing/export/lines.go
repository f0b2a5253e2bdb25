package export

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A line is one item of a statement, the invoice of an account for a closed month.
// Exact and Rounded are its amount before and after rounding to the currency's minor
// unit.
type line struct {
	Serial     int64        `json:"serial"`
	Position   int          `json:"line"`
	Version    int64        `json:"version"`
	Period     time.Time    `json:"period"`
	Kind       bill.Kind    `json:"kind"`
	Meter      meter.Name   `json:"meter"`
	Adjustment string       `json:"adjustment"`
	Term       string       `json:"term"`
	Exact      money.Micros `json:"exact"`
	Rounded    money.Micros `json:"amount"`
}

// A lineKey identifies a line among those of one Subscription, or among those without one.
type lineKey struct {
	month                               bill.Month
	meter                               meter.Name
	account, currency, adjustment, term string
	kind                                bill.Kind
}

// lineSums hold the position of each line, and by how much the entries seen so far exceed it.
type lineSums struct {
	positions   map[lineKey]int
	differences map[lineKey]money.Micros
}

// A ledger compares the entries with the lines of the statements.
type ledger struct {
	*selection

	shared lineSums // The lines without a Subscription. A discount's entries belong to several.
}

// newLedger takes the lines without a Subscription.
func newLedger(s *selection, shared []*line) *ledger {
	return &ledger{selection: s, shared: s.sums(shared)}
}

func (s *selection) sums(lines []*line) lineSums {
	sums := lineSums{map[lineKey]int{}, map[lineKey]money.Micros{}}
	for _, l := range lines {
		a := s.accounts[l.Serial]
		key := lineKey{month: bill.MonthOf(l.Period), meter: l.Meter, account: a.uid, currency: a.currency, kind: l.Kind, adjustment: l.Adjustment, term: l.Term}
		sums.positions[key] = l.Position
		sums.differences[key] -= l.Exact
	}
	return sums
}

// match assigns the entries to their statement lines and adds the lines' rounding differences.
// It fails unless the entries add up to every line of the resource. The resource without a uid
// must be the last.
func (l *ledger) match(r *resource, e *focus.Entries) error {
	own := l.shared
	subject := "the BillingAccounts"
	if r.uid != uuid.Nil {
		own = l.sums(r.lines)
		subject = "Subscription " + r.uid.String()
	}
	for i := range e.Charges {
		l.assign(own, &e.Charges[i].Entry, lineKey{kind: bill.KindCharge, meter: e.Charges[i].Meter})
	}
	for i := range e.Adjustments {
		if a := &e.Adjustments[i]; a.Kind.PerAccount() {
			l.assign(l.shared, &a.Entry, lineKey{kind: a.Kind, adjustment: a.ID, term: a.TermID})
		} else {
			l.assign(own, &a.Entry, lineKey{kind: a.Kind, adjustment: a.ID, meter: a.Meter, term: a.TermID})
		}
	}
	e.Roundings = l.roundings(r)
	for key, difference := range own.differences {
		if difference != 0 {
			what := cmp.Or(key.adjustment, string(key.meter))
			if a := l.billing.byUID[key.account]; a != nil && r.uid == uuid.Nil {
				subject = "BillingAccount " + a.Name
				what = string(key.kind)
			}
			return fmt.Errorf(`the stored entries of %s differ from its statement by %s %s (%s, %s); run "provider-finops verify"`,
				subject, bill.Micros(difference).Decimal(), key.currency, key.month, what)
		}
	}
	return nil
}

// assign completes the key from the entry. Usage that costs nothing has no line, and its
// account may have no statement.
func (l *ledger) assign(sums lineSums, e *focus.Entry, key lineKey) {
	if l.scoped && e.Account != nil { // Even the position of a line tells something about the others.
		return
	}
	a := accountOf(e)
	key.month = bill.MonthOf(e.Start)
	key.account = a.uid
	key.currency = a.currency
	e.Statement = l.numbers[a]
	e.Line = sums.positions[key]
	sums.differences[key] += e.Amount
}

func (s *selection) roundings(r *resource) (entries []focus.Entry) {
	slices.SortFunc(r.lines, func(a, b *line) int {
		return cmp.Or(cmp.Compare(a.Serial, b.Serial), cmp.Compare(a.Position, b.Position))
	})
	for _, l := range r.lines {
		if l.Rounded != l.Exact {
			a := s.accounts[l.Serial]
			entries = append(entries, focus.Entry{
				Subscription: r.version(l.Version), Account: s.billing.byUID[a.uid], Start: l.Period, End: focus.Month.End(l.Period),
				Currency: a.currency, Amount: l.Rounded - l.Exact, Statement: s.numbers[a], Line: l.Position,
			})
		}
	}
	return entries
}
