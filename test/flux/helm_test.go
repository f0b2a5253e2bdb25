package flux

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

// helm returns a function that runs Helm and expects a text in its output.
func helm(t *testing.T) func(stdin, want string, args ...string) {
	program := tooltest.Path(t, "helm")
	return func(stdin, want string, args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Env, cmd.Stdin = []string{"HOME=" + t.TempDir()}, strings.NewReader(stdin)
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("%s: %v; want %q in:\n%s", cmd, err, want, out)
		}
	}
}

// pulledChart waits until Flux has pulled the chart of a HelmRelease. It returns the
// chart's reference in the registry, and the URL from which helm-controller would load it.
func (f *fixture) pulledChart(release *unstructured.Unstructured, generation int64) (reference, url string) {
	catalogapitest.Wait(f.t, f.client, release, func() error {
		if release.GetGeneration() != generation {
			return errors.New("the HelmRelease has not changed")
		}
		return nil
	})
	source := object("OCIRepository", release.GetNamespace(), f.field(release, "spec/chartRef/name"))
	catalogapitest.WaitCondition(f.t, f.client, source, "Ready", "True", "")
	// Flux patches the conditions before the rest of the status.
	f.waitField(source, "status/artifact/revision", f.field(source, "spec/ref/digest"))
	return f.field(source, "spec/url") + "@" + f.field(source, "spec/ref/digest"), f.field(source, "status/artifact/url")
}

// The upgrade changes only the chart. The client must still wait for the HelmRelease.
func testHelm(t *testing.T) {
	f, run, dir := newFixture(t, false), helm(t), t.TempDir()
	release, running := object("HelmRelease", "charts", artifact.Name("example.com/server")), ""
	for i, version := range []string{"1.0.0", "1.1.0"} {
		run("", "", "package", "testdata/chart", "--version", version, "--destination", dir)
		f.push("helm.yaml", map[string]string{"VERSION": version, "CHART": filepath.Join(dir, "server-"+version+".tgz"), "MEDIA_TYPE": render.ChartType})
		f.release("charts", "client", version)

		reference, url := f.pulledChart(release, int64(i+1))
		run("", "version: "+version, "show", "chart", "--plain-http", reference)
		valuesFrom, _, _ := unstructured.NestedSlice(release.Object, "spec", "valuesFrom")
		values := f.field(object("ConfigMap", "charts", valuesFrom[0].(map[string]any)["name"].(string)), "data/values.yaml")
		run(values, "summary: "+version+" "+f.host+"/mirror/acme/app", "template", f.field(release, "spec/releaseName"), url, "--values=-")

		f.waitHeld("charts", "client", running)
		f.markHealthy(release)
		f.waitField(object("ConfigMap", "charts", "client"), "data/version", version)
		running = version
	}
}

// The ocm CLI stores a transferred chart as an archive of its OCI artifact.
func testChartArchive(t *testing.T) {
	archive := corpusFile("ocm/chart-artifact-set.tgz")
	if archive == "" {
		t.Skip("NOT CHECKED: set CORPUS to a directory with ocm/chart-artifact-set.tgz (docs/design/catalog.md#tests)")
	}
	f, run := newFixture(t, false), helm(t)
	f.push("helm.yaml", map[string]string{"VERSION": "1.0.0", "CHART": archive, "MEDIA_TYPE": "application/vnd.oci.image.manifest.v1+tar+gzip"})
	f.release("archive", "server", "1.0.0")
	reference, url := f.pulledChart(object("HelmRelease", "archive", artifact.Name("example.com/server")), 1)
	run("", "version: 0.1.0", "show", "chart", "--plain-http", reference)
	run("", "version: 0.1.0", "show", "chart", url)
}
