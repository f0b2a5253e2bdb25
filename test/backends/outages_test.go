package backends_test

import (
	"slices"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// outageSeries has a node that returns after 30 hours and 10 minutes, during which a pod of
// batch ran on it, and an idle node that is down for 20 minutes.
func outageSeries() []promtest.Series {
	const left = -30 * 3600
	value := func(v float64, from, to int) []promtest.Sample {
		return scrape(from, to, func(int) float64 { return v })
	}
	listed := func(from, to int) []promtest.Sample { return append(value(1, from, to), promtest.Stale(at(to+15))) }
	of := func(name, node string, samples []promtest.Sample, labels ...string) promtest.Series {
		return with(with(promtest.Series{Name: name, Samples: samples}, "job", "kubelet", "instance", node), labels...)
	}
	returning := slices.Concat(listed(left-1800, left), listed(630, 7200))
	return list(
		of("up", "steady", listed(left-1800, 7200)),
		of("up", "away", returning),
		of("container_held", "away", returning, "namespace", "shop", "pod", "db"),
		of("kube_pod_info", "ksm", listed(-7200, -6000), "job", "kube-state-metrics", "node", "away", "namespace", "batch", "pod", "job"),
		of("up", "idle", slices.Concat(value(1, -7200, 600), value(0, 630, 1800), value(1, 1830, 7200))),
		of("container_held", "idle", listed(-7200, -6000), "namespace", "lab", "pod", "db"),
	)
}

func checkOutages(t *testing.T, source measure.Source, hour time.Time) {
	t.Helper()
	// Backends differ in for how long they repeat a sample.
	const slack = 5
	m := measure.Meter{Definition: &series.Definition{Kind: meter.Gauge, Query: "container_held"}, Source: source, Timeout: time.Minute}
	doubts, err := m.Outages(t.Context(), series.Elapsed(hour, hour.Add(2*time.Hour)))
	want := map[string]int{"": 20, "batch": 1810, "shop": 1810}
	if err != nil || len(doubts) != len(want) {
		t.Fatalf("got %+v, %v, want the minutes %v", doubts, err, want)
	}
	for _, d := range doubts {
		if minutes := want[d.Namespace]; d.AllNamespaces || d.UnknownMinutes < minutes-slack || d.UnknownMinutes > minutes+slack {
			t.Errorf("got %+v, want %d minutes", d, minutes)
		}
	}
}
