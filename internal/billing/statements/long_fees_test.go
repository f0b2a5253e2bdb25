package statements_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// Each account has a minimum of 100.00 and one Subscription from 1 February, a month of 28 days.
func TestShortfallBesideALongFeeWarns(t *testing.T) {
	f := newFixture(t)
	for name, tc := range map[string]struct {
		period, alignment string
		charged           int64
	}{
		"quarterly":   {"3", "MonthBoundary", 0},
		"yearly":      {"8760h", "ActivatedAt", 0},
		"thirty-days": {"30", "DayBoundary", 0},
		"monthly":     {"1", "MonthBoundary", 50},
		"four-weeks":  {"28", "DayBoundary", 50},
		"above":       {"3", "MonthBoundary", 100},
	} {
		f.Account(account{Name: name, At: at("2027-02"), Terms: `"minimum": {"amount": "100", "currency": "EUR"}`})
		s := f.Subscription(subscription{
			Namespace: name, Name: "plan", Offering: "catalogue/" + name, NamespaceLabels: billingtest.Tenant(name), ActivatedAt: at("2027-02"),
			Fee: fmt.Sprintf(`{"priceMicros": 300000000, "period": %q, "tickAlignment": %q}`, tc.period, tc.alignment),
		})
		f.Charge(s, charges{Hour: at("2027-02-28T23"), Micros: tc.charged * unit})
	}
	warnings := f.close(closeRequest("2027-02", statements.Waivable...)).Warnings
	warnings = slices.DeleteFunc(warnings, func(b bill.Blocker) bool { return b.Reason != statements.ReasonContractNotApplied })
	slices.SortFunc(warnings, func(a, b bill.Blocker) int { return strings.Compare(a.Subject, b.Subject) })
	f.want(reasons(warnings), "ContractNotApplied quarterly", "ContractNotApplied thirty-days", "ContractNotApplied yearly")
	if want := "a shortfall of 100.000000 EUR, although quarterly/plan has a fee per 3mo"; len(warnings) == 0 || !strings.Contains(warnings[0].Message, want) {
		t.Errorf("got %v, want %q", warnings, want)
	}
}
