package report

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Settler reads the inputs of [settlement.Settle] for some Subscriptions. The months that
// it returns query the Snapshot while they are settled.
type Settler struct {
	snapshot *store.Snapshot
	uids     []string // Nil selects all.
	versions map[int64]*bill.Version

	sharing map[int64]bool // By the id of each Offering version that may share: whether it does.
	books   charge.PriceBooks
	closes  store.Closes
}

// NewSettler returns nil if none of the Subscriptions in uids can share idle cost, so that
// their recorded entries are all that they owe. versions is the result of Versions, and
// proposed names Offerings that would share it after a re-rating.
func NewSettler(ctx context.Context, s *store.Snapshot, uids []string, versions map[int64]*bill.Version, proposed ...string) (*Settler, error) {
	type offering struct {
		ID     int64
		Name   string
		Shares bool
	}
	t := &Settler{snapshot: s, uids: uids, versions: versions, sharing: map[int64]bool{}}
	names := map[string]bool{}
	q := s.Query("the Offerings that share idle cost", sqlFile("sharing_offerings"), pgx.NamedArgs{"proposed": proposed})
	err := postgres.Each(ctx, s.Tx, q, func(o *offering) error {
		t.sharing[o.ID] = o.Shares
		names[o.Name] = true
		return nil
	})
	selected := setOf(t.uids)
	if err != nil || !slices.ContainsFunc(slices.Collect(maps.Values(versions)), func(v *bill.Version) bool {
		return names[v.Offering] && (selected == nil || selected[v.UID])
	}) {
		return nil, err
	}
	if t.books, err = postgres.RecordedPriceBooks(ctx, s.Tx, s.ClusterID); err != nil {
		return nil, err
	}
	t.closes, err = s.Closes(ctx)
	return t, err
}

// SharesIdle reports whether any Offering of the cluster can share idle cost.
func SharesIdle(ctx context.Context, s *store.Snapshot) (bool, error) {
	return postgres.One[bool](ctx, s.Tx, s.Query("the Offerings that share idle cost",
		"SELECT EXISTS ("+sqlFile("sharing_offerings")+")", pgx.NamedArgs{"proposed": nil}))
}

func (t *Settler) idleMonth(month bill.Month) postgres.IdleMonth {
	return postgres.IdleMonth{DB: t.snapshot.Tx, ClusterID: t.snapshot.ClusterID, Month: month}
}

// Charged returns a month as it was charged, without its re-ratings and booked shares.
func (t *Settler) Charged(ctx context.Context, month bill.Month) (settlement.Month, error) {
	hours, err := t.idleMonth(month).Hours(ctx)
	return t.newMonth(ctx, settlement.Record{Period: month.Period(), Hours: hours}), err
}

func (t *Settler) newMonth(ctx context.Context, record settlement.Record) settlement.Month {
	return settlement.Month{
		Record: record, Selected: setOf(t.uids), Changes: map[string][]settlement.Change{},
		Charges: func(visit func(*settlement.Charge) error) error {
			var c settlement.Charge
			return t.idleMonth(record.Period.Month()).Charges(ctx, slices.Collect(maps.Keys(t.sharing)), t.uids, func(stored *postgres.IdleCharge) error {
				c = t.charge(stored)
				return visit(&c)
			})
		},
	}
}

// charge leaves the uid and the Offering empty if the Subscription is out of scope.
func (t *Settler) charge(stored *postgres.IdleCharge) settlement.Charge {
	c := settlement.Charge{SharesIdle: t.sharing[stored.OfferingVersionID], Usage: idle.Usage{
		VersionID: stored.VersionID, Start: stored.Start, Meter: stored.Meter, Quantity: stored.Quantity,
		Charged: rerating.Rate{Currency: stored.Currency},
	}}
	if book, recorded := t.books[stored.BookID]; recorded {
		c.Charged = rerating.RateOf(book, stored.Meter)
	}
	if v := t.versions[stored.VersionID]; v != nil {
		c.UID = v.UID
		c.Offering = v.Offering
	}
	return c
}

// Changes converts the quantities of a re-rating.
func (t *Settler) Changes(quantities []postgres.ReratedQuantity) []settlement.Change {
	changes := make([]settlement.Change, len(quantities))
	for i := range quantities {
		q := &quantities[i]
		changes[i] = settlement.Change{Charge: t.charge(&q.IdleCharge), Billed: q.Billed, Unbilled: q.Unbilled}
		changes[i].UID = q.UID
	}
	return changes
}

// Current returns a month as it stands. It returns a *bill.RefusalError if the month is
// closed and retention has dropped any of its charges.
func (t *Settler) Current(ctx context.Context, month bill.Month) (settlement.Month, error) {
	format := t.closes.Covering(month).FormatVersion
	if format != 0 {
		if err := t.snapshot.RequireBilled(ctx, month); err != nil {
			return settlement.Month{}, err
		}
	}
	m, err := t.Charged(ctx, month)
	if err != nil {
		return m, err
	}
	undo, err := t.snapshot.Reversals(ctx)
	if err != nil {
		return m, err
	}
	m.Waived = undo.Voids(idle.ID(month))
	m.Monthly = format == statement.MonthlyIdleFormat
	err = t.addHistory(ctx, &m, func(id string) bool { return !undo.Voids(id) }, nil)
	return m, err
}

// Recorded returns a month as the close of another, or of itself, settled it. Its error is
// that of Current.
func (t *Settler) Recorded(ctx context.Context, record settlement.Record, closed bill.Month) (settlement.Month, error) {
	m := t.newMonth(ctx, record)
	err := t.snapshot.RequireBilled(ctx, record.Period.Month())
	if err == nil {
		err = t.addHistory(ctx, &m, func(id string) bool { return slices.Contains(record.Reratings, id) }, new(closed.End()))
	}
	if err == nil {
		m.Through, err = t.snapshot.Cutoffs(ctx, closed)
	}
	return m, err
}

// addHistory adds the re-ratings in effect, and the shares billed before a time if given.
func (t *Settler) addHistory(ctx context.Context, m *settlement.Month, inEffect func(id string) bool, before *time.Time) error {
	s := t.snapshot
	all, err := s.AllReratings(ctx, m.Period.Month())
	if err != nil {
		return err
	}
	m.Reratings = []string{}
	for i := range all {
		r := &all[i]
		if !inEffect(r.ID) {
			continue
		}
		m.Reratings = append(m.Reratings, r.ID)
		m.Layers = append(m.Layers, &r.Layer)
		if r.HasQuantities {
			quantities, err := postgres.ReratedQuantities(ctx, s.Tx, s.ClusterID, r.ID)
			if err != nil {
				return err
			}
			m.Changes[r.ID] = t.Changes(quantities)
		}
	}
	m.Booked, err = postgres.All[settlement.Line](ctx, s.Tx, s.Query("the booked idle shares", sqlFile("booked_shares"),
		pgx.NamedArgs{"from": m.Period.From, "before": before, "uids": t.uids}))
	return err
}

// Changed returns the closed months that the next close settles again, oldest first: those
// with late charges, late idle cost or a re-rating since the last close. It cannot settle
// those in dropped, whose charges retention has deleted.
func (t *Settler) Changed(ctx context.Context) (months []settlement.Month, dropped []bill.Month, err error) {
	changed, dropped, err := changedMonths(ctx, t.snapshot, t.closes, false)
	for _, month := range changed {
		m, err := t.Current(ctx, month)
		if err != nil {
			return nil, nil, err
		}
		months = append(months, m)
	}
	return months, dropped, err
}
