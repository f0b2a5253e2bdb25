package series

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A MinuteReader evaluates queries at each minute of a period, including both ends.
type MinuteReader func(queries []string, from, to time.Time, visit func(*Series)) error

// DropReplaced removes the outages that lie between two targets of one name, as when a new node
// gets the address of a removed one, or a StatefulSet is scaled down and up. Call it after
// [Outages.AddOwner].
func (o *Outages) DropReplaced(read MinuteReader) error {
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

// isReplaced reports whether a target has series before and after its absence, of which none
// continues. A counter that has restarted does not continue.
func (o *Outages) isReplaced(out outage, read MinuteReader) (bool, error) {
	left := out.absence.minutes[0] - 1
	before, err := o.podsOf(out, read, left-graceMinutes, left)
	if err != nil {
		return false, err
	}
	after, err := o.podsOf(out, read, out.absence.back, min(out.absence.back+graceMinutes, o.exporters.horizon))
	if err != nil {
		return false, err
	}
	for key, value := range after {
		earlier, found := before[key]
		if found && (o.exporters.def.Kind == meter.Gauge || earlier.Sign() > 0 && value.Cmp(earlier) >= 0) {
			return false, nil
		}
	}
	return len(before) > 0 && len(after) > 0, nil
}

type podKey struct{ namespace, pod string }

// podsOf returns the highest value that a target exported for each pod in some minutes. Other labels
// can change with the exporter. It omits a Gauge's series about the node, which every node has.
func (o *Outages) podsOf(out outage, read MinuteReader, from, to int) (map[podKey]decimal.Decimal, error) {
	e := o.exporters
	labels := make([]Label, len(out.instances))
	for i, instance := range out.instances {
		labels[i] = Label{instanceLabel, instance}
	}
	var queries []string
	for _, whole := range e.def.Sources() {
		if whole.Metric() == upMetric {
			continue
		}
		for _, s := range whole.Narrowed(labels) {
			queries = append(queries, aggregate("max", s.String(), jobLabel, instanceLabel, pathLabel, e.def.Owner(), podLabel))
		}
	}
	pods := map[podKey]decimal.Decimal{}
	err := read(queries, e.time(from), e.time(to), func(s *Series) {
		key := podKey{namespace: s.Labels.Get(e.def.Owner()), pod: s.Labels.Get(podLabel)}
		if !out.exports(s.Labels) || key.namespace == "" && e.def.Kind == meter.Gauge {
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
