package unbilled

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A ledger is what is known about the hours of the custom meters in a period.
type ledger struct {
	query     postgres.CustomQuery
	history   meter.History
	catalog   meter.Catalog // Each meter as it was in its last hour with usage.
	lifetimes map[meter.Name]postgres.Hours
	entries   map[ledgerKey]postgres.MeterHour
	dropped   postgres.DroppedSeries
}

type ledgerKey struct {
	meter meter.Name
	hour  int64 // Unix time.
}

func readLedger(ctx context.Context, snap *store.Snapshot, p bill.Period) (*ledger, error) {
	history, err := postgres.MeterHistory(ctx, snap.Tx, snap.ClusterID)
	if err != nil {
		return nil, err
	}
	catalog := history.Catalog(p.To.Add(-time.Nanosecond))
	l := &ledger{
		query:   postgres.CustomQuery{ClusterID: snap.ClusterID, Meters: slices.Sorted(maps.Keys(catalog)), First: p.From, End: p.To},
		history: history, catalog: catalog, entries: map[ledgerKey]postgres.MeterHour{},
	}
	if len(catalog) == 0 {
		return l, nil
	}
	if l.lifetimes, err = postgres.MeterLifetimes(ctx, snap.Tx, snap.ClusterID); err != nil {
		return nil, err
	}
	if l.dropped, err = postgres.ReadDroppedSeries(ctx, snap.Tx, l.query); err != nil {
		return nil, err
	}
	entries, err := postgres.MeterHours(ctx, snap.Tx, l.query)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		l.entries[ledgerKey{meter: e.Meter, hour: e.Hour.Unix()}] = e
		if m, used := l.usedAs(e); used {
			l.catalog[e.Meter] = m
		}
	}
	return l, nil
}

// usedAs describes the meter of an entry, and reports whether the hour can have usage.
func (l *ledger) usedAs(e postgres.MeterHour) (meter.Custom, bool) {
	m := l.history.OfVersion(e.Meter, e.VersionID)
	return m, e.RowCount > 0 || m.Kind == meter.Declared
}

// replaced reports whether an hour has usage that cannot be added to that of the later hours.
func (l *ledger) replaced(name meter.Name, h time.Time) bool {
	m, used := l.usedAs(l.at(name, h))
	return used && !m.Comparable(l.catalog[name])
}

// at returns the zero entry for an hour that is not recorded.
func (l *ledger) at(name meter.Name, h time.Time) postgres.MeterHour {
	return l.entries[ledgerKey{meter: name, hour: h.Unix()}]
}

// measured returns the meters that Prometheus measures.
func (l *ledger) measured() []meter.Name {
	return slices.DeleteFunc(slices.Clone(l.query.Meters), func(m meter.Name) bool { return l.catalog[m].Kind == meter.Declared })
}

// facts describes the hour of a custom meter that starts at h, as it was collected.
func (l *ledger) facts(name meter.Name, h time.Time) collection.HourFacts {
	entry := l.at(name, h)
	lifetime := l.lifetimes[name]
	deleted := !lifetime.End.IsZero() && !h.Before(lifetime.End)
	return collection.HourFacts{CustomMeter: true, State: entry.State, Doubt: entry.Doubt, Doubted: entry.Doubted, Held: entry.Held, NotExpected: h.Before(lifetime.First) || deleted}
}

// verdict returns the verdict on the hour of a custom meter that starts at h.
func (l *ledger) verdict(name meter.Name, h time.Time) collection.Verdict {
	facts := l.facts(name, h)
	if l.dropped.Has(name, h) {
		facts.Rows = collection.RowsDropped
	}
	return facts.Verdict()
}

// gaps returns the gaps of each meter in hours.
func (l *ledger) gaps(hours []storedHour) (gaps []Gap) {
	for _, name := range l.query.Meters {
		for _, gap := range gapsWith(hours, func(h storedHour) GapReason { return l.gapReason(name, h.Hour) }) {
			gap.Meter = name
			gaps = append(gaps, gap)
		}
	}
	return gaps
}

func (l *ledger) gapReason(name meter.Name, h time.Time) GapReason {
	switch {
	case l.replaced(name, h):
		return Replaced
	case l.catalog[name].Kind == meter.Declared:
		return ""
	}
	return gapReason(l.verdict(name, h))
}

// batches returns the queries that read the series of the settled hours, newest first, until
// they cover maxRows. It records in covered which hours they read and which they skip.
func (l *ledger) batches(hours []storedHour, maxRows int64, covered coverage) (queries []postgres.CustomQuery) {
	var rows int64
	measured := l.measured()
	last := map[meter.Name]int{} // The index of each meter's latest query.
	for _, h := range slices.Backward(hours) {
		full := rows >= maxRows
		for _, name := range measured {
			e := l.at(name, h.Hour)
			if !e.Settled() {
				continue
			}
			readable := !full && !l.dropped.Has(name, h.Hour) && !l.replaced(name, h.Hour)
			covered.add(h.Hour, readable)
			if !readable {
				continue
			}
			rows += e.RowCount
			end := h.Hour.Add(hour.Length)
			if i, found := last[name]; found && queries[i].First.Equal(end) && queries[i].End.Sub(end) < maxBatchHours*hour.Length {
				queries[i].First = h.Hour
				continue
			}
			last[name] = len(queries)
			queries = append(queries, postgres.CustomQuery{ClusterID: l.query.ClusterID, Meters: []meter.Name{name}, First: h.Hour, End: end})
		}
	}
	return queries
}

// declaredChanges returns the hours in which the price of a declared meter may change:
// with its PriceBook, or with the month.
func (l *ledger) declaredChanges() (changes []time.Time) {
	for h := l.query.First; h.Before(l.query.End); h = h.Add(hour.Length) {
		month, _ := charge.Month.Span(h)
		if h.Equal(month) || slices.ContainsFunc(l.query.Meters, func(m meter.Name) bool {
			return l.catalog[m].Kind == meter.Declared && l.at(m, h).BookID != l.at(m, h.Add(-hour.Length)).BookID
		}) {
			changes = append(changes, h)
		}
	}
	return changes
}

// A coverage holds, by Unix time, the hours that have final usage.
type coverage map[int64]hourCoverage

type hourCoverage struct{ read, skipped bool }

func (c coverage) add(h time.Time, read bool) {
	before := c[h.Unix()]
	c[h.Unix()] = hourCoverage{read: before.read || read, skipped: before.skipped || !read}
}

func (c coverage) addPeriod(p bill.Period) {
	for h := p.From; h.Before(p.To); h = h.Add(hour.Length) {
		c.add(h, true)
	}
}

// count returns the number of hours of which any meter was read, and of which any was skipped.
func (c coverage) count() (read, skipped int) {
	for _, h := range c {
		if h.read {
			read++
		}
		if h.skipped {
			skipped++
		}
	}
	return read, skipped
}
