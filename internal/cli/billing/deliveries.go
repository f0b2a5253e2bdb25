package billing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/deliveries"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

// newDeliveriesCommand returns "kubectl finops deliveries" with its subcommands. They change only
// the records: the CostJob of type MonthClose does the sending.
func newDeliveriesCommand(o *options) *cobra.Command {
	var undelivered bool
	list := o.deliveryCommand(&cobra.Command{
		Use:   "deliveries [NUMBER]",
		Short: "List the deliveries of statements and exports",
		Example: `  kubectl finops deliveries --database --period last-month
  kubectl finops deliveries --database --undelivered`,
	}, func(ctx context.Context, db deliveries.Store, f deliveries.Filter) error {
		f.Open = undelivered
		all, err := db.List(ctx, f)
		if err != nil {
			return err
		}
		return o.print(result{
			value: map[string]any{"deliveries": all},
			csv:   func(w *csvWriter) { writeDeliveryRecords(w, all) },
			table: func(w io.Writer) { writeDeliveries(w, all, undelivered) },
		})
	})
	list.Flags().BoolVar(&undelivered, "undelivered", false, "Show only pending and failed deliveries")
	list.AddCommand(
		o.deliveryCommand(&cobra.Command{
			Use:   "resend (NUMBER | --period MONTH)",
			Short: "Deliver a statement or a month again",
			Long: `Queue deliveries for the next run of the MonthClose CostJob, which sends them to the
current destinations. With --channel, this includes what was never delivered there,
such as a month that was closed before the CostJob existed.`,
			Example: `  kubectl finops deliveries resend --database default-000001 --to billing@acme.example
  kubectl finops deliveries resend --database --period 2027-01 --channel s3`,
		}, o.changeDeliveries(o.resend, "queued", "Queued for the next run", "; to deliver what never was, give --channel without --to")),
		o.deliveryCommand(&cobra.Command{
			Use:     "cancel (NUMBER | --period MONTH)",
			Short:   "Stop retrying pending and failed deliveries",
			Example: `  kubectl finops deliveries cancel --database default-000001 --channel mail`,
		}, o.changeDeliveries(cancelDeliveries, "canceled", "Canceled", "; only pending and failed ones can be canceled")),
	)
	return list
}

// resend also warns of a channel that no run has used. The database does not hold the CostJob's destinations.
func (o *options) resend(ctx context.Context, db deliveries.Store, f deliveries.Filter) (int64, error) {
	if f.Channel == "" {
		return db.Resend(ctx, f)
	}
	earlier, err := db.List(ctx, deliveries.Filter{Channel: f.Channel})
	if err != nil {
		return 0, err
	}
	n, err := db.Resend(ctx, f)
	if n > 0 && !slices.ContainsFunc(earlier, func(d delivery.Delivery) bool { return d.Destination != "" }) {
		o.warnf("no run has had a destination for %[1]s: these deliveries fail unless the MonthClose CostJob has spec.monthClose.delivery.%[1]s; "+
			"to withdraw them, use deliveries cancel", f.Channel)
	}
	return n, err
}

func cancelDeliveries(ctx context.Context, db deliveries.Store, f deliveries.Filter) (int64, error) {
	return db.Cancel(ctx, f)
}

type deliveryAction func(context.Context, deliveries.Store, deliveries.Filter) error

// deliveryCommand adds the argument and the flags that select deliveries.
func (o *options) deliveryCommand(cmd *cobra.Command, run deliveryAction) *cobra.Command {
	var (
		f      deliveries.Filter
		period string
	)
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if !o.scope().All() {
			return bill.Invalidf("deliveries cover the whole cluster: remove --namespace, and select a statement by its number")
		}
		if len(args) > 0 {
			f.Number = args[0]
			if f.Number == "" {
				return bill.Invalidf(`invalid NUMBER "": use a statement number, such as default-000001`)
			}
		}
		if cmd.Flags().Changed("period") {
			f.Month, err = bill.ParseMonth(period, o.now())
		}
		if err := errors.Join(err, rejectEmpty(cmd, "channel", "to"), f.Validate()); err != nil {
			return err
		}
		db, err := o.store(cmd.Context())
		if err != nil {
			return err
		}
		return run(cmd.Context(), deliveries.Store{DB: db.Pool, ClusterID: db.ClusterID}, f)
	}
	flags := cmd.Flags()
	flags.StringVar(&period, "period", "", "Select this `MONTH`, such as 2027-01 or last-month")
	flags.Var(lowercase((*string)(&f.Channel)), "channel", "Select this `CHANNEL`: mail or s3")
	flags.StringVar(&f.Destination, "to", "", "Select this `DESTINATION`, such as billing@acme.example")
	return cmd
}

// changeDeliveries prints the number of changes: as the field key, or after summary.
func (o *options) changeDeliveries(change func(context.Context, deliveries.Store, deliveries.Filter) (int64, error), key, summary, hint string) deliveryAction {
	return func(ctx context.Context, db deliveries.Store, f deliveries.Filter) error {
		if f.Number == "" && f.Month.IsZero() {
			return bill.Invalidf("name a statement or a month, such as default-000001 or --period 2027-01")
		}
		n, err := change(ctx, db, f)
		if err != nil {
			return err
		}
		if n == 0 {
			return fmt.Errorf("matching deliveries %w%s", store.ErrNotFound, hint)
		}
		return o.print(result{
			value: map[string]any{key: n},
			csv:   func(w *csvWriter) { w.row(key); w.row(n) },
			table: func(w io.Writer) { fmt.Fprintf(w, "%s: %d.\n", summary, n) },
		})
	}
}

func writeDeliveries(w io.Writer, all []delivery.Delivery, undelivered bool) {
	if len(all) == 0 {
		text := "No deliveries."
		if undelivered {
			text = "No pending or failed deliveries."
		}
		fmt.Fprintln(w, text)
		return
	}
	t := newTable("PERIOD", "NUMBER", "BILLED TO", "CHANNEL", "DESTINATION", "STATE", "ATTEMPTS", "DELIVERED", "ERROR")
	for _, d := range all {
		t.row(d.Period, cmp.Or(d.Number, "(export)"), cmp.Or(d.Account, d.Namespace, "-"), d.Channel, cmp.Or(d.Destination, "-"), d.State,
			d.Attempts, cmp.Or(timeUnlessZero(d.DeliveredAt), "-"), cmp.Or(d.Error, "-"))
	}
	t.write(w)
}

func writeDeliveryRecords(w *csvWriter, all []delivery.Delivery) {
	w.row("period", "number", "account", "namespace", "channel", "destination", "state", "attempts", "attemptedAt", "deliveredAt", "error")
	for _, d := range all {
		w.row(d.Period, d.Number, d.Account, d.Namespace, d.Channel, d.Destination, d.State, d.Attempts,
			timeUnlessZero(d.AttemptedAt), timeUnlessZero(d.DeliveredAt), d.Error)
	}
}

func timeUnlessZero(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.RFC3339)
}
