package catalog

import (
	"net/http"
	"strings"
	"testing"
	"unicode"

	"github.com/provider-finops/provider-finops/internal/catalog/inventory"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

const app = "name: example.com/app\nversion: 1.0.0\nprovider: example.com\n"

func (s shell) lintCodes(t *testing.T, exit int, args string) string {
	t.Helper()
	var codes []string
	for _, f := range decode[inventory.Report](t, s.run(t, exit, "solarctl lint -o json "+args)).Findings {
		codes = append(codes, string(f.Code))
	}
	return strings.Join(codes, " ")
}

func TestLintFiles(t *testing.T) {
	wantText(t, shell{}.run(t, 0, "solarctl lint --recursive --fail-on warning "+examples+"base "+examples+"patch"), "Component versions: 5, errors: 0, warnings: 0")
	const (
		cv       = "---\napiVersion: solar.opendefense.cloud/v1alpha1\nkind: ComponentVersion\nmetadata: {name: a}\n"
		offering = "---\napiVersion: finops.stakater.com/v1alpha1\nkind: Offering\n"
		unsigned = app + "labels: [{name: ocm.software/solar/layer, value: application}]"
		needsDB  = app + "componentReferences: [{name: db, componentName: example.com/db, version: 1.0.0}]"
		chart    = "type: helmChart, access: {type: relativeOciReference, reference: 'chart:1'}"
	)
	for _, c := range []struct {
		text, flags string
		exit        int
		want        string
	}{
		{"{", "", 1, "L001"},
		{app + "---\n" + app, "", 1, "L001"},
		{"{meta: {schemaVersion: v2}, component: {name: example.com/app, version: 1.0.0}}", "", 1, "L001"},
		{"{meta: {schemaVersion: v2}, component: {name: example.com/app, version: 1.0.0, provider: p}}", "", 0, ""},
		{needsDB, "--fail-on warning", 0, "L203"},
		{needsDB, "--recursive", 1, "L006"},
		{strings.Replace(needsDB, "1.0.0}", "^1}", 1), "", 1, "L002 L203"},
		{app + "resources: [{name: chart, type: helmChart, access: {type: wget}}, {name: sbom, type: sbom, access: {type: wget}}]", "", 1, "L010"},
		{app + "resources: [{name: one, " + chart + "}, {name: two, " + chart + "}]", "", 0, "L109"},
		{app + "resources: [{name: one, " + chart + "}, {name: values, type: yaml, input: {type: utf8, text: '{{ .Typo }}'}, labels: [{name: opendefense.cloud/helm/values-for, value: one, signing: true}]}]", "", 1, "L011"},
		{unsigned, "", 0, "L106"},
		{unsigned, "--fail-on warning", 1, "L106"},
		{cv + "spec: {componentRef: {name: a}, tag: 1.0.0, dependencies: [{name: b, componentRef: {name: b}, version: ^1}]}", "", 1, "L006"},
		{cv + "spec: {componentRef: {name: a}, tag: 1.0.0, dependecies: []}", "", 1, "L001"},
		{
			offering + "metadata: {name: portal, annotations: {solar.opendefense.cloud/component: example.com/platform-service}}\n" +
				offering + "metadata: {name: db, annotations: {solar.opendefense.cloud/component: example.com/postgresql}}\n",
			examples + "base", 0, "L301",
		},
	} {
		if got := (shell{stdin: c.text}).lintCodes(t, c.exit, "- "+c.flags); got != c.want {
			t.Errorf("%s\ngot %q, want %q", c.text, got, c.want)
		}
	}
	wantText(t, shell{}.run(t, exitFailed, "solarctl lint absent.yaml"), "no such file")
	wantText(t, shell{stdin: "{apiVersion: v1, kind: Pod}"}.run(t, exitFailed, "solarctl lint -"), "no component versions")
	wantText(t, shell{}.run(t, 0, "solarctl lint -o sarif "+writeFile(t, "ä.yaml", needsDB)), `"version": "2.1.0"`, `"ruleId": "L203"`, `"level": "note"`, `/%C3%A4.yaml"`)
}

func TestTransferBetweenRegistries(t *testing.T) {
	t.Parallel()
	outside, inside := registrytest.Start(t, registrytest.Options{}).Proxy(t), registrytest.Start(t, registrytest.Options{}).Proxy(t)
	source, destination, sh := "http://"+outside.Config.Host+"/vendor", "http://"+inside.Config.Host+"/site", shell{}
	service := source + "//example.com/platform-service:2.3.0"
	sh.run(t, 0, "solarctl package push "+examples+"base --registry "+source)
	sh.run(t, 0, "solarctl package push "+examples+"patch --registry "+destination)
	wantText(t, sh.run(t, 0, "solarctl tree "+service), `
platform-service     example.com/platform-service  2.3.0                         Resolved
├─ cert-manager      example.com/cert-manager      1.15.0  ^1.15.0  cluster-wide Locked
├─ common-config     example.com/common-config     1.0.3   ~1.0.3                Locked
└─ database          example.com/postgresql        16.4.0  ~16.4                 Locked
   └─ common-config  example.com/common-config     1.0.3   ^1.0.0                Locked (see above)`)
	wantText(t, sh.run(t, exitFailed, "solarctl tree "+source+"//example.com/postgresql"), "use example.com/postgresql:16.4.0")
	wantEqual(t, "L203", sh.lintCodes(t, 0, service))
	wantEqual(t, "", sh.lintCodes(t, 0, source+" --check"))
	// The destination's cert-manager 1.15.1 satisfies the range, so three of four are lacking.
	wantEqual(t, "L113"+strings.Repeat(" L113", 2), sh.lintCodes(t, 0, service+" --against "+destination))
	// Four descriptors, three sets of manifests, a chart and its values template.
	wantText(t, sh.run(t, exitFindings, "solarctl artifact list "+service+" --against "+destination), "of 9 artifacts: 9 missing")
	sh.run(t, 0, "solarctl package push "+examples+"base --registry "+destination)
	wantEqual(t, 9, strings.Count(sh.run(t, 0, "solarctl artifact list "+service+" --against "+destination), "present"))

	// A host that only a descriptor names is not contacted.
	images := shell{stdin: app + `resources:
- {name: near, type: ociImage, access: {type: relativeOciReference, reference: "near:1"}}
- {name: far, type: ociImage, access: {type: ociArtifact, imageReference: "` + destination + `/far:1"}}`}
	inside.TakeCounts()
	images.run(t, 0, "solarctl package push - --registry "+source)
	wantText(t, sh.run(t, exitFindings, "solarctl artifact list --check "+source+"//example.com/app:1.0.0"), "far ociImage unchecked", "near ociImage missing")
	wantEqual(t, "L009 L203", images.lintCodes(t, exitFindings, "- --check --registry "+source))
	wantEqual(t, 0, len(inside.TakeCounts()))

	// An outage is a failure, not a missing dependency.
	outside.Intercept("postgresql", registrytest.Status(http.StatusServiceUnavailable))
	wantText(t, sh.run(t, exitFailed, "solarctl lint --recursive "+service), "HTTP 503")
}

func TestRegistryTextIsEscaped(t *testing.T) {
	t.Parallel()
	registry := "http://" + registrytest.Start(t, registrytest.Options{}).Config.Host
	const text = `"x\e[2J\u009b\u202e\r"`
	shell{stdin: app + "componentReferences: [{name: db, componentName: example.com/db, version: " + text + "}]\n" +
		"resources: [{name: doc, type: " + text + ", input: {type: utf8, text: a}}]"}.run(t, 0, "solarctl package push - --registry "+registry)
	for _, command := range []string{"tree", "explain", "artifact list", "lint"} {
		for _, format := range []string{outputTable, outputJSON, outputYAML} {
			got := shell{}.run(t, exitFindings, "solarctl "+command+" "+registry+"//example.com/app:1.0.0 -o "+format)
			if !strings.Contains(got, "[2J") || strings.ContainsFunc(got, func(r rune) bool { return r != '\n' && !unicode.IsGraphic(r) }) {
				t.Errorf("%s -o %s: %q", command, format, got)
			}
		}
	}
}
