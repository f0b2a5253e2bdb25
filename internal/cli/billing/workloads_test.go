package billing

import (
	"regexp"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// squeezed joins the cells of a table with one space.
func squeezed(table string) string { return regexp.MustCompile(" +").ReplaceAllString(table, " ") }

// The amounts are derived in the comment on billingtest.DB.Workloads.
func TestBillByWorkload(t *testing.T) {
	db := billingtest.New(t)
	acme := db.Workloads("acme", billingtest.At("2027-01-20"))
	db.Workloads("globex", billingtest.At("2027-01-21"))
	db.Correction(acme, "2027-01", "2027-01", "USD", -3e6)

	wantTexts(t, squeezed(auditOutput(t, db, 0, "bill -n acme --period 2027-01 --by workload")), `WORKLOAD AMOUNT
acme-pay/statefulset/ledger 9.00 EUR
acme/deployment/web 7.00 EUR
acme-jobs/job/backup 4.00 EUR
acme/pod/debug 1.00 EUR
(fees) 10.00 EUR
(adjustments) -3.00 USD
`, "15.00 EUR of the total is provisional")
	for command, want := range map[string]string{
		"bill --period 2027-01-21 --by usage-namespace": "usage-namespace,currency,total\n(fees),EUR,10.000000\n" +
			"globex,EUR,8.000000\nglobex-jobs,EUR,4.000000\nglobex-pay,EUR,9.000000\n",
		"bill --period 2027-01 --subscription globex/plan --final-only --by day,meter,usage-namespace": "day,meter,usage-namespace,currency,total\n" +
			"2027-01-21,cpuHour,globex,EUR,1.000000\n2027-01-21,cpuHour,globex-jobs,EUR,2.000000\n2027-01-21,cpuHour,globex-pay,EUR,3.000000\n" +
			"2027-01-21,subscription,(fees),EUR,10.000000\n",
		"diff -n acme 2027-01-20T00 2027-01-20T01 --by usage-namespace": "usage-namespace,currency,before,after,delta\n(fees),EUR,5.000000,5.000000,0.000000\n" +
			"acme,EUR,1.000000,7.000000,6.000000\nacme-jobs,EUR,2.000000,2.000000,0.000000\nacme-pay,EUR,3.000000,6.000000,3.000000\n",
	} {
		wantEqual(t, want, auditOutput(t, db, 0, command+" -o csv"))
	}
	wantTexts(t, auditOutput(t, db, 0, "bill -n acme --period 2027-01 --months 2 --accrued --by month,workload -o csv"),
		"2027-01,(adjustments),USD,-3.000000\n2027-01,(fees),EUR,10.000000\n2027-01,acme-jobs/job/backup,EUR,4.000000\n")
	wantTexts(t, auditOutput(t, db, exitUsage, "bill --forecast --by workload"), "only Subscriptions have a forecast")
	wantTexts(t, auditOutput(t, db, exitUsage, "what-if --period 2027-01 -f - --by usage-namespace"), "not workloads")

	db.Exec("DROP TABLE provider_allocations_2027_01")
	wantTexts(t, auditOutput(t, db, 0, "bill -n acme --period 2027-01 --by workload -o csv"), "(fees),EUR,10.000000\n(usage no longer stored),EUR,21.000000\n")
}

// The amounts are derived in the comments on auditedCluster and billingtest.DB.Contract.
func TestOriginsOfCustomMetersAndContracts(t *testing.T) {
	db := auditedCluster(t)
	wantEqual(t, `workload,meter,currency,total
(declared quantities),seats,EUR,5.000000
(namespace acme),calls,EUR,0.001801
(namespace beta),cpuHour,EUR,0.200000
acme/pod/db-0,storage,EUR,0.192500
`, auditOutput(t, db, 0, "bill --period 2027-01 --by workload,meter -o csv"))

	db = billingtest.New(t)
	db.Contract(billingtest.Account{})
	wantEqual(t, `workload,currency,total
(discounts),EUR,-10.000000
(monthly terms),EUR,-100.000000
(prepaid credit),EUR,-120.000000
(shortfall),EUR,40.000000
(usage no longer stored),EUR,220.000000
`, auditOutput(t, db, 0, "bill --account acme --period 2027-01 --by workload -o csv"))
}

// Two workloads have equal totals in the hour, but only one of them after the activation.
func TestWorkloadsOfAPartialHour(t *testing.T) {
	db, hour := billingtest.New(t), billingtest.At("2027-01-20")
	data := billingtest.MeterData{T: t, Pool: db.Pool, Cluster: billingtest.Cluster}
	data.Meter("queue", meter.Gauge, hour)
	book := data.Rates(`[{"meter": "queue", "price": "1"}]`)
	series := func(controller, pod string, minutes charge.Minutes) billingtest.GaugeSeries {
		return billingtest.GaugeSeries{Namespace: "acme", ControllerKind: "Deployment", Controller: controller, Pod: pod, Minutes: minutes}
	}
	data.Hour("queue", hour, collection.Final, book, series("early", "a", "6*30 2*30"), series("late", "b", "1*30 3*30"), series("late", "c", "1*30 3*30"))
	s := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "plan", ActivatedAt: hour.Add(30 * time.Minute), CustomMeters: []string{"queue"}, Source: "acme"})
	db.Charge(s, billingtest.Charge{Hour: hour, Meter: "queue", Micros: 4e6, ExactPrice: "1000000", BookID: book})
	wantEqual(t, "workload,currency,total\nacme/deployment/early,EUR,1.000000\nacme/deployment/late,EUR,3.000000\n",
		auditOutput(t, db, 0, "bill -n acme --period 2027-01 --by workload -o csv"))
}
