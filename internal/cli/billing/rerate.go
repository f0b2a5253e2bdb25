package billing

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// newRerateCommand returns "kubectl finops rerate". Final charges are immutable, so it
// bills a price correction as separate signed amounts, called adjustments.
func newRerateCommand(o *options) *cobra.Command {
	var period, from, to, file string
	var q statements.RerateRequest
	cmd := &cobra.Command{
		Use:   "rerate --id ID --reason TEXT --period MONTH -f FILE",
		Short: "Correct the prices of a month by booking the differences",
		Long: `Recompute the final charges of a month at the prices in FILE, and book each
difference as an adjustment. Only the rates, meters and fees that FILE has are
replaced, in the selected meters and hours. Everything else stays, including
earlier re-ratings. Idle shares follow. Undo it with adjust --reverse.`,
		Example: `  kubectl finops rerate --database --id cpu-rate-2027-01 --reason "CPU rate corrected" \
    --period 2027-01 -f prices.yaml --dry-run
  kubectl finops rerate --database --id cpu-rate-week-2 --reason "CPU rate mistyped" \
    --period 2027-01 -f prices.yaml --meter ` + string(meter.Example) + ` --from 2027-01-10T09 --to 2027-01-20`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q.Now = o.now()
			q.Scope = o.scope()
			var badMonth, badHours, badFile, badLimit error
			q.Month, badMonth = bill.ParseMonth(period, q.Now)
			q.Hours, badHours = parseHours(q.Month, from, to, q.Now)
			q.Prices, badFile = o.readPrices(file)
			q.MaxAmount, badLimit = o.maxAmount()
			if err := errors.Join(badMonth, badHours, badFile, badLimit, rejectEmpty(cmd, "subscription", "from", "to")); err != nil {
				return err
			}
			if cmd.Flags().Changed("meter") && len(q.Meters) == 0 {
				return bill.Invalidf("--meter is empty: name a meter, such as --meter %s, or leave out the flag", meter.Example)
			}
			return runBooking(cmd.Context(), o, q, statements.Rerate)
		},
	}
	o.addBookingFlags(cmd, &q.Booking)
	flags := cmd.Flags()
	flags.StringVar(&period, "period", "", "The `MONTH` to reprice, such as 2027-01 or last-month")
	flags.StringVarP(&file, "filename", "f", "", "The `FILE` with a PriceBook and/or Offerings, or - for standard input")
	flags.StringVar(&q.Subscription, "subscription", "", "Only this `SUBSCRIPTION` (uid or NAMESPACE/NAME) and its descendants")
	flags.StringSliceVar(&q.Meters, "meter", nil, "Only these `METERS`, such as "+string(meter.Example)+", storage, storage/ssd for one class, or subscription for the fee")
	flags.StringVar(&from, "from", "", "Start with this `DAY` or hour of the month, such as 2027-01-10T09")
	flags.StringVar(&to, "to", "", "End before this `DAY` or hour")
	_ = cmd.MarkFlagRequired("period")
	_ = cmd.MarkFlagRequired("filename")
	return cmd
}

// parseHours narrows a month by --from and --to, either of which may be empty.
func parseHours(month bill.Month, from, to string, now time.Time) (bill.Period, error) {
	bound := func(flag, text string, fallback time.Time) (time.Time, error) {
		if text == "" {
			return fallback, nil
		}
		p, err := bill.ParsePeriod(text, now)
		if err != nil {
			return time.Time{}, fmt.Errorf("%s: %w", flag, err)
		}
		return p.From, nil
	}
	first, badFrom := bound("--from", from, month.Start())
	end, badTo := bound("--to", to, month.End())
	return bill.Period{From: first, To: end}, errors.Join(badFrom, badTo)
}
