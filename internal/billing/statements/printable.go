package statements

import (
	"fmt"

	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// ReasonTextNotPrintable is a warning: statements have text that a PDF cannot show.
const ReasonTextNotPrintable = "TextNotPrintable"

func (d *draft) checkPrintable() {
	d.warnOfText(pdf.Check, "%s will have no PDF, only the other formats: %s. A closed month cannot be changed, so change the text before the close.")
	d.warnOfText(pdf.Escapes, "%s will have a PDF with code points in place of some characters: %s. The other formats have the original text.")
}

// warnOfText warns once per text, because all statements may have the same. format takes the
// statements and the problem.
func (d *draft) warnOfText(check func(*statement.Statement) []*pdf.TextError, format string) {
	type found struct {
		*pdf.TextError

		addressee  string
		statements int
	}
	var all []*found
	byText := map[string]*found{}
	for i := range d.statements {
		for _, e := range check(&d.statements[i]) {
			if byText[e.Text] == nil {
				byText[e.Text] = &found{TextError: e, addressee: d.statements[i].Addressee()}
				all = append(all, byText[e.Text])
			}
			byText[e.Text].statements++
		}
	}
	for _, f := range all {
		affected := "This statement"
		if f.statements > 1 {
			affected = fmt.Sprintf("This statement and %d more", f.statements-1)
		}
		d.warnings = append(d.warnings, bill.Blocker{Reason: ReasonTextNotPrintable, Subject: f.addressee, Message: fmt.Sprintf(format, affected, f.Problem())})
	}
}
