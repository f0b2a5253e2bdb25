package billing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

func (o *options) explainAccount(ctx context.Context, period string) error {
	month, err := bill.ParseMonth(period, o.now())
	if err != nil {
		return err
	}
	o.progress("Settling " + month.String())
	reports, err := o.reports(ctx)
	if err != nil {
		return err
	}
	a, err := reports.ExplainAccount(ctx, month)
	if err != nil {
		return err
	}
	if o.output == outputCSV && a.Estimated {
		o.warnf("%s is open, so the amounts are estimates", month)
	}
	return o.print(result{value: a, table: func(w io.Writer) { writeAccount(w, a) }, csv: func(w *csvWriter) { writeAccountCSV(w, a) }})
}

func writeAccount(w io.Writer, a explain.Account) {
	basis := "on the terms that its close stored"
	if a.Estimated {
		basis = "estimated as if the month were closed now"
	}
	fmt.Fprintf(w, "Account %s for %s, %s\n\n", plugin.Printable(a.Name), a.Period, basis)
	t := newTable("STEP", "AMOUNT", "SUBTOTAL", "RULE")
	for i := range a.Steps {
		s := &a.Steps[i]
		t.row(strings.TrimSpace(fmt.Sprint(s.Kind, " ", cmp.Or(s.DisplayName, s.TermID, s.Source()))), unrounded(&s.Amount, &s.Currency), unrounded(&s.Subtotal, &s.Currency), ruleOf(s))
	}
	t.row("TOTAL", "", unroundedSums(a.Total), "")
	t.write(w)
	if !maps.Equal(a.Total, a.Billed) {
		fmt.Fprintf(w, "\nThe bill for %s is %s, because an adjustment counts in the month that bills it.\n", a.Period, unroundedSums(a.Billed))
	}
	writeTerms(w, a.Terms, a.Estimated)
}

func ruleOf(s *explain.Step) string {
	switch {
	case s.Base != nil && s.Minimum != nil:
		return fmt.Sprintf("%s%% of %s, at least %s", s.Percent, s.Base.Decimal(), s.Minimum.Decimal())
	case s.Base != nil:
		return fmt.Sprintf("%s%% of %s", s.Percent, s.Base.Decimal())
	case s.Minimum != nil:
		return "minimum of " + s.Minimum.Decimal()
	case s.Available != nil && s.Left != nil && s.Expires:
		return fmt.Sprintf("%s available, %s expired", s.Available.Decimal(), s.Left.Decimal())
	case s.Available != nil && s.Left != nil:
		return fmt.Sprintf("%s available, %s left", s.Available.Decimal(), s.Left.Decimal())
	}
	return ""
}

func writeAccountCSV(w *csvWriter, a explain.Account) {
	optional := func(amount *bill.Micros) any {
		if amount == nil {
			return ""
		}
		return *amount
	}
	w.row("kind", "meter", "class", "termId", "currency", "amount", "subtotal", "percent", "base", "minimum", "available", "left")
	for i := range a.Steps {
		s := &a.Steps[i]
		w.row(s.Kind, s.Meter, s.Class, s.TermID, s.Currency, s.Amount, s.Subtotal, number(s.Percent),
			optional(s.Base), optional(s.Minimum), optional(s.Available), optional(s.Left))
	}
}

// writeTerms shows the steps from each month's quantity to its cost.
func writeTerms(w io.Writer, all []explain.MonthlyTerms, estimated bool) {
	for _, terms := range all {
		p := terms.Pool
		heading := "Monthly terms of " + terms.Source() + " in " + terms.Offering
		if p == nil {
			fmt.Fprintf(w, "\n%s apply to the whole BillingAccount. See explain --account.\n", plugin.Printable(heading))
			continue
		}
		heading += ", for " + cmp.Or(p.Subscription, fmt.Sprint(p.Subscriptions, " Subscriptions"))
		if estimated {
			heading += " (estimate)"
		}
		fmt.Fprintf(w, "\n%s\n", plugin.Printable(heading))
		writePool(w, terms)
	}
}

func writePool(w io.Writer, terms explain.MonthlyTerms) {
	p := terms.Pool
	amount := func(m bill.Micros) number { return unrounded(&m, &terms.Currency) }
	t := newTable("STEP", "RESULT", "RULE")
	t.row("quantity", number(p.Quantity.String()), "")
	if p.RoundUpTo.Sign() > 0 {
		t.row("rounded", number(p.Rounded.String()), "up to a multiple of "+p.RoundUpTo.String()+statement.InMonths(p.RoundUpTo, p.MonthHours))
	}
	if p.Included.Sign() > 0 {
		t.row("billable", number(p.Billable.String()), p.Included.String()+" included"+statement.InMonths(p.Included, p.MonthHours))
	}
	if len(p.Tiers.Steps) > 0 {
		t.row("weighted", number(p.Weighted.String()), tiersText(p.Tiers, p.MonthHours))
	}
	t.row("charges", amount(p.Charged), "")
	t.row("cost", amount(p.Charged+p.Difference), fmt.Sprintf("%s × %s ÷ %s", p.Charged.Decimal(), p.Weighted, p.Quantity))
	t.row("terms", amount(p.Difference), "cost minus charges")
	if own := terms.Own; own != nil && p.Subscriptions > 1 {
		t.row("own share", amount(own.Difference), "for charges of "+own.Charged.Decimal())
	}
	t.write(w)
}

// tiersText returns text such as "Graduated: up to 10 × 1.000, then × 0.500".
func tiersText(tiers contract.Tiers, monthHours int64) string {
	steps := make([]string, len(tiers.Steps))
	for i, s := range tiers.Steps {
		steps[i] = "then"
		if s.UpTo != nil {
			steps[i] = "up to " + s.UpTo.String() + statement.InMonths(*s.UpTo, monthHours)
		}
		steps[i] += fmt.Sprintf(" × %d.%03d", s.FactorMilli/1000, s.FactorMilli%1000)
	}
	return cmp.Or(tiers.Mode, "Graduated") + ": " + strings.Join(steps, ", ")
}
