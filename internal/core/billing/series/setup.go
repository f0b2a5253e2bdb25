package series

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Defect is a kind of fault in the monitoring of a meter.
type Defect string

// The defects that [Definition.Diagnose] finds.
const (
	MetricMissing      Defect = "MetricMissing"
	ExportedNamespace  Defect = "ExportedNamespace"
	ForeignSeries      Defect = "ForeignSeries"
	LongScrapeInterval Defect = "LongScrapeInterval"
)

// A Problem is a defect with its fix. Its message changes little while the setup does not.
type Problem struct {
	Defect  Defect
	Message string
}

// A Count is one series of an instant query whose values are whole numbers.
type Count struct {
	Labels Labels
	Value  int64
}

const exportedNamespace = "exported_namespace"

// A diagnosis keeps the first error, after which its queries are empty.
type diagnosis struct {
	*Definition

	query    func(expr string) ([]Count, error)
	err      error
	problems []Problem
}

// Diagnose finds what the monitoring lacks for a meter, the gravest first. query evaluates an
// expression at one instant, and its first error is returned. measures says that the meter has
// series, with classes if it needs them. A metric that is missing then is an unused alternative.
func (d *Definition) Diagnose(measures bool, query func(expr string) ([]Count, error)) ([]Problem, error) {
	g := &diagnosis{Definition: d, query: query}
	selectors := Selectors(d.Query)
	if !measures {
		g.missingMetrics("query", selectors)
	}
	if measures && d.Kind == meter.Counter && len(selectors) == 1 {
		g.missingMetrics("subtractQuery", Selectors(d.SubtractQuery))
		g.missingStartTimes(selectors[0])
	}
	if measures && d.Kind == meter.Gauge {
		g.missingPodCgroups(selectors)
	}
	if d.MinimumQuery != "" && len(g.ask("count("+d.MinimumQuery+"\n)")) == 0 {
		g.missingMetrics("minimumQuery", Selectors(d.MinimumQuery))
	}
	g.exportedNamespaces(d.Query)
	g.exportedNamespaces(d.MinimumQuery)
	g.foreignSeries(slices.Concat(d.Sources(), Selectors(d.SubtractQuery)))
	if d.Kind == meter.Counter && len(selectors) == 1 {
		g.shortLives(selectors[0])
	}
	if g.err != nil {
		return nil, g.err
	}
	return g.problems, nil
}

func (g *diagnosis) ask(expr string) []Count {
	if g.err != nil {
		return nil
	}
	var counts []Count
	counts, g.err = g.query(expr)
	return counts
}

func (g *diagnosis) reportf(defect Defect, format string, args ...any) {
	if p := (Problem{defect, fmt.Sprintf(format, args...)}); !slices.Contains(g.problems, p) {
		g.problems = append(g.problems, p)
	}
}

// exists reports whether a selector of one metric had a series within [Lookback].
func (g *diagnosis) exists(s Selector) bool {
	return len(g.ask("count("+s.String()+")")) > 0 ||
		len(g.ask(fmt.Sprintf("count(last_over_time(%s[%dh]))", s, int(Lookback.Hours())))) > 0
}

// wholeMetric returns the selector of all series of s's metric.
func (s Selector) wholeMetric() Selector {
	return Selector{matchers: []matcher{{NameLabel, "=", strconv.Quote(s.Metric())}}}
}

func (s Selector) jobMatchers() []matcher {
	return slices.DeleteFunc(slices.Clone(s.matchers), func(m matcher) bool { return m.label != jobLabel })
}

// ofItsJobs returns the selector of s's metric in the jobs that s selects.
func (s Selector) ofItsJobs() Selector {
	return Selector{matchers: append(s.wholeMetric().matchers, s.jobMatchers()...)}
}

// describeJobs names the jobs that have s's metric now, if any.
func (g *diagnosis) describeJobs(s Selector) string {
	jobs := map[string]bool{}
	for _, c := range g.ask(aggregate("count", s.wholeMetric().String(), jobLabel)) {
		jobs[c.Labels.Get(jobLabel)] = true
	}
	if len(jobs) == 0 {
		return ""
	}
	return ", only " + someOf(jobs)
}

func (g *diagnosis) missingMetrics(field string, selectors []Selector) {
	for _, s := range selectors {
		switch {
		case s.Metric() == "":
		case !g.exists(s.wholeMetric()):
			g.reportf(MetricMissing, "Prometheus has no metric %s, which %s needs; %s", printable(s.Metric()), field, keepMetric(s.Metric()))
		case s.restricts(jobLabel) && !g.exists(s.ofItsJobs()) && !g.exists(Selector{name: upMetric, matchers: s.jobMatchers()}):
			g.reportf(MetricMissing, "Prometheus has %s, which %s needs, but no target of the selected job%s; correct the job in the meter",
				printable(s.Metric()), field, g.describeJobs(s))
		case g.lacksPodCgroups(s):
			g.reportPodCgroups(field, s)
		}
	}
}

// missingPodCgroups finds a Gauge that measures only its other parts, such as requests, because the
// series of whole pods are dropped. A query that also reads those of containers has a fallback.
func (g *diagnosis) missingPodCgroups(selectors []Selector) {
	for _, s := range selectors {
		fallback := slices.ContainsFunc(selectors, func(other Selector) bool { return other.cAdvisor() && !other.requires("container", "") })
		if !fallback && s.Metric() != "" && s.restricts(podLabel) && g.lacksPodCgroups(s) && g.exists(s.wholeMetric()) {
			g.reportPodCgroups("query", s)
		}
	}
}

func (g *diagnosis) lacksPodCgroups(s Selector) bool {
	return s.cAdvisor() && s.requires("container", "") && !g.exists(Selector{matchers: append(s.wholeMetric().matchers, podCgroups...)})
}

func (g *diagnosis) reportPodCgroups(field string, s Selector) {
	g.reportf(MetricMissing, "Prometheus has no series of %s for whole pods, which %s needs; %s", printable(s.Metric()), field, keepPodCgroups)
}

var podCgroups = []matcher{{"container", "=", `""`}, {podLabel, "!=", `""`}}

func (g *diagnosis) missingStartTimes(counter Selector) {
	starts := Selectors(g.StartTimes(counter))
	if !slices.ContainsFunc(starts, func(s Selector) bool { return s.Metric() == "" || g.exists(s.wholeMetric()) }) {
		g.missingMetrics("the first sample of a new counter", starts)
	}
}

// exportedNamespaces finds an exporter whose own namespace has replaced those of the tenants.
func (g *diagnosis) exportedNamespaces(query string) {
	if g.Owner() != NamespaceLabel || g.rewritesOwner(query) {
		return
	}
	namespaces := map[string]bool{}
	exported := false
	for _, s := range Selectors(query) {
		for _, c := range g.ask(aggregate("count", s.String(), NamespaceLabel, exportedNamespace)) {
			namespace := c.Labels.Get(NamespaceLabel)
			namespaces[namespace] = true
			exported = exported || !slices.Contains([]string{"", namespace}, c.Labels.Get(exportedNamespace))
		}
	}
	if exported && len(namespaces) == 1 {
		g.reportf(ExportedNamespace, "all series are in the namespace %s and have the label %s, so their exporter's namespace is billed; set namespaceLabel: %[2]s, "+
			"or scrape the exporter with honor_labels",
			someOf(namespaces), exportedNamespace)
	}
}

type scrapeTarget struct{ job, instance string }

func targetOf(ls Labels) scrapeTarget { return scrapeTarget{ls.Get(jobLabel), ls.Get(instanceLabel)} }

// foreignSeries finds metrics that others export besides the meter's exporters.
func (g *diagnosis) foreignSeries(selectors []Selector) {
	up, plain := g.Targets()
	if !plain {
		up = Selector{name: upMetric}
	}
	// The series of a removed target can outlast its up by five minutes.
	known := map[scrapeTarget]bool{}
	for _, c := range g.ask(aggregate("count", "last_over_time("+up.String()+"[15m])", jobLabel, instanceLabel)) {
		known[targetOf(c.Labels)] = true
	}
	for _, s := range selectors {
		sources := g.ask(aggregate("count", s.String(), jobLabel, instanceLabel))
		jobs := map[string]bool{}
		foreign := map[string]bool{}
		for _, c := range sources {
			target := targetOf(c.Labels)
			jobs[target.job] = true
			if !known[target] {
				foreign[target.job+"/"+target.instance] = true
			}
		}
		const risk = "which may be copies, or a tenant's; select the exporter's job in the query, and scrape tenants without honor_labels"
		switch {
		case len(foreign) > 0 && len(foreign) < len(sources):
			g.reportf(ForeignSeries, "%s also has series from %s, besides the meter's exporters, %s", s.title(), someOf(foreign), risk)
		case len(jobs) > 1 && !s.restricts(jobLabel) && !up.restricts(jobLabel):
			g.reportf(ForeignSeries, "%s has series from the jobs %s, %s", s.title(), someOf(jobs), risk)
		}
	}
}

func (s Selector) title() string {
	if s.Metric() == "" {
		return printable(s.String())
	}
	return printable(s.Metric())
}

// shortLives estimates what the pods that ended in the last hour used after their last samples:
// half a scrape interval each, of as many intervals as their namespace has samples.
func (g *diagnosis) shortLives(counter Selector) {
	const fewestEnded = 3
	if counter.Metric() == "" {
		return // Prometheus cannot count the samples of several metrics together.
	}
	counter.matchers = append(slices.Clone(counter.matchers), matcher{podLabel, "!=", `""`})
	samples := "count_over_time(" + counter.String() + "[1h])"
	ended := map[string]int64{}
	for _, c := range g.ask(aggregate("count", samples+" unless "+counter.String(), g.Owner())) {
		if namespace := c.Labels.Get(g.Owner()); c.Value >= fewestEnded && namespace != "" {
			ended[namespace] = c.Value
		}
	}
	if len(ended) == 0 {
		return
	}
	affected := map[string]bool{}
	var worst int64
	for _, c := range g.ask(aggregate("sum", samples, g.Owner())) {
		namespace := c.Labels.Get(g.Owner())
		if percent := roundLoss(50 * ended[namespace] / max(c.Value, 1)); percent > 0 {
			affected[namespace] = true
			worst = max(worst, percent)
		}
	}
	if worst > 0 {
		g.reportf(LongScrapeInterval, "the scrape interval is long for the lifetimes of the pods in %s: up to about %d%% of a namespace's usage follows "+
			"the last sample of a pod and is not billed; scrape %s more often, or bill requests", someOf(affected), worst, counter.title())
	}
}

// roundLoss returns 0 for a negligible percentage. Coarse steps keep a condition's message stable.
func roundLoss(percent int64) int64 {
	switch {
	case percent < 2:
		return 0
	case percent < 4:
		return 2
	default:
		return (percent + 2) / 5 * 5
	}
}

// someOf quotes the first few names.
func someOf(names map[string]bool) string {
	const shown = 3
	sorted := slices.Sorted(maps.Keys(names))
	var parts []string
	for _, name := range sorted[:min(shown, len(sorted))] {
		parts = append(parts, fmt.Sprintf("%.80q", name))
	}
	if len(sorted) > shown {
		return strings.Join(parts, ", ") + " and others"
	}
	return strings.Join(parts, ", ")
}
