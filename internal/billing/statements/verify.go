package statements

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Verification is the result of Verify.
type Verification struct {
	Statements, Lines int
	Differences       []string

	// Forbidden means that the role cannot read the statements, so none were checked.
	Forbidden bool
}

// Verify checks the statements of the closed months that overlap q: their numbers,
// their rounding, and their lines against the charges and adjustments. It creates no
// temporary table, so it runs on a hot standby. A schema that predates statements passes.
func Verify(ctx context.Context, db *store.Store, q audit.Request) (Verification, error) {
	var v Verification
	var readable *bool
	if err := db.Pool.QueryRow(ctx, "SELECT has_table_privilege(to_regclass('billing_periods'), 'SELECT')").Scan(&readable); err != nil {
		return v, fmt.Errorf("cannot find the statements: %w", err)
	}
	if readable == nil || !*readable {
		return Verification{Forbidden: readable != nil}, nil
	}
	uid, err := postgres.OriginalUID(ctx, db.Pool, db.ClusterID, strings.ToLower(q.UID))
	if err != nil {
		return v, err
	}
	var history store.Closes
	err = db.Read(ctx, store.Scope{}, func(snap *store.Snapshot) (err error) {
		history, err = snap.Closes(ctx)
		return err
	})
	if err != nil {
		return v, err
	}
	// One snapshot per close, because a long one would hold up VACUUM and retention.
	for i := range history {
		c := closeCheck{result: &v, Close: history[i], earlier: history[:i], uid: uid}
		overlaps := c.Period.End().After(q.From) && (q.To.IsZero() || c.Period.Start().Before(q.To))
		if !overlaps {
			continue
		}
		if err := db.Read(ctx, store.Scope{}, func(snap *store.Snapshot) error { return c.run(ctx, snap) }); err != nil {
			return v, err
		}
	}
	return v, nil
}

// A closeCheck verifies the statements of one closed month.
type closeCheck struct {
	store.Close

	earlier store.Closes
	stored  []statement.Statement
	uid     string // Limits the comparison of lines. Empty selects all.
	result  *Verification
}

func (c closeCheck) reportf(format string, args ...any) {
	c.result.Differences = append(c.result.Differences, "statements of "+c.Period.String()+": "+fmt.Sprintf(format, args...))
}

func (c closeCheck) run(ctx context.Context, snap *store.Snapshot) error {
	if c.FormatVersion < statement.MonthlyIdleFormat || c.FormatVersion > statement.FormatVersion {
		return fmt.Errorf("cannot verify the statements of %s: format version %d needs a newer release", c.Period, c.FormatVersion)
	}
	stored, err := List(ctx, snap, Filter{Month: c.Period})
	if err != nil {
		return err
	}
	if int64(len(stored)) != c.Statements {
		c.reportf("%d were issued, but %d are stored", c.Statements, len(stored))
	}
	previous := c.earlier.Issued()
	for _, s := range stored {
		if want := statement.Number(c.NumberPrefix, snap.ClusterID, previous+1); s.Serial != previous+1 || string(s.Number) != want {
			c.reportf("expected number %s, found %s with serial %d", want, s.Number, s.Serial)
		}
		previous = s.Serial
		c.checkRounding(s)
		c.result.Statements++
		c.result.Lines += len(s.Lines)
	}
	c.stored = stored
	return c.checkLines(ctx, snap)
}

func (c closeCheck) checkRounding(stored statement.Statement) {
	want := stored
	want.Lines = slices.Clone(stored.Lines)
	if err := want.Recompute(); err != nil {
		c.reportf("%s: %v", stored.Number, err)
		return
	}
	if want.Exact != stored.Exact || want.Rounded != stored.Rounded {
		c.reportf("%s totals %d micros, rounded to %d; its lines give %d and %d", stored.Number, stored.Exact, stored.Rounded, want.Exact, want.Rounded)
	}
	for i, l := range stored.Lines {
		if w := want.Lines[i]; l.Position != w.Position || l.Rounded != w.Rounded {
			c.reportf("%s has line %d rounded to %d micros; expected line %d and %d", stored.Number, l.Position, l.Rounded, w.Position, w.Rounded)
		}
	}
}
