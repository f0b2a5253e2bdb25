package target

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

// keptIndexes is the number of v<n> tags that remain in the registry.
const keptIndexes = 10

// publish pushes e.next. The tag that clusters follow is written after the content, so an
// interrupted push leaves the previous index in place.
func (e *external) publish(ctx context.Context, t *v1alpha1.Target) error {
	record := plan.Record{
		Plan: e.next, Target: objects.Ref(t).String(), TargetUID: string(t.UID),
		Sequence: t.Status.BootstrapVersion + 1, PushedAt: e.timestamp().Time, Settings: e.settings(t),
	}
	built, err := index.Build(index.Index{
		Plan: json.RawMessage(record.Encode()), FluxNamespace: t.Spec.FluxNamespace, Access: objects.Access(e.registry), Nodes: indexNodes(e.next),
	})
	if err != nil {
		return e.registryFailed(t, err)
	}
	if err := e.client.PushManifest(ctx, e.repository, built.Manifest, built.Blobs, index.CurrentTag); err != nil {
		return e.registryFailed(t, err)
	}
	if err := e.tagVersion(ctx, t, built.Digest(), record.Sequence); err != nil {
		return e.registryFailed(t, err)
	}
	e.setIndex(t, built.Digest(), record)
	e.memo.remember(built.Digest(), record)
	reportPublished(t, e.waiting)
	indexesPublished.Inc()
	e.recorder.Event(t, xpevent.Normal("IndexPublished", fmt.Sprintf("Published index v%d (%s)", record.Sequence, built.Digest())))

	// Minimum versions, unused nodes and unused RenderTasks depend on what is published.
	e.wakeAt(t, e.now.Add(time.Second))
	if old := record.Sequence - keptIndexes; old > 0 && allows(t, xpv2.ManagementActionDelete) {
		if err := deleteTag(ctx, e.client, e.repository, versionTag(old), built.Digest()); err != nil {
			e.Logger.Debug("Cannot delete an old index", "target", objects.Ref(t), "error", err)
		}
	}
	return nil
}

// tagVersion adds the tag v<n> to an index that is already current. Written any earlier,
// an immutable tag would reject the retry, whose index has other timestamps. It fails
// only if a retry can help: clusters do not need the tag.
func (e *external) tagVersion(ctx context.Context, t *v1alpha1.Target, digest string, sequence int64) error {
	if !mayPush(t) {
		return nil
	}
	err := e.client.Tag(ctx, e.repository, digest, versionTag(sequence))
	if err == nil || problem.ReasonOf(err) == problem.RegistryUnreachable {
		return err
	}
	e.recorder.Event(t, xpevent.Warning("IndexNotTagged", fmt.Errorf("index %s is published without the tag %s: %w", digest, versionTag(sequence), err)))
	return nil
}

// deleteTag deletes the index that a tag points to, unless its digest is keep.
func deleteTag(ctx context.Context, registry *oci.Client, repository, tag, keep string) error {
	digest, err := registry.Resolve(ctx, repository, tag)
	if err != nil || digest == keep {
		return ignoreNotFound(err)
	}
	return registry.Delete(ctx, repository, digest, tag)
}

func versionTag(sequence int64) string { return fmt.Sprint("v", sequence) }

func (e *external) settings(t *v1alpha1.Target) string {
	a := objects.Access(e.registry)
	settings := fmt.Sprintf("registry=%s fluxNamespace=%s insecure=%t pullSecret=%s certSecret=%s", e.registry.Spec.Hostname, t.Spec.FluxNamespace, a.Insecure, a.PullSecret, a.CertSecret)
	// Defaults are left out, so that the indexes of earlier releases stay up to date.
	if a.Provider != "" {
		settings += " provider=" + a.Provider
	}
	if prefix := objects.RenderPrefix(e.registry); prefix != "" {
		settings += " prefix=" + prefix
	}
	return settings
}

func indexNodes(p plan.Plan) []index.Node {
	nodes := make([]index.Node, 0, len(p.Nodes))
	for _, n := range p.Nodes {
		namespaces := render.Namespaces{Named: n.Artifact.NamesNamespaces}
		for _, declared := range n.Artifact.Namespaces {
			namespaces.Declared = append(namespaces.Declared, render.Namespace(declared))
		}
		nodes = append(nodes, index.Node{
			ID: n.ID, Name: n.Name, Namespace: n.Namespace, ClusterWide: n.InClusterScope(), Order: n.Order, DependsOn: n.DependsOn,
			Repository: n.Artifact.Repository, Digest: n.Artifact.Digest, Namespaces: namespaces,
		})
	}
	return nodes
}
