// Package demo runs the provider end to end, from an empty cluster to a closed month.
// Each step runs the commands that a user would, and verifies the results.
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
	"github.com/provider-finops/provider-finops/cluster/replay"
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

// Times that are relative to the start of the billed month, which has 31 days.
const (
	day       = 24 * time.Hour
	firstHour = 14*day + 8*time.Hour
	closeHour = 32*day + time.Hour // The grace period is over.
	lastHour  = 48*day + 14*time.Hour
)

// backfill lets one collector run cover the longest jump of the clock.
const backfill = "MAX_BACKFILL_HOURS=500"

// Options configures Run.
type Options struct {
	Root string // Repository root.
	Out  io.Writer
	Keep bool // Add the other tenants, and leave everything running until the context ends.

	Verbose bool // Print every command and its output.

	WorkDir  string // Parent of _output; defaults to Root.
	Provider string // Path of provider-finops; built from Root if empty.
}

// A demo holds the state of one run.
type demo struct {
	*printer
	*installation.Installation

	project project.Project
	dir     string    // State directory, with the programs and logs.
	month   time.Time // Start of the month that is closed.
	first   time.Time // Hour in which the quickstart's Subscriptions are created.
	keep    bool

	ended subscription // The child, as it was before its finalizer was removed.
	web   *web         // Nil unless the cluster is kept.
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
	month := billedMonth(time.Now())
	d := &demo{printer: newPrinter(o.Out, o.Verbose), project: p, dir: dir, month: month, first: month.Add(firstHour), keep: o.Keep}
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

// billedMonth returns the start of the next January that is more than a day away and not
// in a leap year. Every run thus bills months of the same lengths, and the simulated
// time is later than any real timestamp.
func billedMonth(now time.Time) time.Time {
	for year := now.UTC().Add(day).Year() + 1; ; year++ {
		if time.Date(year, time.December, 31, 0, 0, 0, 0, time.UTC).YearDay() == 365 {
			return time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC)
		}
	}
}

func (d *demo) runSteps(ctx context.Context) error {
	for _, step := range []struct {
		title    string
		run      func(context.Context) error
		keepOnly bool
	}{
		{title: "Start a test cluster", run: d.startCluster},
		{title: "Install the provider", run: d.install},
		{title: "Sign up the other tenants", run: d.signUp, keepOnly: true},
		{title: "Subscribe a tenant", run: d.subscribe},
		{title: fmt.Sprintf("Collect and charge %d hours", runs), run: d.advanceHours},
		{title: "Rerun the last hour to check idempotency", run: d.repeat},
		{title: "Inspect status and charges", run: d.showStatus},
		{title: "Verify the charges", run: d.check},
		{title: "Delete a Subscription", run: d.unsubscribe},
		{title: "Close the month", run: d.closeMonth},
		{title: "Begin the next month", run: d.beginNextMonth, keepOnly: true},
		{title: "Show the bill", run: d.showMonthlyBill},
	} {
		if step.keepOnly && !d.keep {
			continue
		}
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
	o := installation.Options{Root: d.project.Root, Dir: d.dir, Binary: binary, Anchor: d.first, Progress: indented{d.out}}
	if d.keep {
		o.Containers = func(hour time.Time) []replay.Container { return containers(hour.Sub(d.month)) }
	}
	if d.Installation, err = installation.Start(ctx, o); err != nil {
		return err
	}
	d.summarizef("Kubernetes, PostgreSQL and a server that replays recorded OpenCost responses are running on loopback.")
	return nil
}

// close stops the cluster. It is idempotent.
func (d *demo) close() {
	if d.web != nil {
		d.web.stop()
		d.web = nil
	}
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
