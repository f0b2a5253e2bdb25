package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// parseSources parses the Go files under dirs, except tests and test helpers.
func parseSources(t *testing.T, dirs ...string) map[string]*ast.File {
	t.Helper()
	files := map[string]*ast.File{}
	for _, dir := range dirs {
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "testkit") {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			files[path] = file
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}

// stringLiterals returns the distinct literals that match pattern, sorted.
func stringLiterals(files map[string]*ast.File, pattern *regexp.Regexp) []string {
	found := map[string]bool{}
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
				if text, err := strconv.Unquote(lit.Value); err == nil && pattern.MatchString(text) {
					found[text] = true
				}
			}
			return true
		})
	}
	return slices.Sorted(maps.Keys(found))
}

// constants returns the values of the string constants whose names start with prefix.
func constants(files map[string]*ast.File, prefix string) []string {
	found := map[string]bool{}
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			spec, ok := n.(*ast.ValueSpec)
			if !ok {
				return true
			}
			for i, name := range spec.Names {
				if !strings.HasPrefix(name.Name, prefix) || i >= len(spec.Values) {
					continue
				}
				if lit, ok := spec.Values[i].(*ast.BasicLit); ok && lit.Kind == token.STRING {
					if text, err := strconv.Unquote(lit.Value); err == nil {
						found[text] = true
					}
				}
			}
			return true
		})
	}
	return slices.Sorted(maps.Keys(found))
}

// undocumented returns the words that page does not mention as inline code.
func undocumented(page string, words []string) []string {
	var absent []string
	for _, w := range words {
		if !strings.Contains(page, "`"+w+"`") && !strings.Contains(page, "`"+w+"=") && !strings.Contains(page, "="+w+"`") {
			absent = append(absent, w)
		}
	}
	return absent
}

// TestConditions checks that every condition type and reason in the source is
// documented. The minimum counts in this file catch a search that finds nothing.
func TestConditions(t *testing.T) {
	inManual(t)
	page := read(t, "reference/conditions.md")
	api := parseSources(t, "../apis/finops")
	for _, prefix := range []string{"Reason", "Type"} {
		all := constants(api, prefix)
		if len(all) < 5 {
			t.Fatalf("found only %d constants begin with %s", len(all), prefix)
		}
		if diff := cmp.Diff([]string(nil), undocumented(page, all)); diff != "" {
			t.Errorf("undocumented %s constants: -want, +got:\n%s", prefix, diff)
		}
	}
	emitters := parseSources(t, "../internal/controller", "../internal/billing/jobs", "../internal/billing/audit", "../internal/billing/objects/legacyref", "../internal/billing/config")
	maps.DeleteFunc(emitters, func(path string, _ *ast.File) bool { return strings.Contains(path, "/catalog/") }) // See TestCatalogNames.
	events := append(constants(emitters, "reason"), constants(emitters, "Reason")...)
	if len(events) < 10 {
		t.Fatalf("found only %d events", len(events))
	}
	if diff := cmp.Diff([]string(nil), undocumented(page, events)); diff != "" {
		t.Errorf("undocumented events: -want, +got:\n%s", diff)
	}
}

func TestWarningsAreDocumented(t *testing.T) {
	inManual(t)
	reasons := constants(parseSources(t, "../internal/core/billing/warning"), "Reason")
	if len(reasons) == 0 {
		t.Fatal("found no reasons")
	}
	if absent := undocumented(read(t, "reference/conditions.md"), reasons); len(absent) > 0 {
		t.Errorf("reference/conditions.md omits %q", absent)
	}
}

// TestCatalogNames checks that the catalog's conditions and events are documented.
func TestCatalogNames(t *testing.T) {
	inManual(t)
	files := parseSources(t, "../apis/solar", "../internal/controller/catalog")
	var names []string
	for _, prefix := range []string{"Type", "Reason", "reason", "event"} {
		names = append(names, constants(files, prefix)...)
	}
	if len(names) < 80 {
		t.Fatalf("found only %d names", len(names))
	}
	if absent := undocumented(read(t, "catalog/status.md")+read(t, "reference/catalog-api.md"), names); len(absent) > 0 {
		t.Errorf("missing from catalog/status.md: %v", absent)
	}
}

// TestVariables checks that the provider's variables.txt, from which the page is
// generated, has every variable that the code reads.
func TestVariables(t *testing.T) {
	inManual(t)
	page := read(t, "reference/configuration.md")
	pattern := regexp.MustCompile(`^[A-Z][A-Z0-9]*(_[A-Z0-9]+)+$`)
	used := stringLiterals(parseSources(t, "../internal/cli/provider", "../internal/billing/jobs", "../internal/billing/audit", "../internal/billing/objects/legacyref", "../internal/billing/config"), pattern)
	if len(used) < 20 {
		t.Fatalf("found only %d variables", len(used))
	}
	if diff := cmp.Diff([]string(nil), undocumented(page, used)); diff != "" {
		t.Errorf("undocumented variables: -want, +got:\n%s", diff)
	}
}
