package billing

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func newChangePlanCommand(o *options) *cobra.Command {
	var at string
	var q inspect.PlanRequest
	cmd := &cobra.Command{
		Use:   "change-plan --from OFFERING --to OFFERING --at TIME",
		Short: "Print the manifests that move Subscriptions to another Offering at a given time",
		Long: `Print manifests that end each Subscription to an Offering, with its descendants, and
start copies on the new Offering at the same instant. Nothing is applied. The change
in fees goes to standard error. Without -n, all namespaces are changed.`,
		Example: `  kubectl finops change-plan --from catalogue/basic --to catalogue/basic-2027 --at 2027-02-01
  kubectl finops change-plan --from basic --to pro --at 2027-04-16 -n acme | kubectl apply -f -`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			q.Now = o.now()
			q.Scope = o.scope()
			if q.At, err = parseChangeTime(at, q.Now); err != nil {
				return err
			}
			if len(q.From) != len(q.To) {
				return bill.Invalidf("give one --to for each --from")
			}
			cluster, err := o.cluster()
			if err != nil {
				return err
			}
			change, err := inspect.ChangePlan(cmd.Context(), cluster, q)
			if err != nil {
				return err
			}
			return o.printPlanChange(change)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&q.From, "from", nil, "The current `OFFERING`, as NAMESPACE/NAME or a unique NAME; repeat it to move add-ons too")
	flags.StringArrayVar(&q.To, "to", nil, "The new `OFFERING`, one for each --from")
	flags.StringVar(&at, "at", "", "The `TIME` of the change: 2027-02, 2027-02-01 or 2027-02-01T09 in UTC, or RFC 3339")
	for _, name := range []string{"from", "to", "at"} {
		_ = cmd.MarkFlagRequired(name) // It exists.
	}
	return cmd
}

func parseChangeTime(text string, now time.Time) (time.Time, error) {
	at, err := time.Parse(time.RFC3339, text)
	if period, periodErr := bill.ParsePeriod(text, now); periodErr == nil {
		at = period.From
		err = nil
	}
	at = at.UTC().Truncate(time.Second)
	switch {
	case err != nil || at.Year() > 9998:
		return at, bill.Invalidf("invalid --at %q: use a time such as 2027-02-01 or 2027-02-01T09:30:00Z", text)
	case !at.After(now):
		return at, bill.Invalidf("invalid --at %q: use a time after %s; past charges are corrected with rerate", text, now.Format(time.RFC3339))
	}
	return at, nil
}

// printPlanChange keeps standard output to what kubectl apply reads.
func (o *options) printPlanChange(change inspect.PlanChange) error {
	var failed error
	err := o.print(result{
		value: map[string]any{"apiVersion": "v1", "kind": "List", "items": change.Manifests},
		table: func(w io.Writer) {
			for i := 0; i < len(change.Manifests) && failed == nil; i++ {
				fmt.Fprintln(w, "---")
				failed = plugin.WriteYAML(w, change.Manifests[i])
			}
		},
	})
	if err != nil {
		return err
	}
	for _, warning := range change.Warnings {
		o.warn(warning)
	}
	if len(change.Manifests) == 0 {
		o.warn("there is no Subscription to change")
		return nil
	}
	writeFeeChanges(o.Stderr, change.Fees)
	return failed
}

func writeFeeChanges(w io.Writer, changes []inspect.FeeChange) {
	t := newTable("MONTH", "SUBSCRIPTION", "SUCCESSOR", "FEES BEFORE", "FEES AFTER", "DIFFERENCE")
	var before, after, difference bill.Sums
	for i, c := range changes {
		t.row(c.Month.String(), c.Old.String(), c.New.Name, c.Before, c.After, c.Difference)
		// Far below the limit of a charge run.
		_ = before.AddAll(c.Before)
		_ = after.AddAll(c.After)
		_ = difference.AddAll(c.Difference)
		if i+1 == len(changes) || changes[i+1].Month != c.Month {
			t.row(c.Month.String(), "TOTAL", "", before, after, difference)
			before = nil
			after = nil
			difference = nil
		}
	}
	t.write(w)
	fmt.Fprintln(w, "\nUsage is not included. To compare its prices, run kubectl finops what-if.")
}
