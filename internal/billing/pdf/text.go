package pdf

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"codeberg.org/go-fonts/liberation/liberationsansbold"
	"codeberg.org/go-fonts/liberation/liberationsansregular"
	"golang.org/x/image/font"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
	"golang.org/x/text/unicode/norm"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// The fonts, as the library names their styles.
const (
	regular = ""
	bold    = "B"
)

var fontFiles = map[string][]byte{regular: liberationsansregular.TTF, bold: liberationsansbold.TTF}

// widths returns, per font, the width of each printable character in thousandths of the font size.
// The fonts also have Hebrew, but the library neither reorders nor shapes text.
var widths = sync.OnceValue(func() map[string]map[rune]length {
	all := map[string]map[rune]length{}
	for name, file := range fontFiles {
		parsed, err := sfnt.Parse(file)
		if err != nil {
			panic(err) // The file is compiled in.
		}
		all[name] = map[rune]length{}
		var buffer sfnt.Buffer
		for r := ' '; r < unicode.ReplacementChar; r++ {
			glyph, _ := parsed.GlyphIndex(&buffer, r)
			if glyph == 0 || !unicode.IsGraphic(r) || !unicode.In(r, unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Common, unicode.Inherited) {
				continue
			}
			if advance, err := parsed.GlyphAdvance(&buffer, glyph, fixed.I(1000), font.HintingNone); err == nil {
				all[name][r] = length(advance.Round())
			}
		}
	}
	return all
})

// clean composes accents with their letters, turns all white space into spaces, and removes
// the invisible characters that only suggest where to break a line.
func clean(text string) string {
	return norm.NFC.String(strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case r == '\u00ad', r == '\u200b', r == '\u2060', r == '\ufeff':
			return -1
		case r == '\u2010', r == '\u2011':
			return '-'
		}
		return r
	}, text))
}

func printable(r rune) bool {
	if ' ' <= r && r <= '~' {
		return true
	}
	_, inRegular := widths()[regular][r]
	_, inBold := widths()[bold][r]
	return inRegular && inBold
}

// escaped replaces the characters that cannot be printed with their code points.
func escaped(text string) string {
	var b strings.Builder
	for _, r := range clean(text) {
		if printable(r) {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, "[%U]", r)
		}
	}
	return b.String()
}

// A TextError means that a statement has text that cannot be printed.
type TextError struct {
	Statement string // Its number or, in a preview, its addressee.
	Field     string // Such as billTo.name.
	Text      string
	Character rune // The first in Text that cannot be printed.
}

func (e *TextError) Error() string {
	return fmt.Sprintf("statement %s has no PDF: %s; read it as a table, JSON or CSV", e.Statement, e.Problem())
}

// Problem names the field and the character.
func (e *TextError) Problem() string {
	return fmt.Sprintf("%s contains %#U, and the PDF's font has only Latin, Greek and Cyrillic letters and common symbols", e.Field, e.Character)
}

// CheckText returns an error if text has a character that the font lacks.
func CheckText(field, text string) *TextError {
	for _, r := range clean(text) {
		if !printable(r) {
			return &TextError{Field: field, Text: text, Character: r}
		}
	}
	return nil
}

// Check returns an error for each distinct text that keeps a statement from being printed. Only
// the issuer and the customer do, and only if they could be corrected before the close.
func Check(s *statement.Statement) []*TextError {
	refused, _ := unprintable(s)
	return refused
}

// Escapes returns the other texts with characters that the font lacks. These print as code points.
func Escapes(s *statement.Statement) []*TextError {
	_, escapes := unprintable(s)
	return escapes
}

func unprintable(s *statement.Statement) (refused, escapes []*TextError) {
	list := &refused
	check := func(field string, texts ...string) {
		for _, text := range texts {
			if e := CheckText(field, text); e != nil && !slices.ContainsFunc(*list, func(e *TextError) bool { return e.Text == text }) {
				e.Statement = cmp.Or(string(s.Number), "of "+s.Addressee())
				*list = append(*list, e)
			}
		}
	}
	if s.ClosedAt != nil && !s.Detailed { // Its close gave no warning.
		list = &escapes
	}
	check("the issuer", s.Issuer)
	check("the issuer's address", s.IssuerDetails.Address...)
	check("the issuer's email address", s.IssuerDetails.Email)
	check("the issuer's tax ID", s.IssuerDetails.TaxID)
	if s.AccountDeleted {
		list = &escapes
	}
	to := cmp.Or(s.BillTo, &statement.BillTo{})
	check("billTo.name", to.Name)
	check("billTo.address", to.Address...)
	check("billTo.reference", to.Reference)
	check("billTo.costCenter", to.CostCenter)

	list = &escapes
	check("the number", string(s.Number))
	check("the account or namespace", s.Addressee(), s.Tenant)
	for _, m := range s.CustomMeters { // The meter may be deleted, and its unit is immutable.
		check("the display name of CustomMeter "+string(m.Name), m.Title)
		check("the unit of CustomMeter "+string(m.Name), m.Unit)
	}
	for _, m := range s.ReplacedMeters {
		check("the display name of CustomMeter "+string(m.Name), m.Title)
	}
	for _, c := range s.Credits {
		check("the id of a prepaid credit", c.ID)
	}
	for i := range s.Lines {
		l := &s.Lines[i]
		check("a name", l.LineNamespace, l.Name, l.Offering, string(l.Meter), l.TermID)
		if l.Class != "" {
			check("a class of meter "+string(l.Meter), l.Class)
		}
		if l.Kind == bill.KindSurcharge {
			check("the display name of surcharge "+l.TermID, l.DisplayName)
		}
		if l.Reason != "" {
			check("the reason of adjustment "+string(l.AdjustmentID), l.Reason)
		}
	}
	return refused, escapes
}
