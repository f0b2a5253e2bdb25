package provider

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// The verify command also checks statements, the invoices of closed months. January has
// two. Corrupting the second must fail the command only if --from includes January.
func TestVerifyChecksStatements(t *testing.T) {
	db := billingtest.Released(t)
	january := billingtest.Period("2027-01")
	if _, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: january.Month(), Now: january.To}); err != nil {
		t.Fatal(err)
	}
	check := func(from string, wantCode int, want string) {
		t.Helper()
		var out strings.Builder
		getenv := func(name string) string { return map[string]string{"POSTGRES_CONNECTION_STRING": db.DSN}[name] }
		if code := verify(t.Context(), []string{"--from", from}, getenv, &out, &out); code != wantCode || !strings.Contains(out.String(), want) {
			t.Errorf("from %s: got exit code %d, want %d and %q:\n%s", from, code, wantCode, want, &out)
		}
	}

	check("2027-01-31", 0, "2 statements with 10 lines: 0 differences")
	db.Exec("ALTER TABLE statements DISABLE TRIGGER USER; UPDATE statements SET total_micros = 0 WHERE serial = 2")
	check("2027-01-31", 1, "statements of 2027-01: default-000002 totals 2258270 micros, rounded to 0")
	check("2027-02", 0, "in all: 0 differences")
	db.Exec("DROP TABLE billing_periods CASCADE") // As in a backup of the previous release.
	check("2027-01-31", 0, "in all: 0 differences")
}
