package mirror

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// HasObject reports whether this version of a cluster-scoped object is known to be recorded.
func (m *Mirror) HasObject(ctx context.Context, o postgres.ClusterObject) (bool, error) {
	_, recorded, err := m.lookUp(ctx, func() (Recorded, bool) { return Recorded{}, m.objects[o.UID] == string(o.Spec) })
	if err != nil {
		return false, err
	}
	return recorded || m == nil, nil
}

// StoreObject records a version of a cluster-scoped object if its spec is new.
func (m *Mirror) StoreObject(ctx context.Context, table postgres.VersionTable, o postgres.ClusterObject) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		_, err := table.Store(ctx, pool, m.clusterID, at, o, false)
		return func() { m.objects[o.UID] = string(o.Spec) }, err
	})
}

// CloseObject marks a cluster-scoped object as deleted.
func (m *Mirror) CloseObject(ctx context.Context, table postgres.VersionTable, uid string) error {
	return m.execute(ctx, func(pool *pgxpool.Pool, at time.Time) (func(), error) {
		return func() { delete(m.objects, uid) }, table.MarkDeleted(ctx, pool, m.clusterID, at, uid)
	})
}
