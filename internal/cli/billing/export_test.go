package billing

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// Namespace a has 48 final hours on two days, and a provisional hour on a third.
// Namespace b has a fee without a currency, which makes -A fail. No failed export may
// change the output file.
func TestExport(t *testing.T) {
	db := billingtest.New(t)
	start := billingtest.At("2027-01")
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web"}),
		billingtest.Charge{Hour: start, Hours: 48, Micros: 1e6}, billingtest.Charge{Hour: billingtest.At("2027-01-03"), Micros: 1e6, Provisional: true})
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "b", Name: "db"}), billingtest.Charge{Hour: start, Micros: 1, Currency: bill.UnknownCurrency})
	run := func(code int, args ...string) outcome {
		t.Helper()
		return runPlugin(t, db.DSN, append([]string{"export", "--period", "last-month", "-n", "a"}, args...)...).wantCode(t, code)
	}

	for flags, rows := range map[string]int{"": 2, "--granularity hour": 48, "--granularity Month --format CSV -o Table": 1, "--include-provisional": 3} {
		wantEqual(t, 1+rows, strings.Count(run(0, strings.Fields(flags)...).stdout, "\r\n"))
	}
	wantEqual(t, true, strings.Contains(run(0, "--focus-version", "1.4").stdout, "InvoiceDetailId"))
	wantEqual(t, "PAR1", run(0, "--format", "parquet").stdout[:4])

	dir := t.TempDir()
	file := filepath.Join(dir, "costs.csv")
	wantEqual(t, "", run(0, "--file", file).stdout)
	refusal := decodeJSON[bill.RefusalError](t, run(exitRefused, "--file", file, "-A", "-o", "json").stdout)
	wantEqual(t, "CurrencyUnknown", refusal.Blockers[0].Reason)
	for flag, tc := range map[string]struct {
		code int
		hint string
	}{
		"--period=2027-01-15":          {exitUsage, "such as 2027-01"},
		"--format=xlsx":                {exitUsage, "csv or parquet"},
		"--granularity=week":           {exitUsage, "hour, day or month"},
		"--focus-version=1.0":          {exitUsage, "1.2, 1.3 or 1.4"},
		"--file=":                      {exitUsage, "--file costs.csv"},
		"--file=" + dir + "/a.XLSX":    {exitUsage, "CSV or Parquet, not xlsx"},
		"--namespace=a,b,c":            {exitRefused, "nothing is billed to namespace c"},
		"--file=" + dir:                {exitFailed, "is a directory"},
		"--file=" + dir + "/new/a.csv": {exitFailed, "new/a.csv: no such file or directory"},
	} {
		if got := run(tc.code, "--file", file, flag); got.stdout != "" || !strings.Contains(got.stderr, tc.hint) {
			t.Errorf("%s: got %+v, want only an error with %q", flag, got, tc.hint)
		}
	}
	wantEqual(t, map[string]string{"costs.csv": run(0).stdout}, directoryContents(t, dir))

	run(0, "--file", filepath.Join(dir, "a.parquet"))
	wantEqual(t, "PAR1", directoryContents(t, dir)["a.parquet"][:4])
	wantText(t, "writing csv to", run(0, "--file", filepath.Join(dir, "a.parquet"), "--format", "csv").stderr)
}

func directoryContents(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	contents := map[string]string{}
	for _, entry := range entries {
		text, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			t.Fatal(err)
		}
		contents[entry.Name()] = string(text)
	}
	return contents
}
