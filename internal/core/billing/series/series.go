// Package series turns Prometheus samples into the usage of a custom meter: per workload
// and class, a value for each minute of an hour. All arithmetic is exact.
//
// A gauge contributes its value at the end of each minute. A counter contributes each
// increase to the minute of the later sample, and never more than it counted: what is
// uncertain is left out and reported in [Summary].
package series

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// Labels with a fixed meaning.
const (
	NameLabel      = "__name__"
	NamespaceLabel = "namespace"
)

// A Label is a name and a value that is not empty.
type Label struct{ Name, Value string }

// Labels identify a series. They are sorted by name.
type Labels []Label

// Get returns the value of a label, or "".
func (ls Labels) Get(name string) string {
	for _, l := range ls {
		if l.Name == name {
			return l.Value
		}
	}
	return ""
}

// String formats the labels for a message: the name and the workload, or else the first few.
func (ls Labels) String() string {
	const most = 4
	var parts []string
	for _, l := range ls {
		workload := l.Name == NamespaceLabel || l.Name == "pod" || l.Name == "container"
		if l.Name != NameLabel && len(parts) < most && (workload || len(ls) <= most+1 || ls.Get(NamespaceLabel) == "") {
			parts = append(parts, fmt.Sprintf("%s=%.80q", printable(l.Name), l.Value))
		}
	}
	return printable(ls.Get(NameLabel)) + "{" + strings.Join(parts, ", ") + "}"
}

func printable(name string) string { return strings.Trim(fmt.Sprintf("%.80q", name), `"`) }

// A Sample is a value that is not negative.
type Sample struct {
	At    int64 // Unix milliseconds.
	Value decimal.Decimal
}

// An InvalidSample is NaN, infinite, negative or too large.
type InvalidSample struct {
	At   int64
	Text string
}

// A Series is one result of a query. Its samples are in ascending order of time.
type Series struct {
	Labels  Labels
	Samples []Sample
	Invalid []InvalidSample
}

// A Definition is the Prometheus source of a CustomMeter.
type Definition struct {
	Kind           meter.Kind // Gauge or Counter.
	Query          string
	ClassLabel     string
	Divisor        decimal.Decimal // Zero means 1.
	HealthQuery    string
	StartTimeQuery string
	IgnoreLabels   []string
	DistinctLabels []string
	NamespaceLabel string // Empty means the constant NamespaceLabel.
	SubtractQuery  string
	MinimumQuery   string // Per second, in the unit of the counter.
}

// Owner returns the label that names the namespace which a series is billed to.
func (d *Definition) Owner() string { return cmp.Or(d.NamespaceLabel, NamespaceLabel) }

// SumPerUnit returns how much of a sum of minutes makes one unit.
func (d *Definition) SumPerUnit() decimal.Decimal {
	divisor := d.Divisor
	if divisor.Sign() == 0 {
		divisor = decimal.FromInt(1)
	}
	if d.Kind == meter.Gauge {
		return divisor.Mul(decimal.FromInt(charge.MinutesPerHour))
	}
	return divisor
}

// Health returns a query with one series while the health query has any.
func (d *Definition) Health() string {
	if d.HealthQuery == "" {
		return "count(up)"
	}
	return "count(" + d.HealthQuery + "\n)" // The query can end in a comment.
}

const (
	// Lead is how long before an hour all samples of a counter are read.
	Lead = 5 * time.Minute

	// Trail is how long after a fall or jump the samples are read that can contradict it.
	Trail = 5 * time.Minute
)
