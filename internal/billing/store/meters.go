package store

import (
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// CustomMeters returns the custom meters that the scope may know of. For namespaces, these
// are the ones that the Offerings of their activated Subscriptions charge.
func (s *Snapshot) CustomMeters(ctx context.Context) (meter.Catalog, error) {
	catalog, err := postgres.MeterCatalog(ctx, s.Tx, s.ClusterID)
	if err != nil {
		return nil, err
	}
	if len(catalog) == 0 || s.Scope.All() {
		return catalog, nil
	}
	charged, err := postgres.All[meter.Name](ctx, s.Tx, s.Query("the charged custom meters", sqlFile("charged_meters"), nil))
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(catalog, func(name meter.Name, _ meter.Custom) bool { return !slices.Contains(charged, name) })
	return catalog, nil
}
