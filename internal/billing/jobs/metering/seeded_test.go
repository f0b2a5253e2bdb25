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

// testSeeded runs at each full hour, on the samples that have arrived by then.
func testSeeded(f *fixture, server *promtest.Server) {
	const hours = 4
	var workloads []*countertest.Workload
	for seed := range *seeds {
		workloads = append(workloads, countertest.New(seed, at("0s"), hours))
	}
	f.meter("m", v1alpha1.PrometheusSource{
		Type: v1alpha1.MetricTypeCounter, Query: "seeded_total", StartTimeQuery: "seeded_start", IgnoreLabels: []string{"replica"},
	})
	for n := 1; n <= hours+1; n++ {
		now := fmt.Sprint(n, "h")
		var arrived []promtest.Series
		for _, w := range workloads {
			arrived = append(arrived, arrivals(w, at(now).Add(-time.Hour), at(now))...)
		}
		server.Load(f, arrived...)
		f.run(now)
	}

	var missing int64
	for _, w := range workloads {
		billed, err := strconv.ParseInt(f.query(`SELECT trim_scale(coalesce(sum(total), 0) * 1000)::text FROM custom_usage WHERE namespace = $1`, w.Namespace)[0], 10, 64)
		f.must(err)
		if missing += w.Observed - billed; billed > w.Observed || w.Certain() && billed != w.Observed {
			f.Errorf("%s: billed %d of %d thousandths", w, billed, w.Observed)
		}
	}
	f.equal([]string{"true"}, f.query(`SELECT (sum(uncounted) * 1000 >= $1 AND count(doubt) = 0)::text FROM custom_meter_hours`, missing))
	f.equal([]string{"true"}, f.query(`SELECT (count(carried) > 0)::text FROM custom_usage`))
}

// arrivals returns the samples that arrive in [from, to).
func arrivals(w *countertest.Workload, from, to time.Time) (all []promtest.Series) {
	for _, s := range w.Series {
		total, start := promtest.Series{Name: "seeded_total", Labels: s.Labels}, promtest.Series{Name: "seeded_start", Labels: s.Labels}
		for _, sample := range s.Samples {
			if !sample.Arrival.Before(from) && sample.Arrival.Before(to) {
				total.Samples = append(total.Samples, promtest.Sample{Time: sample.Time, Value: float64(sample.Milli) / 1000})
				start.Samples = append(start.Samples, promtest.Sample{Time: sample.Time, Value: float64(sample.Started.Unix())})
			}
		}
		if all = append(all, total); w.HasStart {
			all = append(all, start)
		}
	}
	return all
}
