// Package engine runs the templates of a chart with Helm's library. The provider must not
// import it, because the library's initialization would cost the billing controller time
// and memory. It runs in a child process instead; see package charts.
package engine

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	helm "helm.sh/helm/v3/pkg/engine"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
)

// maxOutputBytes limits the output of all templates together.
const maxOutputBytes = 32 << 20

// kubeVersion stands in for the version of the target cluster, which is not known.
var kubeVersion = chartutil.KubeVersion{Version: "v1.35.0", Major: "1", Minor: "35"}

var (
	apiPattern     = regexp.MustCompile(`APIVersions\.Has\s+"([^"]+)"`)
	upgradePattern = regexp.MustCompile(`\.(IsUpgrade|IsInstall|Revision)\b`)
)

// Inspect implements images.Inspector, without limits on time and memory.
func Inspect(c images.Chart) (images.Report, error) {
	s := &scan{Chart: c}
	if err := s.run(); err != nil {
		s.report.Error = fmt.Sprintf("%.1024s", s.redact(err))
	}
	return s.report, nil
}

type scan struct {
	images.Chart

	report images.Report
	// apis are those that the templates ask for, and upgrades is true if they
	// distinguish an upgrade from an installation.
	apis     []string
	upgrades bool
}

// A variant is one situation in which Helm can run the templates.
type variant struct {
	upgrade, optional bool
	apis              []string
}

func (s *scan) run() error {
	var base variant
	if err := s.collect(base); err != nil {
		if len(s.apis) == 0 {
			return err
		}
		// The chart may require an API, such as that of a dependency.
		if err := s.try(s.apis); err != nil {
			return err
		}
		base.apis = s.required(nil, s.apis)
		s.report = images.Report{} // Discard what the trial renderings found.
		if err := s.collect(base); err != nil {
			return err
		}
	}
	if s.upgrades {
		// Charts that look up their generated passwords fail here, but not in a cluster.
		if err := s.collect(variant{upgrade: true, apis: base.apis}); err != nil {
			s.report.Warnf("images that only an upgrade uses were not checked: %.300s", s.redact(err))
		}
	}
	if len(base.apis) < len(s.apis) {
		if err := s.collect(variant{optional: true, apis: s.apis}); err != nil {
			s.report.Warnf("images that depend on the cluster's APIs were not checked: %.300s", s.redact(err))
		}
	}
	return nil
}

// try renders the chart with additional APIs, and records nothing.
func (s *scan) try(apis []string) error {
	return (&scan{Chart: s.Chart}).collect(variant{apis: apis})
}

// required returns the candidates that the chart needs besides the given APIs. It must
// render with all of them. Bisecting keeps a chart with many APIs within the time limit.
func (s *scan) required(given, candidates []string) []string {
	if s.try(given) == nil {
		return nil
	}
	if len(candidates) == 1 {
		return candidates
	}
	left := candidates[:len(candidates)/2]
	right := candidates[len(candidates)/2:]
	left = s.required(slices.Concat(given, right), left)
	return slices.Concat(left, s.required(slices.Concat(given, left), right))
}

// addDigest replaces the build metadata of the chart's version with the start of its digest,
// as Flux's helm-controller does for a chart from an OCIRepository.
func addDigest(metadata *chart.Metadata, digest string) error {
	_, hex, ok := strings.Cut(digest, ":")
	if !ok {
		return nil
	}
	version, err := semver.NewVersion(metadata.Version)
	if err != nil {
		return err
	}
	changed, err := version.SetMetadata(fmt.Sprintf("%.12s", hex))
	metadata.Version = changed.String()
	return err
}

// collect loads the chart each time, because rendering modifies it.
func (s *scan) collect(v variant) error {
	loaded, err := loader.LoadArchive(bytes.NewReader(s.Archive))
	if err != nil {
		return err
	}
	if err := addDigest(loaded.Metadata, s.Digest); err != nil {
		return err
	}
	values := map[string]any{}
	for _, document := range s.Values {
		next, err := chartutil.ReadValues([]byte(document))
		if err != nil {
			return err
		}
		merge(values, next)
	}
	if err := chartutil.ProcessDependenciesWithMerge(loaded, values); err != nil {
		return err
	}
	s.survey(loaded)
	options := chartutil.ReleaseOptions{Name: s.ReleaseName, Namespace: "default", Revision: 1, IsInstall: !v.upgrade, IsUpgrade: v.upgrade}
	if v.upgrade {
		options.Revision++
	}
	// The schema is skipped, because Helm follows its references to files and URLs.
	top, err := chartutil.ToRenderValuesWithSchemaValidation(loaded, values, options, capabilities(v.apis), true)
	if err != nil {
		return err
	}
	// This engine has no client and no DNS, so lookup and getHostByName return nothing.
	// Helm defines neither env nor expandenv.
	files, err := helm.Render(loaded, top)
	if err != nil {
		return err
	}
	return s.addFiles(files, loaded.CRDObjects(), v)
}

func (s *scan) addFiles(files map[string]string, crds []chart.CRD, v variant) error {
	size := 0
	for _, text := range files {
		size += len(text)
		if size > maxOutputBytes {
			return fmt.Errorf("the output exceeds the limit of %d MiB", maxOutputBytes>>20)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if strings.HasSuffix(name, "NOTES.txt") {
			continue
		}
		if err := s.addFile(files[name], images.Use{Optional: v.optional}); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	if v.upgrade || v.optional {
		return nil
	}
	for _, crd := range crds { // Helm applies any object in crds/, without post-rendering.
		if err := s.addFile(string(crd.File.Data), images.Use{Fixed: true}); err != nil {
			return fmt.Errorf("%s: %w", crd.Filename, err)
		}
	}
	return nil
}

// survey finds out which variants the templates can distinguish.
func (s *scan) survey(c *chart.Chart) {
	for _, t := range c.Templates {
		s.upgrades = s.upgrades || upgradePattern.Match(t.Data)
		for _, match := range apiPattern.FindAllSubmatch(t.Data, -1) {
			if api := string(match[1]); !slices.Contains(s.apis, api) && !chartutil.DefaultVersionSet.Has(api) {
				s.apis = append(s.apis, api)
			}
		}
	}
	for _, dependency := range c.Dependencies() {
		s.survey(dependency)
	}
}

func capabilities(apis []string) *chartutil.Capabilities {
	c := chartutil.DefaultCapabilities.Copy()
	c.KubeVersion = kubeVersion
	c.APIVersions = slices.Concat(c.APIVersions, apis)
	for kind := range scheme.Scheme.AllKnownTypes() { // A cluster also reports its kinds.
		c.APIVersions = append(c.APIVersions, kind.GroupVersion().String()+"/"+kind.Kind)
	}
	return c
}

// merge works like Flux: it merges mappings and replaces everything else, also by null.
func merge(into, from map[string]any) {
	for key, value := range from {
		old, wasMap := into[key].(map[string]any)
		if next, isMap := value.(map[string]any); wasMap && isMap {
			merge(old, next)
		} else {
			into[key] = value
		}
	}
}
