package postgres

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// The pool has 744 core-hours at 0.50 EUR. The two namespaces have charges of 0.744 and 1.488 EUR.
func TestFleetBillsPooledUsage(t *testing.T) {
	eu, hubHost := startMember(t), startPostgres(t)
	db, _ := eu.seed("eu-1", "a", 1000)
	db.SharedCost(billingtest.SharedCost{Name: "system", Spec: `"namespaces": {}, "selected": [{"name": "monitoring"}], "split": "Even"`})
	db.Exec(`INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, content_hash, currency, cpu_hour_micros)
		VALUES ('eu-1', 'finops', 'standard', gen_random_uuid(), 1, 'pool', 'EUR', 500000)`)
	db.Exec(`INSERT INTO pooled_hours (cluster_id, closed, hour, namespace, digest)
		SELECT 'eu-1', false, hour, 'monitoring', 0 FROM generate_series('2027-01-01 00:00Z'::timestamptz, '2027-01-31 23:00Z', '1h') AS hour`)
	db.Exec(`INSERT INTO pooled_usage (cluster_id, closed, hour, namespace, source, reason, pricebook_id, quantity)
		SELECT 'eu-1', false, hour, 'monitoring', 'cpuHour', 'NoSubscription', id, 1 FROM pooled_hours, pricebooks WHERE content_hash = 'pool'`)

	admin, hub := hubHost.dsn("postgres"), hubHost.dsn("finops_hub")
	query(t, admin, "CREATE USER finops_hub; GRANT CONNECT, CREATE ON DATABASE finops TO finops_hub")
	query(t, admin, strings.NewReplacer("postgres.eu.example.com", eu.dir, "PASSWORD", "hunter2").Replace(guideSQL(t, "guides/fleet.md", "CREATE EXTENSION")))
	plugin(t, 0, hub, "", "fleet add eu")
	eu.rowsSent()
	wantText(t, "acme,EUR,186.744000\nglobex,EUR,187.488000\n", plugin(t, 0, hub, "", "bill --fleet --period 2027-01 --by namespace -o csv"))
	if sent := eu.rowsSent(); sent > 100 {
		t.Errorf("the server sent %d rows, want it to add up the hours", sent)
	}
}
