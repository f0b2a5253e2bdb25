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
	var (
		sums   = map[Line]decimal.Decimal{}
		all    series.Summary
		doubts = trialDoubts{only: namespaces, causes: map[series.Cause]*doubtSum{}}
	)
	for h := from; h.Before(end); h = h.Add(hour.Length) {
		w := series.Elapsed(h, end)
		w.Now = now
		summary, err := m.tryHour(ctx, w, sums)
		if err != nil {
			return Trial{}, fmt.Errorf("cannot measure hour %s: %w", h.Format(time.RFC3339), err)
		}
		for _, d := range summary.Doubts {
			doubts.add(h, d)
		}
		all.Series += summary.Series
		all.Uncounted.Add(summary.Uncounted)
		all.Copies.Add(summary.Copies)
	}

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
	t.Warnings = append(t.Warnings, doubts.warnings(m.Definition, unit)...)
	t.warnIf(all.Uncounted.Series > 0, "%s", m.DescribeUncounted(all.Uncounted, unit))
	t.warnIf(all.Copies.Series > 0, "%s", m.DescribeCopies(all.Copies, unit))
	return t, nil
}

// tryHour measures the usage first, so that a mistake in the query is the first error. The
// summary also has the doubts about exporters.
func (m *Meter) tryHour(ctx context.Context, w series.Window, sums map[Line]decimal.Decimal) (series.Summary, error) {
	summary, err := m.Usage(ctx, w, nil, func(row *series.Row) error {
		line := Line{Namespace: row.Namespace, Class: row.Class}
		sums[line] = sums[line].Add(row.Total)
		return nil
	})
	if err != nil {
		return summary, err
	}
	outages, err := m.Outages(ctx, w)
	summary.Doubts = append(summary.Doubts, outages...)
	return summary, err
}

func (t *Trial) warnIf(condition bool, format string, args ...any) {
	if condition {
		t.Warnings = append(t.Warnings, fmt.Sprintf(format, args...))
	}
}
