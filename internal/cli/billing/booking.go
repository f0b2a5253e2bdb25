package billing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// addBookingFlags adds the flags that adjust and rerate share.
func (o *options) addBookingFlags(cmd *cobra.Command, b *statements.Booking) {
	b.Warn = o.warn
	cmd.Flags().Var(lowercase(&b.ID), "id", "A unique `ID` of your choice, such as a ticket number, stored in lowercase; it makes retries safe")
	cmd.Flags().StringVar(&b.Reason, "reason", "", "The `TEXT` that explains it to the tenant")
	cmd.Flags().BoolVar(&b.DryRun, "dry-run", false, "Print the adjustments without storing them")
	_ = cmd.MarkFlagRequired("id")
	_ = cmd.MarkFlagRequired("reason")
}

// maxAmount returns the largest magnitude of an adjustment.
func (o *options) maxAmount() (money.Micros, error) {
	v := config.New(config.Trimmed(o.Getenv))
	limit := v.Int("MAX_CHARGE_MICROS", "micros", 1, int64(charge.DefaultMaxAmount))
	if err := v.Err(); err != nil {
		return 0, &bill.InputError{Err: err}
	}
	return money.Micros(limit), nil
}

// runBooking validates a request for an adjustment, such as a credit, before it
// connects. It then stores the adjustment and prints its rows.
func runBooking[Q interface{ Validate() error }](
	ctx context.Context, o *options, q Q, book func(context.Context, *store.Store, Q) (statements.BookingResult, error),
) error {
	if err := q.Validate(); err != nil {
		return err
	}
	db, err := o.store(ctx)
	if err != nil {
		return err
	}
	if err := o.checkNamespaces(ctx); err != nil {
		return err
	}
	o.progress("Preparing the adjustments")
	booked, err := book(ctx, db, q)
	if err != nil {
		return err
	}
	return o.print(result{
		value: booked,
		table: func(w io.Writer) { writeAdjustments(w, booked) },
		csv: func(w *csvWriter) {
			extended := slices.ContainsFunc(booked.Adjustments, func(a statement.Adjustment) bool { return a.Class != "" || a.AccountName != "" })
			w.row(extend([]any{
				"id", "kind", "uid", "namespace", "name", "meter", "period", "billingPeriod", "currency", "amount",
				"reason", "reverses", "createdAt", "databaseRole",
			}, extended, "class", "account", "termId")...)
			for _, a := range booked.Adjustments {
				w.row(extend([]any{
					a.ID, a.Kind, a.UID, a.Namespace, a.Name, a.Meter, a.Period, a.BillingPeriod, a.Currency, a.Amount,
					a.Reason, a.Reverses, optionalTime(a.CreatedAt), a.DatabaseRole,
				}, extended, a.Class, a.AccountName, a.TermID)...)
			}
		},
	})
}

func writeAdjustments(w io.Writer, booked statements.BookingResult) {
	if len(booked.Adjustments) == 0 {
		fmt.Fprintln(w, "These prices change no amount. Nothing was written.")
		return
	}
	switch {
	case booked.Adjustments[0].Amount != 0:
		writeAmounts(w, booked)
		writeChanges(w, booked)
	case len(booked.TermChanges)+len(booked.ContractChange) > 0:
		fmt.Fprintln(w, "This changes no charge.")
		writeChanges(w, booked)
	default:
		fmt.Fprintln(w, "This changes no amount, only the prices that later re-ratings of the month build on.")
	}
	switch first := booked.Adjustments[0]; {
	case booked.Created:
		fmt.Fprintf(w, "\nBooked %s.\n", first.ID)
	case first.CreatedAt != nil:
		fmt.Fprintf(w, "\n%s was already booked. Nothing was written.\n", first.ID)
	default:
		fmt.Fprintln(w, "\nNothing was written (dry run).")
	}
}

func writeAmounts(w io.Writer, booked statements.BookingResult) {
	t := newTable("SUBSCRIPTION", "KIND", "METER", "PERIOD", "BILLED IN", "AMOUNT")
	for _, a := range booked.Adjustments {
		t.row(cmp.Or(path.Join(a.Namespace, a.Name), "account "+a.AccountName), strings.TrimSpace(string(a.Kind)+" "+a.TermID), cmp.Or(a.Source(), "-"), a.Period, a.BillingPeriod, number(a.Amount.Decimal()+" "+a.Currency))
	}
	for _, total := range bookedTotals(booked.Adjustments) {
		t.row(append(totalLabel(5), total)...)
	}
	t.write(w)
}

// writeChanges shows what follows from the rows.
func writeChanges(w io.Writer, booked statements.BookingResult) {
	writeEffect(w, booked)
	if len(booked.IdleChange) > 0 {
		fmt.Fprintf(w, "\nThe month's idle shares change by %s. They are booked when it is closed.\n", formatSums(booked.IdleChange))
	}
	if len(booked.ContractChange) > 0 {
		fmt.Fprintf(w, "\nMonthly terms and contracts change by %s. They are booked when the month is closed.\n", formatSums(booked.ContractChange))
	}
}

// writeEffect shows what a manual adjustment or a reversal changes its statements by, and through which terms.
func writeEffect(w io.Writer, booked statements.BookingResult) {
	if booked.StatementChange == nil {
		return
	}
	a := booked.Adjustments[0]
	total := fmt.Sprintf("The statement for %s changes by %s %s", a.BillingPeriod, booked.StatementChange[a.Currency].Decimal(), a.Currency)
	terms := "the account's terms"
	if a.Kind != bill.KindCorrection && !a.Kind.AfterTerms() {
		change := number("0")
		if len(booked.StatementChange) > 0 {
			change = formatSums(booked.StatementChange)
		}
		total = fmt.Sprintf("Together, the statements for %s change by %s", a.BillingPeriod, change)
		terms = "what the close computes"
	}
	if len(booked.TermChanges) == 0 {
		fmt.Fprintf(w, "\n%s.\n", total)
		return
	}
	fmt.Fprintf(w, "\n%s, after %s and with the charges so far:\n\n", total, terms)
	t := newTable("TERM", "PERIOD", "CHANGE")
	for _, c := range booked.TermChanges {
		t.row(strings.TrimSpace(string(c.Kind)+" "+c.TermID), c.Period, number(c.Amount.Decimal()+" "+c.Currency))
	}
	t.write(w)
}

// bookedTotals returns the sum of each currency. It returns none for a single manual
// adjustment, or if a sum overflows.
func bookedTotals(all []statement.Adjustment) (totals []number) {
	if len(all) == 1 && all[0].Kind != bill.KindRerate {
		return nil
	}
	var sums bill.Sums
	currencies := make([]string, len(all)) // Sums omits those that add up to zero.
	for i := range all {
		currencies[i] = all[i].Currency
		if sums.Add(all[i].Currency, all[i].Amount) != nil {
			return nil
		}
	}
	slices.Sort(currencies)
	for _, currency := range slices.Compact(currencies) {
		totals = append(totals, number(sums[currency].Decimal()+" "+currency))
	}
	return totals
}

// extend appends optional cells, so that the output is unchanged for those who do not use them.
func extend(cells []any, extended bool, optional ...any) []any {
	if extended {
		return append(cells, optional...)
	}
	return cells
}

func optionalTime(t *time.Time) string {
	if t == nil {
		return ""
	}
	return t.Format(time.RFC3339)
}
