package index

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
)

// Labels of a component's Kustomization, by which a cluster's operator can patch it.
const (
	LabelScope     = catalog.Group + "/scope" // "cluster" or "namespace".
	LabelNamespace = catalog.Group + "/namespace"
)

const (
	annotationState = catalog.Group + "/state"

	// readyExpr waits until a dependency is ready in the state that this index gives it.
	// Flux's default check would accept the previous version during an upgrade.
	readyExpr = "dep.metadata.annotations['" + annotationState + "'] == '%s' && " +
		"dep.status.observedGeneration == dep.metadata.generation && " +
		"dep.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
)

// sourceName contains the digest, so that a Kustomization gets its new content and
// the new states of its dependencies in one write.
func (n *linkedNode) sourceName() string { return n.Name + "-" + artifact.ShortDigest(n.Digest) }

func (in Index) source(node *linkedNode) object {
	return in.Access.Source(object{"name": node.sourceName(), "namespace": in.FluxNamespace},
		object{"interval": artifact.Interval, "url": "oci://" + node.Repository, "ref": object{"digest": node.Digest}})
}

func (in Index) kustomization(node *linkedNode) object {
	labels := object{LabelScope: "namespace"}
	spec := object{"wait": true, "timeout": "10m"}
	if node.ClusterWide {
		labels[LabelScope] = "cluster"
	}
	if !node.keepsNamespaces() {
		labels[LabelNamespace] = node.Namespace
		spec["targetNamespace"] = node.Namespace
	}
	if len(node.dependencies) > 0 {
		dependsOn := make([]any, len(node.dependencies))
		for i, dependency := range node.dependencies {
			dependsOn[i] = object{"name": dependency.Name, "readyExpr": fmt.Sprintf(readyExpr, dependency.state)}
		}
		spec["dependsOn"] = dependsOn
	}
	metadata := object{"name": node.Name, "namespace": in.FluxNamespace, "labels": labels, "annotations": object{annotationState: node.state}}
	return fluxKustomization(metadata, node.sourceName(), spec)
}

func fluxKustomization(metadata object, source string, spec object) object {
	maps.Copy(spec, object{
		"interval": artifact.Interval, "retryInterval": "30s", "path": "./", "prune": true,
		"sourceRef": object{"kind": "OCIRepository", "name": source},
	})
	return object{"apiVersion": "kustomize.toolkit.fluxcd.io/v1", "kind": "Kustomization", "metadata": metadata, "spec": spec}
}

// namespaces returns the Namespaces that the nodes need. Flux creates them, but never
// deletes or updates them: an update would remove labels that were set with kubectl.
// Only a cluster-wide component can choose names and labels.
func namespaces(nodes []*linkedNode) []object {
	labels := map[string]object{}
	add := func(name string, declared map[string]string) {
		if labels[name] == nil {
			labels[name] = object{}
		}
		for key, value := range declared {
			labels[name][key] = value
		}
	}
	for _, node := range nodes {
		if !node.keepsNamespaces() || len(node.Namespaces.Declared) == 0 {
			add(node.Namespace, nil)
		}
		if node.ClusterWide {
			for _, declared := range node.Namespaces.Declared {
				add(declared.Name, declared.Labels)
			}
		}
	}
	objects := make([]object, 0, len(labels))
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		metadata := object{"name": name, "annotations": object{
			"kustomize.toolkit.fluxcd.io/prune": "disabled",
			"kustomize.toolkit.fluxcd.io/ssa":   "IfNotPresent",
		}}
		if len(labels[name]) > 0 {
			metadata["labels"] = labels[name]
		}
		objects = append(objects, object{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})
	}
	return objects
}

// BootstrapName returns the name of the objects that Bootstrap returns.
func BootstrapName(target catalog.Ref) string { return artifact.Name("solar/" + target.String()) }

// Bootstrap returns, as YAML, the OCIRepository and the Kustomization that make a
// cluster follow a Target's index in the registry at host. The Kustomization does not
// wait for health, so that one unhealthy component does not delay the next index.
func Bootstrap(target catalog.Ref, host, prefix, fluxNamespace string, access artifact.Access) []byte {
	name := BootstrapName(target)
	metadata := object{"name": name, "namespace": cmp.Or(fluxNamespace, defaultFluxNamespace)}
	source := object{"interval": "1m", "url": "oci://" + host + "/" + Repository(prefix, target), "ref": object{"tag": CurrentTag}}
	return artifact.YAML(access.Source(metadata, source), fluxKustomization(metadata, name, object{}))
}
