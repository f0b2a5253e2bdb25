package plan

import (
	"fmt"
	"testing"
)

// In these tests, cm is a cluster-wide operator and pg a database. Namespaces a and b
// hold the applications x and y.

func TestSharedVersions(t *testing.T) {
	run(t, map[string]func(*target){
		"a cluster-wide dependency exists once": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1.15.0", "cm@1.15.1")
			w.bind("b/y", "y@1 cm!:^1.15.0", "cm@1.15.1")
			w.expect("a/x@1 b/y@1 cluster/cm@1.15.1")
			w.equal([]string{"a/x", "b/y"}, w.node("cluster/cm").Releases)
		},
		"new Releases agree on the lower version": func(w *target) {
			w.bind("a/x", "x@1 cm!:>=1.14.0", "cm@1.15.1")
			w.bind("b/y", "y@1 cm!:~1.14.0", "cm@1.14.9")
			w.expect("a/x@1 b/y@1 cluster/cm@1.14.9")
		},
		"a new Release cannot downgrade": func(w *target) {
			w.bind("a/x", "x@1 cm!:>=1.14.0", "cm@1.15.1")
			w.publish()
			w.bind("b/y", "y@1 cm!:~1.14.0", "cm@1.14.9")
			w.expect("a/x@1 cluster/cm@1.15.1", "b/y Rejected DowngradeRequired")
		},
		"the older new Release wins a conflict": func(w *target) {
			w.bind("b/y", "y@1 cm!:~1.14.0", "cm@1.14.9")
			w.bind("a/x", "x@1 cm!:^1.15.0", "cm@1.15.1")
			r := w.expect("b/y@1 cluster/cm@1.14.9", "a/x Rejected ClusterWideConflict")
			w.equal("no locked version of cm fits ~1.14.0 (Release b/y) and ^1.15.0 (Release a/x)", r.Verdicts[0].Message)
		},
		"priority decides among new Releases": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1.15.0", "cm@1.15.1")
			w.bind("b/y", "y@1 cm!:~1.14.0", "cm@1.14.9").Priority = 1
			w.expect("b/y@1 cluster/cm@1.14.9", "a/x Rejected ClusterWideConflict")
		},
		"priority does not displace an incumbent": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1.15.0", "cm@1.15.1")
			w.publish()
			w.bind("b/y", "y@1 cm!:~1.14.0", "cm@1.14.9").Priority = 1
			w.expect("a/x@1 cluster/cm@1.15.1", "b/y Rejected ClusterWideConflict")
		},
		"namespaces do not share versions": func(w *target) {
			w.bind("a/x", "x@1 pg:^16", "pg@16.4.2")
			w.bind("b/y", "y@1 pg:^16", "pg@16.3.9")
			w.expect("a/pg@16.4.2 a/x@1 b/pg@16.3.9 b/y@1")
		},
		"conflict in a namespace": func(w *target) {
			w.bind("a/x", "x@1 pg:~16.4.0", "pg@16.4.2")
			w.bind("a/y", "y@1 pg:~16.3.0", "pg@16.3.9")
			w.expect("a/pg@16.4.2 a/x@1", "a/y Rejected NamespaceConflict")
		},
		"agreement in a namespace": func(w *target) {
			w.bind("a/x", "x@1 pg:^16", "pg@16.4.2")
			w.bind("a/y", "y@1 pg:~16.3.0", "pg@16.3.9")
			w.expect("a/pg@16.3.9 a/x@1 a/y@1")
		},
		"no downgrade in a namespace": func(w *target) {
			w.bind("a/x", "x@1 pg:^16", "pg@16.4.2")
			w.publish()
			w.bind("a/y", "y@1 pg:~16.3.0", "pg@16.3.9")
			w.expect("a/pg@16.4.2 a/x@1", "a/y Rejected DowngradeRequired")
		},
		"one advanced lock patches all, and the patch outlives it": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1.15.0", "cm@1.15.0")
			w.bind("b/y", "y@1 cm!:^1.15.0", "cm@1.15.0")
			w.publish()
			w.bind("a/x", "x@1", "cm@1.15.1")
			w.expect("a/x@1 b/y@1 cluster/cm@1.15.1")
			w.unbind("a/x")
			w.expect("b/y@1 cluster/cm@1.15.1")
		},
		"versions of different locks must not form a cycle": func(w *target) {
			w.bind("a/x", "x@1 p:2", "p@2 q:*", "q@1")
			w.bind("a/y", "y@1 q:2", "q@2 p:*", "p@1")
			w.expect("a/p@2 a/q@1 a/x@1", "a/y Rejected NamespaceConflict")
		},
		"the search revises an earlier choice": func(w *target) {
			w.bind("a/x", "x@1 p:*", "p@2 q:2", "q@2")
			w.bind("a/y", "y@1 p:* q:1", "p@1 q:1", "q@1")
			w.expect("a/p@1 a/q@1 a/x@1 a/y@1")
		},
	})
}

func TestScopesAndInstances(t *testing.T) {
	run(t, map[string]func(*target){
		"a Release is the instance of a dependency": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1.15.0", "cm@1.15.1")
			w.bind("infra/cm", "cm@1.15.0")
			w.expect("a/x@1 cluster/cm@1.15.0")
			explicit := w.node("cluster/cm")
			w.equal("infra/cm in infra", explicit.Instance+" in "+explicit.Namespace)
			w.unbind("infra/cm")
			w.expect("a/x@1 cluster/cm@1.15.1")
			n := w.node("cluster/cm")
			w.equal([]string{"", "infra", explicit.Name}, []string{n.Instance, n.Namespace, n.Name})
		},
		"adoption must not downgrade": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1.15.0", "cm@1.15.1")
			w.publish()
			w.bind("infra/cm", "cm@1.15.0")
			w.expect("a/x@1 cluster/cm@1.15.1", "infra/cm Rejected DowngradeRequired")
		},
		"a cluster-wide node has its own dependencies": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1 pg:^16", "cm@1.16.0 cfg:1", "pg@16 cfg:1", "cfg@1")
			for range 2 {
				w.expect("a/cfg@1 a/pg@16 a/x@1 cluster/cfg@1 cluster/cm@1.16.0")
			}
			w.equal([]int{0, 1, 2}, []int{w.node("cluster/cfg").Order, w.node("cluster/cm").Order, w.node("a/x").Order})
		},
		"widening keeps the name and version, and is not reverted": func(w *target) {
			w.bind("a/x", "x@1 cm:^1", "cm@1.2")
			w.publish()
			name := w.node("a/cm").Name
			w.bind("b/y", "y@1 cm!:1.1", "cm@1.1")
			w.expect("a/cm@1.2 a/x@1", "b/y Rejected DowngradeRequired")
			w.bind("b/y", "y@2 cm!:^1", "cm@1.1")
			w.expect("a/x@1 b/y@2 cluster/cm@1.2")
			w.unbind("b/y")
			w.expect("a/x@1 cluster/cm@1.2")
			w.equal(name, w.node("cluster/cm").Name)
		},
		"widening cannot merge two Releases": func(w *target) {
			w.bind("a/cm", "cm@1")
			w.bind("b/cm", "cm@1")
			w.publish()
			w.bind("c/x", "x@1 cm!:1", "cm@1")
			w.expect("a/cm@1 b/cm@1", "c/x Rejected ClusterWideConflict")
		},
		"a namespace may be called cluster": func(w *target) {
			w.bind("cluster/x", "x@1 cm!:1 cfg:1", "cm@1 cfg:1", "cfg@1")
			w.expect("cluster/cfg@1 cluster/cm@1 namespace:cluster/cfg@1 namespace:cluster/x@1")
		},
		"name and namespace of a cluster-wide node": func(w *target) {
			w.bind("a/x", "x@1 example.com/cert_manager!:1", "example.com/cert_manager@1")
			w.publish()
			n := w.node("cluster/example.com/cert_manager")
			// The suffix is the start of the ID's SHA-256 digest.
			w.equal("cert-manager/cluster-example-com-cert-manager-99d602d5", n.Namespace+"/"+n.Name)
		},
	})
}

func TestIncumbents(t *testing.T) {
	run(t, map[string]func(*target){
		"a conflicting change waits until all dependants move": func(w *target) {
			w.bind("a/x", "x@1 cm!:~1.14.0", "cm@1.14.9")
			w.bind("b/y", "y@1 cm!:~1.14.0", "cm@1.14.9")
			w.bind("c/z", "z@2 pg:2", "pg@2")
			w.publish()
			w.bind("a/x", "x@2 cm!:^1.15.0", "cm@1.15.1")
			w.expect("a/x@1 b/y@1 c/pg@2 c/z@2 cluster/cm@1.14.9", "a/x KeptPrevious ClusterWideConflict")
			w.bind("c/z", "z@1 pg:1", "pg@1") // An unrelated failure must not block them.
			w.bind("b/y", "y@2 cm!:^1.15.0", "cm@1.15.1")
			w.expect("a/x@2 b/y@2 c/pg@2 c/z@2 cluster/cm@1.15.1", "c/z KeptPrevious DowngradeRequired")
		},
		"a rollback needs approval only for dependencies": func(w *target) {
			w.bind("a/x", "x@3 pg:2", "pg@2")
			w.publish()
			w.bind("a/x", "x@2 pg:2", "pg@2")
			w.expect("a/pg@2 a/x@2")
			w.bind("a/x", "x@1 pg:1", "pg@1").AllowDowngrade = "pg@0"
			w.expect("a/pg@2 a/x@2", "a/x KeptPrevious DowngradeRequired")
			w.bind("a/x", "x@1", "pg@1").AllowDowngrade = "pg@1"
			w.expect("a/pg@1 a/x@1")
		},
		"a hold keeps an incumbent and rejects a new Release": func(w *target) {
			w.bind("a/x", "x@1")
			w.publish()
			w.bind("a/x", "x@2").Hold = &Cause{Reason: "Gated"}
			w.bind("b/y", "y@1").Hold = &Cause{Reason: "Gated"}
			w.expect("a/x@1", "a/x KeptPrevious Gated", "b/y Rejected Gated")
		},
		"a removed version freezes its Release": func(w *target) {
			w.bind("a/x", "x@1 cm!:^1", "cm@1.1")
			w.publish()
			delete(w.Versions, ref("x@1"))
			w.bind("b/y", "y@1 cm!:^1", "cm@1.2")
			w.bind("c/z", "z@1 cm!:^1.2", "cm@1.2")
			w.expect("a/x@1 b/y@1 cluster/cm@1.1", "a/x KeptPrevious NotResolved", "c/z Rejected ClusterWideConflict")
		},
		"changed content is deployed once it is locked": func(w *target) {
			w.bind("a/x", "x@1 pg:1", "pg@1")
			w.publish()
			w.version("pg@1").ManifestDigest = "new"
			w.expect("a/pg@1 a/x@1", "a/x KeptPrevious NotResolved")
			w.bind("a/x", "x@1", "pg@1")
			w.expect("a/pg@1 a/x@1")
			w.equal("new", w.node("a/pg").ManifestDigest)
		},
		"a version that is being deleted is not newly deployed": func(w *target) {
			w.bind("a/x", "x@1")
			w.publish()
			w.bind("b/y", "y@1")
			w.version("x@1").Deleting, w.version("y@1").Deleting = true, true
			w.expect("a/x@1", "b/y Rejected NotResolved")
		},
		"a dry run changes nothing": func(w *target) {
			w.bind("a/x", "x@1 cm!:1", "cm@1")
			w.publish()
			w.bind("a/x", "x@2").DryRun = true
			w.bind("b/y", "y@1 cm!:2", "cm@2").DryRun = true
			w.bind("c/z", "z@1").DryRun = true
			w.expect("a/x@1 cluster/cm@1", "a/x KeptPrevious DryRun", "b/y Rejected ClusterWideConflict", "c/z Accepted DryRun")
		},
	})
}

func TestFilter(t *testing.T) {
	named := func(c *Candidate, priority int32) { c.UniqueName, c.Priority = "shop", priority }
	run(t, map[string]func(*target){
		"priority, then binding name": func(w *target) {
			named(w.bind("c/x", "x@1"), 1)
			named(w.bind("b/x", "x@1"), 1)
			named(w.bind("a/x", "x@1"), 0)
			w.expect("b/x@1", "a/x Filtered DuplicateUniqueName", "c/x Filtered DuplicateUniqueName")
		},
		"an incumbent of another namespace stays": func(w *target) {
			named(w.bind("b/x", "x@1"), 0)
			w.publish()
			named(w.bind("a/x", "x@1"), 9)
			w.expect("b/x@1", "a/x Filtered DuplicateUniqueName")
		},
		"only a deployable Release replaces an incumbent": func(w *target) {
			named(w.bind("a/old", "x@2"), 0)
			w.publish()
			named(w.bind("a/new", "x@1"), 1)
			w.expect("a/x@2", "a/new Rejected DowngradeRequired")
			named(w.bind("a/new", "x@3"), 1)
			w.publish("x@3")
			w.expectPublished("a/x@2")
			w.expect("a/x@3", "a/old Filtered DuplicateUniqueName")
		},
		"a replaced Release does not return while its successor is on hold": func(w *target) {
			named(w.bind("a/old", "x@1"), 0)
			named(w.bind("a/new", "y@1"), 1)
			w.publish()
			w.Candidates[1].Hold = &Cause{Reason: NotResolved}
			w.expect("a/y@1", "a/new KeptPrevious NotResolved", "a/old Filtered DuplicateUniqueName")
		},
		"anti-affinity applies in both directions": func(w *target) {
			labels := map[string]string{"tier": "db"}
			avoids := func(l map[string]string) bool { return l["tier"] == "db" }
			c := w.bind("a/x", "x@1")
			c.Labels, c.Avoids = labels, avoids
			w.bind("b/x", "x@1").Labels = labels
			w.bind("c/x", "x@1").Avoids = avoids
			w.expect("a/x@1", "b/x Filtered AntiAffinity", "c/x Filtered AntiAffinity")
		},
	})
}

func TestNodeLimit(t *testing.T) {
	w := newTarget(t)
	root, locked := "x@1", []string{}
	for i := range MaxNodes - 1 {
		root, locked = root+fmt.Sprintf(" c%d:1", i), append(locked, fmt.Sprintf("c%d@1", i))
	}
	w.bind("a/x", root, locked...)
	w.bind("b/y", "y@1")
	r := Build(w.Input)
	w.equal(MaxNodes, len(r.Plan.Nodes))
	w.equal(Cause{TooLarge, "the plan needs 2049 nodes; the limit is 2048"}, r.Verdicts[1].Cause)
}

// Twelve components each need one of eleven slots to themselves. That has no solution,
// and proving it takes millions of steps.
func TestSearchIsBounded(t *testing.T) {
	w := newTarget(t)
	for c := range 12 {
		for s := range 11 {
			w.bind(fmt.Sprintf("a/r%d-%d", c, s), fmt.Sprintf("r%d-%d@1 c%d:*", c, s, c),
				fmt.Sprintf("c%d@%d s%d:%d", c, s, s, c), fmt.Sprintf("s%d@%d", s, c))
		}
	}
	verdicts := map[string]int{}
	for _, v := range Build(w.Input).Verdicts {
		verdicts[string(v.State)+v.Reason]++
	}
	w.equal(map[string]int{"Accepted": 11 * 11, "Rejected" + TooLarge: 11}, verdicts)
}
