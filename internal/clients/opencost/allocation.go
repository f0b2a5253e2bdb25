package opencost

import (
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/cost"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// maxName limits the length of a name in bytes. Namespace, pod and container need
// up to 381. A PostgreSQL index entry fits only two names of the maximum length.
const maxName = 1024

// An Allocation is the usage of one workload in one window.
//
// Quantities are exactly as OpenCost sent them and may be negative. Null, which
// OpenCost sends for an unmeasured value, becomes zero.
type Allocation struct {
	// Name is the key of the item in OpenCost's response. With the aggregation (the
	// grouping) "namespace,pod,container", it is for example "shop/web-1/app".
	Name string

	// The workload, as far as the aggregation identifies it. OpenCost reserves
	// names that start with "__" for usage outside any workload.
	Namespace, Pod, Container, Controller, ControllerKind string

	// Start and End are when the workload ran, as rounded by OpenCost. They may
	// lie outside of the window, and End before Start.
	Start, End time.Time

	Minutes     decimal.Decimal // End - Start, in minutes.
	CPUCores    decimal.Decimal // Average cores used.
	RAMBytes    decimal.Decimal // Average bytes used.
	GPUs        decimal.Decimal // Devices reserved.
	GPUUsage    decimal.Decimal // Average utilization per device.
	PVByteHours decimal.Decimal // Volume bytes multiplied by hours.
	SentBytes   decimal.Decimal
	RecvBytes   decimal.Decimal

	// Average cores and bytes requested from Start to End. They are unknown, not zero,
	// if OpenCost sends null.
	CPURequest, RAMRequest decimal.Optional

	// Cost is in units of the currency of OpenCost's prices. It is unknown without a valid total.
	Cost cost.Item

	// Idle is set only for the item that [Query.IncludeIdle] adds. It is the cost of the
	// node capacity that no workload requested or used, in units of the currency of
	// OpenCost's prices, which the response does not name.
	Idle map[meter.Name]decimal.Decimal
}

// A preparedQuery is a Query with precomputed values for validating items.
type preparedQuery struct {
	Query

	wanted     map[string]struct{} // Namespaces; nil for all.
	start, end string              // In RFC 3339 and UTC, as most servers format them.
	dimensions []string            // The parts of an item key; nil if keys cannot be split.
}

func prepareQuery(q Query) *preparedQuery {
	a := &preparedQuery{Query: q, start: q.Start.UTC().Format(time.RFC3339), end: q.End.UTC().Format(time.RFC3339)}
	if q.Namespaces != nil {
		a.wanted = make(map[string]struct{}, len(q.Namespaces))
		for _, n := range q.Namespaces {
			a.wanted[n] = struct{}{}
		}
	}
	// Label and annotation values can contain the "/" separator.
	if !strings.Contains(q.Aggregate, ":") {
		a.dimensions = strings.Split(q.Aggregate, ",")
	}
	return a
}

// parseTime parses an RFC 3339 time, with a fast path for the window's bounds.
func (q *preparedQuery) parseTime(text []byte) (time.Time, error) {
	switch string(text) {
	case q.start:
		return q.Start.UTC(), nil
	case q.end:
		return q.End.UTC(), nil
	default:
		return time.Parse(time.RFC3339, string(text))
	}
}

// timeEquals compares parsed times because OpenCost may use its local time zone.
func (q *preparedQuery) timeEquals(want time.Time, text []byte) bool {
	got, err := q.parseTime(text)
	return err == nil && got.Equal(want)
}

// allocation validates the item against its key and the query, and converts it.
func (i *item) allocation(key string, q *preparedQuery) (Allocation, error) {
	reject := func(kind error, format string, args ...any) (Allocation, error) {
		return Allocation{}, &ResponseError{Kind: kind, Detail: fmt.Sprintf("item %q: ", abbreviate(key)) + fmt.Sprintf(format, args...)}
	}

	if !i.hasName {
		return reject(ErrItem, "it has no name")
	}
	if string(i.name) != key {
		return reject(ErrItem, "its name is %q", abbreviate(string(i.name)))
	}
	if !q.timeEquals(q.Start, i.windowStart) || !q.timeEquals(q.End, i.windowEnd) {
		return reject(ErrWindow, "its window is %q to %q", abbreviate(string(i.windowStart)), abbreviate(string(i.windowEnd)))
	}

	a := Allocation{
		Name: key, Controller: string(i.controller), ControllerKind: string(i.controllerKind),
		Minutes: i.minutes.Decimal, CPUCores: i.cpuCores.Decimal, RAMBytes: i.ramBytes.Decimal,
		GPUs: i.gpus.Decimal, GPUUsage: i.gpuUsage.Decimal, PVByteHours: i.pvByteHours.Decimal,
		SentBytes: i.sentBytes.Decimal, RecvBytes: i.recvBytes.Decimal,
		CPURequest: i.cpuRequest.optional(), RAMRequest: i.ramRequest.optional(), Cost: i.cost(),
	}
	if i.gpuNested.known {
		a.GPUUsage = i.gpuNested.Decimal
	}
	if i.idle {
		a.Idle = map[meter.Name]decimal.Decimal{meter.CPUHour: i.cpuCost.Decimal, meter.GPUHour: i.gpuCost.Decimal, meter.RAMGbHour: i.ramCost.Decimal}
	}
	a.identify(i, q.dimensions)

	for _, text := range [...]struct{ field, value string }{
		{"name", a.Name},
		{"namespace", a.Namespace},
		{"pod", a.Pod},
		{"container", a.Container},
		{"controller", a.Controller},
		{"controllerKind", a.ControllerKind},
	} {
		if problem := validateText(text.value); problem != "" {
			return reject(ErrItem, "%s %s", text.field, problem)
		}
	}

	var err error
	if a.Start, err = q.parseTime(i.start); err != nil {
		return reject(ErrItem, "start: %q is not an RFC 3339 time", abbreviate(string(i.start)))
	}
	if a.End, err = q.parseTime(i.end); err != nil {
		return reject(ErrItem, "end: %q is not an RFC 3339 time", abbreviate(string(i.end)))
	}
	return a, nil
}

// identify sets the namespace, pod and container. A key with exactly one part per
// dimension takes precedence over the properties, which OpenCost drops when it
// merges items.
func (a *Allocation) identify(i *item, dimensions []string) {
	if strings.Count(a.Name, "/")+1 != len(dimensions) {
		dimensions = nil
	}
	var hasNamespace, hasPod, hasContainer bool
	rest := a.Name
	for _, dimension := range dimensions {
		var part string
		part, rest, _ = strings.Cut(rest, "/")
		switch dimension {
		case "namespace":
			a.Namespace = part
			hasNamespace = true
		case "pod":
			a.Pod = part
			hasPod = true
		case "container":
			a.Container = part
			hasContainer = true
		}
	}
	if !hasNamespace {
		a.Namespace = string(i.namespace)
	}
	if !hasPod {
		a.Pod = string(i.pod)
	}
	if !hasContainer {
		a.Container = string(i.container)
	}

	// A reserved name such as __idle__ replaces all dimensions of the key.
	if prefix, _, _ := strings.Cut(a.Name, "/"); a.Namespace == "" && strings.HasPrefix(prefix, "__") {
		a.Namespace = prefix
	}
}

// validateText returns why PostgreSQL would reject text during COPY, or "" if it is
// valid.
func validateText(text string) string {
	switch {
	case strings.IndexByte(text, 0) >= 0:
		return "contains a NUL"
	case len(text) > maxName:
		return fmt.Sprintf("is %d bytes long, more than %d", len(text), maxName)
	default:
		return ""
	}
}
