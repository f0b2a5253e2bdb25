package preview

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/billing/sets"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// InFlight is the number of hours that are read from Prometheus at once.
const InFlight = 4

// A measuredHour holds a reading for each measured meter.
type measuredHour struct {
	start    time.Time
	readings []reading
	err      error
}

type reading struct {
	rows    []row
	summary series.Summary
}

// A row is a [series.Row]. It has minutes only if a Subscription can start or end within its hour.
type row struct {
	series.Key

	total   decimal.Decimal
	minutes charge.Minutes
}

// chargeUsage measures and charges the hours in order, and reports what it could not see.
func (r *run) chargeUsage(ctx context.Context) error {
	surveys := make([]*measure.Survey, len(r.catalog.measured))
	for i := range surveys {
		surveys[i] = r.catalog.measured[i].NewSurvey(r.Only)
	}
	dataFrom := r.Period.From
	err := r.eachHour(ctx, func(h *measuredHour) error {
		if h.start.Equal(dataFrom) && h.blank() {
			dataFrom = dataFrom.Add(hour.Length)
			return nil
		}
		for i, reading := range h.readings {
			if h.start.Equal(dataFrom) && dataFrom.After(r.Period.From) { // The data begins within this hour.
				reading.summary.Doubts = slices.DeleteFunc(reading.summary.Doubts, isGap)
			}
			surveys[i].AddHour(h.start, reading.summary)
			for _, row := range reading.rows {
				surveys[i].AddRow(row.Key, row.total)
			}
		}
		return r.chargeHour(h)
	})
	switch {
	case err != nil:
		return err
	case dataFrom.Equal(r.Period.To):
		r.warnf("Prometheus has no data for the meters in the period; check its retention, and that it is the right server")
	case dataFrom.After(r.Period.From):
		r.warnf("Prometheus's data begins in %s, so the first %d of %d hours have no usage; check its retention",
			collection.DescribeHours([]time.Time{dataFrom}), hoursBetween(r.Period.From, dataFrom), hoursBetween(r.Period.From, r.Period.To))
	}
	return r.warnOfMeters(ctx, surveys)
}

func hoursBetween(from, to time.Time) int { return int(to.Sub(from) / hour.Length) }

func isGap(d series.Doubt) bool { return d.AllNamespaces && d.Detail == series.EmptyHealth }

// blank reports whether the hour has neither series nor healthy exporters.
func (h *measuredHour) blank() bool {
	hasData := func(r reading) bool { return r.summary.Series > 0 || !slices.ContainsFunc(r.summary.Doubts, isGap) }
	return len(h.readings) > 0 && !slices.ContainsFunc(h.readings, hasData)
}

func (r *run) warnOfMeters(ctx context.Context, surveys []*measure.Survey) error {
	found := remarks{}
	for i, survey := range surveys {
		name := r.catalog.measured[i].name
		trial, err := survey.Trial(ctx, r.Period.To, r.catalog.meters[name].Unit)
		if err != nil {
			return err
		}
		for _, warning := range trial.Warnings {
			found.add(string(name), warning)
		}
	}
	r.warnOf("meter", found)
	return nil
}

// eachHour visits the hours in order, while it reads the next ones. No read outlives it.
func (r *run) eachHour(ctx context.Context, visit func(*measuredHour) error) error {
	var reads sync.WaitGroup
	defer reads.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	divided := r.dividedHours()
	all := hoursBetween(r.Period.From, r.Period.To)
	var queue []chan *measuredHour
	for done := range all {
		for len(queue) < min(InFlight, all-done) {
			start := r.Period.From.Add(time.Duration(done+len(queue)) * hour.Length)
			result := make(chan *measuredHour, 1)
			queue = append(queue, result)
			reads.Go(func() { result <- r.measureHour(ctx, start, divided[start.Unix()]) })
		}
		if r.Progress != nil {
			r.Progress(done, all)
		}
		h := <-queue[0]
		queue = queue[1:]
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if h.err != nil {
			return h.err
		}
		if err := visit(h); err != nil {
			return err
		}
	}
	return nil
}

// dividedHours returns, by Unix time, those in which a Subscription can start or end. A member of a
// set that is added later starts with the period, with a relative, or after another has ended.
func (r *run) dividedHours() map[int64]bool {
	divided := map[int64]bool{}
	for i := range r.payers.members {
		m := &r.payers.members[i]
		for _, t := range []time.Time{m.StartsAt, m.EndsAt, m.EndsAt.Add(sets.SettleTime)} {
			if h := hour.Of(t); !h.Equal(t) {
				divided[h.Unix()] = true
			}
		}
	}
	return divided
}

func (r *run) measureHour(ctx context.Context, start time.Time, divided bool) *measuredHour {
	h := &measuredHour{start: start}
	for i := range r.catalog.measured {
		m := &r.catalog.measured[i]
		var rows []row
		summary, err := m.Hour(ctx, series.Elapsed(start, r.Now), func(measured *series.Row) {
			kept := row{Key: measured.Key, total: measured.Total}
			if divided {
				kept.minutes = charge.EncodeMinutes(&measured.Minutes)
			}
			rows = append(rows, kept)
		})
		if err != nil {
			return &measuredHour{err: fmt.Errorf("meter %q: %w", m.name, err)}
		}
		h.readings = append(h.readings, reading{rows: rows, summary: summary})
	}
	return h
}
