package statements

import (
	"context"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

var (
	//go:embed sql/statements.sql
	statementsSQL string
	//go:embed sql/lines.sql
	linesSQL string
)

// A Filter selects statements, the invoices of closed months. Unset fields match all.
type Filter struct {
	Number string
	Month  bill.Period
}

// List returns the stored statements in scope, by number. It returns
// report.ErrNotFound if f.Number matches none.
func List(ctx context.Context, snap *report.Snapshot, f Filter) ([]statement.Statement, error) {
	args := pgx.NamedArgs{"number": f.Number, "all_months": f.Month.From.IsZero(), "period": f.Month.From}
	all, err := query(ctx, snap, "the statements", statementsSQL, args, func(row pgx.CollectableRow) (s statement.Statement, err error) {
		var closedAt time.Time
		err = row.Scan(&s.Serial, &s.Number, &s.Period, &closedAt, &s.Issuer, &s.Namespace, &s.NamespaceUID, &s.Currency, &s.Exact, &s.Rounded, &s.Digits)
		s.ClosedAt, s.Total = new(closedAt.UTC()), statement.Format(s.Rounded, s.Digits)
		return s, err
	})
	if err != nil {
		return nil, err
	}
	if f.Number != "" && len(all) == 0 {
		return nil, fmt.Errorf("statement %q %w; a number looks like %s", f.Number, report.ErrNotFound, statement.Number(snap.ClusterID, 1))
	}

	bySerial := make(map[int64]*statement.Statement, len(all))
	for i := range all {
		bySerial[all[i].Serial] = &all[i]
	}
	args = pgx.NamedArgs{"serials": slices.Collect(maps.Keys(bySerial))}
	_, err = query(ctx, snap, "the statement lines", linesSQL, args, func(row pgx.CollectableRow) (serial int64, err error) {
		var l statement.Line
		err = row.Scan(&serial, &l.Position, &l.Name, &l.UID, &l.Period, &l.Kind, &l.Meter, &l.AdjustmentID, &l.Offering, &l.VersionID, &l.Exact, &l.Rounded)
		if err == nil {
			s := bySerial[serial]
			l.Amount = statement.Format(l.Rounded, s.Digits)
			s.Lines = append(s.Lines, l)
		}
		return serial, err
	})
	return all, err
}
