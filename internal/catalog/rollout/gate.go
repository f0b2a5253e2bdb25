// Package rollout applies the rules of packages gate and wave to API objects. The Release
// and Target controllers both use it, so that neither relies on the other's status to know
// what may be rendered or published.
//
// The package also reads the inputs of package plan and converts plans to and from a
// Target's status, for the Target controller and solarctl.
package rollout

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

// A Gate observes plan nodes. It writes nothing and is safe for concurrent use.
type Gate struct {
	// Reader must have the field indexes of package objects.
	Reader     client.Reader
	Registries *registries.Pool
	Preflight  *preflight.Checker
	// Strict blocks artifacts on unbound hosts, and rendered images that fail the check.
	// Otherwise the former pass unchecked and the latter draw a warning.
	Strict bool
}

// A Node is the state of a plan node.
type Node struct {
	// Findings are problems in the catalog and in the registries.
	Findings []gate.Finding
	// Unknown is set if a registry gave no usable answer.
	Unknown error
	// Failure says why the current input cannot be rendered.
	Failure string
	// Aggregate is true for a component that only has dependencies. It needs no task.
	Aggregate bool
	// Kept is true if the node's own Release must stay as it is published. Its values may
	// already be those of another version, so the node has no current input.
	Kept bool
	// Desired is the RenderTask for the current input, or nil if that is not known.
	Desired *v1alpha1.RenderTask
	// Task is the stored Desired, or nil. It must not be modified.
	Task *v1alpha1.RenderTask
	// Renderer and ReleaseName describe Desired as in a plan.Artifact.
	Renderer, ReleaseName string
	// Warnings do not block the node.
	Warnings []string
	// Unchecked says why the images of a published artifact cannot be listed.
	Unchecked string

	// faults are problems of images, to which each Release applies its own exceptions.
	// withheld is true if they keep the artifact from being published.
	// missing are those that are known without rendering.
	faults, missing []images.Fault
	withheld        bool
	// request is set if the node can be rendered, at least for a preview. incomplete is
	// true if it cannot, because more than images is missing.
	request    *objects.TaskRequest
	incomplete bool
}

// Withheld reports whether the node is rendered, but its images fail the check.
func (n *Node) Withheld() bool { return n.withheld }

// Ready reports whether the node's current input is rendered and may be published.
func (n *Node) Ready() bool {
	if n == nil || len(n.Findings) > 0 || n.Unknown != nil || n.Failure != "" || n.withheld {
		return false
	}
	return n.Aggregate || n.Digest() != "" && n.Task.DeletionTimestamp == nil &&
		meta.IsStatusConditionTrue(n.Task.Status.Conditions, v1alpha1.TypeReady)
}

// Digest returns the digest of the rendered artifact, or "".
func (n *Node) Digest() string {
	if n.Task == nil || n.Task.Status.Artifact == nil {
		return ""
	}
	return n.Task.Status.Artifact.Digest
}

func (n *Node) blockf(reason gate.Reason, format string, args ...any) {
	n.Findings = append(n.Findings, gate.Finding{Reason: reason, Message: fmt.Sprintf(format, args...)})
}

// Evaluate returns the state of each node by ID. target.Status.Releases must belong to
// the same plan as the nodes. An error means that the Reader failed.
func (g *Gate) Evaluate(ctx context.Context, target *v1alpha1.Target, nodes []v1alpha1.PlanNode) (map[string]*Node, error) {
	bound, err := boundRegistries(ctx, g.Reader, target)
	if err != nil {
		return nil, err
	}
	states := make(map[string]*Node, len(nodes))
	for _, planned := range nodes {
		states[planned.ID] = &Node{}
		if err := g.observe(ctx, target, bound, planned, states[planned.ID]); err != nil {
			return nil, err
		}
	}
	return states, nil
}

func (g *Gate) observe(ctx context.Context, target *v1alpha1.Target, bound boundary, planned v1alpha1.PlanNode, n *Node) error {
	cv, err := Find[v1alpha1.ComponentVersion](ctx, g.Reader, objects.Resolve(planned.ComponentVersionRef, target.Namespace))
	if err != nil {
		return err
	}
	n.checkVersion(cv, planned)
	if cv == nil {
		return nil
	}
	if bound.render == nil {
		n.blockf(gate.RegistryNotBound, "the Registry in spec.renderRegistryRef of the Target does not exist or is not granted")
		return nil
	}
	n.Aggregate = cv.Spec.Entrypoint == nil || cv.Spec.Entrypoint.ResourceName == ""
	if n.Aggregate {
		n.checkNotEmptied(target, cv, planned)
	}
	request := objects.TaskRequest{Target: target, Registry: bound.render, Version: cv, Component: planned.Component, Instance: planned.Instance}
	if err := g.checkArtifacts(ctx, bound, planned, &request, n); err != nil {
		return err
	}
	var chosenName string
	if planned.Instance != "" {
		release, err := Find[v1alpha1.Release](ctx, g.Reader, ParseRef(planned.Instance))
		if err != nil {
			return err
		}
		if n.Kept = !configures(release, target, cv); n.Kept {
			return nil
		}
		request.Values = release.Spec.Values.Raw
		chosenName = release.Spec.ReleaseName
	}
	if n.Unknown != nil || n.Aggregate {
		return nil //nolint:nilerr // Unknown is part of the node's state.
	}
	if cv.Spec.Entrypoint.Type == v1alpha1.EntrypointTypeHelm {
		if err := g.nameRelease(ctx, target, planned, chosenName, n); err != nil {
			return err
		}
	}
	request.ReleaseName = n.ReleaseName
	if !n.incomplete {
		n.request = &request
	}
	if len(n.Findings) > 0 {
		return nil
	}
	return g.observeTask(ctx, request, planned, n)
}

// observeTask finds the task of a complete input and checks the images that it rendered.
func (g *Gate) observeTask(ctx context.Context, request objects.TaskRequest, planned v1alpha1.PlanNode, n *Node) error {
	if err := g.keepRedirects(ctx, request, planned, n); err != nil {
		return err
	}
	if len(n.Findings) > 0 {
		return nil
	}
	kept, err := g.keepFirstRenderer(ctx, request, planned, n)
	if err != nil {
		return err
	}
	if kept {
		return nil
	}
	n.Renderer = render.Renderer
	if err := g.findTask(ctx, request, n); err != nil {
		return err
	}
	g.verify(n, request.Images, reportOf(n.Task))
	excepted, err := g.excepted(ctx, planned, n.faults)
	n.withheld = !excepted
	return err
}

// configures reports whether the current values of a Release are meant for cv on target.
func configures(release *v1alpha1.Release, target *v1alpha1.Target, cv *v1alpha1.ComponentVersion) bool {
	if release == nil || release.Spec.DryRun || objects.Resolve(release.Spec.ComponentVersionRef, release.Namespace) != objects.Ref(cv) {
		return false
	}
	planned := Planned(target, objects.Ref(release))
	return planned == nil || planned.State == v1alpha1.ReleaseStateAccepted
}

func (n *Node) checkVersion(cv *v1alpha1.ComponentVersion, planned v1alpha1.PlanNode) {
	if cv == nil {
		n.blockf(gate.MissingDependency, "ComponentVersion %s does not exist", planned.ComponentVersionRef.Name)
		return
	}
	resolved := meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeDependenciesResolved)
	switch {
	case cv.DeletionTimestamp != nil:
		n.blockf(gate.MissingDependency, "ComponentVersion %s is being deleted", cv.Name)
	case resolved == nil || resolved.ObservedGeneration != cv.Generation:
		n.blockf(gate.NotResolved, "its dependencies are not resolved yet")
	case resolved.Status != metav1.ConditionTrue:
		n.blockf(gate.NotResolved, "%s: %s", resolved.Reason, resolved.Message)
	case planned.ManifestDigest != cv.Spec.ManifestDigest:
		n.blockf(gate.NotResolved, "its content changed after it was locked")
	}
	if reason, ok := cv.Annotations[v1alpha1.AnnotationUnrenderable]; ok {
		n.blockf(gate.Unrenderable, "%s; status.problems of its Registry has the details", reason)
	}
}

// checkNotEmptied blocks a version without an entrypoint from replacing an installed one,
// which Flux would uninstall, while it has a resource that may be meant as the entrypoint.
func (n *Node) checkNotEmptied(target *v1alpha1.Target, cv *v1alpha1.ComponentVersion, planned v1alpha1.PlanNode) {
	installed := target.Status.Index != nil && slices.ContainsFunc(target.Status.Index.Nodes, func(p v1alpha1.PublishedNode) bool {
		return p.Name == planned.Name && p.ArtifactDigest != ""
	})
	for _, name := range slices.Sorted(maps.Keys(cv.Spec.Resources)) {
		if r := cv.Spec.Resources[name]; installed && len(n.Findings) == 0 && r.Type != "ociImage" {
			n.blockf(gate.Unrenderable, "it has no entrypoint, so the published version would be uninstalled; "+
				"correct the type %q of resource %s, or remove the resource if that is intended", r.Type, name)
		}
	}
}

func (g *Gate) findTask(ctx context.Context, request objects.TaskRequest, n *Node) error {
	desired, invalid := objects.NewTask(request)
	if invalid != nil {
		n.Failure = invalid.Error()
		return nil //nolint:nilerr // Bad input fails only this node.
	}
	n.Desired = desired
	task, err := Find[v1alpha1.RenderTask](ctx, g.Reader, objects.Ref(desired))
	if task == nil {
		return err
	}
	if task.Spec.InputHash != desired.Spec.InputHash { // Names hold only a prefix of the hash.
		n.Failure = fmt.Sprintf("RenderTask %s exists with another input; delete it", task.Name)
		return nil
	}
	n.Task = task
	c := meta.FindStatusCondition(task.Status.Conditions, v1alpha1.TypeRendered)
	failures := []string{v1alpha1.ReasonRenderFailed, v1alpha1.ReasonPushFailed, v1alpha1.ReasonUnsupportedEntrypoint}
	if !n.Ready() && c != nil && slices.Contains(failures, c.Reason) {
		n.Failure = c.Reason + ": " + c.Message
	}
	return nil
}
