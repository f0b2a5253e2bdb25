package verify

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// checkSums compares the sums that bills read with the charges, for the months that overlap
// q. It prints up to maxShown differences per month and returns how many there are. A schema
// that predates the sums passes.
func checkSums(ctx context.Context, pool *pgxpool.Pool, clusterID string, q audit.Request, out io.Writer) (int64, error) {
	readable, err := postgres.One[*bool](ctx, pool, postgres.NewQuery("find the sums of charges", "SELECT has_table_privilege(to_regclass('charge_sums'), 'SELECT')"))
	if err != nil {
		return 0, err
	}
	if readable == nil {
		return 0, nil
	}
	if !*readable {
		fmt.Fprintln(out, "Sums were not checked: grant this role SELECT on all tables of the schema.")
		return 0, nil
	}
	uid, err := postgres.OriginalUID(ctx, pool, clusterID, strings.ToLower(q.UID))
	if err != nil {
		return 0, err
	}
	var total int64
	rest := bill.Period{From: q.From, To: cmp.Or(q.To, time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC))}
	for {
		month, err := postgres.NextSummedMonth(ctx, pool, clusterID, rest)
		if err != nil {
			return 0, err
		}
		if month.IsZero() {
			return total, nil
		}
		differences, err := postgres.DifferingSums(ctx, pool, clusterID, uid, month)
		if err != nil {
			return 0, err
		}
		for _, d := range differences[:min(len(differences), maxShown)] {
			fmt.Fprintf(out, "sums of %s: %s %s differs from its rows: stored %s micros, charged %s\n", month, d.UID, d.Source, d.Stored, d.Charged)
		}
		if len(differences) > 0 {
			fmt.Fprintf(out, "  Bills of %s are wrong. If its rows are complete, add them up again; see docs/reference/database.md#sums.\n", month)
		}
		total += int64(len(differences))
		rest.From = month.End()
	}
}
