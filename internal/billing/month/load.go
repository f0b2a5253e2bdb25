package month

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// A history says which of the things that happened to a month count.
type history int

const (
	// current has the re-ratings in effect and all adjustments.
	current history = iota

	// asCharged has only the final charges, without corrections, re-ratings and booked idle shares.
	asCharged

	// asClosed has what the close of [Options.AsOf] recorded or billed.
	asClosed
)

// A view holds what all months of one settlement have in common.
type view struct {
	Subscriptions

	history history

	// through has the last hour that counts of each Subscription, by uid. Nil sets no limit.
	through map[string]time.Time

	// assumedCurrency is for fees without a currency, unless the month's close named one.
	assumedCurrency string
}

// A request names a month and the parts of it to load.
type request struct {
	month          bill.Month
	idle, contract bool

	// charges are those of the contract. If nil, they are read.
	charges []store.ChargeSum

	// closing means that the charges are all that a close bills for the month.
	closing bool

	// idleRecord is what the close stored. Only the history asClosed has it.
	idleRecord settlement.Record
}

// load returns the inputs of one month. It leaves out a requested part that cannot add a line.
func (l *Loader) load(ctx context.Context, r request, v view) (settlement.Month, error) {
	m := settlement.Month{Month: r.month}
	sharesIdle := false
	if r.idle {
		var err error
		if sharesIdle, err = l.SharesIdle(ctx, v.Subscriptions); err != nil {
			return m, err
		}
	}
	hasContract := r.contract && l.hasContracts
	if !sharesIdle && !hasContract {
		return m, nil
	}
	reratings, err := l.readReratings(ctx, r.month, v.history)
	if err != nil {
		return m, err
	}
	if sharesIdle {
		if m.Idle, err = l.loadIdle(ctx, r, v, reratings); err != nil {
			return m, err
		}
	}
	if hasContract {
		if m.Contract, err = l.loadContract(ctx, r, v, reratings); err != nil {
			return m, err
		}
	}
	return m, nil
}

// loadWithChanged returns a month after the earlier closed months that have changed. That is
// the order in which the next close settles them.
func (l *Loader) loadWithChanged(ctx context.Context, r request, v view) ([]settlement.Month, error) {
	requests, err := l.changedBefore(ctx, r.month)
	if err != nil {
		return nil, err
	}
	return l.loadAll(ctx, append(requests, r), v)
}

func (l *Loader) loadAll(ctx context.Context, requests []request, v view) ([]settlement.Month, error) {
	months := make([]settlement.Month, len(requests))
	for i, r := range requests {
		var err error
		if months[i], err = l.load(ctx, r, v); err != nil {
			return nil, err
		}
	}
	return months, nil
}

// reratings are those of one month.
type reratings struct {
	history   history
	all       []store.Rerating // Oldest first, including reversed ones.
	reversals store.Reversals
}

func (l *Loader) readReratings(ctx context.Context, month bill.Month, h history) (r reratings, err error) {
	r.history = h
	if h == asCharged {
		return r, nil
	}
	if r.all, err = l.snapshot.AllReratings(ctx, month); err != nil {
		return r, err
	}
	if h != current {
		return r, nil
	}
	if r.reversals, err = l.snapshot.Reversals(ctx); err != nil {
		return r, err
	}
	if pending := l.options.reversal; pending.ID != "" {
		r.reversals[pending.Reverses] = pending.ID
	}
	return r, nil
}

// inEffect returns the layers that count, and their ids. recorded are the ids that a close stored.
func (r reratings) inEffect(recorded []string) (layers []*rerating.Layer, ids []string) {
	ids = []string{} // A record stores an empty list, not null.
	for i := range r.all {
		layer := &r.all[i].Layer
		counts := !r.reversals.Voids(layer.ID)
		if r.history == asClosed {
			counts = slices.Contains(recorded, layer.ID)
		}
		if counts {
			layers = append(layers, layer)
			ids = append(ids, layer.ID)
		}
	}
	return layers, ids
}

// readAdjustments returns those of a month that a query selects and the history includes, followed
// by all lines of a pending reversal.
func (l *Loader) readAdjustments(ctx context.Context, what, sql string, month bill.Month, uids []string, h history) ([]settlement.Line, error) {
	args := pgx.NamedArgs{"from": month.Start(), "uids": uids, "before": nil}
	if h == asClosed {
		args["before"] = l.options.AsOf.End()
	}
	lines, err := postgres.All[settlement.Line](ctx, l.snapshot.Tx, l.snapshot.Query(what, sql, args))
	for _, pending := range l.options.reversal.Lines {
		if pending.Period == month {
			lines = append(lines, pending)
		}
	}
	return lines, err
}
