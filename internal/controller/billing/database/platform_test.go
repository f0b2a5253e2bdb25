package database

import (
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/prometheus/client_golang/prometheus/testutil"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// Of 8 core-hours, 6 have no Subscription. 4 of those are in a pool with recipients, and 1 in a pool without.
func TestPlatformMetrics(t *testing.T) {
	db, hour := billingtest.New(t), billingtest.At("2027-01-20")
	db.Subscription(billingtest.Subscription{Namespace: "shop", Name: "plan"})
	const noRecipient = `"split": "Even", "recipients": {"matchLabels": {"stage": "prod"}}`
	db.SharedCost(billingtest.SharedCost{Name: "team", Spec: `"amount": "100", "currency": "EUR", ` + noRecipient})
	db.SharedCost(billingtest.SharedCost{Name: "logs", Spec: `"namespaces": {}, "selected": [{"name": "logging"}], ` + noRecipient})
	db.SharedCost(billingtest.SharedCost{Name: "system", Spec: `"namespaces": {}, "selected": [{"name": "monitoring"}], "split": "Even"`})
	db.CloudBill("2027-01", "", billingtest.CloudCost{Day: "2027-01-03", Service: "S3", Amount: "1.5"}, billingtest.CloudCost{Day: "2027-01-03", Service: "RDS", Amount: "2"})
	db.Measured(hour, "cpuHour", "8")
	db.Exec(`UPDATE usage_claims SET aggregation = $1, unbilled = '[{"reason": "NoSubscription", "quantity": "6"}]'`, collection.DefaultAggregation)
	db.Exec(`INSERT INTO pooled_usage (cluster_id, closed, hour, namespace, source, reason, pricebook_id, quantity)
		VALUES ($1, false, $2, 'monitoring', 'cpuHour', 'NoSubscription', 0, 4), ($1, false, $2, 'logging', 'cpuHour', 'NoSubscription', 0, 1)`, billingtest.Cluster, hour)

	now := clocktesting.NewFakePassiveClock(billingtest.At("2027-01-21"))
	connection, err := New(t.Context(), postgres.Config{DSN: db.DSN}, now, logging.NewNopLogger())
	if err != nil {
		t.Fatal(err)
	}
	defer connection.pool.Close()
	connection.setResult(nil)
	w := NewWatcher(connection, billingtest.Cluster, collection.Limits{LookbackHours: 5, BackfillHours: 72}, now, logging.NewNopLogger())
	if err := w.refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	const want = `# HELP finops_cloud_cost_unbilled_amount Cloud costs of the current and the previous month that neither a Subscription nor a SharedCost pays.
# TYPE finops_cloud_cost_unbilled_amount gauge
finops_cloud_cost_unbilled_amount{currency="EUR",month="2027-01",reason="NoNamespace"} 3.5
# HELP finops_shared_cost_unrecovered_amount Pools of the current and the previous month that have no recipient.
# TYPE finops_shared_cost_unrecovered_amount gauge
finops_shared_cost_unrecovered_amount{currency="EUR",month="2027-01",shared_cost="team"} 100
# HELP finops_usage_unclaimed_ratio Share of the last final hour's usage that no Subscription claims, by meter.
# TYPE finops_usage_unclaimed_ratio gauge
finops_usage_unclaimed_ratio{meter="cpuHour"} 0.25
`
	err = testutil.CollectAndCompare(w, strings.NewReader(want), "finops_cloud_cost_unbilled_amount", "finops_shared_cost_unrecovered_amount", "finops_usage_unclaimed_ratio")
	if err != nil {
		t.Error(err)
	}
}
