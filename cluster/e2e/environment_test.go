package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Whether a kuttl test case runs by default depends on its suite, the cluster
// setup that it asks for (its fixture) and the environment: a bare control plane,
// a cluster with a node, or the user's existing cluster (OnNamed).
func TestRunsByDefault(t *testing.T) {
	cases := map[string]struct {
		reason      string
		environment string
		suite       string
		fixture     fixture
		want        bool
	}{
		"ControlPlane": {reason: "A case without pods runs on a control plane.", environment: OnControlPlane, suite: "finops", want: true},
		"NoPods":       {reason: "The node suite needs a node.", environment: OnControlPlane, suite: nodeSuite},
		"Node":         {reason: "Ordinary cases also run on a node.", environment: OnNode, suite: "finops", want: true},
		"Crossplane":   {reason: "Crossplane cases do not run on a node by default.", environment: OnNode, suite: "package", fixture: fixture{Crossplane: true}},
		"AlsoAsPods":   {reason: "A Crossplane case can opt in to running on a node.", environment: OnNode, suite: "tenant", fixture: fixture{Crossplane: true, Pods: alsoAsPods}, want: true},
		"NotOnly":      {reason: "A case that opts in still runs on a control plane.", environment: OnControlPlane, suite: "tenant", fixture: fixture{Crossplane: true, Pods: alsoAsPods}, want: true},
		"OnlyAsPods":   {reason: "A pods-only case needs a node.", environment: OnControlPlane, suite: "package", fixture: fixture{Crossplane: true, Pods: onlyAsPods}},
		"Harmless":     {reason: "Non-disruptive cases run in an existing cluster.", environment: OnNamed, suite: anywhereSuite, want: true},
		"Elections":    {reason: "Cases that change the active PriceBook are disruptive.", environment: OnNamed, suite: "finops"},
		"Own":          {reason: "A case that needs a dedicated cluster is excluded.", environment: OnNamed, suite: anywhereSuite, fixture: fixture{ExclusiveReason: "it deletes something"}},
		"Time":         {reason: "Cases that change the clock are disruptive.", environment: OnNamed, suite: hoursSuite},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, runsByDefault(tc.environment, testCase{suite: tc.suite, name: "x"}, tc.fixture)); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestChoose(t *testing.T) {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	for environment, want := range map[string]map[string]bool{
		OnControlPlane: {"anywhere": true, "hours": true, "finops": true, "node": false},
		OnNode:         {"anywhere": true, "hours": true, "finops": true, "node": true},
		OnNamed:        {"anywhere": true, "hours": false, "finops": false, "node": false},
	} {
		r := run{Options: Options{Root: root, On: environment}}
		testCases, err := r.choose()
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]bool{"anywhere": false, "hours": false, "finops": false, "node": false}
		for _, s := range testCases {
			if _, ours := got[s.suite]; ours {
				got[s.suite] = true
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: suites: -want, +got:\n%s", environment, diff)
		}
	}
	testCases, err := (&run{Options: Options{Root: root, On: OnControlPlane, Selected: packageSuite, Out: t.Output()}}).choose()
	if err != nil || len(testCases) == 0 {
		t.Errorf("choose() = %v, %v, want the cases that need no node", testCases, err)
	}
	for _, s := range testCases {
		if s.name == "as-a-pod" {
			t.Error("choose() selected a case that needs a node")
		}
	}
	if testCases, err := (&run{Options: Options{Root: root, On: OnControlPlane, Selected: "package/as-a-pod"}}).choose(); err == nil {
		t.Errorf("choose() = %v, want an error for a case that needs a node", testCases)
	}
	const ours = "finops/first-bill"
	if testCases, err := (&run{Options: Options{Root: root, On: OnNamed, Selected: ours}}).choose(); err == nil || !strings.Contains(err.Error(), ours+": requires recorded OpenCost data") {
		t.Errorf("choose() = %v, %v, want the reason why %s needs a dedicated cluster", testCases, err, ours)
	}
	var output strings.Builder
	testCases, err = (&run{Options: Options{Root: root, On: OnNamed, Selected: "finops", Out: &output}}).choose()
	if err != nil || len(testCases) == 0 || !strings.Contains(output.String(), ours+": requires recorded OpenCost data") {
		t.Errorf("got %v, %v and %q, want the suite without %s", testCases, err, &output, ours)
	}
	if _, err := (&run{Options: Options{Root: root, On: "elsewhere"}}).choose(); err == nil {
		t.Error("choose() accepted an unknown environment")
	}
}

// Skipping a test case sets partialAudit, which disables the check for unused RBAC
// permissions. Crossplane cases are exempt, because the check does not count them.
func TestSkip(t *testing.T) {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	bill, life := testCase{suite: "finops", name: "first-bill"}, testCase{suite: "tenant", name: "life"}
	cases := map[string]struct {
		skipped      string
		want         []testCase
		partialAudit bool
		err          string
	}{
		"Nothing":        {want: []testCase{bill, life}},
		"CrossplaneCase": {skipped: "tenant/life", want: []testCase{bill}},
		"PlainSuite":     {skipped: "finops", want: []testCase{life}, partialAudit: true},
		"Everything":     {skipped: "finops,tenant", partialAudit: true, err: "leaves no test case"},
		"UnknownName":    {skipped: "tenant/life,typo", err: `"typo"`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := run{Options: Options{Root: root, Skipped: tc.skipped}}
			got, err := r.skip([]testCase{bill, life})
			if (err == nil) != (tc.err == "") || err != nil && !strings.Contains(err.Error(), tc.err) {
				t.Fatalf("got error %v, want %q", err, tc.err)
			}
			if diff := cmp.Diff(list(tc.want), list(got)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if r.partialAudit != tc.partialAudit {
				t.Errorf("partialAudit is %t, want %t", r.partialAudit, tc.partialAudit)
			}
		})
	}
}

// TestGuide checks the CI guide's table of test cases against their fixtures.
func TestGuide(t *testing.T) {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	guide, err := os.ReadFile(filepath.Join(root, "docs", "development", "testing.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(guide), "| Test cases of `finops` |")
	output := map[string]bool{}
	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		if strings.TrimSpace(line) == "" {
			break
		}
		for _, name := range regexp.MustCompile("`([a-z-]+)`").FindAllStringSubmatch(cells[1], -1) {
			output[name[1]] = strings.HasPrefix(cells[len(cells)-2], " yes")
		}
	}
	testCases, err := findIn(filepath.Join(root, suites), "finops")
	if err != nil {
		t.Fatal(err)
	}
	runnable := map[string]bool{}
	for _, s := range testCases {
		fix, err := loadFixture(filepath.Join(root, suites), s)
		if err != nil {
			t.Fatal(err)
		}
		runnable[s.name] = canRun(OnNamed, fix)
	}
	if diff := cmp.Diff(runnable, output); diff != "" {
		t.Errorf("cases that can run in an existing cluster: -actual, +documented:\n%s", diff)
	}
}
