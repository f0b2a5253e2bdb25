package measure

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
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

// Try measures the whole minutes from the full hour from until end. Unless namespaces is
// empty, only those get lines. unit appears in the warnings.
func (m *Meter) Try(ctx context.Context, from, end time.Time, unit string, namespaces []string) (Trial, error) {
	var (
		sums      = map[Line]decimal.Decimal{}
		all       series.Summary
		unhealthy []time.Time
	)
	for h := from; h.Before(end); h = h.Add(hour.Length) {
		summary, healthy, err := m.tryHour(ctx, series.Elapsed(h, end), sums)
		if err != nil {
			return Trial{}, fmt.Errorf("cannot measure hour %s: %w", h.Format(time.RFC3339), err)
		}
		if !healthy {
			unhealthy = append(unhealthy, h)
		}
		all.Series += summary.Series
		all.Uncounted.Add(summary.Uncounted)
		all.Copies.Add(summary.Copies)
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
	t.warnIf(noNamespace.Sign() > 0, "%s %s have no label namespace and cannot be billed; keep it, as in sum by (namespace) (...)", m.Quantity(noNamespace), unit)
	t.warnIf(noClass.Sign() > 0, "%s %s have no label %s and need a rate without a class; keep it in the query, or correct classLabel", m.Quantity(noClass), unit, m.ClassLabel)
	t.warnIf(len(unhealthy) > 0, "the health query is empty for part of %s, so usage may be missing", collection.DescribeHours(unhealthy))
	t.warnIf(all.Uncounted.Series > 0, "%s", m.DescribeUncounted(all.Uncounted, unit))
	t.warnIf(all.Copies.Series > 0, "%s", m.DescribeCopies(all.Copies, unit))
	return t, nil
}

// tryHour measures the usage first, so that a mistake in the query is the first error.
func (m *Meter) tryHour(ctx context.Context, w series.Window, sums map[Line]decimal.Decimal) (series.Summary, bool, error) {
	summary, err := m.Usage(ctx, w, nil, func(row *series.Row) error {
		line := Line{Namespace: row.Namespace, Class: row.Class}
		sums[line] = sums[line].Add(row.Total)
		return nil
	})
	if err != nil {
		return summary, false, err
	}
	outages, err := m.Outages(ctx, w)
	return summary, len(outages) == 0, err
}

func (t *Trial) warnIf(condition bool, format string, args ...any) {
	if condition {
		t.Warnings = append(t.Warnings, fmt.Sprintf(format, args...))
	}
}
