package statements_test

import (
	"cmp"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// January is closed, and the partitions of January and February are dropped while February is open.
func TestDroppedMonthWithOnlyAMinimum(t *testing.T) {
	const withoutSums = "DELETE FROM stored_charge_sums"
	for name, tc := range map[string]struct {
		watermark, closedAt, sql string
		charged, refused         bool
	}{
		"EndedInJanuary": {},
		"WithoutUsage":   {watermark: "2027-03-31"},

		"ClosingFee":        {charged: true, refused: true},
		"Charged":           {watermark: "2027-03-31", charged: true, refused: true},
		"DroppedBeforeSums": {charged: true, sql: withoutSums, refused: true},
		"DroppedOutOfOrder": {charged: true, sql: withoutSums + " WHERE month = '2027-02-01Z'", closedAt: "2027-04-02", refused: true},
		"SumsPending": {
			charged: true, sql: withoutSums + " WHERE month = '2027-02-01Z'; INSERT INTO pending_charge_sums (cluster_id, month) VALUES ('default', '2027-02-01Z')", refused: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.Account(account{Name: "acme", Terms: `"minimum": {"amount": "150", "currency": "EUR"}`})
			s := subscription{Namespace: "acme", Name: "app", NamespaceLabels: billingtest.Tenant("acme")}
			if tc.watermark == "" {
				s.DeactivatedAt = at("2027-02")
			}
			s = f.Subscription(s)
			f.Charge(s, cpu("2027-01-10", 1))
			f.Watermark(s, at(cmp.Or(tc.watermark, "2027-01-31T23")))
			_, err := postgres.EnsureMonths(t.Context(), f.Pool, at("2027-01"), at("2027-04"))
			f.must(err)
			// Migrations create partitions around the day of the test.
			_, err = postgres.DropMonths(t.Context(), f.Pool, postgres.ChargeMonths, billingtest.Cluster, 31, at("2027-02-15"))
			f.must(err)
			if tc.charged {
				f.Charge(s, charges{Hour: at("2027-02-28T23"), Micros: 200 * unit})
			}
			january := closeRequest("2027-01", statements.Waivable...)
			january.Now = at(cmp.Or(tc.closedAt, "2027-02-02"))
			f.close(january)
			f.Exec("DROP TABLE subscription_charges_2027_01, subscription_charges_2027_02;" + tc.sql)

			february := closeRequest("2027-02", statements.ReasonHoursMissing, statements.ReasonChargesNotFinal)
			february.Now = at("2027-04-03")
			if tc.refused {
				_, err := statements.Close(t.Context(), f.Store, february)
				f.wantRefusal(err, "DataDropped 2027-02")
				return
			}
			err = f.Store.Read(t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
				return snap.RequireRetained(t.Context(), period("2027-01").Including(period("2027-03")))
			})
			f.wantRefusal(err, "DataDropped 2027-01")
			open := f.total(store.Scope{}, report.Query{Period: period("2027-02")})
			issued := f.close(february).Statements[0].Total
			f.want([]string{open, issued, f.total(store.Scope{}, report.Query{Period: period("2027-02")})}, "150.000000", "150.00", "150.000000")
			f.want(f.differences())
		})
	}
}
