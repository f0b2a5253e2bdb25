package docs_test

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/test/faults"
)

// TestFaults checks that the page lists exactly the tests of `make faults`.
func TestFaults(t *testing.T) {
	inManual(t)
	documented := regexp.MustCompile(`[\w/-]+: Test\w+`).FindAllString(read(t, "design/faults.md"), -1)
	if len(documented) == 0 {
		t.Fatal("design/faults.md lists no test")
	}
	slices.Sort(documented)
	if diff := cmp.Diff(slices.Sorted(slices.Values(faults.Tests)), slices.Compact(documented)); diff != "" {
		t.Errorf("-test/faults/list.go, +docs/design/faults.md:\n%s", diff)
	}
}

// go test -run silently ignores a name that matches no test.
func TestFaultTestsExist(t *testing.T) {
	inManual(t)
	source := testSourceByDir(t)
	for _, test := range faults.Tests {
		if dir, name, _ := strings.Cut(test, ": "); !strings.Contains(source[dir], "\nfunc "+name+"(") {
			t.Errorf("faults.Tests lists %q, which does not exist", test)
		}
	}
	for dir, flags := range faults.Flags {
		for _, arg := range flags {
			name, _, _ := strings.Cut(arg[1:], "=")
			if !regexp.MustCompile(`flag\.\w+\("` + name + `"`).MatchString(source[dir]) {
				t.Errorf("faults.Flags passes %s to %s, which does not define it", arg, dir)
			}
		}
	}
}

// testSourceByDir returns the concatenated test files of every package, keyed by
// its directory relative to the repository root.
func testSourceByDir(t *testing.T) map[string]string {
	t.Helper()
	source := map[string]string{}
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != ".." && strings.ContainsAny(d.Name()[:1], "._"):
			return fs.SkipDir
		case strings.HasSuffix(path, "_test.go"):
			source[strings.TrimPrefix(filepath.Dir(path), "../")] += read(t, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return source
}
