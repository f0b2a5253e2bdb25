package discovery

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog/notification"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// domain is omitted from the component names in arguments and summaries.
const domain = "example.com/"

// fixture scans a real registry through a proxy and keeps the last result.
type fixture struct {
	t        *testing.T
	registry *registrytest.Registry
	proxy    *registrytest.Proxy
	options  Options
	last     Result
}

func newFixture(t *testing.T, options registrytest.Options) *fixture {
	f := &fixture{t: t, registry: registrytest.Start(t, options)}
	f.proxy = f.registry.Proxy(t)
	f.options.Host = f.proxy.Config.Host
	return f
}

// push uploads the component id, given as name:version, and returns its digest.
func (f *fixture) push(subPath, id string, references ...string) string {
	for i := range references {
		references[i] = domain + references[i]
	}
	return f.registry.Push(f.t, subPath, registrytest.Component(domain+id, references...))
}

func (f *fixture) run() {
	f.proxy.TakeCounts()
	f.last = Scan(f.t.Context(), f.proxy.Client, f.options, f.last.Records)
}

// scan runs a scan and compares its summary with want. No arguments expect no change.
func (f *fixture) scan(want ...string) {
	f.t.Helper()
	f.run()
	check.Equal(f.t, summary(f.last), want)
}

func (f *fixture) refresh(events []notification.Event, want ...string) {
	f.t.Helper()
	f.proxy.TakeCounts()
	untouched := map[string][]Record{}
	for _, record := range f.last.Records {
		untouched[record.Component] = append(untouched[record.Component], record)
	}
	f.last = Refresh(f.t.Context(), f.proxy.Client, f.options, func(component string) []Record {
		defer delete(untouched, component)
		return untouched[component]
	}, events)
	for _, records := range untouched {
		f.last.Records = append(f.last.Records, records...)
	}
	check.Equal(f.t, summary(f.last), want)
}

// summary lists changed versions, missing and removed ones, problems and completeness.
func summary(result Result) (lines []string) {
	add := func(what any, id fmt.Stringer) {
		lines = append(lines, strings.Trim(fmt.Sprint(what, " ", strings.TrimPrefix(id.String(), domain)), " :"))
	}
	for _, e := range result.Changed {
		add("", e.ID)
	}
	for _, r := range result.Records {
		if r.Removed() {
			add("removed", r.ID)
		} else if r.Misses > 0 {
			add("missing", r.ID)
		}
	}
	for _, p := range result.Problems {
		add(p.Reason, p.ID)
	}
	if !result.Complete {
		lines = append(lines, "incomplete")
	}
	return lines
}

// A new version costs a GET of its manifest and two of blobs. An unchanged one costs a
// HEAD.
func TestRequestCounts(t *testing.T) {
	f := newFixture(t, registrytest.Options{Auth: true})
	f.push("", "app:v1", "lib:v2+fips")
	f.push("", "lib:v1")
	f.push("", "lib:v2+fips")
	f.scan("lib:v2+fips", "app:v1", "lib:v1")
	// The first request is sent twice because of the authentication challenge.
	check.Equal(t, f.proxy.TakeCounts(), map[string]int{"GET _catalog": 2, "GET tags": 2, "GET manifests": 3, "GET blobs": 6})

	f.proxy.Client = registrytest.NewClient(t, f.proxy.Config) // As after a restart.
	before := f.last.Records
	f.scan()
	check.Equal(t, f.last.Records, before)
	check.Equal(t, f.proxy.TakeCounts(), map[string]int{"GET _catalog": 2, "GET tags": 2, "HEAD manifests": 3})

	digest := f.push("", "app:v1")
	f.scan("app:v1")
	check.Equal(t, f.last.Records[0].ManifestDigest, digest)
}

// Without a repository listing, a scan follows references from the configured
// components.
func TestRecursionWithoutListing(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.options.SubPath, f.options.Components = "/sub/", []string{domain + "app"}
	f.push("sub", "app:v1", "lib:v1")
	f.push("sub", "lib:v2", "late:v1")
	f.push("sub", "unrelated:v1")
	for _, status := range []int{401, 403, 404, 405} {
		f.last = Result{}
		f.proxy.Intercept("_catalog", registrytest.Status(status))
		f.scan("app:v1", "lib:v2")
		check.Equal(t, f.last.Listed, false)
	}
	f.push("sub", "late:v1") // Only an unchanged version refers to it.
	f.scan("late:v1")
}

func TestCycles(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("", "aa:v1", "cc:v1")
	f.push("", "bb:v1", "cc:v1")
	f.push("", "cc:v1", "dd:v1", "self:v1")
	f.push("", "dd:v1", "bb:v1")
	f.push("", "self:v1", "self:v1")
	f.scan("self:v1", "bb:v1", "cc:v1", "dd:v1", "aa:v1", "CyclicDependency bb:v1", "CyclicDependency self:v1")
	f.scan("CyclicDependency bb:v1", "CyclicDependency self:v1")
	check.Equal(t, strings.ReplaceAll(f.last.Problems[0].Message, domain, ""), "references form a cycle: bb:v1 -> cc:v1 -> dd:v1 -> bb:v1")
}

func body(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, text) }
}

// A version is "missing" after one complete scan without it, and "removed" after two.
// Scans with a failed request do not count.
func TestRemoval(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("", "app:v1")
	f.push("", "lib:v1")
	f.scan("app:v1", "lib:v1")
	f.proxy.Intercept("tags", body(`{"tags":["latest","v9"]}`)) // A stale listing.
	f.scan()
	f.registry.Delete(t, "", domain+"app:v1")
	f.scan("missing app:v1")

	for _, fault := range []struct {
		path    string
		handler http.HandlerFunc
		problem string
	}{
		{"/", registrytest.Status(404), "RegistryUnreachable"},
		{"/", registrytest.Status(403), "AuthenticationFailed"},
		{"_catalog", registrytest.Status(500), "RegistryUnreachable"},
		{"lib/tags", body("<html>"), "RegistryUnreachable lib"},
		{"lib/tags", body(`{"tags":["a"` + strings.Repeat(`,"a"`, 2000) + "]}"), "ListingIncomplete lib"},
		{"lib/manifests", registrytest.Status(503), "RegistryUnreachable lib:v1"},
	} {
		f.proxy.Intercept(fault.path, fault.handler)
		f.scan("missing app:v1", fault.problem, "incomplete")
	}

	f.proxy.Intercept("lib/manifests", body("garbage")) // Unreadable, but present.
	f.scan("removed app:v1", "UnreadableDescriptor lib:v1")
	f.proxy.Intercept("", nil)
	f.push("", "app:v1")
	f.scan()
}

// A version that exists under several prefixes keeps its recorded one until it is
// deleted there.
func TestSubPaths(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("b", "app:v1")
	f.push("c", "app:v1")
	f.options.SubPath = "a"
	f.scan()
	f.options.SubPath = ""
	f.scan("app:v1")
	f.push("a", "app:v1")
	f.scan()
	check.Equal(t, f.last.Records[0].SubPath, "b")
	check.Equal(t, f.proxy.TakeCounts(), map[string]int{"GET _catalog": 1, "GET tags": 3, "HEAD manifests": 3})
	used, other := f.last.Records[0].ManifestDigest, f.push("c", "app:v1", "lib:v1")
	f.scan("ContentConflict app:v1")
	check.Equal(t, f.last.Problems[0].Message, "repository b/component-descriptors/example.com/app has "+used+", which is used, and "+
		"repository c/component-descriptors/example.com/app has "+other+", which is ignored; delete the wrong copy")
	f.push("c", "app:v1")
	f.registry.Delete(t, "b", domain+"app:v1")
	f.scan("app:v1")
	check.Equal(t, f.last.Records[0].SubPath, "a")
}

// Both versions have the OCI tag v1-a.build-b, so the second replaces the first.
func TestVersionsWithOneTag(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("", "app:v1-a+b")
	f.scan("app:v1-a+b")
	f.push("", "app:v1-a.build-b")
	f.scan("app:v1-a.build-b", "removed app:v1-a+b")
	f.scan("removed app:v1-a+b")
}

func TestDigestMismatch(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("", "app:v1")
	f.push("", "lib:v1")
	f.proxy.Intercept("app/blobs", body("corrupt"))
	f.scan("lib:v1", "DigestMismatch app:v1")
	f.proxy.Intercept("app/blobs", func(http.ResponseWriter, *http.Request) { f.proxy.Intercept("", nil) })
	f.scan("app:v1") // Only the first response is corrupt.
}

func TestRetryAfterStopsScan(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.options.Parallelism, f.options.Components = 1, []string{domain + "app", domain + "lib"}
	f.proxy.Intercept("tags", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "60")
		w.WriteHeader(http.StatusTooManyRequests)
	})
	f.scan("RegistryUnreachable app", "incomplete")
	check.Equal(t, f.last.RetryAfter, time.Minute)
}

// emptyRegistry has no repositories, and answers without the cost of HTTP.
type emptyRegistry struct{ Registry }

func (emptyRegistry) Repositories(context.Context) ([]string, error) { return nil, nil }
func (emptyRegistry) Tags(context.Context, string) ([]string, error) { return nil, nil }

func TestRepositoryLimit(t *testing.T) {
	var names []string
	for i := range 20_001 {
		names = append(names, fmt.Sprint(domain, "c", i))
	}
	check.Equal(t, summary(Scan(t.Context(), emptyRegistry{}, Options{Components: names[1:]}, nil)), nil)
	check.Equal(t, summary(Scan(t.Context(), emptyRegistry{}, Options{Components: names}, nil)), []string{"ListingIncomplete", "incomplete"})
}

func TestCanceledScanIsIncomplete(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	check.Equal(t, Scan(ctx, emptyRegistry{}, Options{}, nil).Complete, false)
}

// A scan resolves image tags without contacting other hosts, and renders a Helm values
// template of up to 256 KiB.
func TestResourcesAndValues(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	foreign, alias := f.registry.Proxy(t), f.registry.Proxy(t)
	f.options.SubPath, f.options.Aliases = "sub", []string{alias.Config.Host}
	const image = "/component-descriptors/example.com/image:v1" // Any manifest can stand in for an image.
	digest := f.push("", "image:v1")
	text := "a: {{.OCIResources.image.Host}} {{.OCIResources.image.Digest -}}"
	push := func(size int) {
		template := ocm.Blob{MediaType: "application/yaml", Data: fmt.Appendf(nil, "%-*s", size, text)}
		d := registrytest.Component(domain + "app:v1")
		d.Resources = []ocm.Resource{
			{Name: "chart", Type: "helmChart", Access: ocm.Access{"type": "relativeOciReference", "reference": "absent:v1"}},
			{Name: "image", Type: "ociImage", Access: ocm.Access{"type": "ociArtifact", "imageReference": "http://" + alias.Config.Host + image}},
			{Name: "foreign", Access: ocm.Access{"type": "ociArtifact", "imageReference": "http://" + foreign.Config.Host + image}},
			{Name: "values", Access: ocm.Access{"type": "localBlob", "localReference": template.Describe().Digest}, Labels: []ocm.Label{{Name: "opendefense.cloud/helm/values-for", Value: "chart", Signing: true}}},
		}
		f.registry.Push(t, "sub", d, template)
	}
	push(256 << 10)
	f.proxy.Intercept("image/manifests", registrytest.Status(503))
	f.scan("RegistryUnreachable app:v1", "incomplete")
	f.proxy.Intercept("", nil)
	f.scan("app:v1")
	check.Equal(t, f.last.Changed[0].Resources["chart"].Values, "a: "+f.options.Host+" "+digest)
	check.Equal(t, f.last.Changed[0].Resources["foreign"].Digest, "")
	check.Equal(t, f.proxy.TakeCounts(), map[string]int{"GET _catalog": 1, "GET tags": 1, "GET manifests": 2, "GET blobs": 3, "HEAD manifests": 2})
	check.Equal(t, foreign.TakeCounts(), nil)
	check.Equal(t, alias.TakeCounts(), nil)

	push(256<<10 + 1)
	f.scan("app:v1", "InvalidValuesTemplate app:v1")
	check.Equal(t, f.last.Changed[0].Unrenderable, problem.InvalidValuesTemplate)
	f.scan("InvalidValuesTemplate app:v1")

	text = `a: {{(split ":" .OCIResources.foreign.Digest)._1}}` // The gate supplies this digest.
	push(0)
	f.scan("app:v1")
	check.Equal(t, f.last.Changed[0].Resources["chart"].Values, awaitsDigests)

	text = "a: 1\na: 2"
	push(0)
	f.scan("app:v1", "InvalidValuesTemplate app:v1")
	check.Want(t, f.last.Changed[0].Warnings[0], problem.InvalidValuesTemplate, "duplicate key")
}

func TestWebhook(t *testing.T) {
	received := make(chan []notification.Event, 100)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if events, _ := notification.Parse(notification.Distribution, "", r.Body); len(events) > 0 {
			received <- events
		}
	}))
	t.Cleanup(receiver.Close)
	next := func() []notification.Event {
		select {
		case events := <-received:
			return events
		case <-time.After(2 * time.Minute):
			t.Fatal("the registry sent no usable event")
			return nil
		}
	}
	f := newFixture(t, registrytest.Options{Webhook: receiver.URL})
	f.push("", "lib:v1")
	next() // This event is lost.
	f.push("", "app:v1", "lib:v1")
	f.refresh(next(), "lib:v1", "app:v1")
	f.push("", "app:v2", "lib:v1")
	f.refresh(next(), "app:v2")
	check.Equal(t, f.proxy.TakeCounts(), map[string]int{"GET manifests": 1, "GET blobs": 2})

	untrue := []notification.Event{{Repository: ocm.Repository{Component: domain + "app"}, Tag: "v1", Deleted: true}}
	f.refresh(untrue)
	f.proxy.Intercept("/", registrytest.Status(404))
	f.refresh(untrue, "RegistryUnreachable", "incomplete")
	f.proxy.Intercept("", nil)
	f.registry.Delete(t, "", domain+"app:v1")
	f.refresh(next(), "removed app:v1")
}
