package billing

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestStatementFiles(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	db, dir := billingtest.New(t), t.TempDir()
	db.Account(billingtest.Account{Name: "b", Terms: `"billTo": {"name": "\u682a"}`})
	for _, namespace := range []string{"a", "b", "c"} {
		db.Charge(db.Subscription(billingtest.Subscription{Namespace: namespace, Name: "web", NamespaceLabels: billingtest.Tenant(namespace)}),
			billingtest.Charge{Hour: billingtest.At("2027-01-10"), Meter: "cpuHour", Quantity: "2.5", UnitPrice: 400_000, Micros: 1_000_000},
			billingtest.Charge{Hour: billingtest.At("2027-01-20"), Meter: "cpuHour", Quantity: "4", UnitPrice: 500_000, Micros: 2_000_000})
	}
	run := func(code int, command string, want ...string) string {
		t.Helper()
		got := runPlugin(t, db.DSN, strings.Fields(strings.ReplaceAll(command, "DIR", dir))...).wantCode(t, code)
		for _, each := range want {
			if !strings.Contains(strings.Join(strings.Fields(got.stdout+got.stderr), " "), each) {
				t.Errorf("%s: want %q in:\n%s%s", command, each, got.stdout, got.stderr)
			}
		}
		return got.stdout
	}
	read := func(name string) string {
		t.Helper()
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	const credit = "adjust --period 2027-01 --kind credit --amount=-1 --currency EUR "
	run(0, credit+"--id c1 --subscription a/web --reason Störung")
	run(0, credit+"--id c2 --subscription c/web --reason \u969c\u5bb3 --dry-run", "--reason contains U+969C")
	run(0, credit+"--id c2 --subscription c/web --reason \u969c\u5bb3", "will show [U+969C]", "Booked c2")
	run(exitFailed, "statements --period 2027-01 -o pdf", "no such statements")
	run(0, "close --period 2027-01 --dry-run", "no --issuer", "no PDF, only the other formats: billTo.name contains U+682A",
		"TextNotPrintable (c)", "code points in place of some characters: the reason of adjustment c2 contains U+969C")
	run(0, "close --period 2027-01 --issuer Platform --issuer-address Street,1 --issuer-address Town --issuer-tax-id DE1 --number-prefix R/27/", "R/27/000003")

	run(0, "statements R/27/000002", "Issuer address: Street,1, Town", "10 Jan 2027 2.50 core-hours 0.40", "Störung (reference c1)", "Credits -1.00 2.00")
	run(0, "statements -o csv", "6.5,core-hours,,,10 Jan 2027: 2.50 × 0.40 = 1.00. 20 Jan 2027: 4 × 0.50 = 2.00.")
	run(exitFailed, "statements R/27/000001 --file DIR/none.pdf", "R/27/000001 has no PDF")
	run(exitFailed, "statements --period 2027-01 --dir DIR/new", "R/27/000001 has no PDF", "1 of 3 statements")
	run(exitFailed, "statements --period 2027-01 -o pdf --file DIR/all.pdf", "1 of 3 statements")
	for _, invalid := range []string{"bill -o pdf", "statements -o csv --file DIR/x.csv", "statements -o pdf --file DIR", "statements --file x.pdf --dir DIR", "statements -o pdf --file="} {
		run(exitUsage, invalid)
	}
	var written []string
	for _, pattern := range []string{"*.*", "new/*"} {
		found, _ := filepath.Glob(filepath.Join(dir, pattern))
		for _, path := range found {
			written = append(written, filepath.Base(path))
		}
	}
	wantEqual(t, []string{"all.pdf", "R_27_000002.pdf", "R_27_000003.pdf"}, written)

	first, server := read("new/R_27_000002.pdf"), serveHandler(t, db.DSN, "--database")
	if run(0, "statements R/27/000002 -o pdf") != first || runPlugin(t, "", "statements", "-n", "a", "-o", "pdf", "--server", server).wantCode(t, 0).stdout != first {
		t.Error("the PDF depends on where it is written or read")
	}
	for path, want := range map[string]struct {
		code       int
		name, body string
	}{
		"statements?format=pdf&number=R/27/000002":              {http.StatusOK, "R_27_000002.pdf", first},
		"statements?format=pdf&period=2027-01":                  {http.StatusOK, "statements-2027-01.pdf", read("all.pdf")},
		"namespaces/a/statements?format=pdf&period=2027-01":     {http.StatusOK, "statements-2027-01.pdf", first},
		"statements?format=csv":                                 {http.StatusOK, "statements.csv", run(0, "statements -o csv")},
		"statements?format=pdf&number=R/27/000001":              {code: http.StatusUnprocessableEntity},
		"statements?format=pdf&period=2027-02":                  {code: http.StatusNotFound},
		"namespaces/c/statements?format=pdf&number=R/27/000002": {code: http.StatusNotFound},
	} {
		response, err := http.Get(server + api.Prefix + "/" + path)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		_ = response.Body.Close()
		if disposition := response.Header.Get("Content-Disposition"); response.StatusCode != want.code ||
			want.code == http.StatusOK && (string(body) != want.body || disposition != `attachment; filename="`+want.name+`"`) {
			t.Errorf("%s: got %s, %s, %.100q", path, response.Status, disposition, body)
		}
	}
}
