package objects

import (
	"fmt"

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
		DistinctLabels: p.DistinctLabels, NamespaceLabel: p.NamespaceLabel, SubtractQuery: p.SubtractQuery,
	}
	if d.Kind != meter.Gauge && d.Kind != meter.Counter {
		return nil, fmt.Errorf("spec.prometheus.type must be Gauge or Counter, not %.40q", p.Type)
	}
	if p.Divisor != "" {
		var err error
		if d.Divisor, err = pricing.ParseDecimal(string(p.Divisor)); err != nil || d.Divisor.Sign() <= 0 {
			return nil, fmt.Errorf(`spec.prometheus.divisor must be a number above zero such as "1073741824", not %.40q`, p.Divisor)
		}
	}
	return d, nil
}
