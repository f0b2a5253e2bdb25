package pdf_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	reader "github.com/ledongthuc/pdf"

	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

var keep = flag.String("keep", "", "a directory in which to keep the documents, to look at them")

func number(text string) decimal.Decimal {
	d, err := decimal.Parse(text)
	if err != nil {
		panic(err)
	}
	return d
}

func day(n int) time.Time { return time.Date(2027, time.January, n, 0, 0, 0, 0, time.UTC) }

func price(from, to int, quantity, unitPrice string) statement.Price {
	p := statement.Price{From: day(from), To: day(to), Quantity: number(quantity), UnitPrice: new(number(unitPrice))}
	micros, _ := p.Quantity.Mul(*p.UnitPrice).Mul(decimal.FromInt(1e6)).Rat().Float64()
	p.Exact = bill.Micros(micros)
	return p
}

func line(name string, kind bill.Kind, source meter.Name, micros bill.Micros, details statement.LineDetails) statement.Line {
	key := statement.LineKey{Name: name, UID: name, Period: bill.MonthNamed("2027-01"), Kind: kind, Meter: statement.Optional(source.Meter()), Class: source.Class()}
	return statement.Line{LineKey: key, LineDetails: details, Offering: "catalog/standard", Exact: micros}
}

func usage(name string, source meter.Name, prices ...statement.Price) statement.Line {
	l := line(name, bill.KindCharge, source, 0, statement.LineDetails{Prices: prices})
	for _, p := range prices {
		l.Exact += p.Exact
	}
	return l
}

func credit(name, reason string, micros bill.Micros) statement.Line {
	l := line(name, bill.KindCredit, "", micros, statement.LineDetails{})
	l.AdjustmentID, l.Reason = "inc-4711", reason
	return l
}

func issued(currency string, lines ...statement.Line) statement.Statement {
	s := statement.Statement{
		Number: "INV-000042", Period: bill.MonthNamed("2027-01"), ClosedAt: new(day(33)), Currency: currency, Digits: statement.MinorDigits(currency), Lines: lines,
		Issuer: "Platform Services GmbH", IssuerDetails: statement.IssuerDetails{Address: []string{"Königstraße 1", "70173 Stuttgart"}, Email: "billing@example.com", TaxID: "DE123456789"},
	}
	s.Namespace, s.Tenant, s.Detailed = "payments", "globex", true
	if err := s.Recompute(); err != nil {
		panic(err)
	}
	return s
}

func short() statement.Statement {
	fee := usage("plan", meter.Subscription, price(15, 32, "0.5393", "100"))
	fee.FeePeriod, fee.Proration = "1mo", statement.ByAverageMonth
	return issued("EUR", usage("plan", meter.CPUHour, price(15, 32, "1234.567891234", "0.03565")), fee)
}

func contract() statement.Statement {
	step := func(kind bill.Kind, id string, micros bill.Micros, details statement.LineDetails) statement.Line {
		l := line("", kind, "", micros, details)
		l.TermID = id
		return l
	}
	terms := &statement.MonthlyTerms{
		Quantity: number("12000"), Charged: 440e6, Included: number("1000"), Payable: number("9800"), Due: 359_333_333,
		Tiers: []statement.Tier{{UpTo: number("5000"), Quantity: number("5000"), Percent: number("100")}, {Above: number("5000"), Quantity: number("6000"), Percent: number("80")}},
	}
	s := issued("EUR",
		usage("shop", meter.CPUHour, price(1, 11, "4000", "0.03"), price(11, 32, "8000", "0.04")),
		usage("shop", "storage/ssd", price(1, 32, "372000", "0.000136986301")),
		credit("shop", "Outage on 12 January", -25e6),
		line("shop", bill.KindIdle, meter.CPUHour, 31_204_000, statement.LineDetails{}),
		line("shop", bill.KindTerms, meter.CPUHour, -80_666_667, statement.LineDetails{Terms: terms}),
		step(bill.KindDiscount, "loyalty", -44_149_624, statement.LineDetails{Percent: number("10"), Base: 441_496_237}),
		step(bill.KindShortfall, "", 102_653_387, statement.LineDetails{Minimum: 500e6, Base: 397_346_613}),
		step(bill.KindPrepaid, "starter", -300e6, statement.LineDetails{}))
	s.Namespace, s.Tenant, s.AccountName = "", "", "acme"
	s.BillTo = &statement.BillTo{Name: "Nguye\u0302\u0303n & Dvořák s.r.o.", Address: []string{"Οδός Αθηνάς 5", "София, България"}, Reference: "PO-77 (Q1)", CostCenter: "4100"}
	s.CustomMeters = []meter.Custom{{Name: "storage", Title: "Block storage", Unit: "GiB-hours"}}
	s.Credits = []statement.Balance{{ID: "starter", Granted: 1000e6, Until: bill.MonthNamed("2027-06")}, {ID: "renewal", Granted: 12000e6, Left: 12000e6, From: bill.MonthNamed("2027-02")}}
	return s
}

// explained has the rows that need a note.
func explained() statement.Statement {
	storage := usage("db", "storage/\u9ad8\u901f", price(1, 32, "372000", "0.000134408602150537"))
	storage.MonthlyPrices = []*decimal.Decimal{new(number("0.1"))}
	fee := usage("db", meter.Subscription, price(1, 32, "1", "100"))
	fee.FeePeriod, fee.Ended = "1mo", statement.Ending{At: day(11), MinimumTerm: true}
	discount := line("", bill.KindDiscount, "", -10e6, statement.LineDetails{Percent: number("10"), Base: 350e6, Earlier: -30e6, OtherLines: 5e6})
	discount.Period, discount.TermID = bill.MonthNamed("2026-12"), "loyalty"
	prepaid := line("", bill.KindPrepaid, "", -140e6, statement.LineDetails{})
	prepaid.TermID = "starter"
	s := issued("EUR", storage, usage("db", "calls", price(1, 32, "9000000000", "0.000001234567890123")), fee, credit("db", "CPU rate fixed ✅", -5e6), discount, prepaid)
	s.CustomMeters = []meter.Custom{{Name: "storage", Title: "Block storage", Unit: "GiB-hours"}, {Name: "calls", Unit: "\u56de"}}
	s.Credits = []statement.Balance{{ID: "starter", Granted: 1000e6, Expired: 860e6, Until: bill.MonthNamed("2027-01")}}
	return s
}

func long(lines int) statement.Statement {
	var all []statement.Line
	for i := range lines {
		all = append(all, usage(fmt.Sprint("app-", i/5), meter.Ranked()[1+i%5], price(1, 32, fmt.Sprint(1+i*i*7, ".125"), "0.031")))
	}
	return issued("EUR", all...)
}

func longNames() statement.Statement {
	name, words := strings.Repeat("w", 253), strings.Repeat("Überlänge ", 50)
	s := issued("EUR", usage(name, meter.Name("storage").WithClass(strings.Repeat("W", 128)), price(1, 32, "123456789012345.5", "0.000001234567")), credit(name, words, -1e6))
	s.Number, s.Issuer, s.IssuerDetails.Address = statement.Optional(strings.Repeat("W", 96)+"-000001"), words, slices.Repeat([]string{words}, 10)
	s.BillTo, s.CustomMeters = &statement.BillTo{Name: name}, []meter.Custom{{Name: "storage", Title: words[:110], Unit: name[:63]}}
	return s
}

// pages returns the texts of each page, separated by "|", and checks that they are within the margins.
func pages(t *testing.T, document []byte) (all []string) {
	t.Helper()
	r, err := reader.NewReader(bytes.NewReader(document), int64(len(document)))
	if err != nil {
		t.Fatal(err)
	}
	for i := range r.NumPage() {
		// The reader's own decoding truncates the code points of a font with an identity mapping.
		text := []rune{'|'}
		reader.Interpret(r.Page(i+1).V.Key("Contents"), func(stack *reader.Stack, op string) {
			switch op {
			case "Tj":
				for raw := []byte(stack.Pop().RawString()); len(raw) > 0; raw = raw[2:] {
					text = append(text, rune(binary.BigEndian.Uint16(raw)))
				}
				text = append(text, '|')
			case "Td":
				if y, x := stack.Pop().Float64(), stack.Pop().Float64(); x < 50 || x > 545 || y < 30 || y > 792 {
					t.Errorf("page %d has text at %v, %v", i+1, x, y)
				}
			}
		})
		all = append(all, string(text))
	}
	return all
}

func write(t *testing.T, statements ...statement.Statement) []byte {
	t.Helper()
	var document bytes.Buffer
	if err := pdf.Write(&document, statements...); err != nil {
		t.Fatal(err)
	}
	if *keep != "" {
		if err := os.WriteFile(filepath.Join(*keep, filepath.Base(t.Name())+".pdf"), document.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return document.Bytes()
}

func wantTexts(t *testing.T, got string, want ...string) {
	t.Helper()
	for _, each := range want {
		if !strings.Contains(got, each) {
			t.Errorf("want %q in %s", each, got)
		}
	}
}

func TestText(t *testing.T) {
	firstDraft := short()
	firstDraft.Number = ""
	firstDraft.Issuer = ""
	firstDraft.ExamplePrices = true
	preview := func(from, to time.Time) statement.Statement {
		s := firstDraft
		s.Preview = &statement.Preview{Period: bill.Period{From: from, To: to}}
		return s
	}
	for name, c := range map[string]struct {
		statement statement.Statement
		want      []string
	}{
		"Short": {short(), []string{
			"|Königstraße 1|", "|Tax ID: DE123456789|", "|globex|", "|Namespace: payments|", "|2 Feb 2027|", "|97.94 EUR|", "does not include tax", "|Page 1 of 1|",
			"|CPU|15–31 Jan 2027|1,234.57|core-hours|0.03565|44.01|", "|Subscription fee|15–31 Jan 2027|0.5393|month|100.00|53.93|",
		}},
		"Contract": {contract(), []string{
			"|Nguy\u1ec5n & Dvořák s.r.o.|", "|Οδός Αθηνάς 5|", "|София, България|", "|Your reference: PO-77 (Q1)|", "|4,000|core-hours|0.03|120.00|", "|Block storage (ssd)|",
			"|Outage on 12 January (reference inc-4711)|", "|Tier above 5,000: 6,000 at 80% of the price.|", "|10% of 441.50.|",
			"|Shortfall to the monthly minimum|102.65|500.00|Paid from prepaid credit|-300.00|200.00|Credits|-25.00|175.00|", "|starter (until June 2027)|1,000.00|300.00|0.00|",
		}},
		"Explained": {explained(), []string{
			"[U+9AD8][U+901F]", "|[U+56DE]|0.000001234568|", "|CPU rate fixed [U+2705] (reference inc-4711)|", "is shown as its Unicode code point",
			"|372,000|GiB-hours|0.0001344|50.00|The unit price equals 0.10 per month of 744 hours.|", "|Ended 11 Jan 2027; minimum term.|",
			"|Expired (EUR)|Left (EUR)|", "|1,000.00|140.00|860.00|0.00|",
		}},
		"Draft":      {firstDraft, []string{"|DRAFT statement at example prices|", "|Issuer not set yet|"}},
		"MidMonth":   {preview(day(15).Add(9*time.Hour), day(16)), []string{"15 Jan 2027 09:00", "leaves out"}},
		"MonthSoFar": {preview(day(1), day(16)), []string{"apply in full"}},
		"Yen":        {issued("JPY", usage("plan", meter.CPUHour, price(1, 32, "250000.4", "4.5"))), []string{"|250,000.40|core-hours|4.5|1,125,002|", "|1,125,002 JPY|"}},
		"Dinar":      {issued("KWD", usage("plan", meter.CPUHour, price(1, 32, "10.12345", "2"))), []string{"|10.1235|core-hours|2.000|20.247|"}},
		"Negative":   {issued("EUR", credit("plan", "Refund", -123456e6)), []string{"|Total credit to you, without tax|-123,456.00 EUR|"}},
		"Earlier":    {issued("EUR", line("plan", bill.KindCharge, "storage/ssd", 1e6, statement.LineDetails{})), []string{"|storage (ssd)|Jan 2027|1.00|"}},
		"Names":      {longNames(), []string{"|123,456,789,012,345.50|", "W-000001|Page 1 of", "(reference inc-4711)"}},
		"Long":       {long(200), []string{"|200|Network|"}},
	} {
		t.Run(name, func(t *testing.T) {
			wantTexts(t, strings.Join(pages(t, write(t, c.statement)), ""), c.want...)
		})
	}
}

// The statements end at every position of a page.
func TestPageBreaks(t *testing.T) {
	var all []statement.Statement
	for lines := 20; lines < 80; lines++ {
		all = append(all, long(lines))
	}
	rest := pages(t, write(t, all...))
	for _, s := range all {
		n := 1 + slices.IndexFunc(rest, func(page string) bool { return strings.Contains(page, "does not include tax") })
		for i, page := range rest[:n] {
			wantTexts(t, page, fmt.Sprintf("|Page %d of %d|", i+1, n), "|No.|Description|Service period|Quantity|Unit|Unit price|Amount (EUR)|app-")
		}
		wantTexts(t, rest[n-1], "|"+statement.Grouped(s.Lines[len(s.Lines)-1].Amount)+"|Total without tax|")
		if got := strings.Count(strings.Join(rest[:n], ""), "|0.031|"); got != len(s.Lines) {
			t.Errorf("got %d of %d lines", got, len(s.Lines))
		}
		rest = rest[n:]
	}
}

// A closed month must always give the same bytes. The layout, the texts, the library, the fonts and
// Go's compression all affect them, so a new sum needs a note in docs/operations/upgrade.md.
func TestBytes(t *testing.T) {
	const want = "b01ff234d7c7a0390aedb1bf6bfc74be5876ad4bffeaea79c2d9fb9d330af4cf"
	for range 2 {
		if got := fmt.Sprintf("%x", sha256.Sum256(write(t, short(), contract(), long(60)))); got != want {
			t.Errorf("got SHA-256 %s, want %s", got, want)
		}
	}
}

func TestUnprintableText(t *testing.T) {
	for name, want := range map[string]rune{
		"\u682a\u5f0f\u4f1a\u793e": '\u682a', "שלום": 'ש', "شركة": 'ش', "ok 🙂": '🙂', "a\u202eb": '\u202e', "a\x00": 0, "\xff": '\ufffd', "\uf001": '\uf001', "ไทย": 'ไ',
	} {
		s := contract()
		s.BillTo.Name = name
		var document bytes.Buffer
		err := pdf.Write(&document, short(), s)
		if got, ok := errors.AsType[*pdf.TextError](err); !ok || *got != (pdf.TextError{Statement: "INV-000042", Field: "billTo.name", Text: name, Character: want}) || document.Len() > 0 {
			t.Errorf("%q: got %v and %d bytes", name, err, document.Len())
		}
	}
	if s := issued("EUR", credit("plan", "“Łódź” – İğ\tß\u00ad € ½\u00a0₫ №5 Ґї\u2011ў", -1e6)); pdf.Escapes(&s) != nil {
		t.Error(pdf.Escapes(&s))
	}

	refused := short()
	refused.BillTo = &statement.BillTo{Name: "\u969c"}
	deleted, earlier := refused, refused
	deleted.AccountDeleted, earlier.Detailed, earlier.Issuer = true, false, "\u5bb3"
	wantTexts(t, pages(t, write(t, deleted))[0], "|[U+969C]|", "code point")
	wantTexts(t, pages(t, write(t, earlier))[0], "|[U+969C]|", "|[U+5BB3]|", "code point")

	var document bytes.Buffer
	if err := pdf.WriteAvailable(&document, refused, short()); err != nil {
		t.Fatal(err)
	}
	got := pages(t, document.Bytes())
	wantTexts(t, got[0], "|Statement INV-000042 is not included|", "billTo.name", "U+969C")
	wantTexts(t, got[1], "|97.94 EUR|")
}

func TestPageLimit(t *testing.T) {
	// Two lines that need several pages.
	s := longNames()
	each := len(pages(t, write(t, s)))
	if plan, err := pdf.NewPlan(s, s); err != nil || each < 2 || plan.Pages != 2*each {
		t.Fatalf("got %d pages and %v, want twice %d", plan.Pages, err, each)
	}
	var document bytes.Buffer
	err := pdf.Write(&document, slices.Repeat([]statement.Statement{s}, 3000/each+1)...)
	if refusal, ok := errors.AsType[*bill.RefusalError](err); !ok || refusal.Blockers[0].Reason != pdf.ReasonTooManyPages || document.Len() > 0 {
		t.Errorf("got %v and %d bytes", err, document.Len())
	}
}

func TestFileName(t *testing.T) {
	for number, want := range map[statement.Optional]string{"INV-000001": "INV-000001.pdf", "a/../000001": "a____000001.pdf", `CON."x\-1`: "CON__x_-1.pdf"} {
		if got := pdf.FileName(&statement.Statement{Number: number}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func BenchmarkThousandStatements(b *testing.B) {
	all := slices.Repeat([]statement.Statement{long(60)}, 1000)
	for b.Loop() {
		if err := pdf.Write(new(bytes.Buffer), all...); err != nil {
			b.Fatal(err)
		}
	}
}
