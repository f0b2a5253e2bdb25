// Package verify runs the checks of the verify commands: final charges, their sums,
// statements and completeness.
package verify

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// maxShown limits the printed differences. All are counted.
const maxShown = 100

// A Request selects what to verify.
type Request struct {
	audit.Request

	Strict bool // Incomplete billing fails too.
	Now    time.Time
}

// Run prints each difference and finding, and then a summary line. It reports whether
// the verification passed; an error means that it could not be finished.
func Run(ctx context.Context, s audit.Settings, q Request, out io.Writer) (bool, error) {
	result, err := audit.Verify(ctx, s, q.Request, out)
	if err != nil {
		return false, err
	}
	derived, err := checkDerived(ctx, s, q.Request, out)
	if err != nil {
		return false, err
	}
	result.Differences += derived
	if q.To.IsZero() {
		q.Now = time.Time{} // The check ends at the last run, so that a backup also passes.
	}
	findings, err := audit.CheckCompleteness(ctx, s, q.Request, q.Now)
	if err != nil {
		return false, err
	}
	if err := audit.WriteFindings(out, findings); err != nil {
		return false, err
	}
	if span := result.Available; result.Rows == 0 && !span.First.IsZero() {
		fmt.Fprintf(out, "No final rows are selected. The cluster has final rows from %s to %s.\n", span.First.Format(time.RFC3339), span.End.Format(time.RFC3339))
	}
	if result.WithoutUsage > 0 {
		fmt.Fprintf(out, "Retention has dropped the usage of %d rows of custom meters. Their prices and amounts were checked, but not their quantities.\n", result.WithoutUsage)
	}
	fmt.Fprint(out, result.CurrencyNote())
	_, err = fmt.Fprintf(out, "%d final rows of %d Subscriptions, %s micros in all: %d differences\n",
		result.Rows, result.Subscriptions, result.Amount, result.Differences)
	if err != nil {
		return false, err
	}
	return result.Differences == 0 && (!q.Strict || len(findings) == 0), nil
}

// checkDerived returns the number of differences in the stored sums and the statements, which
// are both derived from the charges.
func checkDerived(ctx context.Context, s audit.Settings, q audit.Request, out io.Writer) (int64, error) {
	pool, err := postgres.NewPool(ctx, s.Database)
	if err != nil {
		return 0, err
	}
	defer pool.Close()
	inSums, err := checkSums(ctx, pool, s.ClusterID, q, out)
	if err != nil {
		return 0, err
	}
	inStatements, err := checkStatements(ctx, pool, s, q, out)
	if err != nil {
		return 0, err
	}
	return inSums + inStatements, nil
}
