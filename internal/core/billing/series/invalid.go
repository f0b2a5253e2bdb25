package series

import (
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// maxStaleMarkers is how many NaNs in a row count as staleness markers, which VictoriaMetrics
// returns with a counter's raw samples. Each of two scrapers can write one.
const maxStaleMarkers = 2

func describeInvalid(ls Labels, bad InvalidSample) string {
	return fmt.Sprintf("series %s has the value %s at %s, which cannot be billed; correct its exporter, or filter that value in a Gauge's query. Its other samples count",
		ls, printable(bad.Text), time.UnixMilli(bad.At).UTC().Format(time.RFC3339))
}

// doubtLabels records a series that is left out because of its labels.
func (t *table) doubtLabels(k Key, problem error, usage decimal.Decimal) {
	d := Doubt{Namespace: k.Namespace, Cause: InvalidSeries, AtStake: usage, Detail: problem.Error()}
	if !isName(k.Namespace) {
		d.Namespace = ""
	}
	if isClass(k.Class) {
		d.Class = k.Class
	}
	t.doubts.add(d)
}

// doubtValues records a gauge's invalid values. Each is estimated with the highest valid one.
func (g *Gauges) doubtValues(k Key, s *Series) {
	if len(s.Invalid) == 0 {
		return
	}
	d := Doubt{Namespace: k.Namespace, Class: k.Class, Cause: InvalidSeries, Detail: describeInvalid(s.Labels, s.Invalid[0])}
	if len(s.Samples) == 0 {
		d.UnknownMinutes = len(s.Invalid)
	} else {
		highest := slices.MaxFunc(s.Samples, func(a, b Sample) int { return a.Value.Cmp(b.Value) })
		d.AtStake = highest.Value.Mul(decimal.FromInt(int64(len(s.Invalid))))
	}
	g.doubts.add(d)
}

// doubtValues records a counter's invalid values in the hour. Usage is unknown only after the
// last valid sample.
func (c *Counters) doubtValues(k Key, s *Series) {
	if len(s.Invalid) == 0 {
		return
	}
	d := Doubt{Namespace: k.Namespace, Class: k.Class, Cause: InvalidSeries, Detail: describeInvalid(s.Labels, s.Invalid[0])}
	known := s.Invalid[0].At - 1
	if len(s.Samples) > 0 {
		known = max(known, s.Samples[len(s.Samples)-1].At)
	}
	if last := s.Invalid[len(s.Invalid)-1].At; last > known {
		d.UnknownMinutes = int((last - known + minuteMillis - 1) / minuteMillis)
	}
	c.doubts.add(d)
}

// dropStaleMarkers removes the invalid samples if all of them can be staleness markers.
func (s *Series) dropStaleMarkers() {
	inRow := 0
	for i, bad := range s.Invalid {
		if i > 0 && len(between(s.Samples, s.Invalid[i-1].At, bad.At)) > 0 {
			inRow = 0
		}
		inRow++
		if bad.Text != "NaN" || inRow > maxStaleMarkers {
			return
		}
	}
	s.Invalid = s.Invalid[:0]
}
