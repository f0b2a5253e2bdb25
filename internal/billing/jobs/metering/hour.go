package metering

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/spool"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

const rowsBuffer = 256 << 10

// A measuredHour is an hour that was read from Prometheus and is not stored yet.
type measuredHour struct {
	postgres.Measurement

	summary series.Summary
}

// collect measures and stores one hour. It returns failure if only this hour failed, and err if
// the run must stop.
func (m *meterRun) collect(ctx context.Context, h time.Time) (failure, err error) {
	before := m.at(h)
	if m.held(h) && before.State == collection.Open && before.SameSource && !before.UpdatedAt.Before(h.Add(hour.Length)) {
		return nil, nil // It is measured again when it can become final.
	}
	rows, err := spool.New(rowsBuffer)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	after, failure := m.measure(ctx, h, rows)
	if failure != nil {
		return failure, nil
	}
	switch {
	case after.Doubt != "" && before.SameSource && after.Samples < before.Samples:
		// Prometheus has lost samples that were already stored, so keep the stored rows.
		after.Rows = before.Rows
		after.Samples = before.Samples
		after.Digest = before.Digest
		after.Rechecked = nil
	case !bytes.Equal(after.Digest, before.Digest):
		after.Usage = rows.Reader()
	}
	if after.State == collection.Final && after.Rows == 0 {
		after.State = collection.Empty
	}
	if !changes(before, after) {
		return nil, nil
	}

	ctx, cancel := context.WithTimeout(ctx, m.Settings.Timeouts.DatabaseInsert)
	defer cancel()
	if err := m.ledger.Store(ctx, m.Pool, &after.Measurement); err != nil {
		return classifyWrite(err)
	}
	m.hours[h.Unix()] = after.MeasuredHour
	for _, r := range after.Rechecked {
		record := m.at(r.Hour)
		record.FinalSamples = r.Samples
		if r.Unbilled {
			record.Doubt = cmp.Or(record.Doubt, collection.ArrivedLate)
		}
		m.hours[r.Hour.Unix()] = record
	}
	m.holds[h.Unix()] = heldOf(after.Doubts)
	m.searched = m.searched || after.Settled()
	m.outcome.add(before, after)
	m.outcome.addDoubts(h, nil, after.Doubts)
	return nil, nil
}

// classifyWrite returns the error of a write as failure if only its hours are affected, and as err
// if the run must stop. It is neither if another run has settled them.
func classifyWrite(cause error) (failure, err error) {
	switch {
	case errors.Is(cause, postgres.ErrSettled):
		return nil, nil
	case postgres.IsDataError(cause):
		return cause, nil
	}
	return nil, cause
}

// changes reports whether the ledger's record must be written.
func changes(before postgres.MeasuredHour, after *measuredHour) bool {
	end := after.Hour.Add(hour.Length)
	return after.Usage != nil || before.UpdatedAt.Before(end) && !after.UpdatedAt.Before(end) ||
		before.State != after.State || before.Doubt != after.Doubt || before.BookID != after.BookID || before.VersionID != after.VersionID
}

// measure decides the next state of an hour and writes its rows in COPY format.
func (m *meterRun) measure(ctx context.Context, h time.Time, rows io.Writer) (*measuredHour, error) {
	window := series.Elapsed(h, m.Started)
	outages, err := m.meter.Outages(ctx, window)
	if err != nil {
		return nil, err
	}

	before := m.at(h)
	entry := collection.Entry{Hour: h, State: before.State, Doubt: before.Doubt, HasOpen: before.Rows > 0}
	if before.Doubt != "" {
		entry.DoubtedAt = &before.UpdatedAt
	}
	after := &measuredHour{Measurement: postgres.Measurement{
		MeasuredHour: postgres.MeasuredHour{Hour: h, BookID: m.bookID(h), VersionID: m.ledger.VersionID, UpdatedAt: m.Started, SameSource: true, Revisable: true},
		SumPerUnit:   m.meter.SumPerUnit(),
	}}
	after.State, after.Doubt = m.Settings.Limits.MeterState(entry, !anyGeneral(outages), m.Pinned, m.Started)
	if m.held(h) || m.checkRates(h) != nil {
		after.State = collection.Open
	}

	var late lateSamples
	if after.State == collection.Final {
		if late, err = m.findLateSamples(ctx, h); err != nil {
			return nil, err
		}
		after.FinalSamples = late.count
		after.Rechecked = late.rechecked
	}

	var encoded []byte
	digest := sha256.New()
	out := io.MultiWriter(rows, digest)
	after.summary, err = m.meter.Usage(ctx, window, late.carried, func(row *series.Row) error {
		encoded = m.ledger.AppendRow(encoded[:0], h, row)
		_, err := out.Write(encoded)
		return err
	})
	if err != nil {
		return nil, err
	}
	after.Rows = after.summary.Rows
	after.Samples = after.summary.Samples
	after.Digest = digest.Sum(nil)
	after.Uncounted = after.summary.Uncounted.Amount
	if after.State == collection.Final {
		after.Doubts = series.Hold(slices.Concat(outages, after.summary.Doubts), m.waiting(h), m.Settings.Limits.HoldExpired(h, m.Started))
	}
	return after, nil
}

// anyGeneral reports whether a doubt cannot be traced to namespaces.
func anyGeneral(doubts []series.Doubt) bool {
	return slices.ContainsFunc(doubts, func(d series.Doubt) bool { return d.AllNamespaces })
}
