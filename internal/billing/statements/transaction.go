package statements

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// write runs work in one transaction under the cluster's billing lock, which no
// collector takes. A dry run gets a read-only transaction and no lock.
func write(ctx context.Context, db *store.Store, scope store.Scope, dryRun bool, work func(*store.Snapshot) error) error {
	if dryRun {
		return db.Read(ctx, scope, work)
	}
	pooled, err := db.Pool.Acquire(ctx)
	if err != nil {
		return fmt.Errorf("cannot connect: %w", err)
	}
	conn := pooled.Hijack() // Frees the pool's slot for the second connection of LockBilling.
	defer func() { _ = conn.Close(ctx) }()

	for {
		err := pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.RepeatableRead}, func(tx pgx.Tx) error {
			snap, err := db.Within(ctx, tx, scope)
			if err != nil {
				return err
			}
			if err := postgres.LockBilling(ctx, tx, db.Pool, db.ClusterID); err != nil {
				return err
			}
			return work(snap)
		})
		if !errors.Is(err, postgres.ErrStaleSnapshot) {
			return err
		}
	}
}

// query returns the rows of [store.Snapshot.Query].
func query[T any](ctx context.Context, snap *store.Snapshot, what, sql string, args pgx.NamedArgs) ([]T, error) {
	return postgres.All[T](ctx, snap.Tx, snap.Query(what, sql, args))
}
