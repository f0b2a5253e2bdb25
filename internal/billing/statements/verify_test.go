package statements_test

import (
	"fmt"
	"strings"
	"testing"
)

// Each case corrupts the billing tables and expects Verify to report it. Statements
// (invoices) 1 and 2 are January's, and 3 and 4 February's. Statement 2 bills 3 × 5000 =
// 15000 micros, or 0.015 EUR, which rounds to 20000.
func TestVerifyFindsTampering(t *testing.T) {
	f := newFixture(t)
	for _, namespace := range []string{"a", "b"} {
		f.subscribe(namespace, "web", charges{Hour: at("2027-01-10"), Hours: 3, Micros: 5000}, charges{Hour: at("2027-02-10"), Micros: 7})
	}
	f.adjust(credit("c1", "a/web", "2027-01", -1))
	f.close(closeRequest("2027-01"))
	f.close(closeRequest("2027-02"))

	var restore strings.Builder
	for _, table := range []string{"statements", "statement_lines", "adjustments", "billing_cutoffs", "subscription_charges"} {
		f.Run(t, fmt.Sprintf("ALTER TABLE %[1]s DISABLE TRIGGER ALL; CREATE TABLE saved_%[1]s AS TABLE %[1]s", table))
		fmt.Fprintf(&restore, "DELETE FROM %[1]s; INSERT INTO %[1]s TABLE saved_%[1]s;", table)
	}
	for sql, want := range map[string]string{
		"DELETE FROM statements WHERE serial = 1":                                "expected number default-000001, found default-000002",
		"DELETE FROM statements WHERE serial = 4":                                "2 were issued, but 1 are stored",
		"UPDATE statements SET total_micros = 0 WHERE serial = 2":                "rounded to 0; its lines give 15000 and 20000",
		"UPDATE statements SET namespace = 'c' WHERE serial = 2":                 "billed 15000 micros, recorded 0",
		"UPDATE statement_lines SET amount_micros = 1 WHERE serial = 2":          "line 1 rounded to 1 micros; expected line 1 and 20000",
		"DELETE FROM statement_lines WHERE serial = 2":                           "billed 0 micros, recorded 15000",
		"DELETE FROM adjustments":                                                "credit c1 of 2027-01 in EUR: billed -1 micros, recorded 0",
		"DELETE FROM billing_cutoffs WHERE period = '2027-02-01Z'":               "billed 7 micros, recorded 0",
		"DELETE FROM subscription_charges WHERE window_end = '2027-01-10 2:00Z'": "billed 15000 micros, recorded 10000",
		// A charge between the hours of two closes is on neither statement.
		"UPDATE subscription_charges SET window_start = '2027-01-20Z', window_end = '2027-01-20 1:00Z' WHERE amount_micros = 7": "billed 0 micros, recorded 7",
	} {
		f.want(f.differences())
		f.Run(t, sql)
		if got := strings.Join(f.differences(), "\n"); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", sql, got, want)
		}
		f.Run(t, restore.String())
	}
}
