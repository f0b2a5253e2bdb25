package index

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// example has an app that depends on an operator through an aggregate.
func example() Index {
	declares := func(name string) render.Namespaces {
		return render.Namespaces{Named: true, Declared: []render.Namespace{{Name: name, Labels: map[string]string{"a": "b"}}}}
	}
	return Index{Access: artifact.Access{PullSecret: "pull"}, Nodes: []Node{
		{ID: "cluster/operator", Name: "operator", Namespace: "operator", ClusterWide: true, Repository: "registry/operator", Digest: "sha256:11111111ff", Namespaces: declares("system")},
		{ID: "acme/bundle", Name: "bundle", Namespace: "acme", Order: 1, DependsOn: []string{"cluster/operator"}},
		{ID: "acme/app", Name: "app", Namespace: "acme", Order: 2, DependsOn: []string{"acme/bundle"}, Repository: "registry/app", Digest: "sha256:22222222ff", Namespaces: declares("acme")},
	}}
}

func build(t *testing.T, in Index) artifact.Files {
	built, err := Build(in)
	check.OK(t, err)
	files, err := artifact.Extract(built.Blobs[1].Data)
	check.OK(t, err)
	return files
}

// The states are from sha256sum.
func TestBuild(t *testing.T) {
	files := build(t, example())
	check.Equal(t, files.Names(), []string{"kustomization.yaml", "namespaces.yaml", "nodes/0-operator.yaml", "nodes/2-app.yaml", "plan.json"})
	check.Equal(t, string(files["nodes/2-app.yaml"]), `apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata:
  name: app-22222222
  namespace: flux-system
spec:
  interval: "10m"
  ref:
    digest: sha256:22222222ff
  secretRef:
    name: pull
  url: oci://registry/app
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  annotations:
    solar.opendefense.cloud/state: "67224a8906dd8e59"
  labels:
    solar.opendefense.cloud/namespace: acme
    solar.opendefense.cloud/scope: namespace
  name: app
  namespace: flux-system
spec:
  dependsOn:
  - name: operator
    readyExpr: "dep.metadata.annotations['solar.opendefense.cloud/state'] == '6962bd9af4625543' && dep.status.observedGeneration == dep.metadata.generation && dep.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
  interval: "10m"
  path: "./"
  prune: true
  retryInterval: "30s"
  sourceRef:
    kind: OCIRepository
    name: app-22222222
  targetNamespace: acme
  timeout: "10m"
  wait: true
`)
	const namespace = `apiVersion: v1
kind: Namespace
metadata:
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
`
	check.Equal(t, string(files["namespaces.yaml"]), namespace+"  name: acme\n---\n"+namespace+"  labels:\n    a: b\n  name: system\n")
	check.Equal(t, strings.Contains(string(files["nodes/0-operator.yaml"]), "targetNamespace"), false)

	reversed := example()
	slices.Reverse(reversed.Nodes)
	check.Equal(t, build(t, reversed), files)
}

// The output of helm template names a namespace without declaring it.
func TestUndeclaredNamespaceIsCreated(t *testing.T) {
	in := example()
	in.Nodes[0].Namespaces.Declared = nil
	check.Equal(t, strings.HasSuffix(string(build(t, in)["namespaces.yaml"]), "  name: operator\n"), true)
}

func TestEmptyIndex(t *testing.T) {
	check.Equal(t, string(build(t, Index{})["kustomization.yaml"]), "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: []\n")
}

func TestInvalidNodes(t *testing.T) {
	for want, change := range map[string]func(*Node){
		"not in the index":  func(n *Node) { n.DependsOn = []string{"missing"} },
		"cycle":             func(n *Node) { n.DependsOn = []string{n.ID} },
		"have the name":     func(n *Node) { n.Name = "operator" },
		"have the ID":       func(n *Node) { n.ID = "acme/bundle" },
		"invalid namespace": func(n *Node) { n.Namespace = "a_b" },
	} {
		in := example()
		change(&in.Nodes[2])
		if _, err := Build(in); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// The largest plan, of 2,048 nodes, has more files than a component's archive may.
func TestReadPlan(t *testing.T) {
	in := Index{Plan: []string{"plan"}}
	for i := range 2048 {
		id := strings.Repeat("a", 255) + strconv.Itoa(i)
		in.Nodes = append(in.Nodes, Node{ID: id, Name: artifact.Name(id), Namespace: "a", Digest: "sha256:1"})
	}
	built, err := Build(in)
	check.OK(t, err)
	var plan []string
	read := func(manifest, layer []byte, err error) error {
		return ReadPlan(manifest, func(string, int64) ([]byte, error) { return layer, err }, &plan)
	}
	check.OK(t, read(built.Manifest.Data, built.Blobs[1].Data, nil))
	check.Equal(t, plan, []string{"plan"})
	check.Want(t, read([]byte("{}"), nil, nil), problem.UnreadableDescriptor, "not an index")
	check.Want(t, read(built.Manifest.Data, nil, nil), problem.UnreadableDescriptor, "no file")
	check.Want(t, read(built.Manifest.Data, nil, problem.New(problem.RegistryUnreachable, "down")), problem.RegistryUnreachable, "down")
}
