package inventory

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/catalog/charts"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// LintOptions extend a lint run beyond the versions added so far.
type LintOptions struct {
	// Recursive looks up dependencies in Registries, and checks them too.
	Recursive bool
	// Check looks for each artifact in Registries.
	Check      bool
	Registries []Registry
	// Destination is compared with what the versions need. If DestinationRegistry is
	// set, the needed components are first read from it.
	Destination         *Inventory
	DestinationRegistry *Registry
	// Charts is nil to leave the images of charts unchecked.
	Charts          charts.Inspector
	ImageExceptions []string
}

// A Report is the result of Lint.
type Report struct {
	Checked  int            `json:"checked"` // Component versions.
	Findings []lint.Finding `json:"findings"`
}

// Lint checks the versions added so far.
func (in *Inventory) Lint(ctx context.Context, o LintOptions) (Report, error) {
	refs := in.Refs()
	findings := slices.Clone(in.problems)
	if len(refs) == 0 && !slices.ContainsFunc(findings, func(f lint.Finding) bool { return f.Level == lint.Error }) {
		return Report{}, errors.New("found no component versions to check")
	}
	packages := len(refs) == 0 || refs[0].Namespace == ""
	if packages && o.Recursive {
		if err := in.AddDependencies(ctx, o.Registries); err != nil {
			return Report{}, err
		}
	}
	roots := in.items(refs)
	if o.Destination != nil {
		lacking, err := in.compare(ctx, roots, o)
		if err != nil {
			return Report{}, err
		}
		findings = append(findings, lacking...)
	}
	if o.Recursive {
		roots = lint.Reachable(in.catalog(), roots)
	}
	faults, err := in.lintImages(ctx, roots, o)
	if err != nil {
		return Report{}, err
	}
	unavailable, err := in.lintArtifacts(ctx, roots, o)
	if err != nil {
		return Report{}, err
	}
	findings = lint.Sorted(slices.Concat(findings, faults, unavailable, in.problemsOf(roots), lint.Check(lint.Input{
		Catalog: in.catalog(), Roots: roots, Source: packages, Partial: packages && !o.Recursive, InUse: in.inUse(), Offerings: in.offerings,
	})))
	for i := range findings {
		findings[i].File = in.files[findings[i].Subject]
	}
	return Report{Checked: len(roots), Findings: findings}, nil
}

func (in *Inventory) items(refs []catalog.Ref) []*snapshot.Item {
	items := make([]*snapshot.Item, len(refs))
	for i, ref := range refs {
		items[i] = in.catalog().Get(ref)
	}
	return items
}

// problemsOf returns the problems of roots and of the versions that they refer to, which
// may be unreadable.
func (in *Inventory) problemsOf(roots []*snapshot.Item) []lint.Finding {
	subjects := map[string]bool{}
	for _, root := range roots {
		subjects[lint.Subject(root)] = true
		for _, e := range root.Edges {
			subjects[e.Component+":"+ocm.Tag(e.ReferencedVersion)] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(in.problems), func(f lint.Finding) bool { return !subjects[f.Subject] })
}

// inUse returns nil outside a cluster, where consumers are unknown.
func (in *Inventory) inUse() map[string]bool {
	if len(in.stored) == 0 {
		return nil
	}
	used := map[string]bool{}
	for ref, cv := range in.stored {
		if cv.Status.ConsumerCount > 0 {
			used[in.catalog().Get(ref).Component] = true
		}
	}
	return used
}

func (in *Inventory) compare(ctx context.Context, roots []*snapshot.Item, o LintOptions) (findings []lint.Finding, _ error) {
	if o.DestinationRegistry != nil {
		components := make([]string, len(in.objects.Versions))
		for i, v := range in.objects.Versions {
			components[i] = v.Component
		}
		if err := o.Destination.AddDependencies(ctx, []Registry{*o.DestinationRegistry}, components...); err != nil {
			return nil, err
		}
	}
	list := func(component string) snapshot.Listing {
		return o.Destination.catalog().List(o.Destination.Namespace, component)
	}
	for _, root := range roots {
		findings = append(findings, lint.Lacking(in.catalog(), root, list)...)
	}
	return findings, nil
}

func (in *Inventory) lintArtifacts(ctx context.Context, roots []*snapshot.Item, o LintOptions) (findings []lint.Finding, _ error) {
	artifacts := make([]Artifact, 0, len(roots))
	for _, root := range roots {
		artifacts = append(artifacts, in.artifacts[root.Ref]...)
	}
	if o.Check {
		if err := Check(ctx, artifacts, o.Registries); err != nil {
			return nil, err
		}
	}
	for _, a := range artifacts {
		subject := a.Component + ":" + a.Version
		switch a.Status {
		case Missing:
			findings = append(findings, lint.MissingResource.Finding(subject, a.Reference+" is not in the registry"))
		case Unservable:
			findings = append(findings, lint.ExternalResource.Finding(subject, fmt.Sprintf("a cluster cannot pull resource %q; store it as an OCI artifact", a.Resource)))
		case Unchecked:
			findings = append(findings, lint.NotChecked.Finding(subject, a.Reference+" was not looked up; name its host with --registry"))
		case Present:
		}
	}
	return findings, nil
}
