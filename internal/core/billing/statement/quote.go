package statement

import (
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// quote prints an amount that a note mentions. Lines are rounded so that they add up to the total,
// so an amount that is the sum of the selected lines of a month is printed as their sum.
func (s *Statement) quote(amount bill.Micros, period bill.Month, selected func(*Line) bool) string {
	rest := amount
	printed := new(big.Rat)
	for i := range s.Lines {
		if l := &s.Lines[i]; l.Period == period && selected(l) {
			rest -= l.Exact
			printed.Add(printed, parseAmount(l.Amount))
		}
	}
	if max(rest, -rest) > 1 { // What is due under monthly terms can be off by a micro.
		return s.Money(amount)
	}
	return Grouped(s.format(printed))
}

// before selects the lines of the steps that precede a kind.
func before(kind bill.Kind) func(*Line) bool {
	return func(l *Line) bool { return l.Kind.Step() < kind.Step() }
}

// pooled selects the lines before a kind that share the monthly terms of a line.
func pooled(terms *Line, kind bill.Kind) func(*Line) bool {
	return func(l *Line) bool {
		return before(kind)(l) && l.Source() == terms.Source() && (l.UID == terms.UID || terms.Terms.Pooled > 0 && l.Offering == terms.Offering)
	}
}

// covers reports whether the term of a discount or surcharge applies to another line.
func (l *Line) covers(other *Line) bool {
	ofMeter := len(l.Meters) == 0 || slices.ContainsFunc(l.Meters, func(m meter.Name) bool { return m.Covers(other.Source()) })
	return ofMeter && (len(l.Offerings) == 0 || slices.Contains(l.Offerings, other.Offering))
}

// discounted selects the lines that a discount applies to, if no larger one does.
func (s *Statement) discounted(discount *Line) func(*Line) bool {
	var larger []*Line
	for i := range s.Lines {
		if d := &s.Lines[i]; d.Kind == bill.KindDiscount && d.Period == discount.Period && d.TermID != discount.TermID {
			if order := d.Percent.Cmp(discount.Percent); order > 0 || order == 0 && d.TermID < discount.TermID {
				larger = append(larger, d)
			}
		}
	}
	return func(l *Line) bool {
		return before(bill.KindDiscount)(l) && discount.covers(l) && !slices.ContainsFunc(larger, func(d *Line) bool { return d.covers(l) })
	}
}

// siblings selects the other lines of the same kind and term.
func siblings(of *Line) func(*Line) bool {
	return func(l *Line) bool {
		return l != of && l.Kind == of.Kind && l.TermID == of.TermID && l.UID == of.UID && l.Source() == of.Source()
	}
}
