package objects

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// MeterDefinition converts the Prometheus source of a CustomMeter. It fails for a type or
// divisor that the API server would reject.
func MeterDefinition(p *v1alpha1.PrometheusSource) (*series.Definition, error) {
	d := &series.Definition{
		Kind: meter.Kind(p.Type), Query: p.Query, ClassLabel: p.ClassLabel,
		HealthQuery: p.HealthQuery, StartTimeQuery: p.StartTimeQuery, IgnoreLabels: p.IgnoreLabels,
		DistinctLabels: p.DistinctLabels, NamespaceLabel: p.NamespaceLabel, SubtractQuery: p.SubtractQuery, MinimumQuery: p.MinimumQuery,
	}
	if d.Kind != meter.Gauge && d.Kind != meter.Counter {
		return nil, fmt.Errorf("spec.prometheus.type must be Gauge or Counter, not %.40q", p.Type)
	}
	if p.SubtractQuery != "" && strings.TrimSpace(p.SubtractQuery) == strings.TrimSpace(p.Query) {
		return nil, errors.New("spec.prometheus.subtractQuery must differ from query, or nothing is billed")
	}
	if p.MinimumQuery != "" && d.Kind != meter.Counter {
		return nil, errors.New("minimumQuery needs the type Counter; take the maximum in a Gauge's query instead")
	}
	if p.MinimumQuery != "" && strings.TrimSpace(p.MinimumQuery) == strings.TrimSpace(p.Query) {
		return nil, errors.New("spec.prometheus.minimumQuery must differ from query: it is an amount per second, not a total")
	}
	for _, label := range p.DistinctLabels {
		if slices.Contains(p.IgnoreLabels, label) {
			return nil, fmt.Errorf("spec.prometheus.distinctLabels: %.80q is also in ignoreLabels; keep it in one list", label)
		}
	}
	if p.Divisor != "" {
		var err error
		if d.Divisor, err = pricing.ParseDecimal(string(p.Divisor)); err != nil || d.Divisor.Sign() <= 0 {
			return nil, fmt.Errorf(`spec.prometheus.divisor must be a number above zero such as "1073741824", not %.40q`, p.Divisor)
		}
	}
	return d, nil
}
