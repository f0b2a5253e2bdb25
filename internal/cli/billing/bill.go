package billing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

const accruedUsage = "Count each fee over the time that it pays for, and each adjustment over its month"

type billFlags struct {
	period, from, to, by, subscription string
	finalOnly, forecast, accrued       bool
	months                             int
}

func newBillCommand(o *options) *cobra.Command {
	var f billFlags
	cmd := &cobra.Command{
		Use:   "bill",
		Short: "Show the charges and adjustments of a period, as a tree or grouped by keys",
		Example: `  kubectl finops bill -n acme
  kubectl finops bill -n acme --forecast
  kubectl finops bill -n acme --by workload
  kubectl finops bill --account acme --months 12
  kubectl finops bill -n acme --period 2027-01-10..2027-01-20 --accrued --by day
  kubectl finops bill -A --period last-month --by tenant
  kubectl finops bill --database --from 2027-01 --to 2027-04 --by label:cost-center,meter -o csv`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.query(cmd.Flags().Changed, o.now())
			if err != nil {
				return err
			}
			o.progress("Adding up " + q.Period.String())
			return o.showBill(cmd.Context(), q)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.period, "period", "", "A UTC `PERIOD`: 2027-01, 2027-01-15, 2027-01-15T09, last-month, or FIRST..LAST with both included (default: the current month)")
	flags.StringVar(&f.from, "from", "", "Start with this `PERIOD`")
	flags.StringVar(&f.to, "to", "", "End before this `PERIOD`")
	flags.StringVar(&f.by, "by", "", byUsage)
	flags.StringVar(&f.subscription, "subscription", "", "Show only this `SUBSCRIPTION` (uid or NAMESPACE/NAME) and its descendants")
	flags.BoolVar(&f.finalOnly, "final-only", false, "Leave out charges that may still change")
	flags.BoolVar(&f.forecast, "forecast", false, "Add the forecast for the whole current month, and the budgets")
	flags.IntVar(&f.months, "months", 0, "Show the `N` months that end with --period, by month")
	flags.BoolVar(&f.accrued, "accrued", false, accruedUsage)
	o.addAccountFlag(cmd)
	o.addFleetFlag(cmd)
	return cmd
}

func (o *options) showBill(ctx context.Context, q report.Query) error {
	if q.By == nil && o.fleet == nil {
		return o.showTree(ctx, q)
	}
	if o.fleet != nil && (q.Forecast || q.Subscription != "") {
		return bill.Invalidf("--forecast and --subscription work on one cluster: leave out --fleet, and connect to that cluster's database")
	}
	if q.By == nil {
		q.By = []bill.Key{bill.ByCluster} // Families do not span clusters.
	}
	reports, err := o.sumReports(ctx, q.Subscription)
	if err != nil {
		return err
	}
	groups, err := reports.Groups(ctx, q)
	if err != nil {
		return err
	}
	if dropped := groups.Months.Dropped(); dropped != nil {
		o.warn("retention has dropped the charges of " + strings.Join(dropped, ", ") + ", so the bill leaves out these months; read them with the statements command")
	}
	if q.Forecast {
		return o.print(groupedForecastResult(groups, q.By))
	}
	if slices.Equal(q.By, []bill.Key{bill.ByMonth}) {
		return o.print(trendResult(groups))
	}
	return o.print(groupedResult(groups, q.By))
}

func (o *options) showTree(ctx context.Context, q report.Query) error {
	reports, err := o.reports(ctx, q.Subscription)
	if err != nil {
		return err
	}
	b, err := reports.Bill(ctx, q)
	if err != nil {
		return err
	}
	if q.Forecast {
		return o.print(forecastResult(b))
	}
	return o.print(billResult(b))
}

func (f billFlags) query(given func(flag string) bool, now time.Time) (q report.Query, err error) {
	q = report.Query{Subscription: f.subscription, FinalOnly: f.finalOnly, Forecast: f.forecast, Accrued: f.accrued, Now: now}
	q.Period, err = f.parsePeriod(given, now)
	if err != nil {
		return q, err
	}
	if given("by") {
		q.By, err = bill.ParseKeys(f.by)
		if err != nil {
			return q, err
		}
	}
	if given("subscription") {
		if _, err := bill.ParseReference(f.subscription); err != nil {
			return q, err
		}
	}
	if given("months") {
		q, err = q.Trend(f.months)
		if err != nil {
			return q, err
		}
	}
	if err := q.CheckForecast(now); err != nil {
		return q, err
	}
	return q, q.CheckAccrued()
}

func (f billFlags) parsePeriod(given func(flag string) bool, now time.Time) (bill.Period, error) {
	switch {
	case given("from") != given("to") || given("from") && given("period"):
		return bill.Period{}, bill.Invalidf("use either --period, or both --from and --to, such as --from 2027-01 --to 2027-04")
	case given("period"):
		return bill.ParseRange(f.period, now)
	case !given("from"):
		return bill.MonthOf(now).Period(), nil
	}
	from, err := bill.ParsePeriod(f.from, now)
	if err != nil {
		return bill.Period{}, fmt.Errorf("--from: %w", err)
	}
	to, err := bill.ParsePeriod(f.to, now)
	if err != nil {
		return bill.Period{}, fmt.Errorf("--to: %w", err)
	}
	return bill.Period{From: from.From, To: to.From}, checkBounds(from.From, to.From)
}

// billResult formats a bill as a tree. OWN is a Subscription's own amount, and SUBTREE
// includes its descendants.
func billResult(b report.Bill) result {
	type head struct {
		report.Summary

		Accounts []report.AccountItem `json:"accounts,omitempty"`
	}
	rows := treeRows(b)
	return result{
		value: listDocument[bill.Item]{head: head{b.Summary, b.Accounts}, items: slices.Values(b.Items)},
		table: withSummary(b.Summary, func(w io.Writer) {
			t := newTable("SUBSCRIPTION", "OFFERING", "STATE", "OWN", "SUBTREE")
			prefixes := plugin.Branches(len(rows), func(i int) int { return rows[i].Depth })
			for i, item := range rows {
				t.row(prefixes[i]+rowName(item), cmp.Or(item.Offering, "-"), cmp.Or(item.State, "-"), item.Own, item.Subtree)
			}
			t.row(append(totalLabel(4), b.Total)...)
			t.write(w)
		}),
		csv: func(w *csvWriter) {
			w.row("uid", "namespace", "name", "offering", "parentUid", "depth", "state", "currency", "own", "subtree")
			for _, i := range rows {
				for _, currency := range bill.Currencies(i.Own, i.Subtree) {
					w.row(i.UID, i.Namespace, i.Name, i.Offering, i.ParentUID, i.Depth, i.State, currency, i.Own[currency], i.Subtree[currency])
				}
			}
		},
	}
}

// treeRows returns the items of a bill, followed by the lines of its accounts as roots without
// a uid, so that the rows add up to the total.
func treeRows(b report.Bill) []bill.Item {
	rows := slices.Clone(b.Items)
	for _, a := range b.Accounts {
		rows = append(rows, bill.Item{
			Subscription: bill.Subscription{Namespace: bill.AccountLabel(a.Account), Name: strings.TrimSpace(string(a.Kind) + " " + a.TermID)},
			Own:          a.Total, Subtree: a.Total, Outlook: &bill.Outlook{Forecast: a.Forecast, SubtreeForecast: a.Forecast},
		})
	}
	return rows
}

func rowName(row bill.Item) string {
	if row.UID == "" {
		return row.Namespace + " " + row.Name
	}
	return row.Namespace + "/" + row.Name
}

// groupedResult formats a bill with one row per combination of the --by keys.
func groupedResult(b api.Groups, keys []bill.Key) result {
	groups := b.Items
	return result{
		value: listDocument[bill.Group]{head: b.Summary, items: groups},
		table: withSummary(b.Summary, func(w io.Writer) { writeGroups(w, b, keys) }),
		csv: func(w *csvWriter) {
			w.row(append(cellsOf(keys), "currency", "total")...)
			for g := range groups {
				for _, currency := range bill.Currencies(g.Total) {
					w.row(append(keyCells(keys, g.Keys), currency, g.Total[currency])...)
				}
			}
		},
	}
}

func writeGroups(w io.Writer, b api.Groups, keys []bill.Key) {
	rows := largestFirst(keys, b.Items, func(g bill.Group) (map[bill.Key]string, bill.Sums) { return g.Keys, g.Total })
	keyTable(keys, "AMOUNT").Stream(w, func(row func(...any)) {
		for g := range rows {
			row(append(keyLabels(keys, g.Keys, b.Name(g.Keys[bill.BySubscription])), g.Total)...)
		}
		row(append(totalLabel(len(keys)), b.Total)...)
	})
}

// trendResult is groupedResult for the key month alone. Its table also has the months without amounts.
func trendResult(b api.Groups) result {
	r := groupedResult(b, []bill.Key{bill.ByMonth})
	r.table = withSummary(b.Summary, func(w io.Writer) {
		totals := map[string]bill.Sums{}
		for g := range b.Items {
			totals[g.Keys[bill.ByMonth]] = g.Total
		}
		t := newTable("MONTH", "STATE", "AMOUNT")
		for _, m := range b.Months {
			t.row(m.Month, monthState(m), totals[m.Month.String()])
		}
		t.row(append(totalLabel(2), b.Total)...)
		t.write(w)
	})
	return r
}

func monthState(m report.Month) string {
	switch {
	case m.Coverage == report.Dropped:
		return "not retained"
	case m.Coverage == report.NoCharges:
		return "no charges"
	case m.Closed:
		return "closed"
	}
	return "open"
}

// withSummary adds a bill's heading and notes to its table.
func withSummary(s report.Summary, table func(io.Writer)) func(io.Writer) {
	return func(w io.Writer) {
		of := s.Cluster
		if s.Account != "" {
			of += ", account " + s.Account
		}
		fmt.Fprintf(w, "Bill for %s (UTC), cluster %s\n\n", bill.Period{From: s.From, To: s.To}.Range(), plugin.Printable(of))
		table(w)
		if s.Accrued {
			fmt.Fprintln(w, "\nAmounts are accrued: a fee counts over the time that it pays for, and an adjustment over its month. The bill can differ.")
		}
		if s.Closed {
			fmt.Fprintln(w, "\nThe period is closed. Its statements are rounded separately, so their total can differ.")
		}
		if len(s.Corrections) > 0 {
			fmt.Fprintf(w, "\n%s of the total corrects earlier months.\n", formatSums(s.Corrections))
		}
		if len(s.Provisional) > 0 {
			fmt.Fprintf(w, "\n%s of %s is provisional and may change.\n", formatSums(s.Provisional), provisionalBase(s))
		}
		if len(s.Estimated) > 0 {
			fmt.Fprintf(w, "\n%s of the total is an estimate of %s. They are booked %s.\n", formatSums(s.Estimated), estimated(s), bookingTime(s))
		}
		if s.Total[bill.UnknownCurrency] != 0 {
			fmt.Fprintln(w, "\nXXX marks fees that were charged without a currency. Set one with close --assume-currency.")
		}
	}
}

// provisionalBase names what the provisional amount is a part of. It can exceed a total that
// contracts or credits have lowered.
func provisionalBase(s report.Summary) string {
	lowered := s.ContractsPending
	for currency, amount := range s.Provisional {
		lowered = lowered || amount > s.Total[currency]
	}
	if lowered {
		return "the charges, before contract terms and adjustments,"
	}
	return "the total"
}

func bookingTime(s report.Summary) string {
	if s.Closed { // They follow from late charges.
		return "by the next close"
	}
	return "when the month is closed"
}

func estimated(s report.Summary) string {
	var parts []string
	if s.IdlePending {
		parts = append(parts, "idle shares")
	}
	if s.ContractsPending {
		parts = append(parts, "contract terms")
	}
	if s.PlatformPending {
		parts = append(parts, "cloud or shared costs")
	}
	if last := len(parts) - 1; last > 1 {
		return strings.Join(parts[:last], ", ") + " and " + parts[last]
	}
	return strings.Join(parts, " and ")
}
