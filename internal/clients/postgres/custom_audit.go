package postgres

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// DroppedSeries lists, by meter and month, the hours whose custom usage was deleted by retention.
type DroppedSeries []DroppedHours

// DroppedHours span the first to the last deleted hour that had usage of a meter.
type DroppedHours struct {
	Hours

	Meter meter.Name
}

// Has reports whether the usage of a meter's hour was dropped.
func (d DroppedSeries) Has(name meter.Name, h time.Time) bool {
	return slices.ContainsFunc(d, func(d DroppedHours) bool { return d.Meter == name && !h.Before(d.First) && h.Before(d.End) })
}

// ReadDroppedSeries returns the selected hours that were dropped.
func ReadDroppedSeries(ctx context.Context, db DB, q CustomQuery) (DroppedSeries, error) {
	return All[DroppedHours](ctx, db, NewQuery("read which usage of custom meters was dropped", sqlFile("dropped_series"), q.args()))
}

// MeterLifetimes returns the hours from the first creation of each custom meter to its last
// deletion. End is zero for a meter that exists.
func MeterLifetimes(ctx context.Context, db DB, clusterID string) (map[meter.Name]Hours, error) {
	type row struct {
		Meter                meter.Name
		CreatedAt, DeletedAt time.Time
	}
	all := map[meter.Name]Hours{}
	q := NewQuery("read when the custom meters existed", sqlFile("meter_lifetimes"), pgx.StrictNamedArgs{"cluster_id": clusterID})
	return all, Each(ctx, db, q, func(r *row) error {
		all[r.Meter] = Hours{First: hour.Of(r.CreatedAt), End: hour.Of(r.DeletedAt)}
		return nil
	})
}
