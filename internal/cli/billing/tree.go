package billing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/inspect"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

func newTreeCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:   "tree [SUBSCRIPTION]",
		Short: "Show the existing Subscriptions with their state and the month's cost",
		Example: `  kubectl finops tree -A
  kubectl finops tree acme/acme-platform -n acme,acme-labs`,
		Args: cobra.MatchAll(cobra.MaximumNArgs(1), o.subscriptionArgs),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.progress("Listing Subscriptions")
			nodes, err := o.readTree(cmd.Context(), cmp.Or(args...))
			if err != nil {
				return err
			}
			return o.print(treeResult(nodes, o.now()))
		},
	}
}

func (o *options) readTree(ctx context.Context, root string) ([]inspect.Node, error) {
	cluster, err := o.cluster()
	if err != nil {
		return nil, err
	}
	ref, _ := bill.ParseReference(root) // It is valid or empty.
	scope, err := o.objectScope(ref.Namespace)
	if err != nil {
		return nil, err
	}
	var restores store.Restores
	if o.database && ref.UID != "" {
		err = o.read(ctx, func(s *store.Snapshot) (err error) {
			restores, err = s.Restores(ctx)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return inspect.Tree(ctx, cluster, scope, restores, root)
}

// treeReason names minPeriods while it delays a deletion, because the condition's reason
// is the same for every deletion.
func treeReason(n inspect.Node, now time.Time) string {
	if end := gate.ParseMinPeriodsEnd(n.Message); now.Before(end) {
		return "minPeriods until " + end.Format(time.RFC3339)
	}
	return cmp.Or(n.Reason, "-")
}

func treeResult(nodes []inspect.Node, now time.Time) result {
	return result{
		value: map[string]any{"items": nodes},
		table: func(w io.Writer) {
			if len(nodes) == 0 {
				fmt.Fprintln(w, "No Subscriptions found. Select namespaces with -n, or all of them with -A.")
				return
			}
			t := newTable("SUBSCRIPTION", "OFFERING", "STATE", "REASON", "MONTH", "COST", "PROJECTED FEE")
			prefixes := plugin.Branches(len(nodes), func(i int) int { return nodes[i].Depth })
			for i, n := range nodes {
				cost := formatSums(n.Cost)
				if n.MixedCurrencies {
					cost = "mixed"
				}
				t.row(prefixes[i]+n.Namespace+"/"+n.Name, n.Offering, n.State, treeReason(n, now), cmp.Or(n.Month, new("-")), cost, n.ProjectedFee)
			}
			t.write(w)
		},
		csv: func(w *csvWriter) {
			w.row("uid", "namespace", "name", "offering", "parentUid", "depth", "state", "reason", "month", "currency", "cost", "projectedFee")
			for _, n := range nodes {
				amounts := []any{"", "", ""}
				if currency := cmp.Or(bill.Currencies(n.Cost, n.ProjectedFee)...); currency != "" {
					amounts = []any{currency, n.Cost[currency], n.ProjectedFee[currency]}
				}
				w.row(append([]any{n.UID, n.Namespace, n.Name, n.Offering, n.ParentUID, n.Depth, n.State, n.Reason, n.Month}, amounts...)...)
			}
		},
	}
}
