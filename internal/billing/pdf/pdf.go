// Package pdf prints statements on A4 pages. The same statements always give the same bytes.
package pdf

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"codeberg.org/go-pdf/fpdf"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// ContentType is the media type of a document.
const ContentType = "application/pdf"

// ReasonTooManyPages refuses a document of several statements that would need too much memory.
const ReasonTooManyPages = "TooManyPages"

// The library holds a document in memory, about 75 kB per full page.
const maxPages = 3000

// Write writes one document in which each statement starts a page. If a statement fails [Check],
// it writes nothing and returns a [*TextError]. Several statements with more than
// 3,000 pages in all are a *bill.RefusalError.
func Write(w io.Writer, statements ...statement.Statement) error {
	for i := range statements {
		if problems := Check(&statements[i]); len(problems) > 0 {
			return problems[0]
		}
	}
	return WriteAvailable(w, statements...)
}

// WriteAvailable is like Write, but a statement that fails [Check] is replaced by a page that says why.
func WriteAvailable(w io.Writer, statements ...statement.Statement) error {
	plan, err := NewPlan(statements...)
	if err != nil {
		return err
	}
	return plan.Write(w)
}

// A Plan is a document whose size is known before it takes up memory.
type Plan struct {
	Pages int

	statements []statement.Statement
}

// NewPlan counts the pages that [WriteAvailable] writes, and refuses too many like [Write].
func NewPlan(statements ...statement.Statement) (Plan, error) {
	if len(statements) == 0 {
		return Plan{}, errors.New("cannot write a PDF without statements")
	}
	p := Plan{statements: statements}
	for _, s := range statements {
		p.Pages += len(pagesOf(s))
		if p.Pages > maxPages && len(statements) > 1 {
			return Plan{}, bill.Refuse(bill.Blocker{Reason: ReasonTooManyPages, Subject: fmt.Sprint(len(statements), " statements"), Message: fmt.Sprintf(
				"One PDF would have more than %d pages, which is the limit. Select fewer, or write one file each with kubectl finops statements --dir.", maxPages)})
		}
	}
	return p, nil
}

// Split divides statements, in order, into documents of at most the given number of pages.
// A statement with more is a document of its own.
func Split(statements []statement.Statement, pages int) (documents [][]statement.Statement) {
	used := 0
	for _, s := range statements {
		own := len(pagesOf(s))
		if len(documents) == 0 || used+own > pages {
			documents = append(documents, nil)
			used = 0
		}
		last := len(documents) - 1
		documents[last] = append(documents[last], s)
		used += own
	}
	return documents
}

func pagesOf(s statement.Statement) [][]row {
	if problems := Check(&s); len(problems) > 0 {
		return paginate(notice(&s, problems[0]))
	}
	s.Lines = slices.Clone(s.Lines)
	s.Describe()
	return paginate(layOut(&s))
}

// Write writes the document.
func (p Plan) Write(w io.Writer) error {
	d := newDocument(p.statements)
	for _, s := range p.statements {
		pages := pagesOf(s)
		for i, page := range pages {
			d.addPage(page, footer(&s, i+1, len(pages)))
			if i == 0 && len(p.statements) > 1 {
				d.Bookmark(escaped(cmp.Or(string(s.Number), "Draft")+" "+s.Addressee()), 0, 0)
			}
		}
	}
	if err := d.Output(w); err != nil {
		return fmt.Errorf("cannot write the PDF: %w", err)
	}
	return nil
}

// FileName returns a name for the file of one statement, such as INV-000001.pdf. It is safe in a
// path, an object key and a header, and differs for each number of a cluster and each draft of a month.
func FileName(s *statement.Statement) string { return BaseName(s) + ".pdf" }

// BaseName is FileName without the extension.
func BaseName(s *statement.Statement) string {
	return strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || r == '-' {
			return r
		}
		return '_' // Also for a dot, after which Windows would take CON.1 for a device.
	}, cmp.Or(string(s.Number), draftName(s)))
}

// draftName ends with a part of the uid, because several addressees can have had one name.
func draftName(s *statement.Statement) string {
	const maxName, uidPart = 100, 8
	name := s.Addressee()
	uid := cmp.Or(s.AccountUID, string(s.NamespaceUID))
	return strings.TrimSuffix(fmt.Sprintf("draft-%s-%s-%s-%s", s.Period, name[:min(len(name), maxName)], s.Currency, uid[max(len(uid)-uidPart, 0):]), "-")
}

// title marks a statement without a number as a draft.
func title(s *statement.Statement) string {
	if s.Number == "" {
		return "DRAFT statement" + priceMark(s) + " for " + s.Addressee()
	}
	return "Statement " + string(s.Number)
}

// priceMark returns the words that a title gets if the prices are examples.
func priceMark(s *statement.Statement) string {
	if s.ExamplePrices {
		return " at example prices"
	}
	return ""
}

// A document draws rows.
type document struct {
	*fpdf.Fpdf

	current style
}

const fontFamily = "LiberationSans"

func newDocument(statements []statement.Statement) *document {
	d := &document{Fpdf: fpdf.NewCustom(&fpdf.InitType{UnitStr: "pt", Size: fpdf.SizeType{Wd: pageWidth.points(), Ht: pageHeight.points()}})}
	issued := time.Unix(0, 0)
	for i := range statements {
		if at := statements[i].ClosedAt; at != nil && at.After(issued) {
			issued = *at
		}
	}
	// Without these, the library uses the clock and the order of maps.
	d.SetCreationDate(issued.UTC())
	d.SetModificationDate(issued.UTC())
	d.SetCatalogSort(true)
	d.SetProducer("provider-finops", false)
	d.SetLang("en")
	switch {
	case len(statements) == 1:
		d.SetTitle(escaped(title(&statements[0])), true)
	case statements[0].Number == "":
		d.SetTitle("DRAFT statements", true)
	default:
		d.SetTitle("Statements", true)
	}
	d.SetAutoPageBreak(false, 0)
	for name, file := range fontFiles {
		d.AddUTF8FontFromBytes(fontFamily, name, bytes.Clone(file)) // The library pads tables in place.
	}
	return d
}

func (d *document) addPage(rows []row, footer row) {
	d.AddPage()
	d.current = style{}
	y := margin
	for _, r := range rows {
		d.draw(r, y)
		y += r.height
	}
	d.draw(footer, pageHeight-margin+8*pt)
}

func (d *document) draw(r row, top length) {
	if r.rule != 0 {
		shade := 40
		if r.rule == hairline {
			shade = 200
		}
		d.SetDrawColor(shade, shade, shade)
		d.SetLineWidth(r.rule.points())
		d.Line(margin.points(), top.points(), (margin + bodyWidth).points(), top.points())
	}
	for _, t := range r.texts {
		if t.style != d.current {
			d.SetFont(fontFamily, t.style.font, t.style.size.points())
			d.SetTextColor(t.style.gray, t.style.gray, t.style.gray)
			d.current = t.style
		}
		d.Text((margin + t.x).points(), (top + r.baseline).points(), t.text)
	}
}
