package backends_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

var onlyShop = []string{"shop"}

func cleanCases() []testCase {
	gauge := func(query string) series.Definition { return series.Definition{Kind: meter.Gauge, Query: query} }
	held := with(promtest.Series{Name: "held", Samples: always(func(int) float64 { return 6 })}, "namespace", "shop")
	served := requests(always(steady))
	served.Name = "served"
	byClass := requestMeter
	byClass.ClassLabel = "model"
	var classes []promtest.Series
	for _, class := range []string{`a,"b"`, `\N`, "a/*", "<b>", "größe-€", strings.Repeat("x", 128)} {
		classes = append(classes, requests(always(steady), "model", class))
	}
	return []testCase{
		{name: "Steady", meter: requestMeter, series: list(requests(always(steady))), used: shop(3600)},
		{name: "Reset", meter: requestMeter, series: list(requests(always(restarting))), used: shop(3600)},
		{
			name: "FiveMinuteScrapes", meter: requestMeter, used: shop(3600),
			series: list(requests(promtest.Linear(at(-900), at(4500), 5*time.Minute, 50_000, 300))),
		},
		{
			name: "FifteenDigits", meter: requestMeter, used: shop(3600),
			series: list(requests(always(func(second int) float64 { return 123_456_789_012_345 + float64(second) }))),
		},
		{
			// The usage of the gap is billed in the hour in which it ends.
			name: "LongGap", meter: requestMeter, used: shop(7200 + 3570),
			series: list(requests(slices.Concat(scrape(-9000, -7200, steady), scrape(1200, 4200, steady)))),
		},
		{
			name: "Replicas", meter: requestMeter, used: shop(3600), slack: 30,
			series: list(requests(always(steady), "prometheus_replica", "a"), requests(scrape(-593, 4200, steady), "prometheus_replica", "b")),
		},
		{name: "Classes", meter: byClass, series: classes, used: shop(6 * 3600)},
		{name: "Gauge", meter: gauge("sum by (namespace) (held)"), series: list(held), used: shop(6)},
		{name: "SortedGauge", meter: gauge("sort_desc(held)"), series: list(held), used: shop(6)},
		{name: "RateWithoutTotal", meter: gauge("rate(served[5m])"), series: list(served), used: shop(1)},
	}
}

// fallCases have counters that fall without a reset.
func fallCases() []testCase {
	dip := cpu(always(except(halfCore, 1800, halfCore(1770)-0.001)))
	random := rand.New(rand.NewPCG(1, 2))
	workers := always(func(second int) float64 { return float64(random.IntN(4)+1)*1e6 + float64(second)/4 })

	// The second scraper's clock is 2 seconds ahead, so its samples are later but lower.
	scrapers := slices.Concat(always(steady), scrape(-599, 4200, func(second int) float64 { return steady(second - 2) }))
	slices.SortFunc(scrapers, func(a, b promtest.Sample) int { return a.Time.Compare(b.Time) })

	// Thanos changes to the replica that lags when the other one misses scrapes.
	leading := requests(slices.Concat(scrape(-600, 1500, steady), scrape(2100, 4200, steady)), "prometheus_replica", "a")
	lagging := requests(scrape(-593, 4200, func(second int) float64 { return steady(second - 20) }), "prometheus_replica", "b")
	return []testCase{
		{name: "Dip", meter: cpuMeter, series: list(dip), used: shop(1800)},
		{name: "DipWithStartTime", meter: cpuMeter, series: list(dip, startOf(dip, -podAge)), used: shop(1800)},
		{name: "Zero", meter: cpuMeter, series: list(cpu(always(except(halfCore, 1800, 0)))), used: shop(1800)},
		{name: "Spike", meter: cpuMeter, series: list(cpu(always(except(halfCore, 1800, 1.73e9)))), used: shop(1800)},
		{name: "SpikeAtTheEnd", meter: cpuMeter, series: list(cpu(always(except(halfCore, 3570, 1.73e9)))), used: shop(1800), slack: 15},
		{name: "OldValueAfterReset", meter: requestMeter, series: list(requests(always(except(restarting, 1860, steady(1800))))), used: shop(3600), slack: 30},
		{name: "Workers", meter: requestMeter, series: list(requests(workers)), used: shop(3600), doubtful: onlyShop},
		{name: "TwoScrapers", meter: requestMeter, series: list(requests(scrapers)), used: shop(3600), slack: 30, doubtful: onlyShop},
		{name: "LaggingReplica", meter: requestMeter, series: list(leading, lagging), used: shop(3600), slack: 30},
	}
}

// churnCases are ordinary events that backends represent differently.
func churnCases() []testCase {
	const pods = 250
	var starting []promtest.Series
	for i := range pods {
		id := fmt.Sprintf("/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod%08d_7f0e_4c59_9d53_3c2f0e5a7b11.slice", i)
		s := cpu(scrape(3000, 4200, func(second int) float64 { return float64(second-2980) / 2 }), "pod", fmt.Sprint("job-", i), "id", id)
		starting = append(starting, s, startOf(s, 2980))
	}
	marker := []promtest.Sample{promtest.Stale(at(1830))}
	return []testCase{
		{name: "PodEnds", meter: cpuMeter, series: list(cpu(slices.Concat(scrape(-600, 1800, halfCore), marker))), used: shop((30 + 1800) / 2)},
		{name: "FailedScrape", meter: cpuMeter, series: list(cpu(slices.Concat(scrape(-600, 1800, halfCore), marker, scrape(1860, 4200, halfCore)))), used: shop(1800)},
		{name: "ManyPodsStart", meter: cpuMeter, series: starting, used: shop(pods * (3570 - 2980) / 2)},
		{name: "StoredTwice", meter: cpuMeter, series: list(cpu(scrape(-600, 1800, halfCore)), cpu(scrape(1800, 4200, halfCore))), used: shop(1800)},
	}
}

// copyCases have one counter under two sets of labels.
func copyCases() []testCase {
	pod := cpu(always(halfCore))
	burst := always(func(second int) float64 { return 50_000 + 50*float64(min(max(second-600, 0), 300)) })
	cases := []testCase{
		{name: "SecondCAdvisorJob", meter: cpuMeter, series: list(pod, with(pod, "job", "cadvisor", "kubernetes_io_arch", "amd64")), used: shop(1800)},
		{name: "NestedCgroup", meter: cpuMeter, series: list(pod, with(pod, "id", "/docker/3f2a"+cgroup)), used: shop(1800)},
		{name: "BrieflyBusyCopy", meter: requestMeter, series: list(requests(burst, "service", "a"), requests(burst, "service", "b")), used: shop(15_000), doubtful: onlyShop},
	}
	for _, label := range []string{"cluster", "exported_job", "service", "agent_replica", "receive_replica"} {
		copies := list(requests(always(steady), label, "a"), requests(always(steady), label, "b"))
		cases = append(cases, testCase{name: "CopyBy_" + label, meter: requestMeter, series: copies, used: shop(3600), doubtful: onlyShop})
	}
	return cases
}

// tenantCases check that one namespace does not affect another.
func tenantCases() []testCase {
	good := requests(always(steady))
	other := func(samples []promtest.Sample) promtest.Series {
		return requests(samples, "namespace", "lab", "instance", "lab:8080")
	}
	byClass := requestMeter
	byClass.ClassLabel = "model"
	both := map[string]float64{"shop": 3600, "lab": 3600}
	lab := []string{"lab"}

	// A device serves shop for 10 minutes, lab for 40, and then shop again.
	first := requests(slices.Concat(scrape(-600, 600, steady), []promtest.Sample{promtest.Stale(at(630))}, scrape(3030, 4200, steady)), "gpu", "0")
	second := requests(append(scrape(630, 3000, steady), promtest.Stale(at(3030))), "gpu", "0", "namespace", "lab", "pod", "train")
	return []testCase{
		{name: "NaN", meter: requestMeter, series: list(good, other(always(func(int) float64 { return math.NaN() }))), used: shop(3600), doubtful: lab},
		{name: "Negative", meter: requestMeter, series: list(good, other(always(except(steady, 1800, -1)))), used: both, doubtful: lab},
		{name: "LongClass", meter: byClass, series: list(good, with(other(always(steady)), "model", strings.Repeat("x", 129))), used: both, doubtful: lab},
		{
			name: "SharedDevice", meter: requestMeter, series: list(first, second),
			used: map[string]float64{"shop": 1200, "lab": 2400}, slack: 30, doubtful: []string{"shop", "lab"},
		},
	}
}
