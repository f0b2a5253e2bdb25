package database

import (
	"fmt"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// missingSQL is a fixture of TestWatcher with seven Subscriptions. Number 0 exists.
// The others disappeared from the cluster: 1 is still active ("vanished"), 2 and 3
// are deactivated ("settling"), and 4 to 6 are fully charged ("settled").
const missingSQL = `
INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name,
                           valid_from, activated_at, deactivated_at, deleted_at)
SELECT 'blue', gen_random_uuid(), 'acme', n, 1, n, '{}', 'acme', 'plan', now(), '2026-04-01T00:00:00Z',
       CASE WHEN n > 1 THEN now() END, CASE WHEN n > 3 THEN now() END
  FROM generate_series(0, 6) AS n;
INSERT INTO missing_subscriptions (cluster_id, uid, missing_since) SELECT cluster_id, uid, now() FROM subscriptions WHERE name <> '0';`

// missingMetrics returns the expected Prometheus output for the counts.
func missingMetrics(c postgres.MissingCounts) string {
	return fmt.Sprintf(`# HELP finops_subscriptions_missing Subscriptions that disappeared before their release and are not settled yet, by state.
# TYPE finops_subscriptions_missing gauge
finops_subscriptions_missing{state="settling"} %d
finops_subscriptions_missing{state="vanished"} %d
# HELP finops_subscriptions_settled_missing_total Subscriptions that disappeared before their release and were settled from the database.
# TYPE finops_subscriptions_settled_missing_total counter
finops_subscriptions_settled_missing_total %d
`, c.Settling, c.Vanished, c.Settled)
}
