package provider

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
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

const selectDatabaseUsage = `provider-finops select-database [--confirmed] NAMESPACE chart|external

Records which database a Helm release uses, and generates the password of the
chart's own. The Helm chart runs it before an install, upgrade or rollback.

If the cluster has Subscriptions, a change of the database needs --confirmed.

Uses KUBECONFIG or the pod's ServiceAccount.

`

const collectUsage = `provider-finops collect [--set NAME] NAMESPACE COSTJOB...

Runs the CostJobs once, in order, unless all of them have succeeded before. The
Helm chart runs it after an install or upgrade.

Uses KUBECONFIG or the pod's ServiceAccount.

`

// maxCollectors counts those for allocations, meters and charges.
const maxCollectors = 3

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

func selectDatabase(ctx context.Context, args []string, _ func(string) string, stdout, stderr io.Writer) int {
	set := commandFlags("select-database", selectDatabaseUsage)
	confirmed := set.Bool("confirmed", false, "allow a change of the database")
	if code, done := parseCommand(set, args, 2, 2, stdout, stderr); done {
		return code
	}
	s := install.Selection{Namespace: set.Arg(0), Database: install.Database(set.Arg(1)), Confirmed: *confirmed}
	if s.Database != install.ChartDatabase && s.Database != install.ExternalDatabase {
		return exitUsage(stderr, fmt.Errorf("the database must be %s or %s, not %q", install.ChartDatabase, install.ExternalDatabase, s.Database))
	}
	return runHook(stderr, func(c client.Client) error { return install.SelectDatabase(ctx, c, s, stdout) })
}

func collect(ctx context.Context, args []string, _ func(string) string, stdout, stderr io.Writer) int {
	set := commandFlags("collect", collectUsage)
	subscriptionSet := set.String("set", "", "SubscriptionSet whose Subscriptions to wait for")
	if code, done := parseCommand(set, args, 2, 1+maxCollectors, stdout, stderr); done {
		return code
	}
	r := install.FirstRun{Namespace: set.Arg(0), CostJobs: set.Args()[1:], Set: *subscriptionSet, Clock: clock.RealClock{}}
	return runHook(stderr, func(c client.Client) error { return install.Collect(ctx, c, r, stdout) })
}

// runHook calls hook with a Kubernetes client and returns the exit code.
func runHook(stderr io.Writer, hook func(client.Client) error) int {
	cfg, err := newRESTConfig(hookRate)
	if err != nil {
		return exitFailure(stderr, err)
	}
	cfg.WarningHandler = rest.NewWarningWriter(stderr, rest.WarningWriterOptions{Deduplicate: true})
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return exitFailure(stderr, err)
	}
	c, err := client.New(cfg, client.Options{Scheme: scheme})
	if err != nil {
		return exitFailure(stderr, fmt.Errorf("cannot create the Kubernetes client: %w", err))
	}
	if err := hook(c); err != nil {
		return exitFailure(stderr, err)
	}
	return 0
}
