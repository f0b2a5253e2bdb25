package billing

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/margin"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cost"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// costedCluster adds OpenCost's costs to billingtest.DB.Workloads, which bills 21 EUR for CPU and
// 10 in fees from 00:30 on. Hour 0 has an idle CPU cost of 1.50.
//
//	                          hour 0  hour 1  no Subscription
//	acme      CPU             2       3       1, before 00:30
//	          RAM             0.4             0.2; the Offering has no meter for the rest
//	          load balancers          0.5
//	acme-pay  CPU             3       2       2: 3 core-hours before 00:30 and 1 unselected, of 10
//	system    CPU             1               1
func costedCluster(t *testing.T, currency string) *billingtest.DB {
	t.Helper()
	db, day := billingtest.New(t), billingtest.At("2027-01-20")
	db.Workloads("acme", day)
	type amounts = map[meter.Name]money.Micros
	for n, h := range []map[string]amounts{
		{"acme": {meter.CPUHour: 2e6, meter.RAMGbHour: 4e5}, "acme-pay": {meter.CPUHour: 3e6}, "system": {meter.CPUHour: 1e6}},
		{"acme": {meter.CPUHour: 3e6, cost.LoadBalancers: 5e5}, "acme-pay": {meter.CPUHour: 2e6}},
	} {
		noError(t, postgres.StoreCosts(t.Context(), db.Pool, postgres.Scope{ClusterID: billingtest.Cluster, Aggregation: db.Store.Aggregation},
			day.Add(time.Duration(n)*time.Hour), currency, cost.Hour{Amounts: h, Whole: true}))
	}
	db.Idle(day, "cpuHour", 15e5, currency)
	return db
}

func TestMargin(t *testing.T) {
	t.Setenv("KUBECONFIG", os.DevNull)
	db := costedCluster(t, "EUR")
	const command = "margin --period 2027-01-20T00..2027-01-20T01 "
	records := func(by string) string {
		return strings.ReplaceAll(auditOutput(t, db, 0, command+"-o csv --by "+by), "00000", "")
	}
	wantEqual(t, `meter,currency,revenue,cost,unbilled,idle,margin,hours,hoursWithoutCost,hoursWithoutIdle,hoursWithoutRevenue
subscription,EUR,10.0,,,,10.0,2,0,0,0
cpuHour,EUR,21.0,11.0,4.0,1.5,8.5,2,0,1,0
ramGbHour,EUR,0.0,0.4,0.4,0.0,-0.4,2,0,1,0
(load balancers),EUR,0.0,0.5,0.5,,-0.5,2,0,0,0
`, records("meter"))
	db.Account(billingtest.Account{Name: "acme"})
	for _, key := range []string{"account", "tenant", "namespace"} {
		wantTexts(t, records(key), `
acme,EUR,31.0,7.7,0.7,,23.3,2,0,0,0
(idle),EUR,0.0,,,1.5,-1.5,2,0,1,0
(no subscription),EUR,0.0,4.2,4.2,,-4.2,2,0,0,0
`)
	}
	wantTexts(t, squeezed(auditOutput(t, db, 0, command)), "TOTAL 31.00 EUR 11.90 EUR 4.90 EUR 1.50 EUR at most 17.60 EUR 56.8\n", "The idle cost of 1 of the 2 hours is missing")

	t.Run("notes", func(t *testing.T) {
		wantTexts(t, auditOutput(t, db, 0, command), "Margin for 2027-01-20T00..2027-01-20T01 ", "includes unused requests")
		for flags, want := range map[string]bool{"": true, "--accrued": false, "--period last-month": false} {
			wantEqual(t, want, strings.Contains(auditOutput(t, db, 0, "margin "+flags), "Add --accrued"))
		}
	})
	t.Run("hours without a cost", func(t *testing.T) {
		db.Charge(db.Subscription(billingtest.Subscription{Namespace: "other", Name: "fee", ActivatedAt: billingtest.At("2027-02")}),
			billingtest.Charge{Hour: billingtest.At("2027-02"), Micros: 2e6})
		const months = "margin --period 2027-01..2027-02 --by month"
		wantTexts(t, squeezed(auditOutput(t, db, 0, months)), "2027-02 2.00 EUR"+strings.Repeat(" unknown", 4), "The cost of 346 of the 348 hours is missing")
		r := decodeJSON[margin.Report](t, auditOutput(t, db, 0, months+" -o json"))
		wantEqual(t, margin.Figures{Revenue: bill.Sums{"EUR": 2e6}, Coverage: margin.Coverage{Hours: 60, HoursWithoutCost: 60, HoursWithoutIdle: 60, HoursWithoutRevenue: 60}}, r.Items[1].Figures)
		wantEqual(t, margin.Gap{Period: bill.Period{From: billingtest.At("2027-01-20T02"), To: testNow}, Reason: margin.NoCost, Message: "no cost is stored"}, r.Gaps[1])
	})
	t.Run("the API prints the same", func(t *testing.T) {
		server := serveHandler(t, db.DSN, "--database")
		for _, flags := range []string{"", "-o json --by month,account", "-o csv --accrued"} {
			wantEqual(t, auditOutput(t, db, 0, command+flags),
				strings.ReplaceAll(runPlugin(t, "", strings.Fields(command+flags+" --server "+server)...).wantCode(t, 0).stdout, "\r", ""))
		}
	})
	t.Run("bad input", func(t *testing.T) {
		for flags, want := range map[string]string{
			"-n acme": "whole cluster", "--by workload": "invalid key", "--period 1970-01..2027-01": "at most 5 years",
		} {
			wantTexts(t, auditOutput(t, db, exitUsage, "margin "+flags), want)
		}
	})
	t.Run("only a divided namespace needs allocations", func(t *testing.T) {
		db.Exec("DROP TABLE provider_allocations_2027_01")
		wantTexts(t, records("namespace"), "acme,EUR,31.0,4.7,0.7,", "(no subscription),EUR,0.0,2.2,2.2,", "(not attributed),EUR,0.0,5.0,0.0,")
	})
}

func TestMarginKeepsCurrenciesApart(t *testing.T) {
	r := decodeJSON[margin.Report](t, auditOutput(t, costedCluster(t, "USD"), 0, "margin --period 2027-01-20 -o json"))
	wantEqual(t, &bill.Sums{"EUR": 31e6, "USD": -134e5}, r.Total.Margin)
	wantEqual(t, "", r.Total.Percent)
}

func TestMarginReportsUnchargedHours(t *testing.T) {
	db, day := costedCluster(t, "EUR"), billingtest.At("2027-01-20")
	const command = "margin --period 2027-01-20T00..2027-01-20T01"
	late := db.Subscription(billingtest.Subscription{Namespace: "system", Name: "late", ActivatedAt: day})
	db.Watermark(late, day)
	text := auditOutput(t, db, 0, command)
	wantTexts(t, text, "The revenue of 1 of the 2 hours is missing", "The idle cost of 1 of the 2 hours is missing")
	wantEqual(t, false, strings.Contains(text, "at most"))
	wantEqual(t, margin.Gap{
		Period: bill.Period{From: day.Add(time.Hour), To: day.Add(2 * time.Hour)}, Reason: margin.NoRevenue, Message: "some Subscriptions are not charged yet",
	}, decodeJSON[margin.Report](t, auditOutput(t, db, 0, command+" -o json")).Gaps[1])

	// A provisional charge is revenue, and shows that the run has also reached a Subscription without charges.
	db.Watermark(db.Subscription(billingtest.Subscription{Namespace: "free", Name: "unused", ActivatedAt: day}), day)
	db.Charge(late, billingtest.Charge{Hour: day.Add(time.Hour), Micros: 1e6, Provisional: true})
	wantTexts(t, auditOutput(t, db, 0, command), "at most 18.60 EUR")
}

func TestMarginAtOpenCostsOwnPrices(t *testing.T) {
	for _, tc := range []struct{ table, currency, want string }{
		{"allocation_costs", "EUR", "1.50 EUR unknown\n"},
		{"idle_hours", "EUR", "1.50 EUR unknown\n"},
		{"allocation_costs", "USD", "-13.40 USD"},
	} {
		db := costedCluster(t, tc.currency)
		db.Exec("UPDATE " + tc.table + " SET own_prices = true")
		wantTexts(t, squeezed(auditOutput(t, db, 0, "margin --period 2027-01-20T00..2027-01-20T01")), tc.want, "OpenCost used its own prices")
	}
}
