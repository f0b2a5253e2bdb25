package store

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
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

// InvalidSharedCosts returns those that a month lacks because they have had no valid spec.
func (s *Snapshot) InvalidSharedCosts(ctx context.Context, month bill.Month) (invalid []contract.SharedCost, _ error) {
	rows, err := postgres.SharedCosts.Latest(ctx, s.Tx, s.ClusterID)
	if err != nil {
		return nil, err
	}
	newest := map[string]contract.SharedCost{}
	for i := range rows {
		if newest[rows[i].Name], err = SharedCostVersion(rows[i]); err != nil {
			return nil, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(newest)) {
		if c := newest[name]; c.Misses(month) {
			invalid = append(invalid, c)
		}
	}
	return invalid, nil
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
