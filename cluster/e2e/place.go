package e2e

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
)

// The places in which stories are told.
const (
	// OnControlPlane gives each story a control plane of its own; controller and
	// collectors are processes beside it.
	OnControlPlane = "controlplane"

	// OnNode gives each story a cluster of its own with a node that runs pods, the
	// product among them, installed from the plain manifests. It needs root.
	OnNode = "node"

	// OnNamed tells stories in a cluster that the user has named for it and that
	// the product is installed in.
	OnNamed = "named"
)

// Environments are all of them.
var Environments = []string{OnControlPlane, OnNode, OnNamed}

// nodeSuite is about pods: nowhere else do they run.
const nodeSuite = "node"

// anywhereSuite is about nothing that a cluster has only one of, and needs no
// moved time: its stories may be told in somebody's cluster, beside whatever is
// there. All others are told there only when they are asked for.
const anywhereSuite = "anywhere"

// hoursSuite needs hours to pass, and nothing else.
const hoursSuite = "hours"

// runsByDefault says whether a story is told at the place if nobody asks for one.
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

// canRun says whether a story can be told at the place at all.
func canRun(environment string, fix fixture) bool {
	switch environment {
	case OnNamed:
		return !fix.Crossplane && fix.ExclusiveReason == ""
	case OnNode:
		return !fix.Crossplane || fix.Pods != ""
	default:
		return fix.Pods != onlyAsPods
	}
}

// choose finds the stories to tell.
func (r *run) choose() ([]testCase, error) {
	if !slices.Contains(Environments, r.On) {
		return nil, fmt.Errorf("there is no place %q to tell stories in; there are %q", r.On, Environments)
	}
	if r.Stories != "" {
		var err error
		if r.Stories, err = filepath.Abs(r.Stories); err != nil {
			return nil, fmt.Errorf("cannot find the stories: %w", err)
		}
	}
	found, err := findIn(r.testsDir(), r.Selected)
	longestFirst(found)
	if err != nil || r.Stories != "" {
		return found, err
	}
	var chosen []testCase
	var left strings.Builder
	for _, s := range found {
		fix, err := loadFixture(r.Root, s)
		if err != nil {
			return nil, err
		}
		switch {
		case canRun(r.On, fix) && (r.Selected != "" || runsByDefault(r.On, s, fix)):
			chosen = append(chosen, s)
		case r.On == OnNamed && fix.ExclusiveReason != "":
			_, _ = fmt.Fprintf(&left, "\n  %s: %s", s, fix.ExclusiveReason)
		}
	}
	switch {
	case len(chosen) == 0:
		return nil, fmt.Errorf("what is selected cannot be told here: choose another place with --on, of %q%s", Environments, &left)
	case left.Len() > 0 && r.Selected != "":
		_, _ = fmt.Fprintf(r.Out, "These cannot be told in a cluster of yours, and are left out:%s\n", &left)
	}
	return chosen, nil
}

// skip removes the test cases that Skipped names. An unknown name is an error.
func (r *run) skip(chosen []testCase) ([]testCase, error) {
	if r.Skipped == "" {
		return chosen, nil
	}
	skipped, err := findIn(r.testsDir(), r.Skipped)
	if err != nil {
		return nil, fmt.Errorf("invalid --skip: %w", err)
	}
	var kept []testCase
	for _, s := range chosen {
		if !slices.Contains(skipped, s) {
			kept = append(kept, s)
			continue
		}
		fix, err := loadFixture(r.Root, s)
		if err != nil {
			return nil, err
		}
		// Crossplane cases run in another process and do not add to r.asked.
		r.partialAudit = r.partialAudit || !fix.Crossplane
	}
	if len(kept) == 0 {
		return nil, fmt.Errorf("--skip=%s leaves no test case to run", r.Skipped)
	}
	return kept, nil
}

// longestFirst puts those that wait for minutes to pass before those that do not.
func longestFirst(testCases []testCase) {
	rank := func(s testCase) int {
		if s.suite == nodeSuite {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(testCases, func(a, b testCase) int { return rank(a) - rank(b) })
}

// dispatch tells the story where it is to be told.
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

// buildFor makes what Crossplane's part of a story needs while there is a network:
// in a realm there is none.
func (r *run) buildFor(ctx context.Context, s testCase, out io.Writer) error {
	fix, err := loadFixture(r.Root, s)
	if err != nil || !fix.Crossplane {
		return err
	}
	return fix.build(ctx, r.Root, out)
}
