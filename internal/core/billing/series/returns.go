package series

import (
	"cmp"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// AddReturns adds the outages of the targets that look new, but were healthy within [MaxAbsence]
// and still have one of their pods. Call it after [Outages.DropReplaced].
func (o *Outages) AddReturns(health, usage Reader) error {
	past, err := o.exporters.pastOfNewTargets(health)
	if err != nil {
		return err
	}
	var returns []outage
	var owners []map[string]bool
	for _, old := range sortedExporters(past.targets) {
		x := o.exporters.targets[old.exporterKey]
		if x == nil || !o.exporters.isNew(x) {
			continue
		}
		g := old.absenceUntil(x.first)
		if len(g.minutes) == 0 {
			continue
		}
		both := &exporter{exporterKey: x.exporterKey, instances: slices.Concat(x.instances, old.instances), node: x.node}
		before, after, err := o.podsAround(both, usage, old.lastHealthy(), x.firstHealthy())
		if err != nil {
			return err
		}
		if o.anyContinues(before, after) {
			returns = append(returns, newOutage(both, g, g.minutes))
			owners = append(owners, namespacesOf(before, after))
		}
	}
	return o.addListed(returns, owners, health)
}

func namespacesOf(all ...podValues) map[string]bool {
	namespaces := map[string]bool{}
	for _, pods := range all {
		for key := range pods {
			namespaces[key.namespace] = true
		}
	}
	return namespaces
}

// addListed adds outages without the minutes in which no exporter was listed, which their own
// hours have reported.
func (o *Outages) addListed(outages []outage, owners []map[string]bool, health Reader) error {
	if len(outages) == 0 {
		return nil
	}
	e := o.exporters
	first := slices.MinFunc(outages, func(a, b outage) int { return cmp.Compare(a.began, b.began) }).began
	var listed timeline
	err := health([]string{e.def.Health()}, e.time(first), e.window.End(), time.Minute, func(s *Series) {
		for _, sample := range s.Samples {
			listed.raise(e.minute(sample.At), stateHealthy)
		}
	})
	if err != nil {
		return err
	}
	for i, out := range outages {
		out.minutes = slices.DeleteFunc(out.minutes, func(minute int) bool { return listed.at(minute) == stateAbsent })
		if len(out.minutes) > graceMinutes {
			o.outages = append(o.outages, out)
			o.owners = append(o.owners, owners[i])
		}
	}
	return nil
}

// isNew reports whether the first healthy minute of a target's history is in the window.
func (e *Exporters) isNew(x *exporter) bool {
	first := x.firstHealthy()
	return len(x.instances) > 0 && x.at(first) == stateHealthy && first > 0 && first <= e.window.Minutes
}

// pastOfNewTargets returns the health of the new targets from their last healthy hour until the
// history begins. For targets that are really new, that is one request with an empty result.
func (e *Exporters) pastOfNewTargets(health Reader) (*Exporters, error) {
	var labels []Label
	for _, x := range e.targets {
		if e.isNew(x) {
			labels = append(labels, x.narrowing)
		}
	}
	end := e.time(-historyMinutes)
	lastSeen := map[*exporter]int{}
	hourly := e.upQueries(labels, "max_over_time(", "[1h]) > 0")
	err := health(hourly, e.window.Start.Add(-MaxAbsence), end, time.Hour, func(s *Series) {
		x := e.targets[e.key(s.Labels)]
		if x == nil || !e.isNew(x) || len(s.Samples) == 0 {
			return
		}
		last := e.minute(s.Samples[len(s.Samples)-1].At)
		if known, found := lastSeen[x]; !found || last > known {
			lastSeen[x] = last
		}
	})
	if err != nil {
		return nil, err
	}

	labels = nil
	first := -historyMinutes
	for x, last := range lastSeen {
		labels = append(labels, x.narrowing)
		first = min(first, last-charge.MinutesPerHour)
	}
	past := NewExporters(e.def, e.window)
	return past, health(e.upQueries(labels, "", ""), e.time(first), end, time.Minute, past.Add)
}

// upQueries returns the health query's selectors of up, narrowed to labels, between two texts.
func (e *Exporters) upQueries(labels []Label, before, after string) []string {
	var queries []string
	for _, whole := range upSelectors(cmp.Or(e.def.HealthQuery, upMetric)) {
		for _, s := range whole.Narrowed(labels) {
			queries = append(queries, before+s.String()+after)
		}
	}
	return queries
}

// firstHealthy returns the minute before the timeline if there is none.
func (t *timeline) firstHealthy() int { return t.first + slices.Index(t.states, stateHealthy) }

// lastHealthy returns the minute before the timeline if there is none.
func (t *timeline) lastHealthy() int {
	for i, s := range slices.Backward(t.states) {
		if s == stateHealthy {
			return t.first + i
		}
	}
	return t.first - 1
}

// absenceUntil returns the minutes from the last healthy one until listed that no hour has
// reported, because the target looked removed.
func (t *timeline) absenceUntil(listed int) gap {
	g := gap{wasHealthy: true, ended: true}
	for minute := t.lastHealthy() + 1; minute < listed; minute++ {
		g.minutes = append(g.minutes, minute)
	}
	absent := g.with(t, stateAbsent)
	if len(absent) == 0 {
		return gap{}
	}
	g.minutes = upTo(g.minutes, absent[len(absent)-1])
	g.minutes = g.unsettled(t, absent[0]/charge.MinutesPerHour*charge.MinutesPerHour-charge.MinutesPerHour)
	return g
}
