// Package dev runs a development cluster and rebuilds the provider when its source
// changes. Objects, the database and the simulated time survive restarts.
package dev

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"text/template"
	"time"

	"github.com/provider-finops/provider-finops/cluster/control"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// pollInterval is the time between file scans. Changes are applied once two scans
// agree, so saving many files triggers one build.
const pollInterval = 300 * time.Millisecond

// recordedBefore is how long before startup the fake OpenCost server's cycle of
// recorded hourly responses begins (see package replay).
const recordedBefore = 24 * time.Hour

// Options configures Run.
type Options struct {
	Root string // Repository root.
	Out  io.Writer

	// Prometheus adds an empty Prometheus, which the controller and the collectors use.
	Prometheus bool
}

// A loop holds the state of one Run.
type loop struct {
	*installation.Installation

	options Options
	dir     string
	builds  int
	mu      sync.Mutex // Serializes rebuilds and control requests.
}

// Run starts the cluster and applies source changes until ctx is cancelled, then
// removes the cluster.
func Run(ctx context.Context, o Options) error {
	if err := statedir.Clean(o.Root, "dev"); err != nil {
		return err
	}
	owner, err := process.Self()
	if err != nil {
		return err
	}
	l := &loop{options: o}
	if l.dir, err = statedir.CreateDir(o.Root, "dev", owner.String()); err != nil {
		return err
	}
	err = l.run(ctx)
	switch {
	case ctx.Err() != nil:
		err = nil // Any failure was caused by the cancellation.
	case err != nil:
		return fmt.Errorf("%w; logs are in %s", err, l.dir)
	}
	_ = os.RemoveAll(l.dir) // Best effort; "make clean" removes leftovers.
	_, _ = fmt.Fprintln(o.Out, "\nCluster stopped and removed.")
	return err
}

func (l *loop) run(ctx context.Context) (err error) {
	before, err := scan(l.options.Root) // Scan first to catch changes made during startup.
	if err != nil {
		return err
	}
	if err := project.Build(ctx, l.options.Root, l.dir, l.options.Out, project.PluginName); err != nil {
		return err
	}
	now := time.Now()
	l.Installation, err = installation.Start(ctx, installation.Options{
		Root: l.options.Root, Dir: l.dir, Anchor: now.Truncate(time.Hour).Add(-recordedBefore),
		Prometheus: l.options.Prometheus, Progress: l.options.Out,
	})
	if err != nil {
		return err
	}
	defer l.Stop()
	if err := l.InstallCRDsAndRBAC(ctx); err != nil {
		return err
	}
	if err := l.Product.MoveTo(ctx, now); err != nil {
		return err
	}
	if err := l.RegisterWebhooks(ctx); err != nil {
		return err
	}
	server, err := control.Serve(lockedProduct{l.Product, &l.mu})
	if err != nil {
		return err
	}
	defer server.Stop()
	if err := l.publish(server.URL); err != nil {
		return err
	}
	return l.watch(ctx, before)
}

// usageTemplate explains how to use the cluster.
var usageTemplate = template.Must(template.New("usage").Parse(`
The cluster is running, and the controller is rebuilt on every change. In another terminal:

  cd {{.Root}}
  eval "$(_output/harness attach)"

  kubectl apply -f examples/quickstart
  kubectl get finops -A
  harness next-hour     # advance to the next full hour and run every CostJob
  harness time +30m     # only advance the simulated time
{{- if .Prometheus}}
  harness prometheus load FILE   # store series for custom meters; see harness prometheus --help
{{- end}}
  psql "$DSN" -c 'SELECT window_start, charge_source, amount_micros FROM subscription_charges ORDER BY 1'
  tail -f {{.Logs}}/controller.log

There is no node, so pods never run. Use next-hour to run the CronJobs, or "make node" for real pods.
To stop and remove everything: Ctrl-C here, or kill {{.PID}}

`))

// publish makes the cluster available to harness attach and prints usage instructions.
func (l *loop) publish(controlURL string) error {
	if err := l.Publish(controlURL); err != nil {
		return err
	}
	values := map[string]any{"Root": l.options.Root, "Logs": l.dir, "PID": os.Getpid(), "Prometheus": l.options.Prometheus}
	if err := usageTemplate.Execute(l.options.Out, values); err != nil {
		return fmt.Errorf("cannot print usage instructions: %w", err)
	}
	return nil
}

// watch applies changes until ctx is cancelled or a cluster component exits. A
// controller crash is only logged, since the next change may fix it.
func (l *loop) watch(ctx context.Context, before tree) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- l.Testbed.Wait(ctx) }()
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	last := before
	for {
		select {
		case err := <-ended:
			return err
		case err := <-l.Product.Failed():
			l.logf("%v\nwaiting for a change", err)
		case <-tick.C:
			now, err := scan(l.options.Root)
			if err != nil {
				return err
			}
			stable := len(last.changed(now)) == 0
			last = now
			names := before.changed(now)
			if !stable || len(names) == 0 {
				continue
			}
			before = now
			l.applyChanges(ctx, names)
		}
	}
}

// applyChanges applies manifests and rebuilds as needed. Failures are logged and
// leave the cluster running.
func (l *loop) applyChanges(ctx context.Context, names []string) {
	began := time.Now()
	l.logf("changed: %s", abbreviate(names))
	l.mu.Lock()
	defer l.mu.Unlock()
	w := workFor(names)
	var failed error
	if w.manifests {
		failed = l.InstallCRDsAndRBAC(ctx)
	}
	if w.webhooks && failed == nil {
		failed = l.RegisterWebhooks(ctx)
	}
	if w.program && failed == nil {
		failed = l.rebuild(ctx)
	}
	switch {
	case ctx.Err() != nil:
	case failed != nil:
		l.logf("%v\nwaiting for the next change", failed)
	default:
		l.logf("%s after %s", w, time.Since(began).Round(100*time.Millisecond))
	}
}

// rebuild builds a new binary and restarts the controller only if that succeeds.
func (l *loop) rebuild(ctx context.Context) error {
	l.builds++
	dir := filepath.Join(l.dir, fmt.Sprintf("build-%d", l.builds))
	if err := os.Mkdir(dir, 0o755); err != nil {
		return fmt.Errorf("cannot create a directory for a build: %w", err)
	}
	binary, err := product.Build(ctx, l.options.Root, dir, io.Discard)
	if err != nil {
		return errors.Join(err, os.Remove(dir))
	}
	old := l.Product.Binary
	l.Product.Binary = binary
	err = l.Product.MoveTo(ctx, l.Product.Now())
	return errors.Join(err, os.Remove(old)) // Unlinking a running binary is safe.
}

func (l *loop) logf(format string, values ...any) {
	_, _ = fmt.Fprintf(l.options.Out, "%s %s\n", time.Now().Format(time.TimeOnly), fmt.Sprintf(format, values...))
}

// String describes the completed work.
func (w work) String() string {
	var done []string
	if w.manifests {
		done = append(done, "CRDs and RBAC applied")
	}
	if w.webhooks {
		done = append(done, "webhooks registered")
	}
	if w.program {
		done = append(done, "controller rebuilt and restarted")
	}
	return strings.Join(done, ", ")
}

// abbreviate joins the first few names and counts the rest.
func abbreviate(names []string) string {
	const shown = 3
	if len(names) <= shown {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
}

// lockedProduct serializes control requests with rebuilds.
type lockedProduct struct {
	product *product.Product
	mu      *sync.Mutex
}

// Now implements control.Product.
func (e lockedProduct) Now() time.Time { return e.product.Now() }

// MoveTo implements control.Product.
func (e lockedProduct) MoveTo(ctx context.Context, at time.Time) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.product.MoveTo(ctx, at)
}

// Configure implements control.Product.
func (e lockedProduct) Configure(ctx context.Context, settings []string) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.product.Configure(ctx, settings)
}

// RunCostJob implements control.Product.
func (e lockedProduct) RunCostJob(ctx context.Context, namespace, name string, hour time.Time) (product.Usage, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.product.RunCostJob(ctx, namespace, name, hour)
}

// NextHour implements control.Product.
func (e lockedProduct) NextHour(ctx context.Context) (time.Time, []string, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.product.NextHour(ctx)
}
