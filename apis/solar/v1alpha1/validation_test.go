package v1alpha1_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

// minimalSpecs has a valid spec for each kind, as the inside of a YAML flow mapping.
var minimalSpecs = map[string]string{
	"Component":        ``,
	"ComponentVersion": `componentRef: {name: c}, tag: 1.0.0`,
	"Registry":         `hostname: "registry.invalid:5000"`,
	"RegistryBinding":  `registryRef: {name: r}, targetRef: {name: t}`,
	"Target":           `renderRegistryRef: {name: r}`,
	"TargetReport":     `targetRef: {name: t}, lastReportTime: "2026-01-01T00:00:00Z"`,
	"Release":          `componentVersionRef: {name: c}`,
	"ReleaseBinding":   `releaseRef: {name: r}, targetRef: {name: t}`,
	"Profile":          `releaseRef: {name: r}`,
	"ReferenceGrant":   `from: [{group: g, kind: Unknown, namespace: a}], to: [{group: g, kind: Target}]`,
	"RenderTask": `componentVersionRef: {name: c}, targetRef: {name: t}, input: {values: {a: 1}}, inputHash: h,
		baseURL: b, repository: r, tag: t, ownerKind: Target, ownerName: t, ownerNamespace: a`,
}

// object returns a minimal object with some fields of its spec replaced.
func object(t *testing.T, kind, fields string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{}}}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	u.SetNamespace("default")
	u.SetGenerateName("test-")
	setFields(t, u, minimalSpecs[kind])
	setFields(t, u, fields)
	return u
}

// setFields replaces fields of the spec. The API server removes those that are null.
func setFields(t *testing.T, u *unstructured.Unstructured, fields string) {
	var values map[string]any
	assertError(t, yaml.Unmarshal([]byte("{"+fields+"}"), &values), "")
	maps.Copy(u.Object["spec"].(map[string]any), values)
}

// assertError expects success if want is empty, and otherwise a validation error with that text.
func assertError(t *testing.T, err error, want string) {
	t.Helper()
	if (want == "" && err != nil) || (want != "" && (!kerrors.IsInvalid(err) || !strings.Contains(err.Error(), want))) {
		t.Fatalf("want error %q, got %v", want, err)
	}
}

func TestCreate(t *testing.T) {
	c := client.WithFieldValidation(catalogapitest.Client(t), "Strict")
	for kind := range minimalSpecs {
		assertError(t, c.Create(t.Context(), object(t, kind, "")), "")
	}
	cases := map[string]struct{ kind, fields, want string }{
		"ComponentName":        {"Component", `componentName: cert-manager`, "spec.componentName"},
		"UnknownEntrypoint":    {"ComponentVersion", `entrypoint: {resourceName: a, type: helm}`, "must name a resource"},
		"EmptyEntrypoint":      {"ComponentVersion", `entrypoint: {resourceName: "", type: helm}`, ""},
		"Entrypoint":           {"ComponentVersion", `entrypoint: {resourceName: a, type: helm}, resources: {a: {repository: r}}`, ""},
		"Layer":                {"ComponentVersion", `layer: platform`, "spec.layer"},
		"HostWithScheme":       {"Registry", `hostname: "https://registry.invalid"`, "without a scheme"},
		"IPv6Host":             {"Registry", `hostname: "[::1]:5000"`, ""},
		"WebhookWithoutFlavor": {"Registry", `webhookPath: events`, "requires flavor"},
		"NestedPrefix":         {"Registry", `renderPrefix: a.b/c--d/e__f`, ""},
		"PrefixWithSlash":      {"Registry", `renderPrefix: team/`, "trailing slash"},
		"PrefixWithDots":       {"Registry", `renderPrefix: a/../b`, "spec.renderPrefix"},
		"CloudProvider":        {"Registry", `targetProvider: aws`, ""},
		"ProviderAndSecret":    {"Registry", `targetProvider: gcp, targetPullSecretName: a`, "Flux ignores targetProvider"},
		"ZeroInterval":         {"Registry", `scanInterval: 0s`, "positive duration"},
		"TargetAndSelector":    {"RegistryBinding", `targetSelector: {}`, "exactly one"},
		"NoTarget":             {"RegistryBinding", `targetRef: null`, "exactly one"},
		"EmptyReference":       {"Release", `componentVersionRef: {name: ""}`, "spec.componentVersionRef.name"},
		"TargetNamespace":      {"Release", `targetNamespace: a/b`, "spec.targetNamespace"},
		"DuplicateWave":        {"Profile", `waves: [{name: a}, {name: a}]`, "Duplicate"},
		"EmptyGrant":           {"ReferenceGrant", `from: []`, "spec.from"},

		// One stored value that Go cannot decode would stop the watch of the whole kind.
		"IntervalInDays":   {"Registry", `scanInterval: 1d`, "positive duration"},
		"SoakOverflow":     {"Profile", `healthGate: {soak: 9999999h}`, "spec.healthGate.soak"},
		"PriorityOverflow": {"Release", `priority: 2147483648`, "spec.priority"},
		"LowerCaseTime":    {"TargetReport", `lastReportTime: "2026-01-01t00:00:00z"`, "spec.lastReportTime"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) { assertError(t, c.Create(t.Context(), object(t, tc.kind, tc.fields)), tc.want) })
	}
}

func TestLimits(t *testing.T) {
	c := catalogapitest.Client(t)
	// The item is repeated in place of %s, with its number in place of #.
	for _, tc := range []struct {
		kind, path, fields, item string
		limit                    int
	}{
		{"ComponentVersion", "spec.tag", `tag: %s`, "a", 128},
		{"ComponentVersion", "spec.dependencies", `dependencies: [%s]`, "{name: d#, componentRef: {name: c}, version: ^1},", 256},
		{"ComponentVersion", "spec.dependencies[0].version", `dependencies: [{name: d, componentRef: {name: c}, version: %s}]`, "a", 256},
		{"ComponentVersion", "spec.resources", `resources: {%s}`, "r#: {repository: r},", 500},
		{"Registry", "spec.components", `components: [%s]`, "example.com/c#,", 1024},
		{"Registry", "spec.aliases", `aliases: [%s]`, "a#.invalid,", 32},
		{"Profile", "spec.waves", `waves: [%s]`, "{name: w#},", 32},
	} {
		t.Run(tc.path, func(t *testing.T) {
			for n, want := range map[int]string{tc.limit: "", tc.limit + 1: tc.path} {
				var items strings.Builder
				for i := range n {
					items.WriteString(strings.ReplaceAll(tc.item, "#", strconv.Itoa(i)))
				}
				assertError(t, c.Create(t.Context(), object(t, tc.kind, fmt.Sprintf(tc.fields, &items))), want)
			}
		})
	}
}

func TestUpdate(t *testing.T) {
	c := catalogapitest.Client(t)
	for _, tc := range []struct{ kind, before, after, want string }{
		{"Component", ``, `componentName: example.com/a`, ""},
		{"Component", `componentName: example.com/a`, `componentName: null`, "componentName is immutable"},
		{"ComponentVersion", ``, `tag: 2.0.0`, "tag is immutable"},
		{"ComponentVersion", ``, `componentRef: {name: b}`, "componentRef is immutable"},
		{"Release", `uniqueName: ""`, `uniqueName: a, componentVersionRef: {name: b}`, ""},
		{"Release", `uniqueName: a`, `uniqueName: b`, "uniqueName is immutable once set"},
		{"Release", `uniqueName: a`, `uniqueName: null`, "uniqueName is immutable once set"},
		{"ReleaseBinding", ``, `targetRef: {name: t, namespace: b}`, "targetRef is immutable"},
		{"ReleaseBinding", ``, `releaseRef: {name: b}`, "releaseRef is immutable"},
		{"Profile", `layer: infrastructure`, `layer: null`, "layer is immutable"},
		{"RenderTask", ``, `managementPolicies: [Observe]`, ""},
		{"RenderTask", ``, `input: {values: {a: 2}}`, "RenderTask is immutable"},
		{"RenderTask", ``, `plainHTTP: true`, "RenderTask is immutable"},
		{"RenderTask", `instance: a/b`, `instance: null`, "RenderTask is immutable"},
	} {
		t.Run(tc.kind+" "+tc.after, func(t *testing.T) {
			u := object(t, tc.kind, tc.before)
			catalogapitest.Create(t, c, u)
			setFields(t, u, tc.after)
			assertError(t, c.Update(t.Context(), u), tc.want)
		})
	}
}

func TestMessageLimit(t *testing.T) {
	// "é" takes 2 bytes and "…" takes 3. The limit is 4,096.
	for characters, want := range map[int]string{2048: strings.Repeat("é", 2048), 2049: strings.Repeat("é", 2046) + "…"} {
		var r v1alpha1.Release
		r.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonFailed, strings.Repeat("é", characters)))
		if got := r.Status.Conditions[0].Message; got != want {
			t.Errorf("%d characters: want %d bytes, got %d", characters, len(want), len(got))
		}
	}
}

// Manifests written for SolAr, the project that defines this API group, must be accepted.
func TestConformanceSolArManifests(t *testing.T) {
	var files []string
	for _, dir := range []string{"ocm", "."} {
		found, _ := filepath.Glob(filepath.Join(os.Getenv("CORPUS"), dir, "solar/manifests/*.yaml"))
		files = append(files, found...)
	}
	if len(files) == 0 {
		t.Skip("NOT CHECKED: SolAr's manifests; set CORPUS to a directory with solar/manifests")
	}
	c := catalogapitest.Client(t)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			assertError(t, err, "")
			for document := range strings.SplitSeq(string(text), "\n---\n") {
				u := &unstructured.Unstructured{}
				assertError(t, yaml.Unmarshal([]byte(document), &u.Object), "")
				u.SetNamespace("default")
				assertError(t, c.Create(t.Context(), u, client.DryRunAll, client.FieldValidation("Strict")), "")
			}
		})
	}
}
