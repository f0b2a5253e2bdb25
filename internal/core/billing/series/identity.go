package series

import (
	"hash/maphash"
	"slices"
	"strings"
)

// A digest identifies a set of labels in constant space. It is the sum of their hashes, so
// that those of subsets are cheap. With 128 bits, collisions do not occur in practice.
type digest [2]uint64

var seeds = [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}

func (d digest) with(l Label) digest {
	return digest{d[0] + maphash.Comparable(seeds[0], l), d[1] + maphash.Comparable(seeds[1], l)}
}

func hashText(text string) uint64 {
	if text == "" {
		return 0
	}
	return maphash.String(seeds[0], text) | 1
}

var (
	// replicaLabels never identify a counter.
	replicaLabels = []string{"prometheus_replica", "__replica__"}

	// targetLabels say how a series was scraped. They do not identify a pod's cgroup, whose
	// path has the pod's uid. Other exporters can use these names for their own purposes.
	targetLabels = []string{"job", "instance", "service", "endpoint", "metrics_path", "node", "prometheus"}
)

// identifying appends the labels that identify a counter. Series that agree in them are copies.
func (c *Counters) identifying(to, ls Labels) Labels {
	cgroup := c.cAdvisor && strings.HasPrefix(ls.Get("id"), "/") && ls.Get("pod") != ""
	for _, l := range ls {
		ignored := slices.Contains(c.ignored, l.Name) || cgroup && slices.Contains(targetLabels, l.Name)
		if !ignored || c.checker.attributes(l.Name) {
			to = append(to, l)
		}
	}
	return to
}

func digestOf(ls Labels) (d digest) {
	for _, l := range ls {
		d = d.with(l)
	}
	return d
}

// familyOf is equal for counters that could be undeclared copies of each other.
func familyOf(ls Labels) uint64 {
	var d digest
	for _, l := range ls {
		if !slices.Contains(targetLabels, l.Name) && !strings.Contains(l.Name, "replica") {
			d = d.with(l)
		}
	}
	return d[0]
}

// shapeOf is equal for series with the same label names.
func shapeOf(ls Labels) (shape uint64) {
	for _, l := range ls {
		shape += hashText(l.Name)
	}
	return shape
}
