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
	replicaLabels = []string{"prometheus_replica", "__replica__", "receive_replica", "rule_replica"}

	// targetLabels say how a series was scraped. They do not identify a pod's cgroup, whose
	// path has the pod's uid. Other exporters can use these names for their own purposes.
	targetLabels = []string{"job", "instance", "service", "endpoint", "metrics_path", "node", "prometheus"}

	// routeLabels say how a series reached the server.
	routeLabels = []string{"cluster", "tenant_id"}

	// cgroupLabels are those with which cAdvisor tells the counters of one cgroup apart.
	cgroupLabels = []string{
		NameLabel, NamespaceLabel, "container", "cpu", "interface", "device", "major", "minor", "operation", "failure_type", "scope",
		"tcp_state", "udp_state", "event", "pagesize", "node_id", "pmu", "socket", "type",
	}

	// workloadLabels name the pod that uses a device.
	workloadLabels = []string{NamespaceLabel, "pod", "container", "controller", "controller_kind", "uid"}
)

// podPath returns the path of a cgroup from its pod's uid on, or "" if it has none. What precedes
// the uid depends on whether cAdvisor sees the node's cgroups nested in others.
func podPath(id string) string {
	const shortestUID = 32
	for end := len(id); ; {
		i := strings.LastIndex(id[:end], "pod")
		if i < 0 {
			return ""
		}
		uid := id[i+len("pod"):]
		if len(uid)-len(strings.TrimLeft(uid, "0123456789abcdef-_")) >= shortestUID {
			return id[i:]
		}
		end = i
	}
}

// identifying appends the labels that identify a counter. Series that agree in them are copies.
func (c *Counters) identifying(to, ls Labels) Labels {
	cgroup := c.cAdvisor && strings.HasPrefix(ls.Get("id"), "/") && ls.Get("pod") != ""
	path := ""
	if cgroup {
		path = podPath(ls.Get("id"))
	}
	for _, l := range ls {
		switch {
		case c.separates(l.Name):
		case slices.Contains(c.ignored, l.Name) || cgroup && slices.Contains(targetLabels, l.Name):
			continue
		case path != "" && l.Name == "id":
			l.Value = path
		case path != "" && !slices.Contains(cgroupLabels, l.Name):
			continue
		}
		to = append(to, l)
	}
	return to
}

// searchable removes an id that identifying has shortened, which no selector would match.
func (c *Counters) searchable(identifying Labels) Labels {
	return slices.DeleteFunc(slices.Clone(identifying), func(l Label) bool { return c.cAdvisor && l.Name == "id" && podPath(l.Value) == l.Value })
}

// separates reports whether series that differ in a label are never copies.
func (c *Counters) separates(label string) bool {
	return c.checker.attributes(label) || slices.Contains(c.distinct, label)
}

func (c *Counters) namesWorkload(label string) bool {
	return label == c.checker.ownerLabel || slices.Contains(workloadLabels, strings.TrimPrefix(label, "exported_"))
}

func digestOf(ls Labels) (d digest) {
	for _, l := range ls {
		d = d.with(l)
	}
	return d
}

// labelHashes holds hashes of parts of a counter's labels. Counters with an equal hash are related.
type labelHashes struct {
	family       uint64 // They could be undeclared copies.
	source       uint64 // They also have one instance and service.
	unreplicated uint64 // They differ only in labels that name a replica.
	job          uint64
	instance     uint64

	// device is equal if they differ only in the workload. It is zero without an instance.
	device uint64

	// user is equal if they have the same namespace and pod. The teams of a gateway do.
	user uint64
}

// isOtherTarget reports whether one job scrapes two counters from different addresses.
func (k labelHashes) isOtherTarget(other labelHashes) bool {
	return k.job == other.job && k.instance != other.instance
}

func (c *Counters) hashesOf(identifying Labels) labelHashes {
	k := labelHashes{job: hashText(identifying.Get("job")), instance: hashText(identifying.Get("instance"))}
	for _, l := range identifying {
		hash := maphash.Comparable(seeds[0], l)
		if k.instance != 0 && !c.namesWorkload(l.Name) {
			k.device += hash
		}
		if slices.Contains(workloadLabels, strings.TrimPrefix(l.Name, "exported_")) {
			k.user += hash
		}
		if !c.separates(l.Name) && strings.Contains(l.Name, "replica") {
			continue
		}
		k.unreplicated += hash
		name := strings.TrimPrefix(l.Name, "exported_")
		switch {
		case c.separates(l.Name) || !slices.Contains(targetLabels, name) && !slices.Contains(routeLabels, name):
			k.family += hash
			k.source += hash
		case l.Name == "instance" || name == "service" || name == "endpoint" || name == "node":
			k.source += hash
		}
	}
	return k
}

// shapeOf is equal for series with the same label names.
func shapeOf(ls Labels) (shape uint64) {
	for _, l := range ls {
		shape += hashText(l.Name)
	}
	return shape
}
