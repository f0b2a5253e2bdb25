package billing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// newStatementsCommand returns "kubectl finops statements". A statement is the invoice
// of one account or namespace, in one currency, for a closed month.
func newStatementsCommand(o *options) *cobra.Command {
	var period string
	cmd := &cobra.Command{
		Use:   "statements [NUMBER]",
		Short: "List the statements of closed months, or show one with its lines",
		Example: `  kubectl finops statements --period 2027-01
  kubectl finops statements --account acme
  kubectl finops statements --database default-000001`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var filter statements.Filter
			if len(args) > 0 {
				if filter.Number = args[0]; filter.Number == "" || !utf8.ValidString(filter.Number) {
					return bill.Invalidf("invalid NUMBER %q: use a statement number, such as default-000001", filter.Number)
				}
			}
			if cmd.Flags().Changed("period") {
				if filter.Month, err = bill.ParseMonth(period, o.now()); err != nil {
					return err
				}
			}
			return o.listStatements(cmd.Context(), filter)
		},
	}
	cmd.Flags().StringVar(&period, "period", "", "Show only this `MONTH`, such as 2027-01 or last-month")
	o.addAccountFlag(cmd)
	o.addFleetFlag(cmd)
	return cmd
}

func (o *options) listStatements(ctx context.Context, filter statements.Filter) error {
	reports, err := o.sumReports(ctx)
	if err != nil {
		return err
	}
	list, err := reports.Statements(ctx, filter)
	if err != nil {
		return err
	}
	if !filter.Month.To.IsZero() && filter.Month.String() > string(list.LastClosed) {
		where := ""
		if o.fleet != nil {
			where = " in every cluster"
		}
		o.warnf("%s is not closed%s; preview its statements with close --dry-run", filter.Month, where)
	}
	all := list.Statements
	r := result{
		value: map[string]any{"statements": all},
		csv:   func(w *csvWriter) { writeStatementRecords(w, all) },
		table: func(w io.Writer) { writeStatementList(w, all) },
	}
	if filter.Number != "" {
		r.table = func(w io.Writer) { writeStatement(w, all[0]) }
	}
	return o.print(r)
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

func writeStatement(w io.Writer, s statement.Statement) {
	header := newTable("Statement:", string(s.Number))
	header.row("Issuer:", s.Issuer)
	to := cmp.Or(s.BillTo, &statement.BillTo{})
	for _, field := range [][2]string{
		{"Namespace:", s.Namespace},
		{"Namespace UID:", string(s.NamespaceUID)},
		{"Account:", s.AccountName},
		{"Billed to:", to.Name},
		{"Address:", strings.Join(to.Address, ", ")},
		{"Reference:", to.Reference},
		{"Cost center:", to.CostCenter},
	} {
		if field[1] != "" {
			header.row(field[0], field[1])
		}
	}
	header.row("Period:", s.Period)
	header.row("Closed:", s.ClosedAt.Format(time.RFC3339))
	header.write(w)
	fmt.Fprintln(w)

	t := newTable("LINE", "SUBSCRIPTION", "OFFERING", "PERIOD", "KIND", "METER", s.Currency)
	for _, l := range s.Lines {
		kind := strings.TrimSpace(fmt.Sprint(l.Kind, " ", l.AdjustmentID))
		if l.Kind.Contractual() {
			kind = strings.TrimSpace(fmt.Sprint(l.Kind, " ", l.TermID))
		}
		t.row(l.Position, cmp.Or(path.Join(l.LineNamespace, l.Name), "-"), cmp.Or(l.Offering, "-"), l.Period, kind, cmp.Or(l.Source(), "-"), number(l.Amount))
	}
	t.row("", "TOTAL", "", "", "", "", number(s.Total))
	t.write(w)
}

// writeStatementRecords writes one CSV record for each line item of each statement. It adds
// the columns of accounts and classes if any statement has them.
func writeStatementRecords(w *csvWriter, all []statement.Statement) {
	extended := slices.ContainsFunc(all, func(s statement.Statement) bool {
		return s.AccountName != "" || slices.ContainsFunc(s.Lines, func(l statement.Line) bool { return l.Class != "" })
	})
	w.row(extend([]any{
		"number", "billingPeriod", "closedAt", "issuer", "namespace", "namespaceUid", "currency",
		"line", "name", "uid", "period", "kind", "meter", "adjustmentId", "offering", "exact", "amount",
	}, extended, "class", "account", "termId")...)
	for _, s := range all {
		for _, l := range s.Lines {
			w.row(extend([]any{
				s.Number, s.Period, optionalTime(s.ClosedAt), s.Issuer, cmp.Or(s.Namespace, l.LineNamespace), s.NamespaceUID, s.Currency,
				l.Position, l.Name, l.UID, l.Period, l.Kind, l.Meter, l.AdjustmentID, l.Offering, l.Exact, number(l.Amount),
			}, extended, l.Class, s.AccountName, l.TermID)...)
		}
	}
}

// extend appends optional cells, so that the output is unchanged for those who do not use them.
func extend(cells []any, extended bool, optional ...any) []any {
	if extended {
		return append(cells, optional...)
	}
	return cells
}

func optionalTime(t *time.Time) string {
	if t == nil {
		return ""
	}
	return t.Format(time.RFC3339)
}
