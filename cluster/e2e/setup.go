package e2e

import (
	"context"
	"io"

	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// prepare sets up the cluster that the fixture (a test case's fixture.json) asks
// for, with the provider from plain manifests or as a Crossplane package. It sets
// the simulated clock to startTime. Without Crossplane, the CRDs must be installed.
func (fix *fixture) prepare(ctx context.Context, root, dir string, inst *installation.Installation, out io.Writer) error {
	if fix.Crossplane {
		return fix.preparePackage(ctx, root, dir, inst, out)
	}
	if err := inst.Product.MoveTo(ctx, startTime); err != nil {
		return err
	}
	if err := inst.RegisterWebhooks(ctx); err != nil || fix.Catalog == "" {
		return err
	}
	return inst.AddCatalog(ctx, fix.CatalogFlags, out)
}

func (fix *fixture) preparePackage(ctx context.Context, root, dir string, inst *installation.Installation, out io.Writer) error {
	if err := fix.startCrossplane(ctx, root, dir, inst, out); err != nil {
		return err
	}
	if err := inst.Product.MoveTo(ctx, startTime); err != nil || !fix.Installed { // Only sets the clock until the package is installed.
		return err
	}
	if err := inst.InstallPackage(ctx, packageVersions[0]); err != nil || fix.Catalog == "" {
		return err
	}
	return inst.InstallCatalogPackage(ctx, packageVersions[0])
}

// startCrossplane starts Crossplane and pushes the provider packages without
// installing them. It also serves composition functions: the user's binaries and,
// if fix.Functions is set, the harness's stand-ins for those that the examples
// use.
func (fix *fixture) startCrossplane(ctx context.Context, root, dir string, inst *installation.Installation, out io.Writer) error {
	o := crossplane.Options{Root: root, Runtime: fix.Runtime, Activate: fix.Activate, Progress: out}
	var err error
	if o.FunctionBinaries, err = fix.findFunctions(); err != nil {
		return err
	}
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
	if fix.Catalog != "" {
		if err := xp.Push(ctx, catalogPackageFile(dir), crossplane.CatalogPackage, packageVersions[0]); err != nil {
			return err
		}
		if err := inst.AddCatalog(ctx, fix.CatalogFlags, out); err != nil {
			return err
		}
	}
	switch {
	case !fix.Functions && len(fix.FunctionBinaries) == 0:
		return nil
	case !fix.Functions:
		return inst.ServeFunctions(ctx, "") // Without stand-ins.
	}
	function, err := toolbox.Function(ctx, root, out)
	if err != nil {
		return err
	}
	return inst.ServeFunctions(ctx, function.Path("function"))
}

// variables returns the fixture's extra environment for test steps.
func (fix *fixture) variables(ctx context.Context, root string, out io.Writer) ([]string, error) {
	if !fix.Crossplane {
		return nil, nil
	}
	pkgtool, err := toolbox.Pkgtool(ctx, root, out)
	env := append(make([]string, 0, 2), "PKGTOOL="+pkgtool.Path("pkgtool"))
	if err != nil || !fix.Functions || fix.WithoutCLI {
		return env, err
	}
	cli, err := toolbox.CrossplaneCLI(ctx, root, out)
	return append(env, "CROSSPLANE="+cli.Path("crossplane")), err
}

// build builds the fixture's tools. It needs network access.
func (fix *fixture) build(ctx context.Context, root string, out io.Writer) error {
	if _, err := fix.findFunctions(); err != nil { // Fail before the slow builds.
		return err
	}
	if _, err := crossplane.FindTools(ctx, root, out); err != nil || !fix.Functions {
		return err
	}
	if _, err := toolbox.Function(ctx, root, out); err != nil || fix.WithoutCLI {
		return err
	}
	_, err := toolbox.CrossplaneCLI(ctx, root, out)
	return err
}
