package entry

import (
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

var layerDigest = "sha256:" + strings.Repeat("a", 64)

// stored builds a component from YAML fields, in which LAYER is the digest of its only layer.
func stored(t *testing.T, fields string) *ocm.Stored {
	d, err := ocm.Decode([]byte("{meta: {schemaVersion: v2}, component: {name: example.com/app, version: 1.0.0, provider: acme, " + strings.ReplaceAll(fields, "LAYER", layerDigest) + "}}"))
	check.OK(t, err)
	return &ocm.Stored{Descriptor: d, Repository: ocm.Repository{SubPath: "sub", Component: d.Name}, Digest: layerDigest, Blobs: []string{layerDigest}}
}

// mapped returns the catalog entry of a component and checks the reason of its warning.
// An empty reason expects none.
func mapped(t *testing.T, fields string, want problem.Reason) *Entry {
	t.Helper()
	e, err := New(stored(t, fields), Options{Host: "local:5000", PlainHTTP: true})
	check.OK(t, err)
	var reasons []string
	for _, warning := range e.Warnings {
		reasons = append(reasons, string(warning.Reason))
	}
	check.Equal(t, strings.Join(reasons, ","), string(want))
	return e
}

func signed(name, value string) string {
	return fmt.Sprintf("labels: [{name: %s, value: %s, signing: true}]", name, value)
}

func reference(version, labels string) string {
	return fmt.Sprintf("componentReferences: [{name: lib, componentName: example.com/lib, version: %q, %s}]", version, labels)
}

// Names end in a hash of eight digits and are shortened to 63 characters.
func TestObjectNames(t *testing.T) {
	const component, prefix = "opendefense.cloud/cert-manager", "opendefense-cloud-cert-manager-"
	check.Equal(t, ComponentObjectName(component), prefix+"6363cddd")
	for version, want := range map[string]string{"1.15.1": "1-15-1-7d5033e6", "1.15.1+fips.1": "1-15-1-fips-1-0e8189c8", "1.15.1-fips.1": "1-15-1-fips-1-4c5124ef"} {
		check.Equal(t, ID{component, version}.ObjectName(), prefix+want)
	}
	long := ID{"example.com/" + strings.Repeat("a", 200), "1.0.0-" + strings.Repeat("B", 100)}.ObjectName()
	check.Equal(t, long[:len(long)-8], "example-com-"+strings.Repeat("a", 17)+"-1-0-0-"+strings.Repeat("b", 18)+"-")
}

func TestLabels(t *testing.T) {
	e := mapped(t, signed(LabelLayer, "infrastructure"), "")
	check.Equal(t, e.Labels("main"), map[string]string{
		"solar.opendefense.cloud/component": ComponentObjectName("example.com/app"),
		"solar.opendefense.cloud/digest":    strings.Repeat("a", 63),
		"solar.opendefense.cloud/layer":     "infrastructure",
		"solar.opendefense.cloud/registry":  "main",
	})
	check.Equal(t, len(e.Labels(strings.Repeat("r", 64))["solar.opendefense.cloud/registry"]), 63)
	check.Equal(t, mapped(t, "", "").Layer, Application)
	check.Equal(t, mapped(t, signed(LabelLayer, "[x]"), problem.InvalidLabel).Layer, Application)
}

func TestMisspelledAndMisplacedLabels(t *testing.T) {
	e := mapped(t, reference("1.0.0", signed("ocm.software/solar/version-contraint", "^1")), problem.UnknownLabel)
	check.Equal(t, e.Dependencies[0].Requirement, "1.0.0")
	mapped(t, signed(LabelVersionConstraint, "^1"), problem.UnknownLabel)
	mapped(t, "resources: [{name: app, type: ociImage, "+signed(LabelEntrypoint, "app")+"}]", problem.UnknownLabel)
	mapped(t, signed(LabelValuesFor, "app"), problem.UnknownLabel)
	mapped(t, signed("ocm.software/solar/other", "x"), problem.UnknownLabel)
	for _, name := range []string{"example.com/solar/other", "example.com/layer", "layer", "ocm.software/description", "opendefense.cloud/helm/chart-name"} {
		mapped(t, signed(name, "x"), "")
	}
}

func TestNearMissesOfLabels(t *testing.T) {
	for _, name := range []string{
		"opendefense.cloud/helm/value-for", "opendefence.cloud/helm/values-for", "opendefense.cloud/Helm/Values_For", "opendefense.cloud/values-for",
		"ocm.software/solar/values-for", "solar.opendefense.cloud/valuesFor", "values-for",
	} {
		e := mapped(t, "resources: [{name: app, type: ociImage, "+signed(name, "app")+"}]", problem.UnknownLabel)
		check.Want(t, e.Warnings[0], problem.UnknownLabel, "did you mean opendefense.cloud/helm/values-for?")
	}
	check.Want(t, mapped(t, signed("ocm.sofware/solar/layer", "x"), problem.UnknownLabel).Warnings[0], problem.UnknownLabel, "did you mean ocm.software/solar/layer?")
}

func TestUndeployedResources(t *testing.T) {
	const (
		chart     = "{name: chart, type: helmChart},"
		manifests = "{name: extra, type: kubernetesManifest},"
		inOCI     = "access: {type: ociArtifact, imageReference: r.example/a:1}},"
	)
	optOut := signed(LabelDeploy, "false") + "},"
	for name, tc := range map[string]struct {
		resources, labels, entrypoint string
		want                          []string
	}{
		"blob":                     {"{name: extra, type: blob},", "", "", []string{"extra"}},
		"directory and chart":      {"{name: tree, type: directoryTree}, {name: chart, type: ociArtifact, " + inOCI, "", "", []string{"chart", "tree"}},
		"manifests beside a chart": {chart + manifests, "", "chart", []string{"extra"}},
		"mistyped beside a chart":  {chart + "{name: extra, type: manifests, " + inOCI, "", "chart", []string{"extra"}},
		"blob beside a chosen one": {chart + "{name: extra, type: blob},", signed(LabelEntrypoint, "chart"), "chart", []string{"extra"}},
		"chosen by label":          {chart + manifests, signed(LabelEntrypoint, "chart"), "chart", nil},
		"images and an SBOM":       {"{name: web, type: OCIImage, " + inOCI + "{name: bom, type: sbom},", "", "", nil},
		"artifact of the workload": {chart + "{name: model, type: ociArtifact, " + inOCI, "", "chart", nil},
		"opted out":                {"{name: extra, type: yaml, " + optOut, "", "", nil},
		"opted out as a candidate": {manifests + "{name: chart, type: helmChart, " + optOut, "", "extra", nil},
	} {
		t.Run(name, func(t *testing.T) {
			var warning problem.Reason
			if tc.want != nil {
				warning = problem.ResourceNotDeployed
			}
			e := mapped(t, "resources: ["+tc.resources+"], "+tc.labels, warning)
			check.Equal(t, []any{e.Undeployed, e.Entrypoint.Resource, e.Unrenderable}, []any{tc.want, tc.entrypoint, problem.Reason("")})
		})
	}
}

// An unsigned label applies with a warning, unless a signed one exists or is required.
func TestUnsignedLabels(t *testing.T) {
	const unsigned = "labels: [{name: ocm.software/solar/layer, value: infrastructure}"
	check.Equal(t, mapped(t, unsigned+"]", problem.UnsignedControlLabel).Layer, Infrastructure)
	check.Equal(t, mapped(t, unsigned+", {name: ocm.software/solar/layer, value: application, signing: true}]", "").Layer, Application)
	e, err := New(stored(t, unsigned+"]"), Options{RequireSignedLabels: true})
	check.OK(t, err)
	check.Equal(t, e.Layer, Application)
	check.Want(t, e.Warnings[0], problem.UnsignedControlLabel, "ignored")
}

func TestDependencies(t *testing.T) {
	for _, tc := range []struct {
		version, labels, requirement, referenced string
		clusterWide                              bool
		warning                                  problem.Reason
	}{
		{"1.15.0", "", "1.15.0", "1.15.0", false, ""},
		{"1.15.0", signed(LabelVersionConstraint, "^1.15.0"), "^1.15.0", "1.15.0", false, ""},
		{">= 1.15", "", ">= 1.15", "", false, problem.NonConformingReference},
		{">= 1.15", signed(LabelVersionConstraint, "^2"), "^2", "", false, problem.NonConformingReference},
		{"v1", signed(LabelVersionConstraint, "^2"), "^2", "v1", false, problem.ReferenceOutsideConstraint},
		{"v1", signed(LabelVersionConstraint, "newest"), "newest", "v1", false, problem.InvalidLabel},
		{"v1", signed(LabelVersionConstraint, "1.10"), `"1.10"`, "v1", false, problem.InvalidLabel},
		{"v1", signed(LabelClusterWide, "true"), "v1", "v1", true, ""},
		{"v1", signed(LabelClusterWide, "'true'"), "v1", "v1", true, ""},
		{"v1", signed(LabelClusterWide, "false"), "v1", "v1", false, ""},
		{"v1", signed(LabelClusterWide, "1"), "v1", "v1", false, problem.InvalidLabel},
	} {
		t.Run(tc.version+tc.labels, func(t *testing.T) {
			check.Equal(t, mapped(t, reference(tc.version, tc.labels), tc.warning).Dependencies, []Dependency{{"lib", "example.com/lib", tc.requirement, tc.referenced, tc.clusterWide}})
		})
	}
}

func TestRequirementLimit(t *testing.T) {
	mapped(t, reference("v1", signed(LabelVersionConstraint, fmt.Sprintf("'%256s'", "^1"))), "")
	_, err := New(stored(t, reference("v1", signed(LabelVersionConstraint, fmt.Sprintf("'%257s'", "^1")))), Options{})
	check.Want(t, err, problem.RejectedByAPI, "256")
}

func TestVersionNumberLimit(t *testing.T) {
	s := stored(t, "")
	s.Descriptor.Version = "1.18446744073709551615" // 2^64 - 1
	e, err := New(s, Options{})
	check.OK(t, err)
	check.Equal(t, e.Warnings, nil)
	s.Descriptor.Version = "1.18446744073709551616"
	e, err = New(s, Options{})
	check.OK(t, err)
	check.Want(t, e.Warnings[0], problem.InvalidVersion, "64")
}

func TestResources(t *testing.T) {
	const global = "type: localBlob, localReference: LAYER, globalAccess: {type: ociArtifact, imageReference: r.example/a:1}, "
	tagged := ocm.Image{Host: "r.example", Repository: "a", Tag: "1"}
	pinned := ocm.Image{Host: "r.example", Repository: "a", Tag: "1", Digest: layerDigest}
	local := Resource{Access: LocalBlob, Insecure: true, Image: ocm.Image{Host: "local:5000", Repository: "sub/component-descriptors/example.com/app", Digest: layerDigest}}
	for access, tc := range map[string]struct {
		want    Resource
		warning problem.Reason
	}{
		"type: OCIImage/v1, imageReference: r.example/a:1@LAYER":  {want: Resource{Access: OCI, Image: pinned}},
		"type: ociRegistry, imageReference: http://r.example/a:1": {want: Resource{Access: OCI, Image: tagged, Insecure: true}},
		"type: relativeOciReference, reference: a:1":              {want: Resource{Access: OCI, Image: ocm.Image{Host: "local:5000", Repository: "a", Tag: "1"}, Insecure: true}},
		"type: localBlob/v1, localReference: LAYER":               {want: local},
		"type: localOciBlob, digest: LAYER":                       {want: local},
		global + "mediaType: manifest+json":                       {want: Resource{Access: OCI, Image: pinned, MediaType: "manifest+json"}},
		global + "mediaType: manifest+tar+gzip":                   {want: Resource{Access: OCI, Image: tagged, MediaType: "manifest+tar+gzip"}},
		"type: localBlob, localReference: 'LAYER,LAYER'":          {want: Resource{Access: External}},
		"type: s3":          {want: Resource{Access: External}},
		"type: ociArtifact": {Resource{Access: External}, problem.InvalidAccess},
		"type: localBlob, localReference: sha256:" + strings.Repeat("b", 64): {Resource{Access: External}, problem.BlobMissing},
	} {
		t.Run(access, func(t *testing.T) {
			tc.want.Type = "application/vnd.example"
			check.Equal(t, mapped(t, "resources: [{name: aa, type: application/vnd.example/v1, "+signed(LabelDeploy, "false")+", access: {"+access+"}}]", tc.warning).Resources["aa"], tc.want)
		})
	}
}

// The entrypoint is the resource that deploys a component. Resources that share a name
// get a hash suffix, as in app-5c7cdc25.
func TestEntrypoint(t *testing.T) {
	const (
		chart  = "{name: app, type: helmChart/v1},"
		second = "{name: second, type: helmChart},"
		image  = "{name: app, type: ociImage, extraIdentity: {os: linux}},"
		yaml   = "{name: config, type: blob, access: {mediaType: application/yaml}},"
	)
	template := "{name: values, type: yaml, access: {mediaType: application/yaml}, " + signed(LabelValuesFor, "app") + "},"
	for name, tc := range map[string]struct {
		resources, labels string
		want              Entrypoint
		unrenderable      problem.Reason
	}{
		"none":                   {resources: image},
		"chart":                  {chart + template, "", Entrypoint{"app", Helm}, ""},
		"manifests":              {yaml, "", Entrypoint{"config", Manifests}, ""},
		"two charts":             {chart + second + yaml, "", Entrypoint{}, problem.AmbiguousEntrypoint},
		"label":                  {chart + yaml, signed(LabelEntrypoint, "config"), Entrypoint{"config", Manifests}, ""},
		"shared name":            {chart + second + image, signed(LabelEntrypoint, "app"), Entrypoint{"app-5c7cdc25", Helm}, ""},
		"key":                    {chart + second + image, signed(LabelEntrypoint, "app-5c7cdc25"), Entrypoint{"app-5c7cdc25", Helm}, ""},
		"unknown resource":       {chart, signed(LabelEntrypoint, "typo"), Entrypoint{}, problem.InvalidLabel},
		"mistyped resource":      {"{name: app, type: kubernetesManifests},", "", Entrypoint{}, problem.NoEntrypoint},
		"mistyped chart":         {"{name: app, type: helmchart},", "", Entrypoint{}, problem.NoEntrypoint},
		"template without chart": {template, "", Entrypoint{}, problem.InvalidValuesTemplate},
	} {
		t.Run(name, func(t *testing.T) {
			e := mapped(t, "resources: ["+tc.resources+"], "+tc.labels, tc.unrenderable)
			check.Equal(t, e.Entrypoint, tc.want)
			check.Equal(t, e.Unrenderable, tc.unrenderable)
		})
	}
}
