package billing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// newStatementsCommand returns "kubectl finops statements". A statement is the invoice
// of one account or namespace, in one currency, for a closed month.
func newStatementsCommand(o *options) *cobra.Command {
	var period string
	var draft bool
	var to pdfTarget
	cmd := &cobra.Command{
		Use:   "statements [NUMBER]",
		Short: "List the statements of closed months, or show one with its lines",
		Long: `List the statements of closed months, or show one with its lines.

With -o pdf, it writes one document to standard output or --file, or one file per
statement to --dir. A statement whose text cannot be printed is reported, and the
others are still written.

With --draft, it shows an open month as it stands, by default the current one. Drafts
include provisional charges, and are not checked for what would block the close.`,
		Annotations: map[string]string{extraOutput: outputPDF},
		Example: `  kubectl finops statements --period 2027-01
  kubectl finops statements --account acme
  kubectl finops statements --database default-000001
  kubectl finops statements default-000001 -o pdf > statement.pdf
  kubectl finops statements --period last-month -o pdf --dir statements
  kubectl finops statements -A --draft --file drafts.pdf`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var filter statements.Filter
			if len(args) > 0 {
				filter.Number = args[0]
				if filter.Number == "" || !utf8.ValidString(filter.Number) {
					return bill.Invalidf("invalid NUMBER %q: use a statement number, such as default-000001", filter.Number)
				}
			}
			if cmd.Flags().Changed("period") {
				if filter.Month, err = bill.ParseMonth(period, o.now()); err != nil {
					return err
				}
			}
			if err := o.checkPDFTarget(cmd, to); err != nil {
				return err
			}
			if draft {
				return o.listDrafts(cmd.Context(), filter, to)
			}
			return o.listStatements(cmd.Context(), filter, to)
		},
	}
	cmd.Flags().StringVar(&period, "period", "", "Show only this `MONTH`, such as 2027-01 or last-month")
	cmd.Flags().BoolVar(&draft, "draft", false, "Show the drafts of an open month, with its provisional charges")
	cmd.Flags().StringVar(&to.file, "file", stdoutPath, "Write one PDF to `PATH`, replacing it only once it is complete; - is standard output")
	cmd.Flags().StringVar(&to.dir, "dir", "", "Write one PDF per statement, named after its number, to `DIRECTORY`")
	o.addAccountFlag(cmd)
	o.addFleetFlag(cmd)
	return cmd
}

func (o *options) listStatements(ctx context.Context, filter statements.Filter, to pdfTarget) error {
	reports, err := o.sumReports(ctx)
	if err != nil {
		return err
	}
	list, err := reports.Statements(ctx, filter)
	if errors.Is(err, store.ErrNotFound) || apierrors.IsNotFound(err) {
		o.warnOfAccountStatements()
	}
	if err != nil {
		return err
	}
	if len(list.Statements) == 0 {
		o.warnOfAccountStatements()
	}
	if filter.Month > bill.MonthNamed(string(list.LastClosed)) {
		where := ""
		if o.fleet != nil {
			where = " in every cluster"
		}
		o.warnf("%s is not closed%s; preview its statements with close --dry-run", filter.Month, where)
	}
	return o.printStatements(list.Statements, filter, to)
}

func (o *options) listDrafts(ctx context.Context, filter statements.Filter, to pdfTarget) error {
	if filter.Number != "" || o.fleet != nil {
		return bill.Invalidf("--draft takes no NUMBER and no --fleet: select drafts with --period, --account or --namespace")
	}
	filter.Month = cmp.Or(filter.Month, bill.MonthOf(o.now()))
	filter.Provisional = true
	reports, err := o.reports(ctx)
	if err != nil {
		return err
	}
	list, err := reports.Drafts(ctx, filter)
	if err != nil {
		return err
	}
	if filter.Month <= bill.MonthNamed(string(list.LastClosed)) {
		return fmt.Errorf("%s is closed and has no drafts: leave out --draft", filter.Month)
	}
	if len(list.Statements) == 0 {
		o.warnOfAccountStatements()
	}
	return o.printStatements(list.Statements, filter, to)
}

func (o *options) printStatements(all []statement.Statement, filter statements.Filter, to pdfTarget) error {
	if o.output == outputPDF {
		return o.writePDFs(all, to)
	}
	if o.output != outputCSV { // CSV has either all columns for details or none.
		statement.AsIssued(all)
	}
	r := result{
		value: map[string]any{"statements": all},
		csv:   func(w *csvWriter) { statements.WriteRecords(w.records, all) },
		table: func(w io.Writer) { writeStatementList(w, all) },
	}
	if filter.Number != "" {
		r.table = func(w io.Writer) { writeStatement(w, &all[0]) }
	}
	return o.print(r)
}

// warnOfAccountStatements explains an empty result for namespaces. It depends only on the
// flags, so it does not reveal whether an account or a statement exists.
func (o *options) warnOfAccountStatements() {
	if scope, err := o.objectScope(""); err == nil && !scope.All() && o.account == "" {
		o.warnf("namespace %s is selected, which leaves out the statements of BillingAccounts; use --account NAME or -A instead", strings.Join(scope.Namespaces, ", "))
	}
}

func writeStatementList(w io.Writer, all []statement.Statement) {
	if len(all) == 0 {
		fmt.Fprintln(w, "No statements.")
		return
	}
	addressee := "NAMESPACE"
	if slices.ContainsFunc(all, func(s statement.Statement) bool { return s.AccountName != "" }) {
		addressee = "BILLED TO"
	}
	t := newTable("NUMBER", "PERIOD", addressee, "LINES", "TOTAL")
	for _, s := range all {
		to := s.Namespace
		if s.AccountName != "" {
			to = "account " + s.AccountName
		}
		t.row(cmp.Or(s.Number, "-"), s.Period, to, len(s.Lines), number(s.Total+" "+s.Currency))
	}
	t.write(w)
}

func writeStatement(w io.Writer, s *statement.Statement) {
	header := newTable("Statement:", string(s.Number))
	to := cmp.Or(s.BillTo, &statement.BillTo{})
	for _, field := range []struct{ label, value string }{
		{"Issuer:", s.Issuer},
		{"Issuer address:", strings.Join(s.IssuerDetails.Address, ", ")},
		{"Issuer email:", s.IssuerDetails.Email},
		{"Issuer tax ID:", s.IssuerDetails.TaxID},
		{"Tenant:", s.Tenant},
		{"Namespace:", s.Namespace},
		{"Namespace UID:", string(s.NamespaceUID)},
		{"Account:", s.AccountName},
		{"Billed to:", to.Name},
		{"Address:", strings.Join(to.Address, ", ")},
		{"Reference:", to.Reference},
		{"Cost center:", to.CostCenter},
		{"Period:", s.Period.String()},
		{"Closed:", s.ClosedAt.Format(time.RFC3339)},
	} {
		if field.value != "" {
			header.row(field.label, field.value)
		}
	}
	header.write(w)
	fmt.Fprintln(w)
	writeStatementLines(w, s)
	writeStatementNotes(w, s)

	if len(s.Steps) > 1 {
		fmt.Fprintln(w)
		t := newTable("STEP", s.Currency, "SUBTOTAL")
		for _, step := range s.Steps {
			t.row(step.Description, number(step.Amount), number(step.Subtotal))
		}
		t.write(w)
	}
	if len(s.Credits) > 0 {
		fmt.Fprintln(w)
		t := newTable("PREPAID CREDIT", "VALID", "GRANTED", "USED", "EXPIRED", "LEFT")
		for _, c := range s.Credits {
			t.row(c.ID, c.Validity(), ungrouped(s.Money(c.Granted)), number(s.Used(c.ID)), ungrouped(s.Money(c.Expired)), ungrouped(s.Money(c.Left)))
		}
		t.write(w)
	}
}

// ungrouped removes the separators of thousands, which no table has.
func ungrouped(text string) number { return number(strings.ReplaceAll(text, ",", "")) }

func writeStatementLines(w io.Writer, s *statement.Statement) {
	header := []string{"LINE", "SUBSCRIPTION", "OFFERING", "PERIOD", "KIND", "METER"}
	blank := []any{}
	if s.Detailed {
		header = append(header, "SERVICE", "QUANTITY", "UNIT", "PRICE")
		blank = []any{"", number(""), "", number("")}
	}
	t := newTable(append(header, s.Currency)...)
	for i := range s.Lines {
		l := &s.Lines[i]
		kind := strings.TrimSpace(fmt.Sprint(l.Kind, " ", l.AdjustmentID))
		if l.Kind.Contractual() {
			kind = strings.TrimSpace(fmt.Sprint(l.Kind, " ", cmp.Or(l.DisplayName, l.TermID)))
		}
		figures := func(r statement.Row) []any {
			return []any{r.Dates, ungrouped(r.Quantity), l.Unit, ungrouped(r.UnitPrice)}
		}
		rows := s.Rows(l)
		own := blank
		if len(l.Prices) == 1 {
			own = figures(rows[0])
		}
		t.row(slices.Concat([]any{l.Position, cmp.Or(path.Join(l.LineNamespace, l.Name), "-"), cmp.Or(l.Offering, "-"), l.Period, kind, cmp.Or(l.Source(), "-")},
			own, []any{number(l.Amount)})...)
		for j := 0; len(rows) > 1 && j < len(rows); j++ {
			t.row(slices.Concat([]any{"", "", "", "", "", ""}, figures(rows[j]), []any{number("")})...)
		}
	}
	t.row(slices.Concat([]any{"", "TOTAL", "", "", "", ""}, blank, []any{number(s.Total)})...)
	t.write(w)
}

func writeStatementNotes(w io.Writer, s *statement.Statement) {
	t := newTable("LINE", "NOTE")
	noted := false
	for i := range s.Lines {
		l := &s.Lines[i]
		notes := l.Notes
		if s.Detailed && l.Kind == bill.KindCharge && l.Source().Custom() && l.Description != string(l.Meter) {
			notes = append([]string{l.Description}, notes...)
		}
		for _, note := range notes {
			t.row(l.Position, note)
			noted = true
		}
	}
	if noted {
		fmt.Fprintln(w)
		t.write(w)
	}
}
