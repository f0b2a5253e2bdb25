package collection

import "github.com/provider-finops/provider-finops/internal/core/billing/meter"

// A Mismeasurement is a kind of allocation that lacks usage which a running container has.
// Its amounts are billed as they are.
type Mismeasurement int

// The kinds. A container that restarts is undercounted too, but its row resembles that of one
// that works in bursts.
const (
	NoCPU    Mismeasurement = iota // Memory without any CPU.
	NoMemory                       // CPU without any memory.
)

// Mismeasurements describes each kind.
var Mismeasurements = [...]struct {
	Reason          string     // The value of a metric's label.
	Meter           meter.Name // The meter that is billed too low.
	Problem, Remedy string
}{
	NoCPU: {
		Reason: "no_cpu", Meter: meter.CPUHour, Problem: "memory but no CPU usage",
		Remedy: "Unless these containers were idle, their CPU is not billed: OpenCost misses that of short-lived ones. Bill CPU with the CPU meter of examples/meters.",
	},
	NoMemory: {
		Reason: "no_memory", Meter: meter.RAMGbHour, Problem: "CPU but no memory usage",
		Remedy: "Their memory is not billed. Check container_memory_working_set_bytes in OpenCost's metrics source.",
	},
}

// MismeasuredRows counts allocations by kind.
type MismeasuredRows [len(Mismeasurements)]int64

// mismeasurement returns the kind of m, or false if it is plausible. An allocation with
// neither CPU nor memory is a volume or a pod that did not run.
func (m *Measurement) mismeasurement() (Mismeasurement, bool) {
	cpu := m.CPUCores.Sign() > 0
	memory := m.RAMBytes.Sign() > 0
	if cpu {
		return NoMemory, !memory
	}
	return NoCPU, memory
}
