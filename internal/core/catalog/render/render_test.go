package render

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/opencontainers/go-digest"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

const configMap = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n"

var someDigest = "sha256:" + strings.Repeat("a", 64)

// local returns the input for a component whose entrypoint is the first blob.
func local(kind entry.EntrypointType, blobs ...[]byte) (Input, Source) {
	fetch := func(want string, _ int64) ([]byte, error) {
		for _, blob := range blobs {
			if digest.FromBytes(blob).String() == want {
				return blob, nil
			}
		}
		return nil, problem.New(problem.NotFound, "no such blob")
	}
	return Input{
		Renderer: Renderer, Component: "opendefense.cloud/cert-manager", Version: "1.0.0",
		Entrypoint: Entrypoint{Type: kind, Resource: "main", LocalBlob: true, Reference: "registry/app@" + digest.FromBytes(blobs[0]).String()},
		Helm:       Helm{Repository: "registry/charts/app"},
	}, Source{Manifests: fetch, Blobs: fetch}
}

func tarOf(t testing.TB, files artifact.Files) []byte {
	data, err := artifact.Tar(files)
	check.OK(t, err)
	return data
}

func mustRender(t *testing.T, in Input, source Source) (*Output, artifact.Files) {
	t.Helper()
	out, err := Render(in, source)
	check.OK(t, err)
	files, err := artifact.Extract(out.Artifact.Blobs[1].Data)
	check.OK(t, err)
	return out, files
}

// The hashes are from sha256sum.
func TestIdentity(t *testing.T) {
	in := Input{Renderer: "v1", Component: "example.com/app", Version: "1.0.0+b", Values: []byte(`{"b": 1.0, "a": "<"}`)}
	data, hash, err := in.Canonical()
	check.OK(t, err)
	check.Equal(t, string(data), `{"component":"example.com/app","renderer":"v1","values":{"a":"<","b":1},"version":"1.0.0+b"}`)
	check.Equal(t, Tag(hash), "6641ad1c006d782eeaf1d2d576355a46")
	id := Identity{Target: catalog.Ref{Namespace: "a", Name: "b"}, ComponentVersion: catalog.Ref{Namespace: "c", Name: "d"}, Instance: "e/f", Host: "g"}
	check.Equal(t, id.TaskName(in, hash), "app-1-0-0-b-c8c9cd88-"+Tag(hash)[:8])
	in.Component, in.Version = strings.Repeat("a", 255), strings.Repeat("1", 128)
	check.Equal(t, len(id.TaskName(in, hash)), 63)
}

func TestSameBytesInAnotherProcess(t *testing.T) {
	var digests []string
	for _, kind := range []entry.EntrypointType{entry.Manifests, entry.Helm} {
		content := chartOf(t, chartYAML)
		if kind == entry.Manifests {
			content = tarOf(t, artifact.Files{"a.yaml": []byte(configMap), "b.yaml": []byte(pod)})
		}
		in, source := local(kind, content)
		in.Images, in.Values = podImages, []byte(`{"a10":1,"a9":2,"B":3,"ä":"2026-01-01T00:00:00+02:00"}`)
		out, _ := mustRender(t, in, source)
		digests = append(digests, out.Artifact.Digest())
	}
	if want := os.Getenv("RENDER_TEST_DIGESTS"); want != "" {
		check.Equal(t, digests, strings.Fields(want))
		return
	}
	self, err := os.Executable()
	check.OK(t, err)
	cmd := exec.Command(self, "-test.v", "-test.run="+t.Name())
	cmd.Dir, cmd.Env = t.TempDir(), []string{"TZ=Asia/Kathmandu", "LANG=tr_TR.UTF-8", "RENDER_TEST_DIGESTS=" + strings.Join(digests, " ")}
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS") {
		t.Fatalf("%v\n%s", err, out)
	}
}

func TestFailureReasons(t *testing.T) {
	_, err := Render(local("kro", nil))
	check.Want(t, err, UnsupportedEntrypoint, "use helm or manifests")
	in, source := local(entry.Manifests, nil)
	for cause, want := range map[problem.Reason]problem.Reason{problem.TooLarge: Failed, problem.RegistryUnreachable: problem.RegistryUnreachable} {
		source.Blobs = func(string, int64) ([]byte, error) { return nil, problem.New(cause, "cause") }
		_, err := Render(in, source)
		check.Want(t, err, want, `resource "main" of opendefense.cloud/cert-manager 1.0.0: cause`)
	}
}

func FuzzRender(f *testing.F) {
	for _, seed := range [][]byte{[]byte(configMap + "---\n" + pod), []byte(chartYAML), chartOf(f, chartYAML), tarOf(f, layoutOf(f, "."))} {
		fuzztest.Add(f, seed)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, kind := range []entry.EntrypointType{entry.Manifests, entry.Helm} {
			for _, content := range [][]byte{data, chartOf(t, string(data))} {
				in, source := local(kind, content)
				in.Images = podImages
				first, err := Render(in, source)
				if err != nil {
					check.Want(t, err, Failed, "cannot render")
					continue
				}
				second, files := mustRender(t, in, source)
				check.Equal(t, second, first)
				for _, file := range files {
					for _, document := range documents(file) {
						_, err := decodeObject(document)
						check.OK(t, err)
					}
				}
			}
		}
	})
}
