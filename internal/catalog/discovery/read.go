package discovery

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/values"
)

// Read reads the version of one record again, without its dependencies.
func Read(ctx context.Context, registry Registry, options Options, record Record) (*entry.Entry, error) {
	return newScan(registry, options).read(ctx, record.repository(), ocm.Tag(record.Version))
}

// visit looks up one tag in the registry and records whether its component version is
// new, changed or gone. It returns the zero Record on failure.
func (s *scan) visit(ctx context.Context, key tagged) Record {
	changed, err := s.find(ctx, key)
	if problem.ReasonOf(err) == problem.DigestMismatch { // Possibly corrupted in transit.
		changed, err = s.find(ctx, key)
	}
	if err == nil {
		s.compareCopies(ctx, key, changed)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	record, known := s.known[key]
	reason := problem.ReasonOf(err)
	s.result.visited[key] = true
	s.answered[key] = reason != problem.NotFound
	// Unreadable content neither removes a version nor restores a removed one.
	if known && !reason.RequestFailed() && (err == nil || !record.Removed()) {
		s.present[record.ID] = reason != problem.NotFound
	}
	if err != nil {
		if reason != problem.NotFound {
			s.report(entry.ID{Component: key.component, Version: key.tag}, err)
		}
		return Record{}
	}
	if changed == nil {
		return record
	}
	if s.options.OnChange != nil {
		s.options.OnChange()
	}
	if known && record.ID != changed.ID { // 1.0.0-a+b and 1.0.0-a.build-b share a tag.
		record.Misses = MissesUntilRemoved
		s.records[record.ID] = record
		s.present[record.ID] = false
	}
	record = Record{ID: changed.ID, SubPath: changed.SubPath, ManifestDigest: changed.ManifestDigest, Dependencies: changed.Dependencies, Warnings: changed.Warnings}
	s.records[record.ID] = record
	s.present[record.ID] = true
	s.changed[record.ID] = changed
	return record
}

// find reads a tag. A component can exist under several repository prefixes (subpaths):
// find tries the one of the last scan, then the others in sort order. It returns a nil
// entry if the digest is unchanged.
func (s *scan) find(ctx context.Context, key tagged) (changed *entry.Entry, err error) {
	subPaths := slices.Compact(slices.Sorted(slices.Values(s.pending[key])))
	if record, ok := s.known[key]; ok {
		changed, err = s.readIfChanged(ctx, record, key.tag)
		if problem.ReasonOf(err) != problem.NotFound {
			return changed, err
		}
		subPaths = slices.DeleteFunc(subPaths, func(subPath string) bool { return subPath == record.SubPath })
	}
	for _, subPath := range subPaths {
		changed, err = s.read(ctx, ocm.Repository{SubPath: subPath, Component: key.component}, key.tag)
		if problem.ReasonOf(err) != problem.NotFound {
			break
		}
	}
	return changed, err
}

// readIfChanged returns nil if the tag still has the digest in record.
func (s *scan) readIfChanged(ctx context.Context, record Record, tag string) (*entry.Entry, error) {
	digest, err := s.registry.Resolve(ctx, record.repository().Path(), tag)
	if err != nil {
		return nil, err
	}
	if digest == record.ManifestDigest {
		return nil, nil //nolint:nilnil // Nil means unchanged.
	}
	return s.read(ctx, record.repository(), tag)
}

// compareCopies reports a version that has other content under another repository prefix.
// changed is the result of find. A copy that cannot be read does not affect the scan.
func (s *scan) compareCopies(ctx context.Context, key tagged, changed *entry.Entry) {
	used := s.known[key]
	if changed != nil {
		used = Record{ID: changed.ID, SubPath: changed.SubPath, ManifestDigest: changed.ManifestDigest}
	}
	for _, subPath := range slices.Compact(slices.Sorted(slices.Values(s.pending[key]))) {
		if subPath == used.SubPath {
			continue
		}
		path := ocm.Repository{SubPath: subPath, Component: key.component}.Path()
		if digest, err := s.registry.Resolve(ctx, path, key.tag); err == nil && digest != used.ManifestDigest {
			s.mu.Lock()
			s.addProblem(used.ID, Conflict("repository "+used.repository().Path(), used.ManifestDigest, "repository "+path, digest))
			s.mu.Unlock()
			return
		}
	}
}

// read downloads a component descriptor and builds its catalog entry. A transient error
// fails the whole read: later scans skip an unchanged digest, so they would never
// complete a partial entry.
func (s *scan) read(ctx context.Context, repository ocm.Repository, tag string) (*entry.Entry, error) {
	stored, err := s.registry.Read(ctx, repository, tag)
	if err != nil {
		return nil, err
	}
	e, err := entry.New(stored, s.options.Options)
	if err != nil {
		return nil, err
	}
	pinned := s.applyPins(e)
	if err := s.describeChart(ctx, e); err != nil {
		return nil, err
	}
	if err := s.resolveImages(ctx, e, pinned); err != nil {
		return nil, err
	}
	if err := s.renderValues(ctx, e, stored.Descriptor); err != nil {
		return nil, err
	}
	e.Warnings = condense(e.Warnings)
	return e, nil
}

// condense keeps the first warning of each reason and counts the others. A descriptor
// can cause hundreds, and they are stored with its record.
func condense(warnings []*problem.Error) (kept []*problem.Error) {
	counts := map[problem.Reason]int{}
	for _, w := range warnings {
		counts[w.Reason]++
		if counts[w.Reason] == 1 {
			kept = append(kept, w)
		}
	}
	for i, w := range kept {
		if n := counts[w.Reason]; n > 1 {
			kept[i] = problem.New(w.Reason, "%s (and %d more)", w.Message, n-1)
		}
	}
	return kept
}

// applyPins gives the resources the digests of their record's Pins, and returns those.
func (s *scan) applyPins(e *entry.Entry) map[string]string {
	pins := s.known[taggedOf(e.ID)].Pins
	if pins == nil || pins.ManifestDigest != e.ManifestDigest {
		return nil
	}
	for key, r := range e.Resources {
		r.Digest = cmp.Or(r.Digest, pins.Digests[key])
		e.Resources[key] = r
	}
	return pins.Digests
}

// resolveImages adds the digests of the tagged artifacts that this registry serves, except
// for the pinned ones.
func (s *scan) resolveImages(ctx context.Context, e *entry.Entry, pinned map[string]string) error {
	for _, key := range slices.Sorted(maps.Keys(e.Resources)) {
		r := e.Resources[key]
		if _, kept := pinned[key]; kept || r.Digest != "" || r.Tag == "" || !s.options.Serves(r.Host) {
			continue
		}
		digest, err := s.registry.Resolve(ctx, r.Repository, r.Tag)
		switch reason := problem.ReasonOf(err); {
		case err == nil || reason == problem.NotFound:
			r.Digest = digest
			e.Resources[key] = r
		case reason == problem.AuthenticationFailed: // The credentials may cover descriptors only.
			e.Warnings = append(e.Warnings, problem.New(reason, "resource %s: %v", key, err))
		default:
			return err
		}
	}
	return nil
}

// renderValues renders the Helm values template of each chart that has one. An invalid
// template is recorded on the entry instead of being returned as an error.
func (s *scan) renderValues(ctx context.Context, e *entry.Entry, descriptor *ocm.Descriptor) error {
	for _, key := range slices.Sorted(maps.Keys(e.Resources)) {
		chart := e.Resources[key]
		if chart.ValuesTemplate == "" {
			continue
		}
		invalid := func(cause any) {
			e.MarkUnrenderable(problem.New(problem.InvalidValuesTemplate, "resource %s: %v", chart.ValuesTemplate, cause))
		}
		source := e.Resources[chart.ValuesTemplate]
		if source.Access != entry.LocalBlob {
			invalid("a values template must be a local blob of the component")
			return nil
		}
		text, err := s.registry.Blob(ctx, source.Repository, source.Digest, values.MaxBytes)
		switch reason := problem.ReasonOf(err); {
		case reason == problem.NotFound:
			return problem.New(problem.UnreadableDescriptor, "resource %s: %v", chart.ValuesTemplate, err)
		case reason == problem.TooLarge:
			invalid(err)
			return nil
		case err != nil:
			return err
		}
		chart.Values, err = runTemplate(string(text), values.Data{OCIResources: localImages(e, s.options.Options), Component: *descriptor}, key == e.Entrypoint.Resource)
		if err != nil {
			invalid(err)
			return nil
		}
		e.Resources[key] = chart
	}
	return nil
}

// awaitsDigests is recorded as the output of a template that needs an unknown digest.
const awaitsDigests = "# Rendered for each Target, once the digests of the images are known.\n"

// runTemplate returns the output of a values template, which must be a mapping if its chart
// is deployed. A failure does not count if the digests of absent images would prevent it.
func runTemplate(text string, data values.Data, deployed bool) (string, error) {
	run := func() (string, error) {
		output, err := values.Render(text, data)
		if err != nil {
			return "", err
		}
		if !deployed {
			return output, nil
		}
		return output, values.CheckOutput(output)
	}
	output, err := run()
	if err == nil {
		return output, nil
	}
	unknown := false
	for key, image := range data.OCIResources {
		if image.Digest == "" {
			image.Digest = ocm.Blob{Data: []byte(key)}.Describe().Digest.String()
			data.OCIResources[key] = image
			unknown = true
		}
	}
	if unknown {
		_, err = run()
	}
	if err != nil {
		return "", err
	}
	return awaitsDigests, nil
}

// localImages returns the OCI resources. Hosts that the registry mirrors (its aliases)
// are replaced by its own.
func localImages(e *entry.Entry, options entry.Options) map[string]ocm.Image {
	images := map[string]ocm.Image{}
	for key, r := range e.Resources {
		if options.Serves(r.Host) {
			r.Host = options.Host
		}
		if r.Access == entry.OCI {
			images[key] = r.Image
		}
	}
	return images
}
