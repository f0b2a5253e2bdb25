package series

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Reader evaluates queries at each step of a period, including both ends. It can visit a series
// several times, with later samples each time.
type Reader func(queries []string, from, to time.Time, step time.Duration, visit func(*Series)) error

// DropReplaced removes the outages that lie between two targets of one name, as when a new node
// gets the address of a removed one, or a StatefulSet is scaled down and up. Call it after
// [Outages.AddOwner].
func (o *Outages) DropReplaced(read Reader) error {
	kept := 0
	for i, out := range o.outages {
		if out.absence != nil && len(out.instances) > 0 && len(o.owners[i]) > 0 {
			replaced, err := o.isReplaced(out, read)
			if err != nil {
				return err
			}
			if replaced {
				continue
			}
		}
		o.outages[kept] = out
		o.owners[kept] = o.owners[i]
		kept++
	}
	o.outages = o.outages[:kept]
	o.owners = o.owners[:kept]
	return nil
}

// isReplaced reports whether a target has series before and after its absence, of which none continues.
func (o *Outages) isReplaced(out outage, read Reader) (bool, error) {
	before, after, err := o.podsAround(out.exporter, read, out.absence.minutes[0]-1, out.absence.back)
	return len(before) > 0 && len(after) > 0 && !o.anyContinues(before, after), err
}

// podsAround returns the pods of a target until the minute left, and from the minute back.
func (o *Outages) podsAround(x *exporter, read Reader, left, back int) (before, after podValues, err error) {
	if before, err = o.podsOf(x, read, left-graceMinutes, left); err != nil {
		return nil, nil, err
	}
	after, err = o.podsOf(x, read, back, min(back+graceMinutes, o.exporters.horizon))
	return before, after, err
}

// anyContinues reports whether a pod is in both. A counter that has restarted does not continue.
func (o *Outages) anyContinues(before, after podValues) bool {
	for key, value := range after {
		earlier, found := before[key]
		if found && (o.exporters.def.Kind == meter.Gauge || earlier.Sign() > 0 && value.Cmp(earlier) >= 0) {
			return true
		}
	}
	return false
}

type podValues map[podKey]decimal.Decimal

type podKey struct{ namespace, pod string }

// podsOf returns the highest value that a target exported for each pod in some minutes. Other labels
// can change with the exporter. It omits a Gauge's series about the node, which every node has.
func (o *Outages) podsOf(x *exporter, read Reader, from, to int) (podValues, error) {
	e := o.exporters
	var queries []string
	for _, whole := range e.def.Sources() {
		if whole.Metric() == upMetric {
			continue
		}
		for _, s := range whole.Narrowed(x.instanceLabels()) {
			queries = append(queries, aggregate("max", s.String(), jobLabel, instanceLabel, pathLabel, e.def.Owner(), podLabel))
		}
	}
	pods := podValues{}
	err := read(queries, e.time(from), e.time(to), time.Minute, func(s *Series) {
		key := podKey{namespace: s.Labels.Get(e.def.Owner()), pod: s.Labels.Get(podLabel)}
		if !x.exports(s.Labels) || key.namespace == "" && e.def.Kind == meter.Gauge {
			return
		}
		for _, sample := range s.Samples {
			if sample.Value.Cmp(pods[key]) >= 0 {
				pods[key] = sample.Value
			}
		}
	})
	return pods, err
}
