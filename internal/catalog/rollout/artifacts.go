package rollout

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// pulledTypes are the types of resources that a cluster pulls.
var pulledTypes = []string{"ociImage", "helmChart", "ociArtifact"}

// checkArtifacts returns where the resources of cv are pulled from, by digest. It records
// problems in n. It contacts only hosts that a usable Registry object names.
func (g *Gate) checkArtifacts(ctx context.Context, bound boundary, cv *v1alpha1.ComponentVersion, n *Node) (map[string]objects.Location, error) {
	sources, err := sourceRegistries(ctx, g.Reader, cv)
	if err != nil {
		return nil, err
	}
	locations := map[string]objects.Location{}
	var names []string
	var requests []preflight.Request
	for _, name := range slices.Sorted(maps.Keys(cv.Spec.Resources)) {
		resource := cv.Spec.Resources[name]
		if !needed(cv, name) {
			continue
		}
		location, finding := g.locate(resource, bound.pull, sources)
		if finding.Reason != "" {
			n.blockf(finding.Reason, "resource %s: %s", name, finding.Message)
			continue
		}
		locations[name] = location
		if location.Registry != nil {
			names, requests = append(names, name), append(requests, g.request(location, resource.Access == v1alpha1.AccessLocalBlob))
		}
	}
	for i, result := range g.Preflight.Check(ctx, requests) {
		location := locations[names[i]]
		switch {
		case result.Err != nil:
			n.Unknown = cmp.Or(n.Unknown, fmt.Errorf("cannot check %s: %w", reference(location.Image), result.Err))
		case result.Missing || location.Image.Digest != "" && location.Image.Digest != result.Digest:
			n.blockf(gate.ArtifactMissing, "resource %s: %s is not in the registry; transfer it", names[i], reference(location.Image))
		default:
			location.Image.Digest = result.Digest
			locations[names[i]] = location
		}
	}
	return locations, nil
}

func needed(cv *v1alpha1.ComponentVersion, name string) bool {
	resource := cv.Spec.Resources[name]
	// Hand-written ComponentVersions often omit the type of their images.
	untyped := resource.Type == "" && cmp.Or(resource.Access, v1alpha1.AccessOCI) == v1alpha1.AccessOCI
	return untyped || slices.Contains(pulledTypes, resource.Type) || cv.Spec.Entrypoint != nil && cv.Spec.Entrypoint.ResourceName == name
}

// locate finds the Registry that serves a resource. Rendering copies a local blob from its
// source, so that needs no RegistryBinding.
func (g *Gate) locate(resource v1alpha1.ResourceAccess, bound, sources []*v1alpha1.Registry) (objects.Location, gate.Finding) {
	blocked := func(reason gate.Reason, message string) (objects.Location, gate.Finding) {
		return objects.Location{}, gate.Finding{Reason: reason, Message: message}
	}
	blob := resource.Access == v1alpha1.AccessLocalBlob
	image, err := imageOf(resource)
	switch {
	case resource.Access == v1alpha1.AccessExternal:
		return blocked(gate.ArtifactMissing, "its access type cannot be served from a registry; transfer the component with its resources")
	case blob && resource.Type == "ociImage":
		return blocked(gate.ArtifactMissing, "a cluster cannot pull an image that is stored as a local blob; transfer it as an OCI artifact")
	case err != nil:
		return blocked(gate.ArtifactMissing, err.Error())
	case blob && image.Digest == "":
		return blocked(gate.ArtifactMissing, "a local blob needs a digest")
	}
	candidates := bound
	if blob {
		candidates = sources
	}
	registry := serving(candidates, image.Host)
	switch {
	case registry != nil:
		image.Host = registry.Spec.Hostname
	case blob:
		return blocked(gate.RegistryNotBound, "no Registry in the namespace of the ComponentVersion serves "+reference(image))
	case g.Strict:
		return blocked(gate.RegistryNotBound, "no Registry that is bound to the Target serves "+reference(image)+"; add a RegistryBinding or an alias")
	}
	return objects.Location{Image: image, Registry: registry}, gate.Finding{}
}

func imageOf(resource v1alpha1.ResourceAccess) (ocm.Image, error) {
	tag, digest, _ := strings.Cut(resource.Tag, "@")
	text := "oci://" + strings.TrimPrefix(resource.Repository, "oci://")
	if tag != "" {
		text += ":" + tag
	}
	if digest = cmp.Or(resource.Digest, digest); digest != "" {
		text += "@" + digest
	}
	return ocm.ParseImage(text)
}

func reference(image ocm.Image) string {
	text := image.Host + "/" + image.Repository
	if image.Tag != "" {
		text += ":" + image.Tag
	}
	if image.Digest != "" {
		text += "@" + image.Digest
	}
	return text
}

func (g *Gate) request(l objects.Location, blob bool) preflight.Request {
	return preflight.Request{
		Artifact: preflight.Artifact{
			Registry:   fmt.Sprint(objects.Ref(l.Registry), l.Registry.UID, l.Registry.Generation),
			Repository: l.Image.Repository,
			// Tags cannot contain "+", so Helm stores it as "_".
			Reference: cmp.Or(l.Image.Digest, strings.ReplaceAll(l.Image.Tag, "+", "_"), "latest"),
			Blob:      blob,
		},
		Connect: func(ctx context.Context) (preflight.Client, error) { return g.Registries.Client(ctx, l.Registry) },
	}
}
