package billing

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// newCloseCommand returns "kubectl finops close", which turns a month's charges into
// immutable invoices, called statements.
func newCloseCommand(o *options) *cobra.Command {
	var period string
	var q statements.CloseRequest
	var to pdfTarget
	cmd := &cobra.Command{
		Use:   "close --period MONTH",
		Short: "Close a month and issue its statements",
		Long: `Issue one numbered statement per account and currency, and close the month and
all earlier ones. This cannot be undone: preview it with --dry-run. An incomplete
month is refused with every reason. Closing a month again prints its statements.

The issuer, its details and the number prefix default to those of the previous close.
The value - removes a detail or the prefix.

With --dry-run, -o pdf writes the drafts of the statements, also in the grace period.
If anything else blocks the close, it writes them and then fails with every reason.`,
		Annotations: map[string]string{extraOutput: outputPDF},
		Example: `  kubectl finops close --database --period last-month --dry-run
  kubectl finops close --database --period last-month --dry-run -o pdf --file drafts.pdf
  kubectl finops close --database --period 2027-01 --issuer "Platform team" --issuer-address "1 Main Street" --number-prefix INV`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if !o.scope().All() {
				return bill.Invalidf("close covers the whole cluster: remove --namespace, and select namespaces afterwards, such as statements -n acme")
			}
			q.Now = o.now()
			if q.Month, err = bill.ParseMonth(period, q.Now); err != nil {
				return err
			}
			for i, reason := range q.Allow {
				q.Allow[i] = strings.TrimSpace(reason)
			}
			if err := errors.Join(rejectEmpty(cmd, "issuer", "issuer-email", "issuer-tax-id", "number-prefix", "assume-currency"), q.Validate()); err != nil {
				return err
			}
			if err := o.checkPDFTarget(cmd, to); err != nil {
				return err
			}
			if o.output == outputPDF && !q.DryRun {
				return bill.Invalidf("close writes PDFs only of drafts: add --dry-run, or use statements -o pdf after the close")
			}
			return o.closeMonth(cmd.Context(), q, to)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&period, "period", "", "The `MONTH` to close, such as 2027-01 or last-month")
	flags.StringVar(&q.Issuer, "issuer", "", "The issuer's `NAME` (default: that of the previous close, or the cluster id)")
	flags.StringArrayVar(&q.IssuerDetails.Address, "issuer-address", nil, "A `LINE` of the issuer's address; repeat it for each line")
	flags.StringVar(&q.IssuerDetails.Email, "issuer-email", "", "The issuer's email `ADDRESS`")
	flags.StringVar(&q.IssuerDetails.TaxID, "issuer-tax-id", "", "The issuer's tax or VAT `ID`")
	flags.StringVar(&q.NumberPrefix, "number-prefix", "", "The `PREFIX` of the statement numbers, such as INV for INV-000001")
	flags.DurationVar(&q.Grace, "grace", statements.DefaultGrace, "How long after its end the month stays open")
	flags.Var(uppercase(&q.AssumeCurrency), "assume-currency", "The `CURRENCY` of fees that were charged without an active PriceBook")
	flags.StringSliceVar(&q.Allow, "allow", nil, "Close despite these `REASONS`: "+strings.Join(statements.Waivable, ", "))
	flags.BoolVar(&q.DryRun, "dry-run", false, "Check the month and print its statements without storing them")
	flags.StringVar(&to.file, "file", stdoutPath, "With --dry-run, write the drafts as one PDF to `PATH`; - is standard output")
	flags.StringVar(&to.dir, "dir", "", "With --dry-run, write one PDF per draft to `DIRECTORY`")
	_ = cmd.MarkFlagRequired("period")
	_ = cmd.RegisterFlagCompletionFunc("allow", cobra.FixedCompletions(statements.Waivable, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

// rejectEmpty keeps an unset shell variable from selecting a flag's default in a
// command that cannot be undone.
func rejectEmpty(cmd *cobra.Command, names ...string) error {
	for _, name := range names {
		if flag := cmd.Flag(name); flag.Changed && flag.Value.String() == "" {
			return bill.Invalidf("--%s is empty: give a value or omit the flag, such as in\n%s", name, cmd.Example)
		}
	}
	return nil
}

func (o *options) closeMonth(ctx context.Context, q statements.CloseRequest, to pdfTarget) error {
	db, err := o.store(ctx)
	if err != nil {
		return err
	}
	if err := o.warnOfDefaultIssuer(ctx, q); err != nil {
		return err
	}
	o.progress("Preparing the statements of " + q.Month.String())
	if q.Duplicates, err = audit.DuplicateLedgers(ctx, o.located, audit.Request{From: q.Month.Start(), To: q.Month.End()}); err != nil {
		return err
	}
	if o.output == outputPDF {
		return o.writeDrafts(ctx, db, q, to)
	}
	closed, err := statements.Close(ctx, db, q)
	if err != nil {
		return err
	}
	statement.AsIssued(closed.Statements)
	for _, w := range closed.Warnings {
		o.warnf("%s (%s): %s", w.Reason, w.Subject, w.Message)
	}
	return o.print(result{
		value: closed,
		csv:   func(w *csvWriter) { statements.WriteRecords(w.records, closed.Statements) },
		table: func(w io.Writer) {
			writeStatementList(w, closed.Statements)
			if closed.Idle != nil {
				writeIdleReport(w, closed.Idle)
			}
			switch {
			case closed.Created:
				fmt.Fprintf(w, "\nClosed %s.\n", closed.Period)
			case closed.AlreadyClosed:
				fmt.Fprintf(w, "\n%s was already closed. Nothing was written.\n", closed.Period)
			default:
				fmt.Fprintf(w, "\n%s can be closed. Nothing was written (dry run).\n", closed.Period)
			}
		},
	})
}

// writeDrafts writes the drafts despite blockers, which it then returns. The grace period is no
// failure, because it is the time to read drafts.
func (o *options) writeDrafts(ctx context.Context, db *store.Store, q statements.CloseRequest, to pdfTarget) error {
	preview, err := statements.ReadPreview(ctx, db, q)
	if err != nil {
		return err
	}
	if preview.Closed {
		return fmt.Errorf("%s is closed and has no drafts: use statements --period %[1]s -o pdf", q.Month)
	}
	var blockers []bill.Blocker
	for _, b := range preview.Blockers {
		if b.Reason == statements.ReasonMonthNotOver && !q.Now.Before(q.Month.End()) {
			preview.Warnings = append(preview.Warnings, b)
			continue
		}
		blockers = append(blockers, b)
	}
	for _, w := range preview.Warnings {
		o.warnf("%s (%s): %s", w.Reason, w.Subject, w.Message)
	}
	err = o.writePDFs(preview.Statements, to)
	if len(blockers) == 0 {
		return err
	}
	if err != nil {
		o.warn(err.Error())
	}
	return bill.Refuse(blockers...)
}

// warnOfDefaultIssuer warns before a first close that names no issuer.
func (o *options) warnOfDefaultIssuer(ctx context.Context, q statements.CloseRequest) error {
	if q.Issuer != "" {
		return nil
	}
	return o.read(ctx, func(snap *store.Snapshot) error {
		last, err := snap.LastClosed(ctx)
		if err != nil {
			return err
		}
		if last.IsZero() {
			o.warnf(`this first close has no --issuer, so its statements permanently name the cluster id %q as their issuer; add one, such as --issuer "Platform team"`, snap.ClusterID)
		}
		return nil
	})
}

func writeIdleReport(w io.Writer, r *statements.IdleReport) {
	fmt.Fprintln(w)
	if len(r.Meters) > 0 {
		t := newTable("METER", "MEASURED", "BILLED", "IDLE COST", "SHARED")
		for _, m := range r.Meters {
			t.row(m.Meter, number(unbilled.Round(m.Measured)), number(unbilled.Round(m.Billed)), unrounded(&m.Idle, &m.Currency), unrounded(&m.Shared, &m.Currency))
		}
		t.write(w)
	}
	fmt.Fprintf(w, "Hours without idle cost: %d\n", r.MissingHours)
}
