package opencost

import (
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/billing/cost"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// An item is the wire form of an allocation. Members vary between OpenCost versions,
// so unknown ones are ignored and null is treated as absent. The byte slices point
// into the decoder's buffer and are valid only until the next read.
type item struct {
	hasName bool
	name    []byte

	namespace, pod, container, controller, controllerKind []byte

	windowStart, windowEnd []byte
	start, end             []byte

	minutes, cpuCores, ramBytes, gpus, pvByteHours, sentBytes, recvBytes quantity

	cpuRequest, ramRequest quantity

	idle bool // It is the requested idle item. Set it before read.

	// Each cost includes its adjustment. An invalid one fails only the idle item, because no
	// charge depends on the others.
	cpuCost, gpuCost, ramCost, pvCost, networkCost, balancerCost, totalCost quantity
	invalidCost                                                             bool

	gpuUsage  quantity // Up to v2.4.
	gpuNested quantity // Later versions: inside gpuAllocation, which is null without a GPU.
}

// A quantity is a number or null on the wire.
type quantity struct {
	decimal.Decimal

	known bool
}

func (q quantity) optional() decimal.Optional {
	return decimal.Optional{Value: q.Decimal, Known: q.known}
}

// A kindError reports a member with the wrong JSON type or an out-of-range value.
type kindError struct{ member, detail string }

// Error implements error.
func (e *kindError) Error() string { return e.member + ": " + e.detail }

// read decodes the object in r.
func (i *item) read(r *reader) error {
	o, err := r.object("it")
	for err == nil && r.more(o) {
		switch name := r.name(); string(name) {
		case "name":
			i.hasName = r.kind() != 'n'
			i.name, err = r.string("name")
		case "properties":
			err = i.readProperties(r)
		case "window":
			err = i.readWindow(r)
		case "start":
			i.start, err = r.string("start")
		case "end":
			i.end, err = r.string("end")
		case "minutes":
			i.minutes, err = r.quantity("minutes")
		case "cpuCoreUsageAverage":
			i.cpuCores, err = r.quantity("cpuCoreUsageAverage")
		case "ramByteUsageAverage":
			i.ramBytes, err = r.quantity("ramByteUsageAverage")
		case "cpuCoreRequestAverage":
			i.cpuRequest, err = r.quantity("cpuCoreRequestAverage")
		case "ramByteRequestAverage":
			i.ramRequest, err = r.quantity("ramByteRequestAverage")
		case "gpuCount":
			i.gpus, err = r.quantity("gpuCount")
		case "gpuUsageAverage":
			i.gpuUsage, err = r.quantity("gpuUsageAverage")
		case "gpuAllocation":
			err = i.readGPUs(r)
		case "pvByteHours":
			i.pvByteHours, err = r.quantity("pvByteHours")
		case "networkTransferBytes":
			i.sentBytes, err = r.quantity("networkTransferBytes")
		case "networkReceiveBytes":
			i.recvBytes, err = r.quantity("networkReceiveBytes")
		default:
			err = i.readCost(r, name)
		}
	}
	return err
}

// readCost adds a member to the cost that it is a part of, or skips it.
func (i *item) readCost(r *reader, name []byte) error {
	var sum *quantity
	switch string(name) {
	case "cpuCost", "cpuCostAdjustment":
		sum = &i.cpuCost
	case "gpuCost", "gpuCostAdjustment":
		sum = &i.gpuCost
	case "ramCost", "ramCostAdjustment":
		sum = &i.ramCost
	case "pvCost", "pvCostAdjustment":
		sum = &i.pvCost
	case "networkCost", "networkCostAdjustment":
		sum = &i.networkCost
	case "loadBalancerCost", "loadBalancerCostAdjustment":
		sum = &i.balancerCost
	case "totalCost":
		sum = &i.totalCost
	default:
		r.skip()
		return nil
	}
	member := ""
	if i.idle {
		member = string(name)
	}
	part, err := r.quantity(member)
	i.invalidCost = i.invalidCost || err != nil
	if i.idle && err != nil {
		return err
	}
	sum.known = sum.known || part.known
	if part.Sign() != 0 {
		sum.Decimal = sum.Add(part.Decimal)
	}
	return nil
}

// cost returns the costs in the order of cost.Kinds.
func (i *item) cost() cost.Item {
	if !i.totalCost.known || i.invalidCost {
		return cost.Item{}
	}
	c := cost.Item{Known: true}
	other := i.totalCost.Decimal
	for n, part := range [...]*quantity{&i.cpuCost, &i.gpuCost, &i.ramCost, &i.pvCost, &i.networkCost, &i.balancerCost} {
		if part.Sign() != 0 {
			c.Amounts[n] = part.Decimal
			other = other.Sub(part.Decimal)
		}
	}
	c.Amounts[len(c.Amounts)-1] = other
	return c
}

func (i *item) readProperties(r *reader) error {
	o, err := r.object("properties")
	for err == nil && r.more(o) {
		switch name := r.name(); string(name) {
		case "namespace":
			i.namespace, err = r.string("namespace")
		case "pod":
			i.pod, err = r.string("pod")
		case "container":
			i.container, err = r.string("container")
		case "controller":
			i.controller, err = r.string("controller")
		case "controllerKind":
			i.controllerKind, err = r.string("controllerKind")
		default:
			r.skip()
		}
	}
	return err
}

func (i *item) readWindow(r *reader) error {
	o, err := r.object("window")
	for err == nil && r.more(o) {
		switch name := r.name(); string(name) {
		case "start":
			i.windowStart, err = r.string("window.start")
		case "end":
			i.windowEnd, err = r.string("window.end")
		default:
			r.skip()
		}
	}
	return err
}

func (i *item) readGPUs(r *reader) error {
	o, err := r.object("gpuAllocation")
	for err == nil && r.more(o) {
		if string(r.name()) == "gpuUsageAverage" {
			i.gpuNested, err = r.quantity("gpuAllocation.gpuUsageAverage")
		} else {
			r.skip()
		}
	}
	return err
}

// string reads a JSON string. Null is read as empty.
func (r *reader) string(member string) ([]byte, error) {
	switch r.kind() {
	case '"':
		return r.text(), nil
	case 'n':
		r.skip()
		return nil, nil
	default:
		return nil, &kindError{member, fmt.Sprintf("%s is not a string", abbreviate(string(r.raw())))}
	}
}

// quantity reads a number as an exact decimal.
func (r *reader) quantity(member string) (quantity, error) {
	switch kind := r.kind(); {
	case kind == 'n':
		r.skip()
		return quantity{}, nil
	case kind == '-' || '0' <= kind && kind <= '9':
		d, err := decimal.Parse(string(r.raw()))
		if err != nil {
			return quantity{}, &kindError{member, err.Error()}
		}
		return quantity{d, true}, nil
	default:
		return quantity{}, &kindError{member, fmt.Sprintf("%s is not a number", abbreviate(string(r.raw())))}
	}
}
