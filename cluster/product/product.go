// Package product builds provider-finops and runs it as local processes against a
// test cluster: the controller continuously, and collectors on demand with the
// args and env of their CronJobs.
//
// Time is simulated. Changing it restarts the controller with a new
// --clock-offset, which later collector runs and the replay server also use.
package product

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
	"github.com/provider-finops/provider-finops/cluster/process"
)

const (
	readyTimeout = 3 * time.Minute
	stopGrace    = 20 * time.Second
)

// The OpenCost Deployment that the controller is configured with.
const (
	OpenCostNamespace  = "opencost"
	OpenCostDeployment = "opencost"
	image              = "provider-finops:test" // Referenced by CronJobs, but never run.
)

// The controller's namespace and ServiceAccount in the plain manifests.
const (
	Namespace = "finops-operator-system"
	account   = "finops-operator-controller-manager"
)

// A Product is a provider binary and its connection settings. Create it with New.
type Product struct {
	supervisor

	Binary   string
	DSN      string  // Connection string of the provider's database.
	OpenCost string  // Base URL.
	Kubectl  Kubectl // Has admin credentials.
	Logs     string  // Directory for the logs of the controller and of each run.
	Webhooks *Webhooks

	// Prometheus is a base URL, or empty if there is no Prometheus.
	Prometheus string

	// Credentials returns the path of a ServiceAccount's kubeconfig, so that each
	// process runs with its production RBAC permissions.
	Credentials func(ctx context.Context, namespace, account string) (string, error)

	// Namespace and Account identify the controller's ServiceAccount.
	Namespace, Account string

	mu          sync.Mutex // Held while the controller is stopped and started.
	uninstalled bool       // If set, MoveTo only changes the clock.

	flags     []string     // Extra controller flags.
	variables []string     // NAME=value overrides of the controller's environment.
	offset    atomic.Int64 // Simulated time minus wall time, in nanoseconds.
}

// New returns a Product that writes its logs into the directory.
func New(logs string) *Product {
	return &Product{Logs: logs, Namespace: Namespace, Account: account, supervisor: newSupervisor()}
}

// Now returns the simulated time.
func (p *Product) Now() time.Time { return time.Now().UTC().Add(p.clockOffset()) }

// MoveTo sets the simulated time and starts or restarts the controller.
func (p *Product) MoveTo(ctx context.Context, at time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stop()
	p.offset.Store(int64(time.Until(at)))
	if p.uninstalled {
		return nil
	}
	return p.start(ctx)
}

// Install starts the controller at the current simulated time and undoes Uninstall.
func (p *Product) Install(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stop()
	p.uninstalled = false
	return p.start(ctx)
}

// Uninstall stops the controller until the next Install.
func (p *Product) Uninstall() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stop()
	p.uninstalled = true
}

func (p *Product) start(ctx context.Context) error {
	kubeconfig, err := p.Credentials(ctx, p.Namespace, p.Account)
	if err != nil {
		return err
	}
	return p.launch(ctx, process.Spec{
		Name: "controller", Path: p.Binary, LogDir: p.Logs,
		Args: append([]string{p.clockFlag()}, p.flags...), Env: p.controllerEnvironment(kubeconfig),
	}, p.Webhooks)
}

// Configure restarts the controller with --flag=value and NAME=value settings.
// They replace those of earlier calls and persist across MoveTo.
func (p *Product) Configure(ctx context.Context, settings []string) error {
	flags, variables, err := splitSettings(settings)
	if err != nil {
		return err
	}
	p.flags = flags
	p.variables = variables
	return p.MoveTo(ctx, p.Now())
}

func splitSettings(settings []string) (flags, variables []string, _ error) {
	for _, s := range settings {
		switch {
		case strings.HasPrefix(s, "--"):
			flags = append(flags, s)
		case strings.Contains(s, "="):
			variables = append(variables, s)
		default:
			return nil, nil, fmt.Errorf("invalid setting %q: want --flag=value or NAME=value", s)
		}
	}
	return flags, variables, nil
}

// Failed receives an error if the controller exits unexpectedly after becoming ready.
func (p *Product) Failed() <-chan error { return p.failed }

// Stop stops the controller, if it runs.
func (p *Product) Stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stop()
}

func (p *Product) clockOffset() time.Duration { return time.Duration(p.offset.Load()) }

const clockFlag = "--clock-offset="

func (p *Product) clockFlag() string { return clockFlag + p.clockOffset().String() }

// withClockOffset replaces the offset in args, which may be stale, with the current one.
func (p *Product) withClockOffset(args []string) []string {
	args = slices.DeleteFunc(slices.Clone(args), func(a string) bool { return strings.HasPrefix(a, clockFlag) })
	return append(args, p.clockFlag())
}

func (p *Product) controllerEnvironment(kubeconfig string) []string {
	always := append(cleanEnvironment(),
		p.Webhooks.variable(),
		"KUBECONFIG="+kubeconfig,
		"POD_NAMESPACE="+p.Namespace,
		"POSTGRES_CONNECTION_STRING="+p.DSN,
		"OPENCOST_CONNECTION_STRING="+p.OpenCost,
		"OPENCOST_DEPLOYMENT_NAME="+OpenCostDeployment,
		"OPENCOST_DEPLOYMENT_NAMESPACE="+OpenCostNamespace,
		"OPERATOR_IMAGE="+image,
	)
	if p.Prometheus != "" {
		always = append(always, prometheus.ProviderVariable+"="+p.Prometheus)
	}
	return append(always, p.variables...) // The last value of a variable wins.
}

// cleanEnvironment returns a minimal environment, so that the developer's
// variables cannot point the provider at another cluster or database.
func cleanEnvironment() []string {
	var env []string
	for _, name := range []string{"PATH", "HOME", "TMPDIR", "GOCOVERDIR"} {
		if value, ok := os.LookupEnv(name); ok {
			env = append(env, name+"="+value)
		}
	}
	return env
}
