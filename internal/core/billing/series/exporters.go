package series

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	upMetric      = "up"
	jobLabel      = "job"
	instanceLabel = "instance"
	pathLabel     = "metrics_path" // Tells a kubelet's targets apart.
	podLabel      = "pod"
	nodeLabel     = "node"
)

// MaxAbsence is for how long an exporter can be absent before it counts as removed.
const MaxAbsence = 31 * 24 * time.Hour

// The minutes that are read around a window to tell an outage from a new or a removed target.
const (
	historyMinutes   = 24 * 60
	lookaheadMinutes = 3 * 60
)

var isUp = regexp.MustCompile(`^(?:(?:==\s*1|>=\s*1|>\s*0|!=\s*0)` + space + `)?$`)

// Targets returns the selector of up whose series are the meter's exporters, healthy or not.
// ok is false if the health query is more than such a selector and a test for 1.
func (d *Definition) Targets() (s Selector, ok bool) {
	s, rest, ok := cutSelector(cmp.Or(d.HealthQuery, upMetric))
	return s, ok && s.Metric() == upMetric && isUp.MatchString(rest)
}

// DownQueries returns queries for the targets that the health query reads and that are down.
func (d *Definition) DownQueries() []string {
	var queries []string
	for _, s := range upSelectors(d.HealthQuery) {
		queries = append(queries, s.String()+" == 0")
	}
	return queries
}

func upSelectors(query string) []Selector {
	return slices.DeleteFunc(Selectors(query), func(s Selector) bool { return s.Metric() != upMetric })
}

// Healthy reports whether a sample of the health query means health.
func Healthy(ls Labels, s Sample) bool { return s.Value.Sign() != 0 || ls.Get(NameLabel) != upMetric }

// A state is that of an exporter at the end of a minute. Of several series, the highest applies.
type state uint8

const (
	stateAbsent state = iota
	stateDown
	stateHealthy
)

// A timeline holds states by minute. Minute 1 is the window's first.
type timeline struct {
	first  int
	states []state
}

func (t *timeline) at(minute int) state {
	if minute < t.first || minute >= t.first+len(t.states) {
		return stateAbsent
	}
	return t.states[minute-t.first]
}

func (t *timeline) raise(minute int, s state) {
	if len(t.states) == 0 {
		t.first = minute
	}
	if minute < t.first {
		t.states = append(make([]state, t.first-minute), t.states...)
		t.first = minute
	}
	for minute >= t.first+len(t.states) {
		t.states = append(t.states, stateAbsent)
	}
	t.states[minute-t.first] = max(t.states[minute-t.first], s)
}

// An exporterKey is the same for the series of Prometheus's replicas, and for a pod that
// returns with another address. Without a name, it stands for a whole job.
type exporterKey struct{ job, path, name string }

type exporter struct {
	exporterKey
	timeline

	instances []string
	narrowing Label  // Selects its series and few others.
	node      string // The name of its node, if it is a kubelet. Empty for the target of a pod.
}

// Exporters collects the health of a meter's exporters in and around a window.
type Exporters struct {
	def     *Definition
	window  Window
	horizon int // The last minute that can be read.

	targets map[exporterKey]*exporter
	jobs    map[exporterKey]*exporter

	// listed is set for the minutes with any series. It is complete from listedFrom to listedTo.
	listed               timeline
	listedFrom, listedTo int
}

// NewExporters returns a window without exporters.
func NewExporters(d *Definition, w Window) *Exporters {
	e := &Exporters{
		def: d, window: w, horizon: w.Minutes + lookaheadMinutes, listedTo: w.Minutes,
		targets: map[exporterKey]*exporter{}, jobs: map[exporterKey]*exporter{},
	}
	if !w.Now.IsZero() {
		e.horizon = max(w.Minutes, min(e.horizon, e.minute(w.Now.UnixMilli())))
	}
	return e
}

func (e *Exporters) minute(at int64) int {
	return int((at - e.window.Start.UnixMilli()) / minuteMillis)
}

func (e *Exporters) time(minute int) time.Time {
	return e.window.Start.Add(time.Duration(minute) * time.Minute)
}

func (e *Exporters) key(ls Labels) exporterKey {
	key := exporterKey{job: ls.Get(jobLabel), path: ls.Get(pathLabel)}
	instance := ls.Get(instanceLabel)
	switch {
	case instance == "":
		key.name = fmt.Sprintf("%q", []Label(slices.DeleteFunc(slices.Clone(ls), func(l Label) bool {
			return l.Name == NameLabel || slices.Contains(replicaLabels, l.Name) || slices.Contains(e.def.IgnoreLabels, l.Name)
		})))
	case ls.Get(podLabel) != "":
		key.name = ls.Get(NamespaceLabel) + "/" + ls.Get(podLabel)
		if port := strings.LastIndexByte(instance, ':'); port >= 0 {
			key.name += instance[port:]
		}
	default:
		key.name = ls.Get(nodeLabel) + "/" + instance
	}
	return key
}

// Add adds a series of the health query, or of [Definition.Targets], with a step of a minute.
func (e *Exporters) Add(s *Series) {
	if len(s.Labels) == 0 { // An aggregate, or a fallback such as vector(1), is no exporter.
		for _, sample := range s.Samples {
			e.listed.raise(e.minute(sample.At), stateHealthy)
		}
		for _, sample := range s.Invalid {
			e.listed.raise(e.minute(sample.At), stateHealthy)
		}
		return
	}
	key := e.key(s.Labels)
	target := exporterIn(e.targets, key)
	if instance := s.Labels.Get(instanceLabel); instance != "" && !slices.Contains(target.instances, instance) {
		target.instances = append(target.instances, instance)
	}
	if s.Labels.Get(podLabel) == "" {
		target.node = cmp.Or(s.Labels.Get(nodeLabel), s.Labels.Get(instanceLabel))
	}
	for _, name := range []string{jobLabel, instanceLabel, podLabel} {
		if value := s.Labels.Get(name); value != "" {
			target.narrowing = Label{name, value}
		}
	}

	lines := []*timeline{&target.timeline, &exporterIn(e.jobs, exporterKey{job: key.job, path: key.path}).timeline, &e.listed}
	raise := func(at int64, to state) {
		for _, line := range lines {
			line.raise(e.minute(at), to)
		}
	}
	for _, sample := range s.Samples {
		if Healthy(s.Labels, sample) {
			raise(sample.At, stateHealthy)
		} else {
			raise(sample.At, stateDown)
		}
	}
	for _, sample := range s.Invalid { // Other metrics than up are health with any value.
		raise(sample.At, stateHealthy)
	}
}

// AddDown adds a series of [Definition.DownQueries], if the health query had its target.
func (e *Exporters) AddDown(s *Series) {
	if e.targets[e.key(s.Labels)] != nil {
		e.Add(s)
	}
}

func exporterIn(all map[exporterKey]*exporter, key exporterKey) *exporter {
	if all[key] == nil {
		all[key] = &exporter{exporterKey: key, narrowing: Label{jobLabel, key.job}}
	}
	return all[key]
}

func sortedExporters(all map[exporterKey]*exporter) []*exporter {
	return slices.SortedFunc(maps.Values(all), func(a, b *exporter) int {
		return cmp.Or(cmp.Compare(a.job, b.job), cmp.Compare(a.path, b.path), cmp.Compare(a.name, b.name))
	})
}

// blank reports whether a minute has no series at all, and so says nothing about one exporter.
func (e *Exporters) blank(minute int) bool {
	return minute >= e.listedFrom && minute <= e.listedTo && e.listed.at(minute) == stateAbsent
}

// has reports whether x has a state at the start of the window or in it.
func (e *Exporters) has(x *timeline, s state) bool {
	for minute := 0; minute <= e.window.Minutes; minute++ {
		if x.at(minute) == s && !e.blank(minute) {
			return true
		}
	}
	return false
}

// Unsteady returns labels that select the exporters which were not healthy throughout the
// window, and the period in which to read them.
func (e *Exporters) Unsteady() (labels []Label, from, to time.Time) {
	for _, target := range e.targets {
		if e.has(&target.timeline, stateDown) || e.has(&target.timeline, stateAbsent) {
			labels = append(labels, target.narrowing)
		}
	}
	for _, job := range e.jobs {
		if e.has(&job.timeline, stateDown) || job.at(0) == stateAbsent {
			labels = append(labels, job.narrowing)
		}
	}
	return labels, e.time(-historyMinutes), e.time(e.horizon)
}

// Unlisted returns the period in which it matters whether [Definition.Health] has a result,
// because an exporter is absent. ok is false if the window covers it.
func (e *Exporters) Unlisted() (from, to time.Time, ok bool) {
	first := 0
	last := e.window.Minutes
	for _, target := range e.targets {
		for _, g := range e.gaps(&target.timeline) {
			if len(g.minutes) <= graceMinutes {
				continue
			}
			if !g.wasHealthy && len(g.minutes) <= startMinutes {
				first = min(first, g.minutes[0]-1)
			}
			if missing := g.with(&target.timeline, stateAbsent); len(missing) > 0 {
				first = min(first, missing[0])
				last = max(last, missing[len(missing)-1])
			}
		}
	}
	return e.time(first), e.time(last), first < 0 || last > e.window.Minutes
}

// SetListed adds the result of [Definition.Health] in the period of [Exporters.Unlisted].
func (e *Exporters) SetListed(from, to time.Time, samples []Sample) {
	e.listedFrom = e.minute(from.UnixMilli())
	e.listedTo = e.minute(to.UnixMilli())
	for _, sample := range samples {
		e.listed.raise(e.minute(sample.At), stateHealthy)
	}
}

// Narrowed returns selectors that together match the series of s with one of the labels. Each
// is short enough for any backend.
func (s Selector) Narrowed(labels []Label) []Selector {
	const batch = 40
	byName := map[string][]string{}
	for _, l := range labels {
		if l.Value == "" {
			return []Selector{s}
		}
		byName[l.Name] = append(byName[l.Name], l.Value)
	}
	var selectors []Selector
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		slices.Sort(byName[name])
		for values := range slices.Chunk(slices.Compact(byName[name]), batch) {
			to := make([]Labels, len(values))
			for i, value := range values {
				to[i] = Labels{{name, value}}
			}
			selectors = append(selectors, s.Narrow(to))
		}
	}
	return selectors
}
