package release

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

// A deployment is an accepted Release on one Target.
type deployment struct {
	*subject

	target *v1alpha1.Target
	// self is the namespace/name of the Release, and rootID the ID of its own node.
	self, rootID string
	// nodes are the plan nodes that the Release needs.
	nodes  []v1alpha1.PlanNode
	states map[string]*rollout.Node
	// published has the nodes of the index by ID.
	published map[string]*v1alpha1.PublishedNode
	// indexed is true if the index has the Release's current version and lock.
	indexed bool
}

func newDeployment(s *subject, target *v1alpha1.Target) *deployment {
	d := &deployment{subject: s, target: target, self: objects.Ref(s.release).String(), published: map[string]*v1alpha1.PublishedNode{}}
	_, d.indexed = rollout.Published(target, objects.Ref(s.release), s.root)
	for _, n := range ptr.Deref(target.Status.Plan, v1alpha1.TargetPlan{}).Nodes {
		if slices.Contains(n.Releases, d.self) {
			d.nodes = append(d.nodes, n)
			if n.Instance == d.self && objects.Resolve(n.ComponentVersionRef, target.Namespace) == objects.Ref(s.root) {
				d.rootID = n.ID
			}
		}
	}
	if index := target.Status.Index; index != nil {
		for i := range index.Nodes {
			d.published[index.Nodes[i].ID] = &index.Nodes[i]
		}
	}
	return d
}

func (r *Reconciler) deploy(ctx context.Context, s *subject, target *v1alpha1.Target, o *outcome) (err error) {
	d := newDeployment(s, target)
	o.deployed = target.Status.Index != nil && slices.ContainsFunc(target.Status.Index.Nodes, func(p v1alpha1.PublishedNode) bool { return p.Instance == d.self })
	// Only a committed plan protects its versions from deletion.
	committed := meta.IsStatusConditionTrue(target.Status.Conditions, v1alpha1.TypePlanned)
	if d.rootID == "" || !committed && !d.indexed {
		s.awaitPlan(target, o)
		return nil
	}
	if d.states, err = r.gate.Evaluate(ctx, target, d.nodes); err != nil {
		return err
	}
	for _, n := range d.nodes {
		if !d.foreign(n) {
			r.previews.Explain(ctx, d.states[n.ID])
		}
	}
	observed := observe(d.nodes, d.states, o)
	s.observeImages(d.nodes, d.states, observed, o)
	d.hideOthers(observed)
	if committed {
		_, due := gate.Evaluate(d.rootID, observed)
		for _, n := range d.nodes {
			if slices.Contains(due, n.ID) && !d.foreign(n) {
				o.fail(r.ensureTask(ctx, d.states[n.ID]))
			}
		}
	}
	if !d.report(observed, o) {
		return nil
	}
	o.downgraded = d.hasApprovedVersions()
	return r.checkHealth(ctx, s, target, o)
}

// observe converts the nodes for package gate, in the same order.
func observe(nodes []v1alpha1.PlanNode, states map[string]*rollout.Node, o *outcome) []gate.Node {
	observed := make([]gate.Node, 0, len(nodes))
	for _, n := range nodes {
		state := states[n.ID]
		node := gate.Node{
			ID: n.ID, Component: n.Component, Version: n.Version, Order: int(n.Order), DependsOn: n.DependsOn,
			Findings: state.Findings, Rendered: state.Ready(), Failure: state.Failure,
		}
		if state.Unknown != nil {
			node.Findings = append(node.Findings, gate.Finding{Reason: gate.RegistryUnreachable, Message: state.Unknown.Error()})
			o.fail(state.Unknown)
		}
		if !node.Rendered {
			o.recheck(preflight.MissingTTL)
		}
		observed = append(observed, node)
	}
	o.closure.Total = count(len(nodes))
	return observed
}

// foreign reports whether another Release configures the node.
func (d *deployment) foreign(n v1alpha1.PlanNode) bool {
	return n.Instance != "" && n.Instance != d.self
}

// samePlacement reports whether the index has the node with the planned version, Release
// and namespace.
func (d *deployment) samePlacement(n v1alpha1.PlanNode) bool {
	p := d.published[n.ID]
	return p != nil && p.ComponentVersionRef == n.ComponentVersionRef && p.Instance == n.Instance && p.Namespace == n.Namespace
}

// hideOthers keeps the values of other Releases from blocking this one or showing in its status.
func (d *deployment) hideOthers(observed []gate.Node) {
	for i, n := range d.nodes {
		switch {
		case !d.foreign(n):
		case d.samePlacement(n):
			observed[i].Rendered = true
			observed[i].Failure = ""
		case observed[i].Failure != "" || d.states[n.ID].Withheld():
			observed[i].Failure = "the Release that provides it cannot be rendered"
		}
	}
}

// unaffected reports whether the Release stays published whatever the node's state is:
// another Release is changing a shared dependency, or a registry does not answer.
func (d *deployment) unaffected(n v1alpha1.PlanNode) bool {
	if !d.indexed {
		return false
	}
	if !d.samePlacement(n) {
		return n.ID != d.rootID
	}
	state := d.states[n.ID]
	return state.Unknown != nil && len(state.Findings) == 0 && d.wasPublished(objects.Ref(d.target).String())
}

// report fills in the outcome and reports whether the Release is published.
func (d *deployment) report(observed []gate.Node, o *outcome) bool {
	published := d.indexed
	var root gate.Node
	for i, n := range d.nodes {
		if d.unaffected(n) {
			observed[i].Findings = nil
			observed[i].Failure = ""
			observed[i].Rendered = true
		} else if !d.samePlacement(n) || !d.foreign(n) && d.published[n.ID].ArtifactDigest != d.states[n.ID].Digest() {
			published = false
		}
		if observed[i].Rendered {
			o.closure.Rendered++
		}
		if n.ID == d.rootID {
			root = observed[i]
		}
	}
	if state := d.states[d.rootID]; state.Task != nil {
		o.status.RenderTaskRef = &v1alpha1.ObjectReference{Namespace: state.Task.Namespace, Name: state.Task.Name}
		o.status.ArtifactDigest = state.Digest()
		if state.Withheld() {
			o.status.ArtifactDigest = ptr.Deref(d.published[d.rootID], v1alpha1.PublishedNode{}).ArtifactDigest
		}
	} else if previous := d.previous(o.status.Target); previous != nil && published && state.Unknown != nil {
		o.status.RenderTaskRef = previous.RenderTaskRef
		o.status.ArtifactDigest = previous.ArtifactDigest
	}

	switch o.verdict, _ = gate.Evaluate(d.rootID, observed); {
	case !o.verdict.Reason.Open():
		o.block(o.verdict)
	case root.Failure != "":
		o.rendering = v1alpha1.ReasonFailed
		o.stop(v1alpha1.PhaseBlocked, o.rendering, root.Failure)
	case !root.Rendered:
		o.progressing = true
		o.stop(v1alpha1.PhaseRendering, o.rendering, root.Component+" "+root.Version+" is not rendered yet")
	case !published:
		o.rendering = v1alpha1.ReasonAllRendered
		o.progressing = true
		if c := meta.FindStatusCondition(d.target.Status.Conditions, v1alpha1.TypeIndexPublished); c != nil && c.Reason == v1alpha1.ReasonPushFailed {
			o.publishing = c.Reason
			o.progressing = false
		}
		o.stop(v1alpha1.PhaseRendered, o.publishing, "the Release is not in the published index yet"+obstacle(d.target))
	default:
		o.rendering = v1alpha1.ReasonAllRendered
		o.publishing = v1alpha1.ReasonPublished
		o.status.IndexDigest = d.target.Status.Index.Digest
		return true
	}
	return false
}

// hasApprovedVersions reports whether the Release has the allow-downgrade annotation and
// the index has every version in it. An approval for a later change must stay.
func (d *deployment) hasApprovedVersions() bool {
	for approved := range strings.SplitSeq(d.release.Annotations[v1alpha1.AnnotationAllowDowngrade], ",") {
		if !slices.ContainsFunc(d.nodes, func(n v1alpha1.PlanNode) bool {
			return strings.TrimSpace(approved) == n.Component+"@"+n.Version && d.samePlacement(n)
		}) {
			return false
		}
	}
	return true
}

// ensureTask creates the RenderTask of a node. Its name derives from its input, so Releases
// that share the node need no lock; r.creating only saves requests.
func (r *Reconciler) ensureTask(ctx context.Context, n *rollout.Node) error {
	if n.Desired == nil || n.Task != nil || n.Failure != "" {
		return nil
	}
	ref := objects.Ref(n.Desired)
	r.mu.Lock()
	_, started := r.creating.Get(ref)
	if !started {
		r.creating.Set(ref, nil, preflight.FailureTTL)
	}
	r.mu.Unlock()
	if started {
		return nil
	}
	if err := client.IgnoreAlreadyExists(r.client.Create(ctx, n.Desired)); err != nil {
		r.creating.Delete(ref)
		return fmt.Errorf("cannot create RenderTask %s: %w", ref, err)
	}
	return nil
}
