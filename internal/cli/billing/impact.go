package billing

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// newImpactCommand returns "kubectl finops impact". A closing fee is the fee for the
// period in which a Subscription is deactivated, and for the rest of a billed minimum term.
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
			if o.output == outputCSV && len(impact.Later) > 0 {
				o.warnf("%d more would end or not start at a later date; use -o table to list them", len(impact.Later))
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
	if len(impact.Ends)+len(impact.Later)+impact.Hidden == 0 {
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
	writeImpactDates(w, impact)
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

func writeImpactDates(w io.Writer, impact inspect.Impact) {
	var notes []string
	for _, e := range impact.Ends {
		if !e.EndsAt.IsZero() {
			notes = append(notes, fmt.Sprintf("%s/%s ends at %s without the deletion.", e.Namespace, e.Name, e.EndsAt.Format(time.RFC3339)))
		}
	}
	for _, r := range impact.Later {
		effect := fmt.Sprintf("be deactivated (%s)", r.Reason)
		if r.Reason == gate.NotStarted {
			effect = "no longer start"
		}
		notes = append(notes, fmt.Sprintf("%s/%s would %s at %s.", r.Namespace, r.Name, effect, r.At.Format(time.RFC3339)))
	}
	if len(notes) > 0 {
		fmt.Fprintln(w)
	}
	for _, note := range notes {
		fmt.Fprintln(w, plugin.Printable(note))
	}
}
