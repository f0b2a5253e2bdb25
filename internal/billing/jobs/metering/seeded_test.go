package metering

import (
	"flag"
	"fmt"
	"strconv"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/countertest"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

var seeds = flag.Uint64("seeds", 24, "the number of random workloads")

const seededHours = 4

// runSeeded runs at each full hour, on the samples that have arrived by then, and calls afterRun.
func runSeeded(f *fixture, server *promtest.Server, metric string, workloads []*countertest.Workload, afterRun func(hour time.Time)) {
	f.meter("m", v1alpha1.PrometheusSource{
		Type: v1alpha1.MetricTypeCounter, Query: metric + "_total", StartTimeQuery: metric + "_start", IgnoreLabels: []string{"replica"},
	})
	for n := 1; n <= seededHours+1; n++ {
		now := fmt.Sprint(n, "h")
		var arrived []promtest.Series
		for _, w := range workloads {
			arrived = append(arrived, arrivals(w, metric, at(now).Add(-time.Hour), at(now))...)
		}
		server.Load(f, arrived...)
		f.run(now)
		afterRun(at(now))
	}
}

// milli returns a query's only value in thousandths.
func (f *fixture) milli(sql string, args ...any) int64 {
	f.Helper()
	value, err := strconv.ParseInt(f.query(`SELECT trunc(coalesce((`+sql+`), 0) * 1000)::text`, args...)[0], 10, 64)
	f.must(err)
	return value
}

func (f *fixture) billed(w *countertest.Workload) int64 {
	f.Helper()
	return f.milli(`SELECT sum(total) FROM custom_usage WHERE namespace = $1`, w.Namespace)
}

func testSeeded(f *fixture, server *promtest.Server) {
	var workloads []*countertest.Workload
	for seed := range *seeds {
		workloads = append(workloads, countertest.New(seed, at("0s"), seededHours))
	}
	runSeeded(f, server, "seeded", workloads, func(time.Time) {})

	var missing int64
	for _, w := range workloads {
		billed := f.billed(w)
		missing += w.Observed - billed
		if billed > w.Observed || w.Certain() && billed != w.Observed {
			f.Errorf("%s: billed %d of %d thousandths", w, billed, w.Observed)
		}
	}
	f.equal([]string{"true"}, f.query(`SELECT (sum(uncounted) * 1000 >= $1 AND count(doubt) = 0)::text FROM custom_meter_hours`, missing))
	f.equal([]string{"true"}, f.query(`SELECT (count(carried) > 0)::text FROM custom_usage`))
}

// Every other namespace is clean. It must not be held, and must be billed in full.
func testSeededFaults(f *fixture, server *promtest.Server) {
	var workloads []*countertest.Workload
	var clean []string
	for seed := range *seeds * 4 {
		w := countertest.New(seed, at("0s"), seededHours)
		workloads = append(workloads, w)
		if seed%2 == 0 {
			w.Spoil(seed, countertest.Faults[seed/2%uint64(len(countertest.Faults))])
		} else if !w.Resets {
			clean = append(clean, w.Namespace) // A reset just before a run waits for confirmation.
		}
	}
	runSeeded(f, server, "spoiled", workloads, func(now time.Time) {
		f.equal(nil, f.query(`SELECT namespace || ' ' || cause FROM custom_doubts WHERE all_namespaces OR namespace = ANY ($1)`, clean))
		f.equal(nil, f.query(`SELECT hour::text FROM custom_meter_hours WHERE hour < $1 AND state NOT IN ('final', 'empty')`, now))
	})
	f.run("11h") // The holds expire.
	f.equal(nil, f.query(`SELECT namespace FROM custom_doubts WHERE held`))

	var unexplained int64
	for _, w := range workloads {
		billed := f.billed(w)
		if billed > w.Consumed || len(w.Faults) == 0 && w.Certain() && billed != w.Observed {
			f.Errorf("%s: billed %d of %d thousandths", w, billed, w.Consumed)
		}
		doubted := f.milli(`SELECT sum(at_stake + unknown_minutes * $2::numeric / 1000) FROM custom_doubts WHERE namespace = $1 AND cause <> 'overbilled'`, w.Namespace, w.Interval)
		unexplained += max(0, w.Shown()-int64(len(w.Series))*w.Interval-billed-doubted)
	}
	// Uncounted usage is stored per hour, not per namespace.
	if uncounted := f.milli(`SELECT sum(uncounted) FROM custom_meter_hours`); uncounted < unexplained {
		f.Errorf("%d thousandths are missing without a doubt, but only %d are uncounted", unexplained, uncounted)
	}
}

// arrivals returns the samples that arrive in [from, to).
func arrivals(w *countertest.Workload, metric string, from, to time.Time) (all []promtest.Series) {
	for _, s := range w.Series {
		total := promtest.Series{Name: metric + "_total", Labels: s.Labels}
		start := promtest.Series{Name: metric + "_start", Labels: s.Labels}
		for _, sample := range s.Samples {
			if sample.Arrival.Before(from) || !sample.Arrival.Before(to) {
				continue
			}
			if sample.Stale {
				total.Samples = append(total.Samples, promtest.Stale(sample.Time))
				start.Samples = append(start.Samples, promtest.Stale(sample.Time))
				continue
			}
			total.Samples = append(total.Samples, promtest.Sample{Time: sample.Time, Value: float64(sample.Milli) / 1000})
			start.Samples = append(start.Samples, promtest.Sample{Time: sample.Time, Value: float64(sample.Started.Unix())})
		}
		all = append(all, total)
		if w.HasStart {
			all = append(all, start)
		}
	}
	return all
}
