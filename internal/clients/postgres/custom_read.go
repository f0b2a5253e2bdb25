package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// MeterCatalog returns the custom meters that a cluster has or had, each as last recorded.
func MeterCatalog(ctx context.Context, db DB, clusterID string) (meter.Catalog, error) {
	catalog := meter.Catalog{}
	q := NewQuery("read the custom meters", sqlFile("meter_catalog"), pgx.StrictNamedArgs{"cluster_id": clusterID})
	return catalog, Each(ctx, db, q, func(m *meter.Custom) error {
		catalog[m.Name] = *m
		return nil
	})
}

// MeterHistory returns what the name of each custom meter has stood for.
func MeterHistory(ctx context.Context, db DB, clusterID string) (meter.History, error) {
	type row struct {
		meter.Custom

		ID        int64
		CreatedAt time.Time
	}
	history := meter.History{}
	q := NewQuery("read the history of custom meters", sqlFile("meter_versions"), pgx.StrictNamedArgs{"cluster_id": clusterID})
	return history, Each(ctx, db, q, func(r *row) error {
		history.Add(r.Custom, r.ID, r.CreatedAt)
		return nil
	})
}

// A CustomQuery selects stored data of custom meters.
type CustomQuery struct {
	ClusterID  string
	Meters     []meter.Name // Without classes.
	First, End time.Time    // The hours [First, End).
}

func (q CustomQuery) args() pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"cluster_id": q.ClusterID, "meters": q.Meters, "first_hour": q.First, "end_hour": q.End}
}

// A MeterHour is the ledger's record of one custom meter and hour.
type MeterHour struct {
	Meter     meter.Name
	Hour      time.Time
	State     collection.State
	Doubt     collection.Doubt
	BookID    int64 // Zero without a PriceBook.
	VersionID int64 // Of the CustomMeter.
	RowCount  int64
	Attempts  int64
	LastError string
	UpdatedAt time.Time

	Doubted bool // It has a [MeterDoubt].
	Held    bool // The usage of some namespaces can still change.
}

// Settled reports whether the hour's usage can no longer change.
func (h MeterHour) Settled() bool {
	return collection.Settled(h.State, h.Doubt) && !h.Held
}

// MeterHours returns the ledger's records by meter and hour.
func MeterHours(ctx context.Context, db DB, q CustomQuery) ([]MeterHour, error) {
	return All[MeterHour](ctx, db, NewQuery("read the ledger of custom meters", sqlFile("meter_hours"), q.args()))
}

// EachSeries calls visit with the stored usage, in no particular order. If namespaces is
// not nil, it reads only those.
func EachSeries(ctx context.Context, db DB, q CustomQuery, namespaces []string, visit func(*charge.Series) error) error {
	args := q.args()
	args["namespaces"] = namespaces
	return Each(ctx, db, NewQuery("read the usage of custom meters", sqlFile("custom_series"), args), func(s *charge.Series) error {
		s.Matching = collection.MatchOpenCost
		return visit(s)
	})
}

// Declarations returns the history of spec.quantities of the Subscriptions with these uids,
// for [charge.Declared]. It omits those that never declared any.
func Declarations(ctx context.Context, db DB, clusterID string, uids []string) (map[string][]charge.Declaration, error) {
	return DeclarationsDuring(ctx, db, clusterID, uids, Hours{End: time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)})
}

// DeclarationsDuring returns the part of [Declarations] that applies to the given hours.
func DeclarationsDuring(ctx context.Context, db DB, clusterID string, uids []string, hours Hours) (map[string][]charge.Declaration, error) {
	type row struct {
		charge.Declaration

		UID string
	}
	all := map[string][]charge.Declaration{}
	q := NewQuery("read the declared quantities", sqlFile("declarations"), pgx.StrictNamedArgs{
		"cluster_id": clusterID, "uids": uids, "first_hour": hours.First, "end_hour": hours.End,
	})
	return all, Each(ctx, db, q, func(r *row) error {
		all[r.UID] = append(all[r.UID], r.Declaration)
		return nil
	})
}
