package callers

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const settlement = "github.com/provider-finops/provider-finops/internal/core/billing/settlement"

// A second caller would assemble its own input, and its amounts could differ from the statement's.
func TestOnlyMonthCallsSettle(t *testing.T) {
	repository := os.DirFS("../..")
	callers := map[string]bool{}
	visit := func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(repository, file)
		if err != nil {
			return err
		}
		if refersTo(t, string(source), settlement, "Settle") {
			callers[path.Dir(file)] = true
		}
		return nil
	}
	for _, dir := range []string{"apis", "cmd", "internal"} {
		if err := fs.WalkDir(repository, dir, visit); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff([]string{"internal/billing/month"}, slices.Sorted(maps.Keys(callers))); diff != "" {
		t.Errorf("Add a view to billing/month instead. Packages that call settlement.Settle: -allowed, +found:\n%s", diff)
	}
}

func TestRefersTo(t *testing.T) {
	cases := map[string]struct {
		reason string
		source string
		want   bool
	}{
		"Call":          {reason: "A call is a reference.", source: `import "a/b"; var _ = b.F()`, want: true},
		"Value":         {reason: "A function value can be called later.", source: `import "a/b"; var _ = b.F`, want: true},
		"Alias":         {reason: "An import can have another name.", source: `import c "a/b"; var _ = c.F()`, want: true},
		"DotImport":     {reason: "A dot import needs no qualifier.", source: `import . "a/b"; var _ = F()`, want: true},
		"OtherFunction": {reason: "The package's other names are free.", source: `import "a/b"; var _ = b.G()`},
		"OtherPackage":  {reason: "The import path identifies the package.", source: `import "z/b"; var _ = b.F() // "a/b"`},
		"Comment":       {reason: "A comment is not code.", source: `import _ "a/b" // b.F()`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := refersTo(t, "package p; "+tc.source, "a/b", "F"); got != tc.want {
				t.Errorf("%s\ngot %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}

// refersTo reports whether a Go file uses an exported name of the package importPath.
func refersTo(t *testing.T, source, importPath, name string) bool {
	t.Helper()
	if !strings.Contains(source, importPath) {
		return false
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	qualifiers := importNames(file, importPath)
	for node := range ast.Preorder(file) {
		switch n := node.(type) {
		case *ast.SelectorExpr:
			if qualifier, ok := n.X.(*ast.Ident); ok && qualifiers[qualifier.Name] && n.Sel.Name == name {
				return true
			}
		case *ast.Ident:
			if qualifiers["."] && n.Name == name {
				return true
			}
		}
	}
	return false
}

// importNames returns the names under which a file imports a package.
func importNames(file *ast.File, importPath string) map[string]bool {
	names := map[string]bool{}
	for _, spec := range file.Imports {
		if spec.Path.Value != strconv.Quote(importPath) {
			continue
		}
		name := path.Base(importPath)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		names[name] = true
	}
	return names
}
