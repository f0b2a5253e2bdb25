package metering

import (
	"context"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// lateSamples is what Prometheus has received for a counter's hours since they became final.
type lateSamples struct {
	count     *int64 // The samples of the hour that is about to become final; nil if unknown.
	carried   map[series.Key]decimal.Decimal
	rechecked []postgres.Recheck
}

// findLateSamples runs before hour h becomes final. A late sample of the previous hour is
// h's baseline, so its increase would be lost unless h carries it. That is common: cAdvisor
// dates its samples before the scrape. Late samples of older hours are only reported.
func (m *meterRun) findLateSamples(ctx context.Context, h time.Time) (lateSamples, error) {
	var late lateSamples
	previous := h.Add(-hour.Length)
	first := previous
	if !m.Settings.Limits.Finalizes(h.Add(hour.Length), m.Pinned, m.Started) {
		// Only the last hour that a run finalizes rechecks the whole lookback window.
		first = h.Add(-time.Duration(max(m.Settings.Limits.LookbackHours, 1)) * hour.Length)
	}
	for first.Before(h) && !m.comparable(first) {
		first = first.Add(hour.Length)
	}
	counts, err := m.meter.SampleCounts(ctx, first, h)
	if err != nil {
		return late, err
	}
	countOf := func(h time.Time) *int64 {
		if counts == nil {
			return nil
		}
		return new(counts[h.Unix()])
	}
	late.count = countOf(h)

	for older := first; older.Before(h); older = older.Add(hour.Length) {
		known := m.at(older).FinalSamples
		r := postgres.Recheck{Hour: older, Samples: countOf(older), Unbilled: true}
		counted := known != nil && r.Samples != nil
		switch {
		case !m.comparable(older) || counted && *r.Samples <= *known:
			continue
		case older.Equal(previous):
			if late.carried, r.Unbilled, err = m.shortfall(ctx, older); err != nil {
				return late, fmt.Errorf("cannot read the late samples of the hour before: %w", err)
			}
		case !counted:
			continue
		}
		late.rechecked = append(late.rechecked, r)
	}
	return late, nil
}

// comparable reports whether an hour is final and was measured as it would be now.
func (m *meterRun) comparable(h time.Time) bool {
	record := m.at(h)
	return record.SameSource && (record.State == collection.Final || record.State == collection.Empty)
}

// shortfall measures a final hour again and returns by how much its rows are too low. If
// others are too high, usage may have moved between them, and it only reports a doubt.
func (m *meterRun) shortfall(ctx context.Context, h time.Time) (missing map[series.Key]decimal.Decimal, doubtful bool, err error) {
	stored, err := m.ledger.Totals(ctx, m.Pool, h)
	if err != nil {
		return nil, false, err
	}
	missing = map[series.Key]decimal.Decimal{}
	_, err = m.meter.Usage(ctx, series.Window{Start: h, Minutes: charge.MinutesPerHour}, nil, func(row *series.Row) error {
		difference := row.Total.Sub(stored[row.Key])
		if difference.Sign() > 0 {
			missing[row.Key] = difference
		}
		if difference.Sign() >= 0 {
			delete(stored, row.Key)
		}
		return nil
	})
	if err != nil {
		return nil, false, err
	}
	for _, total := range stored {
		if total.Sign() > 0 {
			return nil, len(missing) > 0, nil
		}
	}
	return missing, false, nil
}
