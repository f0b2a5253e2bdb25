package main

import (
	"context"
	"errors"
	"flag"
	"os"
	"runtime"

	"github.com/provider-finops/provider-finops/cluster/e2e"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/testbed"
)

var e2eCommand = command{
	name:    "e2e",
	summary: "Run the kuttl end-to-end tests.",
	details: `--on selects the environment:

  controlplane  each test case gets its own database and controller, and a new or
                reset control plane
  node          each gets a cluster that runs pods, installed from the plain manifests
  named         the existing cluster in FINOPS_TEST_KUBECONFIG; only non-disruptive
                test cases run unless --suite selects others

JUnit reports and the full output of failed test cases are written to _output/reports.
The error has an excerpt, and the location of the test case's logs.`,
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		on := flags.String("on", "", "`environment`: controlplane, node or named (default named if FINOPS_TEST_KUBECONFIG is set, else controlplane)")
		selected := flags.String("suite", "", "run only these comma-separated `suites or test cases`, such as finops, first-bill or finops/first-bill")
		skipped := flags.String("skip", "", "leave out these comma-separated `suites or test cases`")
		labels := flags.String("labels", "", "run only test cases whose fixture has one of these comma-separated `labels`")
		skippedLabels := flags.String("skip-labels", "", "leave out test cases whose fixture has one of these comma-separated `labels`")
		tests := defineTestsDir(flags)
		provider := defineProvider(flags)
		parallel := flags.Int("parallel", 0, "`number` of concurrent test cases (default one per CPU, at most 4; 3 with --on=node; 1 with --on=named)")
		return func(ctx context.Context, _ []string) error {
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			p, err := project.Open(ctx, *provider)
			if err != nil {
				return err
			}
			if p.Installed() && *tests == "" && *selected == "" {
				return errors.New("no tests selected: pass --tests=DIRECTORY for your suites, or --suite=anywhere for the built-in one")
			}
			o := e2e.Options{
				Root: p.Root, WorkDir: p.WorkDir, Provider: p.Provider,
				On: *on, Tests: *tests, Selected: *selected, Skipped: *skipped, Parallel: *parallel, Out: os.Stdout,
				Labels: *labels, SkippedLabels: *skippedLabels,
			}
			if o.On == "" {
				o.On = e2e.OnControlPlane
				if os.Getenv(testbed.KubeconfigVariable) != "" {
					o.On = e2e.OnNamed
				}
			}
			if o.Parallel == 0 {
				o.Parallel = map[string]int{
					e2e.OnControlPlane: min(runtime.NumCPU(), 4),
					e2e.OnNode:         3, // These mostly wait, so inotify instances are the limit rather than CPUs.
					e2e.OnNamed:        1,
				}[o.On]
			}
			if o.On == e2e.OnNode {
				if err := prepareNode(ctx, p); err != nil {
					return err
				}
				o.Image = e2e.Image{Name: imageReference, Archive: nodeImage(p.WorkDir)}
			}
			return e2e.Run(ctx, o)
		}
	},
}

// defineTestsDir registers --tests and its deprecated alias.
func defineTestsDir(flags *flag.FlagSet) *string {
	dir := flags.String("tests", "", "run the suites in this `directory` instead of the project's")
	flags.StringVar(dir, "stories", "", "deprecated: use --tests `directory`")
	return dir
}

// nodeTestCaseCommand is internal: e2e re-executes the harness with it.
var nodeTestCaseCommand = command{
	name:    "node-test-case",
	alias:   "node-story",
	args:    "SUITE/CASE",
	summary: "Run one kuttl test case on a node, in isolated namespaces (used by e2e).",
	define: func(flags *flag.FlagSet) func(context.Context, []string) error {
		var (
			dir     = flags.String("dir", "", "prepared working `directory` of the test case")
			tests   = defineTestsDir(flags)
			binary  = flags.String("binary", "", "`path` of the provider binary")
			image   = flags.String("image", "", "`name` of the provider's image")
			archive = flags.String("archive", "", "image archive `file`")
		)
		return func(ctx context.Context, args []string) error {
			if len(args) != 1 || !namespaces.Inside() {
				return errors.New("expected one test case; this command is internal, use harness e2e --on=node")
			}
			ctx, cancel := process.Lifetime(ctx, nil)
			defer cancel()
			p, err := project.Open(ctx, *binary)
			if err != nil {
				return err
			}
			return e2e.RunCaseOnNode(ctx, e2e.Options{
				Root: p.Root, WorkDir: p.WorkDir, Tests: *tests, Selected: args[0], Image: e2e.Image{Name: *image, Archive: *archive}, Out: os.Stdout,
			}, *dir, *binary)
		}
	},
}
