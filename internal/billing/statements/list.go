package statements

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Filter selects statements, the invoices of closed months. Unset fields match all.
type Filter struct {
	Number string
	Month  bill.Month

	Account string // The name of a BillingAccount; see [store.Snapshot.Account].

	WithoutLines bool // Leaves out the lines and steps, which are most of a large list.

	// Provisional lets [Drafts] count charges that are not final, and accept a month that has not ended.
	Provisional bool
}

// List returns the stored statements in scope, by number. It returns
// store.ErrNotFound if f.Number or f.Account matches none.
func List(ctx context.Context, snap *store.Snapshot, f Filter) ([]statement.Statement, error) {
	args := pgx.NamedArgs{"number": f.Number, "all_months": f.Month.IsZero(), "period": f.Month.Start(), "detailed_format": statement.DetailedFormat}
	if f.Account != "" {
		account, err := snap.Account(ctx, f.Account)
		if err != nil {
			return nil, err
		}
		args["account_uid"] = account.UID
	}
	all, err := query[statement.Statement](ctx, snap, "the statements", sqlFile("statements"), args)
	if err != nil {
		return nil, err
	}
	if f.Number != "" && len(all) == 0 {
		history, err := snap.Closes(ctx)
		if err != nil {
			return nil, err
		}
		example := statement.Number(CloseRequest{}.withDefaults(history, snap.ClusterID).NumberPrefix, snap.ClusterID, 1)
		return nil, fmt.Errorf("statement %q %w; a number looks like %s", f.Number, store.ErrNotFound, example)
	}

	bySerial := make(map[int64]*statement.Statement, len(all))
	for i := range all {
		s := &all[i]
		bySerial[s.Serial] = s
		s.Total = statement.Format(s.Rounded, s.Digits)
	}
	if f.WithoutLines {
		return all, nil
	}
	type line struct {
		statement.Line

		Serial  int64
		Price   statement.Price // If From is set.
		Details *statement.LineDetails

		HasPrice  bool
		UnitPrice decimal.Decimal
	}
	q := snap.Query("the statement lines", sqlFile("lines"), pgx.NamedArgs{"serials": slices.Collect(maps.Keys(bySerial))})
	err = postgres.Each(ctx, snap.Tx, q, func(l *line) error {
		s := bySerial[l.Serial]
		l.Amount = statement.Format(l.Rounded, s.Digits)
		if l.Details != nil {
			l.LineDetails = *l.Details
		}
		if l.HasPrice {
			l.Price.UnitPrice = new(l.UnitPrice)
		}
		if !l.Price.From.IsZero() {
			l.Price.Exact = l.Exact
			l.Prices = []statement.Price{l.Price}
		}
		s.Lines = append(s.Lines, l.Line)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, addReasons(ctx, snap, all)
}
