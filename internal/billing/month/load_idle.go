package month

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// sharing describes the Offerings whose charges may share idle cost: by their own setting, by a
// re-rating's or by the proposal's.
type sharing struct {
	shares map[int64]bool  // The stored setting, by the id of the Offering version.
	names  map[string]bool // NAMESPACE/NAME.
	books  charge.PriceBooks
}

func (l *Loader) readSharing(ctx context.Context) (*sharing, error) {
	if l.sharing != nil {
		return l.sharing, nil
	}
	type offering struct {
		ID     int64
		Name   string
		Shares bool
	}
	s := l.snapshot
	found := &sharing{shares: map[int64]bool{}, names: map[string]bool{}}
	q := s.Query("the Offerings that share idle cost", sqlFile("sharing_offerings"), pgx.NamedArgs{"proposed": l.options.ProposedSharing})
	err := postgres.Each(ctx, s.Tx, q, func(o *offering) error {
		found.shares[o.ID] = o.Shares
		found.names[o.Name] = true
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(found.names) > 0 {
		if found.books, err = postgres.RecordedPriceBooks(ctx, s.Tx, s.ClusterID); err != nil {
			return nil, err
		}
	}
	l.sharing = found
	return found, nil
}

// SharesIdle reports whether any of the Subscriptions can share idle cost.
func (l *Loader) SharesIdle(ctx context.Context, subs Subscriptions) (bool, error) {
	sharing, err := l.readSharing(ctx)
	if err != nil {
		return false, err
	}
	if len(sharing.names) == 0 {
		return false, nil
	}
	selected := bill.Select(subs.UIDs)
	for _, v := range subs.Versions {
		if sharing.names[v.Offering] && selected.Has(v.UID) {
			return true, nil
		}
	}
	return false, nil
}

// ClusterSharesIdle reports whether any Offering can share idle cost without the proposal.
func (l *Loader) ClusterSharesIdle(ctx context.Context) (bool, error) {
	s := l.snapshot
	sql := "SELECT EXISTS (" + sqlFile("sharing_offerings") + ")"
	return postgres.One[bool](ctx, s.Tx, s.Query("the Offerings that share idle cost", sql, pgx.NamedArgs{"proposed": nil}))
}

// loadIdle returns the inputs for dividing a month's idle cost. Its Charges query the Snapshot.
func (l *Loader) loadIdle(ctx context.Context, r request, v view, reratings reratings) (*settlement.Idle, error) {
	s := l.snapshot
	stored := postgres.IdleMonth{DB: s.Tx, ClusterID: s.ClusterID, Month: r.month}
	m := &settlement.Idle{
		Record: r.idleRecord, Charges: l.sharing.charges(ctx, stored, v.Subscriptions), Changes: map[string][]settlement.Change{},
		Selected: bill.Select(v.UIDs), Through: v.through,
	}
	var err error
	if v.history != asClosed {
		m.Period = r.month.Period()
		if m.Hours, err = stored.Hours(ctx); err != nil {
			return nil, err
		}
	}
	if v.history == asCharged {
		return m, nil
	}
	if v.history == current {
		m.Waived = reratings.reversals.Voids(idle.ID(r.month))
		m.Monthly = l.closes.Covering(r.month).FormatVersion == statement.MonthlyIdleFormat
	}

	m.Layers, m.Reratings = reratings.inEffect(m.Reratings)
	for i := range reratings.all {
		each := &reratings.all[i]
		if !each.HasQuantities || !slices.Contains(m.Reratings, each.ID) {
			continue
		}
		quantities, err := postgres.ReratedQuantities(ctx, s.Tx, s.ClusterID, each.ID)
		if err != nil {
			return nil, err
		}
		m.Changes[each.ID] = l.sharing.changes(quantities, v.Subscriptions)
	}

	booked, err := l.readAdjustments(ctx, "the booked idle shares", sqlFile("booked_shares"), r.month, v.UIDs, v.history)
	if err != nil {
		return nil, err
	}
	m.Booked = ofKind(booked, bill.KindIdle)
	return m, nil
}

func (s *sharing) charges(ctx context.Context, stored postgres.IdleMonth, subs Subscriptions) settlement.Charges {
	offerings := slices.Collect(maps.Keys(s.shares))
	return func(visit func(*settlement.Charge) error) error {
		var c settlement.Charge
		return stored.Charges(ctx, offerings, subs.UIDs, func(row *postgres.IdleCharge) error {
			c = s.charge(row, subs)
			return visit(&c)
		})
	}
}

// charge converts a stored charge. It leaves the uid and the Offering empty if the Subscription
// is out of scope.
func (s *sharing) charge(stored *postgres.IdleCharge, subs Subscriptions) settlement.Charge {
	c := settlement.Charge{SharesIdle: s.shares[stored.OfferingVersionID], Usage: idle.Usage{
		VersionID: stored.VersionID, Start: stored.Start, Meter: stored.Meter, Quantity: stored.Quantity,
		Charged: rerating.Rate{Currency: stored.Currency},
	}}
	if book, recorded := s.books[stored.BookID]; recorded {
		c.Charged = rerating.RateOf(book, stored.Meter)
	}
	if v := subs.Versions[stored.VersionID]; v != nil {
		c.UID = v.UID
		c.Offering = v.Offering
	}
	return c
}

// changes converts the quantities of a re-rating.
func (s *sharing) changes(quantities []postgres.ReratedQuantity, subs Subscriptions) []settlement.Change {
	changes := make([]settlement.Change, len(quantities))
	for i := range quantities {
		q := &quantities[i]
		changes[i] = settlement.Change{Charge: s.charge(&q.IdleCharge, subs), Billed: q.Billed, Unbilled: q.Unbilled}
		changes[i].UID = q.UID
	}
	return changes
}
