package measure

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// A Line is what a namespace used of one class.
type Line struct {
	Namespace string `json:"namespace"`
	Class     string `json:"class,omitempty"`
	Quantity  string `json:"quantity"`
}

// A Trial is what a meter measures in a period. Quantities are rounded to nine places.
type Trial struct {
	Lines    []Line   `json:"rows"`
	Total    string   `json:"total"`
	Warnings []string `json:"warnings,omitempty"`
}

// Try measures the whole minutes from the full hour from until end, with the samples until now
// as evidence. Unless namespaces is empty, only those get lines. unit appears in the warnings.
func (m *Meter) Try(ctx context.Context, from, end, now time.Time, unit string, namespaces []string) (Trial, error) {
	survey := m.NewSurvey(namespaces)
	for h := from; h.Before(end); h = h.Add(hour.Length) {
		w := series.Elapsed(h, end)
		w.Now = now
		summary, err := m.Hour(ctx, w, func(row *series.Row) { survey.AddRow(row.Key, row.Total) })
		if err != nil {
			return Trial{}, err
		}
		survey.AddHour(h, summary)
	}
	return survey.Trial(ctx, end, unit)
}

// A Survey adds up the hours of a meter for a [Trial].
type Survey struct {
	meter  *Meter
	sums   map[Line]decimal.Decimal
	all    series.Summary
	doubts trialDoubts
}

// NewSurvey returns an empty Survey. Unless namespaces is empty, only those get lines.
func (m *Meter) NewSurvey(namespaces []string) *Survey {
	return &Survey{meter: m, sums: map[Line]decimal.Decimal{}, doubts: trialDoubts{only: namespaces, causes: map[series.Cause]*doubtSum{}}}
}

// AddRow adds the total of a row.
func (s *Survey) AddRow(key series.Key, total decimal.Decimal) {
	line := Line{Namespace: key.Namespace, Class: key.Class}
	s.sums[line] = s.sums[line].Add(total)
}

// AddHour adds a result of [Meter.Hour]. Add the hours in order.
func (s *Survey) AddHour(h time.Time, summary series.Summary) {
	for _, d := range summary.Doubts {
		s.doubts.add(h, d)
	}
	s.all.Series += summary.Series
	s.all.Uncounted.Add(summary.Uncounted)
	s.all.Copies.Add(summary.Copies)
}

// Trial checks the monitoring as of end, and returns the sums. Call it only once.
func (s *Survey) Trial(ctx context.Context, end time.Time, unit string) (Trial, error) {
	m := s.meter
	sums := s.sums
	all := s.all
	namespaces := s.doubts.only
	classless := m.ClassLabel != "" && len(sums) > 0 &&
		!slices.ContainsFunc(slices.Collect(maps.Keys(sums)), func(line Line) bool { return line.Class != "" })
	problems, undiagnosed := m.Problems(ctx, end, all.Series > 0 && !classless)
	if ctx.Err() != nil {
		return Trial{}, context.Cause(ctx)
	}

	maps.DeleteFunc(sums, func(line Line, _ decimal.Decimal) bool {
		return len(namespaces) > 0 && !slices.Contains(namespaces, line.Namespace)
	})
	t := Trial{Lines: []Line{}}
	var noNamespace, noClass decimal.Decimal
	for _, line := range slices.SortedFunc(maps.Keys(sums), func(a, b Line) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Class, b.Class))
	}) {
		t.Lines = append(t.Lines, Line{line.Namespace, line.Class, m.Quantity(sums[line])})
		all.Total = all.Total.Add(sums[line])
		if line.Namespace == "" {
			noNamespace = noNamespace.Add(sums[line])
		}
		if line.Class == "" && m.ClassLabel != "" {
			noClass = noClass.Add(sums[line])
		}
	}
	t.Total = m.Quantity(all.Total)
	t.warnIf(all.Series == 0, "the query returns no series; unless nothing was in use, check its metric names and labels, and Prometheus's retention")
	t.warnIf(noNamespace.Sign() > 0, "%s %s have no label %s and cannot be billed; name another in namespaceLabel, or keep it in a Gauge's query, as in sum by (%[3]s) (...)",
		m.Quantity(noNamespace), unit, m.Owner())
	t.warnIf(noClass.Sign() > 0, "%s %s have no label %s and need a rate without a class; keep it in the query, or correct classLabel", m.Quantity(noClass), unit, m.ClassLabel)
	for _, p := range problems {
		t.Warnings = append(t.Warnings, p.Message)
	}
	t.warnIf(undiagnosed != nil, "cannot check the meter's metrics and exporters: %v", undiagnosed)
	t.Warnings = append(t.Warnings, s.doubts.warnings(m.Definition, unit)...)
	t.warnIf(all.Uncounted.Series > 0, "%s", m.DescribeUncounted(all.Uncounted, unit))
	t.warnIf(all.Copies.Series > 0, "%s", m.DescribeCopies(all.Copies, unit))
	return t, nil
}

// Hour measures a window on its own, with the doubts about exporters in the summary. It reads the
// usage first, so that a mistake in the query is the first error.
func (m *Meter) Hour(ctx context.Context, w series.Window, yield func(*series.Row)) (series.Summary, error) {
	summary, err := m.Usage(ctx, w, nil, func(row *series.Row) error {
		yield(row)
		return nil
	})
	var outages []series.Doubt
	if err == nil {
		outages, err = m.Outages(ctx, w)
	}
	if err != nil {
		return series.Summary{}, fmt.Errorf("cannot measure hour %s: %w", w.Start.Format(time.RFC3339), err)
	}
	summary.Doubts = append(summary.Doubts, outages...)
	return summary, nil
}

func (t *Trial) warnIf(condition bool, format string, args ...any) {
	if condition {
		t.Warnings = append(t.Warnings, fmt.Sprintf(format, args...))
	}
}
