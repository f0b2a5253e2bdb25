package month

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// A Proposal is a change of prices: a what-if, or a re-rating that is not stored yet. Its
// Offerings must be in the Loader's [Options].
type Proposal struct {
	Layer      *rerating.Layer
	Lines      []settlement.Line          // What it adds to the month's recorded amounts.
	Quantities []postgres.ReratedQuantity // The hourly quantities that it changes.
}

// A Comparison holds the idle shares and contract lines of a month without and with a Proposal.
type Comparison struct {
	Before, After []settlement.Line
	Missing       []time.Time // The hours whose idle cost counts as zero; see [idle.Division.Missing].
}

// A Change is what a Proposal adds to the lines of a month.
type Change struct {
	Lines   []settlement.Line
	Missing []time.Time // As in a Comparison.
}

// WhatIf settles a month's final charges as they were charged, and at the proposed prices. The
// result has all computed lines of the month, whether they are booked or not. After also has what
// the proposal changes in the draws of later closed months.
func (l *Loader) WhatIf(ctx context.Context, month bill.Month, subs Subscriptions, p Proposal) (Comparison, error) {
	v := view{Subscriptions: subs, history: asCharged}
	before, after, err := l.compare(ctx, request{month: month, idle: true, contract: true}, v, func(m settlement.Month) (settlement.Month, error) {
		return l.withPlatform(ctx, l.withContract(l.withIdle(m, subs, p), p), p, v)
	})
	if err != nil {
		return Comparison{}, err
	}
	ofMonth := func(line settlement.Line) bool { return line.Period == month }
	later, err := settlement.Difference(after.Lines, before.Lines)
	if err != nil {
		return Comparison{}, err
	}
	later = slices.DeleteFunc(later, ofMonth)
	return Comparison{Before: allDue(before), After: append(allDue(after), later...), Missing: missingHours(after)}, nil
}

// allDue returns the computed lines of the first month of a settlement without booked idle shares.
func allDue(r settlement.Result) []settlement.Line {
	lines := ofKind(r.Lines, bill.KindIdle)
	if len(r.Contracts) == 0 {
		return lines
	}
	return append(lines, r.Contracts[0].Due...)
}

// IdleChange returns what a re-rating adds to the Subscriptions' idle shares as they stand.
func (l *Loader) IdleChange(ctx context.Context, month bill.Month, subs Subscriptions, p Proposal) (Change, error) {
	before, after, err := l.compare(ctx, request{month: month, idle: true}, view{Subscriptions: subs}, func(m settlement.Month) (settlement.Month, error) {
		return l.withIdle(m, subs, p), nil
	})
	if err != nil {
		return Change{}, err
	}
	lines, err := settlement.Difference(after.Lines, before.Lines)
	if err != nil {
		return Change{}, err
	}
	return Change{Lines: lines, Missing: missingHours(after)}, nil
}

// ContractChange returns what a re-rating adds to the month's contracts, and to the draws of
// later closed months. Its Lines must include the result of IdleChange. The Snapshot must have no scope, because a contract can change the
// amounts of other Subscriptions than the re-rated ones.
func (l *Loader) ContractChange(ctx context.Context, month bill.Month, p Proposal) ([]settlement.Line, error) {
	if !l.hasContracts {
		return nil, nil
	}
	closed := l.closes.Closed(month)
	versions, err := l.snapshot.Versions(ctx, nil)
	if err != nil {
		return nil, err
	}
	v := view{Subscriptions: Subscriptions{Versions: versions}}
	if closed { // Late charges are left to the next close.
		if v.through, err = l.snapshot.Cutoffs(ctx, l.closes.Last()); err != nil {
			return nil, err
		}
	}
	// The idle shares of a closed month are booked.
	before, after, err := l.compare(ctx, request{month: month, idle: !closed, contract: true}, v, func(m settlement.Month) (settlement.Month, error) {
		return l.withPlatform(ctx, l.withContract(m, p), p, v)
	})
	if err != nil {
		return nil, err
	}
	lines, err := settlement.Difference(after.Lines, before.Lines)
	if err != nil {
		return nil, err
	}
	if closed {
		return settlement.LimitDraws(lines, after.Lines), nil
	}
	return lines, nil
}

// FirstWithOtherTerms returns the uid of a Subscription whose monthly terms a re-rating changes,
// whatever its usage, or "". It must follow ContractChange, which decides the accounts.
func (l *Loader) FirstWithOtherTerms(ctx context.Context, month bill.Month, layer *rerating.Layer) (string, error) {
	if !l.hasContracts {
		return "", nil
	}
	membership, err := l.Membership(ctx, month)
	if err != nil {
		return "", err
	}
	stored, err := l.readReratings(ctx, month, current)
	if err != nil {
		return "", err
	}
	layers, _ := stored.inEffect(nil)
	return l.catalog.Terms(membership, layers).FirstChanged(layer), nil
}

// compare settles a month, and the closed ones that share a credit with it, without and with a change.
func (l *Loader) compare(
	ctx context.Context, r request, v view, change func(settlement.Month) (settlement.Month, error),
) (before, after settlement.Result, err error) {
	original, err := l.load(ctx, r, v)
	if err != nil {
		return before, after, err
	}
	months, err := l.withCreditsOfOthers(ctx, original, v)
	if err != nil {
		return before, after, err
	}
	proposed := slices.Clone(months)
	if proposed[0], err = change(original); err != nil {
		return before, after, err
	}
	if before, err = settlement.Settle(nil, months...); err != nil {
		return before, after, err
	}
	after, err = settlement.Settle(nil, proposed...)
	return before, after, err
}

// withIdle returns a copy of a loaded month whose idle cost is divided under the proposal.
func (l *Loader) withIdle(m settlement.Month, subs Subscriptions, p Proposal) settlement.Month {
	if m.Idle == nil {
		return m
	}
	proposed := *m.Idle
	proposed.Layers = append(slices.Clip(proposed.Layers), p.Layer)
	proposed.Changes = maps.Clone(proposed.Changes)
	proposed.Changes[p.Layer.ID] = l.sharing.changes(p.Quantities, subs)
	m.Idle = &proposed
	return m
}

// withContract returns a copy of a loaded month whose contracts have the proposal's lines and terms.
func (l *Loader) withContract(m settlement.Month, p Proposal) settlement.Month {
	if m.Contract == nil {
		return m
	}
	m.Contract = l.withLines(m.Contract, p.Lines)
	if m.Idle != nil { // A new quantity can give an idle share to a Subscription that has no other amount.
		for i := range p.Quantities {
			l.memberships[m.Month].AccountOf(p.Quantities[i].UID)
		}
	}
	m.Contract.Terms = m.Contract.Terms.WithProposal(p.Layer)
	return m
}

// withPlatform gives the result of withContract the cloud costs and pools that it has under the
// proposal. The pools stay as they are if the view selects only some Subscriptions, because the
// proposal then lacks the lines of the others.
func (l *Loader) withPlatform(ctx context.Context, m settlement.Month, p Proposal, v view) (settlement.Month, error) {
	if m.Contract == nil {
		return m, nil
	}
	stored, err := l.readReratings(ctx, m.Month, v.history)
	if err != nil {
		return m, err
	}
	r := platformRequest{month: m.Month, recorded: m.Contract.Platform, proposedCloud: v.history == asCharged}
	r.layers, _ = stored.inEffect(nil)
	if v.UIDs == nil {
		r.layers = append(r.layers, p.Layer)
		r.proposed = p.Lines
	}
	return m, l.setPlatform(ctx, m.Contract, r, v)
}

func missingHours(r settlement.Result) []time.Time {
	if len(r.Idle) == 0 {
		return nil
	}
	return r.Idle[0].Missing
}
