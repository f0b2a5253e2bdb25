package export_test

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"math/big"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/billing/export"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/focus"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

var (
	at                = billingtest.At
	january, february = billingtest.Period("2027-01"), billingtest.Period("2027-02")
)

// A record is a CSV row by column name.
type record = map[string]string

// tryExport fills in the defaults of the command, with January as the month.
func tryExport(t *testing.T, db *billingtest.DB, q export.Request, namespaces ...string) ([]byte, error) {
	q.Month, q.Format = cmp.Or(q.Month, january.Month()), cmp.Or(q.Format, export.CSV)
	q.Granularity, q.Version = cmp.Or(q.Granularity, focus.Day), cmp.Or(q.Version, focus.V12)
	var out bytes.Buffer
	err := db.Store.Read(t.Context(), store.Scope{Namespaces: namespaces}, func(s *store.Snapshot) error {
		_, err := export.Write(t.Context(), s, q, &out)
		return err
	})
	return out.Bytes(), err
}

func exportFile(t *testing.T, db *billingtest.DB, q export.Request, namespaces ...string) []byte {
	t.Helper()
	file, err := tryExport(t, db, q, namespaces...)
	must(t, err)
	return file
}

func exportRows(t *testing.T, db *billingtest.DB, q export.Request, namespaces ...string) []record {
	t.Helper()
	return parseCSV(t, exportFile(t, db, q, namespaces...))
}

func parseCSV(t *testing.T, file []byte) (rows []record) {
	t.Helper()
	lines, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
	must(t, err)
	for _, cells := range lines[1:] {
		row := record{}
		for i, name := range lines[0] {
			row[name] = cells[i]
		}
		rows = append(rows, row)
	}
	return rows
}

// project returns the given columns of each row, separated by "|".
func project(rows []record, columns ...string) (lines []string) {
	for _, row := range rows {
		var cells []string
		for _, name := range columns {
			cells = append(cells, row[name])
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	return lines
}

// closeMonth issues the invoices of January, unless q names another month. It waives
// every check that can be waived, such as the one for missing hours.
func closeMonth(t *testing.T, db *billingtest.DB, q statements.CloseRequest) []statement.Statement {
	t.Helper()
	q.Month, q.Now, q.Allow = cmp.Or(q.Month, january.Month()), at("2028-01"), statements.Waivable
	result, err := statements.Close(t.Context(), db.Store, q)
	must(t, err)
	return result.Statements
}

func number(t *testing.T, text string) *big.Rat {
	t.Helper()
	n, ok := new(big.Rat).SetString(text)
	if !ok {
		t.Fatalf("%q is not a number", text)
	}
	return n
}

func micros(t *testing.T, text string) int64 {
	t.Helper()
	n := number(t, text+"e6")
	if !n.IsInt() {
		t.Fatalf("%q has more than six decimals", text)
	}
	return n.Num().Int64()
}

func wantEqual[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := gocmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s: -want, +got:\n%s", what, diff)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
