package pricing

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Field names a rate of a PriceBook.
type Field string

// Rates, with their API field names. Spot rates are only passed to OpenCost; no
// meter uses them.
const (
	FieldCPUHour       Field = "cpuHour"
	FieldSpotCPUHour   Field = "spotCPUHour"
	FieldRAMGbHour     Field = "ramGbHour"
	FieldSpotRAMGbHour Field = "spotRAMGbHour"
	FieldPVGbHour      Field = "pvGbHour"
	FieldGPUHour       Field = "gpuHour"
	FieldNetworkGiB    Field = "networkGiB"
)

// Fields returns all rates in the order in which they are checked and hashed.
func Fields() []Field {
	return []Field{
		FieldCPUHour, FieldSpotCPUHour, FieldRAMGbHour, FieldSpotRAMGbHour, FieldPVGbHour, FieldGPUHour, FieldNetworkGiB,
	}
}

// FieldOf returns the rate that prices a meter, or false for the fee and unknown meters.
func FieldOf(m meter.Name) (Field, bool) {
	f := Field(meter.Lookup(m).Rate)
	return f, f != ""
}

// Charged reports whether the rate prices a meter.
func (f Field) Charged() bool {
	return slices.ContainsFunc(meter.Sources(), func(m meter.Name) bool { return meter.Lookup(m).Rate == string(f) })
}
