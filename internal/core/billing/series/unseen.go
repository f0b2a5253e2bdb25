package series

import (
	"slices"
	"time"
)

// podInfo selects the pods that kube-state-metrics lists, under the jobs of the shipped meters.
var podInfo = Selector{
	name:     "kube_pod_info",
	matchers: []matcher{{jobLabel, "=~", `"|(integrations/kubernetes/)?kube-state-metrics|kubernetes-service-endpoints"`}},
}

// FindUnseen looks for evidence of usage that had series only during an outage. Call it last.
func (o *Outages) FindUnseen(read Reader) error {
	if err := o.findRelated(read); err != nil {
		return err
	}
	return o.findScheduled(read)
}

// mayHideUsage reports whether the exporter of an outage can have series of the meter.
func (o *Outages) mayHideUsage(i int) bool {
	out := o.outages[i]
	return len(o.owners[i]) > 0 || out.related || o.concerns(out) || o.exporters.def.selectsJob(out.job)
}

// findRelated tells the idle exporters of the meter from unrelated targets, by their history.
func (o *Outages) findRelated(read Reader) error {
	e := o.exporters
	var labels []Label
	for i, out := range o.outages {
		if !o.mayHideUsage(i) {
			labels = append(labels, out.instanceLabels()...)
		}
	}
	var queries []string
	for _, whole := range e.def.Sources() {
		if whole.Metric() == upMetric {
			continue
		}
		for _, s := range whole.Narrowed(labels) {
			queries = append(queries, aggregate("count", "last_over_time("+s.String()+"[1h])", jobLabel, instanceLabel, pathLabel))
		}
	}
	return read(queries, e.time(-historyMinutes), e.window.Start.Add(time.Hour), time.Hour, func(s *Series) {
		for i := range o.outages {
			o.outages[i].related = o.outages[i].related || o.outages[i].exports(s.Labels)
		}
	})
}

type podOnNode struct {
	podKey

	node string
}

// findScheduled adds the namespaces of the pods that came to a node while its cAdvisor was not scraped.
func (o *Outages) findScheduled(read Reader) error {
	e := o.exporters
	if e.def.Owner() != NamespaceLabel || !slices.ContainsFunc(e.def.Sources(), Selector.cAdvisor) {
		return nil
	}
	var nodes []Label
	var outages []*outage
	from := e.window.Minutes
	for i := range o.outages {
		if out := &o.outages[i]; out.node != "" && o.mayHideUsage(i) {
			nodes = append(nodes, Label{nodeLabel, out.node})
			outages = append(outages, out)
			from = min(from, out.from)
		}
	}
	appeared, err := e.firstMinutes(read, nodes, from)
	if err != nil {
		return err
	}
	for pod, minute := range appeared {
		for _, out := range outages {
			during := minute >= out.from+ownerMargin && minute <= out.to-ownerMargin
			if during && pod.node == out.node && !slices.Contains(out.scheduled, pod.namespace) {
				out.scheduled = append(out.scheduled, pod.namespace)
			}
		}
	}
	return nil
}

// firstMinutes returns when each pod of some nodes is first listed, from a minute to the end of the window.
func (e *Exporters) firstMinutes(read Reader, nodes []Label, from int) (map[podOnNode]int, error) {
	var queries []string
	for _, s := range podInfo.Narrowed(nodes) {
		queries = append(queries, aggregate("count", s.String(), nodeLabel, NamespaceLabel, podLabel))
	}
	first := map[podOnNode]int{}
	err := read(queries, e.time(from), e.window.End(), time.Minute, func(s *Series) {
		pod := podOnNode{podKey: podKey{namespace: s.Labels.Get(NamespaceLabel), pod: s.Labels.Get(podLabel)}, node: s.Labels.Get(nodeLabel)}
		if _, found := first[pod]; !found && len(s.Samples) > 0 && pod.namespace != "" && isName(pod.namespace) {
			first[pod] = e.minute(s.Samples[0].At)
		}
	})
	return first, err
}
