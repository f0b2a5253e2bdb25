package unbilled

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// addCustom adds the usage of custom meters in hours, which must be consecutive. It reads
// the series of the newest hours until it has maxRows, and records in covered what it read.
func (t *tally) addCustom(ctx context.Context, l *ledger, hours []storedHour, maxRows int64, covered coverage) error {
	if len(l.catalog) == 0 || len(hours) == 0 {
		return nil
	}
	spans, err := readSpans(ctx, t.snap, hours)
	if err != nil {
		return err
	}
	t.onlyCustom = !slices.ContainsFunc(spans, func(s span) bool { return len(s.Meters) > 0 })
	if err := t.addDeclared(ctx, l, spans, covered); err != nil {
		return err
	}
	batches := l.batches(hours, maxRows, covered)
	if len(batches) == 0 {
		return nil
	}
	index, err := indexSources(ctx, t.snap, spans)
	if err != nil {
		return err
	}
	for _, q := range batches {
		err := postgres.EachSeries(ctx, t.snap.Tx, q, t.scope.Namespaces, func(s *charge.Series) error { return t.addSeries(s, index) })
		if err != nil {
			return err
		}
	}
	return nil
}

// indexSources reads the usage sources of the spans, for finding those that select a workload.
func indexSources(ctx context.Context, snap *store.Snapshot, spans []span) (charge.SourceIndex[*span], error) {
	index := charge.SourceIndex[*span]{}
	return index, eachSources(ctx, snap, spans, func(s *span, sources []charge.Source) {
		for _, source := range sources {
			index.Add(source, s)
		}
	})
}

// eachSources calls visit with the usage sources of each span.
func eachSources(ctx context.Context, snap *store.Snapshot, spans []span, visit func(*span, []charge.Source)) error {
	byVersion := map[int64][]*span{}
	for i := range spans {
		byVersion[spans[i].VersionID] = append(byVersion[spans[i].VersionID], &spans[i])
	}
	return postgres.SubscriptionSources(ctx, snap.Tx, snap.ClusterID, slices.Collect(maps.Keys(byVersion)), func(id int64, text []byte) error {
		var given []v1alpha1.UsageSource
		if err := json.Unmarshal(text, &given); err != nil {
			return fmt.Errorf("cannot read the usage sources of version %d: %w", id, err)
		}
		for _, s := range byVersion[id] {
			visit(s, objects.Sources(given))
		}
		return nil
	})
}

// addSeries adds one hour of a series.
func (t *tally) addSeries(s *charge.Series, index charge.SourceIndex[*span]) error {
	return eachSelection(s, index, func(selection charge.Selection, payers []Subscription) {
		if !t.addPooled(s.Namespace, s.Hour, selection) {
			t.addSelection(s.Namespace, selection, payers, bill.Period{From: s.Hour, To: s.Hour.Add(hour.Length)})
		}
	})
}

// eachSelection splits one hour of a series at the minutes in which the Subscriptions that select
// it start or end, so that each part has fixed payers.
func eachSelection(s *charge.Series, index charge.SourceIndex[*span], visit func(charge.Selection, []Subscription)) error {
	var owners []*span
	if s.Namespace != "" {
		owners = slices.DeleteFunc(index.Owners(s.Workload), func(o *span) bool { return s.Hour.Before(o.FirstWindow) || !s.Hour.Before(o.EndWindow) })
	}
	cuts := make([]int, 0, 2+2*len(owners))
	for _, o := range owners {
		first, end := charge.ActiveMinutes(o.Active, s.Hour)
		cuts = append(cuts, first, end)
	}
	cuts = slices.Compact(slices.Sorted(slices.Values(append(cuts, 0, charge.MinutesPerHour))))
	for i, from := range cuts[:len(cuts)-1] {
		quantity, err := s.Quantity(from, cuts[i+1])
		if err != nil {
			return err
		}
		selection := charge.Selection{Usage: charge.Usage{Meter: s.Source, BookID: s.BookID, Quantity: quantity}, NoNamespace: s.Namespace == ""}
		var payers []Subscription
		for _, o := range owners {
			if first, end := charge.ActiveMinutes(o.Active, s.Hour); first <= from && from < end {
				selection.Payers = append(selection.Payers, o.custom)
				payers = append(payers, o.Subscription)
			}
		}
		visit(selection, payers)
	}
	return nil
}

// addSelection adds usage of a custom meter in hours of one month.
func (t *tally) addSelection(namespace string, s charge.Selection, payers []Subscription, p bill.Period) {
	s.Month, _ = charge.Month.Span(p.From)
	t.namespaces[namespace] = true
	t.claims.Add(s, len(payers) > 0, t.books)
	if leak, involved, found := s.Leak(t.books); found {
		subscriptions := make([]Subscription, len(involved))
		for n, i := range involved {
			subscriptions[n] = payers[i]
		}
		t.item(keyOf(namespace, s.Meter, leak.Reason, subscriptions)).add(leak, p, subscriptions)
	}
}

// addDeclared adds the quantities that Subscriptions declared for their final hours. No pool has
// them, because they are no cost of the platform.
func (t *tally) addDeclared(ctx context.Context, l *ledger, spans []span, covered coverage) error {
	uids := uidsOf(spans)
	declarations, err := postgres.Declarations(ctx, t.snap.Tx, t.snap.ClusterID, uids)
	if err != nil {
		return err
	}
	if len(declarations) == 0 {
		return nil
	}
	watermarks, err := postgres.Watermarks(ctx, t.snap.Tx, t.snap.ClusterID, uids)
	if err != nil {
		return err
	}
	changes := l.declaredChanges()
	for i := range spans {
		s := &spans[i]
		history := declarations[s.UID]
		if len(history) == 0 || !t.scope.Contains(s.namespace()) {
			continue
		}
		final := bill.Period{From: s.FirstWindow, To: slices.MinFunc([]time.Time{s.EndWindow, watermarks[s.UID].Add(hour.Length)}, time.Time.Compare)}
		for _, p := range steadyPeriods(final, s, history, changes) {
			quantities := charge.Declared(history, s.Active, p.From)
			maps.DeleteFunc(quantities, func(source meter.Name, _ *big.Rat) bool { return l.replaced(source.Meter(), p.From) })
			for source, quantity := range quantities {
				var meters charge.Meters // A quantity for any other meter is not charged.
				if l.catalog[source.Meter()].Kind == meter.Declared {
					meters = s.custom
				}
				quantity.Mul(quantity, big.NewRat(int64(p.To.Sub(p.From)/hour.Length), 1))
				usage := charge.Usage{Meter: source, BookID: l.at(source.Meter(), p.From).BookID, Quantity: quantity}
				t.addSelection(s.namespace(), charge.Selection{Usage: usage, Payers: []charge.Meters{meters}}, []Subscription{s.Subscription}, p)
				covered.addPeriod(p)
			}
		}
	}
	return nil
}

// steadyPeriods splits p into ranges of hours that have the same declared quantities.
// It also splits it at each of changes.
func steadyPeriods(p bill.Period, s *span, history []charge.Declaration, changes []time.Time) (periods []bill.Period) {
	cuts := append(slices.Clone(changes), p.To)
	for _, d := range append([]charge.Declaration{{From: s.Active.ActivatedAt}, {From: cmp.Or(s.Active.DeactivatedAt, p.To)}}, history...) {
		cuts = append(cuts, hour.Of(d.From), hour.Of(d.From).Add(hour.Length))
	}
	slices.SortFunc(cuts, time.Time.Compare)
	for _, cut := range cuts {
		if cut.After(p.From) && !cut.After(p.To) {
			periods = append(periods, bill.Period{From: p.From, To: cut})
			p.From = cut
		}
	}
	return periods
}
