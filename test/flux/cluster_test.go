package flux

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

var apiVersions = map[string]string{
	"ConfigMap":     "v1",
	"Namespace":     "v1",
	"Workload":      "example.com/v1",
	"HelmRelease":   "helm.toolkit.fluxcd.io/v2",
	"Kustomization": "kustomize.toolkit.fluxcd.io/v1",
	"OCIRepository": "source.toolkit.fluxcd.io/v1",
}

func object(kind, namespace, name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": apiVersions[kind], "kind": kind, "metadata": map[string]any{"namespace": namespace, "name": name},
	}}
}

// exists loads obj. A terminating object does not count.
func (f *fixture) exists(obj client.Object) bool {
	err := f.client.Get(f.t.Context(), client.ObjectKeyFromObject(obj), obj)
	check.OK(f.t, client.IgnoreNotFound(err))
	return err == nil && obj.GetDeletionTimestamp() == nil
}

// field returns the current string at a path such as spec/version, or "".
func (f *fixture) field(obj *unstructured.Unstructured, path string) string {
	if !f.exists(obj) {
		return ""
	}
	value, _, _ := unstructured.NestedString(obj.Object, strings.Split(path, "/")...)
	return value
}

func (f *fixture) waitField(obj *unstructured.Unstructured, path, want string) {
	f.t.Helper()
	catalogapitest.Wait(f.t, f.client, obj, func() error { return f.compare(obj, path, want) })
}

func (f *fixture) compare(obj *unstructured.Unstructured, path, want string) error {
	if got := f.field(obj, path); got != want {
		return fmt.Errorf("%s of %s is %q, want %q", path, obj.GetName(), got, want)
	}
	return nil
}

// waitIndex waits until Flux has applied the Target's index, but not its components.
func (f *fixture) waitIndex() {
	f.t.Helper()
	catalogapitest.Wait(f.t, f.client, f.target, func() error {
		return f.compare(object("Kustomization", f.namespace, f.bootstrap), "status/lastAppliedRevision", "current@"+f.target.Status.Index.Digest)
	})
}

// node returns the Kustomization of a component in a namespace, or in the scope "cluster".
func (f *fixture) node(scope, component string) *unstructured.Unstructured {
	f.t.Helper()
	for _, node := range f.target.Status.Index.Nodes {
		if node.ID == scope+"/example.com/"+component {
			return object("Kustomization", f.namespace, node.Name)
		}
	}
	f.t.Fatalf("the index lacks %s in %s: %+v", component, scope, f.target.Status.Index.Nodes)
	return nil
}

// waitHeld waits until Flux holds a component back, and checks the version in its ConfigMap.
func (f *fixture) waitHeld(namespace, component, version string) {
	f.t.Helper()
	catalogapitest.WaitCondition(f.t, f.client, f.node(namespace, component), "Ready", "False", "DependencyNotReady")
	check.Equal(f.t, f.field(object("ConfigMap", namespace, component), "data/version"), version)
}

// markHealthy does what the object's controller would.
func (f *fixture) markHealthy(obj *unstructured.Unstructured) {
	f.t.Helper()
	catalogapitest.UpdateStatus(f.t, f.client, obj, func() { obj.Object["status"] = map[string]any{"observedGeneration": obj.GetGeneration()} })
}
