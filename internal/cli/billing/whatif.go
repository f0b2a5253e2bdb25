package billing

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func newWhatIfCommand(o *options) *cobra.Command {
	var period, file, by string
	var q whatif.Request
	cmd := &cobra.Command{
		Use:   "what-if --period PERIOD -f FILE",
		Short: "Show what final charges would have been at other prices",
		Long: `Recompute the final charges of a period from the stored usage. Nothing is written.

FILE holds a PriceBook, which replaces all rates, and/or Offerings, which replace
the pricing of the Offerings with the same namespace and name.`,
		Example: `  kubectl finops what-if --database --period last-month -f prices.yaml
  kubectl finops what-if --database --period 2027-01 -f prices.yaml --by tenant`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.Period, err = bill.ParsePeriod(period, o.now()); err != nil {
				return err
			}
			if q.By, err = bill.ParseKeys(by); err != nil {
				return err
			}
			if bill.ByOrigin(q.By) {
				return bill.Invalidf("what-if reprices Subscriptions, not workloads: leave out the keys %s and %s", bill.ByWorkload, bill.ByUsageNamespace)
			}
			if _, err := bill.ParseReference(q.Subscription); err != nil && cmd.Flags().Changed("subscription") {
				return err
			}
			if q.Prices, err = o.readPrices(file); err != nil {
				return err
			}
			return o.whatIf(cmd.Context(), q)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&period, "period", "", "The `PERIOD` to reprice: 2027-01, 2027-01-15, 2027-01-15T09 or last-month")
	flags.StringVarP(&file, "filename", "f", "", "The `FILE` with a PriceBook and/or Offerings, or - for standard input")
	flags.StringVar(&q.Subscription, "subscription", "", "Only this `SUBSCRIPTION` (uid or NAMESPACE/NAME) and its descendants")
	flags.StringVar(&by, "by", defaultDiffKeys, repriceByUsage)
	// Both exist.
	_ = cmd.MarkFlagRequired("period")
	_ = cmd.MarkFlagRequired("filename")
	return cmd
}

func (o *options) whatIf(ctx context.Context, q whatif.Request) error {
	if err := o.checkNamespaces(ctx); err != nil {
		return err
	}
	o.progress("Repricing " + q.Period.String())
	var repriced whatif.Result
	err := o.read(ctx, func(s *store.Snapshot) (err error) {
		repriced, err = whatif.Compute(ctx, s, q)
		return err
	})
	if err != nil {
		return err
	}
	for _, warning := range repriced.Warnings {
		o.warnf("%s", warning)
	}
	return o.print(diffResult(repriced.Diff, "BEFORE", "AFTER"))
}

// readPrices reads the file of -f. Its errors are usage errors.
func (o *options) readPrices(path string) (whatif.Prices, error) {
	data, err := o.readManifest(path, "prices.yaml")
	if err != nil {
		return whatif.Prices{}, err
	}
	prices, err := whatif.ParsePrices(data)
	if err != nil {
		return whatif.Prices{}, fmt.Errorf("invalid prices in %q: %w", path, err)
	}
	return prices, nil
}
