package metering

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/spool"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

type doubtKey struct {
	namespace, class string
	cause            series.Cause
}

func keyOf(d series.Doubt) doubtKey {
	return doubtKey{namespace: d.Namespace, class: d.Class, cause: d.Cause}
}

func heldOf(doubts []series.Ruling) []series.Ruling {
	return slices.DeleteFunc(slices.Clone(doubts), func(d series.Ruling) bool { return !d.Held })
}

// A namespaceSet is in ascending order.
type namespaceSet []string

func (s namespaceSet) has(namespace string) bool {
	_, found := slices.BinarySearch(s, namespace)
	return found
}

func (s namespaceSet) hasAll(others namespaceSet) bool {
	return !slices.ContainsFunc(others, func(namespace string) bool { return !s.has(namespace) })
}

// heldIn returns the namespaces of the doubts that are held.
func heldIn(doubts []series.Ruling) (held namespaceSet) {
	for _, d := range doubts {
		if d.Held {
			held = append(held, d.Namespace)
		}
	}
	slices.Sort(held)
	return slices.Compact(held)
}

// heldAt returns the namespaces that are held in a settled hour.
func (m *meterRun) heldAt(h time.Time) namespaceSet { return heldIn(m.holds[h.Unix()]) }

// waiting returns the namespaces whose hour must wait for the one before; see [meterRun.held].
func (m *meterRun) waiting(h time.Time) namespaceSet {
	if m.meter.Kind != meter.Counter {
		return nil
	}
	return m.heldAt(h.Add(-hour.Length))
}

// planReviews reads the doubts and groups the held hours. A Counter's consecutive hours are one
// group, which is stored in one transaction: an increase can move from one of them to another.
func (m *meterRun) planReviews(ctx context.Context, oldest time.Time) error {
	doubts, err := m.ledger.OpenDoubts(ctx, m.Pool, oldest.Add(-hour.Length))
	if err != nil {
		return err
	}
	m.holds = map[int64][]series.Ruling{}
	m.late = map[int64][]series.Ruling{}
	for _, d := range doubts {
		into := m.late
		if d.Held {
			into = m.holds
		}
		into[d.Hour.Unix()] = append(into[d.Hour.Unix()], d.Ruling)
	}
	for _, unix := range slices.Sorted(maps.Keys(m.holds)) {
		h := time.Unix(unix, 0).UTC()
		if len(m.waiting(h)) == 0 {
			m.reviews = append(m.reviews, nil)
		}
		last := len(m.reviews) - 1
		m.reviews[last] = append(m.reviews[last], h)
	}
	return nil
}

// A review is a new measurement of the held namespaces of an hour.
type review struct {
	hour time.Time
	held namespaceSet
	rows *spool.File // In COPY format.

	usable  bool // It may replace what is stored.
	differs bool // Its rows are not the stored ones.
	found   []series.Doubt
	summary series.Summary // Of all namespaces.
}

// reviewNext reviews one group of held hours. A failure leaves the holds to the next run.
func (m *meterRun) reviewNext(ctx context.Context) error {
	hours := m.reviews[0]
	m.reviews = m.reviews[1:]
	failure, err := m.review(ctx, hours)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if failure != nil {
		m.noteFailure(hours[0], failure)
	}
	return err
}

func (m *meterRun) review(ctx context.Context, hours []time.Time) (failure, err error) {
	reviews := make([]*review, 0, len(hours))
	defer func() {
		for _, r := range reviews {
			r.rows.Close()
		}
	}()
	// In ascending order, samples that arrive in between cannot be counted twice.
	for _, h := range hours {
		rows, err := spool.New(rowsBuffer)
		if err != nil {
			return nil, err
		}
		r := &review{hour: h, held: m.heldAt(h), rows: rows}
		reviews = append(reviews, r)
		if failure := m.remeasure(ctx, r); failure != nil {
			return failure, nil
		}
	}
	if m.meter.Kind == meter.Counter {
		m.keepBeforeKept(reviews)
	}
	return m.storeReviews(ctx, reviews)
}

// remeasure fills in a review.
func (m *meterRun) remeasure(ctx context.Context, r *review) error {
	before := m.at(r.hour)
	if !before.Revisable {
		return nil
	}
	window := series.Elapsed(r.hour, m.Started)
	outages, err := m.meter.Outages(ctx, window)
	if err != nil {
		return err
	}
	stored := map[series.Key]postgres.StoredRow{}
	err = m.ledger.EachRow(ctx, m.Pool, r.hour, r.held, func(row *postgres.StoredRow) error {
		stored[row.Key] = *row
		return nil
	})
	if err != nil {
		return err
	}
	carried, err := m.carriedInto(ctx, r, stored)
	if err != nil {
		return err
	}

	var encoded []byte
	r.summary, err = m.meter.Usage(ctx, window, carried, func(row *series.Row) error {
		if !r.held.has(row.Namespace) {
			return nil
		}
		old := stored[row.Key]
		delete(stored, row.Key)
		r.differs = r.differs || old.Minutes != charge.EncodeMinutes(&row.Minutes) || !old.Carried.Equal(row.Carried)
		encoded = m.ledger.AppendRow(encoded[:0], r.hour, row)
		_, err := r.rows.Write(encoded)
		return err
	})
	if err != nil {
		return err
	}
	r.differs = r.differs || len(stored) > 0
	r.found = slices.DeleteFunc(slices.Concat(outages, r.summary.Doubts), func(d series.Doubt) bool { return d.AllNamespaces || !r.held.has(d.Namespace) })

	// An edited query has other samples, but a healthy hour cannot turn unhealthy unless data is lost.
	lost := before.SameSource && r.summary.Samples < before.Samples || anyGeneral(outages) && before.Doubt != collection.Unhealthy
	r.usable = !lost
	return nil
}

// carriedInto returns what a Counter's held namespaces carry from the previous hour: as much as
// before, or more if further samples have arrived.
func (m *meterRun) carriedInto(ctx context.Context, r *review, stored map[series.Key]postgres.StoredRow) (map[series.Key]decimal.Decimal, error) {
	carried := map[series.Key]decimal.Decimal{}
	for key, row := range stored {
		if row.Carried.Sign() > 0 {
			carried[key] = row.Carried
		}
	}
	previous := r.hour.Add(-hour.Length)
	if m.meter.Kind != meter.Counter || !m.comparable(previous) || m.heldAt(previous).hasAll(r.held) {
		return carried, nil
	}
	drifted, err := m.driftsOf(ctx, previous)
	if err != nil {
		return nil, err
	}
	for key, amount := range drifted.takeShortfall() {
		if r.held.has(key.Namespace) && amount.Cmp(carried[key]) > 0 {
			carried[key] = amount
		}
	}
	return carried, nil
}

// keepBeforeKept keeps a Counter's stored rows if those of the next hour stay, because these may
// include an increase that late samples have moved out of it.
func (m *meterRun) keepBeforeKept(reviews []*review) {
	for i, r := range slices.Backward(reviews) {
		if i+1 < len(reviews) {
			next := reviews[i+1]
			r.usable = r.usable && next.usable && next.held.hasAll(r.held)
			continue
		}
		r.usable = r.usable && !m.at(r.hour.Add(hour.Length)).Settled()
	}
}

// revise returns what a review leaves of its hour, and whether that differs from what is stored.
// waiting are the namespaces that stay held in the previous hour.
func (m *meterRun) revise(r *review, waiting namespaceSet) (postgres.Revision, bool) {
	before := m.at(r.hour)
	holds := m.holds[r.hour.Unix()]
	after := postgres.Revision{Hour: r.hour, Namespaces: r.held, Samples: before.Samples, Uncounted: before.Uncounted}
	expired := m.Settings.Limits.HoldExpired(r.hour, m.Started)
	waiting = slices.DeleteFunc(slices.Clone(waiting), func(namespace string) bool { return !r.held.has(namespace) })
	if !r.usable {
		after.Doubts = series.HoldAgain(holds, waiting, expired)
		return after, !slices.EqualFunc(holds, after.Doubts, series.Ruling.Equal)
	}

	after.Doubts = series.Hold(r.found, waiting, expired)
	if r.differs {
		after.Usage = r.rows.Reader()
	}
	if before.SameSource {
		after.Samples = r.summary.Samples
	}
	if uncounted := r.summary.Uncounted.Amount; uncounted.Cmp(before.Uncounted) > 0 {
		after.Uncounted = uncounted
	}
	return after, r.differs || !after.Uncounted.Equal(before.Uncounted) || !slices.EqualFunc(holds, after.Doubts, series.Ruling.Equal)
}

func (m *meterRun) storeReviews(ctx context.Context, reviews []*review) (failure, err error) {
	var revisions []postgres.Revision
	var changed []*review
	var waiting namespaceSet
	for _, r := range reviews {
		revision, differs := m.revise(r, waiting)
		waiting = heldIn(revision.Doubts)
		if differs {
			revisions = append(revisions, revision)
			changed = append(changed, r)
		}
	}
	if len(revisions) == 0 {
		return nil, nil
	}

	ctx, cancel := context.WithTimeout(ctx, m.Settings.Timeouts.DatabaseInsert)
	defer cancel()
	if err := m.ledger.Revise(ctx, m.Pool, revisions, m.Started); err != nil {
		return classifyWrite(err)
	}
	for i, r := range revisions {
		m.outcome.addReview(m.at(r.Hour), &r, changed[i].summary)
		m.outcome.addDoubts(r.Hour, m.holds[r.Hour.Unix()], r.Doubts)
		m.holds[r.Hour.Unix()] = heldOf(r.Doubts)
	}
	return nil, nil
}
