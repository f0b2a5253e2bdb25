package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

//go:embed sql/store_controller_rules.sql
var storeControllerRulesSQL string

// StoreControllerRules records the controller flags that affect when Subscriptions
// end, for "kubectl finops impact". Unchanged rules keep their row.
func StoreControllerRules(ctx context.Context, db DB, clusterID string, at time.Time, r gate.Rules) error {
	_, err := db.Exec(ctx, storeControllerRulesSQL, pgx.StrictNamedArgs{
		"cluster_id": clusterID, "updated_at": at,
		"enforce_allow_override": r.EnforceAllowOverride, "detect_parent_cycles": r.DetectParentCycles,
		"target_same_namespace_only": r.TargetSameNamespaceOnly, "target_kinds": r.TargetKinds,
	})
	if err != nil {
		return fmt.Errorf("cannot record the controller's rules: %w", err)
	}
	return nil
}
