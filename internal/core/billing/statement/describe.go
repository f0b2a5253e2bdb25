package statement

import (
	"cmp"
	"fmt"
	"math/big"
	"path"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// Describe sets the steps, and the description, unit and notes of each line. They follow from
// the other fields, and are not stored.
func (s *Statement) Describe() {
	kinds := bill.Kinds()
	sums := make([]*big.Rat, len(kinds))
	for i := range s.Lines {
		l := &s.Lines[i]
		l.Description = s.description(l)
		l.Unit = s.unit(l)
		l.Notes = s.notes(l)
		if step := l.Kind.Step(); step >= 0 {
			amount := parseAmount(l.Amount)
			sums[step] = amount.Add(amount, cmp.Or(sums[step], new(big.Rat)))
		}
	}
	s.Steps = nil
	subtotal := new(big.Rat)
	for i, sum := range sums {
		if sum != nil {
			subtotal.Add(subtotal, sum)
			s.Steps = append(s.Steps, Step{Kind: kinds[i].Kind, Description: kinds[i].Title, Amount: s.format(sum), Subtotal: s.format(subtotal)})
		}
	}
}

// AsIssued removes the reasons and descriptions from the statements that were issued without
// details, so that their tables, JSON and YAML stay the same bytes.
func AsIssued(all []Statement) {
	for i := range all {
		s := &all[i]
		if s.Detailed {
			continue
		}
		s.Steps = nil
		for j := range s.Lines {
			l := &s.Lines[j]
			l.Reason = ""
			l.Reverses = ""
			l.Description = ""
			l.Unit = ""
			l.Notes = nil
		}
	}
}

// Customer returns the name to which the statement is addressed.
func (s *Statement) Customer() string {
	return cmp.Or(cmp.Or(s.BillTo, &BillTo{}).Name, s.Tenant, s.Addressee())
}

// Used returns what the statement takes from a prepaid credit, in currency units.
func (s *Statement) Used(creditID string) string {
	used := new(big.Rat)
	for i := range s.Lines {
		if l := &s.Lines[i]; l.Kind == bill.KindPrepaid && l.TermID == creditID {
			used.Sub(used, parseAmount(l.Amount))
		}
	}
	return s.format(used)
}

// CreditExpired reports whether any prepaid credit has an expired part.
func (s *Statement) CreditExpired() bool {
	return slices.ContainsFunc(s.Credits, func(b Balance) bool { return b.Expired != 0 })
}

// Validity returns the months that the credit can pay, such as "until June 2027".
func (b Balance) Validity() string {
	switch {
	case b.Recurring && b.Until.IsZero():
		return "each month"
	case b.Recurring:
		return "each month until " + MonthName(b.Until)
	case !b.From.IsZero() && !b.Until.IsZero():
		return MonthName(b.From) + " to " + MonthName(b.Until)
	case !b.From.IsZero():
		return "from " + MonthName(b.From)
	case !b.Until.IsZero():
		return "until " + MonthName(b.Until)
	}
	return "no expiry"
}

// meter describes a source of the Subscription with a uid.
func (s *Statement) meter(source meter.Name, uid string) meter.Definition {
	if i := slices.IndexFunc(s.ReplacedMeters, func(m ReplacedMeter) bool { return m.Name == source.Meter() && m.UID == uid }); i >= 0 {
		return meter.Catalog{source.Meter(): s.ReplacedMeters[i].Custom}.Lookup(source)
	}
	if i := slices.IndexFunc(s.CustomMeters, func(m meter.Custom) bool { return m.Name == source.Meter() }); i >= 0 {
		return meter.Catalog{source.Meter(): s.CustomMeters[i]}.Lookup(source)
	}
	return meter.Lookup(source)
}

func (s *Statement) title(source meter.Name, uid string) string {
	if source == meter.Subscription {
		return "Subscription fee"
	}
	title := cmp.Or(s.meter(source, uid).Title, string(source.Meter()))
	if source.Class() != "" {
		title += " (" + source.Class() + ")"
	}
	return title
}

func (s *Statement) description(l *Line) string {
	if l.Kind == bill.KindCharge {
		return s.title(l.Source(), l.UID)
	}
	kind := l.Kind.Definition()
	switch kind.Subject {
	case bill.OfSource:
		return kind.Name + ": " + s.title(l.Source(), l.UID)
	case bill.OfTerm:
		return kind.Name + ": " + cmp.Or(l.DisplayName, l.TermID)
	case bill.OfNothing:
		return kind.Name
	}
	return string(l.Kind) // A later release has issued the statement.
}

var periodUnits = map[string]string{"mo": "month", "d": "day", "h": "hour", "m": "minute", "s": "second"}

func (s *Statement) unit(l *Line) string {
	if len(l.Prices) == 0 && l.Terms == nil {
		return ""
	}
	if l.Source() != meter.Subscription {
		return s.meter(l.Source(), l.UID).DisplayUnit
	}
	count := strings.TrimRight(l.FeePeriod, "modhs")
	unit := periodUnits[l.FeePeriod[len(count):]]
	switch {
	case unit == "":
		return ""
	case count != "1":
		return "× " + count + " " + unit + "s"
	case slices.ContainsFunc(l.Prices, func(p Price) bool { return p.Quantity.Cmp(decimal.FromInt(1)) > 0 }):
		return unit + "s"
	}
	return unit
}

func (s *Statement) notes(l *Line) (notes []string) {
	month := MonthName(l.Period)
	if l.Reason != "" {
		reference := "reference " + string(l.AdjustmentID)
		if l.Reverses != "" {
			reference += ", reverses " + l.Reverses
		}
		notes = append(notes, l.Reason+" ("+reference+")")
	}
	switch {
	case l.Kind == bill.KindCharge && l.Period != s.Period:
		notes = append(notes, "For "+month+", and not billed before.")
	case l.Terms != nil:
		notes = append(notes, s.termsNotes(l)...)
	case l.Kind == bill.KindSurcharge && (l.Percent.Sign() != 0 || l.Minimum != 0):
		notes = append(notes, s.surchargeNotes(l)...)
	case l.Percent.Sign() != 0:
		notes = append(notes, s.discountNote(l))
	case l.Minimum != 0 && l.Base >= l.Minimum:
		notes = append(notes, fmt.Sprintf("The minimum of %s for %s is now reached.", s.Money(l.Minimum), month))
	case l.Minimum != 0:
		notes = append(notes, fmt.Sprintf("Minimum of %s, less %s charged for %s after discounts.", s.Money(l.Minimum), s.quote(l.Base, l.Period, before(bill.KindShortfall)), month))
	}
	if l.Proration != "" && len(l.Prices) > 0 {
		notes = append(notes, prorationNote(l))
	}
	if !l.Ended.At.IsZero() {
		notes = append(notes, endingNote(l))
	}
	return slices.Concat(notes, s.monthlyPriceNotes(l), s.differenceNotes(l))
}

func endingNote(l *Line) string {
	why := "last period charged in full"
	if l.Ended.MinimumTerm {
		why = "minimum term"
	} else if l.Proration != "" { // The last period may also be the short first one.
		why = "last period charged to its end"
	}
	return "Ended " + l.Ended.At.UTC().Format("2 Jan 2006") + "; " + why + "."
}

func (s *Statement) monthlyPriceNotes(l *Line) (notes []string) {
	for i, p := range l.Prices {
		price := l.monthlyPrice(i)
		if price == nil {
			continue
		}
		subject := "The unit price"
		if len(l.Prices) > 1 {
			subject += " for " + Dates(p.From, p.To)
		}
		notes = append(notes, fmt.Sprintf("%s equals %s per month of %.0f hours.", subject, s.price(*price), l.Period.End().Sub(l.Period.Start()).Hours()))
	}
	return notes
}

func (s *Statement) differenceNotes(l *Line) []string {
	var parts []string
	if l.Earlier != 0 {
		parts = append(parts, "the "+s.Money(l.Earlier)+" billed before")
	}
	if l.OtherLines != 0 {
		parts = append(parts, "the "+s.quote(l.OtherLines, l.Period, siblings(l))+" elsewhere on this statement")
	}
	if len(parts) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The amounts of %s have changed. This is the difference from %s.", MonthName(l.Period), strings.Join(parts, " and "))}
}

func prorationNote(l *Line) string {
	const layout = "2 Jan 2006 15:04"
	note := fmt.Sprintf("Prorated for the time from %s to %s UTC.", l.Prices[0].From.UTC().Format(layout), l.Prices[len(l.Prices)-1].To.UTC().Format(layout))
	if l.Proration == ByAverageMonth {
		note += " A month counts as 30.4375 days."
	}
	return note
}

func (s *Statement) discountNote(l *Line) string {
	return fmt.Sprintf("%s%% of %s%s.", l.Percent, s.quote(l.Base, l.Period, s.discounted(l)), s.limits(l))
}

func (s *Statement) surchargeNotes(l *Line) []string {
	surcharged := func(other *Line) bool { return before(bill.KindSurcharge)(other) && l.covers(other) }
	notes := []string{fmt.Sprintf("%s%% of %s%s, after any discounts.", l.Percent, s.quote(l.Base, l.Period, surcharged), s.limits(l))}
	if l.Minimum != 0 {
		notes = append(notes, fmt.Sprintf("The minimum of %s applies.", s.Money(l.Minimum)))
	}
	return notes
}

// limits returns text such as " for CPU in the plan business", or "" for a term without limits.
func (s *Statement) limits(l *Line) (text string) {
	titles := make([]string, len(l.Meters))
	for i, m := range l.Meters {
		titles[i] = s.title(m, l.UID)
	}
	if len(titles) > 0 {
		text = " for " + strings.Join(titles, ", ")
	}
	plans := make([]string, len(l.Offerings))
	for i, offering := range l.Offerings {
		plans[i] = path.Base(offering)
	}
	switch len(plans) {
	case 0:
		return text
	case 1:
		return text + " in the plan " + plans[0]
	}
	return text + " in the plans " + strings.Join(plans, ", ")
}

// InMonths returns text such as " (10 × 720 hours)" for a quantity of terms that count unit-months.
// It returns "" if hours is zero.
func InMonths(quantity decimal.Decimal, hours int64) string {
	if hours == 0 {
		return ""
	}
	months := quantity.Rat()
	months.Quo(months, big.NewRat(hours, 1))
	decimals, _ := months.FloatPrec() // The quantity is the product of a decimal and hours.
	return fmt.Sprintf(" (%s × %d hours)", months.FloatString(decimals), hours)
}

func (s *Statement) termsNotes(l *Line) []string {
	t := l.Terms
	number := func(q decimal.Decimal) string { return s.quantity(q, nil) }
	agreed := func(q decimal.Decimal) string { return number(q) + InMonths(q, t.MonthHours) }
	used := strings.TrimSpace(number(t.Quantity)+" "+l.Unit) + " used"
	if t.Pooled > 0 {
		used += fmt.Sprintf(" by %d subscriptions together", t.Pooled)
	}
	if t.Rounded.Sign() != 0 {
		used += ", rounded up to " + agreed(t.Rounded)
	}
	if t.Included.Sign() != 0 {
		used += ", " + number(t.Included) + " included" + InMonths(t.Included, t.MonthHours)
	}
	notes := []string{used + "."}
	for _, tier := range t.Tiers {
		name := "Tier"
		if tier.Above.Sign() != 0 {
			name += " above " + agreed(tier.Above)
		}
		if tier.UpTo.Sign() != 0 {
			name += " up to " + agreed(tier.UpTo)
		}
		notes = append(notes, fmt.Sprintf("%s: %s at %s%% of the price.", name, number(tier.Quantity), tier.Percent))
	}
	result := fmt.Sprintf("That equals %s at the full price: %s instead of %s.", number(t.Payable),
		s.quote(t.Due, l.Period, pooled(l, bill.KindIdle)), s.quote(t.Charged, l.Period, pooled(l, bill.KindTerms)))
	if t.Pooled > 0 {
		result += " This line is this subscription's part of the difference."
	}
	return append(notes, result)
}
