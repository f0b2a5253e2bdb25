package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

const pod = `apiVersion: v1
kind: Pod
metadata: {name: a}
spec:
  initContainers: [{image: "nginx:1"}]
  containers: [{image: "example.com:5000/acme/app:1"}, {image: example.com/me/app}]
`

var podImages = map[string]string{"app": "registry/mirror/acme/app@" + someDigest, "proxy": "registry/library/nginx:1.27"}

func TestManifests(t *testing.T) {
	const text = `# A comment.
---
kind: Example
apiVersion: example.com/v1
metadata: &meta {name: z, namespace: system}
spec:
  <<: *meta
  mode: 0644
  date: 2026-01-01
  script: |
    ---
    a
--- # Empty.
---
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: system, labels: {pod-security.kubernetes.io/enforce: baseline}}}
- ` + configMap
	for _, variant := range []string{text, "\ufeff" + text, strings.ReplaceAll(text, "\n", "\r\n"), strings.TrimSpace(text), text + "...\n", text + "---"} {
		in, source := local(entry.Manifests, []byte(variant))
		out, files := mustRender(t, in, source)
		check.Equal(t, string(files["kustomization.yaml"]), "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- manifests.yaml\n")
		check.Equal(t, string(files["manifests.yaml"]), `apiVersion: example.com/v1
kind: Example
metadata:
  name: z
  namespace: system
spec:
  date: "2026-01-01"
  mode: 420
  name: z
  namespace: system
  script: "---\na\n"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: a
`)
		check.Equal(t, out.Namespaces, Namespaces{Named: true, Declared: []Namespace{{"system", map[string]string{"pod-security.kubernetes.io/enforce": "baseline"}}}})
	}
}

// A pinned repository stands for one tag. The second tag shows only after the first is written.
func TestTagsOfAPinnedImage(t *testing.T) {
	for other, want := range map[string]string{"nginx:1": "mirror/library/nginx@" + someDigest, "nginx:2": "nginx:1"} {
		in, source := local(entry.Manifests, []byte(pod+"--- {apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {ephemeralContainers: [{image: '"+other+"'}]}}"))
		in.Declared = images.Set{{Host: "docker.io", Repository: "library/nginx", Digest: someDigest, Mirror: "mirror"}}
		_, files := mustRender(t, in, source)
		check.Equal(t, strings.Count(string(files["manifests.yaml"]), want), map[bool]int{true: 2, false: 1}[other == "nginx:1"])
	}
}

func TestArchiveAndImagesOfTheFirstRenderer(t *testing.T) {
	packed, err := artifact.Pack(artifact.Files{"b/Pod.yml": []byte(pod), "a.yaml": []byte(configMap), "README.md": {'['}, "b/._Pod.yml": {0}}, nil)
	check.OK(t, err)
	in, source := local(entry.Manifests, packed.Manifest.Data, packed.Blobs[1].Data)
	in.Renderer, in.Entrypoint.LocalBlob, in.Images = FirstRenderer, false, podImages
	out, files := mustRender(t, in, source)
	var pulls []string
	for _, use := range out.Images.Uses {
		pulls = append(pulls, use.Pulls)
	}
	check.Equal(t, pulls, []string{podImages["app"], "example.com/me/app", podImages["proxy"]})
	check.Equal(t, string(files["kustomization.yaml"]), `apiVersion: kustomize.config.k8s.io/v1beta1
images:
- digest: `+someDigest+`
  name: example.com:5000/acme/app
  newName: registry/mirror/acme/app
- name: nginx
  newName: registry/library/nginx
  newTag: "1.27"
kind: Kustomization
resources:
- "0000-a.yaml"
- "0001-b-pod.yaml"
`)
	in.Images = map[string]string{"one": "registry/a/nginx:1", "two": "registry/b/nginx:1"}
	_, err = Render(in, source)
	check.Want(t, err, Failed, `image "nginx" matches several resources (one, two)`)
}

func objects(kind string, n int) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, "--- {apiVersion: v1, kind: %s, metadata: {name: a%d}}\n", kind, i)
	}
	return text.String()
}

func TestManifestsAtTheLimits(t *testing.T) {
	for _, text := range []string{objects("Secret", 10_000), objects("Namespace", 32), configMap + strings.Repeat(" ", 4<<20-len(configMap))} {
		_, err := Render(local(entry.Manifests, []byte(text)))
		check.OK(t, err)
	}
}

func TestBadManifests(t *testing.T) {
	namespace := func(metadata string) string { return "{apiVersion: v1, kind: Namespace, metadata: {" + metadata + "}}" }
	for want, text := range map[string]string{
		"no Kubernetes objects":      "# Nothing.\n",
		"document at line 2: yaml":   configMap + "---\n[",
		"must be a mapping":          "text",
		"metadata.name are required": "{apiVersion: v1, kind: Secret}",
		"defined twice":              configMap + "---\n" + configMap,
		"duplicate key":              "{a: 1, a: 2}",
		"must be finite":             "a: .inf",
		"must be UTF-8":              "\xff\xfea\x00",
		"output of kustomize build":  "{apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization}",
		"must be a DNS label":        namespace("name: a.b"),
		"valid key and string value": namespace("name: a, labels: {a: true}"),
		"not a Pod Security setting": namespace("name: a, labels: {pod-security.kubernetes.io/enforce: strict}"),
		"limit of 32 Namespaces":     objects("Namespace", 33),
		"limit of 10000 documents":   strings.Repeat("---\n", 10_001),
		"limit of 4194304 bytes":     strings.Repeat(" ", 4<<20+1),
		"limit of 32 MiB":            strings.Repeat(" ", 32<<20+1),
		"limit of 1000 nodes":        "a: &a x\nb: [" + strings.Repeat("*a,", 1001) + "]",
		"limit of 100 levels":        "a: &a [*a]",
		"not a valid tar":            "\x1f\x8b",
	} {
		t.Run(want, func(t *testing.T) {
			check.LimitMemory(t)
			_, err := Render(local(entry.Manifests, []byte(text)))
			check.Want(t, err, Failed, want)
		})
	}
}
