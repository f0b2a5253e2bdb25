package e2e

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
)

// Test environments.
const (
	// OnControlPlane gives each test case a new or reset control plane. The controller
	// and collectors run as local processes.
	OnControlPlane = "controlplane"

	// OnNode gives each test case its own cluster with a node, and deploys the
	// provider from the plain manifests. It requires root.
	OnNode = "node"

	// OnNamed uses an existing cluster in which the provider is installed.
	OnNamed = "named"
)

// Environments lists the valid values of Options.On.
var Environments = []string{OnControlPlane, OnNode, OnNamed}

// nodeSuite needs running pods.
const nodeSuite = "node"

// anywhereSuite changes neither cluster-wide singletons nor the clock. It is the
// only suite that runs in an existing cluster by default.
const anywhereSuite = "anywhere"

// hoursSuite is like anywhereSuite, but advances the clock.
const hoursSuite = "hours"

// runsByDefault reports whether a test case runs without being selected.
func runsByDefault(environment string, s testCase, fix fixture) bool {
	switch environment {
	case OnNamed:
		return s.suite == anywhereSuite && canRun(environment, fix)
	case OnNode:
		return canRun(environment, fix)
	default:
		return s.suite != nodeSuite && canRun(environment, fix)
	}
}

// canRun reports whether the environment supports the fixture: the cluster setup
// that a test case asks for in its fixture.json.
func canRun(environment string, fix fixture) bool {
	switch environment {
	case OnNamed:
		return !fix.Crossplane && !fix.Prometheus && !fix.Delivery && fix.Catalog == "" && fix.ExclusiveReason == ""
	case OnNode:
		if fix.Crossplane {
			return fix.Pods != ""
		}
		return fix.Catalog == "" && !fix.Delivery // Its servers listen on loopback.
	default:
		return fix.Pods != onlyAsPods
	}
}

// choose returns the test cases to run.
func (r *run) choose() ([]testCase, error) {
	if !slices.Contains(Environments, r.On) {
		return nil, fmt.Errorf("unknown environment %q: use one of %q", r.On, Environments)
	}
	if !r.builtin() {
		var err error
		if r.Tests, err = filepath.Abs(r.testsDir()); err != nil {
			return nil, fmt.Errorf("cannot find the test cases: %w", err)
		}
	}
	found, err := r.selected()
	if err != nil {
		return nil, err
	}
	requested := r.Selected != "" || r.Labels != "" || !r.builtin()
	var chosen []testCase
	ranks := map[testCase]int{}
	var left strings.Builder
	for _, s := range found {
		fix, err := loadFixture(r.testsDir(), s)
		if err != nil {
			return nil, err
		}
		switch {
		case canRun(r.On, fix) && (requested || runsByDefault(r.On, s, fix)):
			chosen = append(chosen, s)
			ranks[s] = startRank(s, fix)
		case r.On == OnNamed && fix.ExclusiveReason != "":
			_, _ = fmt.Fprintf(&left, "\n  %s: %s", s, fix.ExclusiveReason)
		case r.On == OnNamed && fix.Prometheus:
			_, _ = fmt.Fprintf(&left, "\n  %s: it needs the harness's Prometheus", s)
		case !canRun(r.On, fix):
			_, _ = fmt.Fprintf(&left, "\n  %s: see \"catalog\", \"crossplane\", \"delivery\" and \"pods\" in its %s", s, filepath.Base(fix.file))
		}
	}
	switch {
	case len(chosen) == 0:
		return nil, fmt.Errorf("the selected test cases cannot run in this environment: set --on to another of %q%s", Environments, &left)
	case left.Len() > 0 && requested:
		_, _ = fmt.Fprintf(r.Out, "Skipping test cases that cannot run with --on=%s:%s\n", r.On, &left)
	}
	slices.SortStableFunc(chosen, func(a, b testCase) int { return ranks[a] - ranks[b] })
	return chosen, nil
}

// skip removes the test cases that Skipped or SkippedLabels match.
func (r *run) skip(chosen []testCase) ([]testCase, error) {
	skipped, err := r.skipped()
	if err != nil {
		return nil, err
	}
	var kept []testCase
	for _, s := range chosen {
		if !slices.Contains(skipped, s) {
			kept = append(kept, s)
			continue
		}
		fix, err := loadFixture(r.testsDir(), s)
		if err != nil {
			return nil, err
		}
		// Crossplane cases run in another process, and catalog-only cases without billing,
		// so skipping one does not affect the check for unused RBAC permissions. That must also
		// pass without the slow ones, which "make test" skips.
		r.partialAudit = r.partialAudit || (!fix.Crossplane && fix.Catalog != catalogOnly && !slices.Contains(fix.Labels, "slow"))
	}
	if len(kept) == 0 {
		return nil, fmt.Errorf("skipping %s leaves no test case to run", strings.Trim(r.Skipped+","+r.SkippedLabels, ","))
	}
	return kept, nil
}

// startRank orders test cases so that a run does not end with one long case, and cases
// that use the same servers run together.
func startRank(s testCase, fix fixture) int {
	switch {
	case s.suite == nodeSuite: // Waits for real minutes.
		return 0
	case fix.Crossplane:
		return 1
	case fix.Catalog == catalogOnly:
		return 2
	default:
		return 3
	}
}

// dispatch runs the test case in the selected environment.
func (r *run) dispatch(ctx context.Context, s testCase, dir string, out io.Writer) error {
	switch r.On {
	case OnNode:
		if err := r.buildFor(ctx, s, out); err != nil {
			return err
		}
		return r.reexecOnNode(ctx, s, dir, out)
	case OnNamed:
		return r.runOnNamedCluster(ctx, s, dir, out)
	default:
		return r.runOnControlPlane(ctx, s, dir, out)
	}
}

// buildFor builds a test case's Crossplane tools while the network is still reachable.
func (r *run) buildFor(ctx context.Context, s testCase, out io.Writer) error {
	fix, err := loadFixture(r.testsDir(), s)
	if err != nil || !fix.Crossplane {
		return err
	}
	return fix.build(ctx, r.Root, out)
}
