// Package demo runs the provider end to end, from an empty cluster to a bill. Each
// step prints the commands a user would run and verifies the results.
//
// Time is simulated (see package product), so hours pass without waiting.
package demo

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// Names used in examples/quickstart. parent and child are its two Subscriptions.
const (
	platformNamespace = "finops-operator-system"
	catalogue         = "catalogue"
	tenant            = "acme"
	parent            = "acme-platform"
	child             = "acme-web"
	allocationJob     = "allocations-hourly"
	chargeJob         = "charges-hourly"
	quickstart        = "examples/quickstart"
	subscriptionKind  = "subscriptions.finops.stakater.com"
)

// The timeline, relative to the first hour. The child is deleted 30 minutes after
// the last regular run and loses its finalizer in the next one.
const (
	activation = 20 * time.Minute
	runs       = 4
	deletion   = runs*time.Hour + 30*time.Minute
	release    = (runs + 1) * time.Hour
)

// Options configures Run.
type Options struct {
	Root string // Repository root.
	Out  io.Writer
	Keep bool // Leave everything running until the context ends.

	WorkDir  string // Parent of _output; defaults to Root.
	Provider string // Path of provider-finops; built from Root if empty.
}

// A demo holds the state of one run.
type demo struct {
	*printer
	*installation.Installation

	project project.Project
	dir     string    // State directory, with the programs and logs.
	first   time.Time // First simulated hour.
}

// Run runs the demo. On failure it keeps the logs and gives their location in the error.
func Run(ctx context.Context, o Options) error {
	p := project.Project{Root: o.Root, WorkDir: cmp.Or(o.WorkDir, o.Root), Provider: o.Provider}
	if err := statedir.Clean(p.WorkDir, "demo"); err != nil {
		return err
	}
	owner, err := process.Self()
	if err != nil {
		return err
	}
	dir, err := statedir.CreateDir(p.WorkDir, "demo", owner.String())
	if err != nil {
		return err
	}
	d := &demo{printer: newPrinter(o.Out), project: p, dir: dir, first: firstHour(time.Now())}
	defer d.close()
	err = d.runSteps(ctx)
	completed := err == nil
	if completed && o.Keep {
		err = d.keepRunning(ctx)
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w\nlogs are in %s", err, dir)
	}
	d.close()
	_ = os.RemoveAll(dir) // Best effort; "make clean" removes leftovers.
	switch {
	case !completed:
		return context.Cause(ctx) // Any failure was caused by the cancellation.
	case o.Keep:
		_, _ = fmt.Fprintln(o.Out, "\nCluster stopped and removed.")
	}
	return nil
}

// firstHour returns 08:00 UTC on the 15th of next month. That keeps the output
// stable, avoids month boundaries and is later than any real timestamp.
func firstHour(now time.Time) time.Time {
	now = now.UTC()
	return time.Date(now.Year(), now.Month()+1, 15, 8, 0, 0, 0, time.UTC)
}

func (d *demo) runSteps(ctx context.Context) error {
	for _, step := range []struct {
		title string
		run   func(context.Context) error
	}{
		{"Start a test cluster", d.startCluster},
		{"Install the provider", d.install},
		{"Subscribe a tenant", d.subscribe},
		{fmt.Sprintf("Collect and charge %d hours", runs), d.advanceHours},
		{"Rerun the last hour to check idempotency", d.repeat},
		{"Inspect status and charges", d.showStatus},
		{"Verify the charges", d.check},
		{"Delete a Subscription", d.unsubscribe},
		{"Show the bill", d.showMonthlyBill},
	} {
		d.heading(step.title)
		if err := step.run(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (d *demo) startCluster(ctx context.Context) error {
	binary, err := d.project.LinkPrograms(ctx, d.dir, indented{d.out})
	if err != nil {
		return err
	}
	d.Installation, err = installation.Start(ctx, installation.Options{
		Root: d.project.Root, Dir: d.dir, Binary: binary,
		Anchor:   d.first,
		Progress: indented{d.out},
	})
	if err != nil {
		return err
	}
	d.printf("Kubernetes, PostgreSQL and a server that replays recorded OpenCost responses are running on loopback.")
	return nil
}

// close stops the cluster. It is idempotent.
func (d *demo) close() {
	if d.Installation != nil {
		d.Stop()
		d.Installation = nil
	}
}

// indented aligns progress messages with the demo's output.
type indented struct{ io.Writer }

func (i indented) Write(text []byte) (int, error) {
	for line := range strings.Lines(string(text)) {
		if _, err := io.WriteString(i.Writer, "   "+line); err != nil {
			return 0, err
		}
	}
	return len(text), nil
}
