package billing

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/fleet"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// allClusters is the value of --fleet without a list.
const allClusters = "*"

// sumReports are the reports that can cover several clusters.
type sumReports interface {
	Groups(ctx context.Context, q report.Query) (api.Groups, error)
	Diff(ctx context.Context, c report.Comparison) (bill.Diff, error)
	Statements(ctx context.Context, f statements.Filter) (api.StatementList, error)
	Export(ctx context.Context, q export.Request, w io.Writer) (int, error)
}

type fleetReports struct{ fleet.Selection }

func (f fleetReports) Groups(ctx context.Context, q report.Query) (api.Groups, error) {
	b, err := f.GroupedBill(ctx, q)
	if err != nil {
		return api.Groups{}, err
	}
	return api.Groups{Summary: b.Summary, Items: b.Items.Groups(), Name: b.Items.Name}, nil
}

func (f fleetReports) Statements(ctx context.Context, filter statements.Filter) (api.StatementList, error) {
	all, last, err := f.Selection.Statements(ctx, filter)
	if err != nil {
		return api.StatementList{}, err
	}
	return api.StatementList{Statements: all, LastClosed: statement.Optional(last.String())}, nil
}

func (o *options) addFleetFlag(cmd *cobra.Command) {
	cmd.Flags().Func("fleet", "Read all clusters of the hub in POSTGRES_CONNECTION_STRING, or the listed `CLUSTER[,CLUSTER]`; needs --database", func(list string) error {
		for name := range strings.SplitSeq(list, ",") {
			name = strings.TrimSpace(name)
			if name == "" {
				return bill.Invalidf("name clusters as in --fleet=eu,us, or give no value for all")
			}
			o.fleet = append(o.fleet, name)
		}
		return nil
	})
	cmd.Flags().Lookup("fleet").NoOptDefVal = allClusters
}

// sumReports returns the hub with --fleet, and otherwise the result of reports.
func (o *options) sumReports(ctx context.Context, subscriptions ...string) (sumReports, error) {
	if o.fleet == nil {
		return o.reports(ctx, subscriptions...)
	}
	hub, err := o.hub(ctx)
	if err != nil {
		return nil, err
	}
	selection := fleet.Selection{Hub: hub, Names: o.fleet, Scope: o.scope(), Account: o.account, Warn: o.warn}
	if slices.Contains(o.fleet, allClusters) {
		selection.Names = nil
	}
	return fleetReports{selection}, nil
}

// hub connects to a database that has no billing tables of its own. Run closes the connection.
func (o *options) hub(ctx context.Context) (fleet.Hub, error) {
	s, err := o.settings()
	if err != nil {
		return fleet.Hub{}, err
	}
	s.Database.Schema = ""
	o.hubPool, err = postgres.NewPool(ctx, s.Database)
	return fleet.Hub{Pool: o.hubPool}, err
}

func newFleetCommand(o *options) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fleet",
		Short: "Manage the servers of a hub, for bills and exports across clusters",
		Example: `  kubectl finops fleet add eu --database
  kubectl finops fleet list --database
  kubectl finops bill --database --fleet --by cluster,tenant`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	var schema string
	add := o.hubCommand("add SERVER", "Import the tables of a postgres_fdw server; repeat it after each upgrade", 1, func(ctx context.Context, hub fleet.Hub, args []string) error {
		if err := hub.Add(ctx, args[0], schema); err != nil {
			return err
		}
		fmt.Fprintf(o.Stderr, "Added server %s.\n", args[0])
		return nil
	})
	add.Flags().StringVar(&schema, "schema", "public", "The `SCHEMA` of the provider's tables on that server")
	remove := o.hubCommand("remove SERVER", "Leave a server out of all reports", 1, func(ctx context.Context, hub fleet.Hub, args []string) error {
		if err := hub.Remove(ctx, args[0]); err != nil {
			return err
		}
		fmt.Fprintf(o.Stderr, "Removed server %s.\n", args[0])
		return nil
	})
	list := o.hubCommand("list", "List the clusters of all servers", 0, func(ctx context.Context, hub fleet.Hub, _ []string) error {
		clusters, err := hub.Clusters(ctx)
		if err != nil {
			return err
		}
		return o.print(clustersResult(clusters))
	})
	cmd.AddCommand(add, remove, list)
	return cmd
}

func (o *options) hubCommand(use, short string, args int, run func(context.Context, fleet.Hub, []string) error) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(args),
		Example: "  kubectl finops fleet " + strings.Replace(use, "SERVER", "eu", 1) + " --database",
		RunE: func(cmd *cobra.Command, args []string) error {
			hub, err := o.hub(cmd.Context())
			if err != nil {
				return err
			}
			return run(cmd.Context(), hub, args)
		},
	}
}

func clustersResult(clusters []fleet.Cluster) result {
	return result{
		value: map[string]any{"clusters": clusters},
		table: func(w io.Writer) {
			t := newTable("CLUSTER", "SERVER", "IDENTITY")
			for _, c := range clusters {
				t.row(c.Name, c.Server, c.Identity)
			}
			t.write(w)
		},
		csv: func(w *csvWriter) {
			w.row("name", "id", "server", "identity")
			for _, c := range clusters {
				w.row(c.Name, c.ID, c.Server, c.Identity)
			}
		},
	}
}
