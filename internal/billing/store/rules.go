package store

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// Rules returns the controller flags that affect when Subscriptions end, such as
// --detect-parent-cycles. It returns false if the controller has not stored them yet.
func (s *Snapshot) Rules(ctx context.Context) (gate.Rules, bool, error) {
	return postgres.ControllerRules(ctx, s.Tx, s.ClusterID)
}
