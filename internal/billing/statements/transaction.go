package statements

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/billing/report"
)

// write runs work in one transaction under the cluster's billing lock, which no
// collector takes. A dry run gets a read-only transaction and no lock.
func write(ctx context.Context, store *report.Store, scope report.Scope, dryRun bool, work func(*report.Snapshot) error) error {
	if dryRun {
		return store.Read(ctx, scope, work)
	}
	pooled, err := store.Pool.Acquire(ctx)
	if err != nil {
		return fmt.Errorf("cannot connect: %w", err)
	}
	conn := pooled.Hijack() // Frees the pool's slot for the second connection of lock.
	defer func() { _ = conn.Close(ctx) }()

	for {
		err := pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.RepeatableRead}, func(tx pgx.Tx) error {
			snap, err := store.Within(ctx, tx, scope)
			if err != nil {
				return err
			}
			if err := lock(ctx, store, tx); err != nil {
				return err
			}
			return work(snap)
		})
		if !errors.Is(err, errStaleSnapshot) {
			return err
		}
	}
}

var errStaleSnapshot = errors.New("the previous holder of the billing lock committed after the snapshot was taken")

// lock takes the billing lock until tx ends. PostgreSQL takes the snapshot of tx before
// the wait, so lock compares it with a second connection and may return errStaleSnapshot.
// A session lock would avoid that, but is unsafe behind a transaction pooler.
func lock(ctx context.Context, store *report.Store, tx pgx.Tx) error {
	// Every transaction that writes under the lock adds a row to one of these append-only
	// tables.
	const countWrites = "SELECT (SELECT count(*) FROM billing_periods WHERE cluster_id = $1) + (SELECT count(*) FROM adjustments WHERE cluster_id = $1)"
	var visible, committed int64
	err := tx.QueryRow(ctx, countWrites+" FROM pg_advisory_xact_lock(hashtext('finops_billing'), hashtext($1))", store.ClusterID).Scan(&visible)
	if err == nil {
		err = store.Pool.QueryRow(ctx, countWrites, store.ClusterID).Scan(&committed)
	}
	if err != nil {
		return fmt.Errorf("cannot take the lock that close, adjust and rerate share: %w", err)
	}
	if visible != committed {
		return errStaleSnapshot
	}
	return nil
}

// query scans all rows. It adds the snapshot's parameters to args; what names the
// rows in errors.
func query[T any](ctx context.Context, snap *report.Snapshot, what, sql string, args pgx.NamedArgs, scan pgx.RowToFunc[T]) ([]T, error) {
	all := snap.Args()
	maps.Copy(all, args)
	rows, _ := snap.Tx.Query(ctx, sql, all) // CollectRows returns the error.
	values, err := pgx.CollectRows(rows, scan)
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", what, err)
	}
	return values, nil
}

// insert copies rows into a table. columns is separated by spaces.
func insert(ctx context.Context, snap *report.Snapshot, table, columns string, rows ...[]any) error {
	if _, err := snap.Tx.CopyFrom(ctx, pgx.Identifier{table}, strings.Fields(columns), pgx.CopyFromRows(rows)); err != nil {
		return fmt.Errorf("cannot write to table %s: %w", table, err)
	}
	return nil
}

// nullable maps the empty string to NULL.
func nullable[T ~string](text T) any {
	if text == "" {
		return nil
	}
	return string(text)
}

// binaryUID converts a uid that was read from the database, or "" for NULL. COPY
// encodes it several times faster than a string.
func binaryUID[T ~string](text T) pgtype.UUID {
	id, err := uuid.Parse(string(text))
	return pgtype.UUID{Bytes: id, Valid: err == nil}
}
