package billing

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// newRerateCommand returns "kubectl finops rerate". Final charges are immutable, so it
// bills a price correction as separate signed amounts, called adjustments.
func newRerateCommand(o *options) *cobra.Command {
	var period, file string
	var q statements.RerateRequest
	cmd := &cobra.Command{
		Use:   "rerate --id ID --reason TEXT --period MONTH -f FILE",
		Short: "Correct the prices of a month by booking the differences",
		Long: `Recompute the final charges of a month like what-if, and book each difference as
an adjustment. The result replaces the month's earlier re-ratings, so FILE must
hold every corrected price. Undo it with adjust --reverse.`,
		Example: `  kubectl finops rerate --database --id cpu-rate-2027-01 --reason "CPU rate corrected" \
    --period 2027-01 -f prices.yaml --dry-run`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q.Now, q.Scope = o.now(), o.scope()
			var badMonth, badFile, badLimit error
			q.Month, badMonth = bill.ParseMonth(period, q.Now)
			q.Prices, badFile = o.readPrices(file)
			q.MaxAmount, badLimit = o.maxAmount()
			if err := errors.Join(badMonth, badFile, badLimit, rejectEmpty(cmd, "subscription")); err != nil {
				return err
			}
			return runBooking(cmd.Context(), o, q, statements.Rerate)
		},
	}
	o.addBookingFlags(cmd, &q.Booking)
	flags := cmd.Flags()
	flags.StringVar(&period, "period", "", "The `MONTH` to reprice, such as 2027-01 or last-month")
	flags.StringVarP(&file, "filename", "f", "", "The `FILE` with a PriceBook and/or Offerings, or - for standard input")
	flags.StringVar(&q.Subscription, "subscription", "", "Only this `SUBSCRIPTION` (uid or NAMESPACE/NAME) and its descendants")
	_ = cmd.MarkFlagRequired("period")
	_ = cmd.MarkFlagRequired("filename")
	return cmd
}
