package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/deployed"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/node"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// An Image is a container image name and the archive that nodes import it from.
type Image struct{ Name, Archive string }

// recordedBefore is how far in the past the fake OpenCost server's cycle of
// recorded hourly responses begins, in test cases that use the real time.
const recordedBefore = 5 * time.Hour

// cleanupTimeout bounds the deletion of test objects, including their finalizers.
// The namespace controller retries only every few seconds.
const cleanupTimeout = 5 * time.Minute

// reexecOnNode runs the test case in a child harness in new Linux namespaces.
func (r *run) reexecOnNode(ctx context.Context, s testCase, dir string, out io.Writer) error {
	return namespaces.Run(ctx, []string{
		"node-test-case", "--dir=" + dir, "--tests=" + r.Tests, "--binary=" + r.binary,
		"--image=" + r.Image.Name, "--archive=" + r.Image.Archive, s.String(),
	}, out, out)
}

// RunCaseOnNode runs the single test case o.Selected on a node in the current
// Linux namespaces. Run prepares dir, binary and the image.
func RunCaseOnNode(ctx context.Context, o Options, dir, binary string) error {
	o.On = OnNode
	r, s, err := childRun(o, dir, binary)
	if err != nil {
		return err
	}
	return r.runOnNode(ctx, s, dir, o.Out)
}

// runOnNode starts a cluster with a node, deploys the provider and runs the test
// case.
func (r *run) runOnNode(ctx context.Context, s testCase, dir string, out io.Writer) (err error) {
	fix, err := loadFixture(r.testsDir(), s)
	if err != nil {
		return err
	}
	if fix.Crossplane {
		return r.runPackageOnNode(ctx, s, fix, dir, out)
	}
	p := &deployed.Product{Root: r.Root, Dir: dir, Image: r.Image.Name}
	inst, err := installation.Start(ctx, installation.Options{
		Root: r.Root, Dir: dir, Programs: toolbox.Kuttl, Anchor: r.anchor(s), Now: p.Now, Binary: r.binary,
		Node: true, Still: !r.usesWallClock(s), Prometheus: fix.Prometheus, Progress: out,
	})
	if err != nil {
		return err
	}
	defer inst.Stop()
	if err := inst.Testbed.Node.Import(ctx, r.Image.Archive); err != nil {
		return err
	}
	p.Kubectl = inst.Product.Kubectl
	p.DSN = inst.Psql.DSN
	p.OpenCost = inst.Testbed.OpenCost
	p.Prometheus = inst.Testbed.Prometheus
	defer p.Stop()
	if !r.usesWallClock(s) {
		p.SetTime(startTime)
	}
	installing := time.Now()
	if err := p.Install(ctx, r.binary); err != nil {
		return err
	}
	_, _ = fmt.Fprintf(out, "installed after %s\n", time.Since(installing).Round(100*time.Millisecond))
	api, stopAPI, err := fix.startBillingAPI(ctx, inst.Product, r.Image.Name)
	defer stopAPI()
	if err != nil {
		return err
	}
	runTest := func() error {
		env := append(inst.Testbed.Environment(), databaseVariables(inst.Psql)...)
		return r.serve(ctx, s, dir, out, p, inst.Testbed.Tools, append(env, api, "IMAGE="+r.Image.Name, "CONTAINERD="+node.Socket()))
	}
	if r.builtin() && s.suite == anywhereSuite {
		runTest = func() error { return r.simulateExistingCluster(ctx, s, p, dir, out) }
	}
	runErr := runTest()
	return errors.Join(runErr, r.audit.check(filepath.Join(dir, controlplane.AuditLog)))
}

// simulateExistingCluster runs the test case as if in a user's existing cluster,
// then checks that no test namespace is left behind. That takes the next hour's
// CostJob runs, which bill the deleted Subscriptions and remove their finalizers.
func (r *run) simulateExistingCluster(ctx context.Context, s testCase, p *deployed.Product, dir string, out io.Writer) error {
	if _, err := p.Kubectl.Run(ctx, "apply", "-f", "examples/collectors"); err != nil {
		return err
	}
	if err := p.WaitForCronJobs(ctx); err != nil {
		return err
	}
	users := filepath.Join(dir, "user") // Keeps the installation's files out of the test's reach.
	if err := os.Mkdir(users, 0o755); err != nil {
		return fmt.Errorf("cannot create a directory for the user: %w", err)
	}
	if err := r.runInExistingCluster(ctx, s, p.Kubectl.Kubeconfig, users, out); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, cleanupTimeout)
	defer cancel()
	err := process.WaitFor(ctx, "the test's Subscriptions to deactivate", func(ctx context.Context) error { return checkDeactivated(ctx, p.Kubectl) })
	if err != nil {
		return err
	}
	if _, _, err := p.NextHour(ctx); err != nil {
		return err
	}
	if err := requeueNamespaces(ctx, p.Kubectl); err != nil {
		return err
	}
	return process.WaitFor(ctx, "the test namespaces to be deleted", func(ctx context.Context) error {
		names, err := p.Kubectl.Run(ctx, "get", "namespaces", "--output=name")
		if strings.Contains(names, namespacePrefix) {
			return fmt.Errorf("remaining namespaces: %s", strings.Fields(names))
		}
		return err
	})
}

// requeueNamespaces annotates the test namespaces to bypass the namespace
// controller's backoff of up to a minute.
func requeueNamespaces(ctx context.Context, kubectl product.Kubectl) error {
	names, err := kubectl.Run(ctx, "get", "namespaces", "--output=name")
	for name := range strings.FieldsSeq(names) {
		if strings.Contains(name, namespacePrefix) {
			_, _ = kubectl.Run(ctx, "annotate", name, "finops.test/requeue=true") // It may already be deleted.
		}
	}
	return err
}

// checkDeactivated returns nil once all Subscriptions are deactivated. Advancing
// the clock earlier would move a pending deactivation into the next hour.
func checkDeactivated(ctx context.Context, kubectl product.Kubectl) error {
	var list struct {
		Items []struct {
			Metadata struct{ Name string }
			Status   struct{ DeactivatedAt string }
		}
	}
	if err := kubectl.Get(ctx, &list, "subscriptions.finops.stakater.com", "--all-namespaces"); err != nil {
		return err
	}
	for _, s := range list.Items {
		if s.Status.DeactivatedAt == "" {
			return fmt.Errorf("%s is still active", s.Metadata.Name)
		}
	}
	return nil
}

// usesWallClock reports whether the test case starts without a clock offset, as it
// must if it relies on CronJobs firing or may not change the clock.
func (r *run) usesWallClock(s testCase) bool {
	return r.builtin() && (s.suite == nodeSuite || s.suite == packageSuite || s.suite == anywhereSuite || s.suite == hoursSuite)
}

// anchor returns the hour at which the cycle of recorded OpenCost responses
// begins.
func (r *run) anchor(s testCase) time.Time {
	if r.usesWallClock(s) {
		return time.Now().Truncate(time.Hour).Add(-recordedBefore)
	}
	return startTime
}
