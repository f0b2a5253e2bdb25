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
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// pulledTypes are the types of resources that a cluster pulls.
var pulledTypes = []string{"ociImage", "helmChart", "ociArtifact"}

// A resource is a resource of a ComponentVersion on its way through the check.
type resource struct {
	objects.Location

	name     string
	declared v1alpha1.ResourceAccess
	// finding says why it cannot be pulled.
	finding gate.Finding
	// untagged is true if only its digest leads to it.
	untagged bool
}

// checkArtifacts sets where the resources of the request's version are pulled from, by
// digest. It records problems in n. It contacts only hosts that a usable Registry names.
func (g *Gate) checkArtifacts(ctx context.Context, bound boundary, planned v1alpha1.PlanNode, request *objects.TaskRequest, n *Node) error {
	cv := request.Version
	sources, err := sourceRegistries(ctx, g.Reader, cv)
	if err != nil {
		return err
	}
	var resources []*resource
	for _, name := range slices.Sorted(maps.Keys(cv.Spec.Resources)) {
		if r := (&resource{name: name, declared: cv.Spec.Resources[name]}); needed(cv, name) || isOCI(r.declared) {
			r.Location, r.finding = g.locate(r.declared, bound.pull, sources)
			resources = append(resources, r)
		}
	}
	g.resolve(ctx, cv, resources, n)

	blob, own := ownRepository(cv)
	request.Resources = map[string]objects.Location{}
	request.Templated = blob != "" && cv.Spec.ManifestDigest != ""
	for _, r := range resources {
		d, isImage := r.image(cv, own.SubPath, sources)
		if isImage {
			request.Images = append(request.Images, d)
		}
		if r.finding.Reason == "" {
			request.Resources[r.name] = r.Location
			continue
		}
		if !needed(cv, r.name) { // It blocks only if a container uses it.
			continue
		}
		fault := images.Fault{Finding: gate.Finding{Reason: r.finding.Reason, Message: "resource " + r.name + ": " + r.finding.Message}, Images: []string{d.Name()}}
		excepted, err := g.excepted(ctx, planned, []images.Fault{fault})
		switch {
		case err != nil:
			return err
		case isImage && excepted:
			n.faults = append(n.faults, fault)
			n.missing = append(n.missing, fault)
		default:
			n.Findings = append(n.Findings, fault.Finding)
			n.incomplete = n.incomplete || !isImage
		}
	}
	return nil
}

// resolve looks up the located resources. It tries the tag of an image first, which
// usually also confirms the digest.
func (g *Gate) resolve(ctx context.Context, cv *v1alpha1.ComponentVersion, resources []*resource, n *Node) {
	pending := slices.DeleteFunc(slices.Clone(resources), func(r *resource) bool { return r.Registry == nil })
	for len(pending) > 0 {
		batch := pending
		requests := make([]preflight.Request, len(pending))
		byTag := func(r *resource) bool {
			return !r.untagged && r.Image.Tag != "" && r.Image.Digest != "" && r.isImage(cv)
		}
		for i, r := range batch {
			location := r.Location
			if byTag(r) {
				location.Image.Digest = ""
			}
			requests[i] = g.request(location, r.declared.Access == v1alpha1.AccessLocalBlob)
		}
		pending = nil
		for i, result := range g.Preflight.Check(ctx, requests) {
			switch r := batch[i]; {
			case result.Err != nil && !needed(cv, r.name) && problem.ReasonOf(result.Err) == problem.AuthenticationFailed:
				r.finding.Reason = gate.ArtifactMissing // The credentials need not cover it.
			case result.Err != nil:
				n.Unknown = cmp.Or(n.Unknown, fmt.Errorf("cannot check %s: %w", reference(r.Image), result.Err))
			case !result.Missing && cmp.Or(r.Image.Digest, result.Digest) == result.Digest:
				r.Image.Digest = result.Digest
			case byTag(r):
				pending = append(pending, r)
				r.untagged = true
			default:
				r.finding = gate.Finding{Reason: gate.ArtifactMissing, Message: reference(r.Image) + " is not in the registry; transfer it"}
			}
		}
	}
}

func (r *resource) isImage(cv *v1alpha1.ComponentVersion) bool {
	return isOCI(r.declared) && (cv.Spec.Entrypoint == nil || cv.Spec.Entrypoint.ResourceName != r.name)
}

// image returns the resource as something that a container can use, if it is that.
func (r *resource) image(cv *v1alpha1.ComponentVersion, prefix string, sources []*v1alpha1.Registry) (images.Declared, bool) {
	source, err := imageOf(r.declared)
	d := images.Declared{
		Resource: r.name, Host: source.Host, Repository: source.Repository, Tag: source.Tag, Digest: source.Digest, Mirror: source.Host,
		Prefix: prefix, Untagged: r.untagged, Missing: r.finding.Reason != "",
		Copy: slices.ContainsFunc(append([]*v1alpha1.Registry{r.Registry}, sources...), func(registry *v1alpha1.Registry) bool {
			return registry != nil && strings.EqualFold(registry.Spec.Hostname, source.Host)
		}),
	}
	if !d.Missing {
		d.Mirror = r.Image.Host
		d.Digest = r.Image.Digest
	}
	return d, err == nil && r.isImage(cv)
}

func isOCI(resource v1alpha1.ResourceAccess) bool {
	return cmp.Or(resource.Access, v1alpha1.AccessOCI) == v1alpha1.AccessOCI
}

// needed reports whether a resource must be present even if no container uses it.
func needed(cv *v1alpha1.ComponentVersion, name string) bool {
	resource := cv.Spec.Resources[name]
	// Hand-written ComponentVersions often omit or misspell the type of their images.
	image := isOCI(resource) && (resource.Type == "" || strings.HasSuffix(strings.ToLower(resource.Type), "image"))
	return image || slices.Contains(pulledTypes, resource.Type) || cv.Spec.Entrypoint != nil && cv.Spec.Entrypoint.ResourceName == name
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
	digest = cmp.Or(resource.Digest, digest)
	if digest != "" {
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
