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

// DatabaseVariable names, to stories in a cluster that the user has named, the
// product's own database, as it is reached from here. Stories that look at it
// fail without.
const DatabaseVariable = "FINOPS_TEST_DATABASE"

// namespacePrefix is what the names of the stories' namespaces begin with.
const namespacePrefix = "finops-story-"

// runOnNamedCluster tells the story in the cluster that the user has named.
func (r *run) runOnNamedCluster(ctx context.Context, s testCase, dir string, out io.Writer) error {
	kubeconfig := os.Getenv(testbed.KubeconfigVariable)
	if kubeconfig == "" {
		return fmt.Errorf("cannot tell stories in a cluster of yours: %s names none", testbed.KubeconfigVariable)
	}
	kubeconfig, err := filepath.Abs(kubeconfig)
	if err != nil {
		return fmt.Errorf("cannot find the kubeconfig: %w", err)
	}
	return r.runInExistingCluster(ctx, s, kubeconfig, dir, out)
}

// runInExistingCluster tells the story in somebody's cluster, in a namespace of its own.
// What the story has done to the controller's flags and clock is undone at its
// end, and the namespace deleted: it goes by itself, once a charge run has settled
// what was activated in it.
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
	env := []string{"KUBECONFIG=" + kubeconfig, "KUBECACHEDIR=" + kubectl.Cache, "DSN=" + os.Getenv(DatabaseVariable), "PSQL=psql"}
	runTest := func() error { return r.serve(ctx, s, dir, out, p, tools, env, "--namespace="+namespace) }
	var runErr error
	if r.Stories != "" {
		runErr = runTest()
	} else {
		runErr = runBuiltinCase(ctx, s, p, namespace, runTest)
	}

	ctx = context.WithoutCancel(ctx) // Told to stop, we tidy up all the same.
	restored := p.Restore(ctx)
	_, deleted := kubectl.Run(ctx, "delete", "namespace", namespace, "--wait=false")
	if deleted == nil {
		_, _ = fmt.Fprintf(out, "namespace %s is deleted; what was activated in it stays until its hour is over and a run has charged it\n", namespace)
	}
	return errors.Join(runErr, restored, deleted)
}

// runBuiltinCase sets the clock that one of our own stories may go by, and removes what
// it makes outside of its namespace, before the clock is what it was.
func runBuiltinCase(ctx context.Context, s testCase, p *deployed.Existing, namespace string, runTest func() error) error {
	before, err := takeSnapshot(ctx, p.Kubectl)
	if err != nil {
		return err
	}
	if !usesWallClock(s) {
		if err := p.MoveTo(ctx, startTime); err != nil {
			return err
		}
	}
	runErr := runTest()
	return errors.Join(runErr, before.cleanUp(context.WithoutCancel(ctx), namespace))
}
