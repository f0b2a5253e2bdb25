package billing

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// The database has final charges from 15 January to 1 February. January's total 182463892
// micros, of which 1452620 belong to acme-web.
func TestVerify(t *testing.T) {
	db := billingtest.Released(t)
	check := func(flags string, code int, want string) {
		t.Helper()
		got := runPlugin(t, db.DSN, strings.Fields("verify "+flags)...).wantCode(t, code)
		wantText(t, want, got.stdout+got.stderr)
	}
	check("--period last-month --strict", 0, "182463892 micros in all: 0 differences")
	check("--to 2027-01-16 --subscription acme-web -n acme", 0, "of 1 Subscriptions, 1452620 micros")
	check("--period 2027-02", 0, "missing hours") // No collector has run for two days.
	check("--period 2027-02 --strict", exitFailed, "the verification failed")
	check("--subscription acme/unknown", exitFailed, "not found")
	check("--period January", exitUsage, "invalid period")
	check("--period 2027-01 --to 2027-02", exitUsage, "either --period")
	check("--from 2027-02 --to 2027-01", exitUsage, "--from must be before")
	check("-n acme", exitUsage, "whole cluster")
	check("-o json", exitUsage, "only text")
	db.Exec("DELETE FROM provider_allocations WHERE hour = '2027-01-16 10:00Z'")
	check("--period 2027-01-16", exitFailed, "acme/acme-platform")
}
