package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// testsWith returns a directory named "tests" with files of the given content.
func testsWith(t *testing.T, content string, names ...string) string {
	t.Helper()
	files := fstest.MapFS{}
	for _, name := range names {
		files[name] = &fstest.MapFile{Data: []byte(content)}
	}
	dir := filepath.Join(t.TempDir(), "tests")
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

// Every layout that kuttl runs is found. Both lists are separated by spaces.
func TestDiscover(t *testing.T) {
	for name, tc := range map[string]struct{ files, want string }{
		"AnyStepNumber":   {"s/a/01-apply.yaml s/b/7-assert.yaml s/c/100-errors.yaml", "s/a s/b s/c"},
		"Template":        {"s/a/01-apply.gotmpl.yaml", "s/a"},
		"StepDirectory":   {"s/a/01-install/offering.yaml", "s/a"},
		"NumberedCase":    {"s/01-basic/01-assert.yaml", "s/01-basic"},
		"HelpersIgnored":  {"s/a/01-assert.yaml s/bin/function s/data/offering.yaml .git/x/01-a.yaml", "s/a"},
		"SharedManifest":  {"s/a/01-assert.yaml s/10-offerings.yaml", "s/a"},
		"SingleSuite":     {"a/01-apply.yaml b/01-assert.yaml b/data/10-offerings.yaml", "tests/a tests/b"},
		"CaseBesideSuite": {"a/01-assert.yaml s/b/01-assert.yaml", "s/b tests/a"},
	} {
		t.Run(name, func(t *testing.T) {
			found, err := discover(testsWith(t, "", strings.Fields(tc.files)...))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(strings.Fields(tc.want), strings.Fields(list(found))); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// A misnamed step fails the run before a cluster starts. s/a is otherwise valid,
// and s/b has no other file.
func TestMisnamedSteps(t *testing.T) {
	for _, file := range []string{"s/a/01-assert.yml", "s/a/01_errors.yaml", "s/b/01-apply.yml", "s/b/assert.yaml"} {
		tests := testsWith(t, "", "s/a/01-apply.yaml", file)
		err := Run(t.Context(), Options{Root: t.TempDir(), On: OnControlPlane, Tests: tests, Out: t.Output()})
		if want := "kuttl would ignore " + filepath.Join(tests, file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want %q", err, want)
		}
	}
}

// A user's suite inherits nothing from the project's suite of the same name.
func TestSuiteNamedLikeBuiltin(t *testing.T) {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	tests := testsWith(t, "", "node/a/01-assert.yaml", "package/as-a-pod/01-assert.yaml", "tenant/life/01-assert.yaml")
	for _, environment := range Environments {
		r := run{Options: Options{Root: root, On: environment, Tests: tests, Out: t.Output()}}
		chosen, err := r.choose()
		if err != nil || len(chosen) != 3 || slices.ContainsFunc(chosen, r.usesWallClock) {
			t.Errorf("%s: choose() = %v, %v, want all three test cases, in simulated time", environment, chosen, err)
		}
	}
}
