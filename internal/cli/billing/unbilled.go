package billing

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func newUnbilledCommand(o *options) *cobra.Command {
	var period string
	cmd := &cobra.Command{
		Use:   "unbilled",
		Short: "List the usage that no Subscription pays for, or that several do",
		Long: `Match the stored usage of a period with all Subscriptions, and list by namespace, meter
and class what is not billed exactly once, why, and what it costs at each hour's rates.
Hours that cannot be checked are named in warnings. -n selects the workloads' namespaces.`,
		Example: `  kubectl finops unbilled --database --period last-month
  kubectl finops unbilled --database --period 2027-01-15 -n payments -o csv`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			now := o.now()
			p := bill.MonthOf(now).Period()
			if cmd.Flags().Changed("period") {
				if p, err = bill.ParsePeriod(period, now); err != nil {
					return err
				}
			}
			o.progress("Matching the usage of " + p.String())
			var r unbilled.Report
			err = o.read(cmd.Context(), func(s *store.Snapshot) error {
				r, err = unbilled.Build(cmd.Context(), s, p, now)
				return err
			})
			if err != nil {
				return err
			}
			for _, gap := range r.Gaps {
				o.warnf("%s (%s): %s", gap.Reason, strings.TrimPrefix(fmt.Sprintf("%s, %s", gap.Meter, gap.Period), ", "), gap.Message)
			}
			for _, namespace := range r.Unused {
				o.warnf("namespace %q has no workload in the checked hours", namespace)
			}
			return o.print(result{value: r, table: func(w io.Writer) { writeUnbilled(w, r) }, csv: func(w *csvWriter) { writeUnbilledRecords(w, r) }})
		},
	}
	cmd.Flags().StringVar(&period, "period", "", "A UTC `PERIOD`: 2027-01, 2027-01-15, 2027-01-15T09 or last-month (default: the current month)")
	return cmd
}

func writeUnbilled(w io.Writer, r unbilled.Report) {
	const namesShown = 5
	if r.Hours == 0 {
		fmt.Fprintf(w, "No hour of %s can be checked.\n", r.Period)
		return
	}
	quantity := func(decimal string) number { return number(unbilled.Round(decimal)) }
	if len(r.Items) > 0 {
		t := newTable("NAMESPACE", "METER", "REASON", "QUANTITY", "COST", "SUBSCRIPTIONS")
		for _, i := range r.Items {
			t.row(i.Where(), i.Source(), i.Reason, quantity(i.Quantity), i.Cost, i.Names(namesShown))
		}
		t.write(w)
		fmt.Fprintln(w)
	}
	if len(r.Meters) > 0 {
		t := newTable("METER", "UNIT", "MEASURED", "UNCLAIMED", "COST", "NO RATE", "BILLED TWICE", "COST")
		for _, m := range r.Meters {
			t.row(m.Meter.WithClass(m.Class), m.Unit, quantity(m.Measured), quantity(m.Unclaimed.Quantity), m.Unclaimed.Cost,
				quantity(m.Unrated.Quantity), quantity(m.BilledTwice.Quantity), m.BilledTwice.Cost)
		}
		t.write(w)
		fmt.Fprintln(w)
	}
	fmt.Fprintf(w, "Checked %d of the %.0f hours of %s. Costs are without margins.\n", r.Hours, r.To.Sub(r.From).Hours(), r.Period)
}

// writeUnbilledRecords writes a record per item and currency. An item has its quantity in
// the first only, so that the column adds up. A gap is a record without a quantity.
func writeUnbilledRecords(w *csvWriter, r unbilled.Report) {
	record := classColumn(w, slices.ContainsFunc(r.Meters, func(m unbilled.Total) bool { return m.Class != "" }))
	record("class", "namespace", "meter", "reason", "from", "to", "quantity", "currency", "cost", "subscriptions")
	for _, i := range r.Items {
		row := func(quantity, currency, cost string) {
			record(i.Class, i.Namespace, i.Meter, i.Reason, i.From.Format(time.RFC3339), i.To.Format(time.RFC3339), number(quantity), currency, number(cost), i.Names(math.MaxInt))
		}
		quantity := i.Quantity
		if len(i.Cost) == 0 {
			row(quantity, "", "")
		}
		for _, currency := range bill.Currencies(i.Cost) {
			row(quantity, currency, i.Cost[currency].Decimal())
			quantity = ""
		}
	}
	for _, gap := range r.Gaps {
		record("", "", gap.Meter, gap.Reason, gap.From.Format(time.RFC3339), gap.To.Format(time.RFC3339), "", "", "", "")
	}
}

// classColumn returns a function that writes a record, with the class last if shown is true.
func classColumn(w *csvWriter, shown bool) func(class string, cells ...any) {
	return func(class string, cells ...any) {
		if shown {
			cells = append(cells, class)
		}
		w.row(cells...)
	}
}
