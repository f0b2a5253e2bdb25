package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestFindCases(t *testing.T) {
	root := t.TempDir()
	for _, file := range []string{
		"finops/first-bill/00-subscribe.yaml", "finops/first-bill/00-assert.yaml", "finops/deleted-target-ends/00-given.yaml",
		"solar/first-bill/00-given.yaml", "finops/notes/README.md", "kuttl-test.yaml",
	} {
		path := filepath.Join(root, suites, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cases := map[string]struct {
		reason   string
		selected string
		want     []string
	}{
		"All":     {reason: "A directory with a first step is a test case.", want: []string{"finops/deleted-target-ends", "finops/first-bill", "solar/first-bill"}},
		"Suite":   {reason: "A suite name selects all its cases.", selected: "finops", want: []string{"finops/deleted-target-ends", "finops/first-bill"}},
		"Name":    {reason: "A case name matches in every suite.", selected: "first-bill", want: []string{"finops/first-bill", "solar/first-bill"}},
		"One":     {reason: "A qualified name selects one case.", selected: "solar/first-bill", want: []string{"solar/first-bill"}},
		"Several": {reason: "Results are sorted by name.", selected: "solar,deleted-target-ends", want: []string{"finops/deleted-target-ends", "solar/first-bill"}},
		"Unknown": {reason: "An unknown name is an error.", selected: "last-bill"},
		"Missing": {reason: "An unknown name in a list is an error.", selected: "solar,last-bill"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			found, err := findIn(filepath.Join(root, suites), tc.selected)
			got := make([]string, 0, len(found))
			for _, s := range found {
				got = append(got, s.String())
			}
			if diff := cmp.Diff(tc.want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.want == nil, err != nil); diff != "" {
				t.Errorf("%s\nerror: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestNoCases(t *testing.T) {
	testsDir := t.TempDir()
	for _, selected := range []string{"", "finops"} {
		if _, err := findIn(testsDir, selected); err == nil || !strings.Contains(err.Error(), "no test cases in "+testsDir) {
			t.Errorf("%q: got error %v", selected, err)
		}
	}
}

func TestTestsDirIsACase(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "01-assert.yaml"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	want := "use --tests=" + filepath.Dir(dir) + " --suite=" + filepath.Base(dir)
	if _, err := findIn(dir, ""); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one with %q", err, want)
	}
}

// Only a run of all the project's test cases can prove an RBAC rule unused.
func TestComplete(t *testing.T) {
	cases := map[string]struct {
		reason  string
		options Options
		want    bool
	}{
		"All":       {"A full run exercises every permission.", Options{On: OnControlPlane}, true},
		"Selected":  {"A subset uses only some permissions.", Options{On: OnControlPlane, Selected: "anywhere"}, false},
		"Elsewhere": {"User suites need not exercise every permission.", Options{On: OnControlPlane, Stories: "/billing-tests"}, false},
		"Node":      {"Only some cases run on a node.", Options{On: OnNode}, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.options.complete(); got != tc.want {
				t.Errorf("%s\nwant %t, got %t", tc.reason, tc.want, got)
			}
		})
	}
}
