package compose

import (
	"io/fs"
	"os"
	"strings"
	"testing"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
)

// Without a resourceVersion in the desired composite, Crossplane can overwrite Ready with
// a stale value. The kuttl test case tenant/get-started shows the effect.
func TestExamplesWriteStatusConditionally(t *testing.T) {
	compositions := exampleCompositions(t)
	if len(compositions) == 0 {
		t.Fatal("found no Composition in the examples")
	}
	observed := object(t, `{apiVersion: example.org/v1, kind: Thing, metadata: {name: acme, resourceVersion: "42"}}`)
	for path, composition := range compositions {
		pipeline := composition.GetFields()["spec"].GetStructValue().GetFields()["pipeline"].GetListValue()
		first := pipeline.GetValues()[0].GetStructValue()
		got := run(t, &fnv1.RunFunctionRequest{
			Input:    first.GetFields()["input"].GetStructValue(),
			Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: observed}},
		})
		want := map[string]any{"metadata": map[string]any{"resourceVersion": "42"}}
		if diff := cmp.Diff(want, got.Composite); diff != "" {
			t.Errorf("%s: desired composite: -want, +got:\n%s%s", path, diff, got.Fatal)
		}
	}
}

// exampleCompositions returns the Compositions under examples by path.
func exampleCompositions(t *testing.T) map[string]*structpb.Struct {
	t.Helper()
	examples := os.DirFS("../../../examples")
	compositions := map[string]*structpb.Struct{}
	err := fs.WalkDir(examples, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".yaml") {
			return err
		}
		text, err := fs.ReadFile(examples, path)
		if err != nil {
			return err
		}
		if strings.Contains(string(text), "\nkind: Composition\n") {
			compositions[path] = object(t, string(text))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return compositions
}
