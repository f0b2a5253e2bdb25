package inventory

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// A Registry is a host that may be contacted.
type Registry struct {
	entry.Options

	SubPath string
	Client  *oci.Client
}

// AddRegistry reads every component that a registry lists.
func (in *Inventory) AddRegistry(ctx context.Context, r Registry) error {
	result := discovery.Scan(ctx, r.Client, discovery.Options{Options: r.Options, SubPath: r.SubPath}, nil)
	if result.Complete && !result.Listed {
		return fmt.Errorf("%s does not list its repositories: append //COMPONENT:VERSION", r.Host)
	}
	return in.addScan(r, r.Client, result, true)
}

// AddComponent reads one version, or all if id has none, without their dependencies.
func (in *Inventory) AddComponent(ctx context.Context, r Registry, id entry.ID) error {
	return in.scan(ctx, r, []string{id.Component}, ocm.Tag(id.Version))
}

// AddDependencies reads all versions of the given components and of every dependency, at
// any depth, from each registry.
func (in *Inventory) AddDependencies(ctx context.Context, registries []Registry, components ...string) error {
	for known := -1; known < len(in.objects.Versions); {
		for _, v := range in.objects.Versions[max(known, 0):] {
			for _, d := range v.Dependencies {
				components = append(components, d.Component)
			}
		}
		known = len(in.objects.Versions)
		for _, r := range registries {
			if err := in.scan(ctx, r, components, ""); err != nil {
				return err
			}
		}
	}
	return nil
}

// A repositoryKey identifies a repository among those of all registries.
type repositoryKey struct{ host, path string }

func (in *Inventory) scan(ctx context.Context, r Registry, components []string, tag string) error {
	view := selection{Registry: r.Client, repositories: map[string]bool{}, tag: tag}
	for _, component := range components {
		key := repositoryKey{r.Host, ocm.Repository{SubPath: r.SubPath, Component: component}.Path()}
		if !in.scanned[key] {
			view.repositories[key.path] = true
			in.scanned[key] = tag == ""
		}
	}
	return in.addScan(r, r.Client, discovery.Scan(ctx, view, discovery.Options{Options: r.Options, SubPath: r.SubPath}, nil), true)
}

// A selection hides all of a registry except some repositories and, if set, one tag.
type selection struct {
	discovery.Registry

	repositories map[string]bool
	tag          string
}

func (s selection) Repositories(context.Context) ([]string, error) {
	return slices.Sorted(maps.Keys(s.repositories)), nil
}

func (s selection) Tags(ctx context.Context, repository string) ([]string, error) {
	switch {
	case !s.repositories[repository]:
		return nil, nil
	case s.tag != "":
		return []string{s.tag}, nil
	}
	return s.Registry.Tags(ctx, repository)
}

// addScan fails for an incomplete scan, which would make versions appear missing.
// published is false for local files, whose descriptors and blobs are in no registry yet.
func (in *Inventory) addScan(r Registry, from discovery.Registry, result discovery.Result, published bool) error {
	for _, p := range result.Problems {
		if !result.Complete && p.Reason.RequestFailed() {
			return problem.New(p.Reason, "cannot read %s: %s", r.Host, p.Message)
		}
		if _, known := in.artifacts[catalog.Ref{Name: p.String()}]; !known {
			in.problems = append(in.problems, lint.FromProblem(p.String(), p.Reason, p.Message)...)
		}
	}
	for _, e := range result.Changed {
		v := snapshot.ComponentVersion{Ref: catalog.Ref{Name: e.String()}, Component: e.Component, Tag: e.Version, ManifestDigest: e.ManifestDigest, Layer: string(e.Layer)}
		for _, d := range e.Dependencies {
			v.Dependencies = append(v.Dependencies, snapshot.Dependency{
				Name: d.Name, Component: d.Component, Requirement: d.Requirement, ReferencedVersion: d.ReferencedVersion, ClusterWide: d.ClusterWide,
			})
		}
		artifacts := entryArtifacts(r.Host, e)
		if !published {
			artifacts = slices.DeleteFunc(artifacts, func(a Artifact) bool { return a.Status == "" && (a.blob || a.Resource == "") })
		}
		if _, known := in.artifacts[v.Ref]; !known {
			in.contents[v.Ref] = content{e, r.Options, from}
		}
		in.add(v, artifacts)
	}
	return nil
}

func entryArtifacts(host string, e *entry.Entry) []Artifact {
	artifacts := make([]Artifact, 1, len(e.Resources)+1)
	artifacts[0] = descriptorArtifact(host, ocm.Repository{SubPath: e.SubPath, Component: e.Component}, e.Version, e.ManifestDigest)
	for _, name := range slices.Sorted(maps.Keys(e.Resources)) {
		r := e.Resources[name]
		artifacts = append(artifacts, resourceArtifact(name, r.Type, v1alpha1.AccessType(r.Access), r.Image, name == e.Entrypoint.Resource)...)
	}
	return artifacts
}
