package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// SharedCosts returns the history of each SharedCost, including deleted ones. It ignores the scope.
func (s *Snapshot) SharedCosts(ctx context.Context) (contract.SharedCosts, error) {
	rows, err := postgres.SharedCosts.History(ctx, s.Tx, s.ClusterID, "")
	if err != nil {
		return nil, err
	}
	versions := make([]contract.SharedCost, len(rows))
	for i := range rows {
		if versions[i], err = SharedCostVersion(rows[i]); err != nil {
			return nil, err
		}
	}
	return contract.NewSharedCosts(versions), nil
}

// SharedCostVersion decodes a version of a SharedCost.
func SharedCostVersion(row postgres.ObjectVersion) (contract.SharedCost, error) {
	c := contract.SharedCost{UID: row.UID, Name: row.Name, CreatedAt: row.CreatedAt, ValidFrom: row.ValidFrom, DeletedAt: row.DeletedAt}
	if err := json.Unmarshal(row.Spec, &c); err != nil {
		return c, fmt.Errorf("cannot read SharedCost %s: %w", row.Name, err)
	}
	return c, nil
}

// SharedCostStanding returns what a write to the SharedCost with a name is checked against.
func (s *Snapshot) SharedCostStanding(ctx context.Context, name string, now time.Time) (standing contract.SharedCostStanding, _ error) {
	all, err := s.SharedCosts(ctx)
	if err != nil {
		return standing, err
	}
	if i := slices.IndexFunc(all, func(h contract.SharedCostHistory) bool { return h[0].Name == name }); i >= 0 {
		standing.History = all[i]
	}
	standing.Ended, err = s.EndedMonths(ctx, now)
	return standing, err
}
