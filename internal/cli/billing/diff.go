package billing

import (
	"cmp"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const defaultDiffKeys = "subscription,meter"

func newDiffCommand(o *options) *cobra.Command {
	var (
		by string
		c  report.Comparison
	)
	cmd := &cobra.Command{
		Use:   "diff PERIOD PERIOD", //nolint:dupword // Two arguments.
		Short: "Compare the bills of two periods",
		Example: `  kubectl finops diff 2027-01 2027-02
  kubectl finops diff last-month this-month --same-days
  kubectl finops diff --database 2027-01-14 2027-01-15 --by namespace`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := bill.ParseKeys(by)
			if err != nil {
				return err
			}
			c.By = keys
			c.Now = o.now()
			for i, period := range []*bill.Period{&c.Before, &c.After} {
				if *period, err = bill.ParseRange(args[i], c.Now); err != nil {
					return err
				}
			}
			if err := c.Check(); err != nil {
				return err
			}
			o.progress("Adding up both periods")
			reports, err := o.sumReports(cmd.Context())
			if err != nil {
				return err
			}
			diff, err := reports.Diff(cmd.Context(), c)
			if err != nil {
				return err
			}
			if diff.Periods != nil {
				c.Before = diff.Periods.Before
				c.After = diff.Periods.After
			}
			return o.print(diffResult(diff, c.Before.Range(), c.After.Range()))
		},
	}
	cmd.Flags().StringVar(&by, "by", defaultDiffKeys, byUsage)
	cmd.Flags().BoolVar(&c.Accrued, "accrued", false, accruedUsage)
	cmd.Flags().BoolVar(&c.SameDays, "same-days", false, "Compare the usage and accrued fees of the days that have passed in both months")
	o.addAccountFlag(cmd)
	o.addFleetFlag(cmd)
	return cmd
}

// diffResult formats a Diff. before and after are the headings of the table's columns.
func diffResult(d bill.Diff, before, after string) result {
	type head struct {
		bill.Change

		Periods *bill.DiffPeriods `json:"periods,omitempty"`
	}
	return result{
		value: listDocument[bill.DiffItem]{head: head{d.Change, d.Periods}, items: slices.Values(d.Items)},
		table: func(w io.Writer) {
			t := keyTable(d.By, before, after, "CHANGE")
			later := func(item bill.DiffItem) (map[bill.Key]string, bill.Sums) { return item.Keys, item.After }
			for item := range largestFirst(d.By, slices.Values(sortedByName(d)), later) {
				t.row(append(keyLabels(d.By, item.Keys, d.Names[item.Keys[bill.BySubscription]]), item.Before, item.After, formatDelta(item.Delta))...)
			}
			t.row(append(totalLabel(len(d.By)), d.Before, d.After, formatDelta(d.Delta))...)
			t.write(w)
		},
		csv: func(w *csvWriter) {
			w.row(append(cellsOf(d.By), "currency", "before", "after", "delta")...)
			for _, item := range d.Items {
				for _, currency := range bill.Currencies(item.Before, item.After) {
					w.row(append(keyCells(d.By, item.Keys), currency, item.Before[currency], item.After[currency], item.Delta[currency])...)
				}
			}
		},
	}
}

// sortedByName returns the items in table order: Subscriptions by name, then by uid.
func sortedByName(d bill.Diff) []bill.DiffItem {
	return slices.SortedFunc(slices.Values(d.Items), func(a, b bill.DiffItem) int {
		for _, key := range d.By {
			x := a.Keys[key]
			y := b.Keys[key]
			if x == y {
				continue
			}
			if key == bill.BySubscription && d.Names[x] != d.Names[y] {
				x = d.Names[x]
				y = d.Names[y]
			}
			return cmp.Compare(x, y)
		}
		return 0
	})
}
