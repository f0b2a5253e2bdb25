package starter

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

const jobLabel = "job"

// clusterLabels are the usual labels by which one server tells clusters apart.
var clusterLabels = []string{"cluster", "cluster_name", "cluster_id", "k8s_cluster_name"}

// targetLabels can single out an exporter in a job that also scrapes others.
var targetLabels = []string{"service", "app_kubernetes_io_name", "app", "metrics_path"}

var (
	jobMatcher = regexp.MustCompile(`job=~"([^"]*)"`)
	upSelector = regexp.MustCompile(`\bup\{[^}]*\}`)
)

// An exporter is cAdvisor or kube-state-metrics, as the shipped meters select it and as it is scraped.
type exporter struct {
	name string

	listed     *regexp.Regexp // The job names in the shipped meters.
	shippedJob string         // Their matcher.
	shippedUp  string         // Their selector of the exporter's targets.

	job, up string // What replaces shippedJob and shippedUp.
	located bool
}

// newExporter takes the selectors from a shipped meter that reads only this exporter.
func newExporter(name, query, healthQuery string) *exporter {
	job := jobMatcher.FindStringSubmatch(query)
	up := upSelector.FindString(healthQuery)
	return &exporter{name: name, listed: regexp.MustCompile("^(?:" + job[1] + ")$"), shippedJob: job[0], shippedUp: up, job: job[0], up: up}
}

// selector selects the exporter's series of a metric. matchers can be empty.
func (e *exporter) selector(metric, matchers string) string {
	return metric + "{" + strings.TrimSuffix(e.job+", "+matchers, ", ") + "}"
}

// has reports whether the exporter has series of a metric. The first metric that exists decides
// which job and targets are the exporter's.
func (f *fitting) has(e *exporter, metric, matchers string) bool {
	if e.located {
		return f.exists(e.selector(metric, matchers))
	}
	counts := f.count(append([]string{jobLabel}, clusterLabels...), metric+"{"+matchers+"}")
	if len(counts) == 0 {
		return false
	}
	e.located = true
	chosen := f.chooseJobs(e, sumBy(counts, jobLabel))
	counts = slices.DeleteFunc(counts, func(c series.Count) bool { return chosen[c.Labels.Get(jobLabel)] == 0 })
	f.noteClusters(counts)
	f.chooseTargets(e, e.selector(metric, matchers))
	return true
}

// chooseJobs selects the listed jobs if any has the exporter's series. Otherwise it selects the
// job with the most series, preferring one that has targets.
func (f *fitting) chooseJobs(e *exporter, jobs map[string]int64) map[string]int64 {
	chosen := maps.Clone(jobs)
	maps.DeleteFunc(chosen, func(job string, _ int64) bool { return !e.listed.MatchString(job) })
	if len(chosen) == 0 {
		targets := sumBy(f.count([]string{jobLabel}, "up"), jobLabel)
		best := slices.MaxFunc(slices.Sorted(maps.Keys(jobs)), func(a, b string) int {
			return cmp.Or(cmp.Compare(min(targets[a], 1), min(targets[b], 1)), cmp.Compare(jobs[a], jobs[b]))
		})
		chosen[best] = jobs[best]
		e.job = fmt.Sprintf("job=%q", best)
	}
	if len(jobs) > len(chosen) {
		f.notef("the jobs %s all have series of %s, and the meters read only %s; if that is wrong, correct the job in the meters", quoted(jobs), e.name, quoted(chosen))
	}
	return chosen
}

// chooseTargets replaces the selector of the exporter's targets unless it matches one with series.
func (f *fitting) chooseTargets(e *exporter, ofSeries string) {
	if f.exists(e.up, ofSeries) {
		return
	}
	targets := f.count(targetLabels, e.selector("up", ""), ofSeries)
	if len(targets) == 0 {
		f.notef("Prometheus has no metric up for %s, so its hours are doubtful; keep that metric, or set another healthQuery in the meters", e.name)
	}
	var matchers []string
	for _, label := range targetLabels {
		values := slices.Collect(maps.Keys(sumBy(targets, label)))
		if len(values) == 1 && values[0] != "" {
			matchers = append(matchers, fmt.Sprintf("%s=%q", label, values[0]))
		}
	}
	e.up = e.selector("up", strings.Join(matchers, ", "))
}

func (f *fitting) noteClusters(counts []series.Count) {
	for _, label := range clusterLabels {
		clusters := sumBy(counts, label)
		delete(clusters, "")
		if len(clusters) > 1 {
			f.notef("Prometheus holds several clusters (%s is %s), so namespaces and pods of the same name are mixed up; "+
				`add %[1]s="NAME" to each selector of the meters, or query one cluster's Prometheus`, label, quoted(clusters))
			return
		}
	}
}
