package billing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

const maxCompleteAfter = 720 * time.Hour

type cloudImport struct {
	*options
	cloudFlags

	paths          []string
	source, period string
	month          bill.Month
	completeAfter  time.Duration
	dryRun, force  bool
}

func newCloudImportCommand(o *options) *cobra.Command {
	c := &cloudImport{options: o}
	cmd := &cobra.Command{
		Use:   "import -f FILE --source NAME",
		Short: "Import a cloud's bill from FOCUS files",
		Long: `Import CSV or Parquet files, or directories of them. Give all parts of a month at once:
they replace what the source has for that month, unless they are older or look partial.
A source keeps its settings, so a later import needs only the flags that change.`,
		Example: `  kubectl finops cloud-costs import -f focus.csv.gz --dry-run
  kubectl finops cloud-costs import --database -f exports/ --source aws --exchange-rate USD=0.92 --exclude ServiceCategory=Compute`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := c.check(cmd); err != nil {
				return err
			}
			if !c.dryRun {
				return c.run(cmd.Context(), cmd.Flags().Changed("complete-after"))
			}
			deliveries, err := o.readCloudBill(cmd.Context(), &c.cloudFlags, cloudimport.Local{Paths: c.paths, Period: c.month, Force: c.force})
			if err != nil {
				return err
			}
			return c.printImport(deliveries, nil)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVarP(&c.paths, "filename", "f", nil, "A `FILE` or directory of the bill; repeatable")
	flags.StringVar(&c.source, "source", "", "The `NAME` of the bill, such as aws")
	flags.StringVar(&c.period, "period", "", "The `MONTH` whose export the files are (default: by their rows)")
	flags.DurationVar(&c.completeAfter, "complete-after", cloudimport.DefaultCompleteAfter, "How long after its end the cloud has delivered all of a month")
	flags.BoolVar(&c.dryRun, "dry-run", false, "Print the sums by the given flags alone, without a database")
	flags.BoolVar(&c.force, "force", false, "Import files even if they look older or partial, or share rows")
	c.add(flags)
	return cmd
}

func (c *cloudImport) check(cmd *cobra.Command) (err error) {
	switch {
	case len(c.paths) == 0:
		return bill.Invalidf("-f is missing: name a file or a directory, such as -f focus.csv")
	case (!c.dryRun || c.source != "") && len(validation.IsDNS1123Subdomain(c.source)) > 0:
		return bill.Invalidf("invalid --source %q: use lowercase letters, digits, dots and hyphens, such as aws-prod", c.source)
	case c.completeAfter < 0 || c.completeAfter > maxCompleteAfter:
		return bill.Invalidf("invalid --complete-after %s: use a duration from 0s to 720h, such as 120h", c.completeAfter)
	case cmd.Flags().Changed("period"):
		c.month, err = bill.ParseMonth(c.period, c.now())
	}
	return errors.Join(err, c.requireWholeCluster(), rejectEmpty(cmd, "namespace-tag", "cost"))
}

func (c *cloudImport) run(ctx context.Context, setCompleteAfter bool) error {
	db, err := c.cloudStore(ctx)
	if err != nil {
		return err
	}
	source, err := db.Source(ctx, c.source)
	isNew := errors.Is(err, store.ErrNotFound)
	if err != nil && !isNew {
		return err
	}
	source.Name = c.source
	if isNew || setCompleteAfter {
		source.CompleteAfter = c.completeAfter
	}
	config, err := c.apply(source.Config)
	if err != nil {
		return err
	}
	exports, err := c.readExports(ctx, cloudimport.Local{Paths: c.paths, Period: c.month, Force: c.force, Options: focusfile.Options{Settings: config.Settings, ByMonth: source.Closed}})
	if err != nil {
		return err
	}
	outcomes, err := db.Import(ctx, cloudimport.Import{Config: config, Exports: exports, Now: c.now(), Force: c.force})
	if partial, ok := errors.AsType[*cloudimport.PartialError](err); ok {
		return bill.Refuse(bill.Blocker{
			Reason: statements.ReasonCloudBillPartial, Subject: partial.Month.String(),
			Message: fmt.Sprintf("Nothing was imported: %s. Give all parts of the month at once. If these files are all of it, add --force; "+
				"if they are another month's export, add --period.", partial.Cause),
		})
	}
	if err != nil {
		return err
	}
	for _, outcome := range outcomes {
		c.warnOfOutcome(outcome, source.Closed, config.Settings)
	}
	if !isNew && !config.Settings.Equal(source.Settings) {
		c.warn("the settings have changed: import the other open months again to apply them there")
	}
	if _, err := c.listCloudSources(ctx, c.source); err != nil {
		return err
	}
	return c.printImport(cloudimport.Deliveries(c.source, exports, config.Rates), outcomes)
}

func (c *cloudImport) warnOfOutcome(outcome cloudimport.Outcome, closed map[bill.Month]focusfile.Settings, settings focusfile.Settings) {
	kept, isClosed := closed[outcome.Month]
	if isClosed && !kept.Equal(settings) {
		c.warnf("%s is closed, and keeps the settings that it was closed with", outcome.Month)
	}
	for _, warning := range outcome.Warnings {
		c.warn(warning)
	}
	if isClosed && outcome.Result == cloudimport.Imported {
		c.warnf("%s is closed: the next statement bills the difference", outcome.Month)
	}
}

// A cloudSum is what files hold for a month and a namespace.
type cloudSum struct {
	Period    bill.Month      `json:"period"`
	Namespace string          `json:"namespace"` // Empty without the tag.
	Excluded  bool            `json:"excluded"`
	Currency  string          `json:"currency"`
	Rows      int64           `json:"rows"`
	Amount    decimal.Decimal `json:"amount"`
}

func cloudSums(deliveries map[bill.Month]cloudbill.Delivery) []cloudSum {
	sums := map[cloudSum]cloudSum{}
	for month, d := range deliveries {
		for _, cost := range d.Costs {
			key := cloudSum{Period: month, Namespace: cost.Namespace, Excluded: cost.Excluded, Currency: cost.Currency}
			sum := key
			sum.Rows = sums[key].Rows + cost.Rows
			sum.Amount = sums[key].Amount.Add(cost.Amount)
			sums[key] = sum
		}
	}
	all := slices.AppendSeq([]cloudSum{}, maps.Values(sums))
	slices.SortFunc(all, func(a, b cloudSum) int {
		return cmp.Or(cmp.Compare(a.Period, b.Period), cmp.Compare(yesOrDash(a.Excluded), yesOrDash(b.Excluded)), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Currency, b.Currency))
	})
	return all
}

func yesOrDash(b bool) string {
	if b {
		return "yes"
	}
	return "-"
}

func (c *cloudImport) printImport(deliveries map[bill.Month]cloudbill.Delivery, outcomes []cloudimport.Outcome) error {
	sums := cloudSums(deliveries)
	return c.print(result{
		value: map[string]any{"dryRun": c.dryRun, "sums": sums, "exports": append([]cloudimport.Outcome{}, outcomes...)},
		csv: func(w *csvWriter) {
			w.row("period", "namespace", "excluded", "currency", "rows", "amount")
			for _, s := range sums {
				w.row(s.Period, s.Namespace, s.Excluded, s.Currency, s.Rows, number(s.Amount.String()))
			}
		},
		table: func(w io.Writer) {
			t := newTable("PERIOD", "NAMESPACE", "EXCLUDED", "ROWS", "AMOUNT", "CURRENCY")
			for _, s := range sums {
				t.row(s.Period, cmp.Or(s.Namespace, "(no tag)"), yesOrDash(s.Excluded), s.Rows, number(s.Amount.String()), s.Currency)
			}
			t.write(w)
			fmt.Fprintln(w)
			for _, outcome := range outcomes {
				fmt.Fprintf(w, "%s: %s.\n", outcome.Month, outcome.Result)
			}
			if c.dryRun {
				fmt.Fprintln(w, "Dry run: nothing was stored.")
			}
		},
	})
}
