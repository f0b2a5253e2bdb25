package statements

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// An Effect is what a manual adjustment or a reversal does to the statements that bill it.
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

// effect returns that of rows that are not stored yet. It is zero for a re-rating.
func (b Booking) effect(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment) (_ Effect, err error) {
	var computed []settlement.Line
	switch a := &rows[0]; {
	case a.Kind.AfterTerms():
	case a.Kind == bill.KindCorrection:
		computed, err = b.correctionChange(ctx, snap.Cluster(), rows)
	case a.Reverses != "":
		computed, err = month.ReversalChange(ctx, snap.Cluster(), month.Reversal{ID: a.ID, Reverses: string(a.Reverses), Lines: adjustmentLines(rows)}, b.Now)
	default:
		return Effect{}, nil
	}
	if err != nil {
		return Effect{}, err
	}
	e := Effect{StatementChange: bill.Sums{}, TermChanges: termChanges(computed)}
	for _, l := range slices.Concat(adjustmentLines(rows), computed) {
		if err := e.StatementChange.Add(l.Currency, bill.Micros(l.Amount)); err != nil {
			return Effect{}, err
		}
	}
	return e, nil
}

// correctionChange returns what the terms of its account add to a correction.
func (b Booking) correctionChange(ctx context.Context, snap *store.Snapshot, rows []statement.Adjustment) ([]settlement.Line, error) {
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
	return loader.CorrectionChange(ctx, accounts[0].UID, adjustmentLines(rows)[0], b.Now)
}

// termChanges adds up lines by term and month.
func termChanges(lines []settlement.Line) (changes []TermChange) {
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
	return slices.DeleteFunc(changes, func(c TermChange) bool { return c.Amount == 0 })
}
