package focusfile

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

const testHeader = "BillingPeriodStart,ChargePeriodStart,ChargePeriodEnd,ServiceName,ServiceCategory,ChargeCategory,BillingCurrency,BilledCost,EffectiveCost,Tags\n"

// testBill has amounts below a micro, negative usage, NULL, times without a zone, a key with a
// leading space, values in the wrong case and a row of another billing month.
const testBill = testHeader +
	`2027-01-01 00:00:00,2027-01-03 22:00:00,2027-01-03 23:00:00,Database,Databases,Usage,USD,10.50000000000,9,"{""namespace"": ""acme"", ""team"": ""a""}"
2027-01-01 00:00:00,2027-01-03 23:00:00,2027-01-04 00:00:00,Database,Databases,usage,usd,0.00000080000,0,"{"" namespace"": "" ACME ""}"
2027-01-01 00:00:00,2027-01-03 23:00:00,2027-01-04 00:00:00,Database,Databases,Usage,USD,-0.25000000000,0,"{""namespace"": ""acme""}"
2027-01-01 00:00:00,2027-01-01 00:00:00,2027-02-01 00:00:00,Support,Other,Purchase,USD,100.00000000000,100,NULL
2027-01-01 00:00:00,2027-01-05 00:00:00,2027-01-06 00:00:00,Nodes,COMPUTE,Usage,USD,7.12500000000,5,"{""namespace"": ""acme""}"
2027-02-01 00:00:00,2027-01-31 22:00:00,2027-01-31 23:00:00,Bucket,Storage,Usage,USD,0.24000000000,0,"{""namespace"": ""labs""}"
`

var (
	testOptions = Options{Settings: Settings{Exclude: []Exclusion{{Column: "ServiceCategory", Values: []string{"Compute"}}}}}

	testSums = []string{
		`2027-01 01-01..02-01 "" Support 100 USD, usage 0, 1 rows`,
		`2027-01 01-03..01-04 "acme" Database 10.2500008 USD, usage 10.2500008, 3 rows`,
		`2027-01 01-05..01-06 "acme" Nodes 7.125 USD, usage 7.125, 1 rows, excluded`,
		`2027-02 01-31..02-01 "labs" Bucket 0.24 USD, usage 0.24, 1 rows`,
	}
)

func describe(b Bill) (lines []string) {
	for _, month := range slices.Sorted(maps.Keys(b)) {
		for _, c := range b[month].Costs() {
			line := fmt.Sprintf("%s %s..%s %q %s %s %s, usage %s, %d rows", month, c.From.Format("01-02"), c.To.Format("01-02"), c.Namespace, c.Service, c.Amount, c.Currency, c.Usage, c.Rows)
			if c.Excluded {
				line += ", excluded"
			}
			lines = append(lines, line)
		}
	}
	return lines
}

func mustRead(t *testing.T, text string, o Options) Bill {
	t.Helper()
	b, err := ReadCSV(strings.NewReader(text), o)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func gzipped(text string) string {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return out.String()
}

// rewritten writes testBill with another separator, after changing each record.
func rewritten(separator rune, change func([]string)) string {
	records, _ := csv.NewReader(strings.NewReader(testBill)).ReadAll()
	for _, record := range records {
		change(record)
	}
	var out strings.Builder
	w := csv.NewWriter(&out)
	w.Comma = separator
	_ = w.WriteAll(records)
	return out.String()
}

func replaced(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(testBill) }

func TestSpellingsGiveTheSameSums(t *testing.T) {
	keep := func([]string) {}
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(rewritten('\t', keep))
	half := strings.Index(testBill, "2027-01-01 00:00:00,2027-01-05")
	want := mustRead(t, testBill, testOptions).Digest()
	for name, text := range map[string]string{
		"Plain":          testBill,
		"Gzip":           gzipped(testBill),
		"GzipMembers":    gzipped(testBill[:200]) + gzipped(testBill[200:]),
		"Concatenated":   gzipped(testBill[:half]) + gzipped(testHeader+testBill[half:]),
		"BOM":            "\ufeff" + replaced("BillingPeriodStart", `"BillingPeriodStart"`),
		"UTF16":          utf16,
		"CRLF":           replaced("\n", "\r\n"),
		"CR":             "Title\r" + replaced("\n", "\r"),
		"CRCRLF":         replaced("\n", "\r\r\n"),
		"NoFinalNewline": strings.TrimSpace(testBill),
		"BlankRows":      replaced("\n", "\n\n,,,\n"),
		"Title":          "sep=;\nOur bill\n\n" + rewritten(';', keep),
		"DecimalComma": rewritten(';', func(r []string) {
			r[7] = strings.Replace(strings.Replace(r[7], "7.12500000000", "7.125", 1), ".", ",", 1)
		}),
		"ColumnOrder": rewritten(',', slices.Reverse),
		"ColumnCase":  replaced("BilledCost", "billed_cost", "Tags", " TAGS", "ServiceCategory", "Service Category"),
		"FOCUS1.4":    replaced("Tags\n", "Tags,ServiceProviderName,x_Extra\n", "}\"\n", "}\",a,b\n", "NULL\n", ",a,b\n"),
		"Exponents":   replaced("0.00000080000", "8E-7", "100.00000000000", "1.0e+2", "0.24000000000", "+.24", "10.50000000000", "10.50000000000000000000000000000000004"),
		"Zones":       replaced("2027-01-03 22:00:00", "2027-01-04T00:00:00+02:00", "01 00:00:00,", "01T00:00Z,", " 23:00:00,", " 23:00:00.000 UTC,", "06 00:00:00", "06"),
		"LocalMonth":  replaced("\n2027-02-01 00:00:00", "\n2027-02-01T00:00:00+01:00", "\n2027-01-01 00:00:00", "\n2027-01-01T08:00:00Z"),
		"TagKeys":     replaced(`""namespace"": ""labs""`, `""user:Namespace"": ""labs"", ""n"": {""a"": [1]}`, `""team"": ""a""`, `""NAMESPACE"": ""other"", ""b"": true`),
		"TagList":     replaced(`{""namespace"": ""labs""}`, `[{""Key"": ""namespace"", ""value"": ""labs""}]`, `{""namespace"": ""acme""}`, `""namespace"": ""acme""`),
	} {
		t.Run(name, func(t *testing.T) {
			got := mustRead(t, text, testOptions)
			if diff := cmp.Diff(testSums, describe(got)); diff != "" || got.Digest() != want {
				t.Errorf("digest %d, want %d; -want, +got:\n%s", got.Digest(), want, diff)
			}
		})
	}
}

func TestErrorsNameTheRowAndTheCause(t *testing.T) {
	zipped := gzipped(testBill)
	for name, tc := range map[string]struct{ text, want string }{
		"Empty":          {" \n", "the file is empty"},
		"NotFOCUS":       {"lineItem/UnblendedCost\n1\n", "no column BillingPeriodStart"},
		"NoCost":         {replaced("BilledCost", "Cost"), "no column BilledCost"},
		"NoExcluded":     {replaced("ServiceCategory", "Category"), `no column "ServiceCategory", which an exclusion names`},
		"ColumnTwice":    {replaced("EffectiveCost", "billedcost"), `the column "billedcost" twice`},
		"ManyColumns":    {strings.Repeat("x,", maxColumns) + testBill, "more than 1000 columns"},
		"NullCost":       {replaced("-0.25000000000", "NULL"), `row 3 (line 4): BilledCost: "" is not an amount`},
		"Thousands":      {"Title\n" + replaced("100.00000000000", `"1,000.00"`), `row 4 (line 6): BilledCost: "1,000.00" is not an amount`},
		"AmbiguousComma": {replaced("100.00000000000", `"1,000"`), `row 4 (line 5): the comma in "1,000" can separate decimals or thousands`},
		"BothSeparators": {replaced("100.00000000000", `"100,5"`), "row 4 (line 5): BilledCost: \"100,5\" has another decimal separator"},
		"NaN":            {replaced("100.00000000000", "NaN"), "is not an amount"},
		"Huge":           {replaced("100.00000000000", "-1e12"), "more than 12 digits"},
		"Exponent":       {replaced("100.00000000000", "1e999999999"), "is not an amount"},
		"Date":           {replaced("2027-01-05 00:00:00", "05/01/2027"), `row 5 (line 6): ChargePeriodStart: "05/01/2027" is not a time`},
		"Backward":       {replaced("2027-01-06", "2027-01-04"), "row 5 (line 6): ChargePeriodEnd is before"},
		"Currency":       {replaced("usd", "$"), `row 2 (line 3): BillingCurrency: "$" is not a currency code`},
		"Tags":           {replaced("NULL", "namespace=acme"), "row 4 (line 5): the tags are not a JSON object"},
		"CutInARow":      {testBill[:len(testBill)-60], "row 6 (line 7): the row has 5 columns"},
		"CutInAQuote":    {testBill[:len(testBill)-5], "row 6 (line 7): a quote is not closed"},
		"CutGzip":        {zipped[:len(zipped)-4], "the file is truncated"},
		"DamagedGzip":    {zipped[:len(zipped)-8] + "00000000", "invalid checksum"},
		"LongRow":        {testBill + `"` + strings.Repeat("x\n", maxRowBytes), "row 7 (line 8): the row is longer than 1 MiB"},
		"Workbook":       {"PK\x03\x04", "a ZIP archive or a workbook"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := ReadCSV(strings.NewReader(tc.text), testOptions); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("got %v, want %q", err, tc.want)
			}
		})
	}
}

func TestExpansionIsLimited(t *testing.T) {
	member := gzipped(strings.Repeat(strings.Repeat(" ", 1<<19)+"\n", 8))
	_, err := ReadCSV(strings.NewReader(gzipped(testBill)+strings.Repeat(member, 100)), Options{})
	if err == nil || !strings.Contains(err.Error(), "expands to more than 500 times") {
		t.Errorf("got %v", err)
	}
}

func TestSettingsApplyByMonth(t *testing.T) {
	o := Options{ByMonth: map[bill.Month]Settings{
		bill.MonthNamed("2027-01"): {NamespaceTag: "Team", Cost: Effective, Exclude: []Exclusion{{Tag: "team"}, {Tag: "namespace", Values: []string{"labs"}}}},
	}}
	want := []string{
		`2027-01 01-03..01-04 "" Database 0 USD, usage 0, 2 rows`,
		`2027-01 01-05..01-06 "" Nodes 5 USD, usage 5, 1 rows`,
		`2027-01 01-01..02-01 "" Support 100 USD, usage 0, 1 rows`,
		`2027-01 01-03..01-04 "a" Database 9 USD, usage 9, 1 rows, excluded`,
		testSums[3],
	}
	if diff := cmp.Diff(want, describe(mustRead(t, testBill, o))); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestNamesAreCleaned(t *testing.T) {
	for text, want := range map[string]string{
		"": "Other", "\x00\u202e": "Other", "a\x1b[0m\n b\xff": "a [0m b\ufffd", strings.Repeat("ä", 101): strings.Repeat("ä", 99) + "…",
	} {
		if got, _ := serviceName(text); got != want {
			t.Errorf("serviceName(%q) = %q, want %q", text, got, want)
		}
	}
	if got := namespaceName("AC\x00me"); got != "ac\ufffdme" {
		t.Errorf("got %q, which must not name the namespace acme", got)
	}
}

// generated yields rows without holding them.
type generated struct {
	bytes.Buffer

	row  func(i int) string
	next int
	end  int
}

func (g *generated) Read(p []byte) (int, error) {
	for ; g.Len() < len(p) && g.next < g.end; g.next++ {
		g.WriteString(g.row(g.next))
	}
	return g.Buffer.Read(p)
}

func readGenerated(from, to int, row func(int) string) (Bill, error) {
	return ReadCSV(io.MultiReader(strings.NewReader("BillingPeriodStart,BillingCurrency,ServiceName,BilledCost,ResourceId,Tags\n"), &generated{row: row, next: from, end: to}), Options{})
}

func TestMemoryDoesNotGrowWithRows(t *testing.T) {
	const rows = 100_000
	var before, during runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	padding := strings.Repeat("x", 400)
	_, err := readGenerated(0, rows, func(i int) string {
		if i == rows-1 {
			runtime.GC()
			runtime.ReadMemStats(&during)
		}
		return fmt.Sprintf("2027-01-01,USD,S,1,r%d,\"{\"\"namespace\"\":\"\"a\"\",\"\"%s\"\":%[1]d}\"\n", i, padding)
	})
	if grown := int64(during.HeapAlloc) - int64(before.HeapAlloc); err != nil || grown > 2*maxCacheBytes {
		t.Errorf("40 MB of distinct rows hold %d bytes: %v", grown, err)
	}
}

func TestSumsAreLimited(t *testing.T) {
	_, err := readGenerated(0, MaxSums+1, func(i int) string { return fmt.Sprintf("2027-01-01,USD,S%d,1,,\n", i) })
	if err == nil || !strings.Contains(err.Error(), "row 500001 (line 500002): the bill has more than 500000 combinations") {
		t.Errorf("got %v", err)
	}
}

func TestSamplesFindSharedRows(t *testing.T) {
	sample := func(from, to, amount int) Sample {
		b, err := readGenerated(from, to, func(i int) string { return fmt.Sprintf("2027-01-01,USD,S,%d,r%d,\n", amount, i) })
		if err != nil {
			t.Fatal(err)
		}
		return b[bill.MonthNamed("2027-01")].Sample
	}
	whole := sample(0, 30_000, 1)
	for name, tc := range map[string]struct {
		other Sample
		want  [3]bool // Within, Repeats and Resembles.
	}{
		"FirstDay":  {sample(0, 1000, 1), [3]bool{true, true, true}},
		"Longer":    {sample(0, 33_000, 1), [3]bool{false, true, true}},
		"Repriced":  {sample(0, 30_000, 2), [3]bool{false, false, true}},
		"Rolling":   {sample(24_000, 54_000, 1), [3]bool{false, false, true}},
		"OtherPart": {sample(29_000, 60_000, 1), [3]bool{}},
	} {
		if got := [3]bool{tc.other.Within(whole), tc.other.Repeats(whole), tc.other.Resembles(whole)}; got != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

// checkStorable fails unless the rows add up, and PostgreSQL accepts every name.
func checkStorable(t *testing.T, b Bill) {
	for month, m := range b {
		rows := int64(0)
		for _, c := range m.Costs() {
			rows += c.Rows
			names := c.Namespace + c.Service
			if c.Service == "" || !c.From.Before(c.To) || len(c.Currency) != 3 || strings.ContainsAny(names, "\x00\n") || strings.ToValidUTF8(names, "") != names {
				t.Errorf("%s has %+v", month, c)
			}
		}
		if rows != m.Rows {
			t.Errorf("%s has %d rows, but its sums have %d", month, m.Rows, rows)
		}
	}
}

func FuzzReadCSV(f *testing.F) {
	fuzztest.Add(f, testBill)
	fuzztest.Add(f, rewritten(';', slices.Reverse))
	fuzztest.Add(f, gzipped(testBill))
	f.Fuzz(func(t *testing.T, text string) {
		b, err := ReadCSV(strings.NewReader(text), testOptions)
		if err != nil {
			return
		}
		checkStorable(t, b)
		if strings.HasPrefix(text, "\x1f\x8b") {
			return
		}
		if again := mustRead(t, gzipped(text), testOptions); again.Digest() != b.Digest() {
			t.Errorf("got %q with gzip, and %q without", describe(again), describe(b))
		}
	})
}
