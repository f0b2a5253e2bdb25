package metering

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// maxSlowFailures is how often a meter may time out or exceed a limit in one run. Its
// remaining hours then wait for the next.
const maxSlowFailures = 2

// A meterRun collects the hours of one meter in ascending order.
type meterRun struct {
	*run

	meter   measure.Meter
	refusal error // Why the meter cannot be measured at all.
	unit    string
	object  *corev1.ObjectReference // Nil if the CustomMeter is gone.
	ledger  postgres.MeterLedger

	first, last time.Time                       // The first and last hour in which the meter exists.
	hours       map[int64]postgres.MeasuredHour // The ledger by Unix time, kept up to date.
	due         []time.Time

	holds, late map[int64][]series.Ruling // The held doubts and the late samples by Unix time, kept up to date.
	reviews     [][]time.Time             // The held hours that are left to review; see planReviews.
	searched    bool                      // The run has looked for late samples in the lookback window.

	failedBefore, slowFailures int
	outcome                    outcome
}

// plan gives up the hours beyond the backfill limit and selects the due ones.
func (m *meterRun) plan(ctx context.Context) error {
	oldest := m.Settings.Limits.Oldest(m.Pinned)
	end := m.last.Add(hour.Length)
	missed, err := m.ledger.GiveUp(ctx, m.Pool, m.first, hour.Earlier(oldest, end), m.Started)
	if err != nil {
		return err
	}
	m.reportMissed(ctx, missed)

	records, err := m.ledger.Hours(ctx, m.Pool, oldest.Add(-hour.Length))
	if err != nil {
		return err
	}
	m.hours = map[int64]postgres.MeasuredHour{}
	for _, record := range records {
		m.hours[record.Hour.Unix()] = record
		if record.State == collection.Failed && !record.Settled() {
			m.failedBefore++
		}
	}
	for h := hour.Later(oldest, m.first); h.Before(end); h = h.Add(hour.Length) {
		if !m.at(h).Settled() {
			m.due = append(m.due, h)
		}
	}
	return m.planReviews(ctx, oldest)
}

func (m *meterRun) at(h time.Time) postgres.MeasuredHour { return m.hours[h.Unix()] }

// collectNext reviews some held hours or collects one hour, and reports whether more are due. A
// failed hour is no error.
func (m *meterRun) collectNext(ctx context.Context) (bool, error) {
	// A slow review leaves the other attempt to the hours that are not settled.
	if len(m.reviews) > 0 && m.refusal == nil && m.slowFailures == 0 {
		return true, m.reviewNext(ctx)
	}
	m.due = slices.DeleteFunc(m.due, func(h time.Time) bool {
		// After a slow failure, the other attempt goes to an hour that has not been slow yet.
		return m.slowFailures >= maxSlowFailures || m.slowFailures > 0 && wasSlow(m.at(h))
	})
	if len(m.due) == 0 {
		return false, nil
	}
	h := m.due[0]
	m.due = m.due[1:]

	failure := m.refusal
	if failure == nil {
		var err error
		if failure, err = m.collect(ctx, h); err != nil {
			return false, err
		}
	}
	if ctx.Err() != nil {
		return false, context.Cause(ctx) // Do not record a cancellation as a failed hour.
	}
	failure = cmp.Or(failure, m.checkRates(h))
	if failure == nil {
		return true, nil
	}
	m.noteFailure(h, failure)
	return true, m.ledger.Fail(ctx, m.Pool, h, m.bookID(h), failure, m.Started)
}

func (m *meterRun) noteFailure(h time.Time, failure error) {
	if slices.ContainsFunc(slowErrors, func(slow error) bool { return errors.Is(failure, slow) }) {
		m.slowFailures++
	}
	m.Log.Error(failure, "Cannot collect hour; the next run retries it", "meter", m.ledger.Meter, "hour", h.Format(time.RFC3339))
	m.outcome.fail(h, failure)
}

var slowErrors = []error{measure.ErrTimeout, series.ErrLimit}

func wasSlow(h postgres.MeasuredHour) bool {
	return h.State == collection.Failed && slices.ContainsFunc(slowErrors, func(slow error) bool { return strings.Contains(h.LastError, slow.Error()) })
}

// held reports whether an hour must wait for the one before it. Late samples in a gap move
// a counter's increase to the earlier hour, so it would be billed twice otherwise.
func (m *meterRun) held(h time.Time) bool {
	return m.meter.Kind == meter.Counter && h.After(m.first) && !m.at(h.Add(-hour.Length)).Settled()
}

// checkRates fails if a rate of the hour does not suit the meter. Such an hour is measured, but
// stays unrated and unsettled, so that the corrected PriceBook prices it.
func (m *meterRun) checkRates(h time.Time) error {
	row := m.book.At(h)
	if row == nil {
		return nil
	}
	measured := meter.Custom{Name: m.ledger.Meter, Kind: m.meter.Kind, Unit: m.unit}
	for _, rate := range m.versions[row.ID].Custom {
		if problem := pricing.PeriodProblem(measured, rate.PerMonth); rate.Meter == measured.Name && problem != "" {
			return fmt.Errorf("cannot use PriceBook %s: %s", m.book.Key, problem)
		}
	}
	return nil
}

// bookID returns the PriceBook version that prices an hour, or zero.
func (m *meterRun) bookID(h time.Time) int64 {
	if row := m.book.At(h); row != nil && m.checkRates(h) == nil {
		return row.ID
	}
	return 0
}
