package metering

import (
	"context"
	"strings"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

func atLeast(query, minimum string) v1alpha1.PrometheusSource {
	source := counter(query)
	source.MinimumQuery = minimum
	return source
}

// The counter rises by 60 an hour. Two of the first hour's increases are late.
func testMinimumCarries(f *fixture, server *promtest.Server) {
	f.meter("covered", atLeast("floored_total", "one * 0.02"))  // 72 an hour.
	f.meter("partly", atLeast("floored_total", "one * 0.0165")) // 59.4.
	f.meter("below", atLeast("floored_total", "one * 0.01"))    // 36.
	server.Load(f, rising("floored_total", "-5m", "58m"))
	f.run("1h")
	server.Load(f, rising("floored_total", "58m", "3h"))
	f.run("2h30m")
	f.wantHours("covered", "0 final 72", "1 final 72", "2 open 36")
	f.wantHours("partly", "0 final 59.4", "1 final 60.6", "2 open 30")
	f.wantHours("below", "0 final 58", "1 final 62", "2 open 30")
	f.wantDoubts()
	f.wantEvents()
	f.replay("2h30m")
}

// Only the minimum has late samples: it doubles in the last ten minutes of the first hour.
func testLateMinimum(f *fixture, server *promtest.Server) {
	f.meter("m", atLeast("punctual_total", "reserved"))
	server.Load(f, rising("punctual_total", "-5m", "3h"), constant("reserved", "0s", "50m", 1))
	f.run("1h")
	server.Load(f, constant("reserved", "51m", "3h", 2))
	f.run("2h")
	// The sample of minute 50 stood in for five minutes. The hour lacks 50×60 + 10×120 − 55×60.
	f.wantHours("m", "0 final 3300", "1 final 8100", "2 open")
	f.wantEvents()
}

// The counter has no samples for two hours, in which the minimum is billed.
func testMinimumGap(f *fixture, server *promtest.Server) {
	f.meter("m", atLeast("unseen_total", "one * 0.02"))
	server.Load(f, rising("unseen_total", "-5m", "30m"), rising("unseen_total", "2h30m", "4h"))
	f.run("1h")
	f.run("3h")
	f.wantHours("m", "0 final 72", "1 final 72", "2 final 72", "3 open")
	f.wantEvents("Warning UsageUncounted")
}

func testHeldMinimum(f *fixture, server *promtest.Server) {
	used := rising("pods_total", "-5m", "3h")
	used.Labels["pod"] = "web"
	server.Load(f, used, constant("requested", "0s", "3h", 0.02, "pod", "web"))
	m := f.meter("m", atLeast("pods_total", "sum by (namespace) (requested)"))
	f.run("1h")
	f.wantUsage("shop", "0 60")
	f.wantEvents("Warning UsageHeld")

	m.Spec.Prometheus.MinimumQuery = "requested"
	f.edit(m, "pods_total")
	f.run("2h")
	f.wantUsage("shop", "0 72", "1 72")
	f.wantDoubts()
}

// A sum that differs only by the order of its terms is no late usage.
func testMinimumRounding(f *fixture, server *promtest.Server) {
	f.meter("m", atLeast("idle_total", "one * 0.3"))
	server.Load(f, rising("idle_total", "-5m", "58m"))
	f.run("1h")
	server.Load(f, rising("idle_total", "58m", "3h"))
	prom := f.source
	f.source = sourceFunc(func(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
		if q.Start.Before(at("1h")) {
			q.Expr = strings.Replace(q.Expr, "0.3", "0.30000000000000004", 1)
		}
		return prom.Each(ctx, q, visit)
	})
	f.run("2h")
	f.equal([]string{"18*60", "18*60"}, f.query(`SELECT minutes FROM custom_usage ORDER BY hour`))
}
