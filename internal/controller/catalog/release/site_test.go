package release_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/resource"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/constructor"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/registry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// upstream is the host that authors name. Only the Target's mirror has it as an alias.
const upstream = "upstream.invalid"

// A site discovers components in the Registry "main", and pulls images from a mirror.
type site struct {
	*fixture

	mirror string
}

func newSite(t *testing.T) site {
	f := newFixture(t, registry.Setup)
	proxy := f.registry.Proxy(f.t)
	binding := &v1alpha1.RegistryBinding{ObjectMeta: f.named("mirror")}
	binding.Spec.RegistryRef.Name, binding.Spec.TargetRef = "mirror", &v1alpha1.ObjectReference{Name: "edge"}
	catalogapitest.Create(f.t, f.c, f.newRegistry("mirror", proxy, upstream), binding)
	return site{f, proxy.Config.Host}
}

// pushImage stores an image with its own content, and returns its digest.
func (s site) pushImage(repository, content string, tags ...string) string {
	image, err := artifact.Pack(nil, map[string]string{"content": content})
	check.OK(s.t, err)
	check.OK(s.t, s.registry.Client.PushManifest(s.t.Context(), repository, image.Manifest, image.Blobs, tags...))
	return image.Digest()
}

// A component has a pod for each container, in a chart or in plain manifests.
type component struct {
	name  string
	chart bool
	// containers and declared map names to references.
	containers, declared map[string]string
	// template sets the chart's values, which are named like the containers.
	template string
	// setting is a reference outside of any container.
	setting string
}

// files puts the container "sub" into a subchart, and makes "hook" a hook.
func (c component) files() map[string]string {
	data, _ := yaml.Marshal(map[string]any{"global": c.containers})
	files := map[string]string{
		"Chart.yaml": "{apiVersion: v2, name: app, version: 1.0.0}", "values.yaml": string(data),
		"charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0}",
	}
	if c.setting != "" {
		files["templates/setting.yaml"] = fmt.Sprintf("{apiVersion: v1, kind: Secret, metadata: {name: setting}, stringData: {image: %q}}", c.setting)
	}
	for name, image := range c.containers {
		dir, annotations := "templates/", "{}"
		if c.chart {
			image = "{{ .Values.global." + name + " }}"
		}
		if name == "hook" {
			annotations = "{helm.sh/hook: pre-install}"
		} else if name == "sub" && c.chart {
			dir = "charts/sub/templates/"
		}
		files[dir+name+".yaml"] = fmt.Sprintf("apiVersion: v1\nkind: Pod\nmetadata: {name: %s, annotations: %s}\nspec: {containers: [{name: %[1]s, image: %[3]q}]}\n", name, annotations, image)
	}
	return files
}

// publish pushes a component and returns its version, which discovery creates.
func (s site) publish(c component) *v1alpha1.ComponentVersion {
	dir := s.t.TempDir()
	s.write(filepath.Join(dir, "app"), c.files())
	resources := []string{"{name: main, type: kubernetesManifest, input: {type: dir, path: app/templates}}"}
	if c.chart {
		resources[0] = "{name: main, type: helmChart, input: {type: helm, path: app}}"
	}
	if c.template != "" {
		resources = append(resources, fmt.Sprintf("{name: values, type: yaml, input: {type: utf8, text: %q}, labels: [{name: %s, value: main, signing: true}]}", c.template, entry.LabelValuesFor))
	}
	for _, name := range slices.Sorted(maps.Keys(c.declared)) {
		resources = append(resources, fmt.Sprintf("{name: %s, type: ociImage, version: 1.0.0, access: {type: ociArtifact, imageReference: %q}}", name, c.declared[name]))
	}
	id := entry.ID{Component: "example.com/" + c.name, Version: "1.0.0"}
	built, err := constructor.Build(fmt.Appendf(nil, "{name: %s, version: 1.0.0, provider: example.com, resources: [%s]}", id.Component, strings.Join(resources, ", ")), dir, constructor.Options{})
	check.OK(s.t, err)
	check.OK(s.t, s.registry.Client.Push(s.t.Context(), "", built[0]))
	cv := &v1alpha1.ComponentVersion{ObjectMeta: s.named(id.ObjectName())}
	cv.Spec.ComponentRef.Name = c.name
	return cv
}

func (s site) scan() {
	main := &v1alpha1.Registry{ObjectMeta: s.named("main")}
	catalogapitest.Update(s.t, s.c, main, func() { main.Annotations = map[string]string{v1alpha1.AnnotationScanNow: main.ResourceVersion} })
}

func (s site) write(dir string, files map[string]string) {
	for name, text := range files {
		check.OK(s.t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		check.OK(s.t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
}

// published returns the node of a Release in the Target's index.
func (s site) published(r *v1alpha1.Release) v1alpha1.PublishedNode {
	edge := &v1alpha1.Target{ObjectMeta: s.named("edge")}
	catalogapitest.Wait(s.t, s.c, edge, func() error { return nil })
	if edge.Status.Index != nil {
		for _, n := range edge.Status.Index.Nodes {
			if n.Instance == r.Namespace+"/"+r.Name {
				return n
			}
		}
	}
	return v1alpha1.PublishedNode{}
}

func (s site) layer(repository, digest string) []byte {
	_, repository, _ = strings.Cut(strings.TrimPrefix(repository, "oci://"), "/")
	blob, err := s.registry.Client.Manifest(s.t.Context(), repository, digest)
	check.OK(s.t, err)
	var manifest v1.Manifest
	check.OK(s.t, json.Unmarshal(blob.Data, &manifest))
	data, err := s.registry.Client.Blob(s.t.Context(), repository, manifest.Layers[0].Digest.String(), 1<<20)
	check.OK(s.t, err)
	return data
}

// kustomize builds a directory, and returns its objects by kind.
func (s site) kustomize(files map[string]string) map[string][]map[string]any {
	dir := s.t.TempDir()
	s.write(dir, files)
	infos, err := resource.NewLocalBuilder().Unstructured().FilenameParam(false, &resource.FilenameOptions{Kustomize: dir}).Do().Infos()
	check.OK(s.t, err)
	objects := map[string][]map[string]any{}
	for _, info := range infos {
		u := info.Object.(*unstructured.Unstructured)
		objects[u.GetKind()] = append(objects[u.GetKind()], u.Object)
	}
	return objects
}

func field(value any, path ...string) any {
	for _, key := range path {
		if list, ok := value.([]any); ok {
			value = list[0]
		}
		fields, _ := value.(map[string]any)
		value = fields[key]
	}
	return value
}

// install does with a published artifact what Flux does, using Kustomize and Helm. It
// returns the image of each pod, and the spec of the HelmRelease.
func (s site) install(r *v1alpha1.Release) (images map[string]string, spec any) {
	node := s.published(r)
	extracted, err := artifact.Extract(s.layer(node.ArtifactRepository, node.ArtifactDigest))
	check.OK(s.t, err)
	files := map[string]string{}
	for name, data := range extracted {
		files[name] = string(data)
	}
	objects := s.kustomize(files)
	pods := objects["Pod"]
	if releases := objects["HelmRelease"]; releases != nil {
		spec = releases[0]["spec"]
		pods = s.helm(spec, objects)
	}
	images = map[string]string{}
	for _, pod := range pods {
		images[field(pod, "metadata", "name").(string)] = field(pod, "spec", "containers", "image").(string)
	}
	return images, spec
}

func (s site) helm(spec any, objects map[string][]map[string]any) (pods []map[string]any) {
	source := objects["OCIRepository"][0]["spec"]
	chart, err := loader.LoadArchive(strings.NewReader(string(s.layer(field(source, "url").(string), field(source, "ref", "digest").(string)))))
	check.OK(s.t, err)
	values := map[string]any{}
	for _, configMap := range objects["ConfigMap"] {
		check.OK(s.t, yaml.Unmarshal([]byte(field(configMap, "data", "values.yaml").(string)), &values))
	}
	inline, _ := field(spec, "values").(map[string]any)
	top, err := chartutil.ToRenderValues(chart, chartutil.CoalesceTables(inline, values), chartutil.ReleaseOptions{}, nil)
	check.OK(s.t, err)
	rendered, err := engine.Render(chart, top)
	check.OK(s.t, err)
	if hook := rendered["app/templates/hook.yaml"]; hook != "" && field(spec, "postRenderStrategy") == nil {
		var pod map[string]any
		check.OK(s.t, yaml.Unmarshal([]byte(hook), &pod))
		pods = append(pods, pod)
		delete(rendered, "app/templates/hook.yaml")
	}
	kustomization, err := json.Marshal(map[string]any{"resources": slices.Collect(maps.Keys(rendered)), "images": field(spec, "postRenderers", "kustomize", "images")})
	check.OK(s.t, err)
	rendered["kustomization.yaml"] = string(kustomization)
	return append(pods, s.kustomize(rendered)["Pod"]...)
}

// pull returns the digest that a node gets from the mirror, or why it gets none.
func (s site) pull(reference string) string {
	image, err := ocm.ParseImage(reference)
	if err != nil || image.Host != s.mirror {
		return "not on the mirror: " + reference
	}
	if image.Digest == "" {
		image.Digest = image.Tag
	}
	digest, err := s.registry.Client.Resolve(s.t.Context(), image.Repository, image.Digest)
	if err != nil {
		return err.Error()
	}
	return digest
}
