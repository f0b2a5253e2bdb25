package verify

import (
	"context"
	"fmt"
	"io"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
)

// checkStatements compares the issued invoices (statements) with the stored charges. It
// prints up to maxShown differences and returns how many there are. It prints nothing for a
// cluster without invoices.
func checkStatements(ctx context.Context, pool *pgxpool.Pool, s audit.Settings, q audit.Request, out io.Writer) (int64, error) {
	v, err := statements.Verify(ctx, &store.Store{Pool: pool, ClusterID: s.ClusterID, Aggregation: s.Aggregation}, q)
	if err != nil {
		return 0, err
	}
	for _, difference := range v.Differences[:min(len(v.Differences), maxShown)] {
		fmt.Fprintln(out, difference)
	}
	switch {
	case v.Forbidden:
		fmt.Fprintln(out, "Statements were not checked: grant this role SELECT on all tables of the schema.")
	case v.Statements > 0 || len(v.Differences) > 0:
		fmt.Fprintf(out, "%d statements with %d lines: %d differences\n", v.Statements, v.Lines, len(v.Differences))
	}
	return int64(len(v.Differences)), nil
}
