package export

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A line is one item of a statement, the invoice of a namespace for a closed month.
// Exact and Rounded are its amount before and after rounding to the currency's minor
// unit.
type line struct {
	Serial     int64        `json:"serial"`
	Position   int          `json:"line"`
	Version    int64        `json:"version"`
	Period     time.Time    `json:"period"`
	Kind       string       `json:"kind"`
	Meter      meter.Name   `json:"meter"`
	Adjustment string       `json:"adjustment"`
	Exact      money.Micros `json:"exact"`
	Rounded    money.Micros `json:"amount"`
}

// A lineKey identifies a line among those of one Subscription.
type lineKey struct {
	month                      time.Time
	meter                      meter.Name
	currency, kind, adjustment string
}

// matchLines assigns the entries to their statement lines and adds the lines'
// rounding differences. It fails unless the entries add up to every line.
func (r *resource) matchLines(s *selection, e *focus.Entries) error {
	slices.SortFunc(r.lines, func(a, b *line) int {
		return cmp.Or(cmp.Compare(a.Serial, b.Serial), cmp.Compare(a.Position, b.Position))
	})
	positions, differences := map[lineKey]int{}, map[lineKey]money.Micros{}
	for _, l := range r.lines {
		a := s.accounts[l.Serial]
		key := lineKey{l.Period.UTC(), l.Meter, a.currency, l.Kind, l.Adjustment}
		positions[key] = l.Position
		differences[key] -= l.Exact
		if l.Rounded != l.Exact {
			e.Roundings = append(e.Roundings, focus.Entry{
				Subscription: r.version(l.Version), Start: l.Period, End: focus.Month.End(l.Period),
				Currency: a.currency, Amount: l.Rounded - l.Exact, Statement: s.numbers[a], Line: l.Position,
			})
		}
	}

	// Usage that costs nothing has no line, and its account may have no statement.
	assign := func(entry *focus.Entry, kind, adjustmentID string) {
		key := lineKey{bill.MonthOf(entry.Start).From, entry.Meter, entry.Currency, kind, adjustmentID}
		entry.Statement = s.numbers[account{entry.Subscription.Namespace, entry.Subscription.NamespaceUID, entry.Currency}]
		entry.Line = positions[key]
		differences[key] += entry.Amount
	}
	for i := range e.Charges {
		assign(&e.Charges[i].Entry, string(statement.Charge), "")
	}
	for i := range e.Adjustments {
		assign(&e.Adjustments[i].Entry, r.adjustments[i].Kind, r.adjustments[i].ID)
	}
	for key, difference := range differences {
		if difference != 0 {
			return fmt.Errorf(`the stored entries of Subscription %s differ from its statement by %s %s (%s, %s); run "provider-finops verify"`,
				r.uid, bill.Micros(difference).Decimal(), key.currency, bill.MonthOf(key.month), cmp.Or(key.adjustment, string(key.meter)))
		}
	}
	return nil
}
