package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// A Status says whether a cluster can pull an Artifact.
type Status string

// The statuses. Only Unservable is known without a check.
const (
	Present    Status = "present"
	Missing    Status = "missing"
	Unchecked  Status = "unchecked"  // Its host is not configured.
	Unservable Status = "unservable" // It is not stored in a form that a cluster can pull.
)

const parallelChecks = 8

// An Artifact is a descriptor, image, chart or blob that a component version needs.
type Artifact struct {
	Component string              `json:"component"`
	Version   string              `json:"version"`
	Resource  string              `json:"resource,omitempty"` // Empty for the descriptor.
	Type      string              `json:"type"`
	Access    v1alpha1.AccessType `json:"access"`
	Reference string              `json:"reference,omitempty"`
	Status    Status              `json:"status,omitempty"`

	image ocm.Image
	blob  bool
}

func descriptorArtifact(host string, repository ocm.Repository, version, digest string) Artifact {
	image := ocm.Image{Host: host, Repository: repository.Path(), Tag: ocm.Tag(version), Digest: digest}
	return Artifact{Type: "descriptor", Access: v1alpha1.AccessOCI, Reference: reference(image), image: image}
}

// resourceArtifact returns nothing for an external resource that no deployment needs.
func resourceArtifact(name, kind string, access v1alpha1.AccessType, image ocm.Image, entrypoint bool) []Artifact {
	a := Artifact{Resource: name, Type: kind, Access: cmp.Or(access, v1alpha1.AccessOCI), Reference: reference(image), image: image, blob: access == v1alpha1.AccessLocalBlob}
	if access == v1alpha1.AccessExternal {
		if !entrypoint && !slices.Contains([]string{"ociImage", "helmChart", "ociArtifact"}, kind) {
			return nil
		}
		a.Reference = ""
		a.Status = Unservable
	} else if a.blob && kind == "ociImage" {
		a.Status = Unservable
	}
	return []Artifact{a}
}

func reference(image ocm.Image) string {
	tagged := strings.TrimSuffix(image.Host+"/"+image.Repository+":"+image.Tag, ":")
	return strings.TrimSuffix(tagged+"@"+image.Digest, "@")
}

// Artifacts returns the artifacts of the versions in trees. complete is false if
// dependencies are unresolved or unknown, so that more may be needed.
func (in *Inventory) Artifacts(trees []Tree) (artifacts []Artifact, complete bool) {
	artifacts = []Artifact{}
	complete = true
	seen := map[catalog.Ref]bool{}
	for _, tree := range trees {
		for _, node := range tree.Nodes {
			own, known := in.artifacts[node.Ref]
			complete = complete && known && tree.Resolved
			if !seen[node.Ref] {
				seen[node.Ref] = true
				artifacts = append(artifacts, own...)
			}
		}
	}
	return artifacts, complete
}

// Check sets the status of each artifact. It contacts only the given registries, never a
// host that only a descriptor names. It fails if a registry gives no usable answer.
func Check(ctx context.Context, artifacts []Artifact, registries []Registry) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelChecks)
	for i := range artifacts {
		if artifacts[i].Status != Unservable {
			group.Go(func() error { return artifacts[i].check(ctx, registries) })
		}
	}
	return group.Wait()
}

// CheckAt is Check for a destination of a transfer. It looks for components below the
// destination's SubPath, and for other artifacts under their unchanged paths.
func CheckAt(ctx context.Context, artifacts []Artifact, destination Registry) error {
	for i := range artifacts {
		image := &artifacts[i].image
		image.Host = destination.Host
		if repository, ok := ocm.ParseRepository(image.Repository); ok {
			image.Repository = ocm.Repository{SubPath: destination.SubPath, Component: repository.Component}.Path()
		}
	}
	return Check(ctx, artifacts, []Registry{destination})
}

func (a *Artifact) check(ctx context.Context, registries []Registry) (err error) {
	a.Status = Unchecked
	for _, r := range registries {
		switch {
		case !r.Serves(a.image.Host):
			continue
		case a.blob:
			err = r.Client.HasBlob(ctx, a.image.Repository, a.image.Digest)
		case a.Resource == "": // Discovery needs the tag, and OCM tools rewrite a descriptor in transfer.
			_, err = r.Client.Resolve(ctx, a.image.Repository, a.image.Tag)
		default: // Tags cannot contain "+", so Helm stores it as "_".
			_, err = r.Client.Resolve(ctx, a.image.Repository, cmp.Or(a.image.Digest, strings.ReplaceAll(a.image.Tag, "+", "_"), "latest"))
		}
		if err == nil {
			a.Status = Present
			break
		}
		a.Status = Missing
		if problem.ReasonOf(err) != problem.NotFound {
			return fmt.Errorf("cannot check %s: %w", r.Host, err)
		}
	}
	return nil
}
