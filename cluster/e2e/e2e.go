// Package e2e runs the kuttl test cases. Each gets its own database and controller,
// and a new or reset control plane, so test cases cannot affect each other. Only cases
// that test the component catalog alone share a cluster.
//
// The provider bills by the hour, so it runs on a simulated clock. Test steps set
// the clock with "$HARNESS" time and run a CostJob with "$HARNESS" costjob (see
// package control).
package e2e

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/internal/delivery"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/isolation"
	"github.com/provider-finops/provider-finops/cluster/postgres"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// startTime is the fixed simulated start of a test case, so that assertions can
// use exact hours and amounts. Usage data comes from a fake OpenCost server that
// cycles through recorded hourly responses, starting with this hour.
var startTime = time.Date(2031, time.March, 3, 8, 20, 0, 0, time.UTC)

// stateKind prefixes the name of a run's working directory under _output.
const stateKind = "e2e"

// Options configures Run.
type Options struct {
	Root     string // Repository root.
	On       string // One of Environments.
	Tests    string // Directory of suites; defaults to kuttl-tests.
	Selected string // Comma-separated suites or test cases; defaults to all that suit the environment.
	Skipped  string // Comma-separated suites or test cases to leave out.
	Parallel int    // Number of concurrent test cases.
	Image    Image  // Provider image, for OnNode.
	Out      io.Writer

	Labels        string // Comma-separated fixture labels; only test cases with one of them run.
	SkippedLabels string // Comma-separated fixture labels of test cases to leave out.

	WorkDir  string // Parent of _output; defaults to Root.
	Provider string // Path of provider-finops; built from Root if empty.

	// Deprecated: Use Tests.
	Stories string
}

func (o Options) workDir() string { return cmp.Or(o.WorkDir, o.Root) }

// builtin reports whether the suites are the project's. Only then do their names
// select special behavior.
func (o Options) builtin() bool { return o.testsDir() == filepath.Join(o.Root, suites) }

// testsDir returns the directory that contains the suites.
func (o Options) testsDir() string {
	return cmp.Or(o.Tests, o.Stories, filepath.Join(o.Root, suites))
}

// complete reports whether all of the project's test cases are selected. Only such
// a run exercises every RBAC permission.
func (o Options) complete() bool {
	return o.On == OnControlPlane && o.builtin() && o.Selected == "" && o.Labels == ""
}

// A run executes test cases against one provider binary.
type run struct {
	Options

	dir, harness, binary string

	catalogs map[string]*sharedCatalog // By catalogKey.

	planes pool

	audit rbacAudit

	// partialAudit is set if a skipped test case would have added API requests to
	// audit. It disables the final check that every RBAC permission was used.
	partialAudit bool
}

// Run runs the selected test cases and returns an error if any fails. The logs of
// failed cases are kept.
func Run(ctx context.Context, o Options) error {
	if _, err := caseTimeout(); err != nil {
		return err
	}
	r := run{Options: o}
	testCases, err := r.choose()
	if err != nil {
		return err
	}
	if testCases, err = r.skip(testCases); err != nil {
		return err
	}
	fixtures := make([]fixture, len(testCases))
	for i, s := range testCases {
		if fixtures[i], err = loadFixture(r.testsDir(), s); err != nil {
			return err
		}
		if err := checkStepNames(s.dir(r.testsDir())); err != nil {
			return err
		}
	}
	if err := r.prepare(ctx, fixtures); err != nil {
		return err
	}
	failed := r.runAll(ctx, testCases)
	r.planes.stop()
	for _, shared := range r.catalogs {
		shared.stop() // Still running after an interrupt.
	}
	if failed == nil && r.complete() && !r.partialAudit {
		failed = r.audit.unused()
	}
	switch {
	case ctx.Err() != nil:
		failed = context.Cause(ctx) // Any failure was caused by the cancellation.
	case failed != nil:
		return failed
	}
	_ = os.RemoveAll(r.dir) // Best effort; "make clean" removes leftovers.
	return failed
}

func (r *run) prepare(ctx context.Context, fixtures []fixture) (err error) {
	if err := os.RemoveAll(r.reports()); err != nil {
		return fmt.Errorf("cannot remove old reports: %w", err)
	}
	if err := os.MkdirAll(r.reports(), 0o755); err != nil {
		return fmt.Errorf("cannot create the directory for reports: %w", err)
	}
	if r.dir, err = statedir.Begin(r.workDir(), stateKind); err != nil {
		return err
	}
	if r.harness, err = os.Executable(); err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	billing := slices.ContainsFunc(fixtures, func(fix fixture) bool { return fix.Catalog != catalogOnly })
	// Test cases in their own network namespace cannot download anything.
	if err := r.installServers(ctx, billing); err != nil {
		return err
	}
	if slices.ContainsFunc(fixtures, func(fix fixture) bool { return fix.Prometheus }) {
		if _, err := prometheus.Install(ctx, r.Out); err != nil {
			return err
		}
	}
	r.planes.dir = r.dir
	for _, fix := range fixtures {
		if fix.usesPool() {
			r.planes.pending++
		}
	}
	p := project.Project{Root: r.Root, Provider: r.Provider}
	link := p.LinkProvider
	if billing {
		link = p.LinkPrograms
	}
	if r.binary, err = link(ctx, r.dir, r.Out); err != nil {
		return err
	}
	return r.prepareCatalogs(ctx, fixtures)
}

// installServers installs kuttl and the servers that the environment needs.
func (r *run) installServers(ctx context.Context, billing bool) error {
	needed := toolbox.Kuttl
	if r.On != OnNamed && billing {
		if _, err := postgres.Find(ctx, r.Out); err != nil {
			return err
		}
	}
	if r.On != OnNamed {
		needed = slices.Concat(needed, toolbox.ControlPlane)
	}
	var err error
	r.planes.tools, err = toolbox.Open(ctx, r.Root, r.Out, needed...)
	return err
}

// runAll runs up to Parallel test cases at once. Output is buffered per case so
// that it does not interleave.
func (r *run) runAll(ctx context.Context, testCases []testCase) error {
	var (
		failed  = make([]error, len(testCases))
		running sync.WaitGroup
		slots   = make(chan struct{}, max(1, r.Parallel))
		show    sync.Mutex
		passed  int // Guarded by show. Cases skipped after an interrupt do not count.
	)
	for i, s := range testCases {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			if ctx.Err() != nil {
				return
			}
			var output bytes.Buffer
			began := time.Now()
			metered, meter := cputime.WithMeter(ctx)
			err := r.runCase(metered, s, &output)
			wall := time.Since(began)
			cpu := meter.Total()
			failed[i] = errors.Join(err, recordTiming(s, wall, cpu))
			shown := output.String()
			if failed[i] != nil {
				shown = r.saveOutput(s, shown)
			}
			show.Lock()
			defer show.Unlock()
			if failed[i] == nil {
				passed++
			}
			_, _ = fmt.Fprintf(r.Out, "=== %s\n%s--- %s %s  %s (CPU %s)\n", s, shown, outcome(failed[i]), s, wall.Round(time.Second), cpu.Round(time.Second))
		})
	}
	running.Wait()
	bad := slices.DeleteFunc(failed, func(err error) bool { return err == nil })
	_, _ = fmt.Fprintf(r.Out, "reports are in %s\n%d passed, %d failed\n", r.reports(), passed, len(bad))
	return errors.Join(bad...)
}

// saveOutput writes a failed test case's output beside its report, and returns the text
// to print in its place: the file's path, or the output itself if it cannot be saved.
func (r *run) saveOutput(s testCase, output string) string {
	if output == "" {
		return ""
	}
	path := filepath.Join(r.reports(), s.suite+"-"+s.name+".log")
	if err := os.WriteFile(path, []byte(output), 0o600); err != nil {
		return fmt.Sprintf("%scannot save the output: %v\n", output, err)
	}
	return "the full output is in " + path + "\n"
}

func outcome(err error) string {
	if err != nil {
		return "FAILED"
	}
	return "passed"
}

// reports returns the report directory for the environment.
func (r *run) reports() string { return filepath.Join(r.workDir(), "_output", "reports", r.On) }

// runCase runs one test case in its own working directory.
func (r *run) runCase(ctx context.Context, s testCase, out *bytes.Buffer) error {
	dir := filepath.Join(r.dir, s.suite+"-"+s.name)
	if err := os.Mkdir(dir, 0o755); err != nil {
		return fmt.Errorf("cannot create a directory for test case %s: %w", s, err)
	}
	if err := r.dispatch(ctx, s, dir, out); err != nil {
		return fmt.Errorf("test case %s: %w; logs are in %s%s", s, err, dir, failureExcerpt(out.String()))
	}
	_ = os.RemoveAll(dir) // Logs are kept only on failure.
	return nil
}

// runOnControlPlane runs the test case on a control plane without nodes.
func (r *run) runOnControlPlane(ctx context.Context, s testCase, dir string, out io.Writer) error {
	fix, err := loadFixture(r.testsDir(), s)
	switch {
	case err != nil:
		return err
	case fix.usesPool():
		plane, err := r.planes.acquire(ctx, out)
		if err != nil {
			return err
		}
		err = r.installAndRun(ctx, s, fix, plane, dir, out)
		r.planes.release(plane, err == nil)
		return err
	case fix.Catalog == catalogOnly:
		return r.runOnSharedCatalog(ctx, s, fix, dir, out)
	case !isolation.Inside():
		return r.reexecIsolated(ctx, s, fix, dir, out)
	default:
		return r.installAndRun(ctx, s, fix, nil, dir, out)
	}
}

// installAndRun runs the test case on plane, or on a new control plane if that is nil.
// It also fails if RBAC denied a request by the provider.
func (r *run) installAndRun(ctx context.Context, s testCase, fix fixture, plane *pooled, dir string, out io.Writer) error {
	o := installation.Options{Root: r.Root, Dir: dir, Programs: toolbox.Kuttl, Anchor: startTime, Binary: r.binary, Prometheus: fix.Prometheus, Progress: out}
	if plane != nil {
		o.Borrowed = plane.ControlPlane
	}
	inst, err := installation.Start(ctx, o)
	if err != nil {
		return err
	}
	defer inst.Stop()
	if plane != nil {
		if err := plane.prepare(ctx, inst, dir); err != nil {
			return err
		}
		if err := r.audit.loadGrants(ctx, inst.Product.Kubectl); err != nil {
			return err
		}
	}
	if err := fix.prepare(ctx, r.Root, dir, inst, out); err != nil {
		return err
	}
	more, err := fix.variables(ctx, r.Root, out)
	if err != nil {
		return err
	}
	if fix.Delivery {
		servers, err := delivery.Start(ctx, inst.Product.Logs, out)
		if err != nil {
			return err
		}
		defer servers.Stop()
		more = append(more, servers.Variables...)
	}
	api, stopAPI, err := fix.startBillingAPI(ctx, inst.Product, "")
	defer stopAPI()
	if err != nil {
		return err
	}
	env := slices.Concat(inst.Environment(), databaseVariables(inst.Psql), more, []string{api})
	runErr := r.serve(ctx, s, dir, out, inst.ControlTarget(), inst.Testbed.Tools, env)
	return errors.Join(runErr, r.audit.check(filepath.Join(dir, controlplane.AuditLog)))
}
