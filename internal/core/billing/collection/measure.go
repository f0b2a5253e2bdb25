package collection

import (
	"cmp"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A Workload identifies the subject of an allocation. Name is unique within an hour and
// aggregation (OpenCost's grouping). Other fields are empty if the aggregation or
// OpenCost omits them.
type Workload struct {
	Name, Namespace, Pod, Container, Controller, ControllerKind string
}

// A Sample is an unvalidated allocation as OpenCost reports it.
type Sample struct {
	Workload

	Start, End time.Time
	Minutes    decimal.Decimal

	CPUCores decimal.Decimal // Average usage.
	RAMBytes decimal.Decimal // Average usage.
	GPUs     decimal.Decimal // Reserved.
	GPUUsage decimal.Decimal // Average utilization per device; see GPUsUsed.

	CPURequest, RAMRequest decimal.Optional // Averages from Start to End.

	Source DataSource

	PVByteHours, SentBytes, RecvBytes decimal.Decimal
}

// HasUsage reports whether the workload used any CPU or RAM.
func (s Sample) HasUsage() bool {
	return s.CPUCores.Sign() > 0 || s.RAMBytes.Sign() > 0
}

// A Measurement is a Sample normalized for storage: its interval lies within the
// hour and its quantities are non-negative.
type Measurement struct {
	Workload

	Start, End time.Time
	Minutes    decimal.Decimal

	CPUCores, RAMBytes, GPUs, GPUsUsed, PVByteHours, SentBytes, RecvBytes decimal.Decimal

	CPURequest, RAMRequest decimal.Optional
}

// Corrections counts anomalies in samples. They affect charges, so the collector
// reports them.
type Corrections struct {
	Negative int64 // Negative quantities that were clamped to zero.
	Clipped  int64 // Intervals that exceeded their hour or were reversed.
	IdleGPUs int64 // Workloads with GPUs but no GPU usage; they may be unmonitored.

	DroppedGPUs int64 // Workloads whose GPU usage is not billed because their GPU count is zero.

	FirstIdleGPU, FirstDroppedGPU string // Workload names, for events.

	Mismeasured      MismeasuredRows
	FirstMismeasured [len(Mismeasurements)]string
}

// Add adds the counts of o to c.
func (c *Corrections) Add(o Corrections) {
	c.Negative += o.Negative
	c.Clipped += o.Clipped
	c.IdleGPUs += o.IdleGPUs
	c.DroppedGPUs += o.DroppedGPUs
	c.FirstIdleGPU = cmp.Or(c.FirstIdleGPU, o.FirstIdleGPU)
	c.FirstDroppedGPU = cmp.Or(c.FirstDroppedGPU, o.FirstDroppedGPU)
	for kind, rows := range o.Mismeasured {
		c.Mismeasured[kind] += rows
		c.FirstMismeasured[kind] = cmp.Or(c.FirstMismeasured[kind], o.FirstMismeasured[kind])
	}
}

// Measure normalizes a sample of hour h. It clamps negative quantities to zero
// and clips the interval to the hour. A reversed interval becomes empty.
func Measure(s Sample, h time.Time) (Measurement, Corrections) {
	var c Corrections
	atLeastZero := func(d decimal.Decimal) decimal.Decimal {
		if d.Sign() < 0 {
			c.Negative++
			return decimal.Decimal{}
		}
		return d
	}

	m := Measurement{
		Workload:    s.Workload,
		Start:       clampToHour(s.Start, h),
		End:         clampToHour(s.End, h),
		Minutes:     atLeastZero(s.Minutes),
		CPUCores:    atLeastZero(s.CPUCores),
		RAMBytes:    atLeastZero(s.RAMBytes),
		GPUs:        atLeastZero(s.GPUs),
		PVByteHours: atLeastZero(s.PVByteHours),
		SentBytes:   atLeastZero(s.SentBytes),
		RecvBytes:   atLeastZero(s.RecvBytes),
		CPURequest:  decimal.Optional{Value: atLeastZero(s.CPURequest.Value), Known: s.CPURequest.Known},
		RAMRequest:  decimal.Optional{Value: atLeastZero(s.RAMRequest.Value), Known: s.RAMRequest.Known},
	}
	m.GPUsUsed = GPUsUsed(atLeastZero(s.GPUUsage), m.GPUs)
	if s.Source == SourceCollector && m.GPUs.Cmp(decimal.FromInt(1)) > 0 && s.GPUUsage.Sign() > 0 {
		m.GPUsUsed = s.GPUUsage // The collector source has already summed the container's devices.
	}

	if m.End.Before(m.Start) {
		m.End = m.Start
	}
	if !m.Start.Equal(s.Start) || !m.End.Equal(s.End) {
		c.Clipped++
	}
	if m.GPUs.Sign() > 0 && m.GPUsUsed.Sign() == 0 {
		c.IdleGPUs = 1
		c.FirstIdleGPU = s.Name
	}
	if s.GPUUsage.Sign() > 0 && m.GPUsUsed.Sign() == 0 {
		c.DroppedGPUs = 1
		c.FirstDroppedGPU = s.Name
	}
	if kind, found := m.mismeasurement(); found {
		c.Mismeasured[kind] = 1
		c.FirstMismeasured[kind] = s.Name
	}
	return m, c
}

// clampToHour clamps t to [h, h+1h].
func clampToHour(t, h time.Time) time.Time {
	end := h.Add(hour.Length)
	switch {
	case t.Before(h):
		return h
	case t.After(end):
		return end
	default:
		return t.UTC()
	}
}

// GPUsUsed returns the number of GPUs that a workload used. OpenCost reports the
// average utilization per reserved device, so it is multiplied by their number.
// An average above 1 cannot be a utilization and is treated as a device count.
func GPUsUsed(average, reserved decimal.Decimal) decimal.Decimal {
	if average.Cmp(decimal.FromInt(1)) <= 0 {
		return average.Mul(reserved)
	}
	return average
}
