package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/isolation"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// fixtureFile configures the initial cluster of a test case or suite. Without it,
// the provider is installed from the plain manifests.
const fixtureFile = "world.json"

// A fixture describes the cluster that a test case starts with.
type fixture struct {
	// Crossplane starts Crossplane, with packageVersions in its registry. The provider
	// then runs only as a package.
	Crossplane bool `json:"crossplane"`

	// Runtime is the package runtime. It defaults to External and is always Deployment
	// on a node.
	Runtime string `json:"runtime"`

	// Activate is the pattern of kinds to activate at startup, such as "*".
	Activate string `json:"activate"`

	// Functions serves stand-ins for the examples' composition functions and sets
	// CROSSPLANE to the path of the Crossplane CLI.
	Functions bool `json:"functions"`

	// WithoutCLI leaves CROSSPLANE unset, which saves building the CLI.
	WithoutCLI bool `json:"withoutCLI"`

	// Pods is "also" or "only" if a Crossplane test case can or must run on a node.
	Pods string `json:"pods"`

	// Installed installs the package and waits for its CRDs.
	Installed bool `json:"installed"`

	// ExclusiveReason, if set, explains why the test case needs a dedicated cluster.
	ExclusiveReason string `json:"own"`
}

// Values of fixture.Pods.
const (
	alsoAsPods = "also"
	onlyAsPods = "only"
)

// loadFixture reads the test case's fixture, falling back to its suite's.
func loadFixture(root string, s testCase) (fix fixture, err error) {
	for _, dir := range []string{filepath.Join(s.suite, s.name), s.suite} {
		text, err := os.ReadFile(filepath.Join(root, suites, dir, fixtureFile))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			err = json.Unmarshal(text, &fix)
		}
		if err != nil {
			return fix, fmt.Errorf("cannot read the fixture of test case %s: %w", s, err)
		}
		return fix, nil
	}
	return fix, nil
}

// prepare installs the provider and sets the clock to startTime.
func (fix fixture) prepare(ctx context.Context, root, dir string, inst *installation.Installation, out io.Writer) error {
	if fix.Crossplane {
		return fix.preparePackage(ctx, root, dir, inst, out)
	}
	if err := inst.InstallCRDsAndRBAC(ctx); err != nil {
		return err
	}
	if err := inst.Product.MoveTo(ctx, startTime); err != nil {
		return err
	}
	return inst.RegisterWebhooks(ctx)
}

func (fix fixture) preparePackage(ctx context.Context, root, dir string, inst *installation.Installation, out io.Writer) error {
	if err := fix.startCrossplane(ctx, root, dir, inst, out); err != nil {
		return err
	}
	if err := inst.Product.MoveTo(ctx, startTime); err != nil || !fix.Installed { // Only sets the clock until the package is installed.
		return err
	}
	return inst.InstallPackage(ctx, packageVersions[0])
}

// startCrossplane starts Crossplane and pushes the packages without installing them.
func (fix fixture) startCrossplane(ctx context.Context, root, dir string, inst *installation.Installation, out io.Writer) error {
	o := crossplane.Options{Root: root, Runtime: fix.Runtime, Activate: fix.Activate, Progress: out}
	if fix.Functions {
		o.Functions = crossplane.FunctionAddresses()
	}
	xp, err := inst.StartCrossplane(ctx, o)
	if err != nil {
		return err
	}
	for _, version := range packageVersions {
		if err := xp.Push(ctx, packageFile(dir, version), crossplane.Package, version); err != nil {
			return err
		}
	}
	if !fix.Functions {
		return nil
	}
	function, err := toolbox.Function(ctx, root, out)
	if err != nil {
		return err
	}
	return inst.ServeFunctions(ctx, function.Path("function"))
}

// variables returns the fixture's extra environment for test steps.
func (fix fixture) variables(ctx context.Context, root string, out io.Writer) ([]string, error) {
	if !fix.Functions || fix.WithoutCLI {
		return nil, nil
	}
	cli, err := toolbox.CrossplaneCLI(ctx, root, out)
	return []string{"CROSSPLANE=" + cli.Path("crossplane")}, err
}

// build builds the fixture's tools. It needs network access.
func (fix fixture) build(ctx context.Context, root string, out io.Writer) error {
	if _, err := crossplane.FindTools(ctx, root, out); err != nil || !fix.Functions {
		return err
	}
	if _, err := toolbox.Function(ctx, root, out); err != nil || fix.WithoutCLI {
		return err
	}
	_, err := toolbox.CrossplaneCLI(ctx, root, out)
	return err
}

// reexecIsolated runs a Crossplane test case in a child harness in a new network namespace.
func (r *run) reexecIsolated(ctx context.Context, s testCase, fix fixture, dir string, out io.Writer) error {
	if err := fix.build(ctx, r.Root, out); err != nil {
		return err
	}
	if err := buildPackages(ctx, r.Root, "", dir, out); err != nil {
		return err
	}
	cmd, err := isolation.Command(ctx, "test-case", "--dir="+dir, "--binary="+r.binary, s.String())
	if err != nil {
		return err
	}
	cmd.Stdout, cmd.Stderr = out, out
	return isolation.Explain(cmd.Run())
}

// RunCase runs one test case, given as suite/name, in the current isolated network
// namespace. Run prepares dir and binary.
func RunCase(ctx context.Context, root, dir, binary, name string, out io.Writer) error {
	found, err := findCases(root, name)
	if err != nil {
		return err
	}
	if len(found) != 1 {
		return fmt.Errorf("%q must match exactly one test case", name)
	}
	if err := isolation.Open(crossplane.ServiceNetwork); err != nil {
		return err
	}
	r := run{Options: Options{Root: root, On: OnControlPlane, Out: out}, binary: binary}
	if r.harness, err = os.Executable(); err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	return r.runOnControlPlane(ctx, found[0], dir, out)
}
