package inventory

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A placement is what a Target's plan says about a Release. It overrides the lock, because
// Releases that share a dependency get one version. The zero value changes nothing.
type placement struct {
	namespace string // Of the Target.
	rootID    string
	nodes     map[string]v1alpha1.PlanNode
	published map[instance]bool
	blocked   map[string]string // Reasons by component.
}

// AddRelease reads a Release and its catalog. It returns one tree for each Target, or a
// single one without Targets. only restricts them to a Target's name or namespace/name.
func (in *Inventory) AddRelease(ctx context.Context, cluster client.Reader, ref catalog.Ref, only string) (trees []Tree, _ error) {
	var release v1alpha1.Release
	if err := cluster.Get(ctx, objects.Key(ref), &release); err != nil {
		return nil, fmt.Errorf("cannot read Release %s: %w", ref, err)
	}
	rootRef := objects.Resolve(release.Spec.ComponentVersionRef, ref.Namespace)
	if err := in.AddNamespace(ctx, cluster, rootRef.Namespace); err != nil {
		return nil, err
	}
	root := in.catalog().Get(rootRef)
	if root == nil {
		return []Tree{{Problem: fmt.Sprintf("ComponentVersion %s does not exist", rootRef), Nodes: []Node{{Name: ref.Name, Ref: rootRef, State: "Missing"}}}}, nil
	}
	for _, status := range targetStatuses(&release) {
		if only != "" && !strings.HasSuffix("/"+status.Target, "/"+only) {
			continue
		}
		p, err := readPlacement(ctx, cluster, ref, rootRef, status)
		if err != nil {
			return nil, err
		}
		tree := in.tree(root, p)
		tree.Target = status.Target
		tree.Nodes[0].Name = ref.Name
		tree.Nodes[0].State = string(status.Phase)
		if slices.Contains([]v1alpha1.ReleasePhase{v1alpha1.PhaseBlocked, v1alpha1.PhaseRejected, v1alpha1.PhaseFiltered}, status.Phase) {
			tree.Problem = status.Reason + ": " + status.Message
		}
		trees = append(trees, tree)
	}
	if trees == nil {
		return nil, fmt.Errorf("the status of Release %s lists no Target %q", ref, only)
	}
	return trees, nil
}

// targetStatuses returns one status without a Target if the Release lists none.
func targetStatuses(release *v1alpha1.Release) []v1alpha1.ReleaseTargetStatus {
	if len(release.Status.Targets) > 0 {
		return release.Status.Targets
	}
	if c := meta.FindStatusCondition(release.Status.Conditions, v1alpha1.TypeComponentVersionResolved); c != nil && c.Status == metav1.ConditionFalse {
		return []v1alpha1.ReleaseTargetStatus{{Phase: v1alpha1.PhaseBlocked, Reason: c.Reason, Message: c.Message}}
	}
	return []v1alpha1.ReleaseTargetStatus{{Phase: v1alpha1.ReasonNotBound}}
}

func readPlacement(ctx context.Context, cluster client.Reader, release, root catalog.Ref, status v1alpha1.ReleaseTargetStatus) (placement, error) {
	namespace, name, bound := strings.Cut(status.Target, "/")
	p := placement{namespace: namespace, nodes: map[string]v1alpha1.PlanNode{}, published: map[instance]bool{}, blocked: map[string]string{}}
	for _, b := range slices.Backward(status.Blocking) {
		p.blocked[b.Component] = b.Reason
	}
	if !bound {
		return p, nil
	}
	var target v1alpha1.Target
	// Tenants often may not read Targets. They see the lock.
	if err := cluster.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &target); client.IgnoreNotFound(err) != nil && !apierrors.IsForbidden(err) {
		return p, fmt.Errorf("cannot read Target %s: %w", status.Target, err)
	}
	if plan := target.Status.Plan; plan != nil {
		for _, n := range plan.Nodes {
			p.nodes[n.ID] = n
			if n.Instance == release.String() && objects.Resolve(n.ComponentVersionRef, namespace) == root {
				p.rootID = n.ID
			}
		}
	}
	if index := target.Status.Index; index != nil {
		for _, n := range index.Nodes {
			p.published[instance{objects.Resolve(n.ComponentVersionRef, namespace), n.ID}] = true
		}
	}
	return p, nil
}

// place updates n from the plan node that parentID depends on, and returns that node's ID.
func (p placement) place(n *Node, parentID string) string {
	for _, id := range p.nodes[parentID].DependsOn {
		if planned := p.nodes[id]; planned.Component == n.Component {
			n.Ref = objects.Resolve(planned.ComponentVersionRef, p.namespace)
			n.Version = planned.Version
			n.State = "Planned"
			n.ClusterWide = planned.ClusterWide
			if p.published[instance{n.Ref, id}] {
				n.State = "Published"
			}
			return id
		}
	}
	return ""
}
