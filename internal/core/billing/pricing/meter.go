package pricing

// A Meter is a billable dimension of an Offering.
type Meter string

// Meters, with their API values.
const (
	MeterSubscription Meter = "subscription"
	MeterCPUHour      Meter = "cpuHour"
	MeterGPUHour      Meter = "gpuHour"
	MeterRAMGbHour    Meter = "ramGbHour"
	MeterPVGbHour     Meter = "pvGbHour"
	MeterNetworkGb    Meter = "networkGb"
)

// Field returns the rate that prices the meter, or false for the subscription
// meter and unknown ones. Note that meter networkGb uses rate networkGiB.
func (m Meter) Field() (Field, bool) {
	switch m {
	case MeterCPUHour:
		return FieldCPUHour, true
	case MeterGPUHour:
		return FieldGPUHour, true
	case MeterRAMGbHour:
		return FieldRAMGbHour, true
	case MeterPVGbHour:
		return FieldPVGbHour, true
	case MeterNetworkGb:
		return FieldNetworkGiB, true
	case MeterSubscription:
		return "", false
	default:
		return "", false
	}
}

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

// Fields returns all rates in the order in which they are checked.
func Fields() []Field {
	return []Field{
		FieldCPUHour, FieldSpotCPUHour, FieldRAMGbHour, FieldSpotRAMGbHour, FieldPVGbHour, FieldGPUHour, FieldNetworkGiB,
	}
}
