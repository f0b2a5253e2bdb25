package backends_test

import (
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

const (
	podAge = 30 * 24 * 3600 // In seconds.
	cgroup = "/kubepods/burstable/pod0b1f6c1e-7f0e-4c59-9d53-3c2f0e5a7b11"
)

var (
	origin = time.Unix(0, 0)

	requestMeter = series.Definition{Kind: meter.Counter, Query: "requests_total"}
	cpuMeter     = series.Definition{Kind: meter.Counter, Query: `container_cpu_usage_seconds_total{namespace!="", pod!="", container="", image=""}`}
)

func at(second int) time.Time { return origin.Add(time.Duration(second) * time.Second) }

// scrape returns a sample of a function every 30 seconds, from one second of the hour to another.
func scrape(from, to int, value func(second int) float64) []promtest.Sample {
	var samples []promtest.Sample
	for second := from; second <= to; second += 30 {
		samples = append(samples, promtest.Sample{Time: at(second), Value: value(second)})
	}
	return samples
}

// always scrapes from ten minutes before the hour until ten minutes after it.
func always(value func(second int) float64) []promtest.Sample { return scrape(-600, 4200, value) }

// steady grows by 3600 in an hour.
func steady(second int) float64 { return float64(50_000 + second) }

// halfCore is the CPU time of an old pod that uses 1800 core-seconds in an hour.
func halfCore(second int) float64 { return float64(podAge+second) / 2 }

// except replaces the value at one second.
func except(value func(int) float64, when int, other float64) func(int) float64 {
	return func(second int) float64 {
		if second == when {
			return other
		}
		return value(second)
	}
}

// restarting is like steady, but starts from zero in the middle of the hour, right after a scrape.
func restarting(second int) float64 {
	if second > 1800 {
		return float64(second - 1800)
	}
	return steady(second)
}

func requests(samples []promtest.Sample, labels ...string) promtest.Series {
	s := promtest.Series{Name: "requests_total", Samples: samples}
	return with(with(s, "namespace", "shop", "pod", "web", "job", "web", "instance", "web:8080"), labels...)
}

func cpu(samples []promtest.Sample, labels ...string) promtest.Series {
	s := promtest.Series{Name: "container_cpu_usage_seconds_total", Samples: samples}
	return with(with(s, "namespace", "shop", "pod", "web", "job", "kubelet", "instance", "node-1:10250", "id", cgroup, "cpu", "total"), labels...)
}

// startOf returns the start time of a pod's cgroup, scraped along with its CPU time.
func startOf(s promtest.Series, second int) promtest.Series {
	s = with(s, "cpu", "")
	s.Name = startMetric
	s.Samples = slices.Clone(s.Samples)
	for i := range s.Samples {
		s.Samples[i].Value = float64(second)
	}
	return s
}

const startMetric = "container_start_time_seconds"

// with sets labels, given as names and values. An empty value removes one.
func with(s promtest.Series, pairs ...string) promtest.Series {
	labels := map[string]string{}
	maps.Copy(labels, s.Labels)
	for pair := range slices.Chunk(pairs, 2) {
		labels[pair[0]] = pair[1]
	}
	s.Labels = labels
	return s
}

// shifted moves a series in time, including the values of start times.
func shifted(s promtest.Series, by time.Duration) promtest.Series {
	s.Samples = slices.Clone(s.Samples)
	for i := range s.Samples {
		s.Samples[i].Time = s.Samples[i].Time.Add(by)
		if s.Name == startMetric {
			s.Samples[i].Value += by.Seconds()
		}
	}
	return s
}

func list(all ...promtest.Series) []promtest.Series { return all }

func shop(used float64) map[string]float64 { return map[string]float64{"shop": used} }
