package postgres_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// The controller reads the ledger of 73 hours every minute. That must not scan the
// allocations for each of them, whatever the statistics say.
func TestReadLedgerDoesNotScanAllocations(t *testing.T) {
	const size = 3000
	rows := make([]collection.Measurement, size)
	for n := range rows {
		rows[n].Name = fmt.Sprint("pod-", n)
	}
	for _, final := range []bool{true, false} {
		t.Run(fmt.Sprint("Final=", final), func(t *testing.T) {
			pool := allocationDatabase(t)
			if _, err := storeHour(t, pool, postgres.Batch{Hour: allocationHour, Fresh: true, Finalized: final}, sequence(rows, nil)); err != nil {
				t.Fatal(err)
			}
			if _, err := pool.Exec(t.Context(), "ANALYZE provider_allocations"); err != nil {
				t.Fatal(err)
			}
			err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
				const rowsReadSQL = "SELECT sum(seq_tup_read + idx_tup_fetch)::bigint FROM pg_stat_xact_user_tables WHERE relname LIKE 'provider_allocations_%'"
				var before, after int64
				if err := tx.QueryRow(t.Context(), rowsReadSQL).Scan(&before); err != nil {
					return err
				}
				input, err := postgres.ReadBoundaryInput(t.Context(), tx, allocationScope, allocationHour.Add(-36*time.Hour), allocationHour.Add(36*time.Hour))
				if err != nil {
					return err
				}
				if got := input.Ledger.At(allocationHour); got.HasFinal != final || got.HasOpen == final {
					t.Errorf("the stored hour: HasFinal = %t and HasOpen = %t", got.HasFinal, got.HasOpen)
				}
				err = tx.QueryRow(t.Context(), rowsReadSQL).Scan(&after)
				if read := after - before; read >= 2*size { // An open hour is searched once for a final row.
					t.Errorf("read %d rows of a table with %d", read, size)
				}
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}
