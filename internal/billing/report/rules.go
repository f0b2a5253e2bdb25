package report

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

const rulesSQL = `
SELECT enforce_allow_override, detect_parent_cycles, target_kinds, target_same_namespace_only
  FROM controller_rules
 WHERE cluster_id = @cluster_id`

// Rules returns the controller flags that affect when Subscriptions end, such as
// --detect-parent-cycles. It returns false if the controller has not stored them yet.
func (s *Snapshot) Rules(ctx context.Context) (gate.Rules, bool, error) {
	rows, err := postgres.All[gate.Rules](ctx, s.Tx, s.Query("the controller's rules", rulesSQL, nil))
	if len(rows) == 0 {
		return gate.Rules{}, false, err
	}
	return rows[0], true, nil
}
