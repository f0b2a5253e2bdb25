package report

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A usageCharge is a row of usage_charges.sql.
type usageCharge struct {
	VersionID, OfferingVersionID, BookID int64
	Source                               meter.Name
	Currency                             string
	Amount                               bill.Micros
	First, Last                          time.Time
}

// A chargedSpan is the hours of a day that one version of a Subscription and of its Offering
// were charged for.
type chargedSpan struct {
	postgres.CustomSubscription

	version *bill.Version
	builtIn charge.Meters
	charges []usageCharge
	usage   map[meter.Name]map[int64]weights // By source and PriceBook.
}

func (s *chargedSpan) add(u charge.Usage, w charge.Workload, shown bool) {
	if u.Quantity.Sign() <= 0 {
		return
	}
	if s.usage[u.Meter] == nil {
		s.usage[u.Meter] = map[int64]weights{}
	}
	kind, name := w.Owner()
	added := weight{origin: bill.WorkloadOrigin(w.Namespace, kind, name), hidden: !shown, value: charge.DecimalQuantity(u.Quantity)}
	ws := s.usage[u.Meter][u.BookID]
	if len(ws) == cap(ws) { // Series arrive by hour.
		ws = ws.merged()
		ws = slices.Grow(ws, len(ws))
	}
	s.usage[u.Meter][u.BookID] = append(ws, added)
}

func (o *originReader) readSpans(ctx context.Context, day bill.Period) ([]*chargedSpan, error) {
	r := o.entries
	charges, err := postgres.All[usageCharge](ctx, r.snapshot.Tx, r.snapshot.Query("the usage charges of "+day.String(), sqlFile("usage_charges"),
		pgx.NamedArgs{"from": day.From, "to": day.To, "uids": r.uids, "final_only": r.query.FinalOnly}))
	if err != nil {
		return nil, err
	}
	if len(charges) == 0 {
		return nil, nil
	}
	if err := o.readTerms(ctx, charges); err != nil {
		return nil, err
	}
	type spanKey struct{ versionID, offeringVersionID int64 }
	var spans []*chargedSpan
	byVersions := map[spanKey]*chargedSpan{}
	for _, c := range charges {
		key := spanKey{c.VersionID, c.OfferingVersionID}
		version := r.versions[c.VersionID]
		terms := o.terms[c.OfferingVersionID]
		if version == nil {
			continue // Reading the entries reports it.
		}
		s := byVersions[key]
		if s == nil {
			s = &chargedSpan{version: version, builtIn: terms.Meters, usage: map[meter.Name]map[int64]weights{}, CustomSubscription: postgres.CustomSubscription{
				UID: version.UID, VersionID: c.VersionID, Active: o.active[version.UID], Hours: postgres.Hours{First: c.First}, Meters: terms.Custom,
			}}
			spans = append(spans, s)
			byVersions[key] = s
		}
		if c.First.Before(s.Hours.First) {
			s.Hours.First = c.First
		}
		if end := c.Last.Add(hour.Length); end.After(s.Hours.End) {
			s.Hours.End = end
		}
		s.charges = append(s.charges, c)
	}
	return spans, nil
}

// readTerms caches the active periods, the custom meters and the terms of the charges' Offerings.
func (o *originReader) readTerms(ctx context.Context, charges []usageCharge) error {
	snap := o.entries.snapshot
	if o.active == nil {
		type row struct {
			tick.ActivePeriod

			UID string
		}
		o.active = map[string]tick.ActivePeriod{}
		err := postgres.Each(ctx, snap.Tx, snap.Query("the active periods", sqlFile("active_periods"), pgx.NamedArgs{"uids": o.entries.uids}), func(r *row) error {
			o.active[r.UID] = r.ActivePeriod
			return nil
		})
		if err != nil {
			return err
		}
		if o.meters, err = postgres.MeterHistory(ctx, snap.Tx, snap.ClusterID); err != nil {
			return err
		}
	}
	var unknown []int64
	for i := range charges {
		id := charges[i].OfferingVersionID
		if _, known := o.terms[id]; !known {
			unknown = append(unknown, id)
			o.terms[id] = charge.Terms{}
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	offerings, err := postgres.OfferingVersions(ctx, snap.Tx, snap.ClusterID, unknown)
	if err != nil {
		return err
	}
	for _, offering := range offerings {
		o.terms[offering.ID], _ = objects.RecordedTerms(offering) // Invalid terms charge nothing.
	}
	return nil
}

// A usageVisitor receives usage of a span. firstRan is no later than its start.
type usageVisitor func(s *chargedSpan, u charge.Usage, w charge.Workload, firstRan time.Time)

// readUsage sets the usage of the spans.
func (o *originReader) readUsage(ctx context.Context, day bill.Period, spans []*chargedSpan) error {
	snap := o.entries.snapshot
	var filter postgres.SourceFilter
	if o.entries.uids != nil {
		ids := make([]int64, len(spans))
		for i, s := range spans {
			ids[i] = s.VersionID
		}
		var err error
		if filter, err = postgres.ReadSourceFilter(ctx, snap.Tx, snap.ClusterID, ids); err != nil {
			return err
		}
	}
	// Deciding on a namespace needs the connection, so its usage waits for the end of the query.
	waiting := map[string][]func(store.Visibility){}
	visit := func(s *chargedSpan, u charge.Usage, w charge.Workload, firstRan time.Time) {
		add := func(v store.Visibility) { s.add(u, w, v.Shows(s.UID, firstRan)) }
		switch v, known := o.visibility[w.Namespace]; {
		case snap.Scope.Readable == nil:
			add(store.Visibility{Readable: true})
		case known:
			add(v)
		default:
			waiting[w.Namespace] = append(waiting[w.Namespace], add)
		}
	}
	hours := postgres.Hours{First: day.From, End: day.To}
	if err := readAllocations(ctx, snap, hours, filter, spans, visit); err != nil {
		return err
	}
	if err := readSeries(ctx, snap, hours, filter, spans, visit); err != nil {
		return err
	}
	for namespace, all := range waiting {
		v, err := snap.Visibility(ctx, namespace)
		if err != nil {
			return fmt.Errorf("cannot decide whether to name the workloads of a namespace: %w", err)
		}
		o.visibility[namespace] = v
		for _, add := range all {
			add(v)
		}
	}
	return nil
}

func readAllocations(ctx context.Context, s *store.Snapshot, hours postgres.Hours, filter postgres.SourceFilter, spans []*chargedSpan, visit usageVisitor) error {
	var metered []postgres.MeteredSubscription
	spans = slices.DeleteFunc(slices.Clone(spans), func(s *chargedSpan) bool {
		return !slices.ContainsFunc(s.charges, func(c usageCharge) bool { return meter.Known(c.Source) })
	})
	if len(spans) == 0 {
		return nil
	}
	for _, span := range spans {
		metered = append(metered, postgres.MeteredSubscription{
			VersionID: span.VersionID, Active: span.Active, FirstWindow: span.Hours.First, EndWindow: span.Hours.End, Meters: span.builtIn,
		})
	}
	queries, err := postgres.ChargedAggregations(ctx, s.Tx, postgres.Scope{ClusterID: s.ClusterID, Aggregation: s.Aggregation}, hours)
	if err != nil {
		return err
	}
	for _, q := range queries {
		q.Inline = slices.Values(metered)
		err := postgres.ReadWorkloadUsage(ctx, s.Tx, q, filter, func(u postgres.Usage) {
			for _, m := range u.Meters {
				visit(spans[u.SubscriptionIndex], m, u.Workload, u.Hour)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func readSeries(ctx context.Context, s *store.Snapshot, hours postgres.Hours, filter postgres.SourceFilter, spans []*chargedSpan, visit usageVisitor) error {
	q := postgres.SelectionQuery{ClusterID: s.ClusterID, Hours: hours}
	spans = slices.DeleteFunc(slices.Clone(spans), func(s *chargedSpan) bool { return len(s.Meters) == 0 })
	if len(spans) == 0 {
		return nil
	}
	for _, span := range spans {
		q.Subscriptions = append(q.Subscriptions, span.CustomSubscription)
	}
	return postgres.ReadWorkloadSeries(ctx, s.Tx, q, filter, func(series *postgres.SelectedSeries) error {
		span := spans[series.SubscriptionIndex]
		quantity, err := series.Quantity(charge.ActiveMinutes(span.Active, series.Hour))
		if err != nil {
			return err
		}
		quantity.Mul(quantity, big.NewRat(series.Copies, 1))
		visit(span, charge.Usage{Meter: series.Source, BookID: series.BookID, Quantity: quantity}, series.Workload, series.Hour)
		return nil
	})
}
