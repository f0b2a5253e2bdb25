package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

func TestLabels(t *testing.T) {
	tests := testsWith(t, `{"labels": ["slow"]}`, "s/fixture.json", "s/a/01-a.yaml", "s/b/01-a.yaml", "t/c/01-a.yaml")
	if err := os.WriteFile(filepath.Join(tests, "s", "b", fixtureFile), []byte(`{"labels": ["nightly", "prices"]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct {
		options   Options
		want, err string
	}{
		"Unset":          {want: "s/a s/b t/c"},
		"FromSuite":      {options: Options{Labels: "slow"}, want: "s/a"},
		"AnyOf":          {options: Options{Labels: "prices,slow,nightly"}, want: "s/a s/b"},
		"WithSuite":      {options: Options{Labels: "prices,slow", Selected: "b,c"}, want: "s/b"},
		"Skipped":        {options: Options{SkippedLabels: "slow"}, want: "s/b t/c"},
		"SkippedAndName": {options: Options{SkippedLabels: "slow", Skipped: "c"}, want: "s/b"},
		"Unknown":        {options: Options{Labels: "slwo"}, err: `"slwo"; available: ["nightly" "prices" "slow"]`},
		"UnknownSkipped": {options: Options{SkippedLabels: "slow,"}, err: "invalid --skip-labels"},
		"NoMatch":        {options: Options{Labels: "slow", Selected: "t"}, err: "no test case matches both"},
		"AllSkipped":     {options: Options{Labels: "slow", SkippedLabels: "slow"}, err: "leaves no test case"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := run{Options: tc.options}
			r.On, r.Tests = OnControlPlane, tests
			got, err := r.choose()
			if err == nil {
				got, err = r.skip(got)
			}
			if (err == nil) != (tc.err == "") || err != nil && !strings.Contains(err.Error(), tc.err) {
				t.Fatalf("got error %v, want %q", err, tc.err)
			}
			if diff := cmp.Diff(strings.Fields(tc.want), strings.Fields(list(got))); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// Labels must neither disable the check for unused RBAC permissions in "make test",
// nor leave a test case that no make target runs.
func TestProjectLabels(t *testing.T) {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	covered := map[testCase]bool{}
	for _, o := range []Options{
		{On: OnControlPlane, SkippedLabels: "slow"},
		{On: OnControlPlane, Labels: "slow"},
		{On: OnNode, Labels: "node,slow-node"},
	} {
		r := run{Options: o}
		r.Root, r.Out = root, t.Output()
		testCases, err := r.choose()
		if err == nil {
			testCases, err = r.skip(testCases)
		}
		if err != nil {
			t.Fatal(err)
		}
		if got, want := r.complete() && !r.partialAudit, o.Labels == ""; got != want {
			t.Errorf("%+v: checks for unused RBAC permissions: %t, want %t", o, got, want)
		}
		for _, s := range testCases {
			covered[s] = true
		}
	}
	all, err := discover(filepath.Join(root, suites))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		if !covered[s] {
			t.Errorf(`no make target runs %s: add the label "node" or "slow-node"`, s)
		}
	}
}
