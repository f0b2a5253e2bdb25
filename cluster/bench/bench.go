// Package bench measures the time and memory of the two collectors for hours with
// many containers, in a dedicated test cluster. The allocation collector stores
// OpenCost's usage data, and the charge collector turns it into charges.
package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"text/tabwriter"
	"time"

	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// Options configures a benchmark run.
type Options struct {
	Root        string // Repository root.
	Items       int    // Containers in each hour.
	MemoryLimit int64  // Peak memory allowed per run, in bytes.
	Out         io.Writer
}

const (
	namespace     = "finops-operator-system"
	allocationJob = "allocations-hourly"
	chargeJob     = "charges-hourly"
)

// A measurement is one collector run and its resource usage.
type measurement struct {
	job, description string
	hour             time.Time
	usage            product.Usage
}

// startTime is far enough into the month that backfilled hours stay within it.
var startTime = time.Date(2031, time.March, 3, 8, 20, 0, 0, time.UTC)

// Run prints the measurements and returns an error if a run exceeds the memory
// limit. Logs are kept only on failure.
func Run(ctx context.Context, o Options) error {
	output := filepath.Join(o.Root, "_output")
	if err := os.MkdirAll(output, 0o755); err != nil {
		return fmt.Errorf("cannot create the output directory: %w", err)
	}
	dir, err := os.MkdirTemp(output, "bench-")
	if err != nil {
		return fmt.Errorf("cannot create a directory for the measurement: %w", err)
	}
	if err := measure(ctx, o, dir); err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w\nlogs are in %s", err, dir)
	}
	_ = os.RemoveAll(dir) // Best effort; "make clean" removes leftovers.
	return context.Cause(ctx)
}

func measure(ctx context.Context, o Options, dir string) error {
	inst, err := installation.Start(ctx, installation.Options{Root: o.Root, Dir: dir, Anchor: startTime, Items: o.Items, Progress: o.Out})
	if err != nil {
		return err
	}
	defer inst.Stop()
	if err := subscribe(ctx, inst); err != nil {
		return err
	}
	first := startTime.Truncate(time.Hour).Add(time.Hour)
	steps := []measurement{
		{job: allocationJob, hour: first, description: "six-hour backfill"},
		{job: chargeJob, hour: first, description: "the first hour"},
		{job: allocationJob, hour: first.Add(time.Hour), description: "closed and current hour"},
		{job: chargeJob, hour: first.Add(time.Hour), description: "the next hour"},
		{job: allocationJob, hour: first.Add(time.Hour), description: "repeated run"},
		{job: chargeJob, hour: first.Add(time.Hour), description: "repeated run"},
	}
	for i, step := range steps {
		if err := inst.Product.MoveTo(ctx, step.hour.Add(time.Minute)); err != nil {
			return err
		}
		if steps[i].usage, err = inst.Product.RunCostJob(ctx, namespace, step.job, step.hour); err != nil {
			return err
		}
	}
	return report(o, steps)
}

// subscribe applies examples/quickstart and makes its main Subscription pay for
// every Deployment, so that the generated containers are charged.
func subscribe(ctx context.Context, inst *installation.Installation) error {
	if err := inst.InstallCRDsAndRBAC(ctx); err != nil {
		return err
	}
	if err := inst.Product.MoveTo(ctx, startTime); err != nil {
		return err
	}
	for _, args := range [][]string{
		{"apply", "-f", "examples/quickstart"},
		{"patch", "subscriptions.finops.stakater.com", "acme-platform", "-n", "acme", "--type=merge", "--patch", `{"spec":{"usageSources":[{"resourceType":"Deployment"}]}}`},
		{"wait", "--for=condition=Active", "subscriptions.finops.stakater.com", "--all", "-n", "acme", "--timeout=180s"},
		{"wait", "--for=create", "cronjobs/" + allocationJob + "-cronjob", "cronjobs/" + chargeJob + "-cronjob", "-n", namespace, "--timeout=180s"},
	} {
		if _, err := inst.Product.Kubectl.Run(ctx, args...); err != nil {
			return err
		}
	}
	return nil
}

func report(o Options, steps []measurement) error {
	const mebi = 1 << 20
	var overLimit []error
	_, _ = fmt.Fprintf(o.Out, "\n%d containers in each hour:\n\n", o.Items)
	table := tabwriter.NewWriter(o.Out, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "JOB\tHOUR\tRUN\tWALL\tCPU\tMEMORY")
	for _, m := range steps {
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%.1f MiB\n", m.job, m.hour.Format("15:04"), m.description,
			m.usage.Wall.Round(10*time.Millisecond), m.usage.CPU.Round(10*time.Millisecond), float64(m.usage.MemoryBytes)/mebi)
		if m.usage.MemoryBytes > o.MemoryLimit {
			overLimit = append(overLimit, fmt.Errorf("%s (%s) peaked at %.1f MiB, above the limit of %d MiB",
				m.job, m.description, float64(m.usage.MemoryBytes)/mebi, o.MemoryLimit/mebi))
		}
	}
	return errors.Join(table.Flush(), errors.Join(overLimit...))
}
