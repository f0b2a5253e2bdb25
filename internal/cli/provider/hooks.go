package provider

import (
	"context"
	"fmt"
	"io"
	"os"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/install"
)

const applyCRDsUsage = `provider-finops apply-crds DIR

Creates or updates the CRD in each *.yaml file of DIR. The Helm chart runs it
before an install or upgrade.

Uses KUBECONFIG or the pod's ServiceAccount.

`

const removeFinalizersUsage = `provider-finops remove-finalizers

Removes the provider's finalizers from all Subscriptions and Offerings, so that
they do not block deletion once the provider is uninstalled. Stop the controller
first, or it adds them back. The Helm chart runs it after an uninstall.

It ends no Subscription. One that was already deleted disappears, and gets its
last charges when a charge collector next runs.

Uses KUBECONFIG or the pod's ServiceAccount.

`

// hookRate limits the objects that a Helm hook changes per second.
const hookRate = 500

func applyCRDs(ctx context.Context, args []string, _ func(string) string, stdout, stderr io.Writer) int {
	set := commandFlags("apply-crds", applyCRDsUsage)
	if code, done := parseCommand(set, args, 1, 1, stdout, stderr); done {
		return code
	}
	return runHook(stderr, func(c client.Client) error { return install.ApplyCRDs(ctx, c, os.DirFS(set.Arg(0)), stdout) })
}

func removeFinalizers(ctx context.Context, args []string, _ func(string) string, stdout, stderr io.Writer) int {
	if code, done := parseCommand(commandFlags("remove-finalizers", removeFinalizersUsage), args, 0, 0, stdout, stderr); done {
		return code
	}
	return runHook(stderr, func(c client.Client) error { return install.RemoveFinalizers(ctx, c, stdout) })
}

// runHook calls hook with a Kubernetes client and returns the exit code.
func runHook(stderr io.Writer, hook func(client.Client) error) int {
	cfg, err := newRESTConfig(hookRate)
	if err != nil {
		return exitFailure(stderr, err)
	}
	cfg.WarningHandler = rest.NewWarningWriter(stderr, rest.WarningWriterOptions{Deduplicate: true})
	c, err := client.New(cfg, client.Options{})
	if err != nil {
		return exitFailure(stderr, fmt.Errorf("cannot create the Kubernetes client: %w", err))
	}
	if err := hook(c); err != nil {
		return exitFailure(stderr, err)
	}
	return 0
}
