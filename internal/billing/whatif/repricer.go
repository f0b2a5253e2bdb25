package whatif

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// A repricer recomputes stored charges at proposed prices, for one Compute call. As a
// check, it also recomputes them at the original prices: they are "reproduced" if that
// gives the stored amounts. Its memory grows with the length of the period only by the
// hourly quantities that change while idle cost is shared.
type repricer struct {
	*inputs

	snapshot *store.Snapshot
	usage    *usageMatcher
	acc      charge.Accumulator

	loader *month.Loader

	sharesIdle       bool // A selected Subscription shares idle cost.
	countsQuantities bool // Any Subscription of the cluster shares idle cost.

	// countsBilled makes totals include the quantities of built-in meters. That is slower,
	// and only re-ratings and monthly terms need them.
	countsBilled bool

	before, after *bill.Grouping
	totals        totals
	quantities    []postgres.ReratedQuantity
	kept          keptHours

	// The hours that the proposal is for, and the PriceBooks that priced them.
	selection bill.Period
	booksUsed map[int64]bool

	newlyMetered map[time.Time]bool // The hours in which a fee-only Subscription gets a meter.

	customBooks meterSet // Like booksUsed, for each source of a custom meter.
	addedMeters meterSet // The hours in which a Subscription gets a measured custom meter.

	usageCharged bool            // Repriced usage has stored amounts.
	owners       []*subscription // Of the allocation that is being read.
}

// keptHours describes the Subscription hours that were not reproduced, for example because their
// usage data is gone. They keep their stored amounts.
type keptHours struct {
	count int
	first string

	// The same for those of them with amounts that a re-rating must reprice.
	charged      int
	firstCharged string
}

func newRepricer(ctx context.Context, s *store.Snapshot, q Request, proposal *rerating.Layer) (*repricer, error) {
	if len(q.By) == 0 {
		q.By = []bill.Key{bill.BySubscription, bill.ByMeter}
	}
	in, err := loadInputs(ctx, s, q, proposal)
	if err != nil {
		return nil, err
	}
	options, err := q.Prices.LoaderOptions()
	if err != nil {
		return nil, err
	}
	for name, o := range proposal.Offerings {
		if o.Terms.ShareIdle {
			options.ProposedSharing = append(options.ProposedSharing, name)
		}
	}
	r := &repricer{
		inputs: in, snapshot: s, before: bill.NewGrouping(q.By), after: bill.NewGrouping(q.By), selection: q.Period,
		booksUsed: map[int64]bool{}, newlyMetered: map[time.Time]bool{}, totals: totals{}, customBooks: meterSet{}, addedMeters: meterSet{},
		countsBilled: in.monthly || slices.ContainsFunc(slices.Collect(maps.Values(q.Prices.Offerings)), hasMonthlyTerms),
	}
	if r.loader, err = month.NewLoader(ctx, s, options); err != nil {
		return nil, err
	}
	if r.sharesIdle, err = r.loader.SharesIdle(ctx, r.selected()); err != nil {
		return nil, err
	}
	r.countsQuantities = r.sharesIdle
	if r.sharesIdle || in.uids == nil {
		return r, nil
	}
	// The quantities of the selected Subscriptions affect the shares of all others.
	if r.countsQuantities, err = r.loader.ClusterSharesIdle(ctx); err != nil {
		return nil, err
	}
	return r, nil
}

// run reprices the sources of each Subscription in p under layers, oldest first.
func (r *repricer) run(ctx context.Context, p bill.Period, layers []*rerating.Layer) (err error) {
	cuts := append(slices.DeleteFunc(rerating.Boundaries(layers), func(t time.Time) bool { return !t.After(p.From) || !t.Before(p.To) }), p.To)
	for _, s := range r.subscriptions { // Finds the meters to read.
		s.stack = rerating.StackOf(layers, s.uid)
		for _, from := range slices.Concat([]time.Time{p.From}, cuts[:len(cuts)-1]) {
			s.enter(from)
			for _, o := range r.offeringsOf(s) {
				r.variant(o, s)
			}
		}
	}
	if r.countsQuantities {
		for _, m := range meter.Requestable() { // Other owners of an allocation may charge by request.
			if r.meters[m] {
				r.requested[m] = true
			}
		}
	}
	if r.usage, err = newUsageMatcher(ctx, r.snapshot, p, r.inputs); err != nil {
		return err
	}
	if err := r.snapshot.RequireSeries(ctx, p, slices.Collect(maps.Keys(r.customMeters))); err != nil {
		return err
	}
	for from := p.From; from.Before(p.To); {
		day := bill.Period{From: from, To: cuts[0]}
		if _, midnight := charge.Day.Span(from); midnight.Before(day.To) {
			day.To = midnight
		} else {
			cuts = cuts[1:]
		}
		if err := r.repriceDay(ctx, day); err != nil {
			return err
		}
		from = day.To
	}
	if !r.usageCharged || r.usage.found {
		return nil
	}
	return bill.Refuse(bill.Blocker{
		Reason: bill.ReasonDataDropped, Subject: p.String(),
		Message: fmt.Sprintf("usage was charged, but no allocation with the aggregation %q is stored; check OPENCOST_AGGREGATE and ALLOCATION_RETENTION_DAYS",
			r.snapshot.Aggregation),
	})
}

func (r *repricer) keptWarning() []string {
	if r.kept.count == 0 {
		return nil
	}
	return []string{fmt.Sprintf("charges that the stored usage does not reproduce keep their amounts (Subscription-hours: %d, first %s); "+
		"run verify for details", r.kept.count, r.kept.first)}
}

// repriceDay adds a day, or a part of one, to the result. Only Subscriptions whose daily
// sums are not reproduced are compared hour by hour.
func (r *repricer) repriceDay(ctx context.Context, day bill.Period) error {
	differing, err := r.reprice(ctx, day, r.subscriptions, r.uids)
	if err != nil {
		return err
	}
	if len(differing) == 0 {
		return nil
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
			r.kept.count++
			r.kept.first = cmp.Or(r.kept.first, s.describe(start))
			charged := s.keepUnreproduced()
			if charged && s.stack.Exact(start) {
				r.kept.charged++
				r.kept.firstCharged = cmp.Or(r.kept.firstCharged, s.describe(start))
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
		s.enter(p.From)
	}
	if err := r.readStored(ctx, p, uids); err != nil {
		return nil, fmt.Errorf("cannot read the charges of %s: %w", p, err)
	}
	if err := r.priceHours(ctx, p, selected); err != nil {
		return nil, err
	}
	if err := r.repriceCustom(ctx, p, selected); err != nil {
		return nil, err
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

// readStored adds the stored charges of p to their Subscriptions. The rare ones without a currency
// need a second query.
func (r *repricer) readStored(ctx context.Context, p bill.Period, uids []string) error {
	skipped, err := r.readCharges(ctx, sqlFile("charges"), p, uids)
	if err != nil {
		return err
	}
	if !skipped {
		return nil
	}
	_, err = r.readCharges(ctx, sqlFile("charges_without_currency"), p, uids)
	return err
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
		v := r.versions[c.SubscriptionVersionID]
		stored := r.offerings[c.OfferingVersionID]
		if v == nil || stored == nil {
			return errors.New("a charge run has just added a version; try again")
		}
		sum := c.Row
		hours := storedRange{first: c.First, last: c.Last, version: v, offering: r.variant(stored, v.subscription)}
		if sum.Currency == "" {
			skipped = true
			return nil
		}
		if sum.Amount > 0 && r.selects(p.From) {
			stored.charged[sum.Source] = true
		}
		if origin(sum.Source) == builtIn {
			r.usageCharged = r.usageCharged || sum.Amount > 0 && hours.offering.repriceUsage
			if !r.countsBilled {
				sum.Quantity = nil
			}
		}
		sum.Source = meter.Name(r.intern(string(sum.Source)))
		sum.Currency = r.intern(sum.Currency)
		sum.Details = *cmp.Or(c.Details, &charge.Details{})
		return hours.version.subscription.addStored(hours, sum)
	})
	return skipped, err
}

// priceHours adds the fees and the charges of built-in meters.
func (r *repricer) priceHours(ctx context.Context, p bill.Period, selected []*subscription) (err error) {
	var allocations *postgres.AllocationReader
	if q := r.usage.query; len(q.Meters) > 0 {
		if allocations, err = postgres.OpenAllocations(ctx, r.snapshot.Tx, q, postgres.Hours{First: p.From, End: p.To}); err != nil {
			return err
		}
		defer func() { err = cmp.Or(err, allocations.Close()) }()
	}
	for start := p.From; start.Before(p.To); start = start.Add(hour.Length) {
		if err := r.priceHour(allocations, start, selected); err != nil {
			return err
		}
	}
	return nil
}

func (r *repricer) priceHour(allocations *postgres.AllocationReader, start time.Time, selected []*subscription) error {
	end := start.Add(hour.Length)
	for _, s := range selected {
		s.selectHour(r.inputs, start, end)
		if s.metered && len(s.offering.terms[original].Meters) == 0 {
			r.newlyMetered[start] = true
		}
	}
	if allocations != nil {
		if err := r.tallyHour(allocations, start); err != nil {
			return err
		}
	}
	for _, s := range selected {
		s.metered = false
		if s.offering == nil {
			continue
		}
		for at := range sides {
			if err := s.priceHour(&r.acc, start, at); err != nil {
				return s.cannotReprice(start, err)
			}
		}
		s.noteCustom()
		if r.countsBilled {
			s.countBilled(&r.acc)
		}
		if r.countsQuantities && s.offering.repriceUsage {
			s.countQuantities(&r.acc)
		}
	}
	return nil
}

// tallyHour adds the allocations of the next hour to the Subscriptions that select them.
func (r *repricer) tallyHour(allocations *postgres.AllocationReader, start time.Time) error {
	selected := r.selects(start)
	noted := int64(-1)
	for a, err := range allocations.Next {
		if err != nil {
			return fmt.Errorf("cannot read the allocations of %s: %w", start.Format(time.RFC3339), err)
		}
		r.usage.found = true
		r.owners = r.owners[:0]
		for _, v := range r.usage.match(a) {
			s := v.subscription
			if s.version != v || s.offering == nil || !s.hour.Equal(start) {
				continue
			}
			r.owners = append(r.owners, s)
			if !s.metered {
				continue
			}
			for at := range s.offering.tallies {
				r.acc.Add(&s.usage[at], &a.Allocation, s.active, start)
			}
			if selected && a.BookID != noted {
				r.booksUsed[a.BookID] = true
				noted = a.BookID
			}
		}
		if r.countsQuantities {
			r.countUnbilled(&a.Allocation, start, r.owners)
		}
	}
	return nil
}

// selects reports whether the proposal is for an hour.
func (r *repricer) selects(start time.Time) bool {
	return !start.Before(r.selection.From) && start.Before(r.selection.To)
}

func (r *repricer) addToResult(s *subscription, day time.Time) error {
	r.quantities = append(r.quantities, s.pending...)
	for i := range s.lines {
		l := &s.lines[i]
		if err := r.totals.add(l); err != nil {
			return err
		}
		if l.stored == 0 && l.computed[proposed] == 0 {
			continue
		}
		before := bill.Entry{Version: l.version.properties, Meter: string(l.meter), Time: day, Currency: l.currency, Amount: bill.Micros(l.stored)}
		after := before
		after.Amount = bill.Micros(l.computed[proposed])
		if err := r.before.Add(before); err != nil {
			return err
		}
		if err := r.after.Add(after); err != nil {
			return err
		}
	}
	return nil
}
