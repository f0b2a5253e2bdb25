package billing

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

func newExplainCommand(o *options) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "explain SUBSCRIPTION PERIOD [METER[/CLASS]]",
		Short: "Show how the charges of a Subscription, or the month of an account, were computed",
		Long: `List the charges of a Subscription. For an hour, also show how each was computed,
and for a month, its monthly terms. A custom meter without a class selects all of its classes.

With --account, the only argument is a month. Show each step from its charges to its total.

Unless all namespaces are selected, the output omits PriceBook rates, margins, cluster
totals and the names of workloads in other namespaces.`,
		Example: `  kubectl finops explain acme/acme-platform 2027-01
  kubectl finops explain --account acme 2027-01
  kubectl finops explain --database acme/acme-platform 2027-01-15T09 ` + string(meter.Example),
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("account") {
				return cobra.ExactArgs(1)(cmd, args)
			}
			return cobra.RangeArgs(2, 3)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.account != "" {
				return o.explainAccount(cmd.Context(), args[0])
			}
			return o.explainSubscription(cmd.Context(), args)
		},
	}
	o.addAccountFlag(cmd)
	return cmd
}

func (o *options) explainSubscription(ctx context.Context, args []string) error {
	args[0] = o.qualify(args[0])
	q, err := parseExplainArgs(args, o.now())
	if err != nil {
		return err
	}
	o.progress("Reading the charges")
	reports, err := o.reports(ctx, q.Subscription)
	if err != nil {
		return err
	}
	r, err := reports.Explain(ctx, q)
	if err != nil {
		return err
	}
	o.warnOfReusedName(r.Holders)
	if o.output == outputCSV { // The other formats include the notes.
		for _, note := range explanationNotes(r) {
			o.warnf("%s", note)
		}
	}
	return o.print(result{value: r, table: func(w io.Writer) { writeExplanation(w, r) }, csv: func(w *csvWriter) { writeChargesCSV(w, r) }})
}

func parseExplainArgs(args []string, now time.Time) (q explain.Request, err error) {
	q.Subscription = args[0]
	if _, err := bill.ParseReference(q.Subscription); err != nil {
		return q, err
	}
	if len(args) > 2 {
		q.Meter = meter.Name(args[2])
		if !q.Meter.Valid() {
			return q, bill.Invalidf("invalid meter %q: use one of %v, a CustomMeter or METER/CLASS", q.Meter, meter.Sources())
		}
	}
	q.Period, err = bill.ParsePeriod(args[1], now)
	return q, err
}

func writeChargesCSV(w *csvWriter, r explain.Report) {
	record := classColumn(w, slices.ContainsFunc(r.Charges, func(c explain.Charge) bool { return c.Class != "" }))
	record("class", "hour", "meter", "currency", "amount", "final")
	for _, c := range r.Charges {
		for _, currency := range bill.Currencies(c.Amount) {
			record(c.Class, c.Hour.Format(time.RFC3339), c.Meter, currency, c.Amount[currency], c.Final)
		}
	}
}
