package compat

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

const (
	catalogGroup = "solar.opendefense.cloud"

	// staleMessage marks the conditions that no controller has written since.
	staleMessage = "not reconciled yet"
)

// A catalog is an installation with the catalog's CRDs and a registry.
type catalog struct {
	*providertest.Installation

	registry *registrytest.Registry
	proxy    *registrytest.Proxy
}

// newCatalog starts a registry. Its name is part of digests and object names, so the
// programs reach it under a fixed name, through HTTP_PROXY.
func newCatalog(t *testing.T, in providertest.Installation) catalog {
	t.Helper()
	for _, path := range glob(t, sourceRoot(t)+"/package-solar/crds/*.yaml") {
		var crd extv1.CustomResourceDefinition
		must(t, yaml.Unmarshal(readFile(t, path), &crd))
		must(t, in.Client.Create(t.Context(), &crd))
	}
	for _, kind := range kindsOf(t, &in, catalogGroup) {
		apitest.Eventually(t, kind.Kind+" to be served", func(ctx context.Context) error {
			list := &unstructured.UnstructuredList{}
			list.SetGroupVersionKind(kind)
			return in.Client.List(ctx, list)
		})
	}
	c := catalog{Installation: &in, registry: registrytest.Start(t, registrytest.Options{})}
	c.proxy = c.registry.Proxy(t)
	c.Env = slices.Concat(in.Env, []string{"HTTP_PROXY=http://" + c.proxy.Config.Host, "PATH=" + filepath.Dir(binary(t, "solarctl"))})
	return c
}

func (c catalog) start() (stop func()) {
	return c.StartController(recordedAt, "--mode=catalog", "--settle=0")
}

// upgradeCatalog starts the controllers on published Targets, which must stay as they are.
func upgradeCatalog(t *testing.T, in *providertest.Installation, dir string) {
	c := newCatalog(t, *in)
	data := readGzip(t, filepath.Join(dir, "registry.zip.gz"))
	content, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	must(t, err)
	must(t, os.CopyFS(c.registry.Storage(), content))
	objects := loadObjects(t, in, filepath.Join(dir, "catalog.yaml.gz"))
	targets := slices.DeleteFunc(slices.Clone(objects), func(o unstructured.Unstructured) bool { return o.GetKind() != "Target" })
	released := c.published(t, objects)

	c.markStale(t, objects)
	stop := c.start()
	defer stop()
	c.awaitReconciled(t, objects)
	c.awaitScans(t, objects)
	// The Targets may have been first. Reconcile them again on the others' results.
	c.markStale(t, targets)
	for i := range targets {
		c.patch(t, &targets[i], `{"metadata": {"annotations": {"example.com/upgraded": "true"}}}`)
	}
	c.awaitReconciled(t, targets)

	if writes := c.takeWrites(); len(writes) > 0 {
		t.Errorf("the controllers wrote to the registry: %v", writes)
	}
	if diff := cmp.Diff(released, c.published(t, listGroup(t, in, catalogGroup))); diff != "" {
		t.Errorf("-released, +current:\n%s", diff)
	}
	t.Run("Fields", func(t *testing.T) { newReporter(t, c.Installation, dir).check(t, "solarctl.txtar", fieldsOf) })

	t.Run("DetectsRepublishing", func(t *testing.T) {
		c.takeWrites()
		c.patch(t, &targets[0], `{"spec": {"userdata": {"edited": true}}}`)
		apitest.Eventually(t, "a new index", func(ctx context.Context) error {
			digest, err := c.indexDigest(ctx, &targets[0]) // It can fail while the tag is written.
			if digest == released["tag of "+targets[0].GetName()] {
				return errors.New("the index is unchanged")
			}
			return err
		})
		if len(c.takeWrites()) == 0 {
			t.Error("no push was seen")
		}
	})
}

// published returns the UID of each object, and the digests of what is locked and pushed.
func (c catalog) published(t *testing.T, objects []unstructured.Unstructured) map[string]string {
	t.Helper()
	state := map[string]string{}
	for _, o := range objects {
		if o.GetKind() == "Namespace" {
			continue
		}
		name := o.GetKind() + " " + o.GetName()
		state[name] = fmt.Sprintf("UID %s, deleting: %t", o.GetUID(), o.GetDeletionTimestamp() != nil)
		for _, field := range []string{"index.digest", "index.restoredAt", "bootstrapVersion", "artifact.digest", "lockDigest"} {
			if value, ok, _ := unstructured.NestedFieldNoCopy(o.Object, strings.Split("status."+field, ".")...); ok {
				state[name+" "+field] = fmt.Sprint(value)
			}
		}
		if o.GetKind() == "Target" {
			digest, err := c.indexDigest(t.Context(), &o)
			must(t, err)
			state["tag of "+o.GetName()] = digest
		}
	}
	return state
}

func (c catalog) indexDigest(ctx context.Context, target *unstructured.Unstructured) (string, error) {
	return c.registry.Client.Resolve(ctx, "solar/"+target.GetNamespace()+"/"+target.GetName()+"/index", "current")
}

// takeWrites returns the requests since the last call that are not reads.
func (c catalog) takeWrites() map[string]int {
	counts := c.proxy.TakeCounts()
	maps.DeleteFunc(counts, func(request string, _ int) bool {
		return strings.HasPrefix(request, "GET") || strings.HasPrefix(request, "HEAD")
	})
	return counts
}

// markStale replaces the message of each object's main condition. An up-to-date object
// causes no write, so nothing else would show that it was reconciled.
func (c catalog) markStale(t *testing.T, objects []unstructured.Unstructured) {
	t.Helper()
	for i := range objects {
		o := objects[i].DeepCopy()
		must(t, c.Client.Get(t.Context(), client.ObjectKeyFromObject(o), o))
		if index, _ := mainCondition(o); index >= 0 {
			patch := fmt.Appendf(nil, `[{"op": "add", "path": "/status/conditions/%d/message", "value": %q}]`, index, staleMessage)
			must(t, c.Client.Status().Patch(t.Context(), o, client.RawPatch(types.JSONPatchType, patch)))
		}
	}
}

// awaitReconciled waits until each main condition is written again, with its recorded status.
func (c catalog) awaitReconciled(t *testing.T, recorded []unstructured.Unstructured) {
	t.Helper()
	for i := range recorded {
		o := recorded[i].DeepCopy()
		_, want := mainCondition(&recorded[i])
		apitest.Eventually(t, "a reconcile of "+o.GetKind()+" "+o.GetName(), func(ctx context.Context) error {
			err := c.Client.Get(ctx, client.ObjectKeyFromObject(o), o)
			if _, got := mainCondition(o); err == nil && (got["message"] == staleMessage || got["status"] != want["status"]) {
				err = fmt.Errorf("its condition is %v", got)
			}
			return err
		})
	}
}

// awaitScans waits until each Registry was scanned since it was recorded.
func (c catalog) awaitScans(t *testing.T, recorded []unstructured.Unstructured) {
	t.Helper()
	lastScan := func(o *unstructured.Unstructured) string {
		value, _, _ := unstructured.NestedString(o.Object, "status", "lastCompleteScanTime")
		return value
	}
	for i := range recorded {
		if o := recorded[i].DeepCopy(); o.GetKind() == "Registry" {
			apitest.Eventually(t, "a scan of "+o.GetName(), func(ctx context.Context) error {
				err := c.Client.Get(ctx, client.ObjectKeyFromObject(o), o)
				if err == nil && lastScan(o) == lastScan(&recorded[i]) {
					err = fmt.Errorf("its status is %v", o.Object["status"])
				}
				return err
			})
		}
	}
}

// mainCondition returns the condition that sums up an object, or the index -1.
func mainCondition(o *unstructured.Unstructured) (index int, condition map[string]any) {
	conditions, _, _ := unstructured.NestedSlice(o.Object, "status", "conditions")
	for i, c := range conditions {
		if condition := c.(map[string]any); condition["type"] == "Ready" || condition["type"] == "DependenciesResolved" {
			return i, condition
		}
	}
	return -1, nil
}

func (c catalog) patch(t *testing.T, o *unstructured.Unstructured, patch string) {
	t.Helper()
	must(t, c.Client.Patch(t.Context(), o.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(patch))))
}

// listGroup returns all objects of an API group.
func listGroup(t *testing.T, in *providertest.Installation, group string) []unstructured.Unstructured {
	t.Helper()
	var objects []unstructured.Unstructured
	for _, kind := range kindsOf(t, in, group) {
		var list unstructured.UnstructuredList
		list.SetGroupVersionKind(kind)
		must(t, in.Client.List(t.Context(), &list))
		objects = append(objects, list.Items...)
	}
	return objects
}

func kindsOf(t *testing.T, in *providertest.Installation, group string) []schema.GroupVersionKind {
	t.Helper()
	var crds extv1.CustomResourceDefinitionList
	must(t, in.Client.List(t.Context(), &crds))
	var kinds []schema.GroupVersionKind
	for _, crd := range crds.Items {
		if crd.Spec.Group == group {
			kinds = append(kinds, schema.GroupVersionKind{Group: group, Version: "v1alpha1", Kind: crd.Spec.Names.Kind})
		}
	}
	return kinds
}
