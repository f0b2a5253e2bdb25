package billing

import (
	"cmp"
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
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

func newUnbilledCommand(o *options) *cobra.Command {
	var period string
	cmd := &cobra.Command{
		Use:   "unbilled",
		Short: "List the usage that no Subscription pays for, or that several do",
		Long: `Match the stored usage of a period with all Subscriptions, and list by namespace, meter
and class what is not billed exactly once, why, and what it costs at each hour's rates.
Unbilled cloud costs and pools without recipients follow, for the months that start in
the period. What a SharedCost recovers is listed apart, and not in CSV.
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
	writeUnbilledUsage(w, r)
	writeUnbilledMonthly(w, r.Monthly)
	writePooled(w, r)
	if r.Hours == 0 {
		fmt.Fprintf(w, "No hour of %s can be checked.\n", r.Period)
		return
	}
	fmt.Fprintf(w, "Checked %d of the %.0f hours of %s. Costs are without margins.\n", r.Hours, r.To.Sub(r.From).Hours(), r.Period)
}

func writeUnbilledUsage(w io.Writer, r unbilled.Report) {
	const namesShown = 5
	if r.Hours == 0 {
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
}

func writeUnbilledMonthly(w io.Writer, m unbilled.Monthly) {
	if len(m.Cloud) > 0 {
		fmt.Fprintln(w, "Unbilled cloud costs:")
		t := newTable("MONTH", "NAMESPACE", "SERVICE", "REASON", "COST")
		for _, i := range m.Cloud {
			t.row(i.Month, cmp.Or(i.Namespace, "<none>"), i.Service, i.Reason, bill.Sums{i.Currency: i.Cost})
		}
		t.write(w)
		fmt.Fprintln(w)
	}
	if len(m.Unrecovered) > 0 {
		fmt.Fprintln(w, "Pools without recipients; those of namespaces and cloudCosts are also listed above:")
		t := newTable("MONTH", "SHARED COST", "POOL", "COST")
		for _, p := range m.Unrecovered {
			t.row(p.Month, p.SharedCost, p.Content, p.Cost)
		}
		t.write(w)
		fmt.Fprintln(w)
	}
}

func writePooled(w io.Writer, r unbilled.Report) {
	if len(r.Pooled)+len(r.PooledCloud) == 0 {
		return
	}
	fmt.Fprintln(w, "Pooled, and so not unbilled:")
	t := newTable("SHARED COST", "NAMESPACE", "METER OR SERVICE", "REASON", "QUANTITY", "COST")
	for _, i := range r.Pooled {
		t.row(i.SharedCost, i.Where(), i.Source(), i.Reason, number(unbilled.Round(i.Quantity)), i.Cost)
	}
	for _, i := range r.PooledCloud {
		t.row(i.SharedCost, cmp.Or(i.Namespace, "<none>"), i.Service, i.Reason, number(""), bill.Sums{i.Currency: i.Cost})
	}
	t.write(w)
	fmt.Fprintln(w)
}

// writeUnbilledRecords writes a record per item and currency. An item has its quantity in
// the first only, so that the column adds up. A gap is a record without a quantity. So that the
// costs add up too, it omits what is pooled, and the pools whose content is listed.
func writeUnbilledRecords(w *csvWriter, r unbilled.Report) {
	withClass := slices.ContainsFunc(r.Meters, func(m unbilled.Total) bool { return m.Class != "" })
	record := func(class, service string, cells ...any) {
		if withClass {
			cells = append(cells, class)
		}
		if len(r.Cloud) > 0 {
			cells = append(cells, service)
		}
		w.row(cells...)
	}
	stamp := func(t time.Time) string { return t.Format(time.RFC3339) }
	record("class", "service", "namespace", "meter", "reason", "from", "to", "quantity", "currency", "cost", "subscriptions")
	for _, i := range r.Items {
		row := func(quantity, currency, cost string) {
			record(i.Class, "", i.Namespace, i.Meter, i.Reason, stamp(i.From), stamp(i.To), number(quantity), currency, number(cost), i.Names(math.MaxInt))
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
	for _, i := range r.Cloud {
		record("", i.Service, i.Namespace, "", i.Reason, stamp(i.Month.Start()), stamp(i.Month.End()), "", i.Currency, number(i.Cost.Decimal()), "")
	}
	for _, p := range slices.DeleteFunc(slices.Clone(r.Unrecovered), func(p unbilled.UnrecoveredPool) bool { return p.Content != pool.FixedAmount }) {
		for _, currency := range bill.Currencies(p.Cost) {
			record("", "", "", "", "NoRecipient", stamp(p.Month.Start()), stamp(p.Month.End()), "", currency, number(p.Cost[currency].Decimal()), "SharedCost "+p.SharedCost)
		}
	}
	for _, gap := range r.Gaps {
		record("", "", "", gap.Meter, gap.Reason, stamp(gap.From), stamp(gap.To), "", "", "", "")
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
