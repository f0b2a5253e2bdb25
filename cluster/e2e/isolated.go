package e2e

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/isolation"
)

// reexecIsolated runs a Crossplane test case in a child harness in a new network namespace.
func (r *run) reexecIsolated(ctx context.Context, s testCase, fix fixture, dir string, out io.Writer) error {
	if err := fix.build(ctx, r.Root, out); err != nil {
		return err
	}
	if err := fix.buildPackages(ctx, r.Root, "", dir, out); err != nil {
		return err
	}
	cmd, err := isolation.Command(ctx, "test-case", "--dir="+dir, "--tests="+r.Tests, "--binary="+r.binary, s.String())
	if err != nil {
		return err
	}
	cmd.Stdout = out
	cmd.Stderr = out
	return isolation.Explain(cmd.Run())
}

// RunCase is RunCaseIsolated for one of the project's test cases, given as suite/name.
func RunCase(ctx context.Context, root, dir, binary, name string, out io.Writer) error {
	return RunCaseIsolated(ctx, Options{Root: root, Selected: name, Out: out}, dir, binary)
}

// RunCaseIsolated runs the single test case o.Selected in the current isolated
// network namespace. Run prepares dir and binary.
func RunCaseIsolated(ctx context.Context, o Options, dir, binary string) error {
	o.On = OnControlPlane
	r, s, err := childRun(o, dir, binary)
	if err != nil {
		return err
	}
	if err := isolation.Open(crossplane.ServiceNetwork); err != nil {
		return err
	}
	return r.runOnControlPlane(ctx, s, dir, o.Out)
}

// childRun returns the run and the only test case of a re-executed harness.
func childRun(o Options, dir, binary string) (*run, testCase, error) {
	found, err := findIn(o.testsDir(), o.Selected)
	if err != nil {
		return nil, testCase{}, err
	}
	if len(found) != 1 {
		return nil, testCase{}, fmt.Errorf("%q must match exactly one test case", o.Selected)
	}
	harness, err := os.Executable()
	if err != nil {
		return nil, testCase{}, fmt.Errorf("cannot find the harness executable: %w", err)
	}
	return &run{Options: o, dir: dir, harness: harness, binary: binary}, found[0], nil
}
