package billing

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// newAdjustCommand returns "kubectl finops adjust". Final charges are immutable, so a
// bill is corrected with a separate signed amount, an adjustment.
func newAdjustCommand(o *options) *cobra.Command {
	var period, amount, reverse string
	var q statements.AdjustRequest
	cmd := &cobra.Command{
		Use:   "adjust --id ID --reason TEXT (--reverse ID | --subscription SUB --period MONTH --kind KIND --amount=AMOUNT --currency CURRENCY)",
		Short: "Book a credit or correction, or reverse an adjustment",
		Long: `Add a signed amount to a Subscription's bill. It is billed with the month it
concerns, or with the first open month if that one is closed. Adjustments cannot
be edited, only reversed. Repeating a command books nothing.`,
		Example: `  kubectl finops adjust --database --id ticket-4711 --reason "Outage on 12 January" \
    --subscription acme/acme-platform --period 2027-01 --kind credit --amount=-1.50 --currency EUR
  kubectl finops adjust --database --id ticket-4711-undo --reason "Wrong Subscription" --reverse ticket-4711`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q.Now, q.Scope = o.now(), o.scope()
			if cmd.Flags().Changed("reverse") {
				return runBooking(cmd.Context(), o, statements.ReverseRequest{Booking: q.Booking, Reverses: reverse}, statements.Reverse)
			}
			limit, err := o.maxAmount()
			if err != nil {
				return err
			}
			var badMonth, badAmount error
			q.Month, badMonth = bill.ParseMonth(period, q.Now)
			q.Amount, badAmount = statement.ParseAmount(amount, limit)
			if err := errors.Join(badMonth, badAmount, rejectEmpty(cmd, "meter")); err != nil {
				return err
			}
			return runBooking(cmd.Context(), o, q, statements.Adjust)
		},
	}
	addBookingFlags(cmd, &q.Booking)
	flags := cmd.Flags()
	flags.StringVar(&reverse, "reverse", "", "Negate all adjustments with this `ID`")
	flags.StringVar(&q.Subscription, "subscription", "", "The Subscription `SUB`: a uid or NAMESPACE/NAME")
	flags.StringVar(&period, "period", "", "The `MONTH` concerned, such as 2027-01 or last-month")
	flags.StringVar((*string)(&q.Kind), "kind", "", "The `KIND`: credit (negative) or correction (either sign)")
	flags.StringVar(&amount, "amount", "", "The signed `AMOUNT` in currency units, with at most six decimals")
	flags.StringVar(&q.Currency, "currency", "", "A `CURRENCY` that the Subscription was billed in, such as EUR")
	flags.StringVar(&q.Meter, "meter", "", "The `METER` concerned, such as "+string(meter.Example)+", or subscription for the fee")
	cmd.MarkFlagsOneRequired("reverse", "subscription")
	cmd.MarkFlagsRequiredTogether("subscription", "period", "kind", "amount", "currency")
	cmd.MarkFlagsMutuallyExclusive("reverse", "subscription")
	cmd.MarkFlagsMutuallyExclusive("reverse", "meter")
	_ = cmd.RegisterFlagCompletionFunc("kind", cobra.FixedCompletions([]string{"credit", "correction"}, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}
