package apiserver

import (
	"context"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A database connects on the first request that finds PostgreSQL reachable and
// migrated. The pool reconnects by itself afterwards.
type database struct {
	settings   audit.Settings
	connecting *semaphore.Weighted // Unlike a mutex, it honors a request's deadline.
	store      atomic.Pointer[store.Store]
}

func newDatabase(settings audit.Settings) *database {
	settings.Database.Application = "provider-finops api"
	return &database{settings: settings, connecting: semaphore.NewWeighted(1)}
}

func (d *database) open(ctx context.Context) (*store.Store, error) {
	if err := d.connecting.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer d.connecting.Release(1)
	if db := d.store.Load(); db != nil {
		return db, nil
	}
	config := d.settings.Database
	config.Owner.ClusterID = d.settings.ClusterID
	db, _, err := store.Open(ctx, &config, d.settings.Aggregation)
	if err != nil {
		return nil, err
	}
	d.store.Store(db)
	return db, nil
}

func (d *database) close(ctx context.Context) {
	if db := d.store.Load(); db != nil {
		postgres.Close(ctx, db.Pool)
	}
}
