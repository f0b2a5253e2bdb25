package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/deployed"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/testbed"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// DatabaseVariable holds the DSN of the provider's database in an existing
// cluster, as reachable from this host. Test cases that query the database require
// it.
const DatabaseVariable = "FINOPS_TEST_DATABASE"

// namespacePrefix starts the name of each test namespace.
const namespacePrefix = "finops-story-"

// runOnNamedCluster runs the test case in the cluster of FINOPS_TEST_KUBECONFIG.
func (r *run) runOnNamedCluster(ctx context.Context, s testCase, dir string, out io.Writer) error {
	kubeconfig := os.Getenv(testbed.KubeconfigVariable)
	if kubeconfig == "" {
		return fmt.Errorf("cannot run tests in an existing cluster: %s is not set", testbed.KubeconfigVariable)
	}
	kubeconfig, err := filepath.Abs(kubeconfig)
	if err != nil {
		return fmt.Errorf("cannot find the kubeconfig: %w", err)
	}
	return r.runInExistingCluster(ctx, s, kubeconfig, dir, out)
}

// runInExistingCluster runs the test case in a new namespace, then restores the
// controller's settings and deletes the namespace. The deletion completes once the
// charge CostJob has billed the Subscriptions' last hour and removed their
// finalizers.
func (r *run) runInExistingCluster(ctx context.Context, s testCase, kubeconfig, dir string, out io.Writer) error {
	tools, err := toolbox.Open(ctx, r.Root, out, toolbox.Kuttl...)
	if err != nil {
		return err
	}
	kubectl := product.Kubectl{Path: tools.Path("kubectl"), Kubeconfig: kubeconfig, Cache: filepath.Join(dir, "kubectl-cache"), Dir: r.Root}
	p := deployed.NewExisting(kubectl, r.Root, dir)
	if err := p.Discover(ctx); err != nil {
		return err
	}
	defer p.Stop()
	namespace := fmt.Sprintf("%s%s-%08x", namespacePrefix, s.name, rand.Uint32())
	if _, err := kubectl.Run(ctx, "create", "namespace", namespace); err != nil {
		return err
	}
	dsn := os.Getenv(DatabaseVariable)
	env := []string{"KUBECONFIG=" + kubeconfig, "KUBECACHEDIR=" + kubectl.Cache, "DSN=" + dsn, "POSTGRES_CONNECTION_STRING=" + dsn, "PSQL=psql"}
	runTest := func() error { return r.serve(ctx, s, dir, out, p, tools, env, "--namespace="+namespace) }
	var runErr error
	if !r.builtin() {
		runErr = runTest()
	} else {
		runErr = r.runBuiltinCase(ctx, s, p, namespace, runTest)
	}

	ctx = context.WithoutCancel(ctx) // Clean up even after an interrupt.
	restored := p.Restore(ctx)
	_, deleted := kubectl.Run(ctx, "delete", "namespace", namespace, "--wait=false")
	if deleted == nil {
		_, _ = fmt.Fprintf(out, "namespace %s is terminating; its Subscriptions are released by the first charge run after this hour\n", namespace)
	}
	return errors.Join(runErr, restored, deleted)
}

// runBuiltinCase runs one of the project's test cases, with simulated time if it
// needs it. It removes objects outside the test namespace before the caller
// restores the clock.
func (r *run) runBuiltinCase(ctx context.Context, s testCase, p *deployed.Existing, namespace string, runTest func() error) error {
	before, err := takeSnapshot(ctx, p.Kubectl)
	if err != nil {
		return err
	}
	if !r.usesWallClock(s) {
		if err := p.MoveTo(ctx, startTime); err != nil {
			return err
		}
	}
	runErr := runTest()
	return errors.Join(runErr, before.cleanUp(context.WithoutCancel(ctx), namespace))
}
