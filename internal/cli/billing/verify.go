package billing

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/verify"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func newVerifyCommand(o *options) *cobra.Command {
	var period, from, to, subscription string
	var q verify.Request
	cmd := &cobra.Command{
		Use:   "verify",
		Short: "Recompute the final charges, and check statements and completeness",
		Long: `Recompute final charges from the stored usage and prices, check the statements of
closed months, and list hours that are unbilled, billed twice or overdue. Nothing
is written. It exits with 1 if there is a difference.`,
		Example: `  kubectl finops verify --database --period last-month --strict
  kubectl finops verify --database --from 2027-01 --subscription acme/acme-platform`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			given := cmd.Flags().Changed
			switch {
			case o.output != outputTable:
				return bill.Invalidf("verify prints only text: remove --output")
			case !o.scope().All() && !given("subscription"):
				return bill.Invalidf("verify covers the whole cluster: remove --namespace, or add --subscription")
			case given("period") && (given("from") || given("to")):
				return bill.Invalidf("use either --period, or --from and --to")
			}
			q.Now = o.now()
			parse := func(flag, text string) bill.Period {
				p, invalid := bill.ParsePeriod(text, q.Now)
				if given(flag) {
					err = errors.Join(err, invalid)
				}
				return p
			}
			p := parse("period", period)
			if !given("period") {
				p = bill.Period{From: parse("from", from).From, To: parse("to", to).From}
			}
			if err = errors.Join(err, rejectEmpty(cmd, "subscription"), checkBounds(p.From, p.To)); err != nil {
				return err
			}
			q.From = p.From
			q.To = p.To
			return o.verify(cmd.Context(), q, subscription)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&period, "period", "", "Only this UTC `PERIOD`: 2027-01, 2027-01-15, 2027-01-15T09 or last-month")
	flags.StringVar(&from, "from", "", "Start with this `PERIOD` (default: the oldest charge)")
	flags.StringVar(&to, "to", "", "End before this `PERIOD` (default: no limit)")
	flags.StringVar(&subscription, "subscription", "", "Only this `SUBSCRIPTION` (uid or NAMESPACE/NAME)")
	flags.BoolVar(&q.Strict, "strict", false, "Also exit with 1 if billing is incomplete")
	return cmd
}

func checkBounds(from, to time.Time) error {
	if !to.IsZero() && !from.Before(to) {
		return bill.Invalidf("--from must be before --to, which is exclusive: January is --from 2027-01 --to 2027-02")
	}
	return nil
}

func (o *options) verify(ctx context.Context, q verify.Request, subscription string) error {
	err := o.read(ctx, func(s *store.Snapshot) error {
		if subscription == "" {
			return nil
		}
		match, err := s.Resolve(ctx, subscription)
		if err != nil {
			return err
		}
		o.warnOfReusedName(match.Holders)
		q.UID = match.UID
		return nil
	})
	if err != nil {
		return err
	}
	passed, err := verify.Run(ctx, o.located, q, o.Stdout)
	if err != nil {
		return err
	}
	if !passed {
		return errors.New("the verification failed")
	}
	return nil
}
