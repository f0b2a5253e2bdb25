package statements

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/billing"
)

// write runs work in one transaction under the cluster's billing lock, which no
// collector takes. A dry run gets a read-only transaction and no lock.
func write(ctx context.Context, store *billing.Store, scope billing.Scope, dryRun bool, work func(*billing.Snapshot) error) error {
	if dryRun {
		return store.Read(ctx, scope, work)
	}
	pooled, err := store.Pool.Acquire(ctx)
	if err != nil {
		return fmt.Errorf("cannot connect: %w", err)
	}
	conn := pooled.Hijack()
	defer func() { _ = conn.Close(ctx) }() // Releases the lock.

	// Locking inside the transaction would take the snapshot before the wait, and so
	// miss what the previous holder commits.
	if _, err := conn.Exec(ctx, "SELECT pg_advisory_lock(hashtext('finops_billing'), hashtext($1))", store.ClusterID); err != nil {
		return fmt.Errorf("cannot take the lock that close, adjust and rerate share: %w", err)
	}
	return pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.RepeatableRead}, func(tx pgx.Tx) error {
		snap, err := store.Within(ctx, tx, scope)
		if err != nil {
			return err
		}
		return work(snap)
	})
}

// query scans all rows. It adds the snapshot's parameters to args; what names the
// rows in errors.
func query[T any](ctx context.Context, snap *billing.Snapshot, what, sql string, args pgx.NamedArgs, scan pgx.RowToFunc[T]) ([]T, error) {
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
func insert(ctx context.Context, snap *billing.Snapshot, table, columns string, rows ...[]any) error {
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
