package plan

import (
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
)

// Publishable returns as much of desired, the result of Build(in), as can be published,
// with an artifact for every node. ready holds, by node ID, the artifacts that were
// rendered from current inputs. The Releases in waiting need a node that is not ready;
// they keep their published state, or are left out if they have none.
func Publishable(in Input, desired Result, ready map[string]Artifact) (p Plan, waiting []string) {
	rendered := usableArtifacts(in.Published, desired.Plan, ready)
	active := desired.accepted()
	held := map[string]bool{}
	for result := desired; ; result = Build(restrict(in, desired.Plan, ready, active)) {
		p, missing := attach(result, in.Published, rendered)
		if len(missing) == 0 {
			p.stamp(in.Published, in.Now.UTC().Truncate(time.Second))
			return p, slices.Sorted(maps.Keys(held))
		}
		if len(active) == 0 {
			in.Versions = nil // Freezes all incumbents, whose artifacts are published.
		}
		for _, name := range blame(in, missing, active) {
			held[name] = true
			delete(active, name)
		}
	}
}

// A rendering determines an artifact on one Target.
type rendering struct {
	source   Source
	instance string
	node     string // Restricts the artifact to one node ID.
}

// usableArtifacts returns the ready artifacts, and the published ones of dependencies
// that desired replaces. The latter are needed if the replacement has to wait.
func usableArtifacts(published, desired Plan, ready map[string]Artifact) map[rendering]*Artifact {
	artifacts := map[rendering]*Artifact{}
	nodes := desired.byID()
	for _, n := range published.Nodes {
		if next := nodes[n.ID]; n.Instance == "" && next != nil && (next.Source != n.Source || next.Instance != "") {
			artifacts[rendering{n.Source, "", n.ID}] = &n.Artifact
		}
	}
	for _, n := range desired.Nodes {
		if len(n.Releases) == 0 {
			continue
		}
		// Nodes of one version can differ in their renderer, Helm release name and image
		// exceptions. One that is not ready gets nil, so that it cannot borrow an artifact.
		own := rendering{n.Source, n.Instance, n.ID}
		artifacts[own] = nil
		if artifact, ok := ready[n.ID]; ok {
			artifacts[own] = &artifact
			artifacts[rendering{n.Source, n.Instance, ""}] = &artifact
		}
	}
	return artifacts
}

func (r Result) accepted() map[string]bool {
	names := map[string]bool{}
	for _, v := range r.Verdicts {
		if v.State == Accepted && v.Reason != DryRun {
			names[v.Release.String()] = true
		}
	}
	return names
}

func (n *Node) neededBy(releases map[string]bool) bool {
	return slices.ContainsFunc(n.Releases, func(name string) bool { return releases[name] })
}

// restrict puts all but the active Releases on hold. The active ones keep the versions
// that were rendered for them, even if those came from the lock of another Release.
func restrict(in Input, desired Plan, ready map[string]Artifact, active map[string]bool) Input {
	in.Candidates = slices.Clone(in.Candidates)
	in.rendered = map[string]Source{}
	for i, c := range in.Candidates {
		if !active[c.Release.String()] {
			in.Candidates[i].Hold = &Cause{}
		}
	}
	for _, n := range desired.Nodes {
		if _, ok := ready[n.ID]; ok && n.neededBy(active) {
			in.rendered[n.ID] = n.Source
		}
	}
	return in
}

// attach returns a copy of the plan with artifacts, and the nodes that have none.
func attach(result Result, published Plan, rendered map[rendering]*Artifact) (Plan, []Node) {
	p := Plan{Nodes: slices.Clone(result.Plan.Nodes), Releases: slices.Clone(result.Plan.Releases)}
	accepted := result.accepted()
	byName := map[string]Node{}
	for _, n := range published.Nodes {
		byName[n.Name] = n
	}
	var missing []Node
	for i, n := range p.Nodes {
		before := byName[n.Name]
		// The root of a Release that was not accepted keeps its artifact, because the
		// Release's current values may be meant for another version.
		kept := !n.neededBy(accepted) || (n.Instance != "" && !accepted[n.Instance])
		artifact, own := rendered[rendering{n.Source, n.Instance, n.ID}]
		if shared := rendered[rendering{n.Source, n.Instance, ""}]; !own && shared != nil && (before.Artifact.Digest == "" || before.Artifact.ReleaseName == shared.ReleaseName) {
			artifact = shared
		}
		switch {
		case before.Source == n.Source && kept:
			p.Nodes[i].Artifact = before.Artifact
		case artifact != nil:
			p.Nodes[i].Artifact = *artifact
		default:
			missing = append(missing, n)
		}
	}
	return p, missing
}

// blame picks the active Releases to put on hold for the missing nodes: those that ask
// for exactly such a node, else those that need one, else all.
func blame(in Input, missing []Node, active map[string]bool) []string {
	locks := make(map[string][]lock.Entry, len(in.Candidates))
	for _, c := range in.Candidates {
		locks[c.Release.String()] = c.Lock.Entries
	}
	var asking, needing []string
	for _, n := range missing {
		for _, name := range n.Releases {
			if !active[name] {
				continue
			}
			needing = append(needing, name)
			if n.Instance == name || (n.Instance == "" && slices.ContainsFunc(locks[name], func(e lock.Entry) bool { return e.Ref == n.Ref })) {
				asking = append(asking, name)
			}
		}
	}
	switch {
	case len(asking) > 0:
		return asking
	case len(needing) > 0:
		return needing
	default:
		return slices.Collect(maps.Keys(active))
	}
}

// stamp sets the times that start when p replaces the published plan.
func (p Plan) stamp(published Plan, now time.Time) {
	had := published.dependencies()
	has := p.dependencies()
	nodes := published.byID()
	for i, n := range p.Nodes {
		if (had[n.ID] && !has[n.ID]) || (len(n.Releases) == 0 && has[n.ID] && len(nodes[n.ID].Releases) > 0) {
			// Rounding up keeps the prune delay from ending early.
			p.Nodes[i].IdleSince = now.Add(time.Second)
		}
	}
	releases := published.byRelease()
	for i, r := range p.Releases {
		p.Releases[i].Since = now
		if before := releases[r.Ref]; before.Root == r.Root && before.LockDigest == r.LockDigest {
			p.Releases[i].Since = before.Since
		}
	}
}
