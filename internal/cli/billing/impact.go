package billing

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// newImpactCommand returns "kubectl finops impact". A closing fee is the fee for the
// period in which a Subscription is deactivated; it is charged in full.
func newImpactCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:     "impact SUBSCRIPTION...",
		Short:   "Preview which Subscriptions a deletion would deactivate, and their closing fees",
		Example: "  kubectl finops impact acme/acme-platform",
		Args:    cobra.MatchAll(cobra.MinimumNArgs(1), o.subscriptionArgs),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.progress("Reading Subscriptions")
			reports, err := o.reports(cmd.Context(), args...)
			if err != nil {
				return err
			}
			impact, err := reports.Impact(cmd.Context(), args)
			if err != nil {
				return err
			}
			for _, warning := range impact.Warnings {
				o.warnf("%s", warning)
			}
			if o.output == outputCSV && impact.Hidden > 0 {
				o.warnf("%d more in other namespaces would be deactivated", impact.Hidden)
			}
			return o.print(result{
				value: impact,
				table: func(w io.Writer) { writeImpact(w, impact) },
				csv: func(w *csvWriter) {
					w.row("uid", "namespace", "name", "reason", "currency", "closingFee")
					for _, e := range impact.Ends {
						currency := cmp.Or(bill.Currencies(e.ClosingFee)...) // A fee has at most one.
						w.row(e.UID, e.Namespace, e.Name, e.Reason, currency, e.ClosingFee[currency])
					}
				},
			})
		},
	}
}

func writeImpact(w io.Writer, impact inspect.Impact) {
	if len(impact.Ends)+impact.Hidden == 0 {
		fmt.Fprintln(w, "The deletion would deactivate no Subscription.")
		return
	}
	fmt.Fprint(w, "The deletion would permanently deactivate:\n\n")
	t := newTable("SUBSCRIPTION", "REASON", "CLOSING FEE")
	for _, e := range impact.Ends {
		t.row(e.Namespace+"/"+e.Name, e.Reason, e.ClosingFee)
	}
	t.row(append(totalLabel(2), impact.Total)...)
	t.write(w)
	if impact.Hidden > 0 {
		fmt.Fprintf(w, "\nIt would also deactivate %d in other namespaces. Use -A to list them.\n", impact.Hidden)
	}
	if slices.ContainsFunc(impact.Ends, func(e inspect.Ending) bool { return e.Reason == gate.TargetNotFound }) {
		fmt.Fprintln(w, "\nTargetNotFound takes effect when the deleted object is gone. Billing continues until then.")
	}
	if len(impact.OrphanNames) > 0 {
		fmt.Fprintln(w, "\nThese would lose their parent and still be billed:")
	}
	for _, name := range impact.OrphanNames {
		fmt.Fprintln(w, " ", plugin.Printable(name))
	}
}
