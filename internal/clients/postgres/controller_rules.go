package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// StoreControllerRules records the controller flags that affect when Subscriptions
// end, for "kubectl finops impact". Unchanged rules keep their row.
func StoreControllerRules(ctx context.Context, db DB, clusterID string, at time.Time, r gate.Rules) error {
	return exec(ctx, db, NewQuery("record the controller's rules", sqlFile("store_controller_rules"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "updated_at": at,
		"enforce_allow_override": r.EnforceAllowOverride, "detect_parent_cycles": r.DetectParentCycles,
		"target_same_namespace_only": r.TargetSameNamespaceOnly, "target_kinds": r.TargetKinds,
	}))
}

const rulesSQL = `
SELECT enforce_allow_override, detect_parent_cycles, target_kinds, target_same_namespace_only
  FROM controller_rules
 WHERE cluster_id = $1`

// ControllerRules returns the recorded flags, or false if the controller has not stored them yet.
func ControllerRules(ctx context.Context, db DB, clusterID string) (gate.Rules, bool, error) {
	rows, err := All[gate.Rules](ctx, db, NewQuery("read the controller's rules", rulesSQL, clusterID))
	if len(rows) == 0 {
		return gate.Rules{}, false, err
	}
	return rows[0], true, nil
}
