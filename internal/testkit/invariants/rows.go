package invariants

import (
	"context"
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// rows checks the stored charges and Subscription versions. Each query returns one
// message per violation, prefixed with the name of the invariant.
func (cfg Config) rows(ctx context.Context) ([]string, error) {
	var all []string
	for _, sql := range []string{uniqueChargesSQL, triggerEnabledSQL, withinActivePeriodSQL, gapsSQL, settledMetersSQL, stableTimestampsSQL} {
		found, err := cfg.queryStrings(ctx, sql, cfg.Cluster)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

const (
	uniqueChargesSQL = `
SELECT concat_ws(' ', 'UniqueCharges:', subscription_uid, window_start, charge_source, 'has', count(*), 'rows with minimum amount', min(amount_micros))
  FROM subscription_charges
 WHERE cluster_id = $1
 GROUP BY subscription_uid, window_start, charge_source
HAVING count(*) > 1 OR min(amount_micros) < 0
 ORDER BY 1`

	// The trigger that rejects changes to final charges must be enabled on every
	// partition.
	triggerEnabledSQL = `
SELECT 'ImmutableCharges: the trigger is not always enabled on ' || c.relname
  FROM pg_class AS c
 WHERE $1::text <> ''
   AND c.oid IN (SELECT relid FROM pg_partition_tree('subscription_charges'))
   AND NOT EXISTS (SELECT FROM pg_trigger AS t
                    WHERE t.tgrelid = c.oid AND t.tgname = 'finalized_charge_is_history' AND t.tgenabled = 'A')
 ORDER BY 1`

	// Usage charges stop at deactivation. The last fee period may end later;
	// ConsistentAmounts checks its time and amount.
	withinActivePeriodSQL = `
SELECT DISTINCT concat_ws(' ', 'BilledPeriod:', v.namespace || '/' || v.name, 'is active from', v.activated_at, 'to', v.deactivated_at,
       'and has a row of', c.amount_micros, 'for', c.charge_source, 'at', c.window_start)
  FROM subscription_charges AS c
  JOIN (SELECT DISTINCT ON (uid) * FROM subscriptions WHERE cluster_id = $1 ORDER BY uid, id DESC) AS v ON v.uid = c.subscription_uid
 WHERE c.cluster_id = $1
   AND (v.activated_at IS NULL
        OR c.window_start < date_trunc('hour', v.activated_at, 'UTC')
        OR c.charge_source <> 'subscription' AND c.window_start >= v.deactivated_at)
 ORDER BY 1`

	// A Subscription with a fee has a final fee row for every hour up to its
	// watermark, the latest hour that is recorded as final.
	gapsSQL = `
SELECT concat_ws(' ', 'BilledPeriod:', v.namespace || '/' || v.name, 'has no final fee for', h)
  FROM subscription_watermarks AS w
  JOIN (SELECT DISTINCT ON (uid) * FROM subscriptions WHERE cluster_id = $1 ORDER BY uid, id DESC) AS v ON v.uid = w.subscription_uid
 CROSS JOIN LATERAL generate_series(date_trunc('hour', v.activated_at, 'UTC'),
                                    least(w.finalized_through, v.deactivated_at - interval '1 microsecond'), interval '1 hour') AS h
 WHERE w.cluster_id = $1
   AND EXISTS (SELECT FROM subscription_charges AS c
                WHERE c.cluster_id = $1 AND c.subscription_uid = w.subscription_uid AND c.charge_source = 'subscription')
   AND NOT EXISTS (SELECT FROM subscription_charges AS c
                    WHERE c.cluster_id = $1 AND c.subscription_uid = w.subscription_uid AND c.charge_source = 'subscription'
                      AND c.window_start = h AND c.finalized)
 ORDER BY 1`

	// A custom meter's final row has the rates that the ledger settled for its hour.
	settledMetersSQL = `
SELECT concat_ws(' ', 'ConsistentAmounts:', c.subscription_uid, c.window_start, c.charge_source, 'is final with PriceBook', c.pricebook_id,
       'but the ledger has', coalesce(l.state, 'no entry'), l.pricebook_id)
  FROM subscription_charges AS c
  LEFT JOIN custom_meter_hours AS l ON l.cluster_id = $1 AND l.meter = split_part(c.charge_source, '/', 1) AND l.hour = c.window_start
 WHERE c.cluster_id = $1 AND c.finalized AND c.exact_unit_price_micros IS NOT NULL
   AND ((l.state = 'final' OR l.doubt = 'missed') AND l.pricebook_id = c.pricebook_id) IS NOT TRUE
 ORDER BY 1`

	// Once set, a timestamp is the same in all later versions.
	stableTimestampsSQL = `
SELECT DISTINCT concat_ws(' ', 'StableTimestamps:', later.namespace || '/' || later.name, 'was active from', earlier.activated_at, 'to', earlier.deactivated_at,
       'and then from', later.activated_at, 'to', later.deactivated_at)
  FROM subscriptions AS earlier
  JOIN subscriptions AS later ON later.cluster_id = $1 AND later.uid = earlier.uid AND later.id >= earlier.id
 WHERE earlier.cluster_id = $1
   AND (earlier.activated_at IS DISTINCT FROM later.activated_at AND earlier.activated_at IS NOT NULL
        OR earlier.deactivated_at IS DISTINCT FROM later.deactivated_at AND earlier.deactivated_at IS NOT NULL
        OR later.deactivated_at < later.activated_at)
 ORDER BY 1`
)

// FinalRows holds final charge rows as JSON, by primary key.
type FinalRows map[string]string

// Snapshot returns the current final rows, for [Config.Before].
func Snapshot(t testing.TB, cfg Config) FinalRows {
	t.Helper()
	snapshot, err := cfg.finalRows(t.Context())
	if err != nil {
		t.Fatalf("cannot read the final rows: %v", err)
	}
	return snapshot
}

func (cfg Config) finalRows(ctx context.Context) (FinalRows, error) {
	rows, err := cfg.DB.Query(ctx, `
SELECT concat_ws(' ', subscription_uid, window_start, charge_source), to_jsonb(c)::text
  FROM subscription_charges AS c
 WHERE cluster_id = $1 AND finalized`, cfg.Cluster)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	snapshot := FinalRows{}
	for rows.Next() {
		var key, row string
		if err := rows.Scan(&key, &row); err != nil {
			return nil, err
		}
		snapshot[key] = row
	}
	return snapshot, rows.Err()
}

func (cfg Config) finalRowsUnchanged(ctx context.Context) ([]string, error) {
	if len(cfg.Before) == 0 {
		return nil, nil
	}
	now, err := cfg.finalRows(ctx)
	if err != nil {
		return nil, err
	}
	var found []string
	for key, row := range cfg.Before {
		if now[key] != row {
			found = append(found, fmt.Sprintf("ImmutableCharges: final row %s changed from %s to %s", key, row, now[key]))
		}
	}
	return found, nil
}

// recomputed runs the verify command and checks that it covered every final row.
func (cfg Config) recomputed(ctx context.Context) ([]string, error) {
	settings := audit.Settings{ClusterID: cfg.Cluster, Aggregation: cfg.Aggregation}
	settings.Database.DSN = cfg.DB.Config().ConnString()
	var out strings.Builder
	result, err := audit.Verify(ctx, settings, audit.Request{}, &out)
	if err != nil {
		return nil, err
	}
	var found []string
	if result.Differences > 0 {
		found = append(found, fmt.Sprintf("ConsistentAmounts: verify finds %d differences in %d rows:\n%s", result.Differences, result.Rows, &out))
	}

	var rows int64
	var sum string
	err = cfg.DB.QueryRow(ctx, `SELECT count(*), coalesce(sum(amount_micros), 0)::text FROM subscription_charges
		 WHERE cluster_id = $1 AND finalized`, cfg.Cluster).Scan(&rows, &sum)
	if err != nil {
		return nil, err
	}
	stored, _ := new(big.Int).SetString(sum, 10)
	if result.Rows != rows || result.Amount.Cmp(stored) != 0 {
		found = append(found, fmt.Sprintf("ConsistentAmounts: verify reports %d rows and %s micros, the table holds %d and %s", result.Rows, result.Amount, rows, sum))
	}
	return found, nil
}

// replay repeats the last run. PostgreSQL's tuple counters also reveal writes that
// change no value.
func (cfg Config) replay(t testing.TB) []string {
	t.Helper()
	before := pgtest.Changes(t, cfg.DB)
	if err := cfg.Replay(); err != nil {
		return []string{fmt.Sprintf("IdempotentReplay: the replay failed: %v", err)}
	}
	if diff := cmp.Diff(before, pgtest.Changes(t, cfg.DB)); diff != "" {
		return []string{"IdempotentReplay: the replay changed the tuple counters: -before, +after:\n" + diff}
	}
	return nil
}
