package prometheus_test

import (
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

func TestTry(t *testing.T) {
	now := time.Date(2027, 1, 15, 10, 0, 0, 0, time.UTC)
	server := promtest.Start(t)
	server.Load(t, promtest.Up("node", now, now),
		promtest.Series{Name: "up", Labels: map[string]string{"job": "down"}, Samples: promtest.Constant(now, now, time.Minute, 0)},
		promtest.Series{Name: "x", Labels: map[string]string{"namespace": "shop", "tier": "gold"}, Samples: promtest.Constant(now, now, time.Minute, 1)})
	c, err := prometheus.New(prometheus.Config{URL: server.URL})
	if err != nil {
		t.Fatal(err)
	}

	cases := map[string]struct {
		meter   series.Definition
		want    prometheus.Finding
		message string
	}{
		"Gauge":          {series.Definition{Query: "x * 2", ClassLabel: "tier"}, "", ""},
		"Counter":        {series.Definition{Kind: meter.Counter, Query: "x # why", StartTimeQuery: "x"}, "", ""},
		"Syntax":         {series.Definition{Query: "sum(x"}, prometheus.InvalidQuery, "1:6: parse error"},
		"CounterSyntax":  {series.Definition{Kind: meter.Counter, Query: "x{"}, prometheus.InvalidQuery, "parse error"},
		"Range":          {series.Definition{Query: "x[5m]"}, prometheus.InvalidQuery, "must be Scalar or instant Vector"},
		"Rate":           {series.Definition{Kind: meter.Counter, Query: "sum(x)"}, prometheus.NotSelector, "use type Gauge"},
		"CounterRange":   {series.Definition{Kind: meter.Counter, Query: "x[5m]"}, prometheus.NotSelector, "ranges"},
		"Health":         {series.Definition{Query: "x", HealthQuery: "up{"}, prometheus.InvalidQuery, "healthQuery"},
		"StartTime":      {series.Definition{Kind: meter.Counter, Query: "x", StartTimeQuery: "x{"}, prometheus.InvalidQuery, "startTimeQuery"},
		"Subtract":       {series.Definition{Kind: meter.Counter, Query: "x", SubtractQuery: "y"}, "", ""},
		"SubtractRate":   {series.Definition{Kind: meter.Counter, Query: "x", SubtractQuery: "sum(x)"}, prometheus.NotSelector, "subtractQuery"},
		"SubtractRegexp": {series.Definition{Kind: meter.Counter, Query: "x", SubtractQuery: `x{a=~"("}`}, prometheus.InvalidQuery, "subtractQuery"},
		"Minimum":        {series.Definition{Kind: meter.Counter, Query: "x", MinimumQuery: "x / 2"}, "", ""},
		"MinimumEmpty":   {series.Definition{Kind: meter.Counter, Query: "x", MinimumQuery: "y"}, "", ""},
		"MinimumSyntax":  {series.Definition{Kind: meter.Counter, Query: "x", MinimumQuery: "sum(x"}, prometheus.InvalidQuery, "minimumQuery"},
		"MinimumBelow":   {series.Definition{Kind: meter.Counter, Query: "x", MinimumQuery: "-x"}, prometheus.InvalidResult, "minimumQuery"},
		"MinimumScalar":  {series.Definition{Kind: meter.Counter, Query: "x", MinimumQuery: "0.5"}, prometheus.MissingNamespace, "minimumQuery"},
		"MinimumClass":   {series.Definition{Kind: meter.Counter, Query: "x", MinimumQuery: "sum by (namespace) (x)", ClassLabel: "tier"}, prometheus.MissingClass, "minimumQuery"},
		"TargetDown":     {series.Definition{Query: "x", HealthQuery: `up{job="down"}`}, prometheus.Unhealthy, "doubtful"},
		"Negative":       {series.Definition{Query: "-x"}, prometheus.InvalidResult, "value -1"},
		"NoNamespace":    {series.Definition{Query: "sum(x)"}, prometheus.MissingNamespace, "sum by (namespace)"},
		"NoClass":        {series.Definition{Query: "x", ClassLabel: "model"}, prometheus.MissingClass, "model"},
		"Empty":          {series.Definition{Query: "y"}, prometheus.EmptyResult, "no series"},
		"Unhealthy":      {series.Definition{Query: "x", HealthQuery: `up{job="node"} == 0`}, prometheus.Unhealthy, "doubtful"},
	}
	for name, tc := range cases {
		if got := c.Try(t.Context(), &tc.meter, now); got.Finding != tc.want || !strings.Contains(got.Message, tc.message) {
			t.Errorf("%s: got %+v, want %q with %q", name, got, tc.want, tc.message)
		}
	}
	oneBad := &series.Definition{Query: `x or label_replace(-x, "namespace", "other", "", "")`}
	if got := c.Try(t.Context(), oneBad, now); got.Finding != "" || !strings.Contains(got.Invalid, "value -1") || strings.Contains(got.Invalid, "2027") {
		t.Errorf("one bad series: got %+v, want only a warning without a time", got)
	}
	server.Stop()
	if got := c.Try(t.Context(), &series.Definition{Query: "x"}, now); got.Finding != prometheus.Unreachable {
		t.Errorf("stopped: got %+v, want Unreachable", got)
	}
}
