// Package testbed starts and stops the components of a test cluster (binaries,
// PostgreSQL, control plane, node, Prometheus and OpenCost replay server) and exposes
// them through environment variables.
//
// Tests roll back migrations and change the active PriceBook, so an existing
// cluster or database is used only if a FINOPS_TEST_ variable selects it.
// KUBECONFIG and other connection strings are ignored.
package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
	"github.com/provider-finops/provider-finops/cluster/node"
	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/replay"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// Environment variables that locate the components. Users may set them, and tests read them.
const (
	PostgresVariable   = "FINOPS_TEST_POSTGRES"   // DSN of a superuser.
	KubeconfigVariable = "FINOPS_TEST_KUBECONFIG" // Path of an admin kubeconfig.
	OpenCostVariable   = "FINOPS_TEST_OPENCOST"   // Base URL.
)

// Parts selects the components to start.
type Parts struct {
	Programs     []string // Toolbox programs, such as toolbox.Envtest.
	Postgres     *postgres.Options
	ControlPlane bool
	Replay       *replay.Options
	Prometheus   bool

	// Node adds a node that runs pods. It requires isolated Linux namespaces (see package
	// namespaces) and implies Fresh. PostgreSQL, Prometheus and the replay server then listen on
	// the node's address.
	Node bool

	// Still disables the CronJob controller, whose pods would run on the node by the wall clock.
	Still bool

	// Borrowed is a running control plane to use instead of starting one. Stop leaves it
	// running. It cannot be combined with Node.
	Borrowed *controlplane.ControlPlane

	// Fresh ignores PostgresVariable and KubeconfigVariable.
	Fresh bool

	Logs string // Directory for control plane and node logs; if empty, Stop removes them.
}

// A Testbed is a set of running components. Fields of other components are zero.
type Testbed struct {
	Tools      toolbox.Toolbox
	Kubeconfig string
	DSN        string
	OpenCost   string // Base URL of the replay server.
	Prometheus string // Base URL.
	Psql       string // Path of psql, if Start started the server.

	Node *node.Node

	progress     io.Writer
	postgres     *postgres.Server
	controlPlane *controlplane.ControlPlane
	borrowed     bool // The caller stops controlPlane.
	replay       *replay.Server
	prometheus   *prometheus.Server
}

// Start locates the binaries and starts the components in parallel.
func Start(ctx context.Context, root string, parts Parts, progress io.Writer) (*Testbed, error) {
	began := time.Now()
	b := &Testbed{progress: progress}
	if !parts.Fresh && !parts.Node {
		b.DSN = os.Getenv(PostgresVariable)
		b.Kubeconfig = os.Getenv(KubeconfigVariable)
	}
	if parts.ControlPlane && b.Kubeconfig == "" {
		parts.Programs = append(parts.Programs, toolbox.ControlPlane...)
	}
	if parts.Node {
		parts.Programs = append(parts.Programs, toolbox.Node...)
	}
	if len(parts.Programs) > 0 {
		var err error
		if b.Tools, err = toolbox.Open(ctx, root, progress, parts.Programs...); err != nil {
			return nil, err
		}
	}
	if err := process.CleanTempDirs(); err != nil {
		return nil, err
	}
	if parts.Node {
		if err := node.OpenNetwork(ctx); err != nil {
			return nil, err
		}
	}
	if err := inParallel(
		func() error { return b.startPostgres(ctx, parts) },
		func() error { return b.startCluster(ctx, root, parts, progress) },
		func() error { return b.startReplay(parts) },
		func() error { return b.startPrometheus(ctx, parts) },
	); err != nil {
		b.Stop()
		return nil, err
	}
	_, _ = fmt.Fprintf(progress, "test cluster ready after %s\n", time.Since(began).Round(time.Millisecond))
	return b, nil
}

// Environment returns the NAME=value pairs that locate the components.
func (b *Testbed) Environment() []string {
	var env []string
	set := func(variable, value string) {
		if value != "" {
			env = append(env, variable+"="+value)
		}
	}
	set(toolbox.AssetsVariable, b.Tools.Dir)
	set(PostgresVariable, b.DSN)
	if b.postgres != nil {
		// With this, cached test results stay valid although the port in the DSN changes.
		set(PostgresVariable+"_VERSION", strconv.Itoa(b.postgres.Binaries.Major))
	}
	set(KubeconfigVariable, b.Kubeconfig)
	set("KUBECONFIG", b.Kubeconfig)
	if b.controlPlane != nil {
		set("KUBECACHEDIR", KubectlCache(b.Kubeconfig))
	}
	set(OpenCostVariable, b.OpenCost)
	set(prometheus.Variable, b.Prometheus)
	set(prometheus.ProviderVariable, b.Prometheus)
	return env
}

// ServingCertificate writes a webhook certificate to dir and returns the CA in PEM.
func (b *Testbed) ServingCertificate(dir string) ([]byte, error) {
	if b.controlPlane == nil {
		return nil, errors.New("cannot issue a serving certificate: the harness did not start this control plane")
	}
	return b.controlPlane.ServingCertificate(dir)
}

// AccountKubeconfig returns the path of a kubeconfig for a ServiceAccount.
func (b *Testbed) AccountKubeconfig(ctx context.Context, namespace, name string) (string, error) {
	if b.controlPlane == nil {
		return "", errors.New("cannot get a token of a ServiceAccount: the harness did not start this control plane")
	}
	return b.controlPlane.AccountKubeconfig(ctx, namespace, name)
}

// KubeconfigAt writes an admin kubeconfig for a forwarded address to dir and
// returns its path.
func (b *Testbed) KubeconfigAt(dir, address string) (string, error) {
	if b.controlPlane == nil {
		return "", errors.New("cannot write a kubeconfig: the harness did not start this control plane")
	}
	return b.controlPlane.KubeconfigAt(dir, address)
}

// APIServer returns the API server's host:port, or "" if Start did not start it.
func (b *Testbed) APIServer() string {
	if b.controlPlane == nil {
		return ""
	}
	return strings.TrimPrefix(b.controlPlane.URL(), "https://")
}

// Host returns the address on which a server must listen for the provider to reach it.
func (b *Testbed) Host() string {
	if b.Node != nil {
		return node.Address
	}
	return "127.0.0.1"
}

// KubectlCache returns a discovery cache directory for the kubeconfig. The default
// cache is keyed by address, which test clusters reuse.
func KubectlCache(kubeconfig string) string {
	return filepath.Join(filepath.Dir(kubeconfig), "kubectl-cache")
}

// Wait returns nil when ctx is cancelled, or an error when a component exits.
func (b *Testbed) Wait(ctx context.Context) error {
	var postgresDone, controlPlaneDone, nodeDone <-chan struct{}
	var replayFailed <-chan error
	if b.postgres != nil {
		postgresDone = b.postgres.Done()
	}
	if b.controlPlane != nil {
		controlPlaneDone = b.controlPlane.Done()
	}
	if b.Node != nil {
		nodeDone = b.Node.Done()
	}
	if b.replay != nil {
		replayFailed = b.replay.Failed()
	}
	select {
	case <-ctx.Done():
		return nil
	case <-postgresDone:
		return b.postgres.Ended()
	case <-controlPlaneDone:
		return b.controlPlane.Ended()
	case <-nodeDone:
		return b.Node.Ended()
	case err := <-replayFailed:
		return err
	}
}

// Stop stops the components that Start started.
func (b *Testbed) Stop() {
	var stops sync.WaitGroup
	if b.replay != nil {
		stops.Go(b.replay.Stop)
	}
	if b.prometheus != nil {
		stops.Go(b.prometheus.Stop)
	}
	stops.Go(b.stopCluster)
	if b.postgres != nil {
		stops.Go(b.postgres.Stop)
	}
	stops.Wait()
}

func (b *Testbed) startPostgres(ctx context.Context, parts Parts) (err error) {
	if parts.Postgres == nil || b.DSN != "" {
		return nil
	}
	options := *parts.Postgres
	if parts.Node {
		options.Address = node.Network
	}
	if b.postgres, err = postgres.Start(ctx, options); err != nil {
		return err
	}
	b.DSN = b.postgres.DSN()
	b.Psql = b.postgres.Binaries.Path("psql")
	return nil
}

func (b *Testbed) startCluster(ctx context.Context, root string, parts Parts, progress io.Writer) (err error) {
	if !parts.ControlPlane || b.Kubeconfig != "" {
		return nil
	}
	switch {
	case parts.Node:
		b.controlPlane, err = controlplane.StartForNode(ctx, b.Tools, parts.Logs, controlplane.Host{Address: node.Address, Still: parts.Still})
	case parts.Borrowed != nil:
		b.controlPlane = parts.Borrowed
		b.borrowed = true
	default:
		b.controlPlane, err = controlplane.Start(ctx, b.Tools, parts.Logs)
	}
	if err != nil {
		return err
	}
	b.Kubeconfig = b.controlPlane.Kubeconfig()
	if parts.Node {
		b.Node, err = node.Start(ctx, b.controlPlane, node.Options{Root: root, Tools: b.Tools, Logs: parts.Logs, Progress: progress})
	}
	return err
}

// stopCluster stops the node first: its pods are the control plane's clients.
func (b *Testbed) stopCluster() {
	if b.Node != nil {
		if err := b.Node.Stop(context.Background()); err != nil {
			_, _ = fmt.Fprintf(b.progress, "cannot clean up the node: %v\n", err)
		}
	}
	if b.controlPlane != nil && !b.borrowed {
		b.controlPlane.Stop()
	}
}

func (b *Testbed) startReplay(parts Parts) error {
	if parts.Replay == nil {
		return nil
	}
	handler, err := replay.New(*parts.Replay)
	if err != nil {
		return err
	}
	host := "127.0.0.1"
	if parts.Node {
		host = node.Address
	}
	if b.replay, err = replay.Serve(net.JoinHostPort(host, "0"), handler); err != nil {
		return err
	}
	b.OpenCost = b.replay.URL
	return nil
}

func (b *Testbed) startPrometheus(ctx context.Context, parts Parts) (err error) {
	if !parts.Prometheus {
		return nil
	}
	o := prometheus.Options{Logs: parts.Logs, Progress: b.progress}
	if parts.Node {
		o.Host = node.Address
	}
	if b.prometheus, err = prometheus.Start(ctx, o); err != nil {
		return err
	}
	b.Prometheus = b.prometheus.URL
	return nil
}

// inParallel runs the functions concurrently and joins their errors.
func inParallel(functions ...func() error) error {
	failed := make([]error, len(functions))
	var running sync.WaitGroup
	for i, f := range functions {
		running.Go(func() { failed[i] = f() })
	}
	running.Wait()
	return errors.Join(failed...)
}
