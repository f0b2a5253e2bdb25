package install

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

// mustKubectl returns a function that runs kubectl and fails the test on an error.
func mustKubectl(t *testing.T) func(args ...string) string {
	t.Helper()
	kubectl := apitest.Kubectl(t)
	return func(args ...string) string {
		t.Helper()
		out, err := kubectl("", args...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
}

func TestApplyCRDsReplacesSchema(t *testing.T) {
	const crd = "crd/costjobs.finops.stakater.com"
	kubectl := mustKubectl(t)
	want := kubectl("get", crd, "-o=jsonpath={.spec}")
	kubectl("patch", crd, "--type=json", `-p=[{"op": "remove", "path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/sharding"}]`)
	if err := ApplyCRDs(t.Context(), apitest.Client(t), os.DirFS("../../../package/crds"), io.Discard); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, kubectl("get", crd, "-o=jsonpath={.spec}")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestApplyCRDsRejectsOtherFiles(t *testing.T) {
	for want, dir := range map[string]fstest.MapFS{
		"no *.yaml files":          {},
		"cannot parse a.yaml":      {"a.yaml": {Data: []byte("{")}},
		`b.yaml has kind "Secret"`: {"a.yaml": {Data: []byte("kind: CustomResourceDefinition")}, "b.yaml": {Data: []byte("kind: Secret")}},
	} {
		if err := ApplyCRDs(t.Context(), nil, dir, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("ApplyCRDs() = %v, want an error with %q", err, want)
		}
	}
}

// The patch of "denied" fails, which must not stop the others. "raced" gets another
// controller's finalizer just before its patch, and must keep it.
func TestRemoveFinalizers(t *testing.T) {
	kubectl := mustKubectl(t)
	kubectl("create", "-f", "testdata/finalizers.yaml")
	kubectl("delete", "subscription", "deleted", "--wait=false")

	errDenied := errors.New("denied")
	c := interceptor.NewClient(apitest.Client(t), interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
			switch {
			case o.GetName() == "denied":
				return errDenied
			case o.GetName() == "raced" && len(o.GetFinalizers()) == 0:
				kubectl("patch", "subscription", "raced", "--type=json", `-p=[{"op": "add", "path": "/metadata/finalizers/-", "value": "example.org/other"}]`)
			}
			return c.Patch(ctx, o, patch, opts...)
		},
	})
	if err := RemoveFinalizers(t.Context(), c, io.Discard); !errors.Is(err, errDenied) {
		t.Errorf("RemoveFinalizers() = %v, want %v", err, errDenied)
	}
	want := []string{"active=", "denied=subscriptions.finops.stakater.com/finalizer", "raced=example.org/other", "plan="}
	got := kubectl("get", "subscriptions,offerings", "-o=jsonpath={range .items[*]}{.metadata.name}={.metadata.finalizers[*]} {end}")
	if diff := cmp.Diff(want, strings.Fields(got)); diff != "" {
		t.Errorf("finalizers: -want, +got:\n%s", diff)
	}
}

func TestRemoveFinalizersWithoutCRDs(t *testing.T) {
	c := interceptor.NewClient(nil, interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return &meta.NoKindMatchError{}
		},
	})
	if err := RemoveFinalizers(t.Context(), c, io.Discard); err != nil {
		t.Error(err)
	}
}
