package billing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// newCloudCostsCommand returns "kubectl finops cloud-costs" with its subcommands.
func newCloudCostsCommand(o *options) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "cloud-costs",
		Short:   "Import and manage the bills of clouds",
		Example: `  kubectl finops cloud-costs list --database`,
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newCloudImportCommand(o), newCloudListCommand(o), newCloudRatesCommand(o), newCloudRemoveCommand(o), newCloudRetireCommand(o))
	return cmd
}

func (o *options) requireWholeCluster() error {
	if !o.scope().All() {
		return bill.Invalidf("a cloud's bill covers the whole cluster: remove --namespace")
	}
	return nil
}

func (o *options) cloudStore(ctx context.Context) (cloudimport.Store, error) {
	db, err := o.store(ctx)
	if err != nil {
		return cloudimport.Store{}, err
	}
	return cloudimport.Store{Pool: db.Pool, ClusterID: db.ClusterID}, nil
}

// listCloudSources also warns of missing exchange rates and ignored exports.
func (o *options) listCloudSources(ctx context.Context, name string) (all []cloudimport.Listing, _ error) {
	err := o.read(ctx, func(snap *store.Snapshot) (err error) {
		all, err = cloudimport.List(ctx, snap, name, o.now())
		return err
	})
	for _, source := range all {
		for _, m := range source.Deliveries {
			if m.Ignored != "" {
				o.warnf("an export of %s was not imported into source %s: %s; if it is right, import it with --force", m.Month, source.Name, m.Ignored)
			}
			if len(m.MissingRates) > 0 {
				o.warnf("%s of source %s has no exchange rate for %s, so those rows cannot be billed; "+
					"add one with kubectl finops cloud-costs set-rates, or to the CostJob's exchangeRates", m.Month, source.Name, strings.Join(m.MissingRates, ", "))
			}
		}
	}
	return all, err
}

func newCloudListCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the sources of cloud bills and their months",
		Example: `  kubectl finops cloud-costs list --database`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.requireWholeCluster(); err != nil {
				return err
			}
			all, err := o.listCloudSources(cmd.Context(), "")
			if err != nil {
				return err
			}
			return o.print(result{value: map[string]any{"sources": all}, table: func(w io.Writer) { writeCloudSources(w, all) }})
		},
	}
}

func writeCloudSources(w io.Writer, all []cloudimport.Listing) {
	if len(all) == 0 {
		fmt.Fprintln(w, "No sources.")
		return
	}
	t := newTable("SOURCE", "PERIOD", "STATE", "CLOSED", "ROWS", "TOTAL", "RATES", "DELIVERED")
	for _, source := range all {
		name := source.Name
		if !source.RetiredAt.IsZero() {
			name += " (retired)"
		}
		if len(source.Deliveries) == 0 {
			t.row(name, "-", "-", "-", 0, "-", "-", "-")
		}
		for _, m := range source.Deliveries {
			t.row(name, m.Month, m.State, yesOrDash(m.Closed), m.Rows, byCurrency(m.Total), byCurrency(m.Rates), timeUnlessZero(m.DeliveredAt))
		}
	}
	t.write(w)
}

func byCurrency(values map[string]decimal.Decimal) string {
	var parts []string
	for _, currency := range slices.Sorted(maps.Keys(values)) {
		parts = append(parts, currency+" "+values[currency].String())
	}
	return cmp.Or(strings.Join(parts, ", "), "-")
}

type sourceAction func(context.Context, cloudimport.Store, cloudimport.Source) (changed []bill.Month, _ error)

// sourceCommand adds --source, and prints the months that run has changed after done.
func (o *options) sourceCommand(cmd *cobra.Command, done string, run sourceAction) *cobra.Command {
	var name string
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if name == "" {
			return bill.Invalidf("--source is missing: use a name from kubectl finops cloud-costs list")
		}
		if err := o.requireWholeCluster(); err != nil {
			return err
		}
		db, err := o.cloudStore(cmd.Context())
		if err != nil {
			return err
		}
		source, err := db.Source(cmd.Context(), name)
		if err != nil {
			return err
		}
		changed, err := run(cmd.Context(), db, source)
		if err != nil {
			return err
		}
		return o.print(result{
			value: map[string]any{"source": name, "changed": append([]bill.Month{}, changed...)},
			csv: func(w *csvWriter) {
				w.row("source", "changed")
				for _, month := range changed {
					w.row(name, month)
				}
			},
			table: func(w io.Writer) {
				fmt.Fprintln(w, done)
				for _, month := range changed {
					fmt.Fprintf(w, "%s: changed.\n", month)
				}
			},
		})
	}
	cmd.Flags().StringVar(&name, "source", "", "The `NAME` of the source")
	return cmd
}

func newCloudRatesCommand(o *options) *cobra.Command {
	var f cloudFlags
	cmd := o.sourceCommand(&cobra.Command{
		Use:     "set-rates --source NAME --exchange-rate CURRENCY=RATE[@MONTH]",
		Short:   "Change the exchange rates of a source",
		Long:    "Apply exchange rates from their month on, without the files. A closed month only gets\nthe rates that it lacks.",
		Example: `  kubectl finops cloud-costs set-rates --database --source aws --exchange-rate USD=0.92@2027-01`,
	}, "The exchange rates are stored.", func(ctx context.Context, db cloudimport.Store, source cloudimport.Source) ([]bill.Month, error) {
		if source.CostJob {
			return nil, bill.Invalidf("source %s is a CostJob: edit its spec.cloudCosts.exchangeRates", source.Name)
		}
		if len(f.rates) == 0 {
			return nil, bill.Invalidf("--exchange-rate is missing: use a currency and a rate, such as USD=0.92")
		}
		config, err := f.apply(source.Config)
		if err != nil {
			return nil, err
		}
		return db.Configure(ctx, config, o.now())
	})
	f.addRates(cmd.Flags())
	return cmd
}

func newCloudRemoveCommand(o *options) *cobra.Command {
	var period string
	cmd := o.sourceCommand(&cobra.Command{
		Use:     "remove --source NAME --period MONTH",
		Short:   "Remove a month that was imported by mistake",
		Long:    "Remove the export of a month. If the month is closed, the next statement refunds it.\nA CostJob imports the month again if its bucket still has it.",
		Example: `  kubectl finops cloud-costs remove --database --source aws --period 2027-01`,
	}, "The export is removed.", func(ctx context.Context, db cloudimport.Store, source cloudimport.Source) ([]bill.Month, error) {
		if period == "" {
			return nil, bill.Invalidf("--period is missing: use a month, such as 2027-01")
		}
		month, err := bill.ParseMonth(period, o.now())
		if err != nil {
			return nil, err
		}
		return db.Remove(ctx, source.Name, month, o.now())
	})
	cmd.Flags().StringVar(&period, "period", "", "The `MONTH`, such as 2027-01 or last-month")
	return cmd
}

func newCloudRetireCommand(o *options) *cobra.Command {
	return o.sourceCommand(&cobra.Command{
		Use:     "retire --source NAME",
		Short:   "Stop waiting for the bills of a source",
		Long:    "Keep the months of a source, but let no close wait for more. Another import revives it.",
		Example: `  kubectl finops cloud-costs retire --database --source aws`,
	}, "The source is retired.", func(ctx context.Context, db cloudimport.Store, source cloudimport.Source) ([]bill.Month, error) {
		if source.CostJob {
			return nil, bill.Invalidf("source %s is a CostJob: delete that to retire it", source.Name)
		}
		return nil, db.Retire(ctx, source.Name, o.now())
	})
}
