package metering

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// lateSamples is what Prometheus has received for a meter's hours since they became final.
type lateSamples struct {
	count     *int64 // A Counter's samples in the hour that is about to become final; nil if unknown.
	carried   map[series.Key]decimal.Decimal
	rechecked []postgres.Recheck
}

// A lateSearch looks for late samples before an hour becomes final.
type lateSearch struct {
	*meterRun
	lateSamples

	hour   time.Time
	counts map[int64]int64  // By Unix time. Nil unless Prometheus can count the samples.
	drifts map[int64]drifts // Of the hours that were measured again, by Unix time.
}

// findLateSamples runs before hour h becomes final. A Counter's late sample in the previous hour
// is h's baseline, so its increase would be lost unless h carries it. That is common: cAdvisor
// dates its samples before the scrape. Other late samples are only reported.
func (m *meterRun) findLateSamples(ctx context.Context, h time.Time) (lateSamples, error) {
	s := lateSearch{meterRun: m, hour: h, drifts: map[int64]drifts{}}
	first := h.Add(-hour.Length)
	if !m.searched || !m.Settings.Limits.Finalizes(h.Add(hour.Length), m.Pinned, m.Started) {
		// Only the first and the last hour that a run finalizes recheck the whole lookback window.
		first = h.Add(-time.Duration(max(m.Settings.Limits.LookbackHours, 1)) * hour.Length)
	}
	for first.Before(h) && !m.comparable(first) {
		first = first.Add(hour.Length)
	}
	if m.meter.Kind == meter.Counter {
		var err error
		if s.counts, err = m.meter.SampleCounts(ctx, first, h); err != nil {
			return lateSamples{}, err
		}
	}
	s.count = s.countOf(h)
	for older := first; older.Before(h); older = older.Add(hour.Length) {
		if !s.mayHaveGrown(older) {
			continue
		}
		if err := s.recheck(ctx, older); err != nil {
			return lateSamples{}, fmt.Errorf("cannot read the late samples of %s: %w", collection.DescribeHours([]time.Time{older}), err)
		}
	}
	return s.lateSamples, nil
}

// comparable reports whether an hour is final and was measured as it would be now.
func (m *meterRun) comparable(h time.Time) bool {
	record := m.at(h)
	return record.SameSource && (record.State == collection.Final || record.State == collection.Empty)
}

func (s *lateSearch) countOf(h time.Time) *int64 {
	if s.counts == nil {
		return nil
	}
	return new(s.counts[h.Unix()])
}

// carries reports whether the late samples of an hour can still be billed.
func (s *lateSearch) carries(older time.Time) bool {
	return s.meter.Kind == meter.Counter && older.Add(hour.Length).Equal(s.hour)
}

// mayHaveGrown reports whether an hour must be measured again. Without sample counts, that is
// done once in a run.
func (s *lateSearch) mayHaveGrown(older time.Time) bool {
	if !s.comparable(older) {
		return false
	}
	if known := s.at(older).FinalSamples; known != nil && s.counts != nil {
		return s.counts[older.Unix()] > *known
	}
	return s.carries(older) || !s.searched
}

func (s *lateSearch) recheck(ctx context.Context, older time.Time) error {
	r := postgres.Recheck{Hour: older, Samples: s.countOf(older)}
	doubts, err := s.lateUsage(ctx, older)
	switch {
	case errors.Is(err, series.ErrLimit):
		// The late series exceed a limit. Their amount is unknown, and no retry would tell.
		r.Unbilled = s.at(older).Doubt == ""
	case err != nil:
		return err
	}
	known := map[doubtKey]decimal.Decimal{}
	for _, d := range s.late[older.Unix()] {
		known[keyOf(d.Doubt)] = d.AtStake
	}
	doubts = slices.DeleteFunc(doubts, func(d series.Doubt) bool { return d.AtStake.Cmp(known[keyOf(d)]) <= 0 })
	r.Doubts = series.Hold(doubts, nil, true)
	r.Unbilled = r.Unbilled || len(r.Doubts) > 0
	if r.Unbilled || r.Samples != nil {
		s.rechecked = append(s.rechecked, r)
	}
	return nil
}

// lateUsage returns the usage of an hour that no hour bills. It sets what can be carried instead.
func (s *lateSearch) lateUsage(ctx context.Context, older time.Time) ([]series.Doubt, error) {
	own, err := s.measureAgain(ctx, older)
	if err != nil {
		return nil, err
	}
	if s.carries(older) {
		s.carried = own.takeShortfall()
		return own.unbilled(nil), nil
	}
	next := older.Add(hour.Length)
	if s.meter.Kind != meter.Counter || !s.comparable(next) {
		return own.unbilled(nil), nil
	}
	following, err := s.measureAgain(ctx, next)
	if err != nil {
		return nil, err
	}
	return own.unbilled(following), nil
}

func (s *lateSearch) measureAgain(ctx context.Context, h time.Time) (drifts, error) {
	if known, found := s.drifts[h.Unix()]; found {
		return known, nil
	}
	drifted, err := s.driftsOf(ctx, h)
	if err != nil {
		return nil, err
	}
	s.drifts[h.Unix()] = drifted
	return drifted, nil
}
