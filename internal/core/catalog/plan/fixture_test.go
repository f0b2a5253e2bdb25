package plan

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

const pruneDelay = 15 * time.Minute

// A target is the planner's input, which tests change step by step.
type target struct {
	Input

	t *testing.T
}

func newTarget(t *testing.T) *target {
	return &target{t: t, Input: Input{
		Versions: map[catalog.Ref]*snapshot.ComponentVersion{}, Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), PruneDelay: pruneDelay,
	}}
}

func ref(id string) catalog.Ref { return catalog.Ref{Namespace: "catalog", Name: id} }

// version returns a version, adding it if it is new. In "app@1.0.0 pg:^16 cm!:^1",
// app depends on pg and, cluster-wide, on cm.
func (w *target) version(text string) *snapshot.ComponentVersion {
	fields := strings.Fields(text)
	if cv := w.Versions[ref(fields[0])]; cv != nil {
		return cv
	}
	component, tag, _ := strings.Cut(fields[0], "@")
	cv := &snapshot.ComponentVersion{Ref: ref(fields[0]), Component: component, Tag: tag}
	for _, field := range fields[1:] {
		name, requirement, _ := strings.Cut(field, ":")
		name, clusterWide := strings.CutSuffix(name, "!")
		cv.Dependencies = append(cv.Dependencies, snapshot.Dependency{Name: name, Component: name, Requirement: requirement, ClusterWide: clusterWide})
	}
	w.Versions[cv.Ref] = cv
	return cv
}

// bind adds or replaces the Release namespace/name, as the youngest.
func (w *target) bind(release, root string, locked ...string) *Candidate {
	w.unbind(release)
	w.Now = w.Now.Add(time.Second)
	namespace, name, _ := strings.Cut(release, "/")
	r := catalog.Ref{Namespace: namespace, Name: name}
	c := Candidate{Release: r, Binding: r, Created: w.Now, Namespace: namespace, Root: w.version(root).Ref}
	for _, text := range locked {
		cv := w.version(text)
		c.Lock.Entries = append(c.Lock.Entries, lock.Entry{Component: cv.Component, Version: cv.Tag, Ref: cv.Ref, ManifestDigest: cv.ManifestDigest})
		c.Lock.Digest += cv.Ref.Name + cv.ManifestDigest
	}
	w.Candidates = append(w.Candidates, c)
	return &w.Candidates[len(w.Candidates)-1]
}

func (w *target) unbind(release string) {
	w.Candidates = slices.DeleteFunc(w.Candidates, func(c Candidate) bool { return c.Release.String() == release })
}

// publish plans, renders all but the broken versions, and publishes through plan.json.
func (w *target) publish(broken ...string) Result {
	w.t.Helper()
	result, ready := Build(w.Input), map[string]Artifact{}
	accepted := result.accepted()
	for _, n := range result.Plan.Nodes {
		if n.neededBy(accepted) && !slices.Contains(broken, n.Ref.Name) {
			ready[n.ID] = Artifact{Repository: n.Ref.Name, Digest: n.Instance}
		}
	}
	p, _ := Publishable(w.Input, result, ready)
	record, err := DecodeRecord(Record{Plan: p}.Encode())
	if err != nil {
		w.t.Fatal(err)
	}
	w.Published = record.Plan
	return result
}

// expect publishes, and compares the nodes and the verdicts other than Accepted. An
// unused node is in parentheses.
func (w *target) expect(nodes string, verdicts ...string) Result {
	w.t.Helper()
	result := w.publish()
	w.expectPublished(nodes)
	var got []string
	for _, v := range result.Verdicts {
		if v.Reason != "" || v.State != Accepted {
			got = append(got, v.Release.String()+" "+string(v.State)+" "+v.Reason)
		}
	}
	w.equal(verdicts, got)
	return result
}

func (w *target) expectPublished(want string) {
	w.t.Helper()
	var nodes []string
	for _, n := range w.Published.Nodes {
		text := n.ID + "@" + n.Version
		if len(n.Releases) == 0 {
			text = "(" + text + ")"
		}
		nodes = append(nodes, text)
	}
	w.equal(want, strings.Join(nodes, " "))
}

func (w *target) node(id string) Node { return *w.Published.byID()[id] }

func (w *target) equal(want, got any) {
	w.t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		w.t.Fatalf("-want +got:\n%s", diff)
	}
}

func run(t *testing.T, cases map[string]func(w *target)) {
	for name, steps := range cases {
		t.Run(name, func(t *testing.T) { steps(newTarget(t)) })
	}
}
