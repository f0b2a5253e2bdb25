package e2e

import (
	"context"
	"errors"
	"io"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/crossplane"
	"github.com/provider-finops/provider-finops/cluster/deployed"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// packageSuite tests the Crossplane package.
const packageSuite = "package"

// runPackageOnNode runs a kuttl test case in which Crossplane deploys the provider
// as a pod. It starts a cluster with a node and no CronJob controller (Still), and
// pushes the package to a local registry, from which containerd pulls it. It also
// fails if RBAC denied a request by the provider.
func (r *run) runPackageOnNode(ctx context.Context, s testCase, fix fixture, dir string, out io.Writer) error {
	p := deployed.NewPackaged(r.Root, dir, crossplane.Reference(crossplane.Package, packageVersions[0]))
	inst, err := installation.Start(ctx, installation.Options{
		Root: r.Root, Dir: dir, Programs: toolbox.Kuttl, Anchor: r.anchor(s), Now: p.Now, Binary: r.binary,
		Node: true, Still: true, Prometheus: fix.Prometheus, Progress: out, // Test steps start the Jobs.
	})
	if err != nil {
		return err
	}
	defer inst.Stop()
	p.Kubectl = inst.Product.Kubectl
	p.DSN = inst.Psql.DSN
	p.OpenCost = inst.Testbed.OpenCost
	p.Prometheus = inst.Testbed.Prometheus
	defer p.Stop()
	if !r.usesWallClock(s) {
		p.SetTime(startTime)
	}
	if err := fix.buildPackages(ctx, r.Root, r.Image.Archive, dir, out); err != nil {
		return err
	}
	fix.Runtime = crossplane.Deployment
	if err := fix.startCrossplane(ctx, r.Root, dir, inst, out); err != nil {
		return err
	}
	if fix.Installed {
		if err := p.Install(ctx); err != nil {
			return err
		}
	}
	if fix.Installed && fix.Catalog != "" {
		if err := inst.InstallCatalogPackage(ctx, packageVersions[0]); err != nil {
			return err
		}
	}
	more, err := fix.variables(ctx, r.Root, out)
	if err != nil {
		return err
	}
	env := append(inst.Environment(), databaseVariables(inst.Psql)...)
	env = append(append(env, more...), "PACKAGE="+p.Package, "OPENCOST="+p.OpenCost)
	runErr := r.serve(ctx, s, dir, out, inst.ControlTargetFor(p), inst.Testbed.Tools, env)
	return errors.Join(runErr, r.audit.check(filepath.Join(dir, controlplane.AuditLog)))
}
