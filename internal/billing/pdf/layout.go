package pdf

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

var (
	titleStyle   = style{font: bold, size: 20 * pt}
	headingStyle = style{font: bold, size: 11 * pt}
	strongStyle  = style{font: bold, size: 950}
	textStyle    = style{size: 950}
	groupStyle   = style{font: bold, size: 850}
	tableStyle   = style{size: 850}
	noteStyle    = style{size: 750, gray: 85}
)

const gutter = 8 * pt

var body = column{width: bodyWidth}

// layOut returns the rows of a statement that is described.
func layOut(s *statement.Statement) []row {
	return slices.Concat(letterhead(s), summary(s), lineTable(s), credits(s))
}

func notice(s *statement.Statement, problem *TextError) []row {
	text := fmt.Sprintf("The statement of %s for %s, with a total of %s %s, cannot be printed: %s contains the character %U, which this document's font "+
		"does not have. The statement is valid, and available as a table, JSON or CSV.",
		s.Addressee(), statement.MonthName(s.Period), statement.Grouped(s.Total), s.Currency, problem.Field, problem.Character)
	return slices.Concat(rowsOf(body.with(headingStyle, title(s)+" is not included")), space(gutter), rowsOf(body.with(textStyle, text)))
}

func footer(s *statement.Statement, page, pages int) row {
	const width = bodyWidth - 70*pt
	name := []rune(escaped(title(s)))
	for noteStyle.width(string(name)) > width {
		if s.Number == "" { // The start marks a draft.
			name = append(name[:len(name)-2], '…')
			continue
		}
		name = append([]rune{'…'}, name[2:]...) // The end tells numbers apart.
	}
	return rowsOf(column{width: width}.with(noteStyle, string(name)),
		column{width: bodyWidth, right: true}.with(noteStyle, fmt.Sprintf("Page %d of %d", page, pages)))[0]
}

func letterhead(s *statement.Statement) []row {
	const half = bodyWidth / 2
	to := cmp.Or(s.BillTo, &statement.BillTo{})
	issuer := party(column{width: half - 2*gutter}, "From", cmp.Or(s.Issuer, "Issuer not set yet"), s.IssuerDetails.Address, labeledValue{"", s.IssuerDetails.Email}, labeledValue{"Tax ID: ", s.IssuerDetails.TaxID})
	customer := party(column{x: half, width: half}, "Billed to", s.Customer(), to.Address,
		labeledValue{"Account: ", s.AccountName}, labeledValue{"Namespace: ", s.Namespace}, labeledValue{"Your reference: ", to.Reference}, labeledValue{"Cost center: ", to.CostCenter})

	headline := "Statement"
	if s.Number == "" {
		headline = "DRAFT statement" + priceMark(s)
	}
	period := s.Period.Period()
	if s.Preview != nil {
		period = s.Preview.Period
	}
	issued := "Not issued"
	if s.ClosedAt != nil {
		issued = s.ClosedAt.UTC().Format("2 Jan 2006")
	}
	fact := func(x, width length, label, value string) cell {
		return cell{column{x: x, width: width - gutter}, []paragraph{{noteStyle, label}, {strongStyle, value}}}
	}
	total := fact(bodyWidth*7/10, bodyWidth*3/10+gutter, totalLabel(s), statement.Grouped(s.Total)+" "+s.Currency)
	total.right = true
	return slices.Concat(
		rowsOf(body.with(titleStyle, headline)), gap(14*pt), rowsOf(issuer, customer), gap(16*pt), rule(hairline), space(2*pt),
		rowsOf(fact(0, bodyWidth*3/10, "Number", cmp.Or(string(s.Number), "None: this is a draft")), fact(bodyWidth*3/10, bodyWidth/5, "Date", issued),
			fact(half, bodyWidth/5, "Billing period", statement.Dates(period.From, period.To)), total),
		space(4*pt), rule(hairline), gap(14*pt))
}

func totalLabel(s *statement.Statement) string {
	if strings.HasPrefix(s.Total, "-") {
		return "Total credit to you, without tax"
	}
	return "Total without tax"
}

// A labeledValue is printed as its label followed by its value, without a separator.
type labeledValue struct{ label, value string }

// party returns a name and address, followed by those labeled values that are set.
func party(c column, role, name string, address []string, values ...labeledValue) cell {
	all := []paragraph{{noteStyle, role}, {strongStyle, name}}
	for _, line := range address {
		all = append(all, paragraph{textStyle, line})
	}
	for _, v := range values {
		if v.value != "" {
			all = append(all, paragraph{textStyle, v.label + v.value})
		}
	}
	return cell{c, all}
}

func heading(text string) []row { return append(rowsOf(body.with(headingStyle, text)), space(4*pt)...) }

// fromRight returns the nth of the columns of amounts that end at the right margin, from 0.
func fromRight(n length) column {
	const width = 95 * pt
	return column{x: bodyWidth - (n+1)*width + gutter, width: width - gutter, right: true}
}

// summary lists the steps of the settlement with their subtotals, if there are several.
func summary(s *statement.Statement) []row {
	if len(s.Steps) < 2 {
		return nil
	}
	name := column{width: fromRight(1).x}
	amount := fromRight(1)
	subtotal := fromRight(0)
	rows := slices.Concat(heading("Summary"), rowsOf(amount.with(noteStyle, "Amount ("+s.Currency+")"), subtotal.with(noteStyle, "Subtotal ("+s.Currency+")")), space(pt), rule(heavyLine))
	for _, step := range s.Steps {
		rows = slices.Concat(rows, rowsOf(name.with(tableStyle, step.Description), amount.with(tableStyle, statement.Grouped(step.Amount)),
			subtotal.with(tableStyle, statement.Grouped(step.Subtotal))), space(2*pt))
	}
	return slices.Concat(rows, rule(hairline), rowsOf(name.with(groupStyle, totalLabel(s)), subtotal.with(groupStyle, statement.Grouped(s.Total))), gap(18*pt))
}

func credits(s *statement.Statement) []row {
	if len(s.Credits) == 0 {
		return nil
	}
	titles := []string{"Granted (" + s.Currency + ")", "Used on this statement", "Left (" + s.Currency + ")"}
	if s.CreditExpired() {
		titles = slices.Insert(titles, 2, "Expired ("+s.Currency+")")
	}
	last := length(len(titles) - 1)
	var cells []cell
	for i, title := range titles {
		cells = append(cells, fromRight(last-length(i)).with(noteStyle, title))
	}
	head := slices.Concat(rowsOf(cells...), space(pt), rule(heavyLine))
	rows := slices.Concat(space(16*pt), heading("Prepaid credit"), head)
	for _, c := range s.Credits {
		cells = []cell{
			column{width: fromRight(last).x}.with(tableStyle, c.ID+" ("+c.Validity()+")"),
			fromRight(last).with(tableStyle, s.Money(c.Granted)), fromRight(last-1).with(tableStyle, statement.Grouped(s.Used(c.ID))),
		}
		if s.CreditExpired() {
			cells = append(cells, fromRight(1).with(tableStyle, s.Money(c.Expired)))
		}
		rows = append(rows, under(head, rowsOf(append(cells, fromRight(0).with(groupStyle, s.Money(c.Left)))...), gap(2*pt))...)
	}
	return rows
}

// A table is the columns of the lines.
type table struct{ position, description, dates, quantity, unit, price, amount column }

// newTable gives each column the width of its texts, up to a limit, and the description the rest.
// A column that no line fills has no width.
func newTable(s *statement.Statement, printed [][]statement.Row) table {
	var dates, quantity, unit, price, amount length
	widen := func(width *length, text string, least, most length) {
		if text != "" {
			*width = min(max(*width, least, tableStyle.width(escaped(text))), most)
		}
	}
	for i, rows := range printed {
		widen(&unit, s.Lines[i].Unit, 20*pt, 60*pt)
		for _, r := range rows {
			widen(&dates, r.Dates, 52*pt, 88*pt)
			widen(&quantity, r.Quantity, 34*pt, 95*pt)
			widen(&price, r.UnitPrice, 38*pt, 100*pt)
			widen(&amount, r.Amount, 56*pt, 90*pt)
		}
	}
	price = min(price, 250*pt-quantity-amount) // Leaves room for the description.
	if quantity > 0 {
		dates += gutter // Dates end, and quantities start, with digits.
	}
	end := bodyWidth + gutter
	next := func(width length, right bool) column {
		if width > 0 {
			end -= width + gutter
		}
		return column{x: end, width: width, right: right}
	}
	t := table{position: column{width: max(12*pt, noteStyle.width(strconv.Itoa(len(s.Lines))))}}
	t.amount = next(amount, true)
	t.price = next(price, true)
	t.unit = next(unit, false)
	t.quantity = next(quantity, true)
	t.dates = next(dates, false)
	t.description.x = t.position.width + gutter
	t.description.width = t.dates.x - gutter - t.description.x
	return t
}

func (t table) head(currency string) []row {
	var cells []cell
	for _, c := range []cell{
		t.position.with(noteStyle, "No."), t.description.with(noteStyle, "Description"), t.dates.with(noteStyle, "Service period"), t.quantity.with(noteStyle, "Quantity"),
		t.unit.with(noteStyle, "Unit"), t.price.with(noteStyle, "Unit price"), t.amount.with(noteStyle, "Amount ("+currency+")"),
	} {
		if c.width > 0 {
			cells = append(cells, c)
		}
	}
	return slices.Concat(rowsOf(cells...), space(pt), rule(heavyLine))
}

// group returns the heading of the lines of a Subscription, or of the account as a whole.
func group(l *statement.Line, suffix string) []row {
	name := "Whole account"
	offering := ""
	if !l.Kind.OfAccount(l.UID) {
		name = path.Join(l.LineNamespace, l.Name)
		offering = "Plan: " + path.Base(l.Offering)
	}
	beside := groupStyle.width(name+suffix) + gutter
	if beside+noteStyle.width(offering) > bodyWidth {
		return append(rowsOf(cell{body, []paragraph{{groupStyle, name + suffix}, {noteStyle, offering}}}), space(2*pt)...)
	}
	return append(rowsOf(body.with(groupStyle, name+suffix), column{x: beside, width: bodyWidth - beside}.with(noteStyle, offering)), space(2*pt)...)
}

func (t table) line(l *statement.Line, printed []statement.Row) (rows []row) {
	figures := func(r statement.Row, amountStyle style) []cell {
		cells := []cell{t.dates.with(tableStyle, r.Dates), t.quantity.with(tableStyle, r.Quantity)}
		if r.Quantity != "" {
			cells = append(cells, t.unit.with(tableStyle, l.Unit))
		}
		return append(cells, t.price.with(tableStyle, r.UnitPrice), t.amount.with(amountStyle, r.Amount))
	}
	first := []cell{t.position.with(noteStyle, strconv.Itoa(l.Position)), t.description.with(tableStyle, l.Description)}
	if len(printed) == 1 {
		rows = rowsOf(append(first, figures(printed[0], tableStyle)...)...)
	} else {
		rows = rowsOf(append(first, t.amount.with(tableStyle, statement.Grouped(l.Amount)))...)
		for _, r := range printed {
			rows = append(rows, rowsOf(append([]cell{t.description.with(noteStyle, "of which")}, figures(r, noteStyle)...)...)...)
		}
	}
	for _, note := range l.Notes {
		rows = append(rows, rowsOf(column{x: t.description.x, width: t.amount.x - gutter - t.description.x}.with(noteStyle, note))...)
	}
	return append(rows, gap(2*pt)...)
}

const closingNote = "This statement does not include tax, and is not a tax invoice. Dates are in UTC. " +
	"Amounts are rounded so that they add up to the total, so one can differ slightly from quantity × unit price."

const draftNote = "This draft is not a request for payment. Its amounts can change until the month is closed."

// previewNote has the exact period, because the letterhead shows only days.
func previewNote(p bill.Period) string {
	const layout = "2 Jan 2006 15:04"
	note := fmt.Sprintf("This draft is not a request for payment, and nothing was charged. It is a preview of the usage in Prometheus from %s to %s.",
		p.From.UTC().Format(layout), p.To.UTC().Format(layout))
	switch {
	case p.IsMonth():
		return note
	case p.From.Equal(p.Month().Start()):
		return note + " Any monthly allowances, minimums and credits apply in full to this part of the month."
	}
	return note + " It leaves out any monthly allowances, tiers, discounts, minimums and credits."
}

const escapeNote = "A character that this document's font does not have is shown as its Unicode code point, in the form [U+…]. " +
	"The statement's JSON and CSV have the original text."

func closingNotes(s *statement.Statement) cell {
	notes := body.with(noteStyle, closingNote)
	if s.Preview != nil {
		notes.paragraphs = append(notes.paragraphs, paragraph{noteStyle, previewNote(s.Preview.Period)})
	} else if s.Number == "" {
		notes.paragraphs = append(notes.paragraphs, paragraph{noteStyle, draftNote})
	}
	if len(Escapes(s)) > 0 {
		notes.paragraphs = append(notes.paragraphs, paragraph{noteStyle, escapeNote})
	}
	return notes
}

func lineTable(s *statement.Statement) []row {
	printed := make([][]statement.Row, len(s.Lines))
	for i := range s.Lines {
		printed[i] = s.Rows(&s.Lines[i])
	}
	t := newTable(s, printed)
	head := t.head(s.Currency)
	rows := slices.Concat(heading("Details"), head)
	continued := head
	for i := range s.Lines {
		l := &s.Lines[i]
		if i == 0 || l.UID != s.Lines[i-1].UID {
			rows = append(rows, under(head, space(3*pt), group(l, ""))...)
			continued = slices.Concat(head, space(3*pt), group(l, " (continued)"))
		}
		rows = append(rows, under(continued, t.line(l, printed[i]))...)
	}
	rows[len(rows)-1].keep = true // The total is never alone on a page.
	return append(rows, under(head, space(2*pt), rule(heavyLine),
		rowsOf(body.with(strongStyle, totalLabel(s)), column{width: bodyWidth, right: true}.with(strongStyle, statement.Grouped(s.Total)+" "+s.Currency)),
		space(6*pt), rowsOf(closingNotes(s)), gap(0))...)
}
