package inventory

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A Plan lists the components that a Target's cluster should run.
type Plan struct {
	Releases []v1alpha1.TargetRelease `json:"releases"`
	Nodes    []PlanNode               `json:"nodes"` // Dependencies first.
	// Secrets must be created in the Target's cluster by its operator.
	Secrets []catalog.Ref `json:"secrets"`
}

// A PlanNode is one installation of a component.
type PlanNode struct {
	v1alpha1.PlanNode

	// Change compares its version with the published index: add, update, keep or remove.
	Change           string `json:"change"`
	PublishedVersion string `json:"publishedVersion,omitempty"`
}

// PreviewPlan runs the controller's planner as if the added Releases were applied and
// bound to target. render is the Target's render Registry.
func PreviewPlan(ctx context.Context, cluster client.Reader, target *v1alpha1.Target, render *v1alpha1.Registry, added []*v1alpha1.Release, now time.Time) (Plan, error) {
	view := overlay{Reader: cluster, target: objects.Ref(target), added: added, now: now}
	nodes, releases, err := rollout.PreviewPlan(ctx, view, target, now)
	if err != nil {
		return Plan{}, err
	}
	p := Plan{Releases: append([]v1alpha1.TargetRelease{}, releases...), Nodes: changes(nodes, target.Status.Index)}
	secrets := map[catalog.Ref]bool{}
	need := func(namespace string, r *v1alpha1.Registry) {
		secrets[catalog.Ref{Namespace: namespace, Name: r.Spec.TargetPullSecretName}] = true
		secrets[catalog.Ref{Namespace: namespace, Name: r.Spec.TargetCertSecretName}] = true
	}
	need(target.Spec.FluxNamespace, render)
	for _, n := range nodes {
		if r, err := chartRegistry(ctx, view, target, render, n); err != nil {
			return Plan{}, err
		} else if r != nil {
			need(n.Namespace, r)
		}
	}
	p.Secrets = slices.DeleteFunc(slices.SortedFunc(maps.Keys(secrets), catalog.Ref.Compare), func(r catalog.Ref) bool { return r.Name == "" })
	return p, nil
}

func changes(nodes []v1alpha1.PlanNode, index *v1alpha1.TargetIndex) []PlanNode {
	all := make([]PlanNode, 0, len(nodes))
	published := map[string]v1alpha1.PlanNode{} // By name, which outlasts a change of scope.
	if index != nil {
		for _, n := range index.Nodes {
			published[n.Name] = n.PlanNode
		}
	}
	for _, n := range nodes {
		before := published[n.Name]
		change := "keep"
		delete(published, n.Name)
		switch {
		case len(n.Releases) == 0:
			change = "remove"
		case before.Version == "":
			change = "add"
		case before.Version != n.Version || before.ManifestDigest != n.ManifestDigest || before.Namespace != n.Namespace:
			change = "update"
		}
		all = append(all, PlanNode{n, change, before.Version})
	}
	for _, n := range published {
		n.Releases = nil
		all = append(all, PlanNode{n, "remove", n.Version})
	}
	slices.SortFunc(all, func(a, b PlanNode) int { return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.ID, b.ID)) })
	return all
}

// chartRegistry returns the Registry from which the cluster pulls a node's Helm chart, or nil.
func chartRegistry(ctx context.Context, cluster client.Reader, target *v1alpha1.Target, render *v1alpha1.Registry, n v1alpha1.PlanNode) (*v1alpha1.Registry, error) {
	cv, err := rollout.Find[v1alpha1.ComponentVersion](ctx, cluster, objects.Resolve(n.ComponentVersionRef, target.Namespace))
	if cv == nil || cv.Spec.Entrypoint == nil || cv.Spec.Entrypoint.Type != v1alpha1.EntrypointTypeHelm {
		return nil, err
	}
	name := cv.Spec.Entrypoint.ResourceName
	if cv.Spec.Resources[name].Access == v1alpha1.AccessLocalBlob {
		return render, nil
	}
	location, err := rollout.Locate(ctx, cluster, target, cv, name)
	if !errors.As(err, new(*apierrors.StatusError)) {
		err = nil // No Registry serves the chart, which the Release reports.
	}
	return location.Registry, err
}
