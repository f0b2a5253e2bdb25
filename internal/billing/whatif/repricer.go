package whatif

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A repricer recomputes stored charges at proposed prices, for one Compute call. As a
// check, it also recomputes them at the original prices: they are "reproduced" if that
// gives the stored amounts. Its memory does not grow with the length of the period.
type repricer struct {
	*inputs

	snapshot *report.Snapshot
	usage    *usageMatcher
	acc      charge.Accumulator
	withIdle bool // The result includes idle shares.

	before, after *bill.Grouping
	charged       map[meter.Name]bool // The repriced usage meters that have stored amounts.

	// The count and the first of the Subscription hours that were not reproduced, for
	// example because their usage data is gone. They keep their stored amounts.
	keptHours int
	firstKept string
}

// repriceDay adds a day, or a part of one, to the result. Only Subscriptions whose daily
// sums are not reproduced are compared hour by hour.
func (r *repricer) repriceDay(ctx context.Context, day bill.Period) error {
	differing, err := r.reprice(ctx, day, r.subscriptions, r.uids)
	if err != nil || len(differing) == 0 {
		return err
	}
	uids := make([]string, len(differing))
	for i, s := range differing {
		uids[i] = s.uid
	}
	for start := day.From; start.Before(day.To); start = start.Add(hour.Length) {
		kept, err := r.reprice(ctx, bill.Period{From: start, To: start.Add(hour.Length)}, differing, uids)
		if err != nil {
			return err
		}
		for _, s := range kept {
			r.keptHours, r.firstKept = r.keptHours+1, cmp.Or(r.firstKept, s.describe(start))
			clear(s.pendingChanges)
			for i := range s.lines {
				s.lines[i].computed[proposed] = s.lines[i].stored
			}
			if err := r.addToResult(s, start); err != nil {
				return err
			}
		}
	}
	return nil
}

// reprice adds the Subscriptions whose charges in p are reproduced to the result, and
// returns the others. uids selects the same Subscriptions in SQL.
func (r *repricer) reprice(ctx context.Context, p bill.Period, selected []*subscription, uids []string) (differing []*subscription, err error) {
	for _, s := range selected {
		s.stored, s.lines = s.stored[:0], s.lines[:0]
		clear(s.pendingChanges)
	}
	skipped, err := r.readCharges(ctx, sqlFile("charges"), p, uids)
	if err == nil && skipped {
		_, err = r.readCharges(ctx, sqlFile("charges_without_currency"), p, uids)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the charges of %s: %w", p, err)
	}
	var allocations *postgres.AllocationReader
	if q := r.usage.query; len(q.Meters) > 0 {
		if allocations, err = postgres.OpenAllocations(ctx, r.snapshot.Tx, q, postgres.Hours{First: p.From, End: p.To}); err != nil {
			return nil, err
		}
		defer func() { err = cmp.Or(err, allocations.Close()) }()
	}
	for start := p.From; start.Before(p.To); start = start.Add(hour.Length) {
		if err := r.priceHour(allocations, start, selected); err != nil {
			return nil, err
		}
	}
	for _, s := range selected {
		if !s.reproduced() {
			differing = append(differing, s)
		} else if err := r.addToResult(s, p.From); err != nil {
			return nil, err
		}
	}
	return differing, nil
}

// readCharges adds the stored charges to their Subscriptions. It reports whether it
// skipped any because they have no currency.
func (r *repricer) readCharges(ctx context.Context, sql string, p bill.Period, uids []string) (skipped bool, err error) {
	type row struct {
		charge.Row
		postgres.Versions

		First, Last int64
		Details     *charge.Details
	}
	args := pgx.StrictNamedArgs{"cluster_id": r.snapshot.ClusterID, "from": p.From, "to": p.To, "uids": uids}
	err = postgres.Each(ctx, r.snapshot.Tx, postgres.NewQuery("", sql, args), func(c *row) error {
		sum, hours := c.Row, storedRange{first: c.First, last: c.Last}
		if hours.version, hours.offering = r.versions[c.SubscriptionVersionID], r.offerings[c.OfferingVersionID]; hours.version == nil || hours.offering == nil {
			return errors.New("a charge run has just added a version; try again")
		}
		if sum.Currency == "" {
			skipped = true
			return nil
		}
		if sum.Amount > 0 && hours.offering.charged != nil {
			hours.offering.charged[sum.Source] = true
		}
		if sum.Source != meter.Subscription && sum.Amount > 0 && hours.offering.repriceUsage {
			r.charged[sum.Source] = true
		}
		sum.Source, sum.Currency = meter.Name(r.intern(string(sum.Source))), r.intern(sum.Currency)
		sum.Details = *cmp.Or(c.Details, &charge.Details{})
		return hours.version.subscription.addStored(hours, sum)
	})
	return skipped, err
}

func (r *repricer) priceHour(allocations *postgres.AllocationReader, start time.Time, selected []*subscription) error {
	end := start.Add(hour.Length)
	for _, s := range selected {
		s.selectHour(start, end)
	}
	if allocations != nil {
		if err := r.tallyHour(allocations, start); err != nil {
			return err
		}
	}
	for _, s := range selected {
		if s.metered = false; s.offering == nil {
			continue
		}
		for at := range sides {
			if err := s.priceHour(&r.acc, start, at); err != nil {
				return fmt.Errorf("cannot reprice %s: %w", s.describe(start), err)
			}
		}
		if r.withIdle {
			s.countQuantities(&r.acc)
		}
	}
	return nil
}

// tallyHour adds the allocations of the next hour to the Subscriptions that select them.
func (r *repricer) tallyHour(allocations *postgres.AllocationReader, start time.Time) error {
	for a, err := range allocations.Next {
		if err != nil {
			return fmt.Errorf("cannot read the allocations of %s: %w", start.Format(time.RFC3339), err)
		}
		r.usage.found = true
		for _, v := range r.usage.match(a) {
			if s := v.subscription; s.metered && s.version == v {
				for at := range s.offering.tallies {
					r.acc.Add(&s.usage[at], &a.Allocation, s.active, start)
				}
			}
		}
	}
	return nil
}

func (r *repricer) addToResult(s *subscription, day time.Time) error {
	for name, change := range s.pendingChanges {
		s.changes.add(name, change)
	}
	for _, l := range s.lines {
		if l.stored == 0 && l.computed[proposed] == 0 {
			continue
		}
		before := bill.Entry{Version: l.version.properties, Meter: string(l.meter), Time: day, Currency: l.currency, Amount: bill.Micros(l.stored)}
		after := before
		after.Amount = bill.Micros(l.computed[proposed])
		if err := cmp.Or(r.before.Add(before), r.after.Add(after)); err != nil {
			return err
		}
	}
	return nil
}
