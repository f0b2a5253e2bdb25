package starter

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// A probe counts series. It keeps the first error, after which its results are empty.
type probe struct {
	query  func(expr string) ([]series.Count, error)
	period time.Duration
	err    error
}

func newProbe(ctx context.Context, source measure.Source, from, to time.Time) *probe {
	return &probe{period: max(to.Sub(from), time.Minute), query: func(expr string) ([]series.Count, error) {
		ctx, cancel := context.WithTimeout(ctx, prometheus.DefaultTimeout)
		defer cancel()
		var counts []series.Count
		err := source.Each(ctx, prometheus.Query{Expr: expr, End: to}, func(s *series.Series) error {
			for _, sample := range s.Samples {
				counts = append(counts, series.Count{Labels: slices.Clone(s.Labels), Value: int64(sample.Value.Float64())})
			}
			return nil
		})
		return counts, err
	}}
}

// ask evaluates an expression at the end of the period.
func (p *probe) ask(expr string) []series.Count {
	if p.err != nil {
		return nil
	}
	var counts []series.Count
	counts, p.err = p.query(expr)
	return counts
}

// count counts the first selector's series by labels, for the targets that also have series of the
// others. It reads the whole period only if its end has none, which is cheap for an absent metric.
func (p *probe) count(by []string, selectors ...string) []series.Count {
	for _, format := range []string{"%s", fmt.Sprintf("last_over_time(%%s[%ds])", int(p.period.Seconds()))} {
		parts := make([]string, len(selectors))
		for i, selector := range selectors {
			parts[i] = fmt.Sprintf(format, selector)
		}
		counts := p.ask("count by (" + strings.Join(by, ", ") + ") (" + strings.Join(parts, " and on (job, instance) ") + ")")
		if len(counts) > 0 {
			return counts
		}
	}
	return nil
}

func (p *probe) exists(selectors ...string) bool { return len(p.count(nil, selectors...)) > 0 }

// sumBy adds the counts for each value of a label.
func sumBy(counts []series.Count, label string) map[string]int64 {
	sums := map[string]int64{}
	for _, c := range counts {
		sums[c.Labels.Get(label)] += c.Value
	}
	return sums
}

// quoted lists the first few keys.
func quoted(values map[string]int64) string {
	const shown = 5
	var parts []string
	for _, value := range slices.Sorted(maps.Keys(values)) {
		if len(parts) == shown {
			return strings.Join(parts, ", ") + " and others"
		}
		parts = append(parts, fmt.Sprintf("%.80q", value))
	}
	return strings.Join(parts, ", ")
}
