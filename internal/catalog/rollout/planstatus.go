package rollout

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
)

// ToPlan returns the value of status.plan.
func ToPlan(p plan.Plan) *v1alpha1.TargetPlan {
	out := &v1alpha1.TargetPlan{Digest: p.Digest()}
	for _, n := range p.Nodes {
		out.Nodes = append(out.Nodes, toNode(n))
	}
	return out
}

// toNode copies slices, because a status update decodes its response into them.
func toNode(n plan.Node) v1alpha1.PlanNode {
	out := v1alpha1.PlanNode{
		ID: n.ID, Name: n.Name, Namespace: n.Namespace, Component: n.Component, Version: n.Version,
		ComponentVersionRef: objectReference(n.Ref), ManifestDigest: n.ManifestDigest, ClusterWide: n.ClusterWide,
		Instance: n.Instance, DependsOn: slices.Clone(n.DependsOn), Releases: slices.Clone(n.Releases),
		Order: int32(n.Order), //nolint:gosec // At most plan.MaxNodes.
	}
	switch {
	case n.IdleSince.IsZero():
	case len(n.Releases) == 0:
		out.UnusedSince = &metav1.Time{Time: n.IdleSince}
	default:
		out.DependantRemovedAt = &metav1.Time{Time: n.IdleSince}
	}
	return out
}

// ToReleases returns the value of status.releases.
func (c *Collection) ToReleases(verdicts []plan.Verdict) []v1alpha1.TargetRelease {
	out := make([]v1alpha1.TargetRelease, 0, len(verdicts))
	for _, v := range verdicts {
		item := v1alpha1.TargetRelease{
			Ref: objectReference(v.Release), ComponentVersionRef: new(objectReference(v.Root)), RootVersion: v.RootVersion, LockDigest: v.LockDigest,
			State: v1alpha1.ReleaseState(v.State), Reason: v.Reason, Message: clip(v.Message),
		}
		if r := c.Releases[v.Release]; r != nil {
			item.ObservedGeneration = r.Generation
		}
		out = append(out, item)
	}
	return out
}

// clip keeps a message that quotes one Release from filling the status that all share.
func clip(message string) string {
	const limit = 2048
	if len(message) <= limit {
		return message
	}
	return strings.ToValidUTF8(message[:limit], "") + "…"
}

// SetPublished stores the content of a published plan in status.index.
func SetPublished(into *v1alpha1.TargetIndex, p plan.Plan) {
	into.PlanDigest = p.Digest()
	into.Nodes = nil
	into.Releases = nil
	for _, n := range p.Nodes {
		node := v1alpha1.PublishedNode{
			PlanNode:           toNode(n),
			ArtifactRepository: n.Artifact.Repository,
			ArtifactDigest:     n.Artifact.Digest,
			Renderer:           n.Artifact.Renderer,
			ReleaseName:        n.Artifact.ReleaseName,
		}
		if a := n.Artifact; a.NamesNamespaces || len(a.Namespaces) > 0 {
			node.Namespaces = &v1alpha1.RenderedNamespaces{Named: a.NamesNamespaces}
			for _, namespace := range a.Namespaces {
				node.Namespaces.Declared = append(node.Namespaces.Declared, v1alpha1.DeclaredNamespace{Name: namespace.Name, Labels: maps.Clone(namespace.Labels)})
			}
		}
		into.Nodes = append(into.Nodes, node)
	}
	for _, r := range p.Releases {
		into.Releases = append(into.Releases, v1alpha1.PublishedRelease{
			Ref: objectReference(r.Ref), ComponentVersionRef: objectReference(r.Root), LockDigest: r.LockDigest, Since: metav1.NewTime(r.Since),
		})
	}
}

// PublishedPlan reverses [SetPublished]. The plan is empty if target has no status.index.
func PublishedPlan(target *v1alpha1.Target) plan.Plan {
	var p plan.Plan
	if target.Status.Index == nil {
		return p
	}
	for _, n := range target.Status.Index.Nodes {
		p.Nodes = append(p.Nodes, plan.Node{
			Source: plan.Source{Ref: objects.Resolve(n.ComponentVersionRef, target.Namespace), ManifestDigest: n.ManifestDigest},
			ID:     n.ID, Name: n.Name, Namespace: n.Namespace, Component: n.Component, Version: n.Version, ClusterWide: n.ClusterWide,
			Instance: n.Instance, DependsOn: slices.Clone(n.DependsOn), Order: int(n.Order), Releases: slices.Clone(n.Releases),
			IdleSince: cmp.Or(n.UnusedSince, n.DependantRemovedAt, &metav1.Time{}).UTC(),
			Artifact:  withNamespaces(plan.Artifact{Repository: n.ArtifactRepository, Digest: n.ArtifactDigest, Renderer: n.Renderer, ReleaseName: n.ReleaseName}, n.Namespaces),
		})
	}
	for _, r := range target.Status.Index.Releases {
		p.Releases = append(p.Releases, plan.Release{
			Ref: objects.Resolve(r.Ref, target.Namespace), Root: objects.Resolve(r.ComponentVersionRef, target.Namespace),
			LockDigest: r.LockDigest, Since: r.Since.UTC(),
		})
	}
	return p
}

// Artifact returns the artifact of a rendered node.
func (n *Node) Artifact() plan.Artifact {
	repository := n.Desired.Spec.BaseURL + "/" + n.Desired.Spec.Repository
	return withNamespaces(plan.Artifact{Repository: repository, Digest: n.Digest(), Renderer: n.Renderer, ReleaseName: n.ReleaseName}, n.Task.Status.Namespaces)
}

func withNamespaces(a plan.Artifact, namespaces *v1alpha1.RenderedNamespaces) plan.Artifact {
	if namespaces != nil {
		a.NamesNamespaces = namespaces.Named
		for _, declared := range namespaces.Declared {
			a.Namespaces = append(a.Namespaces, plan.Namespace{Name: declared.Name, Labels: maps.Clone(declared.Labels)})
		}
	}
	return a
}

func objectReference(ref catalog.Ref) v1alpha1.ObjectReference {
	return v1alpha1.ObjectReference{Namespace: ref.Namespace, Name: ref.Name}
}
