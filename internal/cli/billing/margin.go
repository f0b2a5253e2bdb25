package billing

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/margin"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func newMarginCommand(o *options) *cobra.Command {
	var f billFlags
	cmd := &cobra.Command{
		Use:   "margin",
		Short: "Compare the cluster's revenue with OpenCost's cost",
		Long: `Show what is billed, what OpenCost says the workloads and the idle capacity cost, what the
cloud bills, and the difference. It covers the whole cluster, and is for platform operators.`,
		Example: `  kubectl finops margin --period last-month
  kubectl finops margin --accrued --by account
  kubectl finops margin --database --from 2027-01 --to 2027-04 --by month -o csv`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if o.namespaces != nil {
				return bill.Invalidf("the margin is that of the whole cluster: leave out --namespace, and use --by namespace")
			}
			q := margin.Query{Accrued: f.accrued}
			if q.Period, err = f.parsePeriod(cmd.Flags().Changed, o.now()); err != nil {
				return err
			}
			if q.By, err = margin.ParseKeys(f.by); err != nil {
				return err
			}
			if err := q.Check(); err != nil {
				return err
			}
			o.progress("Adding up " + q.Period.String())
			reports, err := o.reports(cmd.Context())
			if err != nil {
				return err
			}
			r, err := reports.Margin(cmd.Context(), q)
			if err != nil {
				return err
			}
			return o.print(result{value: r, table: func(w io.Writer) { writeMarginTable(w, r, o.now()) }, csv: func(w *csvWriter) { writeMarginRecords(w, r) }})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.period, "period", "", "A UTC `PERIOD`: 2027-01, 2027-01-15, 2027-01-15T09, last-month, or FIRST..LAST with both included (default: the current month)")
	flags.StringVar(&f.from, "from", "", "Start with this `PERIOD`")
	flags.StringVar(&f.to, "to", "", "End before this `PERIOD`")
	flags.StringVar(&f.by, "by", string(bill.ByMeter), "Group by `KEY[,KEY]`: meter, month, account, tenant, namespace")
	flags.BoolVar(&f.accrued, "accrued", false, accruedUsage)
	return cmd
}

func writeMarginTable(w io.Writer, r margin.Report, now time.Time) {
	fmt.Fprintf(w, "Margin for %s (UTC), cluster %s\n\n", r.Range(), plugin.Printable(r.Cluster))
	withCloud := r.Total.Cloud != nil
	titles := []string{"REVENUE", "WORKLOAD COST", "OF WHICH UNBILLED", "IDLE COST"}
	if withCloud {
		titles = append(titles, "CLOUD COST", "OF WHICH UNBILLED")
	}
	t := keyTable(r.By, append(titles, "MARGIN", "%")...)
	for i := range r.Items {
		t.row(append(keyLabels(r.By, r.Items[i].Keys, ""), marginCells(r.Items[i].Figures, withCloud)...)...)
	}
	t.row(append(totalLabel(len(r.By)), marginCells(r.Total, withCloud)...)...)
	t.write(w)

	notes := marginNotes(r, now)
	if len(notes) > 0 {
		fmt.Fprintln(w)
	}
	for _, note := range notes {
		fmt.Fprintln(w, plugin.Printable(note))
	}
}

func marginNotes(r margin.Report, now time.Time) (notes []string) {
	if !r.Accrued && r.To.After(now) {
		notes = append(notes, "The period has not ended, so the revenue lacks fees that are not due yet, such as monthly ones. Add --accrued to count them.")
	}
	if r.Total.Unbilled != nil && len(*r.Total.Unbilled) > 0 {
		notes = append(notes, "UNBILLED is OpenCost's cost, which includes unused requests. The unbilled command prices only usage, at the PriceBook's rates.")
	}
	for _, b := range r.ClusterBills {
		use := "WORKLOAD COST and IDLE COST are OpenCost's figures for the same resources, so the margin does not count it again."
		if b.Counted {
			use = "OpenCost has no cost of that month, so it is a part of CLOUD COST."
		}
		notes = append(notes, fmt.Sprintf("The cloud bills %s for the cluster itself in %s. %s", formatSums(b.Cost), b.Month, use))
	}
	if len(r.Prepaid) > 0 {
		notes = append(notes, fmt.Sprintf("%s of the revenue is paid from prepaid credit, which the bill subtracts.", formatSums(r.Prepaid)))
	}
	if len(r.Provisional) > 0 {
		notes = append(notes, fmt.Sprintf("%s of the revenue is provisional and may change.", formatSums(r.Provisional)))
	}
	if r.Total.HoursWithoutCost > 0 {
		notes = append(notes, fmt.Sprintf("The cost of %d of the %d hours is missing or incomplete.", r.Total.HoursWithoutCost, r.Total.Hours))
	}
	if r.Total.HoursWithoutIdle > 0 {
		notes = append(notes, fmt.Sprintf("The idle cost of %d of the %d hours is missing. It is collected for final hours if the CostJob has collectIdle.",
			r.Total.HoursWithoutIdle, r.Total.Hours))
	}
	if r.Total.HoursWithoutRevenue > 0 {
		notes = append(notes, fmt.Sprintf("The revenue of %d of the %d hours is missing or incomplete, which lowers the margin. Check the CostJob that computes the charges.",
			r.Total.HoursWithoutRevenue, r.Total.Hours))
	}
	for _, reason := range []margin.GapReason{margin.NotAttributed, margin.OwnPrices} {
		if i := slices.IndexFunc(r.Gaps, func(g margin.Gap) bool { return g.Reason == reason }); i >= 0 {
			notes = append(notes, fmt.Sprintf("From %s, %s.", r.Gaps[i].From.Format("2006-01-02"), r.Gaps[i].Message))
		}
	}
	if r.Total.Margin != nil && len(bill.Currencies(r.Total.Revenue, *r.Total.Margin)) > 1 {
		notes = append(notes, "Currencies are not converted, so each has its own margin.")
	}
	return notes
}

// marginCells shows a margin that lacks some cost as an upper bound, unless it also lacks revenue.
func marginCells(f margin.Figures, withCloud bool) []any {
	cell := func(sums *bill.Sums, missing int) number {
		switch {
		case sums != nil:
			return formatSums(*sums)
		case missing > 0 && missing == f.Hours:
			return "unknown"
		}
		return ""
	}
	result := cell(f.Margin, f.HoursWithoutCost)
	switch {
	case f.Margin == nil && (f.Cost != nil || f.Idle != nil):
		result = "unknown"
	case f.Margin != nil && f.HoursWithoutRevenue == 0 && f.HoursWithoutCost+f.HoursWithoutIdle > 0:
		result = "at most " + result
	}
	cells := []any{f.Revenue, cell(f.Cost, f.HoursWithoutCost), cell(f.Unbilled, f.HoursWithoutCost), cell(f.Idle, f.HoursWithoutIdle)}
	if withCloud {
		cells = append(cells, cell(f.Cloud, 0), cell(f.CloudUnbilled, 0))
	}
	return append(cells, result, number(f.Percent))
}

// writeMarginRecords writes a record per item and currency. An amount that is unknown or does
// not apply is empty. The columns of a cloud's bill come last, if there is one.
func writeMarginRecords(w *csvWriter, r margin.Report) {
	header := append(cellsOf(r.By), "currency", "revenue", "cost", "unbilled", "idle", "margin", "hours", "hoursWithoutCost", "hoursWithoutIdle", "hoursWithoutRevenue")
	if r.Total.Cloud != nil {
		header = append(header, "cloud", "cloudUnbilled")
	}
	w.row(header...)
	for i := range r.Items {
		item := &r.Items[i]
		columns := []*bill.Sums{&item.Revenue, item.Cost, item.Unbilled, item.Idle, item.Margin}
		var cloud []*bill.Sums
		if r.Total.Cloud != nil {
			cloud = []*bill.Sums{item.Cloud, item.CloudUnbilled}
		}
		var known []bill.Sums
		for _, sums := range slices.Concat(columns, cloud) {
			known = append(known, *cmp.Or(sums, &bill.Sums{}))
		}
		for _, currency := range bill.Currencies(known...) {
			coverage := []any{item.Hours, item.HoursWithoutCost, item.HoursWithoutIdle, item.HoursWithoutRevenue}
			w.row(slices.Concat(keyCells(r.By, item.Keys), []any{currency}, amountCells(columns, currency), coverage, amountCells(cloud, currency))...)
		}
	}
}

// amountCells returns the amounts of one currency, and an empty cell for nil.
func amountCells(columns []*bill.Sums, currency string) []any {
	cells := make([]any, len(columns))
	for i, sums := range columns {
		cells[i] = ""
		if sums != nil {
			cells[i] = (*sums)[currency]
		}
	}
	return cells
}
