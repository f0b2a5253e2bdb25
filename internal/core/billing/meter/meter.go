// Package meter defines the sources of charges: the fee, the built-in usage meters and custom ones.
// Other code loops over meters or looks them up, and names none of them.
package meter

import (
	"cmp"
	"slices"
	"strings"
)

// A Name identifies a meter, or the fee, in the API and in stored charges. There, a custom
// meter's name can be followed by a class; see [Name.WithClass].
type Name string

// The fee and the built-in meters.
const (
	Subscription Name = "subscription"
	CPUHour      Name = "cpuHour"
	GPUHour      Name = "gpuHour"
	RAMGbHour    Name = "ramGbHour"
	PVGbHour     Name = "pvGbHour"
	NetworkGb    Name = "networkGb"
)

// Example is the meter that help texts show.
const Example = CPUHour

// A Definition says how a meter is measured and shown.
type Definition struct {
	Name Name
	Rate string // The PriceBook field that prices it. Empty for the fee.

	Unit        string // The unit that is priced, as FOCUS spells it.
	Title       string
	DisplayUnit string
	Rank        int // The position on the web page and in messages.

	// ValueUnit is the unit of the stored values, and Divisor is how many of them make
	// one Unit: within an hour for a total, and for an hour for an average.
	ValueUnit string
	Divisor   int64

	// Average is true if a value is an average over time, and false if it is a total.
	Average bool

	// OverWindow is true if OpenCost may take the average over the whole hour instead of
	// the workload's run time.
	OverWindow bool

	// Requestable is true for node capacity, which pods request and which can be idle.
	Requestable bool
}

const gibibyte = 1 << 30

// table is in the order of a Subscription's charges.
var table = []Definition{
	{Name: Subscription, Unit: "Units", Title: "Fee", DisplayUnit: "× the fee"},
	{
		Name: CPUHour, Rate: "cpuHour", Unit: "Core-Hours", Title: "CPU", DisplayUnit: "core-hours", Rank: 1,
		ValueUnit: "cores", Divisor: 1, Average: true, OverWindow: true, Requestable: true,
	},
	{
		Name: GPUHour, Rate: "gpuHour", Unit: "GPU-Hours", Title: "GPU", DisplayUnit: "GPU-hours", Rank: 3,
		ValueUnit: "GPUs", Divisor: 1, Average: true, Requestable: true,
	},
	{
		Name: RAMGbHour, Rate: "ramGbHour", Unit: "GiB-Hours", Title: "Memory", DisplayUnit: "GiB-hours", Rank: 2,
		ValueUnit: "bytes", Divisor: gibibyte, Average: true, Requestable: true,
	},
	{
		Name: PVGbHour, Rate: "pvGbHour", Unit: "GiB-Hours", Title: "Storage", DisplayUnit: "GiB-hours", Rank: 4,
		ValueUnit: "byte-hours", Divisor: gibibyte,
	},
	{
		Name: NetworkGb, Rate: "networkGiB", Unit: "GiB", Title: "Network", DisplayUnit: "GiB", Rank: 5,
		ValueUnit: "bytes", Divisor: gibibyte,
	},
}

// SumPerUnit returns how much of a sum of values makes one Unit. Averages are summed as
// value × seconds.
func (d *Definition) SumPerUnit() int64 {
	const secondsPerHour = 3600
	if d.Average {
		return d.Divisor * secondsPerHour
	}
	return d.Divisor
}

// Lookup returns the definition of a name, or the zero Definition.
func Lookup(name Name) Definition {
	if i := index(name); i < len(table) {
		return table[i]
	}
	return Definition{}
}

// Known reports whether name is one of [Sources].
func Known(name Name) bool { return index(name) < len(table) }

// Compare orders names as [Sources] does, followed by all others in alphabetical order.
func Compare(a, b Name) int { return cmp.Or(cmp.Compare(index(a), index(b)), cmp.Compare(a, b)) }

func index(name Name) int {
	for i := range table {
		if table[i].Name == name {
			return i
		}
	}
	return len(table)
}

// Sources returns what can be charged: the fee, then the usage meters.
func Sources() []Name {
	names := make([]Name, len(table))
	for i := range table {
		names[i] = table[i].Name
	}
	return names
}

// Ranked returns [Sources] by Rank.
func Ranked() []Name {
	return slices.SortedFunc(slices.Values(Sources()), func(a, b Name) int { return cmp.Compare(Lookup(a).Rank, Lookup(b).Rank) })
}

// Requestable returns the meters that have requests and idle cost, by Rank.
func Requestable() []Name { return slices.Clone(requestable) }

var requestable = slices.DeleteFunc(Ranked(), func(n Name) bool { return !Lookup(n).Requestable })

// Join formats at least two names as "a, b or c".
func Join(names []Name, conjunction string) string {
	words := make([]string, len(names))
	for i, name := range names {
		words[i] = string(name)
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}
