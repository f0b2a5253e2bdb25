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
	maps.DeleteFunc(emitters, func(path string, _ *ast.File) bool { return strings.Contains(path, "/solar/") }) // See TestCatalogNames.
	events := append(constants(emitters, "reason"), constants(emitters, "Reason")...)
	if len(events) < 10 {
		t.Fatalf("found only %d events", len(events))
	}
	if diff := cmp.Diff([]string(nil), undocumented(page, events)); diff != "" {
		t.Errorf("undocumented events: -want, +got:\n%s", diff)
	}
}

func TestFlags(t *testing.T) {
	page := read(t, "reference/configuration.md")
	var flags []string
	for _, file := range parseSources(t, "../internal/cli/provider") {
		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) != 4 {
				return true
			}
			if sel, ok := call.Fun.(*ast.SelectorExpr); ok && strings.HasSuffix(sel.Sel.Name, "Var") {
				if lit, ok := call.Args[1].(*ast.BasicLit); ok {
					if name, err := strconv.Unquote(lit.Value); err == nil {
						flags = append(flags, "--"+name)
					}
				}
			}
			return true
		})
	}
	if len(flags) < 10 {
		t.Fatalf("found only %d flags", len(flags))
	}
	if diff := cmp.Diff([]string(nil), undocumented(page, flags)); diff != "" {
		t.Errorf("undocumented flags: -want, +got:\n%s", diff)
	}
	for _, name := range regexp.MustCompile("`(--[a-zA-Z-]+)`").FindAllStringSubmatch(page, -1) {
		if !slices.Contains(flags, name[1]) && !strings.HasPrefix(name[1], "--zap-") {
			t.Errorf("flag %s is documented but does not exist", name[1])
		}
	}
}

func TestVariables(t *testing.T) {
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

func TestMetrics(t *testing.T) {
	page := read(t, "reference/metrics.md")
	files := parseSources(t, "../internal/controller", "../internal/cli/provider")
	exist := stringLiterals(files, regexp.MustCompile(`^finops_[a-z_]+$`))
	documented := map[string]bool{}
	for _, name := range regexp.MustCompile("`(finops_[a-z_]+)`").FindAllStringSubmatch(page, -1) {
		documented[name[1]] = true
	}
	if diff := cmp.Diff(exist, slices.Sorted(maps.Keys(documented))); diff != "" {
		t.Errorf("metrics: -existing, +documented:\n%s", diff)
	}
}

// TestAdditions checks that additions.md lists every name that the other reference
// pages mark as an API extension with *ext*.
func TestAdditions(t *testing.T) {
	page := read(t, "reference/additions.md")
	marked := regexp.MustCompile("`([^`]+)`(?: †)? \\*ext\\*")
	var extensions []string
	for _, other := range []string{"reference/conditions.md", "reference/configuration.md"} {
		for _, m := range marked.FindAllStringSubmatch(read(t, other), -1) {
			_, condition, found := strings.Cut(m[1], "=")
			if !found {
				extensions = append(extensions, m[1])
				continue
			}
			extensions = append(extensions, strings.TrimSuffix(m[1], "="+condition))
		}
	}
	if len(extensions) < 20 {
		t.Fatalf("found only %d words are marked", len(extensions))
	}
	if diff := cmp.Diff([]string(nil), undocumented(page, extensions)); diff != "" {
		t.Errorf("additions that are not listed: -want, +got:\n%s", diff)
	}
}
