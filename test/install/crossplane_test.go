package install

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// TestCrossplaneManifest checks that install.yaml differs from the separate example
// files only in how the collectors get their image.
func TestCrossplaneManifest(t *testing.T) {
	const dir = "examples/crossplane/"
	manifest := read(t, root+dir+"install.yaml")
	equal(t, "package references", 1, strings.Count(manifest, "registry.example.org"))

	want := parse(t, kustomize(t, dir+"access"), read(t, root+dir+"runtime.yaml"), read(t, root+dir+"provider.yaml"))
	got := parse(t, manifest)
	delete(got, "Role/provider-finops-pod-reader")
	delete(got, "RoleBinding/provider-finops-pod-reader")

	imageVariables := cmpopts.IgnoreSliceElements(func(element any) bool {
		variable, _ := element.(map[string]any)
		return slices.Contains([]any{"OPERATOR_IMAGE", "IMAGE_PULL_SECRETS", "POD_NAME"}, variable["name"])
	})
	anyOrder := cmpopts.SortSlices(func(a, b any) bool { return fmt.Sprint(a) < fmt.Sprint(b) })
	if diff := cmp.Diff(want, got, imageVariables, anyOrder); diff != "" {
		t.Errorf("install.yaml is out of date; \"make generate\" updates its RBAC: -want, +got:\n%s", diff)
	}
}
