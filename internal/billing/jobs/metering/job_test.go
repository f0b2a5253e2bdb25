package metering

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

func constant(name, from, to string, value float64, labels ...string) promtest.Series {
	s := promtest.Series{Name: name, Labels: map[string]string{"namespace": "shop"}, Samples: promtest.Constant(at(from), at(to), time.Minute, value)}
	for pair := range slices.Chunk(labels, 2) {
		s.Labels[pair[0]] = pair[1]
	}
	return s
}

// rising is a counter that grows by one a minute, sampled at second 30.
func rising(name, from, to string) promtest.Series {
	s := constant(name, from, to, 0)
	s.Samples = promtest.Linear(at(from).Add(30*time.Second), at(to), time.Minute, at(from).Sub(at("-24h")).Minutes(), 1)
	return s
}

func gauge(query string) v1alpha1.PrometheusSource {
	return v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeGauge, Query: query}
}

func counter(query string) v1alpha1.PrometheusSource {
	return v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeCounter, Query: query}
}

// The cases share a Prometheus, and use metrics of their own.
func TestRuns(t *testing.T) {
	server := promtest.Start(t)
	server.Load(t, promtest.Up("node", at("-1h"), at("12h")), constant("one", "-1h", "12h", 1))
	for name, test := range map[string]func(*fixture, *promtest.Server){
		"Gauge": testGauge, "Edit": testEdit, "SettleDelay": testSettleDelay, "Doubt": testDoubt, "BadMeters": testBadMeters,
		"GivenUp": testGivenUp, "Deleted": testDeleted, "Slow": testSlow, "Interrupted": testInterrupted, "TooManyMeters": testTooManyMeters,
		"OneSlowHour": testOneSlowHour, "CounterGap": testCounterGap, "LateSamples": testLateSamples, "Containers": testContainers, "Seeded": testSeeded,
		"UnsuitableRate": testUnsuitableRate, "HoldExpires": testHoldExpires, "HoldIsReleased": testHoldIsReleased,
		"HoldKeepsItsDivisor": testHoldKeepsItsDivisor, "HoldSurvivesLostData": testHoldSurvivesLostData, "HoldOfFailingMeter": testHoldOfFailingMeter,
		"HeldCounter": testHeldCounter, "HeldCounterOfEarlierRelease": testHeldCounterOfEarlierRelease, "HeldCounterCarries": testHeldCounterCarries,
		"LateGauge": testLateGauge, "Recreated": testRecreated, "SeededFaults": testSeededFaults, "Overbilled": testOverbilled,
		"MinimumCarries": testMinimumCarries, "LateMinimum": testLateMinimum, "MinimumGap": testMinimumGap, "HeldMinimum": testHeldMinimum, "MinimumRounding": testMinimumRounding,
	} {
		t.Run(name, func(t *testing.T) { test(newFixture(t, server), server) })
	}
	t.Run("Outage", func(t *testing.T) {
		f := newFixture(t, server)
		f.meter("m", gauge("one"))
		f.run("30m")
		server.Stop()
		f.fail("1h30m", `meter "m": cannot collect 2 hours`, "cannot query Prometheus")
		f.wantHours("m", "0 failed 0.5", "1 failed")
		f.wantEvents("Warning MeterFailed")
		server.Restart(t)
		f.run("2h")
		f.wantHours("m", "0 final 1", "1 final 1", "2 open")

		var job v1alpha1.CostJob
		f.must(f.kube.Get(t.Context(), f.settings.CostJob, &job))
		if h := job.Status.ExecutionHistory; len(h) != 3 || h[0].Error != "" || !strings.HasPrefix(h[1].Error, `meter "m"`) {
			t.Errorf("got the history %+v, want a success after a failure", h)
		}
	})
}

func testGauge(f *fixture, server *promtest.Server) {
	volume := constant("disk", "10m30s", "1h14m30s", 3072, "class", "ssd", "pod", "db-0")
	volume.Samples = append(volume.Samples, promtest.Stale(at("1h15m30s")))
	server.Load(f, volume, constant("disk", "0s", "5h", 0.1, "namespace", ""))
	f.meter("disk", v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeGauge, Query: "disk", ClassLabel: "class", Divisor: "01024"})
	f.meter("unused", gauge("absent_metric"))

	f.run("1h30m59s")
	f.equal([]string{"/ 0.1*60", "shop/db-0 ssd 0*10 3072*50", "/ 0.1*30 0*30", "shop/db-0 ssd 3072*15 0*45"},
		f.query(`SELECT concat_ws(' ', namespace || '/' || pod, nullif(class, ''), minutes) FROM custom_usage ORDER BY hour, namespace`))
	f.wantHours("disk", "0 final 2.50009765625", "1 open 0.750048828125")
	f.wantHours("unused", "0 empty", "1 open")
	f.equal([]string{"30000", "40000"}, f.query(`
		SELECT b.cpu_hour_micros::text FROM custom_meter_hours AS h JOIN pricebooks AS b ON b.id = h.pricebook_id WHERE meter = 'disk' ORDER BY hour`))
	f.replay("1h30m59s")

	for _, change := range []string{"DELETE FROM custom_usage", "UPDATE custom_usage SET total = 0"} {
		if _, err := f.db.Pool.Exec(f.Context(), change); err == nil || !strings.Contains(err.Error(), "settled hour") {
			f.Errorf("%s: got error %v, want a refusal", change, err)
		}
	}
}

// From 01:00, every meter has a rate per month, which does not suit a counter of calls.
func testUnsuitableRate(f *fixture, server *promtest.Server) {
	server.Load(f, rising("priced_total", "-1h", "5h"))
	f.meter("calls", counter("priced_total"))
	f.meter("disk", gauge("one"))
	cpu := f.meter("cpu", counter("priced_total"))
	cpu.Spec.Unit = "CoreHours"
	f.must(f.kube.Update(f.Context(), cpu))

	var book v1alpha1.PriceBook
	f.must(f.kube.Get(f.Context(), client.ObjectKey{Namespace: "finops", Name: "tariff"}, &book))
	book.Spec.CustomRates = []v1alpha1.CustomRate{{Meter: "calls", Price: "0.01"}}
	book.Spec.Scheduled[0].CustomRates = []v1alpha1.CustomRate{
		{Meter: "calls", Price: "0.01", Per: "Month"}, {Meter: "disk", Price: "1", Per: "Month"}, {Meter: "cpu", Price: "1", Per: "Month"},
	}
	f.must(f.kube.Update(f.Context(), &book))
	const priced = "SELECT extract(hour FROM hour AT TIME ZONE 'UTC')::text FROM custom_meter_hours WHERE meter = 'calls' AND pricebook_id IS NOT NULL ORDER BY hour"

	f.fail("3h", `meter "calls": cannot collect 3 hours`, "PriceBook finops/tariff", "remove per")
	f.wantHours("calls", "0 final 60", "1 failed 60", "2 failed 60", "3 failed")
	f.wantHours("cpu", "0 final 60", "1 final 60", "2 final 60", "3 open")
	f.wantHours("disk", "0 final 1", "1 final 1", "2 final 1", "3 open")
	f.equal([]string{"0"}, f.query(priced))
	f.wantEvents("Warning MeterFailed")

	book.Spec.Scheduled[0].CustomRates[0].Per = ""
	f.must(f.kube.Update(f.Context(), &book))
	f.run("3h")
	f.wantHours("calls", "0 final 60", "1 final 60", "2 final 60", "3 open")
	f.equal([]string{"0", "1", "2", "3"}, f.query(priced))
}

func testEdit(f *fixture, _ *promtest.Server) {
	m := f.meter("m", gauge("one"))
	f.run("1h30m")
	f.edit(m, "one * 4")
	f.run("2h")
	f.wantHours("m", "0 final 1", "1 final 4", "2 open")
	f.equal([]string{"one", "one * 4", "one * 4"}, f.query(`
		SELECT m.spec #>> '{prometheus,query}' FROM custom_meter_hours AS h JOIN custom_meters AS m ON m.id = h.meter_version_id ORDER BY hour`))
}

func testSettleDelay(f *fixture, server *promtest.Server) {
	f.settings.Limits.SettleDelay = 10 * time.Minute
	f.meter("m", gauge("delayed"))
	f.run("1h9m")
	f.wantHours("m", "0 open", "1 open")
	server.Load(f, constant("delayed", "0s", "2h", 6))
	f.run("1h10m")
	f.wantHours("m", "0 final 6", "1 open 1")
}

func testDoubt(f *fixture, server *promtest.Server) {
	server.Load(f, constant("flaky", "0s", "25m", 2), constant("flaky", "1h", "1h25m", 2), constant("flaky", "2h", "9h", 2))
	f.meter("m", v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeGauge, Query: "flaky", HealthQuery: "flaky > 0 # comment"})
	f.run("3h")
	f.wantHours("m", "0 open unhealthy 1.0333333333333333", "1 open unhealthy 1.0333333333333333", "2 final 2", "3 open")
	f.wantEvents("Warning UsageMissing")
	f.replay("3h")

	server.Load(f, constant("flaky", "26m", "59m", 2))
	f.run("4h")
	f.wantEvents()

	// Prometheus loses its data: the stored rows are all that is left of the second hour.
	f.source = sourceFunc(func(context.Context, prometheus.Query, func(*series.Series) error) error { return nil })
	f.run("5h")
	f.wantHours("m", "0 final 2", "1 final unhealthy 1.0333333333333333", "2 final 2", "3 final 2", "4 open unhealthy", "5 open")
	f.wantEvents("Warning HourIncomplete", "Warning UsageMissing")
	f.wantDoubts("1 * exporter_down 0 60")
}

func testBadMeters(f *fixture, server *promtest.Server) {
	server.Load(f, constant("spoilt", "0s", "9m", 1), constant("spoilt", "10m", "10m", math.NaN()), constant("spoilt", "11m", "2h", 1))
	for n := range meter.MaxClasses + 1 {
		server.Load(f, constant("sizes", "1m", "1m", 1, "size", strconv.Itoa(n)))
	}
	f.meter("classes", v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeGauge, Query: "sizes", ClassLabel: "size"})
	f.meter("good", gauge("one"))
	f.meter("nan", gauge("spoilt"))
	f.meter("infinite", gauge("one / 0"))
	f.meter("negative", gauge("-one"))
	f.meter("rate", counter("rate(one[5m])"))
	f.meter("health", v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeGauge, Query: "one", HealthQuery: "up{"})
	syntax := f.meter("syntax", gauge("sum(one"))
	f.fail("2h", "must be a series selector",
		"spec.prometheus.healthQuery: the query was rejected", `meter "syntax": cannot collect 2 hours`, "unclosed left parenthesis",
		`meter "classes": cannot collect hour 2026-04-01T00:00:00Z: spec.prometheus.query: limit exceeded: label size has more than 200 values; choose`)
	f.wantEvents(slices.Concat(slices.Repeat([]string{"Warning MeterFailed"}, 4), slices.Repeat([]string{"Warning UsageHeld"}, 3))...)
	f.equal([]string{"infinite +Inf", "nan NaN", "negative -1"},
		f.query(`SELECT DISTINCT meter || substring(detail, 'has the value( \S+)') FROM custom_doubts WHERE held ORDER BY 1`))
	f.wantHours("good", "0 final 1", "1 final 1", "2 open")
	f.wantHours("nan", "0 final 0.98333333333333333333", "1 final 1", "2 open")

	f.edit(syntax, "sum(one)")
	f.fail("2h", `meter "rate"`)
	f.wantHours("syntax", "0 final 1", "1 final 1", "2 open")
}

func testGivenUp(f *fixture, _ *promtest.Server) {
	f.settings.Limits.BackfillHours = 2
	f.meter("m", gauge("one"))
	f.run("30m")
	f.run("4h")
	f.wantHours("m", "0 open missed 0.5", "1 failed missed", "2 final 1", "3 final 1", "4 open")
	f.wantEvents("Warning HourGivenUp")
	f.settings.Limits.BackfillHours = 72
	f.replay("4h")
}

func testDeleted(f *fixture, _ *promtest.Server) {
	m := f.meter("m", gauge("one"))
	f.run("30m")
	f.must(f.kube.Delete(f.Context(), m))
	f.must(postgres.CustomMeters.MarkDeleted(f.Context(), f.db.Pool, postgres.DefaultClusterID, at("1h10m"), string(m.UID)))
	f.run("5h")
	f.wantHours("m", "0 final 1", "1 final 1")
}

// More meters time out than there are workers.
func testSlow(f *fixture, _ *promtest.Server) {
	for n := range workers + 1 {
		f.meter(fmt.Sprint("a", n), gauge("slow"))
	}
	f.meter("z", gauge("one"))
	var attempts atomic.Int64
	prom := f.source
	f.source = sourceFunc(func(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
		if q.Expr != "slow" {
			return prom.Each(ctx, q, visit)
		}
		attempts.Add(1)
		return prom.Each(expired(ctx), q, visit)
	})
	f.fail("4h", "no complete response in time")
	f.wantHours("z", "0 final 1", "1 final 1", "2 final 1", "3 final 1", "4 open")
	f.wantHours("a0", "0 failed", "1 failed")
	f.fail("4h", "no complete response in time")
	f.wantHours("a0", "0 failed", "1 failed", "2 failed")
	if got, want := attempts.Load(), int64(2*maxSlowFailures*(workers+1)); got != want {
		f.Errorf("got %d slow queries, want %d", got, want)
	}

	f.source, f.settings.Timeouts.HTTPClient = prom, time.Nanosecond
	f.fail("5h", `meter "z"`, "no complete response in time (1ns); simplify the query")
}

func testOneSlowHour(f *fixture, _ *promtest.Server) {
	f.meter("m", gauge("one"))
	prom := f.source
	f.source = sourceFunc(func(context.Context, prometheus.Query, func(*series.Series) error) error { return errors.New("down") })
	f.fail("3h", "down")
	f.source = sourceFunc(func(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
		if q.End.Equal(at("1h")) {
			ctx = expired(ctx)
		}
		return prom.Each(ctx, q, visit)
	})
	f.fail("3h", "no complete response in time")
	f.wantHours("m", "0 failed", "1 final 1", "2 final 1", "3 open")
}

func expired(ctx context.Context) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	cancel(measure.ErrTimeout)
	return ctx
}

func testInterrupted(f *fixture, _ *promtest.Server) {
	f.meter("m", gauge("one"))
	ctx, cancel := context.WithCancel(f.Context())
	defer cancel()
	prom := f.source
	f.source = sourceFunc(func(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
		if q.End.Equal(at("2h")) {
			cancel()
		}
		return prom.Each(ctx, q, visit)
	})
	if err := f.try(ctx, "3h"); !errors.Is(err, context.Canceled) {
		f.Fatalf("got error %v, want a cancellation", err)
	}
	f.wantHours("m", "0 final 1")

	f.settings.Timeouts.DatabaseInit = 2 * time.Second
	f.must(postgres.WithLock(f.Context(), f.db.Pool, postgres.LockKey{Work: lockWork, Scope: postgres.DefaultClusterID}, time.Minute, func(ctx context.Context) error {
		return f.try(ctx, "3h")
	}))
	f.wantHours("m", "0 final 1")
}

func testTooManyMeters(f *fixture, _ *promtest.Server) {
	for n := range meter.MaxCustom {
		f.meter(fmt.Sprint("m", n), gauge("one"))
	}
	f.run("0s")
	f.meter("newest", gauge("one"))
	f.fail("0s", `meter "newest"`, "more than 100 CustomMeters")
	f.equal([]string{"failed 1", "open 100"}, f.query(`SELECT state || ' ' || count(*) FROM custom_meter_hours GROUP BY state ORDER BY state`))
}

// Late samples fill a gap at the end of a doubtful hour, which moves their increase out of the next.
func testCounterGap(f *fixture, server *promtest.Server) {
	server.Load(f, rising("calls", "-10h", "-9h"), rising("calls", "0s", "30m"), rising("calls", "1h", "4h"))
	f.meter("m", v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeCounter, Query: "calls", HealthQuery: "calls or vector(1) and on () hour() > 0"})
	f.run("2h")
	f.wantHours("m", "0 open unhealthy 570", "1 open 90", "2 open")
	f.wantEvents("Warning UsageMissing")
	f.replay("2h")
	server.Load(f, rising("calls", "30m", "1h"))
	f.run("3h")
	f.wantHours("m", "0 final 600", "1 final 60", "2 final 60", "3 open")
	f.wantEvents()
}

func testLateSamples(f *fixture, server *promtest.Server) {
	f.meter("named", counter("jobs"))
	f.meter("any", counter(`{__name__=~"jobs|other_jobs"}`))
	server.Load(f, rising("jobs", "-5m", "58m"), constant("other_jobs", "-5m", "9h", 7))
	f.run("1h")
	server.Load(f, rising("jobs", "58m", "1h57m"))
	f.run("2h")
	server.Load(f, rising("jobs", "1h57m", "3h"))
	f.run("3h")
	for _, name := range []string{"named", "any"} {
		f.wantHours(name, "0 final 58", "1 final 59", "2 final 63", "3 open")
	}
	f.wantEvents()
	f.replay("3h")

	// These arrive after the hour that could carry them.
	other := rising("jobs", "1h10m", "1h20m")
	other.Labels["pod"] = "batch"
	server.Load(f, other)
	f.run("4h")
	for _, name := range []string{"named", "any"} {
		f.wantHours(name, "0 final 58", "1 final late 59", "2 final 63", "3 empty", "4 open")
	}
	f.wantDoubts("1 shop late 9 0", "1 shop late 9 0")
	f.wantEvents("Warning HourIncomplete", "Warning HourIncomplete")
	f.run("5h")
	f.wantEvents()
}

func testContainers(f *fixture, server *promtest.Server) {
	pod := func(name string, started time.Time, first float64) {
		usage := constant("container_cpu_usage_seconds_total", "0s", "0s", 0, "pod", name, "id", "/"+name, "cpu", "total")
		usage.Samples = promtest.Linear(at("10m20s"), at("11m20s"), 15*time.Second, first, 1500)
		server.Load(f, usage, constant("container_start_time_seconds", "10m20s", "11m20s", float64(started.Unix()), "pod", name, "id", "/"+name))
	}
	pod("job", at("10m"), 20.25)
	pod("old", at("-1h"), 5)
	f.meter("cpu", counter(`container_cpu_usage_seconds_total{cpu="total",container=""}`))
	f.meter("no-start", v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeCounter, Query: `container_cpu_usage_seconds_total{pod="job"}`, StartTimeQuery: "one * 2", Divisor: "1000"})
	f.run("1h")
	f.wantHours("cpu", "0 final 12020.25", "1 open")
	f.wantHours("no-start", "0 final 6", "1 open")
	f.equal([]string{"5", "20.25"}, f.query(`SELECT uncounted::text FROM custom_meter_hours WHERE state = 'final' ORDER BY meter`))
	f.wantEvents("Normal UsageUncounted", "Normal UsageUncounted")
}
