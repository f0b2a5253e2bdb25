// Package providertest runs the provider binary against an API server and a
// database of its own, for tests that use only the public interfaces.
package providertest

import (
	"flag"
	"io/fs"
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
	return Build(t, Root(t), "./cmd/provider")
}

// Root returns the repository root. It also lists the source directories, so
// that go test discards a cached result when code changes that the test builds
// but does not import.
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
// the binary, which is removed when the test ends.
func Build(t testing.TB, dir, pkg string) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), filepath.Base(pkg))
	// Unlike go build, go run keeps the linked program in the build cache.
	if out, err := exec.Command("go", "run", "-C", dir, "-exec=cp", pkg, binary).CombinedOutput(); err != nil {
		t.Fatalf("cannot build %s: %v\n%s", pkg, err, out)
	}
	return binary
}
