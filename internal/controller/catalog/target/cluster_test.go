package target

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// noIndex is the result of readCluster if the tag does not exist.
const noIndex = "no index"

// A manifest has the fields of Flux objects and ConfigMaps that the tests read.
type manifest struct {
	Kind      string
	Metadata  struct{ Name string }
	Resources []string
	Data      struct{ Version string }
	Spec      struct {
		URL, Provider   string
		Ref             struct{ Digest string }
		SourceRef       struct{ Name string }
		TargetNamespace string
		DependsOn       []struct{ Name string }
	}
}

func (f *fixture) indexRepository() string {
	return cmp.Or(f.followed, "solar") + "/" + f.namespace + "/edge/index"
}

// record adds the registry's content to the history. It requires f.mu.
func (f *fixture) record() {
	content, err := readCluster(f.t.Context(), f.server.Client, f.indexRepository())
	if err != nil {
		content = "incomplete: " + err.Error()
	}
	if content != f.last {
		f.history, f.last = append(f.history, content), content
	}
}

// readCluster pulls an index and its artifacts as Flux does, without reading plan.json. It
// returns what a cluster would run, as "namespace/component@version(dependencies)".
func readCluster(ctx context.Context, registry *oci.Client, repository string) (string, error) {
	if _, err := registry.Resolve(ctx, repository, "current"); problem.ReasonOf(err) == problem.NotFound {
		return noIndex, nil
	}
	objects, err := pull(ctx, registry, repository, "current")
	if err != nil {
		return "", err
	}
	workloads := map[string]manifest{} // By the name of their Kustomization.
	for name, k := range objects["Kustomization"] {
		source := objects["OCIRepository"][k.Spec.SourceRef.Name].Spec
		_, path, _ := strings.Cut(strings.TrimPrefix(source.URL, "oci://"), "/")
		content, err := pull(ctx, registry, path, source.Ref.Digest)
		if err != nil {
			return "", fmt.Errorf("the artifact of %s: %w", name, err)
		}
		for _, workload := range content["ConfigMap"] {
			workloads[name] = workload
		}
	}
	var running []string
	for name, k := range objects["Kustomization"] {
		var dependencies []string
		for _, d := range k.Spec.DependsOn {
			if workloads[d.Name].Kind == "" {
				return "", fmt.Errorf("%s depends on %s, which is not listed", name, d.Name)
			}
			dependencies = append(dependencies, workloads[d.Name].Metadata.Name)
		}
		w := workloads[name]
		running = append(running, strings.TrimSuffix(fmt.Sprintf("%s/%s@%s(%s)", k.Spec.TargetNamespace, w.Metadata.Name, w.Data.Version, strings.Join(dependencies, ",")), "()"))
	}
	slices.Sort(running)
	return strings.Join(running, " "), nil
}

// pull returns the objects that the kustomization.yaml of an artifact lists, by kind and name.
func pull(ctx context.Context, registry *oci.Client, repository, reference string) (map[string]map[string]manifest, error) {
	stored, err := registry.Manifest(ctx, repository, reference)
	if err != nil {
		return nil, err
	}
	var parsed v1.Manifest
	if err := json.Unmarshal(stored.Data, &parsed); err != nil {
		return nil, err
	}
	layer, err := registry.Blob(ctx, repository, parsed.Layers[0].Digest.String(), 1<<20)
	if err != nil {
		return nil, err
	}
	files, err := artifact.Extract(layer)
	var kustomization manifest
	err = errors.Join(err, yaml.Unmarshal(files["kustomization.yaml"], &kustomization))
	objects := map[string]map[string]manifest{}
	for _, name := range kustomization.Resources {
		for document := range strings.SplitSeq(string(files[name]), "\n---\n") {
			var m manifest
			err = errors.Join(err, yaml.Unmarshal([]byte(document), &m), want(m.Kind != "", "an object in "+name))
			if objects[m.Kind] == nil {
				objects[m.Kind] = map[string]manifest{}
			}
			objects[m.Kind][m.Metadata.Name] = m
		}
	}
	return objects, err
}
