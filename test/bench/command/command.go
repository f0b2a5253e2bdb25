// Package command implements the command line of cmd/bench.
package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/billing"
	"github.com/provider-finops/provider-finops/test/bench/catalog"
	"github.com/provider-finops/provider-finops/test/bench/charging"
	"github.com/provider-finops/provider-finops/test/bench/cloud"
	"github.com/provider-finops/provider-finops/test/bench/collect"
	"github.com/provider-finops/provider-finops/test/bench/lifecycle"
	"github.com/provider-finops/provider-finops/test/bench/meters"
	"github.com/provider-finops/provider-finops/test/bench/resolver"
)

// goals returns all goals in the order they run.
func goals() []bench.Goal {
	return slices.Concat[[]bench.Goal](
		collect.Goals(),
		meters.Goals(),
		meters.PreviewGoals(),
		charging.Goals(),
		billing.Goals(),
		cloud.Goals(),
		lifecycle.Goals(),
		lifecycle.Sizing(),
		resolver.Goals(),
		catalog.Goals(),
	)
}

type options struct {
	list     bool
	only     string
	scale    float64
	out      string
	profile  bool
	document string
}

func parse(args []string) (options, error) {
	var o options
	set := flag.NewFlagSet("bench", flag.ContinueOnError)
	set.BoolVar(&o.list, "list", false, "list the goals without running them")
	set.StringVar(&o.only, "only", "", "comma-separated goals to run, such as P1,P3 (default: all)")
	set.Float64Var(&o.scale, "scale", 1, "workload size multiplier")
	set.StringVar(&o.out, "out", "_output", "directory for the report files bench.json and bench.svg")
	set.BoolVar(&o.profile, "profile", false, "write a CPU profile of each provider process to the subdirectory profiles of --out")
	set.StringVar(&o.document, "document", "", "instead of running, insert the last report into this Markdown file, and update its chart, its data and "+bench.SizingPage+" next to it")
	return o, set.Parse(args)
}

// Run executes the command. It returns an error if a goal misses its target.
func Run(ctx context.Context, args []string) error {
	o, err := parse(args)
	if err != nil {
		return err
	}
	selected, err := selectGoals(os.Stderr, goals(), o.only)
	if err != nil {
		return err
	}
	switch {
	case o.list:
		return list(os.Stdout, selected)
	case o.document != "":
		return document(o)
	}
	return measure(ctx, o, selected)
}

func list(w io.Writer, goals []bench.Goal) error {
	for _, g := range goals {
		if _, err := fmt.Fprintf(w, "%-5s %s: %s\n", g.ID, g.Title, g.Ratio); err != nil {
			return err
		}
	}
	return nil
}

func measure(ctx context.Context, o options, selected []bench.Goal) error {
	log.SetLogger(logr.Discard()) // controller-runtime warns if no logger is set.
	dsn := os.Getenv("FINOPS_TEST_POSTGRES")
	if dsn == "" {
		return errors.New("FINOPS_TEST_POSTGRES must be set to the DSN of a PostgreSQL server; make bench starts one")
	}
	machine, err := bench.DetectMachine(ctx, dsn)
	if err != nil {
		return err
	}
	env := &bench.Env{PostgresDSN: dsn, Scale: o.scale, Progress: os.Stderr}
	if o.profile {
		env.ProfileDir = filepath.Join(o.out, "profiles")
		if err := os.MkdirAll(env.ProfileDir, 0o750); err != nil {
			return fmt.Errorf("cannot create the profile directory: %w", err)
		}
	}
	report := &bench.Report{Started: time.Now().UTC().Truncate(time.Second), Scale: o.scale, Machine: machine}
	report.Results = bench.Run(ctx, env, selected, time.Now)
	report.Took = time.Since(report.Started)
	if err := bench.Table(os.Stdout, report); err != nil {
		return err
	}
	if err := writeAll(filepath.Join(o.out, "bench"), report); err != nil {
		return err
	}
	if n := report.Missed(); n > 0 {
		return fmt.Errorf("%d of %d goals missed their target", n, len(report.Results))
	}
	return nil
}

// document replaces the published run with the last one.
func document(o options) error {
	report, err := read(filepath.Join(o.out, "bench.json"))
	if err != nil {
		return fmt.Errorf("cannot read the last report (run make bench first): %w", err)
	}
	if err := bench.Publish(o.document, report); err != nil {
		return err
	}
	return writeAll(strings.TrimSuffix(o.document, filepath.Ext(o.document)), report)
}

func read(path string) (*bench.Report, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // Read-only file.
	return bench.Read(file)
}

// writeAll writes base.json and base.svg.
func writeAll(base string, report *bench.Report) error {
	return errors.Join(
		write(base+".json", func(w io.Writer) error { return bench.JSON(w, report) }),
		write(base+".svg", func(w io.Writer) error { return bench.Chart(w, report) }))
}

func ids(goals []bench.Goal) []string {
	all := make([]string, 0, len(goals))
	for _, g := range goals {
		all = append(all, g.ID)
	}
	return all
}

// selectGoals keeps the order of all, because later goals change the data of earlier ones.
// It tells w what replaced each retired goal.
func selectGoals(w io.Writer, all []bench.Goal, only string) ([]bench.Goal, error) {
	if only == "" {
		return all, nil
	}
	wanted := map[string]bool{}
	for id := range strings.SplitSeq(only, ",") {
		id = strings.TrimSpace(id)
		if note, ok := retired()[id]; ok {
			fmt.Fprintf(w, "%s is retired: %s.\n", id, note)
			continue
		}
		if !slices.Contains(ids(all), id) {
			return nil, fmt.Errorf("unknown goal %q; valid goals are %s", id, strings.Join(ids(all), ", "))
		}
		wanted[id] = true
	}
	if len(wanted) == 0 {
		return nil, fmt.Errorf("all selected goals are retired; valid goals are %s", strings.Join(ids(all), ", "))
	}
	return slices.DeleteFunc(slices.Clone(all), func(g bench.Goal) bool { return !wanted[g.ID] }), nil
}

func write(path string, content func(io.Writer) error) (err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
		return fmt.Errorf("cannot create the report directory: %w", err)
	}
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("cannot write the report: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	return content(file)
}
