package bill

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// declared returns the sorted values of the constants of a type in a file.
func declared(t *testing.T, file, typeName string) (values []string) {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for node := range ast.Preorder(parsed) {
		if spec, ok := node.(*ast.ValueSpec); ok && spec.Type != nil && types.ExprString(spec.Type) == typeName && len(spec.Values) == 1 {
			values = append(values, strings.Trim(types.ExprString(spec.Values[0]), `"`))
		}
	}
	slices.Sort(values)
	return values
}

func TestKindsAreComplete(t *testing.T) {
	defined := make([]string, 0, len(kinds))
	for _, d := range kinds {
		defined = append(defined, string(d.Kind))
		for field, value := range reflect.ValueOf(d).Fields() {
			wanted := field.Name != "Reason" || d.Cause != Recorded
			if value.IsZero() == wanted {
				t.Errorf("kind %q: %s is %#v", d.Kind, field.Name, value)
			}
		}
	}
	slices.Sort(defined)
	if diff := cmp.Diff(declared(t, "kind.go", "Kind"), defined); diff != "" {
		t.Errorf("-constants, +table:\n%s", diff)
	}
}

// A close stores these texts, so they are those of the released adjustments.
func TestReasons(t *testing.T) {
	got := map[Kind]string{}
	for _, d := range kinds {
		if d.Cause != Recorded {
			got[d.Kind] = d.Kind.Reason("storage/ssd", "launch")
		}
	}
	want := map[Kind]string{
		"terms": "Monthly terms of storage/ssd", "idle": "Share of idle storage/ssd capacity", "discount": "Discount launch",
		"surcharge": "Surcharge launch", "cloud": "Cloud costs of launch", "shared": "Share of launch",
		"shortfall": "Shortfall to the monthly minimum", "prepaid": "Prepaid credit launch",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestKeysAreComplete(t *testing.T) {
	defined := make([]string, 0, len(keyDefinitions))
	for _, d := range keyDefinitions {
		defined = append(defined, string(d.key))
		if d.part == 0 || d.value == nil {
			t.Errorf("key %q lacks its part or its value", d.key)
		}
	}
	slices.Sort(defined)
	if diff := cmp.Diff(declared(t, "key.go", "Key"), defined); diff != "" {
		t.Errorf("-constants, +table:\n%s", diff)
	}
}
