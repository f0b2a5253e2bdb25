package registry

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func pad(text string, size int) string { return text + strings.Repeat(" ", size-len(text)) }

func numbered(format string, n int) string {
	var out strings.Builder
	for i := range n {
		fmt.Fprintf(&out, format, i)
	}
	return out.String()
}

func respond(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, text) }
}

// document returns a component descriptor in YAML, to which fields can be appended.
func document(name string) string {
	return "meta: {schemaVersion: v2}\ncomponent:\n  name: " + domain + name + "\n  version: v1\n  provider: acme\n"
}

// pushRaw uploads version v1 of a component without validating it, and returns its manifest.
func (f *fixture) pushRaw(name, config, descriptor string) ocm.Blob {
	return f.pushImage("component-descriptors/"+domain+name, "v1",
		ocm.Blob{MediaType: "application/vnd.ocm.software.component.config.v1+json", Data: []byte(config)},
		ocm.Blob{MediaType: "application/vnd.ocm.software.component-descriptor.v2+yaml", Data: []byte(descriptor)})
}

// pushTemplate uploads a component with a chart and its Helm values template.
func (f *fixture) pushTemplate(name, text string) {
	d, blob := registrytest.Component(domain+name+":v1"), ocm.Blob{MediaType: "text/plain", Data: []byte(text)}
	d.Resources = []ocm.Resource{{Name: "chart", Type: "helmChart"}, localResource("values", "blob", blob, signed(entry.LabelValuesFor, "chart"))}
	f.remote.Push(f.t, "", d, blob)
}

// One scan meets two components for each limit. The one at the limit must be stored
// without a problem, and the one past it must be reported with the limit.
func TestContentLimits(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	const unreadable, template = "UnreadableDescriptor", "InvalidValuesTemplate"
	with := func(name, fields string) ocm.Blob { return f.pushRaw(name, "{}", document(name)+fields) }
	limits := map[string]struct {
		limit           int
		reason, message string
		push            func(name string, n int)
	}{
		"config":     {64 << 10, unreadable, "65536", func(name string, n int) { f.pushRaw(name, pad("{}", n), document(name)) }},
		"descriptor": {4 << 20, unreadable, "4194304", func(name string, n int) { f.pushRaw(name, "{}", pad(document(name), n)) }},
		"aliases":    {1000, unreadable, "1000", func(name string, n int) { with(name, "x: [&a a"+strings.Repeat(", *a", n)+"]") }},
		"nesting":    {100, unreadable, "100", func(name string, n int) { with(name, "x: "+strings.Repeat("[", n-1)+"0"+strings.Repeat("]", n-1)) }},
		"indexes": {1, unreadable, "nested", func(name string, n int) {
			top := with(name, "")
			for range n {
				top = jsonBlob(t, v1.MediaTypeImageIndex, map[string]any{"schemaVersion": 2, "manifests": []any{top.Describe()}})
				check.OK(t, f.remote.Client.PushManifest(t.Context(), "component-descriptors/"+domain+name, top, nil, "v1"))
			}
		}},
		"resources": {500, "TooLarge", "500", func(name string, n int) { with(name, "  resources:\n"+numbered("  - {name: r%d, type: sbom}\n", n)) }},
		"references": {256, "TooLarge", "256", func(name string, n int) {
			with(name, "  componentReferences:\n"+numbered("  - {name: r%d, componentName: example.com/a, version: v1}\n", n))
		}},
		"requirement": {256, "RejectedByAPI", "256", func(name string, n int) {
			d := registrytest.Component(domain+name+":v1", domain+"lib:v1")
			d.References[0].Labels = []ocm.Label{signed(entry.LabelVersionConstraint, pad("^1", n))}
			f.remote.Push(t, "", d)
		}},
		"object-kib": {1023, "RejectedByAPI", "1048576", func(name string, n int) {
			with(name, "  resources: [{name: aa, type: sbom, access: {mediaType: "+strings.Repeat("a", n<<10)+"}}]")
		}},
		// n is the last digit of 2^64 - 1.
		"version":      {5, "InvalidVersion", "64", func(name string, n int) { f.push(fmt.Sprint(name, ":1.1844674407370955161", n)) }},
		"template-in":  {256 << 10, template, "262144", func(name string, n int) { f.pushTemplate(name, pad("a: {{1 -}}", n)) }},
		"template-out": {256 << 10, template, "262144", func(name string, n int) { f.pushTemplate(name, fmt.Sprintf(`#{{repeat %d "x"}}`, n-1)) }},
		"iterations":   {100_000, template, "100000", func(name string, n int) { f.pushTemplate(name, fmt.Sprintf("{{range %d}}{{end}}", n)) }},
	}
	for name, tc := range limits {
		tc.push("at/"+name, tc.limit)
		tc.push("past/"+name, tc.limit+1)
	}
	f.runScan()
	f.wantCondition("Ready", "True", "Available")
	stored := map[string]bool{}
	for _, cv := range f.versions() {
		stored[cv.Spec.ComponentRef.Name] = true
	}
	for _, p := range f.object.Status.Problems {
		name := strings.TrimPrefix(p.Component, domain+"past/")
		t.Run(name, func(t *testing.T) {
			check.Equal(t, p.Reason, limits[name].reason)
			wantContains(t, p.Message, limits[name].message)
			check.Equal(t, stored[entry.ComponentObjectName(domain+"at/"+name)], true)
			check.Equal(t, stored[entry.ComponentObjectName(p.Component)], p.Reason == template || p.Reason == "InvalidVersion")
		})
		delete(limits, name)
	}
	check.Equal(t, slices.Sorted(maps.Keys(limits)), nil)
	check.Equal(t, f.version("past/iterations:v1").Annotations[v1alpha1.AnnotationUnrenderable], template)
}

// A bad response is reported, leaves the stored version as it is, and does not delay a
// new version of another component. A case without a problem is at the limit.
func TestResponseLimits(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	manifest := string(f.pushRaw("app", "{}", document("app")).Data)
	f.push("lib:v0")
	f.proxy.Intercept("app/manifests", respond(pad(manifest, 4<<20)))
	f.scan()
	f.proxy.Intercept("", nil)
	f.scan()
	before, other := f.version("app:v1"), f.remote.Proxy(t)
	names := func(field string, n int) http.HandlerFunc {
		return respond(`{"` + field + `":["a"` + strings.Repeat(`,"a"`, n-1) + "]}")
	}
	header := func(key, value string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(key, value)
			fmt.Fprint(w, "{}")
		}
	}
	redirects := func(n int) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if len(r.URL.RawQuery) < n {
				http.Redirect(w, r, r.URL.Path+"?x"+r.URL.RawQuery, http.StatusFound)
			}
			fmt.Fprint(w, "{}")
		}
	}
	for i, tc := range []struct {
		path             string
		handler          http.HandlerFunc
		problem, message string
	}{
		{"app/manifests", respond(pad(manifest, 4<<20+1)), "UnreadableDescriptor app:v1", "4194304"},
		{"_catalog", names("repositories", 20_000), "", ""},
		{"_catalog", names("repositories", 20_001), "ListingIncomplete", "20000"},
		{"app/tags", names("tags", 2000), "", ""},
		{"app/tags", names("tags", 2001), "ListingIncomplete app", "2000"},
		{"app/tags", respond(pad("{}", 4<<20)), "", ""},
		{"app/tags", respond(pad("{}", 4<<20+1)), "ListingIncomplete app", "4194304"},
		{"app/tags", header("Link", "<?same>"), "ListingIncomplete app", "repeats"},
		{"app/tags", header("Link", "<http://"+other.Config.Host+"/>"), "ListingIncomplete app", "does not point"},
		{"app/tags", header("Content-Length", "9"), "RegistryUnreachable app", "unexpected EOF"},
		{"app/tags", redirects(10), "", ""},
		{"app/tags", redirects(11), "RegistryUnreachable app", "10 redirects"},
	} {
		f.proxy.Intercept(tc.path, tc.handler)
		added := fmt.Sprint("lib:v", i+1)
		f.push(added)
		if tc.problem == "" {
			f.scan()
		} else {
			f.scan(tc.problem)
			wantContains(t, f.object.Status.Problems[0].Message, tc.message)
		}
		f.version(added)
		check.Equal(t, f.version("app:v1"), before)
	}
	check.Equal(t, other.TakeCounts(), nil)
}
