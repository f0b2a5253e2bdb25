package release

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/registry"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// TestConformanceRelease builds a release, pushes it to a real registry on loopback,
// and reads everything back with tar, sha256sum, Helm and plain HTTP requests.
func TestConformanceRelease(t *testing.T) {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	for _, variable := range []string{"DOCKER_CONFIG", "HELM_CONFIG_HOME", "HELM_CACHE_HOME"} {
		t.Setenv(variable, t.TempDir()) // Hides the user's credentials.
	}
	server, err := registry.Start(t.Context(), registry.Options{Progress: t.Output()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
	host := server.Address
	dir, err := Build(t.Context(), Options{
		Version: "v1.2.3", Registry: host + "/team", Platforms: strings.Split(AllPlatforms, ","),
		Root: root, Output: t.TempDir(), Push: true,
	}, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	imageLine := "image: " + host + "/team/provider-finops:v1.2.3"

	t.Run("Checksums", func(t *testing.T) {
		want := []string{
			"billing-api.yaml", "catalog-crossplane.yaml", "catalog-install.yaml",
			"credentials.yaml", "crossplane.yaml", "install.yaml", "opencost-values.yaml", "provider-finops-1.2.3.tgz",
			"provider-finops_1.2.3_darwin_amd64.tar.gz", "provider-finops_1.2.3_darwin_arm64.tar.gz", "provider-finops_1.2.3_image.tar",
			"provider-finops_1.2.3_linux_amd64.tar.gz", "provider-finops_1.2.3_linux_amd64.xpkg",
			"provider-finops_1.2.3_linux_arm64.tar.gz", "provider-finops_1.2.3_linux_arm64.xpkg",
			"provider-finops_1.2.3_windows_amd64.zip", "provider-solar_1.2.3_linux_amd64.xpkg", "provider-solar_1.2.3_linux_arm64.xpkg",
			"tenant-isolation.yaml",
		}
		if diff := cmp.Diff(strings.Join(want, ": OK\n")+": OK\n", run(t, "sha256sum", "--check", "checksums.txt")); diff != "" {
			t.Errorf("sha256sum: -want, +got:\n%s", diff)
		}
	})
	t.Run("Binaries", func(t *testing.T) {
		bin := t.TempDir()
		run(t, "tar", "-C", bin, "-xf", "provider-finops_1.2.3_linux_"+runtime.GOARCH+".tar.gz")
		wantText(t, run(t, filepath.Join(bin, "provider-finops"), "--version"), "v1.2.3")
		wantText(t, run(t, filepath.Join(bin, "kubectl-finops"), "--version"), "v1.2.3")
		wantText(t, run(t, filepath.Join(bin, "solarctl"), "--version"), "v1.2.3")
		wantText(t, run(t, filepath.Join(bin, "kubectl-solar"), "--version"), "v1.2.3")
		wantText(t, run(t, filepath.Join(bin, "harness"), "--help"), "e2e")
		run(t, "tar", "-C", bin, "-xf", "provider-finops_1.2.3_darwin_arm64.tar.gz")
		wantText(t, run(t, "go", "version", "-m", filepath.Join(bin, "kubectl-finops")), "GOOS=darwin")
	})
	t.Run("Manifests", func(t *testing.T) {
		wantText(t, run(t, "cat", "install.yaml"), imageLine)
		wantText(t, run(t, "cat", "crossplane.yaml"), "package: "+host+"/team/xpkg/provider-finops:v1.2.3")
		wantText(t, run(t, "cat", "catalog-install.yaml"), imageLine)
		wantText(t, run(t, "cat", "catalog-crossplane.yaml"), "package: "+host+"/team/xpkg/provider-solar:v1.2.3")
		wantText(t, run(t, "cat", "tenant-isolation.yaml"), "kind: ValidatingAdmissionPolicyBinding")
	})
	t.Run("Chart", func(t *testing.T) {
		found, err := findTools(t.Context(), root, t.Output())
		if err != nil {
			t.Fatal(err)
		}
		rendered := run(t, found.helm, "template", "finops", "oci://"+host+"/team/charts/provider-finops", "--version=1.2.3", "--plain-http",
			"--include-crds", "--set=database.existingSecret=database", "--set=opencost.url=http://opencost.opencost:9003")
		wantText(t, strings.ReplaceAll(rendered, `"`, ""), imageLine)
		wantText(t, rendered, "name: subscriptions.finops.stakater.com")
	})
	t.Run("Image", func(t *testing.T) {
		repository := "http://" + host + "/v2/team/provider-finops"
		for _, manifest := range manifests(t, repository) {
			layer := manifest.Layers[0].Digest
			wantText(t, listLayer(t, repository, layer), "provider-finops\nkubectl-finops\nsolarctl\n")
			wantText(t, run(t, "tar", "-tf", "provider-finops_1.2.3_image.tar"), layer.Hex)
		}
	})
	for pkg, entrypoint := range map[string]string{"provider-finops": `["/provider-finops"]`, "provider-solar": `["/provider-finops","--mode=catalog"]`} {
		t.Run("Package/"+pkg, func(t *testing.T) {
			repository := "http://" + host + "/v2/team/xpkg/" + pkg
			for _, manifest := range manifests(t, repository) {
				// Crossplane reads package.yaml from the layer with this annotation.
				layer := manifest.Layers[len(manifest.Layers)-1]
				wantText(t, layer.Annotations["io.crossplane.xpkg"], "base")
				wantText(t, listLayer(t, repository, layer.Digest), "package.yaml")
				wantText(t, string(get(t, repository+"/blobs/"+manifest.Config.Digest.String())), `"Entrypoint":`+entrypoint)
			}
		})
	}
}

// manifests checks that the release's tag is an index for both architectures and
// returns their manifests.
func manifests(t *testing.T, repository string) []v1.Manifest {
	t.Helper()
	var index v1.IndexManifest
	if err := json.Unmarshal(get(t, repository+"/manifests/v1.2.3"), &index); err != nil {
		t.Fatal(err)
	}
	platforms, found := make([]string, len(index.Manifests)), make([]v1.Manifest, len(index.Manifests))
	for i, entry := range index.Manifests {
		platforms[i] = entry.Platform.String()
		if err := json.Unmarshal(get(t, repository+"/manifests/"+entry.Digest.String()), &found[i]); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff([]string{"linux/amd64", "linux/arm64"}, platforms); diff != "" {
		t.Errorf("platforms: -want, +got:\n%s", diff)
	}
	return found
}

// listLayer downloads a layer and returns its file names, one per line.
func listLayer(t *testing.T, repository string, digest v1.Hash) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "layer.tar.gz")
	if err := os.WriteFile(file, get(t, repository+"/blobs/"+digest.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	return run(t, "tar", "-tf", file)
}

func get(t *testing.T, url string) []byte {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Accept", "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: %s, %v", url, response.Status, err)
	}
	return body
}

func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := output(process.Command(t.Context(), program, args...))
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func wantText(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("output does not contain %q:\n%.2000s", want, got)
	}
}
