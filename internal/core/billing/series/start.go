package series

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

const (
	// MaxStarts limits the series of start times. cAdvisor has several for each pod.
	MaxStarts = 5 * meter.MaxSeries

	// maxRelatives limits the counters that a new one is compared with.
	maxRelatives = 1000

	// startJitter is how far two readings of one start time can differ, in milliseconds.
	startJitter = 2000

	// clockSlack is how long before a process's last sample its successor can seem to have
	// started, in milliseconds.
	clockSlack = 5000
)

// starts are the times at which a process or cgroup started, in Unix milliseconds.
type starts struct{ times []int64 }

// within reports whether there is a start in (after, until].
func (s *starts) within(after, until int64) bool {
	return s != nil && slices.ContainsFunc(s.times, func(t int64) bool { return after < t && t <= until })
}

// latest returns the last start at or before a time.
func (s *starts) latest(until int64) (started int64, found bool) {
	if s == nil {
		return 0, false
	}
	for _, t := range s.times {
		if t <= until && (!found || t > started) {
			started = t
			found = true
		}
	}
	return started, found
}

// startTimes indexes start times by the labels of their series.
type startTimes struct {
	byLabels map[digest]*starts
	shapes   [][]string // The sets of label names, the largest first.
	known    map[uint64]bool
	count    int
}

// AddStart adds a series whose values are start times in Unix seconds. They apply to the
// counters that have all of its labels.
func (c *Counters) AddStart(s *Series) error {
	c.count++
	if c.count > MaxStarts {
		return fmt.Errorf("%w: it returns more than %d series; narrow it", ErrLimit, MaxStarts)
	}
	if c.byLabels == nil {
		c.byLabels = map[digest]*starts{}
		c.known = map[uint64]bool{}
	}
	id, labels := c.identify(slices.DeleteFunc(s.Labels, func(l Label) bool { return l.Name == NameLabel }))
	if shape := shapeOf(labels); !c.known[shape] {
		names := make([]string, len(labels))
		for i, l := range labels {
			names[i] = l.Name
		}
		at, _ := slices.BinarySearchFunc(c.shapes, len(names), func(other []string, n int) int { return cmp.Compare(n, len(other)) })
		c.known[shape] = true
		c.shapes = slices.Insert(c.shapes, at, names)
	}

	known := c.byLabels[id]
	if known == nil {
		known = &starts{}
		c.byLabels[id] = known
	}
	for i, sample := range s.Samples {
		if i > 0 && sample.Value.Equal(s.Samples[i-1].Value) {
			continue
		}
		exact := sample.Value.Mul(decimal.FromInt(1000)).Rat()
		if t := new(big.Int).Quo(exact.Num(), exact.Denom()); t.IsInt64() && !slices.Contains(known.times, t.Int64()) {
			known.times = append(known.times, t.Int64())
		}
	}
	return nil
}

// match returns the start times of the series that shares the most labels, or nil.
func (t *startTimes) match(ls Labels) *starts {
	for _, names := range t.shapes {
		var id digest
		for _, l := range ls {
			if len(names) > 0 && names[0] == l.Name {
				id = id.with(l)
				names = names[1:]
			}
		}
		if found := t.byLabels[id]; found != nil && len(names) == 0 {
			return found
		}
	}
	return nil
}

// A relation is the key of a group of counters that may be one counter under different labels.
type relation struct {
	name, cgroup   uint64
	namespace, pod string
	anyPod         bool
}

// groups returns the groups that a counter is in.
func (one *counter) groups() []relation {
	return []relation{
		{name: one.name, cgroup: one.cgroup | 1},
		{name: one.name, namespace: one.key.Namespace, pod: one.key.Pod},
		{name: one.name, namespace: one.key.Namespace, anyPod: true},
	}
}

// relatives returns the groups in which an earlier copy of a counter would be.
func (one *counter) relatives() []relation {
	groups := []relation{{name: one.name, namespace: one.key.Namespace, anyPod: true}}
	if one.key.Pod != "" {
		groups = []relation{{name: one.name, namespace: one.key.Namespace, pod: one.key.Pod}, {name: one.name, namespace: one.key.Namespace}}
	}
	if one.cgroup != 0 {
		groups = append(groups, relation{name: one.name, cgroup: one.cgroup})
	}
	return groups
}

// judgeFirstSamples sets fromZero for each counter whose first sample can be billed in full. That
// needs a start so recent that all its samples were read, and no other series that may be the same
// counter under earlier labels.
func (c *Counters) judgeFirstSamples() {
	var recent []*counter
	members := map[relation][]*counter{}
	for _, one := range c.all {
		if one.first >= c.start && one.starts.within(c.start-leadMillis-1, one.first) {
			recent = append(recent, one)
			for _, group := range one.relatives() {
				members[group] = nil
			}
		}
	}
	for _, one := range c.all {
		for _, group := range one.groups() {
			if others, wanted := members[group]; wanted && !one.carried {
				members[group] = append(others, one)
			}
		}
	}

	for _, one := range recent {
		started, _ := one.starts.latest(one.first)
		one.fromZero = !slices.ContainsFunc(one.relatives(), func(group relation) bool {
			return len(members[group]) > maxRelatives || slices.ContainsFunc(members[group], func(other *counter) bool { return one.mayContinue(other, started) })
		})
	}
}

// mayContinue reports whether other can be the same counter under other labels, with
// samples between the start and this one's first.
func (one *counter) mayContinue(other *counter, started int64) bool {
	differ := func(a, b uint64) bool { return a != 0 && b != 0 && a != b }
	switch {
	case other.last < started || cmp.Or(cmp.Compare(other.first, one.first), cmp.Compare(other.order, one.order)) >= 0:
		return false
	case differ(one.cgroup, other.cgroup) || differ(one.container, other.container):
		return false
	case other.starts != nil && !other.starts.within(started-startJitter, started+startJitter):
		return false
	default:
		// Series that one process exports side by side are different counters.
		return other.starts != one.starts || other.shape != one.shape || other.last < one.first
	}
}
