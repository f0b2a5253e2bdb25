package compat

import (
	"bytes"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
)

// modules are the directories of the Go modules with importable packages.
var modules = []string{".", "cluster", "cluster/function"}

// TestReleasedGoAPI uses apidiff to compare the exported Go API with that of each
// release in testdata. With -record, it first saves the current API there.
func TestReleasedGoAPI(t *testing.T) {
	t.Parallel()
	root := sourceRoot(t)
	for _, module := range modules {
		name := strings.NewReplacer(".", "root", "/", "-").Replace(module)
		t.Run(name, func(t *testing.T) {
			current := importablePackages(t, root+"/"+module)
			if *record != "" {
				var data bytes.Buffer
				// An empty file set keeps local paths out of the record.
				must(t, gcexportdata.WriteBundle(&data, token.NewFileSet(), current))
				writeRecord(t, name+".goapi.gz", gzipped(t, data.Bytes()))
			}
			for _, path := range glob(t, "testdata/*/"+name+".goapi.gz") {
				released, err := gcexportdata.ReadBundle(bytes.NewReader(readGzip(t, path)), token.NewFileSet(), map[string]*types.Package{})
				must(t, err)
				t.Logf("%s: %d packages", path, len(released))
				report(t, path, goBreaks(released, current))
			}
		})
	}
}

func goBreaks(released, current []*types.Package) []string {
	const path = "github.com/provider-finops/provider-finops"
	var found []string
	for _, c := range apidiff.ModuleChanges(&apidiff.Module{Path: path, Packages: released}, &apidiff.Module{Path: path, Packages: current}).Changes {
		if !c.Compatible {
			found = append(found, c.Message)
		}
	}
	return found
}

// importablePackages loads the packages of a module that export a name and are
// neither internal nor test support.
func importablePackages(t *testing.T, dir string) []*types.Package {
	t.Helper()
	paths := slices.DeleteFunc(goList(t, dir, "-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./..."), func(path string) bool {
		return strings.Contains(path+"/", "/internal/") || strings.Contains(path+"/", "/test/")
	})
	var packages []*types.Package
	exports := map[string]string{}
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	for _, line := range goList(t, dir, append([]string{"-export", "-f", "{{.ImportPath}} {{.Export}}"}, paths...)...) {
		path, export, _ := strings.Cut(line, " ")
		exports[path] = export
		pkg, err := compiled.Import(path)
		must(t, err)
		if slices.ContainsFunc(pkg.Scope().Names(), token.IsExported) {
			packages = append(packages, pkg)
		}
	}
	return packages
}

func goList(t *testing.T, dir string, args ...string) []string {
	t.Helper()
	cmd := exec.Command("go", append([]string{"list", "-C", dir}, args...)...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	must(t, err)
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}
