package whatif

import (
	"cmp"
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// TestCompute reprices a database that the previous release wrote. Each case edits the
// original price file, or the database by SQL, and expects a change in the total. Amounts
// are micros, millionths of the currency; January totals 182463892.
//
// In oneHour, only the Subscription acme-platform is active, and its 0.21117 core-hours
// at 0.031 cost 6546. acme-web owed five hourly fees of 0.25, from 08:20 to 12:30 on
// January 15. labs-support was deleted on February 1 and charged 300 EUR in advance for
// that month. Of February's 302283557, 47759 may still change and is not repriced.
func TestCompute(t *testing.T) {
	const oneHour = "2027-01-16T10"
	cheaperCPU := edited("0.031", "0.025") // 5279 micros in oneHour.
	noCurrency := "UPDATE subscription_charges SET currency = NULL WHERE charge_source = 'subscription'"
	lostHour := "DELETE FROM provider_allocations WHERE hour = '2027-01-16 10:00Z'"
	feeOnly := unchanged[strings.LastIndex(unchanged, "---"):]
	db := billingtest.Released(t)
	for name, tc := range map[string]struct {
		change, period, file, subscription string
		namespaces                         []string
		before, delta                      bill.Sums // before is checked only if it is set.
		message                            string    // Part of the error or of the warnings.
	}{
		"Unchanged":          {before: bill.Sums{"EUR": 182463892}},
		"OnlyFinalCharges":   {period: "2027-02", before: bill.Sums{"EUR": 302283557 - 47759}},
		"Subtree":            {subscription: "acme/acme-web", before: bill.Sums{"EUR": 1452620}},
		"Namespace":          {namespaces: []string{"acme-labs"}, file: cheaperCPU, before: bill.Sums{"EUR": 2258270}},
		"EmptyNamespace":     {namespaces: []string{"none"}, file: cheaperCPU},
		"Rate":               {period: oneHour, file: cheaperCPU, delta: bill.Sums{"EUR": 5279 - 6546}},
		"RateOmitted":        {period: oneHour, file: edited(`cpuHour: "0.031"`, ""), delta: bill.Sums{"EUR": -6546}, message: "none for cpuHour"},
		"RateRounded":        {period: oneHour, file: edited("0.031", "0.0310001"), message: "rounded to 31000"},
		"Fee":                {file: edited("250000", "200000"), delta: bill.Sums{"EUR": -5 * 50000}},
		"LongerFeePeriod":    {file: edited("1h", "48h"), delta: bill.Sums{"EUR": -4 * 250000}},
		"FeeCurrency":        {file: edited("250000", "250000, currency: USD"), delta: bill.Sums{"EUR": -1250000, "USD": 1250000}, message: "FeeCurrencyMismatch"},
		"FeeInAdvance":       {period: "2027-02", file: edited("300000000", "100000000"), delta: bill.Sums{"EUR": -200000000}},
		"FeeWithoutCurrency": {change: noCurrency, file: edited("250000", "200000"), delta: bill.Sums{"XXX": -5 * 50000}},
		"UnknownOffering":    {file: edited("managed-web", "typo"), message: `no Offering "catalogue/typo"`},
		"Overflow":           {file: edited("0.00015", "9000000000000"), message: "does not fit"},
		"UsageLost":          {change: lostHour, before: bill.Sums{"EUR": 182463892}, message: "hours: 1, first acme/acme-platform at " + oneHour},
		"UsageLate":          {change: "DELETE FROM subscription_charges WHERE pricebook_id = 1", period: oneHour, file: cheaperCPU, message: "keep their amounts"},
		"NoUsageStored":      {change: lostHour, period: oneHour, message: "OPENCOST_AGGREGATE"},
		"UsageDropped":       {change: "DROP TABLE provider_allocations_2027_01", message: "DataDropped"},
		"FeesNeedNoUsage":    {change: "DROP TABLE provider_allocations_2027_01", file: feeOnly, before: bill.Sums{"EUR": 182463892}},
		"ChargesDropped":     {change: "DROP TABLE subscription_charges_2027_01", message: "DataDropped"},
		"SourcesEditedLater": {period: oneHour, file: cheaperCPU, delta: bill.Sums{"EUR": 5279 - 6546}, change: `
			INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, activated_at, offering_namespace, offering_name, spec)
			SELECT cluster_id, namespace, name, uid, 2, 'b', '2027-01-20', activated_at, offering_namespace, offering_name, '{"usageSources": [{"namespace": "ml"}]}'
			  FROM subscriptions WHERE id = 1`},
	} {
		t.Run(name, func(t *testing.T) {
			tx, err := db.Pool.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = tx.Rollback(t.Context()) }()
			_, changeErr := tx.Exec(t.Context(), "ALTER TABLE subscription_charges DISABLE TRIGGER finalized_charge_is_history;"+tc.change+"; SET TRANSACTION READ ONLY")
			s, err := db.Store.Within(t.Context(), tx, store.Scope{Namespaces: tc.namespaces})
			if err = errors.Join(changeErr, err); err != nil {
				t.Fatal(err)
			}
			got, err := Compute(t.Context(), s, Request{
				Period: billingtest.Period(cmp.Or(tc.period, "2027-01")), Prices: parse(t, cmp.Or(tc.file, unchanged)), Subscription: tc.subscription,
			})
			message := strings.Join(got.Warnings, "\n")
			if err != nil {
				message = err.Error()
			}
			if !strings.Contains(message, tc.message) || (message == "") != (tc.message == "") {
				t.Errorf("got the message %q, want %q", message, tc.message)
			}
			if !maps.Equal(got.Delta, tc.delta) || tc.before != nil && !maps.Equal(got.Before, tc.before) {
				t.Errorf("got %+v, want the delta %v from %v", got.Change, tc.delta, tc.before)
			}
		})
	}
}
