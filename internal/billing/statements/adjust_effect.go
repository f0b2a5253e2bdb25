package statements

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// An Effect is what a manual adjustment, or its reversal, does to the statement that bills it.
// It assumes the charges so far.
type Effect struct {
	// StatementChange is the amount after the account's terms. It is empty, but not nil, if they
	// offset all of it.
	StatementChange bill.Sums `json:"statementChange,omitzero"`

	TermChanges []TermChange `json:"termChanges,omitempty"` // In the order of the settlement.
}

// A TermChange is what an adjustment adds to the statement line of one term and month.
type TermChange struct {
	Kind     bill.Kind   `json:"kind"`
	TermID   string      `json:"termId,omitempty"`
	Period   bill.Month  `json:"period"`
	Currency string      `json:"currency"`
	Amount   bill.Micros `json:"amountMicros"`
}

// effect returns that of rows that are not stored yet. It is zero unless they are one manual adjustment.
func (b Booking) effect(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment) (e Effect, err error) {
	a := &rows[0]
	if len(rows) > 1 || a.Kind != bill.KindCorrection && !a.Kind.AfterTerms() {
		return Effect{}, nil
	}
	if a.Kind == bill.KindCorrection {
		if e.TermChanges, err = b.termChanges(ctx, snap.Cluster(), rows); err != nil {
			return Effect{}, err
		}
	}
	e.StatementChange = bill.Sums{a.Currency: a.Amount}
	for _, c := range e.TermChanges {
		if err := e.StatementChange.Add(c.Currency, c.Amount); err != nil {
			return Effect{}, err
		}
	}
	return e, nil
}

// termChanges returns what the terms of its account add to a correction.
func (b Booking) termChanges(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment) (changes []TermChange, _ error) {
	loader, err := month.NewLoader(ctx, snap, month.Options{TermsOnly: true})
	if err != nil {
		return nil, err
	}
	accounts, err := accountsOf(ctx, loader, rows)
	if err != nil {
		return nil, err
	}
	if len(accounts) == 0 || !accounts[0].HasTerms() {
		return nil, nil
	}
	lines, err := loader.CorrectionChange(ctx, accounts[0].UID, adjustmentLines(rows)[0], b.Now)
	if err != nil {
		return nil, err
	}
	for _, l := range lines {
		i := slices.IndexFunc(changes, func(c TermChange) bool {
			return c.Kind == l.Kind && c.TermID == l.TermID && c.Period == l.Period && c.Currency == l.Currency
		})
		if i < 0 {
			i = len(changes)
			changes = append(changes, TermChange{Kind: l.Kind, TermID: l.TermID, Period: l.Period, Currency: l.Currency})
		}
		changes[i].Amount += bill.Micros(l.Amount)
	}
	slices.SortStableFunc(changes, func(x, y TermChange) int {
		return cmp.Or(cmp.Compare(x.Kind.Step(), y.Kind.Step()), cmp.Compare(x.Period, y.Period))
	})
	return slices.DeleteFunc(changes, func(c TermChange) bool { return c.Amount == 0 }), nil
}
