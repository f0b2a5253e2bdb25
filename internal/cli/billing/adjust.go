package billing

import (
	"errors"
	"fmt"
	"slices"
	"strings"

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
		Use:   "adjust --id ID --reason TEXT (--reverse ID | (--subscription SUB | --account NAME) --period MONTH --kind KIND --amount=AMOUNT)",
		Short: "Book a credit, correction or one-time fee, or reverse an adjustment",
		Long: `Add a signed amount to the bill of a Subscription or a BillingAccount, and print
what the statement changes by. An account's terms apply to a correction, but not
to a credit or fee. It is billed with the month it concerns, or with the first
open month if that one is closed. Adjustments cannot be edited, only reversed.
Repeating a command books nothing. A month before the activation, or an amount
far above the charges, is refused unless you --allow it.`,
		Example: `  kubectl finops adjust --database --id ticket-4711 --reason "Outage on 12 January" \
    --subscription acme/acme-platform --period 2027-01 --kind credit --amount=-1.50 --currency EUR
  kubectl finops adjust --database --id acme-setup --reason "Onboarding" \
    --account acme --period 2027-01 --kind fee --amount=500 --currency EUR
  kubectl finops adjust --database --id ticket-4711-undo --reason "Wrong Subscription" --reverse ticket-4711`,
		Args: func(cmd *cobra.Command, args []string) error {
			return errors.Join(cobra.NoArgs(cmd, args), checkAdjustFlags(cmd))
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			q.Now = o.now()
			q.Scope = o.scope()
			q.Account = o.account
			if cmd.Flags().Changed("reverse") {
				return runBooking(cmd.Context(), o, statements.ReverseRequest{Booking: q.Booking, Reverses: reverse}, statements.Reverse)
			}
			for i, reason := range q.Allow {
				q.Allow[i] = strings.TrimSpace(reason)
			}
			limit, err := o.maxAmount()
			if err != nil {
				return err
			}
			var badMonth, badAmount error
			q.Month, badMonth = bill.ParseMonth(period, q.Now)
			q.Amount, badAmount = statement.ParseAmount(amount, limit)
			if err := errors.Join(badMonth, badAmount, rejectEmpty(cmd, "meter", "currency")); err != nil {
				return err
			}
			return runBooking(cmd.Context(), o, q, statements.Adjust)
		},
	}
	o.addBookingFlags(cmd, &q.Booking)
	flags := cmd.Flags()
	flags.Var(lowercase(&reverse), "reverse", "Negate all adjustments with this `ID`")
	flags.StringVar(&q.Subscription, "subscription", "", "The Subscription `SUB`: a uid or NAMESPACE/NAME")
	flags.StringVar(&o.account, "account", "", "The BillingAccount `NAME`, for a fee or credit of the account as a whole")
	flags.StringVar(&period, "period", "", "The `MONTH` concerned, such as 2027-01 or last-month")
	flags.Var(lowercase((*string)(&q.Kind)), "kind", "The `KIND`: credit (negative), correction (either sign; of a Subscription) or fee (positive; of an account)")
	flags.StringVar(&amount, "amount", "", "The signed `AMOUNT` in currency units, with at most six decimals")
	flags.Var(uppercase(&q.Currency), "currency", "A `CURRENCY` that the Subscription or account was billed in, such as EUR (default: the only one)")
	flags.StringVar(&q.Meter, "meter", "", "The `METER` concerned, such as "+string(meter.Example)+", a custom meter with an optional /CLASS, or subscription for the fee")
	flags.StringSliceVar(&q.Allow, "allow", nil, "Book despite these `REASONS`: "+strings.Join(statements.Confirmable, ", "))
	_ = cmd.RegisterFlagCompletionFunc("allow", cobra.FixedCompletions(statements.Confirmable, cobra.ShellCompDirectiveNoFileComp))
	_ = cmd.RegisterFlagCompletionFunc("kind", cobra.FixedCompletions([]string{"credit", "correction", "fee"}, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

// checkAdjustFlags names the flags that are missing, or that a reversal does not take.
// The errors of cobra's flag groups list the whole group instead.
func checkAdjustFlags(cmd *cobra.Command) error {
	flags := []string{"--subscription", "--period", "--kind", "--amount"}
	given := func(flag string) bool { return cmd.Flags().Changed(strings.TrimPrefix(flag, "--")) }
	if given("--reverse") {
		flags = slices.DeleteFunc(append(flags, "--account", "--currency", "--meter", "--allow"), func(flag string) bool { return !given(flag) })
		if len(flags) > 0 {
			return fmt.Errorf("--reverse negates the whole adjustment: remove %s", strings.Join(flags, ", "))
		}
		return nil
	}
	needs := "a credit or correction needs --subscription, --period, --kind and --amount"
	if given("--account") || cmd.Flag("kind").Value.String() == string(bill.KindFee) && !given("--subscription") {
		flags[0] = "--account"
		needs = "a fee or credit of an account needs --account, --period, --kind and --amount"
	}
	flags = slices.DeleteFunc(flags, given)
	if len(flags) > 0 {
		return fmt.Errorf("missing %s: %s", strings.Join(flags, ", "), needs)
	}
	return nil
}
