package statements

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

var csvHeader = []string{
	"number", "billingPeriod", "closedAt", "issuer", "namespace", "namespaceUid", "currency",
	"line", "name", "uid", "period", "kind", "meter", "adjustmentId", "offering", "exact", "amount", "class", "account", "termId",
	"description", "serviceFrom", "serviceTo", "quantity", "unit", "unitPrice", "reason", "notes", "creditLeft", "creditExpired",
	"customer", "customerAddress", "reference", "costCenter", "tenant", "issuerAddress", "issuerEmail", "issuerTaxId",
}

// WriteCSV writes a header and one record per line. Text is guarded against formulas.
func WriteCSV(w io.Writer, all []statement.Statement) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	WriteRecords(out, all)
	out.Flush()
	return out.Error()
}

// WriteRecords is like WriteCSV, and leaves flushing and its error to the caller.
func WriteRecords(out *csv.Writer, all []statement.Statement) {
	width := csvWidth(all)
	_ = out.Write(csvHeader[:width])
	text := bill.SafeCell
	for i := range all {
		s := &all[i]
		var closedAt string
		if s.ClosedAt != nil {
			closedAt = s.ClosedAt.Format(time.RFC3339)
		}
		to := cmp.Or(s.BillTo, &statement.BillTo{})
		from := s.IssuerDetails
		parties := []string{
			text(s.Customer()), text(strings.Join(to.Address, ", ")), text(to.Reference), text(to.CostCenter), text(s.Tenant),
			text(strings.Join(from.Address, ", ")), text(from.Email), text(from.TaxID),
		}
		for j := range s.Lines {
			l := &s.Lines[j]
			_ = out.Write(slices.Concat([]string{
				text(string(s.Number)), s.Period.String(), closedAt, text(s.Issuer), text(cmp.Or(s.Namespace, l.LineNamespace)), string(s.NamespaceUID), s.Currency,
				strconv.Itoa(l.Position), text(l.Name), l.UID, l.Period.String(), string(l.Kind), text(string(l.Meter)), text(string(l.AdjustmentID)), text(l.Offering),
				l.Exact.Decimal(), l.Amount, text(l.Class), text(s.AccountName), text(l.TermID),
			}, detailCells(s, l), parties)[:width])
		}
	}
}

// csvWidth leaves out the last columns if no statement has them, so that the output for earlier
// statements stays the same.
func csvWidth(all []statement.Statement) int {
	width := slices.Index(csvHeader, "class")
	for i := range all {
		if all[i].Detailed {
			return len(csvHeader)
		}
		if all[i].AccountName != "" || slices.ContainsFunc(all[i].Lines, func(l statement.Line) bool { return l.Class != "" }) {
			width = slices.Index(csvHeader, "description")
		}
	}
	return width
}

// detailCells returns the columns from description to creditExpired. A line with several prices
// has its whole quantity, and lists the prices in its notes.
func detailCells(s *statement.Statement, l *statement.Line) []string {
	var from, to, quantity, price, left, expired string
	var notes []string
	if len(l.Prices) > 0 {
		var sum decimal.Decimal
		end := l.Prices[0].To
		for _, p := range l.Prices {
			sum = sum.Add(p.Quantity)
			end = hour.Later(end, p.To)
		}
		from = l.Prices[0].From.Format(time.RFC3339)
		to = end.Format(time.RFC3339)
		quantity = sum.String()
	}
	if len(l.Prices) == 1 && l.Prices[0].UnitPrice != nil {
		price = l.Prices[0].UnitPrice.String()
	} else if len(l.Prices) > 1 {
		for _, r := range s.Rows(l) {
			notes = append(notes, fmt.Sprintf("%s: %s × %s = %s.", r.Dates, r.Quantity, cmp.Or(r.UnitPrice, "?"), r.Amount))
		}
	}
	for _, c := range s.Credits {
		if l.Kind == bill.KindPrepaid && c.ID == l.TermID {
			left = c.Left.Decimal()
			expired = c.Expired.Decimal()
		}
	}
	text := bill.SafeCell
	return []string{text(l.Description), from, to, quantity, text(l.Unit), price, text(l.Reason), text(strings.Join(append(notes, l.Notes...), " ")), left, expired}
}
