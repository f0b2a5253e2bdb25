// Package providertest runs the provider binary against an API server and a
// database of its own, for tests that use only the public interfaces.
package providertest

import (
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

var prebuilt = flag.String("provider", "", "absolute path of a provider binary to test instead of the working tree")

// Binary returns the path of the provider under test.
func Binary(t testing.TB) string {
	t.Helper()
	if *prebuilt != "" {
		return *prebuilt
	}
	return Program(t, "provider")
}

// Program builds a program in this repository's cmd directory; see [Build].
func Program(t testing.TB, name string) string {
	t.Helper()
	root, err := apitest.Root()
	if err != nil {
		t.Fatal(err)
	}
	return Build(t, root, "./cmd/"+name)
}

// Root returns the repository root. It also lists all directories, so that go test
// discards a cached result after any change, even to _output.
func Root(t testing.TB) string {
	t.Helper()
	root, err := apitest.Root()
	if err != nil {
		t.Fatal(err)
	}
	err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err == nil && path != root && d.IsDir() && strings.ContainsAny(d.Name()[:1], "._") {
			return fs.SkipDir
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return root
}

// Build compiles a main package of the module in dir and returns the path of
// the binary, which is removed when the test ends. go test discards a cached result
// when the program's sources change.
func Build(t testing.TB, dir, pkg string) string {
	t.Helper()
	trackSources(t, dir, pkg)
	binary := filepath.Join(t.TempDir(), filepath.Base(pkg))
	// Unlike go build, go run keeps the linked program in the build cache.
	if out, err := exec.Command("go", "run", "-C", dir, "-exec=cp", pkg, binary).CombinedOutput(); err != nil {
		t.Fatalf("cannot build %s: %v\n%s", pkg, err, out)
	}
	return binary
}

// sourceTemplate makes go list print the inputs of a package in the main module.
const sourceTemplate = `{{if and .Module .Module.Main}}{{.Module.GoMod}}
{{range .GoFiles}}{{$.Dir}}/{{.}}
{{end}}{{range .EmbedFiles}}{{$.Dir}}/{{.}}
{{end}}{{end}}`

// trackSources stats the sources of a program and their directories, which change when
// a file is added. The test cache tracks only the files that this process looks at.
func trackSources(t testing.TB, dir, pkg string) {
	t.Helper()
	cmd := exec.Command("go", "list", "-C", dir, "-deps", "-f", sourceTemplate, pkg)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("cannot list the sources of %s: %v", pkg, err)
	}
	for line := range strings.Lines(string(out)) {
		path := strings.TrimSuffix(line, "\n")
		_, _ = os.Stat(path) // The call is what counts.
		_, _ = os.Stat(filepath.Dir(path))
	}
}
