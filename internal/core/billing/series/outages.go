package series

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// EmptyHealth is the Detail of the doubt about minutes in which no exporter is listed.
const EmptyHealth = "the health query is empty"

// Outages traces the outages of a window to the namespaces that they affect.
type Outages struct {
	exporters *Exporters
	outages   []outage
	owners    []map[string]bool // For each outage, the namespaces of its series. "" is for those without one.
	named     bool              // The meter's series name one of the exporters.
}

// Outages applies the rules to the series that were added.
func (e *Exporters) Outages() *Outages {
	o := &Outages{exporters: e, outages: e.outages()}
	for range o.outages {
		o.owners = append(o.owners, map[string]bool{})
	}
	return o
}

// OwnerQueries returns the queries for [Outages.AddOwner], and their period. Their step is a minute.
func (o *Outages) OwnerQueries() (queries []string, from, to time.Time) {
	e := o.exporters
	var labels []Label
	first := e.horizon
	last := -historyMinutes
	for _, out := range o.outages {
		labels = append(labels, out.instanceLabels()...)
		if len(out.instances) == 0 && out.job != "" {
			labels = append(labels, Label{jobLabel, out.job})
		}
		first = min(first, out.from)
		last = max(last, out.to)
	}
	for _, whole := range e.def.Sources() {
		for _, s := range whole.Narrowed(labels) {
			queries = append(queries, aggregate("count", s.String(), jobLabel, instanceLabel, pathLabel, e.def.Owner()))
		}
	}
	return queries, e.time(first), e.time(min(last, e.horizon))
}

// AddOwner adds a series of [Outages.OwnerQueries].
func (o *Outages) AddOwner(s *Series) {
	for i, out := range o.outages {
		if !out.exports(s.Labels) {
			continue
		}
		o.named = true
		if slices.ContainsFunc(s.Samples, func(sample Sample) bool {
			minute := o.exporters.minute(sample.At)
			return minute >= out.from && minute <= out.to
		}) {
			o.owners[i][s.Labels.Get(o.exporters.def.Owner())] = true
		}
	}
}

// SourceQueries returns the queries for [Outages.AddSource]. There are none unless it is still
// open whether the meter's series name their targets.
func (o *Outages) SourceQueries() []string {
	if o.named || !slices.ContainsFunc(o.outages, o.concerns) {
		return nil
	}
	var queries []string
	for _, s := range o.exporters.def.Sources() {
		queries = append(queries, aggregate("count", s.String(), jobLabel, instanceLabel, pathLabel))
	}
	return queries
}

// AddSource adds a series of [Outages.SourceQueries].
func (o *Outages) AddSource(s *Series) {
	for _, target := range o.exporters.targets {
		if o.named {
			return
		}
		o.named = target.exports(s.Labels)
	}
}

func (x *exporter) instanceLabels() []Label {
	labels := make([]Label, len(x.instances))
	for i, instance := range x.instances {
		labels[i] = Label{instanceLabel, instance}
	}
	return labels
}

// exports reports whether a series names x as its target.
func (x *exporter) exports(ls Labels) bool {
	path := ls.Get(pathLabel)
	switch {
	case path != "" && x.path != "" && path != x.path:
		return false
	case len(x.instances) == 0:
		return x.job != "" && ls.Get(jobLabel) == x.job
	}
	return slices.Contains(x.instances, ls.Get(instanceLabel)) && (x.job == "" || ls.Get(jobLabel) == x.job)
}

// concerns reports whether an outage concerns the meter even if none of its series names the
// exporter: the health query has it, nothing at all was healthy, or the query selects the job.
func (o *Outages) concerns(out outage) bool {
	d := o.exporters.def
	return d.HealthQuery != "" || out.exporterKey == exporterKey{} || out.name == "" && d.selectsJob(out.job)
}

func (d *Definition) selectsJob(job string) bool {
	return slices.ContainsFunc(d.Sources(), func(s Selector) bool { return s.requires(jobLabel, job) })
}

// affected returns the namespaces that an outage affects. "" stands for all.
func (o *Outages) affected(i int) []string {
	out := o.outages[i]
	d := o.exporters.def
	namespaces := slices.DeleteFunc(slices.Sorted(maps.Keys(o.owners[i])), func(name string) bool { return name == "" || !isName(name) })
	gauge := d.MinimumQuery
	if d.Kind == meter.Gauge {
		gauge = d.Query
	}
	switch {
	case len(o.owners[i]) == 0 && o.concerns(out) && (!o.named || !out.observed):
		return []string{""}
	case len(o.owners[i]) > 0 && gauge != "" && (len(namespaces) == 0 || d.rewritesOwner(gauge)):
		return []string{""} // The query can join the series to any namespace.
	}
	return slices.Concat(namespaces, out.scheduled)
}

// Doubts returns at most one doubt for all namespaces, then at most one for the outages that
// are traced to none, and then one for each namespace that is affected.
func (o *Outages) Doubts() []Doubt {
	unknown := map[doubtKey][]int{}
	details := map[doubtKey]string{}
	add := func(key doubtKey, minutes []int, detail string) {
		unknown[key] = append(unknown[key], minutes...)
		details[key] = cmp.Or(details[key], detail)
	}
	general := doubtKey{cause: ExporterDown}
	untraced := doubtKey{cause: UntracedOutage}
	for minute := 1; minute <= o.exporters.window.Minutes; minute++ {
		if o.exporters.blank(minute) {
			add(general, []int{minute}, EmptyHealth)
		}
	}
	for i, out := range o.outages {
		namespaces := o.affected(i)
		detail := o.describe(out)
		for _, namespace := range namespaces {
			add(doubtKey{namespace: namespace, cause: ExporterDown}, out.minutes, detail)
		}
		if len(namespaces) == 0 && o.mayHideUsage(i) {
			add(untraced, out.minutes, detail)
		}
	}
	if covered, found := unknown[general]; found && !slices.ContainsFunc(unknown[untraced], func(minute int) bool { return !slices.Contains(covered, minute) }) {
		delete(unknown, untraced)
	}
	all := doubts{}
	for key, minutes := range unknown {
		slices.Sort(minutes)
		all.add(Doubt{Namespace: key.namespace, AllNamespaces: key == general, Cause: key.cause, UnknownMinutes: len(slices.Compact(minutes)), Detail: details[key]})
	}
	return all.sorted()
}

func (o *Outages) describe(out outage) string {
	subject := "an exporter"
	switch {
	case len(out.instances) > 0:
		subject = fmt.Sprintf("target %.80q of job %.80q", slices.Min(out.instances), out.job)
	case out.job != "":
		subject = fmt.Sprintf("job %.80q", out.job)
	}
	return fmt.Sprintf("%s was not scraped at %s; check it, or set a healthQuery that leaves it out",
		subject, o.exporters.time(out.began).UTC().Format(time.RFC3339))
}
