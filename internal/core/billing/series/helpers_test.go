package series_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

var ten = time.Date(2027, 1, 15, 10, 0, 0, 0, time.UTC)

func wholeHour(n int) series.Window {
	return series.Window{Start: ten.Add(time.Duration(n) * time.Hour), Minutes: 60}
}

type memorySpool struct{ bytes.Buffer }

func (m *memorySpool) ReadAt(p []byte, offset int64) (int, error) {
	return bytes.NewReader(m.Bytes()).ReadAt(p, offset)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// parse reads "namespace=a,pod=b -30s:1 15s:2.5", with times relative to 10:00. A value of
// the form @-2m is that time in Unix seconds.
func parse(t *testing.T, lines ...string) (all []series.Series) {
	t.Helper()
	at := func(text string) time.Time {
		d, err := time.ParseDuration(text)
		must(t, err)
		return ten.Add(d)
	}
	for _, line := range lines {
		fields := strings.Fields(line)
		var s series.Series
		for _, pair := range slices.Sorted(strings.SplitSeq(fields[0], ",")) {
			name, value, _ := strings.Cut(pair, "=")
			s.Labels = append(s.Labels, series.Label{Name: name, Value: value})
		}
		for _, field := range fields[1:] {
			when, text, _ := strings.Cut(field, ":")
			if start, isTime := strings.CutPrefix(text, "@"); isTime {
				text = fmt.Sprint(at(start).Unix())
			}
			if value, err := decimal.Parse(text); err != nil {
				s.Invalid = append(s.Invalid, series.InvalidSample{At: at(when).UnixMilli(), Text: text})
			} else {
				s.Samples = append(s.Samples, series.Sample{At: at(when).UnixMilli(), Value: value})
			}
		}
		all = append(all, s)
	}
	return all
}

// each visits copies of the series that have samples in [from, to].
func each(all []series.Series, from, to time.Time, visit func(*series.Series) error) error {
	for _, s := range all {
		s.Labels, s.Invalid = slices.Clone(s.Labels), slices.Clone(s.Invalid)
		s.Samples = slices.DeleteFunc(slices.Clone(s.Samples), func(s series.Sample) bool { return s.At < from.UnixMilli() || s.At > to.UnixMilli() })
		if len(s.Samples)+len(s.Invalid) == 0 {
			continue
		}
		if err := visit(&s); err != nil {
			return err
		}
	}
	return nil
}

// read adds samples in the steps of the collector.
func read(t *testing.T, d series.Definition, w series.Window, samples, starts []series.Series) (*series.Counters, error) {
	t.Helper()
	d.Kind = meter.Counter
	selector, err := series.ParseSelector(d.Query)
	must(t, err)
	c := series.NewCounters(&d, selector, w, &memorySpool{})
	must(t, each(starts, w.Start.Add(-series.Lead), w.EvidenceEnd(), c.AddStart))
	if err := each(samples, w.Start.Add(-series.Lead), w.EvidenceEnd(), c.Add); err != nil {
		return nil, err
	}
	must(t, c.Gaps(1000, func([]series.Labels) error { return readEarlier(c, w, samples) }))
	must(t, c.Devices(1000, func([]series.Labels) error {
		return each(lastOfEachHour(samples, w), w.Start.Add(-series.Lookback), w.Start, c.AddHolder)
	}))
	return c, nil
}

func readEarlier(c *series.Counters, w series.Window, samples []series.Series) error {
	var ends []int64
	for _, hourly := range lastOfEachHour(samples, w) {
		ends = append(ends, c.HoursToRead(&hourly)...)
	}
	slices.Sort(ends)
	for _, at := range slices.Backward(slices.Compact(ends)) {
		end := time.UnixMilli(at)
		err := c.AddEarlier(func(add func(*series.Series) error) error {
			return each(samples, end.Add(-time.Hour-series.Lead), end, add)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// lastOfEachHour evaluates last_over_time(…[1h]) at each full hour of the lookback.
func lastOfEachHour(all []series.Series, w series.Window) (result []series.Series) {
	for _, s := range all {
		hourly := series.Series{Labels: s.Labels}
		for _, sample := range s.Samples {
			end := time.UnixMilli(sample.At - 1).Truncate(time.Hour).Add(time.Hour)
			if end.After(w.Start) || !end.After(w.Start.Add(-series.Lookback)) {
				continue
			}
			hourly.Samples = slices.DeleteFunc(hourly.Samples, func(s series.Sample) bool { return s.At == end.UnixMilli() })
			hourly.Samples = append(hourly.Samples, series.Sample{At: end.UnixMilli(), Value: sample.Value})
		}
		if len(hourly.Samples) > 0 {
			result = append(result, hourly)
		}
	}
	return result
}

// count measures counters and returns the rows as text.
func count(t *testing.T, d series.Definition, w series.Window, samples, starts []series.Series) ([]string, series.Summary, error) {
	t.Helper()
	c, err := read(t, d, w, samples, starts)
	if err != nil {
		return nil, series.Summary{}, err
	}
	var rows []string
	summary, err := c.Rows(collect(&rows))
	return rows, summary, err
}

func collect(rows *[]string) func(*series.Row) error {
	return func(r *series.Row) error {
		*rows = append(*rows, fmt.Sprintf("%s%s %s: %s", r.Key, r.Class, r.Total, charge.EncodeMinutes(&r.Minutes)))
		return nil
	}
}
