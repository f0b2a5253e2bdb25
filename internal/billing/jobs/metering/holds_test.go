package metering

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// wantDoubts compares the doubts, as "hour namespace cause [held] stake minutes".
func (f *fixture) wantDoubts(want ...string) {
	f.Helper()
	f.equal(want, f.query(`
		SELECT concat_ws(' ', extract(hour FROM hour AT TIME ZONE 'UTC'), CASE WHEN all_namespaces THEN '*' ELSE namespace END, cause,
		       CASE WHEN held THEN 'held' END, trim_scale(at_stake), unknown_minutes)
		  FROM custom_doubts ORDER BY hour, namespace, cause`))
}

// wantUsage compares a namespace's settled hours, as "hour total".
func (f *fixture) wantUsage(namespace string, want ...string) {
	f.Helper()
	f.equal(want, f.query(`
		SELECT extract(hour FROM hour AT TIME ZONE 'UTC') || ' ' || trim_scale(sum(total))
		  FROM custom_usage JOIN custom_meter_hours USING (cluster_id, meter, hour)
		 WHERE namespace = $1 AND state = 'final' GROUP BY hour ORDER BY hour`, namespace))
}

// heldGauge creates a gauge that is 1 in shop, and 2 in lab apart from NaN at 00:10.
func heldGauge(f *fixture, server *promtest.Server, name string) *v1alpha1.CustomMeter {
	lab := constant(name, "0s", "9h", 2, "namespace", "lab")
	lab.Samples[10].Value = math.NaN()
	server.Load(f, lab, constant(name, "0s", "9h", 1))
	m := f.meter("m", gauge(name))
	f.run("1h")
	f.wantDoubts("0 lab invalid held 2 0")
	f.wantEvents("Warning UsageHeld")
	return m
}

func testHoldExpires(f *fixture, server *promtest.Server) {
	heldGauge(f, server, "expiring")
	f.replay("1h")
	_, err := f.db.Pool.Exec(f.Context(), "DELETE FROM custom_usage WHERE namespace = 'shop'")
	if err == nil || !strings.Contains(err.Error(), "settled hour") {
		f.Errorf("deleting the usage of a namespace that is not held: got error %v, want a refusal", err)
	}
	f.run("3h59m")
	f.wantDoubts("0 lab invalid held 2 0")
	f.wantEvents()

	f.run("4h")
	f.wantDoubts("0 lab invalid 2 0")
	f.wantUsage("lab", "0 118", "1 120", "2 120", "3 120")
	f.wantEvents("Warning HourIncomplete")
	f.replay("4h")
	if _, err := f.db.Pool.Exec(f.Context(), "DELETE FROM custom_usage WHERE namespace = 'lab' AND hour = $1", at("0s")); err == nil {
		f.Error("the usage of an expired hold was deleted")
	}
}

// The edit also triples the usage of shop, whose first hour is final.
func testHoldIsReleased(f *fixture, server *promtest.Server) {
	m := heldGauge(f, server, "corrected")
	f.edit(m, "3 * (corrected > 0 or corrected offset 1m > 0)")
	f.run("2h")
	f.wantDoubts()
	f.wantUsage("lab", "0 360", "1 360")
	f.wantUsage("shop", "0 60", "1 180")
	f.wantEvents()
	f.replay("2h")
}

func testHoldKeepsItsDivisor(f *fixture, server *promtest.Server) {
	m := heldGauge(f, server, "divided")
	m.Spec.Prometheus.Divisor = "1000"
	f.edit(m, "1000 * (divided > 0)")
	f.run("4h")
	f.wantDoubts("0 lab invalid 2 0")
	f.wantHours("m", "0 final 2.9666666666666667", "1 final 3", "2 final 3", "3 final 3", "4 open")
}

func testHoldSurvivesLostData(f *fixture, server *promtest.Server) {
	heldGauge(f, server, "forgotten")
	prom := f.source
	f.source = sourceFunc(func(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
		if q.Expr == "forgotten" {
			return nil
		}
		return prom.Each(ctx, q, visit)
	})
	f.run("4h")
	f.wantDoubts("0 lab invalid 2 0")
	f.wantUsage("lab", "0 118")
}

func testHoldOfFailingMeter(f *fixture, server *promtest.Server) {
	f.settings.Limits.BackfillHours = 5
	m := heldGauge(f, server, "abandoned")
	f.must(f.kube.Delete(f.Context(), m))
	f.must(postgres.CustomMeters.MarkDeleted(f.Context(), f.db.Pool, postgres.DefaultClusterID, at("1h10m"), string(m.UID)))
	f.source = sourceFunc(func(context.Context, prometheus.Query, func(*series.Series) error) error { return errors.New("down") })
	f.fail("5h", "cannot collect 2 hours", "down")
	f.wantDoubts("0 lab invalid held 2 0")
	f.fail("6h", "down")
	f.wantDoubts("0 lab invalid 2 0")
}

// gappyCounter creates a counter that grows by one a minute in shop and lab. That of lab has an
// invalid value at 00:10 and lacks the samples from 00:50 to 01:00.
func gappyCounter(f *fixture, server *promtest.Server, name string) (gap promtest.Series) {
	lab := rising(name, "-5m", "9h")
	lab.Labels["namespace"] = "lab"
	lab.Samples[15].Value = -1
	gap = lab
	gap.Samples = slices.Clone(lab.Samples[55:65])
	lab.Samples = slices.Delete(lab.Samples, 55, 65)
	server.Load(f, lab, rising(name, "-5m", "9h"))
	f.meter("m", counter(name))
	f.run("2h")
	f.wantDoubts("0 lab invalid held 0 0", "1 lab previous_hour held 0 0")
	f.wantUsage("lab", "0 50", "1 70")
	f.wantUsage("shop", "0 60", "1 60")
	f.wantEvents("Warning UsageHeld")
	return gap
}

// Late samples move an increase from one held hour to another.
func testHeldCounter(f *fixture, server *promtest.Server) {
	gap := gappyCounter(f, server, "gappy")
	f.replay("2h")
	server.Load(f, gap)

	prom := f.source
	f.source = sourceFunc(func(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error {
		if q.End.Equal(at("2h")) {
			return errors.New("down")
		}
		return prom.Each(ctx, q, visit)
	})
	f.fail("2h30m", "down")
	f.wantUsage("lab", "0 50", "1 70")
	f.wantEvents("Warning MeterFailed")

	f.source = prom
	f.run("3h")
	f.wantDoubts("0 lab invalid held 0 0", "1 lab previous_hour held 0 0", "2 lab previous_hour held 0 0")
	f.run("4h")
	f.wantDoubts("0 lab invalid 0 0")
	f.wantUsage("lab", "0 60", "1 60", "2 60", "3 60")
	f.wantEvents("Warning HourIncomplete")
	f.replay("4h")
}

// The previous release settles the next hour without a hold, with the increase of the gap.
func testHeldCounterOfEarlierRelease(f *fixture, server *promtest.Server) {
	gap := gappyCounter(f, server, "rolled_back")
	f.query("DELETE FROM custom_doubts WHERE cause = 'previous_hour' RETURNING cause")
	server.Load(f, gap)
	f.run("4h")
	f.wantUsage("lab", "0 50", "1 70", "2 60", "3 60")
}

// A held hour bills the late samples of a final one, also those that arrive during the hold.
func testHeldCounterCarries(f *fixture, server *promtest.Server) {
	f.meter("m", counter("carrying"))
	server.Load(f, rising("carrying", "-5m", "56m"))
	f.run("1h")
	spoilt := rising("carrying", "1h", "9h")
	spoilt.Samples[10].Value = -1
	server.Load(f, rising("carrying", "56m", "58m"), spoilt)
	f.run("2h")
	f.wantUsage("shop", "0 56", "1 64")
	f.wantEvents("Warning UsageHeld")
	f.replay("2h")
	server.Load(f, rising("carrying", "58m", "1h"))
	f.run("3h")
	f.run("5h")
	f.wantUsage("shop", "0 56", "1 64", "2 60", "3 60", "4 60")
	f.wantDoubts("1 shop invalid 0 0")
}

// An agent delivers the second half of an hour late. In shop, only the last sample is late.
func testLateGauge(f *fixture, server *promtest.Server) {
	f.meter("m", gauge("lagging"))
	server.Load(f, constant("lagging", "0s", "30m", 6, "namespace", "lab"), promtest.Series{
		Name: "lagging", Labels: map[string]string{"namespace": "lab"}, Samples: []promtest.Sample{promtest.Stale(at("30m30s"))},
	}, constant("lagging", "0s", "59m", 1))
	f.run("1h")
	server.Load(f, constant("lagging", "31m", "9h", 6, "namespace", "lab"), constant("lagging", "1h", "9h", 5))
	f.run("2h")
	f.wantDoubts("0 lab late 180 0")
	f.wantHours("m", "0 final late 4", "1 final 11", "2 open")
	f.wantEvents("Warning HourIncomplete")
	f.run("3h")
	f.wantEvents()
}

func testRecreated(f *fixture, server *promtest.Server) {
	server.Load(f, rising("recreated", "-5m", "9h"))
	m := f.meter("m", counter("recreated"))
	f.run("1h")
	f.must(f.kube.Delete(f.Context(), m))
	f.must(postgres.CustomMeters.MarkDeleted(f.Context(), f.db.Pool, postgres.DefaultClusterID, at("1h10m"), string(m.UID)))
	f.run("2h")
	m.ObjectMeta = metav1.ObjectMeta{Name: "m", UID: types.UID(uuid.NewString()), Generation: 1, CreationTimestamp: metav1.NewTime(at("4h").Add(time.Minute))}
	f.must(f.kube.Create(f.Context(), m))
	f.run("5h")
	f.wantHours("m", "0 final 60", "1 final 60", "2 empty", "3 empty", "4 final 60", "5 open")
	f.wantEvents()
	f.replay("5h")
}

// From 00:30 to 02:20, the value is a million too high. Two final hours cannot know that.
func testOverbilled(f *fixture, server *promtest.Server) {
	wrong := rising("inflated", "-2h", "9h")
	for i := 150; i < 260; i++ {
		wrong.Samples[i].Value += 1e6
	}
	server.Load(f, wrong)
	f.meter("m", counter("inflated"))
	f.run("2h")
	f.wantUsage("shop", "0 1000060", "1 60")
	f.wantEvents()
	f.run("3h")
	f.wantDoubts("2 shop overbilled held 999999 120")
	f.wantEvents("Warning UsageHeld", "Warning UsageUncounted")
	f.run("6h")
	f.wantDoubts("2 shop overbilled 999999 120")
	f.wantEvents("Warning HourIncomplete")
}
