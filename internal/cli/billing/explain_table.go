package billing

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// writeExplanation shows one level below the period: the days of a month, the hours
// of a day, or the computation of an hour.
func writeExplanation(w io.Writer, r explain.Report) {
	fmt.Fprintln(w, plugin.Printable(fmt.Sprintf("Charges of %s/%s (%s) for %s", r.Namespace, r.Name, r.UID, r.Period)))
	for _, note := range explanationNotes(r) {
		fmt.Fprintln(w, "Note:", plugin.Printable(note))
	}
	fmt.Fprintln(w)
	switch {
	case len(r.Charges) == 0:
		fmt.Fprintln(w, "No charges.")
	case r.Charges[0].Steps != nil:
		for _, c := range r.Charges {
			writeSteps(w, c)
		}
		fmt.Fprintln(w, "Total:", unroundedSums(r.Total))
	case r.IsMonth():
		writeChargesBy(w, r, "DAY", time.DateOnly)
	default:
		writeChargesBy(w, r, "HOUR", "2006-01-02T15")
	}
	writeTerms(w, r.Terms, r.TermsEstimated)
	writePlatform(w, r)
}

func explanationNotes(r explain.Report) []string {
	notes := make([]string, 0, len(r.IncompleteHours)+len(r.UnmatchedSources)+len(r.IdleShares)+1)
	for _, hours := range r.IncompleteHours {
		notes = append(notes, hours.String()+": "+hours.Message)
	}
	for _, source := range r.UnmatchedSources {
		notes = append(notes, "usage source "+source+" matched no workload")
	}
	if len(r.Provisional) > 0 {
		notes = append(notes, fmt.Sprintf("%s of the total may still change", unroundedSums(r.Provisional)))
	}
	for _, s := range r.IdleShares {
		note := fmt.Sprintf("in addition, %s is billed as the share of idle cost for %s %s", unrounded(&s.Amount, &s.Currency), s.Quantity, s.Meter)
		if c := s.Cluster; c != nil {
			note += fmt.Sprintf(" (cluster: %s idle, %s measured, %s billed)", unrounded(&c.Idle, &s.Currency), c.Measured, c.Billed)
		}
		notes = append(notes, note)
	}
	return notes
}

// writeChargesBy writes a column per meter, and a row per distinct time in the layout.
func writeChargesBy(w io.Writer, r explain.Report, heading, layout string) {
	const total = "TOTAL" // Sorts after every date.
	sums := map[string]map[string]bill.Sums{}
	for _, c := range r.Charges {
		for _, row := range []string{c.Hour.Format(layout), total} {
			if sums[row] == nil {
				sums[row] = map[string]bill.Sums{}
			}
			for _, column := range []string{c.Meter, total} {
				cell := sums[row][column]
				_ = cell.AddAll(c.Amount) // It fits, because r.Total does.
				sums[row][column] = cell
			}
		}
	}
	columns := append(slices.Sorted(maps.Keys(r.Meters)), total)
	t := newTable(append([]string{heading}, columns...)...)
	for _, row := range slices.Sorted(maps.Keys(sums)) {
		cells := append(make([]any, 0, 1+len(columns)), row)
		for _, column := range columns {
			cells = append(cells, unroundedSums(sums[row][column]))
		}
		t.row(cells...)
	}
	t.write(w)
	fmt.Fprintf(w, "\nFor details, pass a period such as %s.\n", r.Charges[0].Hour.Format(layout))
}

func writeSteps(w io.Writer, c explain.Charge) {
	fmt.Fprintf(w, "%s of %s: %s\n", plugin.Printable(c.Source()), plugin.Printable(c.Steps.Offering), unroundedSums(c.Amount))
	if fee := c.Steps.Fee; fee != nil {
		fmt.Fprintf(w, "%s per %s, aligned to %s. Periods charged in this hour: %s.\n", unrounded(c.UnitPrice, c.Currency), fee.Period, fee.Alignment, c.Quantity)
		writeFeeNotes(w, fee)
	}
	if u := c.Steps.Usage; u != nil && u.Custom != nil {
		writeCustomUsage(w, c)
	} else if u != nil {
		writeUsage(w, u)
	}
	switch {
	case c.Steps.Reproduced:
	case c.Final:
		fmt.Fprintln(w, "The stored data gives a DIFFERENT amount; run kubectl finops verify.")
	default:
		fmt.Fprintln(w, "The next charge run will update this amount.")
	}
	fmt.Fprintln(w)
}

func writeUsage(w io.Writer, u *explain.Usage) {
	byRequest := u.Basis == pricing.BasisRequest.String() || u.Basis == pricing.BasisMax.String()
	header := []string{"WORKLOAD", "SECONDS", "QUANTITY", "UNIT PRICE", "AMOUNT"}
	if byRequest {
		header = slices.Insert(header, 2, "USED", "REQUESTED")
	}
	if u.Margin != nil {
		header = append(header, "BOOK RATE")
	}
	t := newTable(header...)
	for _, a := range u.Allocations {
		cells := []any{
			cmp.Or(a.Workload, new("(other namespace)")), a.BillableSeconds, number(a.Quantity),
			unrounded(a.UnitPrice, a.Currency), unrounded(&a.Amount, a.Currency), unrounded(a.Rate, a.Currency),
		}
		if byRequest {
			cells = slices.Insert[[]any, any](cells, 2, number(*cmp.Or(a.Used, new("-"))), number(*cmp.Or(a.Requested, new("-"))))
		}
		t.row(cells[:len(header)]...)
	}
	t.write(w)
	if more := u.AllocationCount - len(u.Allocations); more > 0 {
		fmt.Fprintf(w, "... and %d more\n", more)
	}
	if byRequest {
		fmt.Fprintf(w, "Basis: %s. The usage counts where no request was recorded (-).\n", u.Basis)
	}
	writeMargin(w, u.Margin)
	if c := u.Cluster; c != nil {
		fmt.Fprintf(w, "Cluster: %s measured, %s selected by no Subscription, %s without a rate.\n", c.Measured, c.Unclaimed, c.Unrated)
	}
}

func writeCustomUsage(w io.Writer, c explain.Charge) {
	u := c.Steps.Usage
	steps := c.Steps.Usage.Custom
	currency := *cmp.Or(c.Currency, new(""))
	t := newTable("WORKLOAD", "FROM", "SECONDS", "VALUE", "QUANTITY", "AMOUNT")
	for _, a := range u.Allocations {
		t.row(cmp.Or(a.Workload, new("(other namespace)")), a.From.Format(time.TimeOnly), a.BillableSeconds, number(a.Value), number(a.Quantity), unrounded(&a.Amount, a.Currency))
	}
	t.write(w)
	if more := u.AllocationCount - len(u.Allocations); more > 0 {
		fmt.Fprintf(w, "... and %d more\n", more)
	}
	formula := "the value times its seconds / 3600"
	if minutes := steps.ActiveMinutes; minutes != nil && steps.Type == meter.Gauge {
		formula = fmt.Sprintf("the sum of %d active minutes / 60 / %s", *minutes, cmp.Or(steps.Divisor, "1"))
	} else if minutes != nil {
		formula = fmt.Sprintf("the increase in %d active minutes / %s", *minutes, cmp.Or(steps.Divisor, "1"))
	}
	fmt.Fprintf(w, "Quantity: %s %s, %s.\n", c.Quantity, plugin.Printable(steps.Unit), formula)
	if steps.Rate != "" {
		fmt.Fprintf(w, "Rate: %s %s.\n", steps.Rate, currency)
	}
	writeMargin(w, u.Margin)
	if steps.MonthHours > 0 {
		fmt.Fprintf(w, "The price is per month, and is divided by its %d hours.\n", steps.MonthHours)
	}
	fmt.Fprintf(w, "Unit price: %s %s. The exact amount of %s is rounded down once.\n", c.ExactPrice, currency, steps.Exact)
}

func writeMargin(w io.Writer, m *explain.Margin) {
	switch {
	case m == nil:
	case m.Absolute != nil:
		fmt.Fprintf(w, "Margin: the rate plus %s.\n", m.Absolute.Decimal())
	case m.FactorMilli != nil:
		fmt.Fprintf(w, "Margin: the rate times %d.%03d.\n", *m.FactorMilli/1000, *m.FactorMilli%1000)
	}
}

// unrounded keeps all six decimals, because hourly amounts are often below a cent.
func unrounded(amount *bill.Micros, currency *string) number {
	if amount == nil || currency == nil {
		return "-"
	}
	return number(amount.Decimal() + " " + *currency)
}

func unroundedSums(sums bill.Sums) number {
	parts := bill.Currencies(sums)
	for i, currency := range parts {
		parts[i] = sums[currency].Decimal() + " " + currency
	}
	return number(cmp.Or(strings.Join(parts, ", "), "0"))
}

func writeFeeNotes(w io.Writer, fee *explain.Fee) {
	switch {
	case fee.PeriodSeconds > 0 && fee.ProratedSeconds > 0:
		fmt.Fprintf(w, "The first period is prorated to the %d of its %d seconds since activation.\n", fee.ProratedSeconds, fee.PeriodSeconds)
	case fee.PeriodSeconds > 0:
		fmt.Fprintf(w, "The last period is prorated to the %d of its %d seconds until deactivation.\n", fee.ClosingSeconds, fee.PeriodSeconds)
	case fee.ProratedSeconds > 0:
		fmt.Fprintf(w, "The first period is prorated to the %d seconds since activation.\n", fee.ProratedSeconds)
	}
	if fee.MinPeriods > 0 {
		fmt.Fprintf(w, "The minimum term of %d periods is charged even after deactivation.\n", fee.MinPeriods)
	}
	if fee.CloseOut {
		fmt.Fprintln(w, "This last period was charged in advance, after the Subscription was deleted.")
	}
}
