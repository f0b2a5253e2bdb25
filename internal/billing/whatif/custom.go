package whatif

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// customPrices name the custom meters of an Offering that layers change in some hours. Classes are
// known only from the usage, so their prices are looked up when they occur.
type customPrices struct {
	names  []meter.Name  // The meters and classes that are repriced.
	meters charge.Meters // Their meters, without margins.
}

func (in *inputs) newCustomPrices(stored *storedOffering, stack rerating.Stack, sources []meter.Name, hour time.Time) *customPrices {
	c := &customPrices{}
	for _, name := range sources {
		if meter.Known(name) || !stack.MayChange(hour, name, stored.name, stored.terms) {
			continue
		}
		c.names = append(c.names, name)
		in.customMeters[name.Meter()] = true
		if !c.meters.Cover(name) {
			c.meters = append(c.meters, charge.Meter{Name: name.Meter()})
		}
	}
	if len(c.names) == 0 {
		return nil
	}
	return c
}

// A customRange is consecutive hours in which a Subscription's custom meters are repriced alike.
type customRange struct {
	hours    postgres.Hours
	version  *version
	offering *offering
}

// noteCustom records that the selected hour needs the usage of custom meters.
func (s *subscription) noteCustom() {
	if s.offering.custom == nil || s.active.Ended() && !s.hour.Before(s.active.DeactivatedAt) {
		return
	}
	end := s.hour.Add(hour.Length)
	if n := len(s.custom) - 1; n >= 0 && s.custom[n].version == s.version && s.custom[n].offering == s.offering && s.custom[n].hours.End.Equal(s.hour) {
		s.custom[n].hours.End = end
		return
	}
	s.custom = append(s.custom, customRange{postgres.Hours{First: s.hour, End: end}, s.version, s.offering})
}

// repriceCustom adds the charges of the ranges that the Subscriptions have noted in p.
func (r *repricer) repriceCustom(ctx context.Context, p bill.Period, selected []*subscription) error {
	q := postgres.SelectionQuery{ClusterID: r.snapshot.ClusterID, Hours: postgres.Hours{First: p.From, End: p.To}}
	var ranges []customRange
	for _, s := range selected {
		for _, c := range s.custom {
			ranges = append(ranges, c)
			q.Subscriptions = append(q.Subscriptions, postgres.CustomSubscription{
				UID: s.uid, VersionID: c.version.id, Active: s.active, Hours: c.hours, Meters: c.offering.custom.meters,
			})
		}
	}
	if len(ranges) == 0 {
		return nil
	}
	savepoint, err := r.snapshot.Tx.Begin(ctx)
	if err != nil {
		return fmt.Errorf("cannot read the usage of custom meters: %w", err)
	}
	defer func() { _ = savepoint.Rollback(ctx) }() // Reverts the settings. A failure ends the transaction.
	if err := postgres.PrepareInlineUsage(ctx, savepoint); err != nil {
		return err
	}
	stream := objects.OpenCustomUsage(ctx, savepoint, q)
	defer stream.Close()
	for i, c := range ranges {
		for start := c.hours.First; start.Before(c.hours.End); start = start.Add(hour.Length) {
			usage, err := stream.Take(i, start)
			if err != nil {
				return c.version.subscription.cannotReprice(start, err)
			}
			if err := r.priceCustom(c, start, usage); err != nil {
				return c.version.subscription.cannotReprice(start, err)
			}
		}
	}
	return stream.Err()
}

// priceCustom adds the charges of one hour at the original and the proposed prices.
func (r *repricer) priceCustom(c customRange, start time.Time, usage objects.CustomUsage) error {
	o := c.offering
	stack := c.version.subscription.stack // Others that share o can be covered for fewer hours.
	r.noteAdded(c, start)
	bySource := map[meter.Name][]charge.Usage{}
	// A declared meter that no Offering charged may have no PriceBook for the hour.
	declared := slices.DeleteFunc(usage.Uncharged, func(u charge.Usage) bool { return r.catalog[u.Meter.Meter()].Kind != meter.Declared })
	for _, u := range slices.Concat(usage.Charged, declared) {
		if o.reprices(u.Meter) {
			bySource[u.Meter] = append(bySource[u.Meter], u)
		}
	}
	for source, parts := range bySource {
		id := parts[0].BookID
		if r.selects(start) {
			r.customBooks.add(source, id)
		}
		meters := [sides]charge.Meters{original: o.storedOffering.terms.Custom}
		if m, charged := stack.CustomMeter(start, source, o.name, o.storedOffering.terms); charged {
			meters[proposed] = charge.Meters{m}
		}
		books := [sides]charge.PriceBooks{r.books, {id: stack.CustomBook(start, source, r.books[id])}}
		for at := range sides {
			rows, err := meters[at].CustomRows(start, parts, books[at])
			if err != nil {
				return err
			}
			if len(rows) == 0 {
				continue
			}
			l := c.version.subscription.line(c.version, source, rows[0].Currency)
			if err := l.addComputed(rows[0], at); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *line) addComputed(row charge.Row, at side) error {
	if at == proposed {
		l.quantity[at].Add(&l.quantity[at], charge.DecimalQuantity(row.Quantity))
	}
	return addTo(row.Amount, &l.computed[at])
}

// A meterSet holds PriceBook ids or Unix times by meter or source.
type meterSet map[meter.Name]map[int64]bool

func (s meterSet) add(name meter.Name, n int64) {
	if s[name] == nil {
		s[name] = map[int64]bool{}
	}
	s[name][n] = true
}

// noteAdded records the measured meters that the proposal adds to an hour. The hour's charges
// became final without waiting for them.
func (r *repricer) noteAdded(c customRange, start time.Time) {
	if !r.selects(start) || len(c.version.sources) == 0 {
		return
	}
	for _, m := range c.offering.custom.meters {
		if !c.offering.storedOffering.terms.Custom.Cover(m.Name) && r.catalog[m.Name].Kind != meter.Declared {
			r.addedMeters.add(m.Name, start.Unix())
		}
	}
}

// requireSettled refuses to add a custom meter for hours whose usage may still change.
func (r *repricer) requireSettled(ctx context.Context) error {
	if len(r.addedMeters) == 0 {
		return nil
	}
	lifetimes, err := postgres.MeterLifetimes(ctx, r.snapshot.Tx, r.snapshot.ClusterID)
	if err != nil {
		return err
	}
	names := slices.Sorted(maps.Keys(r.addedMeters))
	entries, err := postgres.MeterHours(ctx, r.snapshot.Tx, postgres.CustomQuery{ClusterID: r.snapshot.ClusterID, Meters: names, First: r.selection.From, End: r.selection.To})
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.Settled() {
			delete(r.addedMeters[e.Meter], e.Hour.Unix())
		}
	}
	var blockers []bill.Blocker
	for _, name := range names {
		open := slices.DeleteFunc(slices.Sorted(maps.Keys(r.addedMeters[name])), func(unix int64) bool { return unix < lifetimes[name].First.Unix() })
		if len(open) > 0 {
			start := time.Unix(open[0], 0).UTC().Format("2006-01-02T15")
			blockers = append(blockers, bill.Blocker{
				Reason: ReasonUsageNotFinal, Subject: start,
				Message: fmt.Sprintf("The file adds the meter %s to an Offering, and its usage of this hour may still change. Wait for it, or add --to %s.", name, start),
			})
		}
	}
	return bill.Refuse(blockers...)
}
