package crossplane

import (
	"context"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// coreImage is the CLI's source of Crossplane's CRDs. The test fills the CLI's
// cache, so the image is never pulled.
const coreImage = "xpkg.crossplane.io/crossplane/crossplane:v2"

// A cliFixture is the Crossplane CLI and a local registry with the provider package.
type cliFixture struct {
	path, cache string
	extensions  string // Directory with the schemas to validate against.
}

// newCLIFixture pushes the package with the CLI and checks the pushed manifest.
func newCLIFixture(t *testing.T, root string) cliFixture {
	t.Helper()
	cli, err := toolbox.CrossplaneCLI(t.Context(), root, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	core, err := toolbox.Crossplane(t.Context(), root, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	images := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(images.Close)
	reference := strings.TrimPrefix(images.URL, "http://") + "/provider-finops/provider-finops:v0.1.0"
	file := filepath.Join(t.TempDir(), "provider-finops.xpkg")
	if _, err := BuildProvider(t.Context(), root, "", file, t.Output()); err != nil {
		t.Fatal(err)
	}
	c := cliFixture{path: cli.Path("crossplane"), cache: t.TempDir(), extensions: t.TempDir()}
	if out, err := c.run(t.Context(), "xpkg", "push", "--package-files="+file, reference); err != nil {
		t.Fatalf("crossplane xpkg push failed: %v: %s", err, out)
	}
	if pushed := manifest(t, images.URL+"/v2/provider-finops/provider-finops/manifests/v0.1.0"); !strings.Contains(pushed, `"io.crossplane.xpkg":"base"`) {
		t.Errorf("manifest has no base layer annotation:\n%s", pushed)
	}

	provider := "apiVersion: pkg.crossplane.io/v1\nkind: Provider\nmetadata: {name: provider-finops}\nspec: {package: '" + reference + "'}\n"
	if err := os.WriteFile(filepath.Join(c.extensions, "provider.yaml"), []byte(provider), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{"tenant", "tenant/customer"} {
		definition, err := os.ReadFile(filepath.Join(root, "examples", dir, "definition.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(c.extensions, filepath.Base(dir)+".yaml"), definition, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c.cacheCRDs(t, core.Path(toolbox.CrossplaneCRDs))
	return c
}

// cacheCRDs copies Crossplane's CRDs into the CLI's cache entry for coreImage.
func (c cliFixture) cacheCRDs(t *testing.T, definitions string) {
	t.Helper()
	dir := filepath.Join(c.cache, strings.ReplaceAll(coreImage, ":", "@"))
	if err := os.CopyFS(dir, os.DirFS(definitions)); err != nil {
		t.Fatal(err)
	}
}

func (c cliFixture) run(ctx context.Context, args ...string) (string, error) {
	out, err := process.Command(ctx, c.path, args...).CombinedOutput()
	return string(out), err
}

// validate returns the output of crossplane resource validate.
func (c cliFixture) validate(ctx context.Context, resources string) (string, error) {
	return c.run(ctx, "resource", "validate", c.extensions, resources, "--cache-dir="+c.cache, "--crossplane-image="+coreImage)
}

func manifest(t *testing.T, url string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s %s, %v", url, response.Status, text, err)
	}
	return string(text)
}

// composed returns the composed resources of a rendered Tenant. It drops the
// Tenant itself, which is rendered without its spec.
func composed(t *testing.T, root, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "cluster", "test", "tenant", "testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	_, subscriptions, _ := strings.Cut(strings.TrimPrefix(string(text), "---\n"), "\n---\n")
	return subscriptions
}

// TestConformanceCLI validates the examples and a rendered Tenant against a
// package pushed with the Crossplane CLI. Tenant is the composite resource of
// examples/tenant, whose Composition creates Subscriptions.
func TestConformanceCLI(t *testing.T) {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	c := newCLIFixture(t, root)

	subscription := func(spec string) string {
		return "apiVersion: finops.stakater.com/v1alpha1\nkind: Subscription\nmetadata: {namespace: shop, name: x}\nspec: " + spec + "\n"
	}
	tenant := func(spec string) string {
		return "apiVersion: platform.example.org/v1\nkind: Tenant\nmetadata: {namespace: shop, name: x}\nspec: " + spec + "\n"
	}
	const valid = "0 failure cases"
	cases := map[string]struct {
		reason    string
		resources string // A directory, or manifests.
		want      string // Expected substring of the output.
		fails     bool
	}{
		"Quickstart": {reason: "The examples are valid.", resources: filepath.Join(root, "examples", "quickstart"), want: valid},
		"Collectors": {reason: "The collector examples are valid.", resources: filepath.Join(root, "examples", "collectors"), want: valid},
		"Tenant": {
			reason: "The Tenant and Composition are valid; function input schemas are unavailable.", resources: filepath.Join(root, "examples", "tenant"),
			want: "3 missing schemas, 27 success cases, 0 failure cases",
		},
		"Installation": {reason: "The installation manifests are valid.", resources: filepath.Join(root, "examples", "crossplane"), want: valid},
		"Rendered":     {reason: "The composed resources are valid.", resources: composed(t, root, "audited.yaml"), want: valid},
		"NoPlan":       {reason: "The plan is required.", resources: tenant("{team: web}"), want: "spec.plan", fails: true},
		"OtherPlan":    {reason: "An unknown plan is rejected.", resources: tenant("{team: web, plan: gold}"), want: "Unsupported value", fails: true},
		"OtherAddOn":   {reason: "An unknown add-on is rejected.", resources: tenant("{team: web, plan: standard, addOns: {sauna: true}}"), want: "unknown field", fails: true},
		"NoOffering":   {reason: "offeringRef is required.", resources: subscription("{}"), want: "spec.offeringRef", fails: true},
		"Unknown":      {reason: "A misspelled field is rejected.", resources: subscription("{offeringRef: {name: a, namespace: b}, usageSource: []}"), want: "unknown field", fails: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			resources := tc.resources
			if !filepath.IsAbs(resources) {
				resources = filepath.Join(t.TempDir(), "resources.yaml")
				if err := os.WriteFile(resources, []byte(tc.resources), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			out, err := c.validate(t.Context(), resources)
			if (err != nil) != tc.fails || !strings.Contains(out, tc.want) || (tc.want == valid && !strings.Contains(out, "0 missing schemas")) {
				t.Errorf("%s\ngot %v, and\n%s", tc.reason, err, out)
			}
		})
	}
}
