package postgres

import (
	"encoding/binary"
	"io"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// dayDeltaColumns is the number of columns in sql/copy_day_deltas.sql.
const dayDeltaColumns = 12

// AllocationRows are the output of one or more [AllocationEncoder]s. Each function returns
// a new reader, without COPY header or trailer.
type AllocationRows struct {
	Count  int64
	From   func() io.Reader
	Deltas func() io.Reader
}

// An AllocationEncoder encodes the rows of a batch in binary COPY format while they are
// fetched, so that the transaction only has to forward bytes.
//
// For a fresh hour it also encodes the deltas of the daily rollup, which PostgreSQL would
// have to compute by reading the rows back. It sums only adjacent rows, to keep memory
// constant. OpenCost sorts by name, so the rows of a controller are mostly adjacent.
type AllocationEncoder struct {
	batch        Batch
	rows, deltas io.Writer

	buffer []byte
	delta  dayDelta
}

// A dayDelta sums rows of one controller that have the same duration.
type dayDelta struct {
	key   dayDeltaKey
	count int64

	cpuCores, gpus, ramBytes, pvByteHours, networkBytes decimal.Decimal
}

type dayDeltaKey struct {
	namespace, controllerKind, controller string

	microseconds int64 // The duration, at the precision of the stored timestamps.
}

// NewAllocationEncoder returns an encoder that writes to rows and deltas, which should be
// buffered.
func NewAllocationEncoder(b Batch, rows, deltas io.Writer) *AllocationEncoder {
	return &AllocationEncoder{batch: b, rows: rows, deltas: deltas}
}

// Encode writes one row. It returns the error of either writer.
func (e *AllocationEncoder) Encode(m *collection.Measurement) error {
	e.buffer = appendAllocation(e.buffer[:0], &e.batch, m)
	if _, err := e.rows.Write(e.buffer); err != nil {
		return err
	}
	if !e.batch.Fresh {
		return nil
	}

	key := dayDeltaKey{m.Namespace, m.ControllerKind, m.Controller, m.End.UnixMicro() - m.Start.UnixMicro()}
	if key != e.delta.key {
		if err := e.Flush(); err != nil {
			return err
		}
	}
	d := &e.delta
	d.key = key
	d.count++
	d.cpuCores = d.cpuCores.Add(m.CPUCores)
	d.gpus = d.gpus.Add(m.GPUsUsed)
	d.ramBytes = d.ramBytes.Add(m.RAMBytes)
	d.pvByteHours = d.pvByteHours.Add(m.PVByteHours)
	d.networkBytes = d.networkBytes.Add(m.SentBytes).Add(m.RecvBytes)
	return nil
}

// Flush writes the pending delta. It must be called after the last row.
func (e *AllocationEncoder) Flush() error {
	if e.delta.count == 0 {
		return nil
	}
	e.buffer = e.delta.appendTo(e.buffer[:0], &e.batch)
	e.delta = dayDelta{}
	_, err := e.deltas.Write(e.buffer)
	return err
}

// appendTo appends a row of day_deltas. It must agree with sql/add_staged_allocations.sql.
func (d *dayDelta) appendTo(to []byte, b *Batch) []byte {
	seconds := decimal.FromMicros(d.key.microseconds)
	cpuSeconds := seconds
	if b.rollsUpCPUOverWindow() && d.key.microseconds > 0 {
		cpuSeconds = decimal.FromMicros(time.Hour.Microseconds())
	}

	to = binary.BigEndian.AppendUint16(to, dayDeltaColumns)
	to = appendText(to, b.ClusterID)
	to = appendText(to, b.Aggregation)
	to = appendDate(to, b.Hour)
	to = appendText(to, d.key.namespace)
	to = appendText(to, d.key.controllerKind)
	to = appendText(to, d.key.controller)
	to = appendInt(to, d.count)
	for _, quantity := range [...]decimal.Decimal{d.cpuCores.Mul(cpuSeconds), d.gpus.Mul(seconds), d.ramBytes.Mul(seconds), d.pvByteHours, d.networkBytes} {
		to = appendNumeric(to, quantity)
	}
	return to
}
